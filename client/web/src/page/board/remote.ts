// The page's proxy for the session, which runs in the engine. It forwards calls, and keeps the session's status and a
// copy of the board. The copy lags by up to a second, except near the selected tile and the keyboard's cursor.
//
//   queued      a placement that is not sent yet, and can be cancelled. To "disarm" is to cancel
//   armed       in RemoteSession, the newest queued tile. As a boolean elsewhere, it says that a tile is queued
//   pending     a placement that has left the queue, but is not on the board yet
//   undo delay  a short wait in the queue, which gives the player time to cancel
//   held        a tile that is ready to be sent, and waits until the page has reserved it (see setReserving)
//   report      a message from the engine
//   parked      disconnected on purpose

import type { Clock } from "../../engine/clock.ts";
import { Cooldown } from "../../engine/cooldown.ts";
import { Mirror, runsOf } from "../../engine/mirror.ts";
import type { Pending } from "../../engine/pending.ts";
import type { ColouredTile } from "../../engine/scene.ts";
import type { PlaceResult, SessionState } from "../../engine/session-deps.ts";
import { turnsAfter } from "../../engine/turns.ts";
import type { Answer, Call, EngineEvent, Report, Status } from "../../engine/worker-messages.ts";
import type { Turns } from "../../protocol/api.gen.ts";
import { rectHas, type Point } from "../../protocol/grid.ts";
import type { Word } from "../../protocol/hash.ts";
import type { Settings } from "../../protocol/settings.ts";
import type { Tiles } from "../../protocol/wire.ts";
import type { UserTile } from "../base/api.ts";

/**
 * A reported cooldown is ignored if it is this close to the page's own countdown, so that a delayed report cannot
 * restart a finished cooldown.
 */
const TOLERANCE_MS = 100;
/** How long a tile stays in `justPlaced`. The node's history of a user usually lags by a second. */
const JUST_PLACED_MS = 10_000;

