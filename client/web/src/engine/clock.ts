// An injectable clock, so that tests can control time.

export interface Clock {
  /** Monotonic time in milliseconds. */
  now(): number;
  /** Calls fn once after ms. Returns a function that cancels the timer. */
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
