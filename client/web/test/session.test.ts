// The session against a node of a few lines, on a clock that the tests move: connecting, loading, gaps, repairs, resumes,
// silence, backoff, heartbeats that disagree, settings, and placements through every answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Refused } from "../src/engine/http.ts";
import { boardChunks, chunkID, chunkOf, tileIndex, type ChunkRect } from "../src/protocol/grid.ts";
import { wordText, type Word } from "../src/protocol/hash.ts";
import { Code } from "../src/protocol/refusals.ts";
import type { ConnectionEvents, PlaceResult } from "../src/engine/session-deps.ts";
import { Session } from "../src/engine/session.ts";
import type { Settings } from "../src/protocol/settings.ts";
import type { BoardBody, ClientMessage, Hello, Placed, ServerMessage } from "../src/protocol/wire.ts";
import { Model } from "./model.ts";
import { seeded, TestClock, flushPromises } from "./support.ts";
import type { Placements } from "../src/engine/placements.ts";

const SETTINGS: Settings = {
  version: 1, width: 200, height: 150, cooldownMs: 60_000, frozen: false, paused: false, opensMs: 0, closesMs: 0, protected: [], announcement: "", loading: false,
  palette: Array.from({ length: 16 }, (_, i) => ({ name: `c${i}`, rgb: i, closed: i === 15 })),
};

/** A session with a model node and a test clock. It records the session's messages and events. */
class Fixture {
  readonly clock = new TestClock();
  readonly model = new Model(seeded(11));
  readonly sent: ClientMessage[] = [];
  readonly log: string[] = [];
  readonly refused: (number | string)[] = [];
  readonly session: Session;
  settings = SETTINGS;
  user = "ann";
  me: Hello["me"] = { turn: 1, waitMs: 0 };
  connections = 0;
  random = 0.5;
  holdDownloads = false; // if set, downloads wait until the test resolves them
  downloads: { fresh: boolean; body: BoardBody; resolve: (body: BoardBody) => void; fail: (err?: Error) => void }[] = [];
  #events: ConnectionEvents | null = null;
  #nonce = 0;

