// The session against a model node: connecting, loading, repairs, resumes, backoff and audits.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Refused } from "../src/engine/http.ts";
import { chunkID } from "../src/protocol/grid.ts";
import type { Word } from "../src/protocol/hash.ts";
import { Fixture, liveFixture, SETTINGS } from "./session-fixture.ts";
import { flushPromises } from "./support.ts";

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
  for (let n = 2, waitMs = 2000; n < 8; n++, waitMs = Math.min(25_000, 2 * waitMs)) {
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

test("another node repeats the missed frames, so the page needs no repair", async () => {
  const f = await liveFixture();
  const earlier = { type: "base", tick: f.model.tick, resumed: false, chunks: f.model.base() } as const;
  f.model.placeSome(40, f.scope());
  const seen = f.model.frame();
  f.clock.advance(300);
  f.receive(seen);
  f.clock.advance(200);
  f.close();
  f.model.incarnation = { hi: 8, lo: 8 };
  f.model.placeSome(40, f.scope());
  const missed = f.model.frame();
  f.clock.advance(1000);
  f.hello();
  assert.deepEqual(f.last("subscribe").resume, { epoch: f.model.epoch, incarnation: { hi: 0, lo: 0 }, tick: 1200 });
  for (const m of [earlier, seen, missed]) f.receive(m);
  f.assertConverged();
  assert.equal(f.count("repair"), 0);
});

test("a restarted node needs only repairs, and a new epoch needs a download", async () => {
  const f = await liveFixture();
  f.close(1012);
  f.model.incarnation = { hi: 8, lo: 8 };
  f.model.tick = 1; // ticks restart
  f.model.placeSome(40, f.scope());
  f.clock.advance(1000);
  f.hello();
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
    assert.equal(Math.round(f.waitMs() / 1000), placing ? 1 : 10);
  }
});

test("a crowd spreads wider with each failure, so that an outage ends without a stampede", async () => {
  const f = await liveFixture();
  f.random = 0.999;
  f.heartbeat(100_000);
  const waits: number[] = [];
  for (let i = 0; i < 4; i++) {
    f.close();
    waits.push(Math.round(f.waitMs() / 1000));
    f.clock.advance(f.waitMs());
  }
  assert.deepEqual(waits, [10, 20, 25, 25]);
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
  assert.deepEqual(waits, [1, 2, 4, 8, 16, 25, 25, 25]);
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
  assert.equal(f.waitMs(), 12_500);
  f.clock.advance(12_500);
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

test("wake reconnects after a long sleep that the monotonic clock missed", async () => {
  const f = await liveFixture();
  f.session.wake(5000);
  assert.equal(f.connections, 1);
  f.session.wake(60_000);
  assert.equal(f.connections, 2);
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

test("a proxy's wish for a sign-in shows after a failed reconnect, and ends with the next Hello", async () => {
  const f = await liveFixture();
  const fail = (code?: number) => {
    f.close(code);
    f.clock.advance(f.waitMs());
  };
  fail();
  fail(1013);
  assert.equal(f.proxyChecks.length, 0, "neither a single cut nor a busy node causes a request");
  fail();
  fail();
  f.proxyChecks[0]!(true);
  await flushPromises();
  assert.equal(f.session.mustSignInAgain, true);
  f.hello();
  f.proxyChecks[1]!(true); // a late answer
  await flushPromises();
  assert.equal(f.session.mustSignInAgain, false);
});
