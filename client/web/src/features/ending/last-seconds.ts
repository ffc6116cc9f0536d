// Decides what the countdown to the end of an event shows. Times are Unix milliseconds by the node's clock.
// Uses no DOM.

import { hasEnded, type Settings } from "../../protocol/settings.ts";

const COUNTED_MS = 10_000;
/** Zero stays until the ending opens, but no longer than this. */
const ZERO_MS_MAX = 12_000;

export class LastSeconds {
  #endsMs = 0; // of the running countdown; 0 if there is none

  /** Returns the seconds to show, or null. */
  secondsAt(nowMs: number, settings: Settings): number | null {
    this.#endsMs = hasEnded(settings) ? Math.min(this.#endsMs, nowMs) : settings.endsMs;
    const leftMs = this.#endsMs - nowMs;
    if (leftMs > COUNTED_MS || leftMs < -ZERO_MS_MAX) this.#endsMs = 0;
    return this.#endsMs === 0 ? null : Math.max(0, Math.ceil(leftMs / 1000));
  }
}
