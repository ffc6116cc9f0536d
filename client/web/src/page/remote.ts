// The session as the page sees it. It works elsewhere (engine.ts): what the page wants of it is sent there as calls, and its reports
// bring how it stands and a copy of the board, which is at most a second old, and new where somebody looks closely.

import type { Clock } from "../engine/clock.ts";
import { Cooldown } from "../engine/cooldown.ts";
import { rectHas, type ChunkRect, type Point } from "../protocol/grid.ts";
import type { Word } from "../protocol/hash.ts";
import { Mirror, runsOf } from "../engine/mirror.ts";
import type { Answer, Call, Happening, Report, Status } from "../engine/worker-messages.ts";
import type { Pending } from "../engine/pending.ts";
import type { Settings } from "../protocol/settings.ts";
import type { Tiles } from "../protocol/wire.ts";
import type { Armed, PlaceResult, SessionState } from "../engine/session-deps.ts";

/** Cooldowns that differ by less are the same: reports take a moment, and what is over must not begin anew. */
const SAME_MS = 100;

export class RemoteSession {
  /** The live board, a moment late. */
  readonly board = new Mirror();
  readonly cooldown: Cooldown;
  /** Called after tiles of a chunk were placed near the chosen one; [] when the copy has caught up there, null when all of the chunk may be another. */
  onChange: (chunk: number, tiles: Tiles | null) => void = () => {};
  /** Called with what has happened, in order, when all of this is as it was afterwards. */
  onHappening: (h: Exclude<Happening, { kind: "answer" }>) => void = () => {};
  readonly #send: (c: Call) => void;
  readonly #clock: Clock;
  readonly #answers = new Map<number, (a: Answer) => void>();
  #asked = 0;
  #heldUntilMs = 0;
  #unknown: ReadonlySet<number> = new Set();
  #status: Status = {
    state: { kind: "connecting" }, settings: null, epoch: null, user: "", bannedUntilMs: 0, hasBoard: false, divergences: 0, leftMs: null, serverMs: null,
    pending: [], armed: null, heldMs: 0, unknown: [],
  };

  constructor(clock: Clock, send: (c: Call) => void) {
    this.#clock = clock;
    this.#send = send;
    this.cooldown = new Cooldown(clock);
  }

  // ---- how it stands ----

  get state(): SessionState {
    return this.#status.state;
  }

  get settings(): Settings | null {
    return this.#status.settings;
  }

  /** The board's epoch; null before a node has told it. */
  get epoch(): Word | null {
    return this.#status.epoch;
  }

  /** The signed-in user, "" for none. */
  get user(): string {
    return this.#status.user;
  }

  /** Until when the user is banned in Unix milliseconds, 0 for not at all. */
  get bannedUntilMs(): number {
    return this.#status.bannedUntilMs;
  }

  /** Whether there is a board to show, be it an old one. */
  get hasBoard(): boolean {
    return this.#status.hasBoard;
  }

  /** How often a heartbeat showed that this page held other tiles than the node. */
  get divergences(): number {
    return this.#status.divergences;
  }

  /** The placements that are not on the board yet, oldest first. */
  get pending(): readonly Pending[] {
    return this.#status.pending;
  }

  /** The placement that waits for the end of the cooldown, of which there is one at most. */
  get armed(): Armed | null {
    return this.#status.armed;
  }

  /** What is left of the armed tile's time to undo. */
  get heldMs(): number {
    return Math.max(0, this.#heldUntilMs - this.#clock.now());
  }

  /** Whether a chunk's tiles are known: it is followed, and nothing of it is still to come. */
  knows(chunk: number): boolean {
    return rectHas(this.board.scope, chunk) && !this.#unknown.has(chunk);
  }

  // ---- what the page wants ----

  /** Connects now, whatever the state: at the start, after signing in or out, and when a person asks for it. */
  connect(): void {
    this.#send({ name: "connect" });
  }

  /** Makes the link anew if there is one. */
  relink(): void {
    this.#send({ name: "relink" });
  }

  /** Connects now if it waits to. */
  retryNow(): void {
    this.#send({ name: "retryNow" });
  }

  /** Closes the link because nobody looks; wake opens it again. */
  park(): void {
    this.#send({ name: "park" });
  }

  /** Somebody looks again; sleptMs: for how long the machine has slept, as far as anybody knows. */
  wake(sleptMs: number): void {
    this.#send({ name: "wake", sleptMs });
  }

  /** Says which chunks are in view. */
  follow(chunks: ChunkRect): void {
    this.#send({ name: "follow", chunks });
  }

  /** Gives up the placement that waits. */
  disarm(): void {
    this.#send({ name: "disarm" });
  }

  /** Has a placement sent or armed, or hears why it would be refused. */
  place(x: number, y: number, colour: number, holdMs = 0): Promise<PlaceResult> {
    return this.#ask((ask) => ({ name: "place", ask, x, y, colour, holdMs }));
  }

  /** The tile about which people paint most, rather a near one; null: nobody does. */
  hottest(from: Point): Promise<Point | null> {
    return this.#ask((ask) => ({ name: "hottest", ask, from }));
  }

  #ask<T extends Answer>(call: (ask: number) => Call): Promise<T> {
    const ask = ++this.#asked;
    this.#send(call(ask));
    return new Promise((resolve) => this.#answers.set(ask, resolve as (a: Answer) => void));
  }

  // ---- what it reports ----

  take({ tiles, status, happened }: Report): void {
    for (const o of tiles) {
      if (o.kind === "chunks") {
        this.board.replace(o);
        const anew = new Set(o.anew);
        for (const chunk of [...o.ids, ...o.blank]) this.onChange(chunk, anew.has(chunk) ? null : []);
      } else {
        for (const [chunk, placed] of runsOf(o.runs)) {
          this.board.place(chunk, placed);
          this.onChange(chunk, placed);
        }
      }
    }
    if (status !== null) this.#takeStatus(status);
    for (const h of happened) {
      if (h.kind !== "answer") {
        this.onHappening(h);
        continue;
      }
      this.#answers.get(h.ask)?.(h.answer);
      this.#answers.delete(h.ask);
    }
  }

  /** Takes how the session stands. Its clock is another one than the page's, so times came as what was left. */
  #takeStatus(s: Status): void {
    this.#status = s.state.kind === "waiting" ? { ...s, state: { kind: "waiting", untilMs: this.#clock.now() + s.state.untilMs } } : s;
    this.#heldUntilMs = this.#clock.now() + s.heldMs;
    this.#unknown = new Set(s.unknown);
    if (s.serverMs !== null) this.cooldown.observe(s.serverMs);
    if (s.leftMs === null) this.cooldown.forget();
    else if (!this.cooldown.known || Math.abs(s.leftMs - this.cooldown.leftMs()) >= SAME_MS) this.cooldown.set(s.leftMs);
  }
}