  constructor() {
    this.model.placeSome(300, this.scope());
    this.session = new Session(
      {
        clock: this.clock,
        connect: (events) => {
          this.connections++;
          this.#events = events;
          return {
            send: (m) => {
              if (this.#events === events) this.sent.push(m);
            },
            close: () => {
              if (this.#events === events) this.#events = null;
            },
          };
        },
        fetchBoard: (fresh) =>
          new Promise((resolve, reject) => {
            const fetch = { fresh, body: this.model.body(), resolve, fail: (err = new Error("away")) => reject(err) };
            if (this.holdDownloads) this.downloads.push(fetch);
            else resolve(fetch.body);
          }),
        random: () => this.random,
        nonce: () => ({ hi: 0, lo: ++this.#nonce }),
      },
      {
        state: (s) => this.log.push(s.kind),
        settings: () => {},
        me: () => {},
        online: () => {},
        pending: () => {},
        accepted: (p) => this.log.push(`accepted ${p.x},${p.y}`),
        refused: (code) => this.refused.push(code),
        placedElsewhere: (m) => this.log.push(`elsewhere ${m.x},${m.y}`),
      },
    );
  }

  scope(): ChunkRect {
    return boardChunks(this.settings.width, this.settings.height);
  }

  get placements(): Placements {
    return this.session.placements;
  }

  get kind(): string {
    return this.session.state.kind;
  }

  get events(): ConnectionEvents {
    return this.#events!;
  }

  get connected(): boolean {
    return this.#events !== null;
  }

  receive(m: ServerMessage): void {
    assert.ok(this.#events !== null, "the session is not connected");
    this.#events.message(m);
  }

  close(code = 1006): void {
    const events = this.#events;
    this.#events = null;
    events!.closed(code);
  }

  hello(): void {
    const { epoch, incarnation, tick } = this.model;
    this.receive({
      type: "hello", epoch, incarnation, tick, serverTimeMs: 1_790_000_000_000 + this.clock.now(), heartbeatMs: 10_000, user: this.user,
      me: this.me, settings: this.settings,
    });
  }

  base(resumed = false): void {
    this.receive({ type: "base", tick: this.model.tick, resumed, chunks: resumed ? [] : this.model.base() });
  }

  frame(): void {
    this.receive(this.model.frame());
  }

  heartbeat(online = 3): void {
    const h = this.model.hashes(this.session.board.scope);
    this.receive({ type: "heartbeat", tick: this.model.tick, serverTimeMs: 1_790_000_000_000 + this.clock.now(), online, ...h });
  }

  last<T extends ClientMessage["type"]>(type: T): Extract<ClientMessage, { type: T }> {
    const m = this.sent.filter((s) => s.type === type).at(-1);
    assert.ok(m !== undefined, `no ${type} was sent`);
    return m as Extract<ClientMessage, { type: T }>;
  }

  count(type: ClientMessage["type"]): number {
    return this.sent.filter((m) => m.type === type).length;
  }

  /** How long the session waits before it connects again. */
  waitMs(): number {
    const s = this.session.state;
    assert.ok(s.kind === "waiting", `state is ${s.kind}, want waiting`);
    return s.untilMs - this.clock.now();
  }

  /** Connects and goes live. */
  async live(): Promise<void> {
    this.session.connect();
    this.hello();
    this.base();
    await flushPromises();
    this.clock.advance(2000); // the hashes of the new board are computed meanwhile
    assert.equal(this.kind, "live");
  }

  assertConverged(): void {
    assert.equal(this.kind, "live");
    assert.deepEqual(this.session.board.hashes(), this.model.hashes(this.session.board.scope));
  }

  answer(place: Extract<ClientMessage, { type: "place" }>, change: Partial<Placed>): void {
    this.receive({
      type: "placed", verdict: "accepted", code: 0, turn: place.turn, nonce: place.nonce, x: place.x, y: place.y, colour: place.colour,
      trueColour: false, chunk: 0, sequence: 0, waitMs: 0, nextTurn: 0, ...change,
    });
  }

  /** Applies a placement to the model and answers "accepted". The test sends the frame separately. */
  accept(place: Extract<ClientMessage, { type: "place" }>): void {
    const chunk = chunkOf(place.x, place.y);
    const sequence = this.model.place(chunk, tileIndex(place.x, place.y), place.colour);
    this.answer(place, { chunk, sequence, waitMs: 60_000, nextTurn: place.turn + 1 });
  }
}

/** Returns a fixture whose session is live. */
async function liveFixture(): Promise<Fixture> {
  const fixture = new Fixture();
  await fixture.live();
  return fixture;
}

const OK: PlaceResult = { ok: true, armed: false };

test("connects, subscribes, loads and goes live", async () => {
  const f = new Fixture();
  f.session.connect();
  assert.equal(f.kind, "connecting");
  f.hello();
  assert.deepEqual(f.sent, [{ type: "subscribe", chunks: null, resume: null }]);
  assert.equal(f.kind, "loading");
  f.base();
  await flushPromises();
  f.assertConverged();
  assert.equal(f.session.user, "ann");
});

test("frames are buffered during the download, and gaps are repaired", async () => {
  const f = new Fixture();
  f.holdDownloads = true;
  f.session.connect();
  f.hello();
  const old = f.model.body(); // a cache's copy, older than the base
  f.model.placeSome(60, f.scope());
  f.base();
  f.model.placeSome(60, f.scope());
  f.frame();
  assert.equal(f.kind, "loading");
  f.downloads[0]!.resolve(old);
  await flushPromises();
  assert.equal(f.kind, "catchingUp");
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
});

test("a download that fails or has another epoch is retried, bypassing caches", async () => {
  const f = new Fixture();
  f.holdDownloads = true;
  f.session.connect();
  f.hello();
  f.base();
  f.downloads[0]!.resolve({ ...f.downloads[0]!.body, epoch: { hi: 9, lo: 9 } });
  await flushPromises();
  f.clock.advance(2000);
  assert.equal(f.downloads[1]!.fresh, true);
  f.downloads[1]!.fail();
  await flushPromises();
  f.clock.advance(2000);
  f.downloads[2]!.resolve(f.downloads[2]!.body);
  await flushPromises();
  f.assertConverged();
});

test("a refused download is retried after the server's delay, or else with backoff", async () => {
  const f = new Fixture();
  f.holdDownloads = true;
  f.session.connect();
  f.hello();
  f.base();
  const advanceWithHeartbeats = (ms: number) => {
    for (let passed = 0; passed < ms; passed += 1000) {
      f.clock.advance(1000);
      f.heartbeat();
    }
  };
  f.downloads[0]!.fail(new Refused("The board is being loaded.", "loading", 20_000));
  await flushPromises();
  advanceWithHeartbeats(20_000);
  assert.equal(f.downloads.length, 1, "retried too early");
  advanceWithHeartbeats(1000);
  assert.equal(f.downloads.length, 2);
  assert.equal(f.downloads[1]!.fresh, false, "caches shield the server");
  f.random = 1;
  for (let n = 2, waitMs = 2000; n < 8; n++, waitMs = Math.min(30_000, 2 * waitMs)) {
    f.downloads.at(-1)!.fail(n % 2 === 0 ? undefined : new Refused("The server answered 502.", ""));
    await flushPromises();
    advanceWithHeartbeats(waitMs - 1000);
    assert.equal(f.downloads.length, n, `it waits for ${waitMs} ms`);
    advanceWithHeartbeats(1000);
    assert.equal(f.downloads.length, n + 1);
  }
  f.downloads.at(-1)!.resolve(f.model.body());
  await flushPromises();
  f.assertConverged();
});

test("repairs are requested in batches of 100 chunks, and retried after a timeout", async () => {
  const f = new Fixture();
  f.settings = { ...SETTINGS, width: 1000, height: 1000 };
  f.holdDownloads = true;
  f.model.placeSome(3000, f.scope());
  f.session.connect();
  f.hello();
  f.base();
  f.downloads[0]!.resolve({ ...f.downloads[0]!.body, chunks: [] });
  await flushPromises();
  assert.equal(f.last("repair").chunks.length, 100);
  f.clock.advance(1000);
  assert.equal(f.count("repair"), 4, "the other batches follow");
  f.clock.advance(10_000);
  f.heartbeat();
  assert.ok(f.count("repair") > 4, "the requests are retried");
  const requested = new Map(f.sent.flatMap((m) => (m.type === "repair" ? m.chunks.map((c) => [c.chunk, c] as const) : [])));
  f.receive(f.model.repair([...requested.values()]));
  f.assertConverged();
});

test("a resume fetches no board and ignores duplicate frames", async () => {
  const f = await liveFixture();
  f.model.placeSome(40, f.scope());
  const first = f.model.frame();
  f.receive(first);
  f.model.placeSome(40, f.scope());
  const second = f.model.frame();
  f.receive(second);
  f.close();
  assert.equal(f.kind, "waiting");
  f.model.placeSome(40, f.scope());
  const missed = f.model.frame();
  f.clock.advance(1000);
  assert.equal(f.connections, 2);
  f.hello();
  const resume = f.last("subscribe").resume;
  assert.equal(resume?.tick, first.tick, "the newest tick may be incomplete, so it resumes from the one before");
  f.receive(second);
  f.receive(missed);
  f.base(true);
  f.assertConverged();
  assert.equal(f.downloads.length, 0);
});

test("a resume that the node cannot serve compares with the base and repairs", async () => {
  const f = await liveFixture();
  f.close();
  f.model.placeSome(40, f.scope());
  f.clock.advance(1000);
  f.hello();
  assert.notEqual(f.last("subscribe").resume, null);
  f.base();
  assert.equal(f.kind, "catchingUp");
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
});

test("a restarted node needs only repairs, and a new epoch needs a download", async () => {
  const f = await liveFixture();
  f.close(1012);
  f.model.incarnation = { hi: 8, lo: 8 };
  f.model.tick = 1; // ticks restart
  f.model.placeSome(40, f.scope());
  f.clock.advance(1000);
  f.hello();
  assert.equal(f.last("subscribe").resume, null);
  f.base();
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
  f.model.placeSome(5, f.scope());
  f.frame();
  f.assertConverged();

  f.close();
  f.model.epoch = { hi: 77, lo: 7 };
  f.model.logs.clear();
  f.model.sent.clear();
  f.model.placeSome(10, f.scope());
  f.clock.advance(1000);
  f.hello();
  assert.equal(f.session.hasBoard, false);
  f.base();
  await flushPromises();
  f.assertConverged();
});

test("a crowd spreads its reconnects, but a page with a tile under way comes back soon", async () => {
  for (const placing of [false, true]) {
    const f = await liveFixture();
    f.random = 0.999;
    f.heartbeat(100_000);
    if (placing) f.placements.place(60, 60, 4);
    f.close();
    assert.equal(Math.round(f.waitMs() / 1000), placing ? 1 : 20);
  }
});

test("reconnects back off with jitter, and a lasting connection resets the backoff", async () => {
  const f = new Fixture();
  f.random = 0.999;
  f.session.connect();
  const waits: number[] = [];
  for (let i = 0; i < 8; i++) {
    f.close();
    waits.push(Math.round(f.waitMs() / 1000));
    f.clock.advance(f.waitMs());
    assert.ok(f.connected);
  }
  assert.deepEqual(waits, [1, 2, 4, 8, 16, 30, 30, 30]);
  f.hello();
  f.base();
  await flushPromises();
  for (let i = 0; i < 4; i++) {
    f.clock.advance(9000);
    f.heartbeat();
  }
  f.close();
  assert.ok(f.waitMs() <= 1000);
  f.random = 0;
  f.clock.advance(1000);
  f.close();
  assert.equal(f.waitMs(), 0);
  f.clock.advance(0);
  assert.ok(f.connected, "full jitter allows a wait of zero");
});

test("retryNow, Move messages and close codes decide when the session reconnects", async () => {
  const f = await liveFixture();
  f.close();
  f.session.retryNow();
  assert.equal(f.connections, 2);
  f.hello();
  f.base();
  await flushPromises();
  f.receive({ type: "move", withinMs: 10_000 });
  f.receive({ type: "move", withinMs: 60_000 });
  f.clock.advance(4999);
  assert.equal(f.connections, 2);
  f.model.placeSome(5, f.scope());
  f.frame();
  f.assertConverged(); // frames still apply until it reconnects
  f.clock.advance(1);
  assert.equal(f.connections, 3);
  f.close(1013);
  assert.equal(f.waitMs(), 15_000);
  f.clock.advance(15_000);
  f.close(4002);
  assert.equal(f.kind, "stopped");
  f.clock.advance(1e6);
  assert.equal(f.connections, 4);
});

test("a silent connection times out, both after and before Hello", async () => {
  const f = await liveFixture();
  f.heartbeat();
  f.clock.advance(24_900);
  assert.equal(f.kind, "live");
  f.clock.advance(200);
  assert.equal(f.kind, "waiting");
  f.clock.advance(2000);
  assert.equal(f.connections, 2);
  f.clock.advance(13_600);
  assert.equal(f.kind, "waiting");
});

test("park disconnects, and wake reconnects unless the connection is healthy", async () => {
  const f = await liveFixture();
  f.session.park();
  assert.equal(f.connected, false);
  f.clock.advance(1e6);
  assert.equal(f.connections, 1);
  f.session.wake();
  assert.equal(f.connections, 2);
  f.hello();
  f.base(true);
  f.session.wake();
  assert.equal(f.connections, 2, "a healthy connection is kept");
  f.clock.sleep(60_000);
  f.session.wake();
  assert.equal(f.connections, 3);
});

test("reconnect does nothing while the session is waiting or parked", async () => {
  const f = await liveFixture();
  const { connections } = f;
  f.session.reconnect();
  assert.deepEqual([f.kind, f.connections], ["connecting", connections + 1]);
  f.close();
  assert.equal(f.kind, "waiting");
  f.session.reconnect();
  f.session.park();
  f.session.reconnect();
  assert.deepEqual([f.kind, f.connections], ["parked", connections + 1]);
});

test("a heartbeat with other hashes starts an audit, which repairs the chunk", async () => {
  const f = await liveFixture();
  f.heartbeat();
  assert.equal(f.count("getHashes"), 0);
  // Corrupt a tile.
  const chunk = f.model.chunksAt()[0]!.chunk;
  const tiles = f.session.board.tilesOf(chunk) as Uint8Array;
  const wrong = { ...f.model.body() };
  tiles[1234] = 7;
  f.session.board.load(wrong); // no effect: not newer
  f.model.sent.set(chunk, f.model.sequence(chunk));
  const h = f.model.hashes(f.session.board.scope);
  f.receive({ type: "heartbeat", tick: f.model.tick, serverTimeMs: 0, online: 1, tiles: { hi: h.tiles.hi, lo: (h.tiles.lo ^ 1) >>> 0 }, sequences: h.sequences });
  assert.equal(f.session.divergences, 1);
  const rect = f.last("getHashes").chunks;
  const hashes = f.model.chunkHashes(rect).map((c) => (c.chunk === chunk ? { ...c, tiles: { hi: 1, lo: 1 } as Word } : c));
  f.receive({ type: "chunkHashes", tick: f.model.tick, chunks: hashes });
  assert.equal(f.kind, "catchingUp");
  assert.deepEqual(f.last("repair").chunks, [{ chunk, sequence: 0 }]);
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
  assert.equal(f.session.board.tilesOf(chunk)![1234], f.model.tiles(chunk)[1234]);
  f.heartbeat();
  assert.equal(f.session.divergences, 1);
});

test("a different sequence hash alone starts an audit", async () => {
  const f = await liveFixture();
  const h = f.model.hashes(f.session.board.scope);
  f.receive({ type: "heartbeat", tick: f.model.tick, serverTimeMs: 0, online: 1, tiles: h.tiles, sequences: { hi: 5, lo: 5 } });
  assert.equal(f.count("getHashes"), 1);
});

test("a recorded placement that is superseded is dropped without a refusal", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "charged", waitMs: 0, nextTurn: 2 });
  f.answer(f.last("place"), { verdict: "refused", code: Code.superseded, nextTurn: 3 });
  assert.equal(f.placements.pending.all.length, 0);
  assert.deepEqual(f.refused, []);
});

test("hash requests for a large board stay within the node's limit", async () => {
  const f = new Fixture();
  f.settings = { ...SETTINGS, width: 1900, height: 2000 };
  await f.live();
  f.receive({ type: "heartbeat", tick: 1, serverTimeMs: 0, online: 1, tiles: { hi: 1, lo: 2 }, sequences: { hi: 0, lo: 0 } });
  let chunks = 0;
  for (let i = 1; f.count("getHashes") === i; i++) {
    const { cols, rows } = f.last("getHashes").chunks;
    assert.ok(cols * rows <= 400);
    chunks += cols * rows;
    f.receive({ type: "chunkHashes", tick: 1, chunks: f.model.chunkHashes(f.last("getHashes").chunks) });
  }
  assert.equal(chunks, 38 * 40);
});

test("a resize keeps the subscription, but prevents a resume if it happens while disconnected", async () => {
  const f = await liveFixture();
  const change = (width: number) => {
    f.settings = { ...f.settings, version: f.settings.version + 1, width };
    f.receive({ type: "settingsChanged", tick: f.model.tick, settings: f.settings });
  };
  const beyond = chunkID(6, 0);
  for (let i = 0; i < 9; i++) f.model.place(beyond, i, 3);
  f.frame(); // ignored, because that chunk is outside the board
  change(400);
  f.model.sent.set(beyond, 0);
  f.receive(f.model.frame(true));
  f.model.place(beyond, 20, 4);
  f.frame();
  f.assertConverged();
  assert.equal(f.session.board.tilesOf(beyond)![20], 4);
  change(200);
  assert.equal(f.session.board.tilesOf(beyond), null);
  assert.equal(f.count("subscribe"), 1);
  // The board grows while the session is disconnected. A resume would miss the new chunks.
  f.close();
  f.settings = { ...f.settings, width: 400 };
  f.clock.advance(1000);
  f.hello();
  assert.equal(f.last("subscribe").resume, null);
  f.close(); // before the base
  f.clock.advance(1000);
  f.hello();
  assert.equal(f.last("subscribe").resume, null, "the new chunks have no base sequence yet");
  f.base();
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
});

test("a board too large to send whole subscribes to the view and loads by repairs", async () => {
  const f = new Fixture();
  f.settings = { ...SETTINGS, width: 10_000, height: 10_000 };
  const view = { col: 0, row: 0, cols: 3, rows: 2 };
  f.session.follow(view);
  f.session.connect();
  f.hello();
  assert.deepEqual(f.last("subscribe").chunks, view);
  f.base();
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
  assert.equal(f.downloads.length, 0);
  f.session.follow({ col: 1, row: 1, cols: 3, rows: 2 });
  assert.equal(f.last("subscribe").chunks?.col, 1);
  f.base();
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
});

test("a placement is shown until its sequence number is applied", async () => {
  const f = await liveFixture();
  assert.deepEqual(f.placements.place(60, 60, 4), OK);
  const place = f.last("place");
  assert.deepEqual({ ...place, nonce: wordText(place.nonce) }, { type: "place", turn: 1, nonce: "0000000000000001", x: 60, y: 60, colour: 4 });
  f.accept(place);
  assert.equal(f.placements.pending.all.length, 1, "accepted, but not drawn yet");
  assert.ok(f.log.includes("accepted 60,60"));
  assert.equal(f.placements.cooldown.leftMs(), 60_000);
  f.frame();
  assert.equal(f.placements.pending.all.length, 0);
  assert.equal(f.session.board.colourAt(60, 60), 4);
  f.clock.advance(20_000);
  f.heartbeat();
  f.clock.advance(20_000);
  f.heartbeat();
  f.clock.advance(20_000);
  assert.deepEqual(f.placements.place(61, 60, 4), OK);
  assert.equal(f.last("place").turn, 2);
});

test("a frame that comes before its acceptance settles it too", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  const place = f.last("place");
  const chunk = chunkOf(60, 60);
  const sequence = f.model.place(chunk, tileIndex(60, 60), 4);
  f.frame();
  f.answer(place, { chunk, sequence, waitMs: 60_000, nextTurn: 2 });
  assert.equal(f.placements.pending.all.length, 0);
});

test("a refusal removes the pending tile, is reported, and leaves the board unchanged", async () => {
  const f = await liveFixture();
  const before = f.session.board.colourAt(60, 60);
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "refused", code: Code.protected, nextTurn: 1 });
  assert.equal(f.placements.pending.all.length, 0);
  assert.deepEqual(f.refused, [Code.protected]);
  assert.equal(f.session.board.colourAt(60, 60), before);
  assert.equal(f.placements.cooldown.leftMs(), 0);
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "refused", code: Code.cooldown, waitMs: 7000, nextTurn: 5 });
  assert.equal(f.placements.cooldown.leftMs(), 7000);
  f.clock.advance(7000);
  f.placements.place(60, 60, 4);
  assert.equal(f.last("place").turn, 5);
});

