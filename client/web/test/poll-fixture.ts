// The fixture of polling.test.ts: a session with its real connector, and a model of a node behind a cache.

import assert from "node:assert/strict";
import { Connector } from "../src/engine/connector.ts";
import type { FeedAPI, FeedConfig, FeedSecond, Images, Place } from "../src/engine/polling/feed-api.ts";
import { Refused } from "../src/engine/http.ts";
import { PollConnection } from "../src/engine/polling/index.ts";
import type { Connection, ConnectionEvents } from "../src/engine/session-deps.ts";
import { Session } from "../src/engine/session.ts";
import { STALL_MS_MAX } from "../src/engine/timeout.ts";
import type { Me } from "../src/protocol/api.gen.ts";
import { boardChunks, chunkOf, rectChunks, rectHas, tileIndex } from "../src/protocol/grid.ts";
import { wordText } from "../src/protocol/hash.ts";
import { parseSettings } from "../src/protocol/settings.ts";
import type { GroupVersion, Placed } from "../src/protocol/wire.ts";
import { Model } from "./model.ts";
import { flushPromises, seeded, TestClock } from "./support.ts";

const STEP_MS = 50;
const PALETTE = Array.from({ length: 16 }, (_, rgb) => ({ name: "", rgb }));

type Sequences = ReadonlyMap<number, number>;

export class PollFixture {
  readonly clock = new TestClock();
  readonly random: () => number;
  readonly connector: Connector;
  readonly session: Session;
  readonly log: string[] = []; // the session's events
  readonly requests: string[] = [];
  readonly placements: Place[] = [];
  model: Model;
  settings = { version: 1, width: 500, height: 250, cooldown_ms: 60_000, palette: PALETTE, polling: true, pinned_group: "" };
  me: Me = { user: "", anonymous: false, wait_ms: 0 };
  answers: Partial<Placed>[] = []; // for the next placements; later ones are accepted
  edited: GroupVersion[] = [];
  watchers = 0;
  full = false;
  outage = false; // the store is down
  sockets: "work" | "fail" | "hang" | "full" | "deaf" | "cut" = "work"; // the last two deliver Hello
  http: "works" | "down" | "busy" = "works";
  nodeMs = 1_800_000_000_300;
  tilesPerSecond = 0;
  latencyMs = () => 20;
  lost = (_second: number) => false; // a request for this second fails
  stallsBoard = () => false; // this download of the board stalls
  stoppedAtMs = 0; // since then the node is down, and a cache serves the config and the seconds from before
  early404 = false; // somebody asks for each second too early, so the cache answers 404 until that second exists
  imageAgeS = () => 0; // of the cache's copy
  clusterRepeats = false; // each frame also covers the second before, and two nodes take turns
  people = 0; // as the session has last reported
  inFlight = 0;
  inFlightMax = 0;
  #ends = new Map<number, Sequences>(); // at the end of each second
  #earlyEnds = new Map<number, Sequences>(); // the same for a node whose clock is ahead
  #firstSecond = 0; // since the last start
  #socket: ConnectionEvents | null = null;

