// All refusal codes, numbered as on the wire (board/refusal.go).

export const Code = {
  ok: 0, cooldown: 1, bounds: 2, colour: 3, frozen: 4, protected: 5, banned: 6, superseded: 7, turn: 8, busy: 9, store: 10,
  signIn: 11, rate: 12, badMessage: 13, loading: 14, draining: 15, clock: 16, address: 17,
} as const;

/**
 * Why a placement failed: a Code, or a reason of the page. "early": it is not connected yet. "unsettled": the last placement has no
 * answer yet. "same": the tile has that colour already.
 */
export type Refusal = number | "early" | "unsettled" | "same";

/** The names of the codes, by number. */
export const CODE_NAMES = Object.keys(Code);

/** A placement that is early by at most this much is blamed on clock drift and retried. */
const EARLY_MS_MAX = 1000;
/** A node that advises a longer wait is overloaded, and retries would make that worse. */
export const RETRY_WAIT_MS_MAX = 5000;

/** Reports whether a refusal is brief enough to retry a few times before showing it to the player. That includes unknown codes. */
export function isTransient(code: number, waitMs: number): boolean {
  if (code === Code.cooldown) return waitMs <= EARLY_MS_MAX;
  if (code === Code.busy) return waitMs <= RETRY_WAIT_MS_MAX;
  return code === Code.draining || code === Code.rate || code >= CODE_NAMES.length;
}