test("an unanswered placement is retried, also after a reconnect", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  const first = f.last("place");
  f.clock.advance(5000);
  assert.deepEqual(f.sent.filter((m) => m.type === "place"), [first, first]);
  f.answer(first, { verdict: "unknown", waitMs: 2000 });
  f.clock.advance(1999);
  assert.equal(f.count("place"), 2);
  f.clock.advance(1);
  assert.equal(f.count("place"), 3);
  f.close();
  f.clock.advance(1000);
  f.hello();
  assert.equal(f.count("place"), 4);
  assert.deepEqual(f.last("place"), first);
  f.base(true);
  f.answer(first, { verdict: "charged", waitMs: 60_000, nextTurn: 2 });
  assert.equal(f.placements.pending.unsettled?.state, "charged");
  assert.deepEqual(f.placements.place(1, 1, 1), { ok: false, code: "unsettled" });
  f.answer(first, { verdict: "refused", code: Code.busy, waitMs: 100 });
  f.answer(first, { verdict: "refused", code: Code.cooldown, waitMs: 100 });
  assert.equal(f.placements.pending.all.length, 1, "a recorded placement stays pending");
  f.accept(first);
  f.frame();
  assert.equal(f.placements.pending.all.length, 0);
  assert.deepEqual(f.refused, []);
});

