// Remembers whether an outage of the server's store interrupts painting. The node says when one begins and ends.

import type { Timers } from "./timers.ts";

/** A node reports an outage right after Hello. If it has not after this long, the outage has ended meanwhile. */
const CONFIRM_MS_MAX = 2000;

export class Outage {
  readonly #timers: Timers;
  readonly #changed: () => void;
  #active = false;

  constructor(timers: Timers, changed: () => void) {
    this.#timers = timers;
    this.#changed = changed;
  }

  /** Whether painting is interrupted. Without a connection, this is what the last connection has said. */
  get active(): boolean {
    return this.#active;
  }

  /** Call this with what the node says. */
  set(active: boolean): void {
    this.#timers.cancel("outage");
    if (active === this.#active) return;
    this.#active = active;
    this.#changed();
  }

  /** Call this for each Hello. */
  connected(): void {
    if (this.#active) this.#timers.after("outage", CONFIRM_MS_MAX, () => this.set(false));
  }
}
