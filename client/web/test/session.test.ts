// The session against a node of a few lines, on a clock that the tests move: connecting, loading, gaps, repairs, resumes,
// silence, backoff, heartbeats that disagree, settings, and placements through every answer.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Refused } from "../src/engine/http.ts";
import { boardChunks, chunkID, chunkOf, tileIndex, type ChunkRect } from "../src/protocol/grid.ts";
import { wordText, type Word } from "../src/protocol/hash.ts";
import { Code } from "../src/protocol/refusals.ts";
import type { LinkEvents, PlaceResult } from "../src/engine/session-deps.ts";
import { Session } from "../src/engine/session.ts";
import type { Settings } from "../src/protocol/settings.ts";
import type { BoardBody, ClientMessage, Hello, Placed, ServerMessage } from "../src/protocol/wire.ts";
import { Model } from "./model.ts";
import { seeded, TestClock, settled } from "./support.ts";
import type { Placements } from "../src/engine/placements.ts";

const SETTINGS: Settings = {
  version: 1, width: 200, height: 150, cooldownMs: 60_000, frozen: false, paused: false, opensMs: 0, closesMs: 0, protected: [], announcement: "", loading: false,
  palette: Array.from({ length: 16 }, (_, i) => ({ name: `c${i}`, rgb: i, closed: i === 15 })),
};

/** A session with a model node and a test clock. It records the session's messages and events. */
class Bench {
  readonly clock = new TestClock();
  readonly model = new Model(seeded(11));
  readonly sent: ClientMessage[] = [];
  readonly told: string[] = [];
  readonly refused: (number | string)[] = [];
  readonly session: Session;
  settings = SETTINGS;
  user = "ann";
  me: Hello["me"] = { turn: 1, waitMs: 0 };
  links = 0;
  random = 0.5;
  hold = false; // if set, downloads wait until the test resolves them
  bodies: { fresh: boolean; body: BoardBody; give: (b: BoardBody) => void; fail: (err?: Error) => void }[] = [];
  #events: LinkEvents | null = null;
  #nonce = 0;

