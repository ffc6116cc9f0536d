// Keeps the board in sync over a websocket (docs/protocol.md, section 8). SocketSync subscribes, buffers frames while
// it downloads the board, and requests repairs for chunks that fall behind (board.ts). After a reconnect it resumes:
// it asks only for the frames that it has missed. The same node finds them by their tick, and another node by their
// age. A node resumes only subscriptions to the whole board. For any other, it answers with an ordinary Base.

import { sameRect, type ChunkRect } from "../protocol/grid.ts";
import { sameWord, ZERO_WORD } from "../protocol/hash.ts";
import * as wire from "../protocol/wire.ts";
import { Audit } from "./audit.ts";
import { BACKOFF_MS_BASE, downloadBackoffMs } from "./backoff.ts";
import type { Board } from "./board.ts";
import { Refused } from "./http.ts";
import type { SessionDeps, Sync, SyncHost } from "./session-deps.ts";
import { Timers } from "./timers.ts";

// Waits, in milliseconds.
const REPAIR_PAUSE_MS = 100; // between repair requests, to stay within the node's rate limit
const REPAIR_ANSWER_MS_MAX = 5000; // unanswered repairs are requested again after this long
const FETCH_WAIT_MS_MAX = 120_000; // caps the retry delay that the node asks for

export class SocketSync implements Sync {
  /** Base, the node's answer to the current Subscribe, has arrived. */
  subscribed = false;
  readonly audit: Audit;
  readonly #deps: SessionDeps;
  readonly #board: Board;
  readonly #host: SyncHost;
  readonly #timers: Timers;
  #hello: wire.Hello | null = null;
  #whole = false; // the subscription is for the whole board
  #completeTick: number | null = null; // the last tick whose frames have all arrived; null if a resume is impossible
  #newestTick = 0; // the tick of the newest frame; more frames of this tick may follow
  #heardMs = 0; // when the last message about the board arrived
  #resuming = false; // the subscription under way is a resume
  #fetchID = 0; // identifies the current fetch; results of older ones are ignored
  #fetchBeganMs = 0;
  #fetchFailures = 0; // consecutive
  #lastRepairMs = 0;

