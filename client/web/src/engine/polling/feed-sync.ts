// Keeps the board in sync by the live feed. A "second" holds one second's changes, as a repair frame (../board.ts).
// After each second, FeedSync catches up in two steps. First it fetches the seconds that it has missed. Then it fetches
// the images of the chunks that are unloaded or still behind.
//
// A cache may answer with an old image. So recent seconds are kept, and applied again on top of each image.

import { rectChunks, rectHas, type ChunkRect } from "../../protocol/grid.ts";
import { wordText } from "../../protocol/hash.ts";
import type { Hello, Second } from "../../protocol/wire.ts";
import { downloadBackoffMs } from "../backoff.ts";
import type { Board } from "../board.ts";
import type { Images } from "./feed-api.ts";
import type { PollDeps, Sync, SyncHost } from "../session-deps.ts";
import { busyMs } from "./seconds.ts";

/**
 * How far back seconds are kept and fetched; a node keeps 60 seconds. After a longer gap, all images are fetched again.
 */
const SECONDS_KEPT = 45;
/**
 * After a switch from a websocket, this many earlier seconds are fetched too, because the websocket may have lagged.
 */
const HANDOVER_SECONDS = 5;
/** If more chunks than this need an image, the whole board is fetched instead. */
const CHUNK_REQUESTS_MAX = 20;
/** The most requests at a time. */
export const PARALLEL_MAX = 6;
/** While catching up fails or leaves chunks behind, the pause before the next attempt doubles up to this long. */
const PAUSE_MS_MAX = 16_000;

export class FeedSync implements Sync {
  /** The feed needs no subscription. But after a reconnect, this is false until the missed seconds are fetched. */
  subscribed = true;
  readonly #deps: PollDeps;
  readonly #board: Board;
  readonly #host: SyncHost;
  readonly #seconds = new Map<number, Second>(); // the kept seconds, by Unix time
  // Chunks whose image may be older than the kept seconds. Each is fetched once more.
  readonly #doubtful = new Set<number>();
  #epoch = "";
  #whole = false; // the scope is the whole board
  #newest = 0; // the newest second received; 0 if there is none
  #firstNeeded = 0; // the board needs this second and all later ones
  #lastLost = 0; // the newest second that the board needed, and that the node did not have
  #handover = false; // the next second is the first after a websocket
  #currentRun: object | null = null; // a token for the running call of #catchUp, which ends when the token changes
  #attempts = 0; // calls of #catchUp in a row that have failed or left chunks to fetch
  #pausedUntilMs = 0;

  constructor(deps: PollDeps, board: Board, host: SyncHost) {
    this.#deps = deps;
    this.#board = board;
    this.#host = host;
  }

  start(hello: Hello, scope: ChunkRect, whole: boolean, live: boolean): void {
    this.#epoch = wordText(hello.epoch);
    this.#handover = live;
    this.subscribed = live || this.#newest === 0;
    if (!whole) this.#board.loaded = true; // the overview stands in for chunks that are on their way
    this.#setScope(scope, whole);
  }

  follow(scope: ChunkRect, whole: boolean): void {
    this.#setScope(scope, whole);
    this.#reapply();
    void this.#catchUp();
  }