test("a busy refusal is retried three times, and then reported", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  for (let i = 0; i < 4; i++) {
    assert.equal(f.count("place"), i + 1);
    assert.deepEqual(f.refused, []);
    f.answer(f.last("place"), { verdict: "refused", code: Code.busy, waitMs: 1000 });
    f.clock.advance(1500);
  }
  assert.deepEqual(f.refused, [Code.busy]);
  assert.equal(f.count("place"), 4);
});

test("a held tile is sent after its time to undo, which starts again for a replacement", async () => {
  const f = await liveFixture();
  assert.deepEqual(f.placements.place(60, 60, 4, 3000), { ok: true, armed: true });
  f.clock.advance(2000);
  f.placements.place(61, 60, 4, 3000);
  f.receive({ type: "me", turn: 1, waitMs: 0, bannedUntilMs: 0 });
  f.clock.advance(2999);
  assert.deepEqual([f.count("place"), f.placements.heldMs], [0, 1]);
  f.clock.advance(1);
  assert.deepEqual([f.count("place"), f.last("place").x], [1, 61]);
});

test("a waiting tile is refused as soon as the settings forbid it", async () => {
  const changes = [[{ frozen: true }, Code.frozen], [{ width: 50 }, Code.bounds], [{ protected: [{ x: 60, y: 60, width: 1, height: 1 }] }, Code.protected]] as const;
  for (const [change, code] of changes) {
    const f = await liveFixture();
    f.placements.place(60, 60, 4, 3000);
    f.receive({ type: "settingsChanged", tick: f.model.tick, settings: { ...SETTINGS, version: 2, ...change } });
    assert.deepEqual([f.refused, f.placements.armed], [[code], null]);
  }
});

