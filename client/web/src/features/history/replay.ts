// Replays the board's history. It fetches the boards of the stops (stops.ts) on demand, one at a time.

import type { Clock } from "../../engine/clock.ts";
import { clamp } from "../../protocol/grid.ts";
import type { BoardBody } from "../../protocol/wire.ts";

/** Why a request for a past board failed. */
export type Failure =
  | { readonly kind: "busy" | "loading"; readonly retryMs: number } // retry after retryMs; "loading" if the time has not come yet
  | { readonly kind: "away" } // the server cannot be reached
  | { readonly kind: "missing" }; // retrying cannot help

export interface ReplayDeps {
  readonly clock: Clock;
  /** Fetches the board at a whole second. classify sorts its errors. */
  board(atMs: number): Promise<BoardBody>;
  classify(err: unknown): Failure;
}

export interface ReplayEvents {
  /** The replay's state has changed. */
  changed(): void;
  /** Shows a board. */
  show(body: BoardBody): void;
}

/** The slider must rest this long before its board is fetched. */
export const SEEK_PAUSE_MS = 180;
/** The time between stops during playback. */
export const PLAY_MS = 250;
/** The retry delay while the server is unreachable. */
export const RETRY_MS = 3000;
/** The number of cached boards. */
const CACHED_MAX = 12;
/** A rollback changes past boards. So a board is fetched again after this long, even while it is on screen. */
export const FRESH_MS = 5000;

interface Fetched {
  readonly body: BoardBody;
  readonly staleAtMs: number; // by the clock
}

export class Replay {
  readonly #deps: ReplayDeps;
  readonly #events: ReplayEvents;
  readonly #cache = new Map<number, Fetched>(); // by time; the least recently shown first
  #stops: readonly number[] = [];
  #givenStops: readonly number[] = []; // without the one that seekTime adds
  #at = 0; // the index of the current stop
  #shown: number | null = null; // the time of the board on screen
  #shownBody: BoardBody | null = null;
  #playing = false;
  #failure: Failure | null = null;
  #loading = false;
  #generation = 0; // incremented when the boards are dropped, so that late responses are ignored
  #cancel: () => void = () => {}; // cancels the timer

  constructor(deps: ReplayDeps, events: ReplayEvents) {
    this.#deps = deps;
    this.#events = events;
  }

  get stops(): readonly number[] {
    return this.#stops;
  }

  /** The index of the current stop. Its board may still be loading. */
  get at(): number {
    return this.#at;
  }

  /** The time of the board on screen, in Unix milliseconds; null until the first one has loaded. */
  get shownMs(): number | null {
    return this.#shown;
  }

  get playing(): boolean {
    return this.#playing;
  }

  /** Why the wanted board failed to load; null if it is shown or loading. */
  get failure(): Failure | null {
    return this.#failure;
  }

  /** Opens at the last stop, or plays from the first. */
  begin(stops: readonly number[], playing = false): void {
    this.end();
    this.#stops = this.#givenStops = stops;
    this.#at = playing ? 0 : stops.length - 1;
    this.#playing = playing;
    this.#load();
  }

  /** Stops playback and clears all state. */
  end(): void {
    this.#dropBoards();
    this.#stops = this.#givenStops = [];
    this.#shown = this.#shownBody = null;
    this.#playing = false;
  }

  /** Fetches the current board again, because the past has changed. */
  reload(): void {
    this.#dropBoards();
    this.#load();
  }

  #dropBoards(): void {
    this.#generation++;
    this.#cancel();
    this.#cache.clear();
    this.#loading = false;
    this.#failure = null;
  }

  #cached(time: number): Fetched | undefined {
    const fetched = this.#cache.get(time);
    return fetched && fetched.staleAtMs > this.#deps.clock.now() ? fetched : undefined;
  }

  /** Moves to a stop. Its board is fetched once the slider rests. */
  seek(stop: number): void {
    this.#at = Math.min(this.#stops.length - 1, Math.max(0, Math.round(stop)));
    this.#failure = null;
    this.#playing = false;
    this.#schedule(this.#cached(this.#stops[this.#at]!) ? 0 : SEEK_PAUSE_MS, () => this.#load());
    this.#events.changed();
  }

  /** Moves to a whole second between the first and the last stop. It is a stop too, until the next call. */
  seekTime(atMs: number): void {
    const given = this.#givenStops;
    const time = clamp(atMs, given[0]!, given.at(-1)!);
    const earlier = given.filter((ms) => ms < time);
    this.#stops = [...earlier, time, ...given.filter((ms) => ms > time)];
    this.seek(earlier.length);
  }

  /** Plays from the current stop, or from the start if that is the last one. */
  play(): void {
    if (this.#stops.length < 2) return;
    this.#playing = true;
    if (this.#at === this.#stops.length - 1) this.#at = 0;
    this.#failure = null;
    this.#load();
    this.#events.changed();
  }

  pause(): void {
    this.#playing = false;
    this.#events.changed();
  }

  #schedule(ms: number, fn: () => void): void {
    this.#cancel();
    this.#cancel = this.#deps.clock.after(ms, fn);
  }

  /** Loads and shows the current stop, with at most one request in flight. */
  #load(): void {
    if (this.#loading) return; // the current stop is checked again when the request ends
    const time = this.#stops[this.#at];
    if (time === undefined) return;
    const cached = this.#cached(time);
    if (cached !== undefined) return this.#show(time, cached);
    const generation = this.#generation;
    this.#loading = true;
    this.#deps.board(time).then(
      (body) => {
        if (generation !== this.#generation) return;
        this.#loading = false;
        this.#failure = null;
        this.#show(time, { body, staleAtMs: this.#deps.clock.now() + FRESH_MS });
      },
      (err: unknown) => {
        if (generation !== this.#generation) return;
        this.#loading = false;
        this.#fail(time, this.#deps.classify(err));
      },
    );
  }

  #show(time: number, fetched: Fetched): void {
    this.#cache.delete(time);
    this.#cache.set(time, fetched);
    if (this.#cache.size > CACHED_MAX) this.#cache.delete(this.#cache.keys().next().value!);
    if (this.#shownBody !== fetched.body) {
      this.#shown = time;
      this.#shownBody = fetched.body;
      this.#events.show(fetched.body);
    }
    if (this.#stops[this.#at] !== time) this.#load(); // the stop changed during the request
    else this.#scheduleNext(fetched.staleAtMs);
    this.#events.changed();
  }

  #fail(time: number, failure: Failure): void {
    if (this.#stops[this.#at] !== time) return this.#load();
    this.#failure = failure;
    if ("retryMs" in failure) this.#schedule(failure.retryMs, () => this.#load());
    else if (failure.kind === "away") this.#schedule(RETRY_MS, () => this.#load());
    else this.#scheduleNext();
    this.#events.changed();
  }

  /**
   * Schedules the next stop while playing. Otherwise it schedules a fresh copy of the board on screen for staleAtMs,
   * which may have passed. staleAtMs is undefined if the server has no board for this stop.
   */
  #scheduleNext(staleAtMs?: number): void {
    const last = this.#stops.length - 1;
    if (this.#at >= last) this.#playing = false;
    if (!this.#playing) {
      if (staleAtMs !== undefined) this.#schedule(staleAtMs - this.#deps.clock.now(), () => this.#load());
      return;
    }
    this.#schedule(PLAY_MS, () => {
      if (this.#playing) this.#at++;
      this.#failure = null;
      this.#load();
      this.#events.changed();
    });
  }
}
