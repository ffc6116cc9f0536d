// The session connects to a node, reconnects, and tracks the user and the settings. It keeps the board across
// reconnects. Each connection begins with the node's Hello, which names the board, the user and the settings.
//
// placements.ts sends the user's tiles. A Sync keeps the board up to date: socket-sync.ts over a websocket, or
// polling/feed-sync.ts by polling. engine.ts supplies the dependencies (session-deps.ts).

import {
  boardChunks, chunkOf, clamp, intersect, NO_CHUNKS, rectHas, sameRect, type ChunkRect,
} from "../protocol/grid.ts";
import { sameWord, type Word } from "../protocol/hash.ts";
import { sentWhole, type Settings } from "../protocol/settings.ts";
import type * as wire from "../protocol/wire.ts";
import { BACKOFF_MS_BASE, backoffMs } from "./backoff.ts";
import { Board } from "./board.ts";
import { NOTICE_RETRY_MS_MIN, Placements } from "./placements.ts";
import {
  CLOSE_SIGNED_OUT, CLOSE_TRY_LATER, CLOSE_UNKNOWN, WORKED_MS_MIN, type Connection, type Message, type LiveFeedSync,
  type SessionDeps, type SessionEvents, type SessionState, type Sync, type SyncHost,
} from "./session-deps.ts";
import { Silence } from "./silence.ts";
import { SocketSync } from "./socket-sync.ts";
import { Timers } from "./timers.ts";

// Waits, in milliseconds.
const HELLO_MS_MAX = 15_000; // a connection that delivers no Hello in this time is dropped
const RECONNECT_MS_PER_PERSON = 0.1; // spreads the first reconnects of 100,000 people over 10 s
const REQUEST_MS_PER_PERSON = 0.2; // spreads the requests of 100,000 people over 20 s
const HEARTBEAT_MS_MIN = 1000; // the interval that Hello announces is clamped to this range
const HEARTBEAT_MS_MAX = 120_000;
const HEARTBEAT_GRACE_MS = 1000; // after waking, a heartbeat that is later than this counts as missed
const SILENT_HEARTBEATS_MAX = 2.5; // a connection that is silent for this many heartbeat intervals is dropped
const OUTAGE_CONFIRM_MS_MAX = 2000; // an outage that the node has not confirmed this long after Hello is over
const SETTINGS_ACTIVE_MS = 1000; // the usual time until new settings reach the node that counts the user's turns

const LIVE: SessionState = { kind: "live" };
const SILENT: SessionState = { kind: "live", silent: true };

// Close codes, as docs/protocol.md lists them.
const CLOSE_PROTOCOL_ERRORS: readonly number[] = [1003, 1009, 4002]; // text frame, too big, malformed
const CLOSE_FLOOD = 4000; // the page has sent too many messages

export class Session {
  readonly board = new Board();
  readonly placements: Placements;
  /** Whether an outage of the store interrupts painting. Without a connection, this is what the last one has said. */
  outage = false;
  readonly #deps: SessionDeps;
  readonly #events: SessionEvents;
  #state: SessionState = { kind: "connecting" };
  #connection: Connection | null = null;
  #epoch: Word | null = null;
  #settings: Settings | null = null;
  #user = "";
  /** How often the node has announced a new name or role. */
  announcedChanges = 0;
  /** Whether connections fail because a proxy wants the player to sign in. The session keeps trying. */
  mustSignInAgain = false;
  #renameExpected = false; // if the next Hello has another name, the same player has been renamed
  #bannedUntilMs = 0;
  #visibleChunks = NO_CHUNKS; // the chunks to subscribe to if the board is too large to send whole

  #hasHello = false; // Hello has arrived on this connection
  #lastMessageMs = 0;
  #helloMs = 0; // when the last Hello arrived
  #heartbeatMs = 15_000; // the interval between the node's heartbeats
  #attempts = 0; // reconnects since the last connection that worked
  #online = 0; // people with a websocket, who would reconnect together. People who poll do not count

  readonly #timers: Timers;
  readonly #silence: Silence;
  readonly #syncHost: SyncHost;
  readonly #socketSync: SocketSync;
  #feedSync: LiveFeedSync | null = null; // null until the session polls
  #sync: Sync; // #socketSync or #feedSync, whichever the last Hello called for

