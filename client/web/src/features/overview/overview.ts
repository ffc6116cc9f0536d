// Periodically fetches a scaled-down image of a board that is too large to send whole.
// The image shows either the board's colours or the heat map of recent placements.

/** The refresh interval. */
export const OVERVIEW_EVERY_MS = 10_000;
/** The retry delay after a failure. */
const RETRY_MS = 3000;

export interface OverviewDeps {
  fetch(): Promise<ImageBitmap>;
  /** Calls fn after ms. Returns a function that cancels the timer. */
  after(ms: number, fn: () => void): () => void;
  /** Whether to refresh the image now. */
  wanted(): boolean;
  /** Receives each new image, or null when fetching is turned off. */
  show(picture: ImageBitmap | null): void;
}

export class Overview {
  readonly #deps: OverviewDeps;
  #on = false;
  #generation = 0; // incremented by setEnabled, so that late responses are dropped
  #cancel: () => void = () => {};

  constructor(deps: OverviewDeps) {
    this.#deps = deps;
  }

  /** Turns fetching on or off. */
  setEnabled(on: boolean): void {
    if (on === this.#on) return;
    this.#on = on;
    this.#generation++;
    this.#cancel();
    if (on) this.#fetch({ first: true });
    else this.#deps.show(null);
  }

  /**
   * Fetches and shows an image, and schedules the next fetch. The first image is fetched even if deps.wanted returns
   * false.
   */
  #fetch({ first }: { first: boolean }): void {
    const generation = this.#generation;
    const schedule = (ms: number, options = { first: false }) => {
      if (generation === this.#generation) this.#cancel = this.#deps.after(ms, () => this.#fetch(options));
    };
    if (!first && !this.#deps.wanted()) return schedule(OVERVIEW_EVERY_MS);
    this.#deps.fetch().then(
      (picture) => {
        if (generation !== this.#generation) return picture.close();
        this.#deps.show(picture);
        schedule(OVERVIEW_EVERY_MS);
      },
      () => schedule(RETRY_MS, { first }),
    );
  }
}