test("a tile chosen during the cooldown waits for its end, and only the last one does", async () => {
  const f = new Fixture();
  f.me = { turn: 3, waitMs: 9000 };
  await f.live();
  assert.deepEqual(f.placements.place(60, 60, 4), { ok: true, armed: true });
  assert.deepEqual(f.placements.place(61, 60, 5), { ok: true, armed: true });
  assert.deepEqual(f.placements.armed, { x: 61, y: 60, colour: 5 });
  f.clock.advance(f.placements.cooldown.leftMs() - 1);
  assert.equal(f.count("place"), 0);
  f.clock.advance(1);
  assert.equal(f.count("place"), 1);
  assert.deepEqual([f.last("place").x, f.last("place").turn, f.placements.armed], [61, 3, null]);
  // By the node's clock it was slightly early, so it is retried.
  f.answer(f.last("place"), { verdict: "refused", code: Code.cooldown, waitMs: 120, nextTurn: 3 });
  f.clock.advance(1000);
  assert.equal(f.count("place"), 2);
  assert.deepEqual(f.refused, []);
});

test("an armed placement can be cancelled, and survives a reconnect", async () => {
  const f = new Fixture();
  f.me = { turn: 1, waitMs: 4000 };
  await f.live();
  assert.deepEqual(f.placements.place(60, 60, 4), { ok: true, armed: true });
  f.placements.disarm();
  f.clock.advance(3500);
  assert.equal(f.count("place"), 0);
  f.receive({ type: "me", turn: 1, waitMs: 2000, bannedUntilMs: 0 });
  f.placements.place(60, 60, 4);
  f.close();
  f.clock.advance(400);
  assert.equal(f.placements.armed !== null, true);
  f.me = { turn: 1, waitMs: 100 };
  f.clock.advance(600);
  f.hello();
  f.base();
  f.clock.advance(100);
  assert.equal(f.count("place"), 1);
});