export class RemoteSession {
  /** The page's copy of the live board. */
  readonly board = new Mirror();
  readonly cooldown: Cooldown;
  /**
   * Called when a chunk changes. `tiles` is:
   *
   * - the placed tiles, if the chunk is near the selected tile or the cursor;
   * - [] for other chunks, of which the engine sends only the new colours;
   * - null if the chunk was reloaded or dropped.
   */
  onChange: (chunk: number, tiles: Tiles | null) => void = () => {};
  /** Called for each event of a report, in order, after the board and the status are updated. */
  onEvent: (event: Exclude<EngineEvent, { kind: "answer" }>) => void = () => {};
  /** Whether the visitor is not signed in, but gets an anonymous identity from `join`. */
  guest = false;
  /** The number of people online, as the node last reported it. */
  people = 0;
  /**
   * Signs a guest in. The promise settles when the session has the new user, or signing in has failed. It does nothing
   * unless `guest` is set.
   */
  join: () => Promise<void> = async () => {};
  readonly #send: (c: Call) => void;
  readonly #clock: Clock;
  readonly #answers = new Map<number, (a: Answer) => void>(); // resolves each outstanding call, by its ID
  #lastCallID = 0;
  #statusAtMs = 0; // when the status arrived
  #keptParked = false;
  #justPlaced: readonly UserTile[] = [];
  #unloadedChunks: ReadonlySet<number> = new Set();
  #status: Status = {
    state: { kind: "connecting" }, settings: null, epoch: null, user: "", bannedUntilMs: 0,
    hasBoard: false, polling: false, outage: false, divergences: 0, announcedChanges: 0, leftMs: null, serverMs: null,
    turns: { count: 0, next_ms: 0 }, pending: [], queue: [], undoLeftMs: 0, unloadedChunks: [], mustSignInAgain: false,
  };

  constructor(clock: Clock, send: (c: Call) => void) {
    this.#clock = clock;
    this.#send = send;
    this.cooldown = new Cooldown(clock);
  }

  // ---- status ----

  get state(): SessionState {
    return this.#status.state;
  }

  get settings(): Settings | null {
    return this.#status.settings;
  }

  /** The board's random ID, which changes with a restore, a reset or an import; null before the first connection. */
  get epoch(): Word | null {
    return this.#status.epoch;
  }

  /** The signed-in user, "" for none. */
  get user(): string {
    return this.#status.user;
  }

  /** The end of the user's ban in Unix milliseconds; 0 if there is none. */
  get bannedUntilMs(): number {
    return this.#status.bannedUntilMs;
  }

  /** Whether there is a board to show, even an outdated one. */
  get hasBoard(): boolean {
    return this.#status.hasBoard;
  }

  /** Whether the session polls for changes over HTTP, instead of using a websocket. */
  get polling(): boolean {
    return this.#status.polling;
  }

  /** Whether an outage of the server's store interrupts painting. */
  get outage(): boolean {
    return this.#status.outage;
  }

  /** Whether connections fail because a proxy wants the player to sign in. */
  get mustSignInAgain(): boolean {
    return this.#status.mustSignInAgain;
  }

  /** How often the node's periodic heartbeat message showed that the engine's board differed from the node's. */
  get divergences(): number {
    return this.#status.divergences;
  }

  /** How often the node has announced that the user's name or role has changed. */
  get announcedChanges(): number {
    return this.#status.announcedChanges;
  }

  /** The placements that have left the queue but are not on the board yet, oldest first. */
  get pending(): readonly Pending[] {
    return this.#status.pending;
  }

  /** The user's tiles that the node has accepted in the last seconds, newest first. Its history may still lack them. */
  get justPlaced(): readonly UserTile[] {
    const sinceMs = (this.cooldown.serverMs ?? 0) - JUST_PLACED_MS;
    return this.#justPlaced.filter(({ atMs }) => atMs > sinceMs);
  }

  /** The queued placements, oldest first. They wait for the cooldown or the undo delay. */
  get queue(): readonly ColouredTile[] {
    return this.#status.queue;
  }

  /** The newest placement in `queue`, or null if the queue is empty. */
  get armed(): ColouredTile | null {
    return this.queue.at(-1) ?? null;
  }

  /** Whether another placement would replace the newest in the queue. The queue has room for savedTurns tiles. */
  get queueFull(): boolean {
    return this.queue.length >= (this.settings?.savedTurns ?? 1);
  }

  /** The user's saved turns; null if nobody is signed in, or if this board saves no turns. */
  get turns(): Turns | null {
    const { settings, turns } = this.#status;
    const savesTurns = settings !== null && settings.savedTurns > 1 && settings.cooldownMs > 0;
    if (!savesTurns || !this.cooldown.known) return null;
    return turnsAfter(turns, this.#clock.now() - this.#statusAtMs, settings);
  }

  /** The remaining undo delay of the oldest queued tile. */
  get undoLeftMs(): number {
    return Math.max(0, this.#statusAtMs + this.#status.undoLeftMs - this.#clock.now());
  }

  /** Whether the session stays parked until the next call of `connect`. */
  get keptParked(): boolean {
    return this.#keptParked;
  }

  /** Reports whether a chunk is subscribed and fully loaded. */
  knows(chunk: number): boolean {
    return rectHas(this.board.scope, chunk) && !this.#unloadedChunks.has(chunk);
  }

  // ---- calls ----

  /**
   * Opens the first connection. `poll` says that the node asks pages to poll. If `mayBeSignedIn` is false, polling
   * skips the request that asks who the user is.
   */
  start(poll: boolean, mayBeSignedIn: boolean): void {
    this.#send({ name: "start", poll, mayBeSignedIn });
  }

  /** While polling, asks the node for the user's status. */
  checkUser(): void {
    this.#send({ name: "checkUser" });
  }

  /** Opens a new connection, whatever the state. The page calls this after signing in or out. */
  connect(): void {
    this.#keptParked = false;
    this.#send({ name: "connect" });
  }

  /**
   * Says that the player is being renamed. The session normally drops the queue when the user's name changes. After
   * this call, it treats a new name on the next connection as the same user, and keeps the queue.
   */
  expectRename(): void {
    this.#send({ name: "expectRename" });
  }

  /**
   * Parks the session and sets `keptParked`, so that `wake` does nothing until the next call of `connect`.
   * This method is unrelated to held tiles and to `release`.
   */
  hold(): void {
    this.#keptParked = true;
    this.park();
  }

  /**
   * Replaces the current connection, if any. Call this when the browser goes offline, which a socket is slow to notice.
   */
  reconnect(): void {
    this.#send({ name: "reconnect" });
  }

  /** Skips the wait before the next reconnect. */
  retryNow(): void {
    this.#send({ name: "retryNow" });
  }

  /** Disconnects while the page is hidden or suspended. `wake` reconnects. */
  park(): void {
    this.#send({ name: "park" });
  }

  /**
   * Reconnects if the session is parked, is waiting to retry, or has missed a heartbeat. sleptMs estimates how long
   * the machine slept, which the monotonic clock may not count.
   */
  wake(sleptMs: number): void {
    if (!this.#keptParked) this.#send({ name: "wake", sleptMs });
  }

  /** Cancels the newest queued placement. */
  disarm(): void {
    this.#send({ name: "disarm" });
  }

  /** Cancels the queued placement on one tile. */
  disarmAt(x: number, y: number): void {
    this.#send({ name: "disarmAt", x, y });
  }

  disarmAll(): void {
    this.#send({ name: "disarmAll" });
  }

  /** Sends a placement, queues it for later, or returns why it would be refused. `undoMs` is the undo delay. */
  place(x: number, y: number, colour: number, undoMs = 0): Promise<PlaceResult> {
    return this.#call((id) => ({ name: "place", id, x, y, colour, undoMs }));
  }

  /**
   * Lets the page reserve each tile in the player's group, so that two members do not paint the same tile.
   * While this is on, a tile that is ready to be sent takes three steps:
   *
   * 1. The session holds the tile back, and emits the event "held".
   * 2. The page reserves the tile, or a substitute if the tile is not available.
   * 3. The page calls `release`, which sends the reserved tile.
   */
  setReserving(on: boolean): void {
    this.#send({ name: "setReserving", on });
  }

  /**
   * Ends the wait of the held tile `from`, and sends `to`, which is the same tile or a substitute.
   * If `to` is null, nothing is sent and the player keeps the turn.
   * Resolves to false if `from` is no longer held.
   */
  release(from: ColouredTile, to: ColouredTile | null): Promise<boolean> {
    return this.#call((id) => ({ name: "release", id, from, to }));
  }

  /** Resolves, always to true, when the page's copy of the board has caught up with the engine's board. */
  sync(): Promise<boolean> {
    return this.#call((id) => ({ name: "sync", id }));
  }

  /** Returns the busiest position on the board, favouring positions near `from`, or null if nobody is painting. */
  hottest(from: Point): Promise<Point | null> {
    return this.#call((id) => ({ name: "hottest", id, from }));
  }

  /** Sends a call with a new ID, and resolves to the answer of the engine. */
  #call<T extends Answer>(call: (id: number) => Call): Promise<T> {
    const id = ++this.#lastCallID;
    this.#send(call(id));
    return new Promise((resolve) => this.#answers.set(id, resolve as (a: Answer) => void));
  }

  // ---- reports ----

  /** Applies a report: first the status, then the changed tiles, then the events and the answers to calls. */
  receive({ tiles: boardChanges, status, events }: Report): void {
    if (status !== null) this.#setStatus(status); // first, so that `knows` is right in onChange
    for (const change of boardChanges) {
      if (change.kind === "chunks") {
        this.board.replace(change);
        // The report carries colours for the chunks in `ids`, and none for the chunks in `blank`. Both have changed.
        const replaced = new Set(change.replaced); // the chunks that were reloaded or dropped
        change.ids.concat(change.blank).forEach((chunk) => this.onChange(chunk, replaced.has(chunk) ? null : []));
      } else { // single placements near the selected tile or the cursor
        for (const [chunk, placed] of runsOf(change.runs)) { // a "run" lists placements in one chunk
          this.board.place(chunk, placed);
          this.onChange(chunk, placed);
        }
      }
    }
    for (const event of events) {
      if (event.kind === "accepted") {
        this.#justPlaced = [{ ...event.tile, atMs: this.cooldown.serverMs ?? 0 }, ...this.justPlaced];
      }
      if (event.kind === "online") this.people = event.people;
      if (event.kind !== "answer") {
        this.onEvent(event);
        continue;
      }
      this.#answers.get(event.id)?.(event.answer);
      this.#answers.delete(event.id);
    }
  }

  /** Applies a status. Deadlines arrive as durations, because the worker has its own clock. */
  #setStatus(s: Status): void {
    if (s.user !== this.user) this.#justPlaced = [];
    this.#status = s;
    if (s.state.kind === "waiting") {
      const untilMs = this.#clock.now() + s.state.untilMs; // the reported untilMs is a duration
      this.#status = { ...s, state: { ...s.state, untilMs } };
    }
    this.#statusAtMs = this.#clock.now();
    this.#unloadedChunks = new Set(s.unloadedChunks);
    if (s.serverMs !== null) this.cooldown.observe(s.serverMs); // records the node's time
    if (s.leftMs === null) return this.cooldown.reset(); // the cooldown is not known
    const differs = !this.cooldown.known || Math.abs(s.leftMs - this.cooldown.leftMs()) >= TOLERANCE_MS;
    if (differs) this.cooldown.set(s.leftMs);
  }
}