  constructor(deps: SessionDeps, events: SessionEvents) {
    this.#deps = deps;
    this.#events = events;
    this.#timers = new Timers(deps.clock);
    this.#silence = new Silence(this.#timers, {
      probe: () => {
        if (!this.polling) this.#socketSync.audit.probe(); // the live feed answers every second anyway
      },
      changed: () => {
        if (this.#state.kind === "live") this.#setState(this.#liveState);
      },
    });
    const send = (m: wire.ClientMessage) => {
      if (m.type === "place") this.#silence.expectAnswer();
      this.#connection?.send(m);
    };
    this.#syncHost = { send, subscription: () => events.subscription(), changed: () => this.#onBoardChanged() };
    this.#sync = this.#socketSync = new SocketSync(deps, this.board, this.#syncHost);
    const session = this; // in the getters below, `this` is the object literal
    this.placements = new Placements(deps, events, this.#timers, {
      get settings() {
        return session.#settings;
      },
      get user() {
        return session.#user;
      },
      get connected() {
        return session.#hasHello && session.#connection !== null;
      },
      get live() {
        return session.#state.kind === "live";
      },
      get outage() {
        return session.outage;
      },
      send,
      colourAt: (x, y) => (this.subscribed && this.board.knows(chunkOf(x, y)) ? this.board.colourAt(x, y) : null),
      sequenceOf: (chunk) => (rectHas(this.board.scope, chunk) ? this.board.sequenceOf(chunk) : Infinity),
    });
  }

  get state(): SessionState {
    return this.#state;
  }

  get #liveState(): SessionState {
    return this.#silence.detected ? SILENT : LIVE;
  }

  get settings(): Settings | null {
    return this.#settings;
  }

  /** The board's random ID, which changes with a restore, a reset or an import; null before the first Hello. */
  get epoch(): Word | null {
    return this.#epoch;
  }

  /** The signed-in user, "" for none. */
  get user(): string {
    return this.#user;
  }

  /** The end of the user's ban in Unix milliseconds; 0 if there is none. */
  get bannedUntilMs(): number {
    return this.#bannedUntilMs;
  }

  /**
   * Whether the node has confirmed the current subscription. Until then, the scope may have unloaded chunks even in the
   * state "live".
   */
  get subscribed(): boolean {
    return this.#hasHello && this.#sync.subscribed;
  }

  /** Whether the session follows the board by the live feed. */
  get polling(): boolean {
    return this.#sync === this.#feedSync;
  }

  /** Whether there is a board to show, even an outdated one. */
  get hasBoard(): boolean {
    return this.board.loaded;
  }

  /** How often a heartbeat showed that the engine's board differed from the node's. */
  get divergences(): number {
    return this.#socketSync.audit.divergences;
  }

  // ---- connecting ----

  /** Opens a new connection, whatever the state. The page calls this at the start, and after signing in or out. */
  connect(): void {
    this.#disconnect();
    this.#setState({ kind: "connecting" });
    this.#hasHello = false;
    let connection: Connection | null = null;
    const isCurrent = () => this.#connection === connection && connection !== null;
    connection = this.#deps.connect({
      message: (m) => {
        if (isCurrent()) this.#receive(m);
      },
      closed: (code) => {
        if (isCurrent()) this.#onClose(code);
      },
    });
    this.#connection = connection;
    this.#lastMessageMs = this.#deps.clock.now();
    this.#checkTimeout();
  }

  /**
   * Makes the next Hello count as the same player's, even with another name. Hello carries only the name, so by itself
   * a rename looks like another player signing in.
   */
  expectRename(): void {
    this.#renameExpected = true;
  }

  /** While polling, asks the node for the user's status. */
  checkUser(): void {
    this.#connection?.checkUser?.();
  }

  /**
   * Drops a connection that is silent for too long. Messages only update a timestamp, which is cheaper than resetting a
   * timer.
   */
  #checkTimeout(): void {
    const timeoutMs = this.#hasHello ? this.#heartbeatMs * SILENT_HEARTBEATS_MAX : HELLO_MS_MAX;
    const leftMs = this.#lastMessageMs + timeoutMs - this.#deps.clock.now();
    if (leftMs <= 0) this.#onClose(CLOSE_UNKNOWN);
    else this.#timers.after("watchdog", leftMs, () => this.#checkTimeout());
  }

  /**
   * Replaces the current connection, if any. Call this when the browser goes offline, which a socket is slow to notice.
   */
  reconnect(): void {
    if (this.#connection !== null) this.connect();
  }

  /** Skips the wait before the next reconnect. */
  retryNow(): void {
    if (this.#state.kind === "waiting") this.connect();
  }

  /** Disconnects while the page is hidden or suspended. wake reconnects. */
  park(): void {
    if (this.#state.kind === "stopped") return;
    this.#disconnect();
    this.#setState({ kind: "parked" });
  }

  /**
   * Reconnects if the session is parked, is waiting, or has missed a heartbeat. sleptMs estimates how long the machine
   * slept, which the monotonic clock may not count.
   */
  wake(sleptMs = 0): void {
    const silentMs = this.#deps.clock.now() - this.#lastMessageMs + sleptMs;
    const stale = this.#hasHello && silentMs > this.#heartbeatMs + HEARTBEAT_GRACE_MS;
    if (this.#state.kind === "parked" || this.#state.kind === "waiting" || stale) this.connect();
  }

  #disconnect(): void {
    const connection = this.#connection;
    this.#connection = null;
    this.#sync.stop();
    this.#silence.reset();
    this.#timers.cancel("reconnect", "watchdog", "outage", "place", "turns"); // other files set the last two
    connection?.close();
  }

  #onClose(code: number): void {
    const clock = this.#deps.clock;
    if (this.subscribed && clock.now() - this.#helloMs >= WORKED_MS_MIN) this.#attempts = 0;
    this.#disconnect();
    if (CLOSE_PROTOCOL_ERRORS.includes(code)) {
      this.#setState({ kind: "stopped" });
      return;
    }
    // The wait is random between 0 and maxMs, so that pages that lose a node together do not return together. maxMs
    // grows with the crowd, except for a page that has a tile to place. It doubles with each failure, so that a long
    // outage does not end in a stampede.
    // `armed` is the newest placement in the queue, so it is null only if the queue is empty.
    const placing = this.placements.pending.unsettled !== null || this.placements.armed !== null;
    const crowdMs = placing ? 0 : this.#online * RECONNECT_MS_PER_PERSON;
    const failures = code === CLOSE_TRY_LATER || code === CLOSE_FLOOD ? Infinity : this.#attempts;
    const maxMs = backoffMs(failures, clock.now() - this.#lastMessageMs, Math.max(crowdMs, BACKOFF_MS_BASE));
    this.#attempts++;
    const ms = maxMs * this.#deps.random();
    const waiting = { kind: "waiting", untilMs: clock.now() + ms, busy: code === CLOSE_TRY_LATER } as const;
    this.#setState(code === CLOSE_SIGNED_OUT ? { ...waiting, signedOut: true } : waiting);
    this.#timers.after("reconnect", ms, () => this.connect());
    if (this.#attempts > 1 && !this.#hasHello && !waiting.busy) void this.#checkProxy();
  }

  async #checkProxy(): Promise<void> {
    const helloMs = this.#helloMs;
    const wanted = await this.#deps.proxyWantsSignIn();
    const isOutdated = helloMs !== this.#helloMs;
    if (isOutdated || wanted === this.mustSignInAgain) return;
    this.mustSignInAgain = wanted;
    this.#events.state(this.#state);
  }

  // ---- receiving ----

  #receive(m: Message): void {
    this.#lastMessageMs = this.#deps.clock.now();
    this.#silence.reset();
    if (m.type === "hello") return this.#onHello(m);
    if (!this.#hasHello) return;
    switch (m.type) {
      case "base":
      case "frame":
      case "chunkHashes":
        return this.#socketSync.receive(m);
      case "second":
        return this.#onSecond(m.second, m.serverMs);
      case "heartbeat":
        return this.#onHeartbeat(m);
      case "me":
        this.#bannedUntilMs = m.bannedUntilMs;
        return this.placements.setTurn(m.turn, m.waitMs);
      case "placed":
        return this.placements.receive(m);
      case "settingsChanged":
        this.#setSettings(m.settings);
        return this.follow(this.#visibleChunks); // the board may have another size
      case "notice":
        return this.#onNotice(m);
      case "groups":
        return this.#events.groups(m);
      case "outage":
        return this.#setOutage(m.active);
      case "move": // the node asks the page to reconnect within withinMs; jitter spreads the reconnects
        if (m.withinMs === 0) { // the user's name or role has changed
          if (!m.otherAccount) this.expectRename();
          this.announcedChanges++;
        }
        if (!this.#timers.has("reconnect")) {
          this.#timers.after("reconnect", m.withinMs * this.#deps.random(), () => this.connect());
        }
        return;
    }
  }

  #onHello(m: Extract<Message, { type: "hello" }>): void {
    let sync: Sync = this.#socketSync;
    if (m.newFeedSync) { // the connection polls
      this.#feedSync ??= m.newFeedSync(this.board, this.#syncHost);
      sync = this.#feedSync;
    }
    if (sync !== this.#sync) {
      this.#sync.stop();
      this.#sync.reset();
      this.#sync = sync;
    }
    this.#hasHello = true;
    this.mustSignInAgain = false;
    this.#helloMs = this.#lastMessageMs;
    this.#heartbeatMs = clamp(m.heartbeatMs, HEARTBEAT_MS_MIN, HEARTBEAT_MS_MAX);
    this.#checkTimeout();
    if (this.outage) this.#timers.after("outage", OUTAGE_CONFIRM_MS_MAX, () => this.#setOutage(false));
    if (this.#epoch === null || !sameWord(this.#epoch, m.epoch)) this.#resetBoard();
    if (m.user !== this.#user) this.#setUser(m.user);
    this.#renameExpected = false;
    this.#epoch = m.epoch;
    this.placements.cooldown.observe(m.serverTimeMs);
    this.placements.turnCounter.reset();
    // The turn counter needs the settings before setTurn, which may make it fetch the saved turns.
    this.placements.turnCounter.setSettings(m.settings, /* fetchDelayMs */ 0);
    if (m.me !== null) this.placements.setTurn(m.me.turn, m.me.waitMs);
    else this.#events.me();
    this.#setSettings(m.settings);
    const wasLive = this.#state === LIVE && this.board.loaded;
    this.#sync.start(m, this.#wantedScope(m.settings), sentWhole(m.settings), wasLive);
    this.#onBoardChanged();
    this.placements.resend();
  }

  /** Discards all state of the previous epoch. */
  #resetBoard(): void {
    this.board.clear();
    this.#sync.reset();
    this.placements.drop();
  }

  #setUser(user: string): void {
    const former = this.#user;
    this.#user = user;
    if (this.#renameExpected && former !== "" && user !== "") return this.#events.renamed(former);
    this.#bannedUntilMs = 0;
    this.placements.reset();
  }

  #setSettings(s: Settings): void {
    this.#settings = s;
    this.#events.settings(s);
    this.placements.recheck(s);
    // New settings can make every page fetch its saved turns. Jitter spreads those requests.
    const jitterMs = this.#online * REQUEST_MS_PER_PERSON * this.#deps.random();
    this.placements.turnCounter.setSettings(s, SETTINGS_ACTIVE_MS + jitterMs);
  }

  #wantedScope(s: Settings): ChunkRect {
    const all = boardChunks(s.width, s.height);
    return sentWhole(s) ? all : intersect(this.#visibleChunks, all);
  }

  /** Sets the visible chunks. They become the subscription if the board is too large to send whole. */
  follow(view: ChunkRect): void {
    this.#visibleChunks = view;
    if (this.#settings === null) return;
    const scope = this.#wantedScope(this.#settings);
    if (sameRect(scope, this.board.scope)) return;
    if (!this.#hasHello || this.#connection === null) {
      this.board.scope = scope; // the next Hello subscribes
      return;
    }
    this.#sync.follow(scope, sentWhole(this.#settings));
    this.#onBoardChanged();
  }

  /** Updates the pending placements and the state after the board has changed. */
  #onBoardChanged(): void {
    this.placements.removeApplied();
    if (!this.board.loaded) {
      if (sentWhole(this.#settings!)) this.#setState({ kind: "loading" });
    } else if (this.subscribed) {
      const behind = this.board.behindCount();
      this.#setState(behind === 0 ? this.#liveState : { kind: "catchingUp", chunks: behind });
    }
  }

  #onHeartbeat(m: wire.Heartbeat): void {
    this.placements.cooldown.observe(m.serverTimeMs);
    this.#online = m.online;
    this.#events.online(m.online);
    this.#socketSync.heartbeat(m);
  }

  #onSecond(s: wire.Second, serverMs: number): void {
    this.placements.cooldown.estimate(serverMs);
    this.#online = s.online;
    this.#events.online(s.online + Math.max(1, s.watchers)); // the node's estimate may lack this page, which polls too
    if (s.groups.length > 0) this.#events.groupsEdited(s.groups);
    this.#feedSync!.receive(s);
  }

  #setOutage(active: boolean): void {
    this.#timers.cancel("outage");
    if (active === this.outage) return;
    this.outage = active;
    // All tiles that became due during the outage are waiting. Jitter keeps them from arriving together.
    if (!active) this.placements.resumeIn(this.#online * REQUEST_MS_PER_PERSON * this.#deps.random());
    this.#events.outage();
  }

  /**
   * Handles the notice that the node has dropped a request. The notice does not say which request, so all outstanding
   * requests are repeated.
   */
  #onNotice(m: wire.Notice): void {
    if (m.retryMs === 0) return; // trying again would change nothing
    const ms = Math.max(NOTICE_RETRY_MS_MIN, m.retryMs);
    this.placements.retryIn(ms);
    if (!this.polling) this.#socketSync.retryIn(ms);
  }

  #setState(s: SessionState): void {
    const before = this.#state;
    this.#state = s;
    if (before !== s && JSON.stringify(before) !== JSON.stringify(s)) this.#events.state(s);
  }
}
