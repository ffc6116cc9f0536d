// Requests each second of the live feed soon after that second has ended. The browser's time of day may be wrong, so
// the reader estimates the node's time instead.
//
// An answer proves that its second has ended, which gives a lower bound for the node's time. If an answer raises the
// bound by much, the reader is late, and requests the next second at once. Eventually a request arrives early. The node
// holds that request until its second ends, so its answer makes the bound exact.

import type { Refused } from "../http.ts";
import type { PollDeps } from "../session-deps.ts";
import type { FeedSecond } from "./feed-api.ts";

/** Each page waits a random time up to this long after the end of a second, so that few requests are held. */
const DELAY_MS_MAX = 500;
/** An answer that raises the bound by less than this shows that the reader is on time. */
const LATE_MS_MIN = 150;
/** One request in this many is sent early, in case the monotonic clock runs slow or has stopped. */
const EARLY_EVERY = 30;
/** The reader gives up after this many failures in a row. */
const FAILURES_MAX = 3;
/** The wait after a failure, unless the server asks for a longer one. */
const RETRY_MS = 1000;

/** Returns how long a busy server has asked to wait, or null for any other error. */
export function busyMs(err: unknown): number | null {
  const { code, retryMs } = err as Refused;
  return code === "busy" ? retryMs : null;
}

export class SecondReader {
  readonly #deps: PollDeps;
  readonly #epoch: string;

  /** `serverMs` is a past reading of the node's clock, and so a first lower bound. */
  constructor(deps: PollDeps, epoch: string, serverMs: number) {
    this.#deps = deps;
    this.#epoch = epoch;
    deps.nodeTime.offsetMs = Math.max(deps.nodeTime.offsetMs, serverMs - deps.clock.now());
  }

  /** The node's time in Unix milliseconds, or a little less. */
  get serverMs(): number {
    return this.#deps.clock.now() + this.#deps.nodeTime.offsetMs;
  }

  /**
   * Passes seconds to `receive` while `open` returns true. A reader that has fallen behind skips to the newest second.
   * The promise rejects if requests keep failing, or if the board has another epoch.
   */
  async read(open: () => boolean, receive: (s: FeedSecond) => void): Promise<void> {
    const { clock, feed, nodeTime, random } = this.#deps;
    const delayMs = random() * DELAY_MS_MAX;
    let next = 0; // the second after the last one received; 0 if only the clock decides
    let failures = 0; // in a row
    let received = 0; // answers since the start or the last missing second, counted for EARLY_EVERY
    while (open()) {
      const lastEnded = Math.floor(this.serverMs / 1000) - 1;
      const second = Math.max(next, lastEnded);
      const answer = await feed.second(this.#epoch, second).catch((err: Error) => err);
      if (!open()) return;
      let waitMs = RETRY_MS + delayMs;
      if (answer instanceof Error) {
        failures++;
        if (failures === FAILURES_MAX) throw answer;
        waitMs = Math.max(RETRY_MS, busyMs(answer) ?? 0) + delayMs;
      } else if ("newest" in answer) {
        // The node does not have this second. Set the estimate of its time to the end of its newest second.
        failures++;
        if (failures === FAILURES_MAX || answer.epoch !== this.#epoch) throw new Error("no such second");
        nodeTime.offsetMs += (answer.newest + 1) * 1000 - this.serverMs;
        received = 0;
        // Skip a second that the node no longer keeps. For a future second, keep the usual wait, because a cache may
        // repeat the 404.
        const tooOld = second <= answer.newest;
        if (tooOld) {
          next = 0; // go on with the node's newest second
          if (failures === 1) waitMs = 0; // at once, unless the previous request failed too
        }
      } else {
        const lateMs = (second + 1) * 1000 - this.serverMs;
        nodeTime.offsetMs += Math.max(0, lateMs);
        next = second + 1;
        failures = 0;
        const askAtOnce = received % EARLY_EVERY === 0 || lateMs > LATE_MS_MIN;
        received++;
        const nextEndsMs = (next + 1) * 1000;
        waitMs = askAtOnce ? 0 : nextEndsMs + delayMs - this.serverMs;
        receive(answer);
      }
      if (waitMs > 0) await new Promise<void>((resolve) => clock.after(waitMs, resolve));
    }
  }
}