  #setScope(scope: ChunkRect, whole: boolean): void {
    this.#whole = whole;
    this.#board.expectImages(scope, /* all */ false); // sets the board's scope, and marks new chunks as unloaded
    this.#attempts = this.#pausedUntilMs = 0;
    this.#host.subscription();
  }

  stop(): void {
    this.#currentRun = null;
  }

  reset(): void {
    this.#seconds.clear();
    this.#doubtful.clear();
    this.#newest = this.#lastLost = 0;
  }

  receive(s: Second): void {
    if (Math.abs(s.second - this.#newest) > SECONDS_KEPT) {
      // This is the first second, or the gap is too long to fill. All images have to be fetched, unless a websocket has
      // kept the board up to date until now.
      this.reset();
      this.#firstNeeded = s.second - (this.#handover ? HANDOVER_SECONDS : 0);
      if (!this.#handover) this.#board.expectImages(this.#board.scope, /* all */ true);
    }
    this.#handover = false;
    this.#newest = Math.max(this.#newest, s.second);
    this.#seconds.set(s.second, s);
    for (const second of this.#seconds.keys()) if (second < this.#oldestKept) this.#seconds.delete(second);
    this.#apply(s);
    this.#host.changed();
    void this.#catchUp();
  }

  get #oldestKept(): number {
    return this.#newest - SECONDS_KEPT;
  }

  #apply({ frame, chunks }: Second): void {
    if (frame !== null) this.#board.apply(frame, /* recent */ true);
    this.#board.expect(chunks); // a chunk that has not reached its listed sequence number now counts as behind
  }

  #reapply(): void {
    for (const s of [...this.#seconds.values()].sort((a, b) => a.second - b.second)) this.#apply(s);
    this.#host.changed();
  }

  /** Fetches what the board lacks. If that fails or is not enough, further calls do nothing until a backoff is over. */
  async #catchUp(): Promise<void> {
    const { clock, random } = this.#deps;
    if (this.#currentRun !== null || clock.now() < this.#pausedUntilMs) return;
    const run = {};
    this.#currentRun = run;
    const beganMs = clock.now();
    const tried = new Set<number>(); // the chunks that this run has requested
    let failed = false;
    let retryMs = 0; // the wait that a busy server asks for
    try {
      while (this.#currentRun === run) {
        let fetched = await this.#fetchSeconds(run);
        if (!fetched) {
          this.#confirm(run);
          fetched = await this.#fetchImages(run, tried);
        }
        if (!fetched) break;
        this.#reapply();
      }
    } catch (err) {
      failed = true;
      retryMs = busyMs(err) ?? 0;
    }
    if (this.#currentRun !== run) return;
    this.#currentRun = null;
    if (!failed && this.#chunksToFetch().length === 0) {
      this.#attempts = 0;
      return;
    }
    const backoffMs = Math.min(PAUSE_MS_MAX, downloadBackoffMs(this.#attempts, clock.now() - beganMs));
    this.#attempts++;
    this.#pausedUntilMs = clock.now() + Math.max(retryMs, (backoffMs * (1 + random())) / 2);
  }

  /** No second is missing, so the board knows which of its chunks are behind. */
  #confirm(run: object): void {
    if (this.subscribed || this.#currentRun !== run) return;
    this.subscribed = true;
    this.#host.subscription();
    this.#host.changed();
  }

  /** Fetches some of the missing seconds, newest first. Returns false if none is missing, or the run was stopped. */
  async #fetchSeconds(run: object): Promise<boolean> {
    const missing: number[] = [];
    const from = Math.max(this.#firstNeeded, this.#oldestKept);
    for (let second = this.#newest; second >= from && missing.length < PARALLEL_MAX; second--) {
      if (!this.#seconds.has(second)) missing.push(second);
    }
    const results = await Promise.allSettled(missing.map((second) => this.#deps.feed.second(this.#epoch, second)));
    if (this.#currentRun !== run) return false;
    results.forEach((result, i) => {
      if (result.status === "rejected") return;
      // If the node lacks a second, as after a restart, it answers with the number of its `newest` second instead.
      if ("newest" in result.value) this.#onLost(missing[i]!);
      else this.#seconds.set(result.value.second, result.value);
    });
    const failure = results.find((result) => result.status === "rejected");
    if (failure === undefined) return missing.length > 0;
    this.#reapply(); // the other answers count, or a network that loses some requests would seldom let all of them pass
    throw failure.reason;
  }

  /**
   * Gives up on a second and all earlier ones. Their changes may be in any chunk, so all images are fetched again.
   * That happens once for each loss, because a cache may answer with an image from before it. Such an image is still
   * noticed: each second lists the sequence numbers of some chunks, and that choice rotates through the board.
   */
  #onLost(second: number): void {
    this.#firstNeeded = Math.max(this.#firstNeeded, second + 1);
    if (second <= this.#lastLost) return;
    this.#lastLost = second;
    this.#board.expectImages(this.#board.scope, /* all */ true);
  }

  #chunksToFetch(): number[] {
    const chunks = new Set([...this.#board.behindChunks(), ...this.#doubtful]);
    return [...chunks].filter((chunk) => rectHas(this.#board.scope, chunk));
  }

  /**
   * Fetches the board, or some chunks that need an image and are not in `tried`. It adds the requested chunks to
   * `tried`. Returns false if there is nothing to fetch, or the run was stopped.
   */
  async #fetchImages(run: object, tried: Set<number>): Promise<boolean> {
    const wanted = this.#chunksToFetch().filter((chunk) => !tried.has(chunk));
    if (this.#currentRun !== run || wanted.length === 0) return false;
    const all = this.#whole && (!this.#board.loaded || wanted.length > CHUNK_REQUESTS_MAX);
    const chunks = all ? [...rectChunks(this.#board.scope)] : wanted.slice(0, PARALLEL_MAX);
    for (const chunk of chunks) tried.add(chunk);
    const { feed } = this.#deps;
    const answers = await Promise.all(all ? [feed.board()] : chunks.map((chunk) => feed.chunk(chunk)));
    if (this.#currentRun !== run) return false;
    for (const images of answers) if (images.epoch === this.#epoch) this.#load(images);
    return true;
  }

  #load(images: Images): void {
    this.#board.load(images);
    // The images include all changes before `images.second`. The kept seconds cannot update an image that is older
    // than they are. So if a chunk's first image is that old, the chunk becomes doubtful, and is fetched once more.
    // The first request has made the cache refresh its copy, so a later image is trusted even if it seems old.
    // It can seem old because `images.second` comes from an HTTP header, which a cache may keep for an unchanged image.
    const old = images.second < this.#oldestKept;
    // A recent image needs every second since it was made.
    if (!old) this.#firstNeeded = Math.min(this.#firstNeeded, images.second);
    for (const chunk of images.covers) {
      const firstImage = this.#board.markLoaded(chunk);
      if (firstImage && old) this.#doubtful.add(chunk);
      else this.#doubtful.delete(chunk);
    }
  }
}
