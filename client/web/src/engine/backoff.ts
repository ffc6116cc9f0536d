// The rule for the wait before a failed connection or download is tried again (docs/protocol.md, section 8).

import { STALL_MS_MAX } from "./timeout.ts";

/** The longest first wait of a page that is not part of a crowd. */
export const BACKOFF_MS_BASE = 1000;
/**
 * The page must be live 30 s after the network works again, and 5 s of that are for connecting and loading. A lower
 * value would bring a crowd back faster: with this one, 100,000 pages make 8,000 attempts a second.
 */
const BACKOFF_MS_MAX = 25_000;

/**
 * Returns the longest wait before the next attempt. It doubles with each earlier failure, up to BACKOFF_MS_MAX.
 * stalledMs is the time that the failed attempt has already lost, and counts towards that limit. It never shortens the
 * wait below baseMs, because pages that stall together must not return together.
 */
export function backoffMs(failures: number, stalledMs: number, baseMs = BACKOFF_MS_BASE): number {
  const leftMs = Math.max(baseMs, BACKOFF_MS_MAX - stalledMs);
  return Math.min(baseMs * 2 ** failures, leftMs, BACKOFF_MS_MAX);
}

/** Like backoffMs, for a download that has failed after tookMs. It may have stalled for up to STALL_MS_MAX of that. */
export function downloadBackoffMs(failures: number, tookMs: number): number {
  return backoffMs(failures, Math.min(tookMs, STALL_MS_MAX));
}
