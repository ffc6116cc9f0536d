// An injectable clock, so that tests can control time.

export interface Clock {
  /** Monotonic time in milliseconds. */
  now(): number;
  /**
   * Calls fn once after ms, or soon if ms is negative. Returns a function that cancels the timer.
   * Measured by `now`, the call may come slightly early or minutes late.
   */
  after(ms: number, fn: () => void): () => void;
}

/** The browser's clock. */
export const browserClock: Clock = {
  now: () => performance.now(),
  after(ms, fn) {
    const id = setTimeout(fn, ms);
    return () => clearTimeout(id);
  },
};
