// Sends the requests that change something. If an answer is lost and the person tries again, the request has the same
// idempotency key, so the server returns the first result instead of acting twice (docs/http-api.md).
//
// A feature may bundle its own copy of this file, because it only ever repeats its own requests.

/** After this long, the same request counts as a new action. */
const REPEAT_MS_MAX = 10 * 60_000;

/** The keys of the last action's requests that have not succeeded, by method, address and body. */
const unconfirmed = new Map<string, { readonly key: string; readonly atMs: number }>();

/** Returns 128 random bits in hexadecimal. crypto.randomUUID is missing on plain HTTP. */
export function randomKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

/** A request whose body can be compared with that of an earlier one. */
export interface ChangeInit extends RequestInit {
  readonly headers?: Record<string, string>;
  readonly body?: string;
}

/** Like fetch, but it also rejects if the answer breaks off. */
export async function fetchChange(address: URL, init: ChangeInit): Promise<Response> {
  const request = JSON.stringify([init.method, address, init.body]);
  const earlier = unconfirmed.get(request);
  const isRepeat = earlier !== undefined && Date.now() - earlier.atMs < REPEAT_MS_MAX;
  if (!isRepeat) unconfirmed.clear(); // after another action, the earlier request would be a new action too
  const key = isRepeat ? earlier.key : randomKey();
  let confirmed = false;
  try {
    const r = await fetch(address, { ...init, headers: { ...init.headers, "Idempotency-Key": key } });
    await r.clone().arrayBuffer();
    confirmed = r.ok && !r.headers.get("Content-Type")?.startsWith("text/html"); // a filter may answer with its own page
    return r;
  } finally {
    // A refusal keeps the key too. It may come from a proxy or a rate limit, after an earlier attempt has succeeded.
    if (confirmed) unconfirmed.delete(request);
    else unconfirmed.set(request, { key, atMs: Date.now() });
  }
}
