// Named timers. Each name has at most one running timer.

import type { Clock } from "./clock.ts";

export class Timers {
  readonly #clock: Clock;
  readonly #running = new Map<string, () => void>(); // how to cancel each

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  has(name: string): boolean {
    return this.#running.has(name);
  }

  /** Calls fn once after ms, replacing any timer of that name. */
  after(name: string, ms: number, fn: () => void): void {
    this.cancel(name);
    this.#running.set(
      name,
      this.#clock.after(ms, () => {
        this.#running.delete(name);
        fn();
      }),
    );
  }

  cancel(...names: string[]): void {
    for (const name of names) {
      this.#running.get(name)?.();
      this.#running.delete(name);
    }
  }
}
