// Replays the board's history. It divides a time span into stops and fetches their boards on demand, one at a time.

import type { Clock } from "../../engine/clock.ts";
import type { BoardBody } from "../../protocol/wire.ts";
import type { PastSpan } from "../../page/base/api.ts";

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

/** The most stops of a span. */
const STOPS_MAX = 240;
/** The same for a replay that starts by itself. Each stop costs the node a past board. */
const SHORT_STOPS_MAX = 16;
/** The slider must rest this long before its board is fetched. */
export const SEEK_PAUSE_MS = 180;
/** The time between stops during playback. */
export const PLAY_MS = 400;
/** The retry delay while the server is unreachable. */
export const RETRY_MS = 3000;
/** The number of cached boards. */
const CACHED_MAX = 12;
/** A rollback changes past boards. So a board is fetched again after this long, even while it is on screen. */
export const FRESH_MS = 5000;
/** The playback speeds, in stops per step. */
export const SPEEDS = [1, 2, 4, 8] as const;

const SECOND = 1000;
const MINUTE = 60 * SECOND;
const HOUR = 60 * MINUTE;
const DAY = 24 * HOUR;
/** Fixed intervals between stops, so that all viewers request the same times and hit caches. */
const STEPS = [
  SECOND, 2 * SECOND, 5 * SECOND, 10 * SECOND, 15 * SECOND, 30 * SECOND,
  MINUTE, 2 * MINUTE, 5 * MINUTE, 10 * MINUTE, 15 * MINUTE, 30 * MINUTE,
  HOUR, 2 * HOUR, 3 * HOUR, 6 * HOUR, 12 * HOUR,
  DAY, 2 * DAY, 7 * DAY, 28 * DAY,
];

/** Returns a span's stops in ascending order: round times from before the first placement, then one that includes the last. */
export function stopsOf({ firstMs, lastMs }: PastSpan, limit = STOPS_MAX): number[] {
  const last = Math.ceil(lastMs / SECOND) * SECOND; // with the last placement; may be ahead of the server's clock for a moment
  const first = Math.ceil(firstMs / SECOND) * SECOND - SECOND;
  const length = last - first;
  const step = STEPS.find((s) => length / s < limit) ?? Math.ceil(length / limit / DAY) * DAY;
  const stops = [];
  for (let at = Math.floor(first / step) * step; at < last; at += step) stops.push(Math.max(0, at));
  stops.push(last);
  return stops;
}

interface Fetched {
  readonly body: BoardBody;
  readonly staleAtMs: number; // by the clock
}

export class Replay {
  readonly #deps: ReplayDeps;
  readonly #events: ReplayEvents;
  readonly #cache = new Map<number, Fetched>(); // by time; the least recently shown first
  #stops: readonly number[] = [];
  #at = 0; // the index of the current stop
  #shown: number | null = null; // the time of the board on screen
  #shownBody: BoardBody | null = null;
  #playing = false;
  #stride = 1;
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

  /** Opens a span at its last stop. */
  begin(span: PastSpan): void {
    this.end();
    this.#stops = stopsOf(span);
    this.#at = this.#stops.length - 1;
    this.#load();
  }

  /** Plays a span in a few steps. It starts with the board just after span.firstMs. */
  playShort(span: PastSpan): void {
    this.end();
    const first = Math.ceil(span.firstMs / SECOND) * SECOND;
    this.#stops = [first, ...stopsOf(span, SHORT_STOPS_MAX).filter((ms) => ms > first)];
    this.#at = 0;
    this.#playing = true;
    this.#load();
  }

  /** Stops playback and clears all state. */
  end(): void {
    this.#dropBoards();
    this.#stops = [];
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

  /** Stops per step. */
  set stride(n: number) {
    this.#stride = Math.max(1, n);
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
    else this.#scheduleNext();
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

  /** Schedules the next stop while playing. Otherwise it schedules a fresh copy of the board on screen. */
  #scheduleNext(): void {
    const last = this.#stops.length - 1;
    if (this.#at >= last) this.#playing = false;
    if (!this.#playing) {
      const staleAtMs = this.#cached(this.#stops[this.#at]!)?.staleAtMs;
      if (staleAtMs !== undefined) this.#schedule(staleAtMs - this.#deps.clock.now(), () => this.#load());
      return;
    }
    this.#schedule(PLAY_MS, () => {
      if (this.#playing) this.#at = Math.min(last, this.#at + this.#stride);
      this.#failure = null;
      this.#load();
      this.#events.changed();
    });
  }
}