test("a tile that waits for the cooldown is never sent after a freeze", async () => {
  const f = new Fixture();
  f.me = { turn: 1, waitMs: 4000 };
  await f.live();
  assert.deepEqual(f.placements.place(60, 60, 4), { ok: true, armed: true });
  f.receive({ type: "settingsChanged", tick: f.model.tick, settings: { ...SETTINGS, version: 2, frozen: true } });
  f.clock.advance(2000);
  assert.deepEqual(f.refused, [Code.frozen]);
  assert.equal(f.placements.armed, null);
  assert.equal(f.count("place"), 0);
});

test("wake reconnects after a long sleep that the monotonic clock missed", async () => {
  const f = await liveFixture();
  f.session.wake(5000);
  assert.equal(f.connections, 1);
  f.session.wake(60_000);
  assert.equal(f.connections, 2);
});

test("a dropped placement that is accepted later is reported like another tab's", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  const place = f.last("place");
  f.answer(place, { verdict: "refused", code: Code.store });
  f.accept(place);
  assert.ok(f.log.includes("elsewhere 60,60"));
  assert.equal(f.placements.cooldown.leftMs(), 60_000);
});

test("an invalid placement is refused without being sent", async () => {
  const f = new Fixture();
  assert.deepEqual(f.placements.place(1, 1, 1), { ok: false, code: "early" });
  f.me = null;
  await f.live();
  assert.deepEqual(f.placements.place(1, 1, 1), { ok: false, code: "early" });
  f.receive({ type: "me", turn: 9, waitMs: 0, bannedUntilMs: 0 });
  assert.deepEqual(f.placements.place(-1, 1, 1), { ok: false, code: Code.bounds });
  assert.deepEqual(f.placements.place(200, 1, 1), { ok: false, code: Code.bounds });
  assert.deepEqual(f.placements.place(1, 1, 16), { ok: false, code: Code.colour });
  assert.deepEqual(f.placements.place(1, 1, 15), { ok: false, code: Code.colour });
  f.receive({ type: "settingsChanged", tick: 1, settings: { ...SETTINGS, frozen: true } });
  assert.deepEqual(f.placements.place(1, 1, 1), { ok: false, code: Code.frozen });
  assert.equal(f.count("place"), 0);
  f.user = "";
  f.session.connect();
  f.hello();
  assert.deepEqual(f.placements.place(1, 1, 1), { ok: false, code: Code.signIn });
});

