// Time limits for requests. This file has no state, so a feature may bundle its own copy.

/** A request has stalled if nothing of its answer arrives for this long. */
export const STALL_MS_MAX = 15_000;

/** Returns a signal that aborts after ms. Safari 15 lacks AbortSignal.timeout. */
export function abortAfter(ms: number): AbortSignal {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), ms);
  return controller.signal;
}

/**
 * Like fetch, but resolves only when the whole answer has arrived, and rejects with an AbortError if the request
 * stalls. A slow download may take any time.
 */
export async function fetchWhole(address: Request | URL, init?: RequestInit): Promise<Response> {
  const controller = new AbortController();
  const startTimer = () => setTimeout(() => controller.abort(), STALL_MS_MAX);
  let timer = startTimer();
  try {
    const response = await fetch(address, { ...init, signal: controller.signal });
    const body = response.clone().body?.getReader();
    do {
      clearTimeout(timer);
      timer = startTimer();
    } while (body !== undefined && !(await body.read()).done);
    return response;
  } finally {
    clearTimeout(timer);
  }
}