  constructor() {
    this.model.placeSome(300, this.scope());
    this.session = new Session(
      {
        clock: this.clock,
        connect: (events) => {
          this.links++;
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
            const fetch = { fresh, body: this.model.body(), give: resolve, fail: (err = new Error("away")) => reject(err) };
            if (this.hold) this.bodies.push(fetch);
            else resolve(fetch.body);
          }),
        random: () => this.random,
        nonce: () => ({ hi: 0, lo: ++this.#nonce }),
      },
      {
        state: (s) => this.told.push(s.kind),
        settings: () => {},
        me: () => {},
        online: () => {},
        pending: () => {},
        accepted: (p) => this.told.push(`accepted ${p.x},${p.y}`),
        refused: (code) => this.refused.push(code),
        placedElsewhere: (m) => this.told.push(`elsewhere ${m.x},${m.y}`),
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

  get events(): LinkEvents {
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
    await settled();
    this.clock.pass(2000); // the hashes of the new board are computed meanwhile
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
async function liveFixture(): Promise<Bench> {
  const fixture = new Bench();
  await fixture.live();
  return fixture;
}

const OK: PlaceResult = { ok: true, armed: false };

test("connects, subscribes, loads and goes live", async () => {
  const b = new Bench();
  b.session.connect();
  assert.equal(b.kind, "connecting");
  b.hello();
  assert.deepEqual(b.sent, [{ type: "subscribe", chunks: null, resume: null }]);
  assert.equal(b.kind, "loading");
  b.base();
  await settled();
  b.assertConverged();
  assert.equal(b.session.user, "ann");
});

test("frames are buffered during the download, and gaps are repaired", async () => {
  const b = new Bench();
  b.hold = true;
  b.session.connect();
  b.hello();
  const old = b.model.body(); // a cache's copy, older than the base
  b.model.placeSome(60, b.scope());
  b.base();
  b.model.placeSome(60, b.scope());
  b.frame();
  assert.equal(b.kind, "loading");
  b.bodies[0]!.give(old);
  await settled();
  assert.equal(b.kind, "catchingUp");
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
});

test("a download that fails or has another epoch is retried, bypassing caches", async () => {
  const b = new Bench();
  b.hold = true;
  b.session.connect();
  b.hello();
  b.base();
  b.bodies[0]!.give({ ...b.bodies[0]!.body, epoch: { hi: 9, lo: 9 } });
  await settled();
  b.clock.pass(2000);
  assert.equal(b.bodies[1]!.fresh, true);
  b.bodies[1]!.fail();
  await settled();
  b.clock.pass(2000);
  b.bodies[2]!.give(b.bodies[2]!.body);
  await settled();
  b.assertConverged();
});

test("a refused download is retried after the server's delay, or else with backoff", async () => {
  const b = new Bench();
  b.hold = true;
  b.session.connect();
  b.hello();
  b.base();
  const heard = (ms: number) => {
    for (let passed = 0; passed < ms; passed += 1000) {
      b.clock.pass(1000);
      b.heartbeat();
    }
  };
  b.bodies[0]!.fail(new Refused("The board is being loaded.", "loading", 20_000));
  await settled();
  heard(20_000);
  assert.equal(b.bodies.length, 1, "retried too early");
  heard(1000);
  assert.equal(b.bodies.length, 2);
  assert.equal(b.bodies[1]!.fresh, false, "caches shield the server");
  b.random = 1;
  for (let n = 2, waitMs = 2000; n < 8; n++, waitMs = Math.min(30_000, 2 * waitMs)) {
    b.bodies.at(-1)!.fail(n % 2 === 0 ? undefined : new Refused("The server answered 502.", ""));
    await settled();
    heard(waitMs - 1000);
    assert.equal(b.bodies.length, n, `it waits for ${waitMs} ms`);
    heard(1000);
    assert.equal(b.bodies.length, n + 1);
  }
  b.bodies.at(-1)!.give(b.model.body());
  await settled();
  b.assertConverged();
});

test("repairs are requested in batches of 100 chunks, and retried after a timeout", async () => {
  const b = new Bench();
  b.settings = { ...SETTINGS, width: 1000, height: 1000 };
  b.hold = true;
  b.model.placeSome(3000, b.scope());
  b.session.connect();
  b.hello();
  b.base();
  b.bodies[0]!.give({ ...b.bodies[0]!.body, chunks: [] });
  await settled();
  assert.equal(b.last("repair").chunks.length, 100);
  b.clock.pass(1000);
  assert.equal(b.count("repair"), 4, "the other batches follow");
  b.clock.pass(10_000);
  b.heartbeat();
  assert.ok(b.count("repair") > 4, "the requests are retried");
  const asked = new Map(b.sent.flatMap((m) => (m.type === "repair" ? m.chunks.map((c) => [c.chunk, c] as const) : [])));
  b.receive(b.model.repair([...asked.values()]));
  b.assertConverged();
});

test("a resume fetches no board and ignores duplicate frames", async () => {
  const b = await liveFixture();
  b.model.placeSome(40, b.scope());
  const first = b.model.frame();
  b.receive(first);
  b.model.placeSome(40, b.scope());
  const second = b.model.frame();
  b.receive(second);
  b.close();
  assert.equal(b.kind, "waiting");
  b.model.placeSome(40, b.scope());
  const missed = b.model.frame();
  b.clock.pass(1000);
  assert.equal(b.links, 2);
  b.hello();
  const resume = b.last("subscribe").resume;
  assert.equal(resume?.tick, first.tick, "the newest tick may be incomplete, so it resumes from the one before");
  b.receive(second);
  b.receive(missed);
  b.base(true);
  b.assertConverged();
  assert.equal(b.bodies.length, 0);
});

test("a resume that the node cannot serve compares with the base and repairs", async () => {
  const b = await liveFixture();
  b.close();
  b.model.placeSome(40, b.scope());
  b.clock.pass(1000);
  b.hello();
  assert.notEqual(b.last("subscribe").resume, null);
  b.base();
  assert.equal(b.kind, "catchingUp");
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
});

test("a restarted node needs only repairs, and a new epoch needs a download", async () => {
  const b = await liveFixture();
  b.close(1012);
  b.model.incarnation = { hi: 8, lo: 8 };
  b.model.tick = 1; // ticks restart
  b.model.placeSome(40, b.scope());
  b.clock.pass(1000);
  b.hello();
  assert.equal(b.last("subscribe").resume, null);
  b.base();
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
  b.model.placeSome(5, b.scope());
  b.frame();
  b.assertConverged();

  b.close();
  b.model.epoch = { hi: 77, lo: 7 };
  b.model.logs.clear();
  b.model.told.clear();
  b.model.placeSome(10, b.scope());
  b.clock.pass(1000);
  b.hello();
  assert.equal(b.session.hasBoard, false);
  b.base();
  await settled();
  b.assertConverged();
});

test("a crowd spreads its reconnects, but a page with a tile under way comes back soon", async () => {
  for (const placing of [false, true]) {
    const b = await liveFixture();
    b.random = 0.999;
    b.heartbeat(100_000);
    if (placing) b.placements.place(60, 60, 4);
    b.close();
    assert.equal(Math.round(b.waitMs() / 1000), placing ? 1 : 20);
  }
});

test("reconnects back off with jitter, and a lasting connection resets the backoff", async () => {
  const b = new Bench();
  b.random = 0.999;
  b.session.connect();
  const waits: number[] = [];
  for (let i = 0; i < 8; i++) {
    b.close();
    waits.push(Math.round(b.waitMs() / 1000));
    b.clock.pass(b.waitMs());
    assert.ok(b.connected);
  }
  assert.deepEqual(waits, [1, 2, 4, 8, 16, 30, 30, 30]);
  b.hello();
  b.base();
  await settled();
  for (let i = 0; i < 4; i++) {
    b.clock.pass(9000);
    b.heartbeat();
  }
  b.close();
  assert.ok(b.waitMs() <= 1000);
  b.random = 0;
  b.clock.pass(1000);
  b.close();
  assert.equal(b.waitMs(), 0);
  b.clock.pass(0);
  assert.ok(b.connected, "full jitter allows a wait of zero");
});

test("retryNow, Move messages and close codes decide when the session reconnects", async () => {
  const b = await liveFixture();
  b.close();
  b.session.retryNow();
  assert.equal(b.links, 2);
  b.hello();
  b.base();
  await settled();
  b.receive({ type: "move", withinMs: 10_000 });
  b.receive({ type: "move", withinMs: 60_000 });
  b.clock.pass(4999);
  assert.equal(b.links, 2);
  b.model.placeSome(5, b.scope());
  b.frame();
  b.assertConverged(); // frames still apply until it reconnects
  b.clock.pass(1);
  assert.equal(b.links, 3);
  b.close(1013);
  assert.equal(b.waitMs(), 15_000);
  b.clock.pass(15_000);
  b.close(4002);
  assert.equal(b.kind, "stopped");
  b.clock.pass(1e6);
  assert.equal(b.links, 4);
});

test("a silent connection times out, both after and before Hello", async () => {
  const b = await liveFixture();
  b.heartbeat();
  b.clock.pass(24_900);
  assert.equal(b.kind, "live");
  b.clock.pass(200);
  assert.equal(b.kind, "waiting");
  b.clock.pass(2000);
  assert.equal(b.links, 2);
  b.clock.pass(13_600);
  assert.equal(b.kind, "waiting");
});

test("park disconnects, and wake reconnects unless the connection is healthy", async () => {
  const b = await liveFixture();
  b.session.park();
  assert.equal(b.connected, false);
  b.clock.pass(1e6);
  assert.equal(b.links, 1);
  b.session.wake();
  assert.equal(b.links, 2);
  b.hello();
  b.base(true);
  b.session.wake();
  assert.equal(b.links, 2, "a healthy connection is kept");
  b.clock.sleep(60_000);
  b.session.wake();
  assert.equal(b.links, 3);
});

test("reconnect does nothing while the session is waiting or parked", async () => {
  const b = await liveFixture();
  const { links } = b;
  b.session.relink();
  assert.deepEqual([b.kind, b.links], ["connecting", links + 1]);
  b.close();
  assert.equal(b.kind, "waiting");
  b.session.relink();
  b.session.park();
  b.session.relink();
  assert.deepEqual([b.kind, b.links], ["parked", links + 1]);
});

test("a heartbeat with other hashes starts an audit, which repairs the chunk", async () => {
  const b = await liveFixture();
  b.heartbeat();
  assert.equal(b.count("getHashes"), 0);
  // Corrupt a tile.
  const chunk = b.model.chunksAt()[0]!.chunk;
  const tiles = b.session.board.tilesOf(chunk) as Uint8Array;
  const wrong = { ...b.model.body() };
  tiles[1234] = 7;
  b.session.board.load(wrong); // no effect: not newer
  b.model.told.set(chunk, b.model.sequence(chunk));
  const h = b.model.hashes(b.session.board.scope);
  b.receive({ type: "heartbeat", tick: b.model.tick, serverTimeMs: 0, online: 1, tiles: { hi: h.tiles.hi, lo: (h.tiles.lo ^ 1) >>> 0 }, sequences: h.sequences });
  assert.equal(b.session.divergences, 1);
  const rect = b.last("getHashes").chunks;
  const hashes = b.model.chunkHashes(rect).map((c) => (c.chunk === chunk ? { ...c, tiles: { hi: 1, lo: 1 } as Word } : c));
  b.receive({ type: "chunkHashes", tick: b.model.tick, chunks: hashes });
  assert.equal(b.kind, "catchingUp");
  assert.deepEqual(b.last("repair").chunks, [{ chunk, sequence: 0 }]);
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
  assert.equal(b.session.board.tilesOf(chunk)![1234], b.model.tiles(chunk)[1234]);
  b.heartbeat();
  assert.equal(b.session.divergences, 1);
});

test("a different sequence hash alone starts an audit", async () => {
  const b = await liveFixture();
  const h = b.model.hashes(b.session.board.scope);
  b.receive({ type: "heartbeat", tick: b.model.tick, serverTimeMs: 0, online: 1, tiles: h.tiles, sequences: { hi: 5, lo: 5 } });
  assert.equal(b.count("getHashes"), 1);
});

test("a recorded placement that is superseded is dropped without a refusal", async () => {
  const b = await liveFixture();
  b.placements.place(60, 60, 4);
  b.answer(b.last("place"), { verdict: "charged", waitMs: 0, nextTurn: 2 });
  b.answer(b.last("place"), { verdict: "refused", code: Code.superseded, nextTurn: 3 });
  assert.equal(b.placements.pending.all.length, 0);
  assert.deepEqual(b.refused, []);
});

test("hash requests for a large board stay within the node's limit", async () => {
  const b = new Bench();
  b.settings = { ...SETTINGS, width: 1900, height: 2000 };
  await b.live();
  b.receive({ type: "heartbeat", tick: 1, serverTimeMs: 0, online: 1, tiles: { hi: 1, lo: 2 }, sequences: { hi: 0, lo: 0 } });
  let chunks = 0;
  for (let i = 1; b.count("getHashes") === i; i++) {
    const { cols, rows } = b.last("getHashes").chunks;
    assert.ok(cols * rows <= 400);
    chunks += cols * rows;
    b.receive({ type: "chunkHashes", tick: 1, chunks: b.model.chunkHashes(b.last("getHashes").chunks) });
  }
  assert.equal(chunks, 38 * 40);
});

test("a resize keeps the subscription, but prevents a resume if it happens while disconnected", async () => {
  const b = await liveFixture();
  const change = (width: number) => {
    b.settings = { ...b.settings, version: b.settings.version + 1, width };
    b.receive({ type: "settingsChanged", tick: b.model.tick, settings: b.settings });
  };
  const beyond = chunkID(6, 0);
  for (let i = 0; i < 9; i++) b.model.place(beyond, i, 3);
  b.frame(); // ignored, because that chunk is outside the board
  change(400);
  b.model.told.set(beyond, 0);
  b.receive(b.model.frame(true));
  b.model.place(beyond, 20, 4);
  b.frame();
  b.assertConverged();
  assert.equal(b.session.board.tilesOf(beyond)![20], 4);
  change(200);
  assert.equal(b.session.board.tilesOf(beyond), null);
  assert.equal(b.count("subscribe"), 1);
  // The board grows while the session is disconnected. A resume would miss the new chunks.
  b.close();
  b.settings = { ...b.settings, width: 400 };
  b.clock.pass(1000);
  b.hello();
  assert.equal(b.last("subscribe").resume, null);
  b.close(); // before the base
  b.clock.pass(1000);
  b.hello();
  assert.equal(b.last("subscribe").resume, null, "the new chunks have no base sequence yet");
  b.base();
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
});

test("a board too large to send whole subscribes to the view and loads by repairs", async () => {
  const b = new Bench();
  b.settings = { ...SETTINGS, width: 10_000, height: 10_000 };
  const view = { col: 0, row: 0, cols: 3, rows: 2 };
  b.session.follow(view);
  b.session.connect();
  b.hello();
  assert.deepEqual(b.last("subscribe").chunks, view);
  b.base();
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
  assert.equal(b.bodies.length, 0);
  b.session.follow({ col: 1, row: 1, cols: 3, rows: 2 });
  assert.equal(b.last("subscribe").chunks?.col, 1);
  b.base();
  b.receive(b.model.repair(b.last("repair").chunks));
  b.assertConverged();
});

test("a placement is shown until its sequence number is applied", async () => {
  const b = await liveFixture();
  assert.deepEqual(b.placements.place(60, 60, 4), OK);
  const place = b.last("place");
  assert.deepEqual({ ...place, nonce: wordText(place.nonce) }, { type: "place", turn: 1, nonce: "0000000000000001", x: 60, y: 60, colour: 4 });
  b.accept(place);
  assert.equal(b.placements.pending.all.length, 1, "accepted, but not drawn yet");
  assert.ok(b.told.includes("accepted 60,60"));
  assert.equal(b.placements.cooldown.leftMs(), 60_000);
  b.frame();
  assert.equal(b.placements.pending.all.length, 0);
  assert.equal(b.session.board.colourAt(60, 60), 4);
  b.clock.pass(20_000);
  b.heartbeat();
  b.clock.pass(20_000);
  b.heartbeat();
  b.clock.pass(20_000);
  assert.deepEqual(b.placements.place(61, 60, 4), OK);
  assert.equal(b.last("place").turn, 2);
});

test("a frame that comes before its acceptance settles it too", async () => {
  const b = await liveFixture();
  b.placements.place(60, 60, 4);
  const place = b.last("place");
  const chunk = chunkOf(60, 60);
  const sequence = b.model.place(chunk, tileIndex(60, 60), 4);
  b.frame();
  b.answer(place, { chunk, sequence, waitMs: 60_000, nextTurn: 2 });
  assert.equal(b.placements.pending.all.length, 0);
});

test("a refusal removes the pending tile, is reported, and leaves the board unchanged", async () => {
  const b = await liveFixture();
  const before = b.session.board.colourAt(60, 60);
  b.placements.place(60, 60, 4);
  b.answer(b.last("place"), { verdict: "refused", code: Code.protected, nextTurn: 1 });
  assert.equal(b.placements.pending.all.length, 0);
  assert.deepEqual(b.refused, [Code.protected]);
  assert.equal(b.session.board.colourAt(60, 60), before);
  assert.equal(b.placements.cooldown.leftMs(), 0);
  b.placements.place(60, 60, 4);
  b.answer(b.last("place"), { verdict: "refused", code: Code.cooldown, waitMs: 7000, nextTurn: 5 });
  assert.equal(b.placements.cooldown.leftMs(), 7000);
  b.clock.pass(7000);
  b.placements.place(60, 60, 4);
  assert.equal(b.last("place").turn, 5);
});

test("an unanswered placement is retried, also after a reconnect", async () => {
  const b = await liveFixture();
  b.placements.place(60, 60, 4);
  const first = b.last("place");
  b.clock.pass(5000);
  assert.deepEqual(b.sent.filter((m) => m.type === "place"), [first, first]);
  b.answer(first, { verdict: "unknown", waitMs: 2000 });
  b.clock.pass(1999);
  assert.equal(b.count("place"), 2);
  b.clock.pass(1);
  assert.equal(b.count("place"), 3);
  b.close();
  b.clock.pass(1000);
  b.hello();
  assert.equal(b.count("place"), 4);
  assert.deepEqual(b.last("place"), first);
  b.base(true);
  b.answer(first, { verdict: "charged", waitMs: 60_000, nextTurn: 2 });
  assert.equal(b.placements.pending.unsettled?.state, "charged");
  assert.deepEqual(b.placements.place(1, 1, 1), { ok: false, code: "unsettled" });
  b.answer(first, { verdict: "refused", code: Code.busy, waitMs: 100 });
  b.answer(first, { verdict: "refused", code: Code.cooldown, waitMs: 100 });
  assert.equal(b.placements.pending.all.length, 1, "a recorded placement stays pending");
  b.accept(first);
  b.frame();
  assert.equal(b.placements.pending.all.length, 0);
  assert.deepEqual(b.refused, []);
});

test("a busy refusal is retried three times, and then reported", async () => {
  const b = await liveFixture();
  b.placements.place(60, 60, 4);
  for (let i = 0; i < 4; i++) {
    assert.equal(b.count("place"), i + 1);
    assert.deepEqual(b.refused, []);
    b.answer(b.last("place"), { verdict: "refused", code: Code.busy, waitMs: 1000 });
    b.clock.pass(1500);
  }
  assert.deepEqual(b.refused, [Code.busy]);
  assert.equal(b.count("place"), 4);
});

test("a held tile is sent after its time to undo, which starts again for a replacement", async () => {
  const b = await liveFixture();
  assert.deepEqual(b.placements.place(60, 60, 4, 3000), { ok: true, armed: true });
  b.clock.pass(2000);
  b.placements.place(61, 60, 4, 3000);
  b.receive({ type: "me", turn: 1, waitMs: 0, bannedUntilMs: 0 });
  b.clock.pass(2999);
  assert.deepEqual([b.count("place"), b.placements.heldMs], [0, 1]);
  b.clock.pass(1);
  assert.deepEqual([b.count("place"), b.last("place").x], [1, 61]);
});

test("a waiting tile is refused as soon as the settings forbid it", async () => {
  const changes = [[{ frozen: true }, Code.frozen], [{ width: 50 }, Code.bounds], [{ protected: [{ x: 60, y: 60, width: 1, height: 1 }] }, Code.protected]] as const;
  for (const [change, code] of changes) {
    const b = await liveFixture();
    b.placements.place(60, 60, 4, 3000);
    b.receive({ type: "settingsChanged", tick: b.model.tick, settings: { ...SETTINGS, version: 2, ...change } });
    assert.deepEqual([b.refused, b.placements.armed], [[code], null]);
  }
});

test("a tile chosen during the cooldown waits for its end, and only the last one does", async () => {
  const b = new Bench();
  b.me = { turn: 3, waitMs: 9000 };
  await b.live();
  assert.deepEqual(b.placements.place(60, 60, 4), { ok: true, armed: true });
  assert.deepEqual(b.placements.place(61, 60, 5), { ok: true, armed: true });
  assert.deepEqual(b.placements.armed, { x: 61, y: 60, colour: 5 });
  b.clock.pass(b.placements.cooldown.leftMs() - 1);
  assert.equal(b.count("place"), 0);
  b.clock.pass(1);
  assert.equal(b.count("place"), 1);
  assert.deepEqual([b.last("place").x, b.last("place").turn, b.placements.armed], [61, 3, null]);
  // By the node's clock it was slightly early, so it is retried.
  b.answer(b.last("place"), { verdict: "refused", code: Code.cooldown, waitMs: 120, nextTurn: 3 });
  b.clock.pass(1000);
  assert.equal(b.count("place"), 2);
  assert.deepEqual(b.refused, []);
});

test("an armed placement can be cancelled, and survives a reconnect", async () => {
  const b = new Bench();
  b.me = { turn: 1, waitMs: 4000 };
  await b.live();
  assert.deepEqual(b.placements.place(60, 60, 4), { ok: true, armed: true });
  b.placements.disarm();
  b.clock.pass(3500);
  assert.equal(b.count("place"), 0);
  b.receive({ type: "me", turn: 1, waitMs: 2000, bannedUntilMs: 0 });
  b.placements.place(60, 60, 4);
  b.close();
  b.clock.pass(400);
  assert.equal(b.placements.armed !== null, true);
  b.me = { turn: 1, waitMs: 100 };
  b.clock.pass(600);
  b.hello();
  b.base();
  b.clock.pass(100);
  assert.equal(b.count("place"), 1);
});

test("a tile that waits for the cooldown is never sent after a freeze", async () => {
  const b = new Bench();
  b.me = { turn: 1, waitMs: 4000 };
  await b.live();
  assert.deepEqual(b.placements.place(60, 60, 4), { ok: true, armed: true });
  b.receive({ type: "settingsChanged", tick: b.model.tick, settings: { ...SETTINGS, version: 2, frozen: true } });
  b.clock.pass(2000);
  assert.deepEqual(b.refused, [Code.frozen]);
  assert.equal(b.placements.armed, null);
  assert.equal(b.count("place"), 0);
});

test("wake reconnects after a long sleep that the monotonic clock missed", async () => {
  const b = await liveFixture();
  b.session.wake(5000);
  assert.equal(b.links, 1);
  b.session.wake(60_000);
  assert.equal(b.links, 2);
});

test("a dropped placement that is accepted later is reported like another tab's", async () => {
  const b = await liveFixture();
  b.placements.place(60, 60, 4);
  const place = b.last("place");
  b.answer(place, { verdict: "refused", code: Code.store });
  b.accept(place);
  assert.ok(b.told.includes("elsewhere 60,60"));
  assert.equal(b.placements.cooldown.leftMs(), 60_000);
});

test("an invalid placement is refused without being sent", async () => {
  const b = new Bench();
  assert.deepEqual(b.placements.place(1, 1, 1), { ok: false, code: "early" });
  b.me = null;
  await b.live();
  assert.deepEqual(b.placements.place(1, 1, 1), { ok: false, code: "early" });
  b.receive({ type: "me", turn: 9, waitMs: 0, bannedUntilMs: 0 });
  assert.deepEqual(b.placements.place(-1, 1, 1), { ok: false, code: Code.bounds });
  assert.deepEqual(b.placements.place(200, 1, 1), { ok: false, code: Code.bounds });
  assert.deepEqual(b.placements.place(1, 1, 16), { ok: false, code: Code.colour });
  assert.deepEqual(b.placements.place(1, 1, 15), { ok: false, code: Code.colour });
  b.receive({ type: "settingsChanged", tick: 1, settings: { ...SETTINGS, frozen: true } });
  assert.deepEqual(b.placements.place(1, 1, 1), { ok: false, code: Code.frozen });
  assert.equal(b.count("place"), 0);
  b.user = "";
  b.session.connect();
  b.hello();
  assert.deepEqual(b.placements.place(1, 1, 1), { ok: false, code: Code.signIn });
});

test("a change of user drops the pending placement", async () => {
  const b = await liveFixture();
  b.placements.place(60, 60, 4);
  b.user = "bob";
  b.me = { turn: 3, waitMs: 0 };
  b.session.connect();
  b.hello();
  assert.equal(b.placements.pending.all.length, 0);
  assert.equal(b.count("place"), 1);
  b.base(true);
  b.placements.place(60, 60, 4);
  assert.equal(b.last("place").turn, 3);
});

test("a notice with a retry delay repeats the subscription or placement", async () => {
  const b = new Bench();
  b.session.connect();
  b.hello();
  b.receive({ type: "notice", code: Code.rate, retryMs: 800, detail: "" });
  b.clock.pass(800);
  assert.equal(b.count("subscribe"), 2);
  b.base();
  await settled();
  b.placements.place(60, 60, 4);
  b.receive({ type: "notice", code: Code.rate, retryMs: 900, detail: "" });
  b.clock.pass(900);
  assert.equal(b.count("place"), 2);
  b.receive({ type: "notice", code: Code.badMessage, retryMs: 0, detail: "" });
  b.clock.pass(1000);
  assert.equal(b.count("place"), 2);
});

test("events of a replaced connection are ignored", async () => {
  const b = await liveFixture();
  const old = b.events;
  b.session.connect();
  b.hello();
  b.base(true);
  old.message({ type: "settingsChanged", tick: 1, settings: { ...SETTINGS, frozen: true } });
  old.closed(1006);
  assert.equal(b.kind, "live");
  assert.equal(b.session.settings?.frozen, false);
});
