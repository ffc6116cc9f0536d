// Disconnects ("parks") the session while the page is not in use, and reconnects when the user returns. A hidden tab parks after a
// delay. A suspended page (bfcache, freeze) parks at once, since an open socket would prevent that. System sleep fires no event, so it
// is detected by comparing clocks.

import type { Clock } from "../../engine/clock.ts";

/** A page disconnects after being hidden for this long. */
export const PARK_AFTER_MS = 5 * 60 * 1000;
/** How often the clocks are compared. */
export const SLEEP_CHECK_MS = 5000;
/** If the wall clock jumps further than this, the machine has slept or its clock was set. */
const SLEPT_MS_MIN = 10_000;

/** The part of the session that Presence controls. */
export interface Parkable {
  /** The tile that waits to be sent, if any. It needs the connection. */
  readonly armed: object | null;
  park(): void;
  wake(sleptMs: number): void;
  reconnect(): void;
  retryNow(): void;
}

export class Presence {
  readonly #clock: Clock;
  readonly #wall: () => number;
  readonly #session: Parkable;
  #hidden = false;
  #suspended = false; // suspended by the browser
  #cancelPark: () => void = () => {};
  #wallMs: number; // both clocks, when they were last compared
  #monotonicMs: number;

  /** wall returns the wall-clock time in milliseconds, which may jump. */
  constructor(clock: Clock, wall: () => number, session: Parkable) {
    this.#clock = clock;
    this.#wall = wall;
    this.#session = session;
    this.#wallMs = wall();
    this.#monotonicMs = clock.now();
    this.#watchForSleep();
  }

  #watchForSleep(): void {
    this.#clock.after(SLEEP_CHECK_MS, () => {
      const slept = this.#slept();
      if (slept > 0 && !this.#hidden && !this.#suspended) this.#session.wake(slept);
      this.#watchForSleep();
    });
  }

  /** Estimates how long the machine has slept since the last call. */
  #slept(): number {
    const wallMs = this.#wall();
    const monotonicMs = this.#clock.now();
    // Browsers throttle the timers of hidden tabs, so there a late check is no sign of sleep.
    const awakeMs = this.#hidden ? monotonicMs - this.#monotonicMs : SLEEP_CHECK_MS;
    const ms = wallMs - this.#wallMs - awakeMs;
    this.#wallMs = wallMs;
    this.#monotonicMs = monotonicMs;
    return ms > SLEPT_MS_MIN ? ms : 0;
  }

  hidden(): void {
    if (this.#hidden) return;
    this.#hidden = true;
    this.#parkLater();
  }

  #parkLater(): void {
    this.#cancelPark = this.#clock.after(PARK_AFTER_MS, () => (this.#session.armed === null ? this.#session.park() : this.#parkLater()));
  }

  visible(): void {
    this.#cancelPark();
    if (!this.#suspended) this.#session.wake(this.#slept());
    this.#hidden = false; // last, because #slept measures the time in which the tab was hidden
  }

  /** The browser suspends the page (pagehide, freeze). */
  suspend(): void {
    this.#suspended = true;
    this.#session.park();
  }

  /** The browser resumes the page (pageshow, resume). */
  resume(): void {
    if (!this.#suspended) return;
    this.#suspended = false;
    this.#session.wake(this.#slept());
  }

  /** The browser reports that it is offline. Reconnecting tests that, since a local node may still be reachable. */
  offline(): void {
    this.#session.reconnect();
  }

  /** The browser reports that it is online again. That may be wrong. */
  online(): void {
    if (!this.#suspended) this.#session.retryNow();
  }
}

/** Forwards the browser's lifecycle and network events to p. */
export function watch(p: Presence): void {
  document.addEventListener("visibilitychange", () => (document.hidden ? p.hidden() : p.visible()));
  document.addEventListener("freeze", () => p.suspend());
  document.addEventListener("resume", () => p.resume());
  window.addEventListener("pagehide", () => p.suspend());
  window.addEventListener("pageshow", (e) => {
    if (e.persisted) p.resume();
  });
  window.addEventListener("offline", () => p.offline());
  window.addEventListener("online", () => p.online());
  if (document.hidden) p.hidden();
}
