// Time limits for requests. A feature may bundle its own copy of this file.

/** A request has stalled if nothing of its answer arrives for this long. */
export const STALL_MS_MAX = 15_000;

/**
 * The addresses whose request is under way, has stalled, or got a proxy's page. They bypass the browser's cache, but
 * not a shared one. The browser's cache may repeat that page. It also makes a second request wait for the first, and
 * Firefox does so even after an abort.
 */
const unanswered = new Set<string>();
/** At this size, `unanswered` starts anew. */
const UNANSWERED_MAX = 100;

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
export async function fetchUnlessStalled(address: Request | URL, init?: RequestInit): Promise<Response> {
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

/** Like fetchUnlessStalled, for an address of the API. A request that went wrong is repeated past the browser's cache. */
export async function fetchWhole(address: URL, init?: RequestInit): Promise<Response> {
  const isRepeated = unanswered.has(address.href);
  if (isRepeated) init = { headers: { "Cache-Control": "max-age=60" }, ...init, cache: "no-store" };
  if (unanswered.size === UNANSWERED_MAX) unanswered.clear();
  unanswered.add(address.href);
  let wentWrong = false;
  try {
    const response = await fetchUnlessStalled(address, init);
    wentWrong = response.ok && /html/.test(response.headers.get("Content-Type") ?? "");
    return response;
  } catch (err) {
    wentWrong = (err as Error).name === "AbortError";
    throw err;
  } finally {
    if (!isRepeated && !wentWrong) unanswered.delete(address.href);
  }
}