  constructor(deps: SessionDeps, board: Board, host: SyncHost) {
    this.#deps = deps;
    this.#board = board;
    this.#host = host;
    this.#timers = new Timers(deps.clock);
    this.audit = new Audit(board, this.#timers, (chunks) => host.send({ type: "getHashes", chunks }));
  }

  start(hello: wire.Hello, scope: ChunkRect, whole: boolean): void {
    const { epoch, incarnation } = hello;
    // The incarnation identifies one run of a node. Ticks mean nothing to another run.
    const sameNode = this.#hello !== null && sameWord(this.#hello.incarnation, incarnation);
    const sameBoard = this.#board.loaded && sameRect(scope, this.#board.scope);
    this.#hello = hello;
    this.#board.scope = scope;
    if (!sameBoard || this.#completeTick === null) return this.#subscribe(whole, /* resume */ null);
    if (sameNode) return this.#subscribe(whole, { epoch, incarnation, tick: this.#completeTick });
    this.#completeTick = null; // a tick of the previous node
    const missedMs = Math.ceil(this.#deps.clock.now() - this.#heardMs);
    this.#subscribe(whole, { epoch, incarnation: ZERO_WORD, tick: missedMs });
  }

  follow(scope: ChunkRect, whole: boolean): void {
    if (whole && this.#whole && this.subscribed) {
      this.#board.setScopeWithoutBase(scope); // the whole-board subscription continues
      return this.#notifyAndRepair();
    }
    this.#board.scope = scope;
    this.#subscribe(whole, /* resume */ null);
  }

  stop(): void {
    this.audit.stop();
    this.#fetchID++;
    this.#timers.cancel("repair", "fetch", "resubscribe");
  }

  reset(): void {
    this.#completeTick = null;
    this.audit.reset();
  }

  receive(m: wire.Base | wire.Frame | wire.ChunkHashes): void {
    this.#heardMs = this.#deps.clock.now();
    if (m.type === "base") return this.#onBase(m);
    if (m.type === "frame") return this.#onFrame(m);
    const compared = this.audit.receiveHashes(m);
    if (compared) this.#notifyAndRepair();
  }

  heartbeat(m: wire.Heartbeat): void {
    if (!this.subscribed) return;
    this.#heardMs = this.#deps.clock.now();
    this.#completeTick = Math.max(this.#completeTick ?? 0, m.tick);
    if (this.#board.loaded && this.#board.behindCount() === 0) this.audit.heartbeat(m);
  }

  /** Repeats the outstanding subscription or repairs after `ms`. Call this when the node has dropped a request. */
  retryIn(ms: number): void {
    this.#board.forgetRepairs();
    this.audit.stop();
    if (!this.subscribed) this.#timers.after("resubscribe", ms, () => this.#subscribe(this.#whole, null));
    else if (this.#board.behindCount() > 0) this.#timers.after("repair", ms, () => this.#requestRepairs());
  }

  #subscribe(whole: boolean, resume: wire.Resume | null): void {
    this.#whole = whole;
    this.subscribed = false;
    this.#resuming = resume !== null;
    if (resume === null) this.#completeTick = null; // resuming is impossible until the next Base
    this.audit.stop();
    this.#timers.cancel("repair");
    if (whole && !this.#board.loaded) this.#board.expectBoard(); // buffers frames until the download ends
    this.#host.send({ type: "subscribe", chunks: whole ? null : this.#board.scope, resume });
    this.#host.subscription();
  }

  #onBase(m: wire.Base): void {
    this.subscribed = true;
    const resumed = m.resumed && this.#resuming; // frames then continue from the sequences that the board has
    if (!resumed) this.#board.applyBase(m.tick, m.chunks);
    this.#resuming = false;
    this.#completeTick = this.#newestTick = m.tick;
    this.#board.forgetRepairs();
    this.#host.subscription();
    if (!this.#board.loaded && this.#whole) return this.#fetch({ fresh: false });
    this.#board.loaded = true; // a large board has nothing to fetch: repairs bring the chunks in view
    this.#notifyAndRepair();
  }

  /** Downloads and loads the whole board, and retries after failures. A fresh request bypasses caches. */
  #fetch({ fresh }: { fresh: boolean }): void {
    const id = ++this.#fetchID;
    this.#fetchBeganMs = this.#deps.clock.now();
    this.#deps.fetchBoard(fresh).then(
      (body) => {
        if (id !== this.#fetchID) return;
        // Another epoch means that a cache has answered with a board from before a restore or a reset.
        if (!sameWord(body.epoch, this.#hello!.epoch)) return this.#retryFetch({ fresh: true });
        this.#fetchFailures = 0;
        this.#board.load(body);
        this.audit.startHashing();
        this.#notifyAndRepair();
      },
      (err: unknown) => {
        if (id !== this.#fetchID) return;
        // A refusal or a stall may come from an overloaded server, so neither is a reason to bypass caches.
        if (err instanceof Refused) this.#retryFetch({ fresh }, err.retryMs);
        else if (err instanceof DOMException && err.name === "AbortError") this.#retryFetch({ fresh });
        else this.#retryFetch({ fresh: true });
      },
    );
  }

  /** Retries the fetch after the server's retryMs, or with exponential backoff if that is 0. */
  #retryFetch(options: { fresh: boolean }, retryMs = 0): void {
    const backoffMs = downloadBackoffMs(this.#fetchFailures, this.#deps.clock.now() - this.#fetchBeganMs);
    this.#fetchFailures++;
    const waitMs = retryMs > 0
      ? Math.min(FETCH_WAIT_MS_MAX, retryMs) + BACKOFF_MS_BASE * this.#deps.random()
      : backoffMs * this.#deps.random();
    this.#timers.after("fetch", waitMs, () => this.#fetch(options));
  }

  #onFrame(m: wire.Frame): void {
    this.#board.apply(m);
    if (!m.repair && m.tick > this.#newestTick) {
      // The first frame of a new tick proves that the previous tick is complete.
      if (this.#completeTick !== null) this.#completeTick = Math.max(this.#completeTick, this.#newestTick);
      this.#newestTick = m.tick;
    }
    this.#notifyAndRepair();
  }

  /** Tells the session that the board has changed, and starts repairs if chunks are behind. */
  #notifyAndRepair(): void {
    this.#host.changed();
    const needsRepair = this.subscribed && this.#board.loaded && this.#board.behindCount() > 0;
    if (needsRepair && !this.#timers.has("repair")) this.#requestRepairs();
  }

  /** Requests one batch of repairs, and repeats that until no chunk is behind. */
  #requestRepairs(): void {
    const now = this.#deps.clock.now();
    if (now - this.#lastRepairMs >= REPAIR_ANSWER_MS_MAX) this.#board.expireRepairs();
    const chunks = this.#board.takeRepairs(wire.REPAIR_CHUNKS_MAX);
    if (chunks.length > 0) {
      this.#lastRepairMs = now;
      this.#host.send({ type: "repair", chunks });
    }
    this.#timers.after("repair", REPAIR_PAUSE_MS, () => {
      if (this.#board.behindCount() > 0) this.#requestRepairs();
    });
  }
}