  constructor(seed = 1) {
    this.random = seeded(seed);
    this.model = new Model(this.random);
    this.model.placeSome(300, this.scope);
    for (let second = this.newest - 60; second <= this.newest + 1; second++) this.#ends.set(second, this.#sequences());
    const deps = { clock: this.clock, feed: this.#api(), nodeTime: { offsetMs: -Infinity }, random: this.random };
    this.connector = new Connector({ ...deps, socket: (e) => this.#openSocket(e), poll: (...args) => new PollConnection(deps, ...args) });
    let nonce = 0;
    const ignore = () => {};
    this.session = new Session(
      {
        ...deps, connect: (e) => this.connector.connect(e), fetchBoard: async () => this.model.body(),
        fetchMe: async () => this.me, proxyWantsSignIn: async () => false, nonce: () => ({ hi: 0, lo: ++nonce }),
      },
      {
        subscription: ignore, settings: ignore, me: ignore, pending: ignore, alreadyRight: ignore, held: ignore, placedElsewhere: ignore,
        state: (s) => this.log.push(s.kind === "waiting" && s.busy ? "busy" : s.kind),
        online: (people) => void (this.people = people),
        outage: () => this.log.push(this.session.outage ? "outage" : "outage over"),
        groups: (m) => this.log.push(`groups ${m.followed},${m.pinned}`),
        groupsEdited: (groups) => this.log.push(`edited ${groups[0]!.id}`),
        accepted: () => this.log.push("accepted"),
        refused: (code) => this.log.push(`refused ${code}`),
        renamed: (former) => this.log.push(`renamed ${former}`),
      },
    );
  }

  get scope() {
    return boardChunks(this.settings.width, this.settings.height);
  }

  get newest(): number {
    return Math.floor(this.nodeMs / 1000) - 1;
  }

  /** Opens the page, and waits until it is live. */
  async start(): Promise<this> {
    this.connector.nodeWantsPolling = this.settings.polling;
    this.connector.mayBeSignedIn = this.me.user !== "";
    this.session.connect();
    await this.until(() => this.session.state.kind === "live");
    return this;
  }

  /** Lets time pass. With asleep, the page's clock stands still. */
  async run(ms: number, asleep = false): Promise<void> {
    for (let left = ms; left > 0; left -= STEP_MS) {
      this.nodeMs += STEP_MS;
      if (this.nodeMs % 1000 === 500 || this.nodeMs % 1000 === 900) this.model.placeSome(this.tilesPerSecond / 2, this.scope);
      if (this.nodeMs % 1000 === 750) this.#earlyEnds.set(this.newest + 1, this.#sequences());
      if (this.nodeMs % 1000 === 0) this.#ends.set(this.newest, this.#sequences());
      if (this.nodeMs % 5000 === 0) this.#socket?.message({ type: "heartbeat", tick: 0, serverTimeMs: this.nodeMs, online: 1, ...this.model.hashes(this.scope) });
      if (asleep) continue;
      this.clock.advance(STEP_MS);
      await flushPromises();
    }
  }

  /** Runs until the condition holds, and returns how long that took. */
  async until(condition: () => boolean, msMax = 120_000): Promise<number> {
    const start = this.nodeMs;
    while (!condition()) {
      assert.ok(this.nodeMs - start < msMax, `timed out: ${condition}; the last events: ${this.log.slice(-5)}`);
      await this.run(STEP_MS);
    }
    return this.nodeMs - start;
  }

  /** Whether the page is live, and has the node's tiles in all chunks of its scope. */
  get converged(): boolean {
    const { board, state, settings } = this.session;
    const chunks = [...rectChunks(board.scope)];
    if (state.kind !== "live" || settings?.version !== this.settings.version) return false;
    if (chunks.some((c) => board.sequenceOf(c) !== this.model.sequence(c))) return false;
    return chunks.every((c) => Buffer.compare(board.tilesOf(c) ?? new Uint8Array(2500), this.model.tiles(c)) === 0);
  }

  count(kind: string): number {
    return this.requests.filter((r) => r === kind).length;
  }

  change(patch: Partial<PollFixture["settings"]>): void {
    this.settings = { ...this.settings, ...patch, version: this.settings.version + 1 };
    this.#socket?.message({ type: "settingsChanged", tick: 0, settings: parseSettings(this.settings) });
  }

  /** Ends the websocket as a balancer or a firewall does. */
  cutSocket(): void {
    const socket = this.#socket;
    this.#socket = null;
    socket?.closed(1006);
  }

  /** Stops the node for ms. It loses its seconds. */
  async restart(ms: number): Promise<void> {
    const { sockets, tilesPerSecond } = this;
    [this.http, this.sockets, this.tilesPerSecond] = ["down", "fail", 0];
    const socket = this.#socket;
    this.#socket = null;
    socket?.closed(1012);
    await this.run(ms);
    [this.http, this.sockets, this.tilesPerSecond] = ["works", sockets, tilesPerSecond];
    this.#firstSecond = this.newest + 1;
  }

  /** Replaces the board by one of another epoch. */
  async restore(): Promise<void> {
    const { hi, lo } = this.model.epoch;
    this.model = new Model(this.random);
    this.model.epoch = { hi, lo: lo + 1 };
    this.model.placeSome(100, this.scope);
    for (const ends of [this.#ends, this.#earlyEnds]) for (const second of ends.keys()) ends.set(second, this.#sequences());
    await this.restart(2000);
  }

  #sequences(): Sequences {
    return new Map(this.model.chunksAt().map((c) => [c.chunk, c.sequence]));
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.afterExactly(ms, resolve));
  }

  async #request<T>(kind: string, answer: () => T | Promise<T>): Promise<T> {
    this.requests.push(kind);
    this.inFlightMax = Math.max(this.inFlightMax, ++this.inFlight);
    try {
      await this.#sleep(this.latencyMs());
      if (this.http === "down") throw new TypeError("failed to fetch");
      if (this.http === "busy") throw new Refused("", "busy", 2000);
      return await answer();
    } finally {
      this.inFlight--;
    }
  }

  #api(): FeedAPI {
    return {
      config: () => this.#request("config", () => ({
        epoch: wordText(this.model.epoch), auth: "open", poll: this.settings.polling || this.full, server_time_ms: (this.stoppedAtMs || this.nodeMs) - 1900, settings: this.settings,
        parsed: parseSettings(this.settings),
      }) as unknown as FeedConfig),
      second: (epoch, second) => this.#request("second", async () => {
        if (this.lost(second) || (this.stoppedAtMs > 0 && (second + 1) * 1000 > this.stoppedAtMs)) throw new TypeError("failed to fetch");
        const earlyMs = (second + 1) * 1000 - this.nodeMs;
        if (this.early404 && earlyMs > 0) return { epoch: wordText(this.model.epoch), newest: second - 2 };
        if (earlyMs > 0 && earlyMs <= 1500) this.requests.push("held");
        if (earlyMs <= 1500) while (second > this.newest) await this.#sleep(STEP_MS);
        const exists = second <= this.newest && second >= Math.max(this.#firstSecond, this.newest - 59) && epoch === wordText(this.model.epoch);
        return exists ? this.#second(second) : { epoch: wordText(this.model.epoch), newest: this.newest };
      }),
      board: () => this.#request("board", async () => {
        if (!this.stallsBoard()) return this.#images([...rectChunks(this.scope)]);
        await this.#sleep(STALL_MS_MAX);
        throw new DOMException("", "AbortError");
      }),
      chunk: (chunk) => this.#request("chunk", () => this.#images([chunk])),
      me: () => this.#request("me", () => (this.outage ? Promise.reject(new Refused("", "busy")) : this.me)),
      following: () => this.#request("following", () => "followed"),
      report: () => this.#request("report", () => null),
      place: (m) => this.#request("place", () => this.#place(m)),
    };
  }

  #second(second: number): FeedSecond {
    const ends = this.clusterRepeats && second % 2 === 0 ? this.#earlyEnds : this.#ends;
    const endOf = (s: number) => ends.get(s) ?? this.#ends.get(s) ?? new Map<number, number>();
    const before = endOf(second - (this.clusterRepeats ? 2 : 1));
    const now = [...endOf(second)].filter(([chunk]) => rectHas(this.scope, chunk));
    const sections = now.filter(([chunk, to]) => to > (before.get(chunk) ?? 0)).map(([chunk, to]) => this.model.section(chunk, before.get(chunk) ?? 0, to, true));
    return {
      second, poll: this.settings.polling || this.full, settingsVersion: this.settings.version, online: 2, watchers: this.watchers, report: 2, groups: this.edited,
      chunks: now.filter(([chunk]) => chunk % 10 === second % 10).map(([chunk, sequence]) => ({ chunk, sequence })),
      outage: this.outage,
      frame: { type: "frame", tick: 0, repair: true, sections },
    };
  }

  #images(covers: number[]): Images {
    const second = this.newest - this.imageAgeS();
    const end = this.#ends.get(second);
    const chunks = covers.map((chunk) => ({ chunk, sequence: end?.get(chunk) ?? 0, image: this.model.tiles(chunk, end?.get(chunk) ?? 0) }));
    return { epoch: wordText(this.model.epoch), covers, second: second + 1, chunks };
  }

  #place(m: Place): Placed {
    this.placements.push(m);
    const answer = { ...m, type: "placed", verdict: "accepted", code: 0, trueColour: false, chunk: 0, sequence: 0, waitMs: 0, nextTurn: 0 } as const;
    if (this.answers.length > 0) return { ...answer, ...this.answers.shift() };
    const chunk = chunkOf(m.x, m.y);
    this.me = { ...this.me, turn: m.turn + 1, wait_ms: this.settings.cooldown_ms };
    return { ...answer, chunk, sequence: this.model.place(chunk, tileIndex(m.x, m.y), m.colour), waitMs: this.me.wait_ms, nextTurn: m.turn + 1 };
  }

  /** A websocket that answers Subscribe and Repair. It sends no frames. */
  #openSocket(events: ConnectionEvents): Connection {
    this.requests.push("socket");
    const { sockets, model } = this;
    const cancel = this.clock.afterExactly(STEP_MS, () => {
      if (sockets === "hang") return;
      if (sockets === "fail" || sockets === "full") return events.closed(sockets === "full" ? 1013 : 1006);
      this.#socket = events;
      events.message({
        type: "hello", epoch: model.epoch, incarnation: model.incarnation, tick: 0, serverTimeMs: this.nodeMs, heartbeatMs: 5000, user: this.me.user,
        me: { turn: this.me.turn ?? 0, waitMs: 0 }, settings: parseSettings(this.settings),
      });
      if (sockets === "cut") this.clock.afterExactly(1000, () => this.#socket === events && this.cutSocket());
    });
    return {
      send: (m) => this.clock.afterExactly(STEP_MS, () => {
        if (this.#socket !== events || sockets === "deaf") return;
        if (m.type === "subscribe") events.message({ type: "base", tick: 0, resumed: false, chunks: model.base() });
        if (m.type === "repair") events.message(model.repair(m.chunks));
      }),
      close: () => {
        cancel();
        if (this.#socket === events) this.#socket = null;
      },
    };
  }
}