test("a change of user drops the pending placement", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.user = "bob";
  f.me = { turn: 3, waitMs: 0 };
  f.session.connect();
  f.hello();
  assert.equal(f.placements.pending.all.length, 0);
  assert.equal(f.count("place"), 1);
  f.base(true);
  f.placements.place(60, 60, 4);
  assert.equal(f.last("place").turn, 3);
});

test("a notice with a retry delay repeats the subscription or placement", async () => {
  const f = new Fixture();
  f.session.connect();
  f.hello();
  f.receive({ type: "notice", code: Code.rate, retryMs: 800, detail: "" });
  f.clock.advance(800);
  assert.equal(f.count("subscribe"), 2);
  f.base();
  await flushPromises();
  f.placements.place(60, 60, 4);
  f.receive({ type: "notice", code: Code.rate, retryMs: 900, detail: "" });
  f.clock.advance(900);
  assert.equal(f.count("place"), 2);
  f.receive({ type: "notice", code: Code.badMessage, retryMs: 0, detail: "" });
  f.clock.advance(1000);
  assert.equal(f.count("place"), 2);
});

test("events of a replaced connection are ignored", async () => {
  const f = await liveFixture();
  const old = f.events;
  f.session.connect();
  f.hello();
  f.base(true);
  old.message({ type: "settingsChanged", tick: 1, settings: { ...SETTINGS, frozen: true } });
  old.closed(1006);
  assert.equal(f.kind, "live");
  assert.equal(f.session.settings?.frozen, false);
});
