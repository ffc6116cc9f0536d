// Notices a node that has gone silent while a tile waits for its answer. The session's timeout takes much longer.
//
// A late answer alone proves nothing, because the store may be slow. So the page first sends a probe, which the node
// answers from memory. Silence changes only what the page says: a reconnect would add to the load of a busy cluster.

import type { Timers } from "./timers.ts";

/** The probe is sent if no message has arrived this long after a tile was sent. */
const PROBE_AFTER_MS = 3000;
/** The wait for any message after the probe. An overloaded node may stand still for 4 s (ARCHITECTURE.md, I11). */
const PROBE_ANSWER_MS_MAX = 5000;

export interface SilenceEvents {
  /** Asks the node for any message. */
  probe(): void;
  /** `Silence.detected` has changed. */
  changed(): void;
}

export class Silence {
  readonly #timers: Timers;
  readonly #events: SilenceEvents;
  #detected = false;

  constructor(timers: Timers, events: SilenceEvents) {
    this.#timers = timers;
    this.#events = events;
  }

  /** Whether the node has answered neither a tile nor the probe, and has sent nothing since. */
  get detected(): boolean {
    return this.#detected;
  }

  /** Call this when a tile is sent. */
  expectAnswer(): void {
    if (this.#detected || this.#timers.has("silence")) return;
    this.#timers.after("silence", PROBE_AFTER_MS, () => {
      this.#timers.after("silence", PROBE_ANSWER_MS_MAX, () => this.#setDetected(true));
      this.#events.probe();
    });
  }

  /** Call this for each message of the node, and when the connection ends. */
  reset(): void {
    this.#timers.cancel("silence");
    if (this.#detected) this.#setDetected(false);
  }

  #setDetected(detected: boolean): void {
    this.#detected = detected;
    this.#events.changed();
  }
}
