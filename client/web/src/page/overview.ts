// Periodically fetches the overview, a scaled-down image of a board that is too large to send whole.

/** The refresh interval. */
export const OVERVIEW_EVERY_MS = 10_000;
/** The retry delay after a failure. */
const RETRY_MS = 3000;

export interface OverviewDeps {
  fetch(): Promise<ImageBitmap>;
  after(ms: number, fn: () => void): () => void;
  /** Whether to refresh the overview now. */
  wanted(): boolean;
  /** Receives each new image, or null when the overview is turned off. */
  show(picture: ImageBitmap | null): void;
}

export class Overview {
  readonly #deps: OverviewDeps;
  #on = false;
  #run = 0; // incremented by setEnabled, so that late responses are dropped
  #cancel: () => void = () => {};

  constructor(deps: OverviewDeps) {
    this.#deps = deps;
  }

  /** Turns the overview on or off. */
  keep(on: boolean): void {
    if (on === this.#on) return;
    this.#on = on;
    this.#run++;
    this.#cancel();
    if (on) this.#fetch(true);
    else this.#deps.show(null);
  }

  #fetch(first: boolean): void {
    const run = this.#run;
    const again = (ms: number, stillFirst: boolean) => {
      if (run === this.#run) this.#cancel = this.#deps.after(ms, () => this.#fetch(stillFirst));
    };
    if (!first && !this.#deps.wanted()) return again(OVERVIEW_EVERY_MS, false);
    this.#deps.fetch().then(
      (picture) => {
        if (run !== this.#run) return picture.close();
        this.#deps.show(picture);
        again(OVERVIEW_EVERY_MS, false);
      },
      () => again(RETRY_MS, first),
    );
  }
}
