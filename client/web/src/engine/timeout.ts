// A time limit for requests. It has no state, so features may import it.

/** Returns a signal that aborts after ms. Safari 15 lacks AbortSignal.timeout. */
export function abortAfter(ms: number): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), ms);
  return controller.signal;
}
