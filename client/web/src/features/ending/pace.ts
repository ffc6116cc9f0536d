// Decides when a page with the ending sends its requests. All open pages see the same changes at the same moment, so each waits for
// its own share of a time that grows with the crowd. Times are milliseconds on one clock. Uses no DOM.

/** A crowd sends this many cacheable requests in a millisecond, and this many requests for films and souvenirs. */
const CHEAP_PER_MS = 10;
const COSTLY_PER_MS = 2;
/** Nobody waits longer for a film or a souvenir. A larger crowd may get "busy" from the node, and retries. */
const COSTLY_WAIT_MS_MAX = 60_000;
/** A board that has not changed for this long is at rest: the last tiles have arrived, or a rollback is done. */
export const REST_MS = 3000;
/** The node's counts and their cached copies have caught up with the board after this long. */
export const SETTLE_MS = 15_000;
/** A ban changes neither the board nor its settings. So an open ending asks this often, and less often in a crowd. */
export const RECOUNT_MS = 5000;

export class Pace {
  readonly #cheapWaitMs: number;
  readonly #costlyWaitMs: number;
  readonly #recountEveryMs: number;
  #recountMs = Infinity;
  #changedMs: number;
  #askMs: number;

  /** share is random, from 0 to 1. The first request is due at once, because the page has waited before it loaded this feature. */
  constructor(people: number, share: number, nowMs: number) {
    this.#cheapWaitMs = (share * people) / CHEAP_PER_MS;
    this.#costlyWaitMs = share * Math.min(people / COSTLY_PER_MS, COSTLY_WAIT_MS_MAX);
    this.#recountEveryMs = RECOUNT_MS + people / COSTLY_PER_MS;
    this.#changedMs = this.#askMs = nowMs;
  }

  /** Reports whether it is time to ask for the outcome. */
  isDue(nowMs: number): boolean {
    return nowMs >= this.#askMs;
  }

  /** Reports whether an open ending should check its totals and its podium. */
  isRecountDue(nowMs: number): boolean {
    return nowMs >= this.#recountMs;
  }

  /** Returns how long a request for a film or a souvenir has to wait. */
  costlyWaitMs(nowMs: number): number {
    return Math.max(0, this.#changedMs + this.#costlyWaitMs - nowMs);
  }

  /** The board or its settings have changed. */
  changed(nowMs: number): void {
    this.#changedMs = nowMs;
    this.#recountMs = Infinity;
    this.#askMs = nowMs + REST_MS + this.#cheapWaitMs;
  }

  /** The page asks for the outcome now. Unless the counts have settled, it will ask once more. */
  asked(nowMs: number): void {
    this.#recountMs = nowMs + this.#recountEveryMs;
    if (!this.isDue(nowMs)) return; // only a recount
    this.#askMs = Infinity;
    if (nowMs < this.#changedMs + SETTLE_MS) this.askAgain(nowMs);
  }

  askAgain(nowMs: number): void {
    this.#askMs = Math.min(this.#askMs, nowMs + SETTLE_MS + this.#cheapWaitMs);
  }
}
