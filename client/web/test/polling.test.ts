// A page without a websocket: when it polls, how it follows the board, and how it places.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setBaseURL, url } from "../src/engine/http.ts";
import { createFeed } from "../src/engine/polling/feed-api.ts";
import { PARALLEL_MAX } from "../src/engine/polling/feed-sync.ts";
import { unpackImage } from "../src/protocol/bytes.ts";
import { chunkID } from "../src/protocol/grid.ts";
import { Code } from "../src/protocol/refusals.ts";
import { parseSettings } from "../src/protocol/settings.ts";
import { decodeBoard } from "../src/protocol/wire.ts";
import { PollFixture } from "./poll-fixture.ts";

const feedAPI = createFeed({ url, parseSettings, decodeBoard, unpackImage });
const ANN = { user: "ann", anonymous: false, turn: 1, wait_ms: 0 };

function fixture(fields: Partial<PollFixture> = {}, seed = 1): PollFixture {
  return Object.assign(new PollFixture(seed), fields);
}

/** A node that does not ask pages to poll. */
function withSockets(sockets: PollFixture["sockets"]): PollFixture {
  const f = fixture({ sockets });
  f.settings.polling = false;
  return f;
}

/** Places a tile as somebody else, and returns how long it takes to reach the page. */
function delayOfTile(f: PollFixture): Promise<number> {
  const sequence = f.model.place(0, 1, 2);
  return f.until(() => f.session.board.sequenceOf(0) >= sequence);
}

// ---- following the board ----

test("a visitor who only looks asks for nothing that depends on who asks", async () => {
  const f = await fixture({ tilesPerSecond: 20, watchers: 1000 }).start();
  f.change({ cooldown_ms: 5, pinned_group: "pinned" });
  await f.run(300_000);
  assert.deepEqual(new Set(f.requests), new Set(["config", "second", "held", "board", "report"]));
  assert.deepEqual([f.count("config"), f.count("board"), f.people], [2, 1, 1002]);
  assert.ok(f.count("second") < 310 && f.count("held") < 15, `${f.count("second")} seconds, ${f.count("held")} held`);
  assert.ok(f.count("report") < 5, "only every second page reports in a minute");
  assert.ok(f.log.includes("groups ,pinned"));
});

test("tiles arrive within two seconds, whatever the browser's date and the config's age", async (t) => {
  const f = fixture();
  t.mock.method(Date, "now", () => f.nodeMs + 3_600_000);
  await f.start();
  await f.run(3000);
  for (let i = 0; i < 20; i++) {
    assert.ok((await delayOfTile(f)) < 2000);
    await f.run(50 * i);
  }
  assert.ok(Math.abs(f.session.placements.cooldown.serverMs! - f.nodeMs) < 200);
});

test("the first tile of a chunk is reported as a placement, so that it flashes", async () => {
  const f = fixture();
  f.model.logs.delete(0);
  await f.run(60_000, true);
  await f.start();
  const changes: unknown[] = [];
  f.session.board.onChange = (_, tiles) => changes.push(tiles && [...tiles]);
  f.model.section = (chunk) => ({ kind: "run", chunk, start: 0, tiles: [0x102] });
  await delayOfTile(f);
  assert.deepEqual(changes, [[0x102]]);
});

test("a page whose clock has stopped unnoticed is on time again within a minute", async () => {
  const f = await fixture().start();
  await f.run(5000);
  await f.run(8000, true);
  await f.run(45_000);
  assert.ok((await delayOfTile(f)) < 2000);
});

test("a cache that keeps the 404s of early requests causes no flood and no repairs", async () => {
  const f = await fixture({ tilesPerSecond: 10 }).start();
  await f.run(5000);
  f.early404 = true;
  f.requests.length = 0;
  await f.run(60_000);
  assert.ok(f.count("second") <= 2 * 60, `${f.count("second")} requests in a minute`);
  assert.equal(f.count("board") + f.count("chunk"), 0);
  assert.ok((await delayOfTile(f)) < 3000);
});

test("after a long sleep, the page fetches the board instead of the missed seconds", async () => {
  const f = await fixture({ tilesPerSecond: 2 }).start();
  await f.run(3000);
  await f.run(600_000, true);
  f.requests.length = f.tilesPerSecond = 0;
  assert.ok((await f.until(() => f.converged)) < 3000);
  assert.ok(f.count("board") === 1 && f.count("second") < 10, String(f.requests));
});

test("a board that is 30 s old is completed from the seconds since", async () => {
  const f = fixture({ tilesPerSecond: 20, imageAgeS: () => 30 });
  await f.run(40_000);
  await f.start();
  f.tilesPerSecond = 0;
  await f.until(() => f.converged, 3000);
  assert.deepEqual([f.count("board"), f.count("chunk")], [1, 0]);
});

test("a board that is hours old is fetched once more, even if its header stays old", async () => {
  const f = fixture();
  f.imageAgeS = () => (f.count("board") === 1 ? 9000 : 50);
  await f.start();
  await f.until(() => f.converged, 3000);
  await f.run(30_000);
  assert.deepEqual([f.count("board"), f.count("chunk")], [2, 0]);
});

test("two nodes that cut their seconds at different moments cause no repairs", async () => {
  const f = await fixture({ tilesPerSecond: 40, clusterRepeats: true }).start();
  await f.run(30_000);
  assert.deepEqual([f.count("board"), f.count("chunk")], [1, 0]);
});

for (const downMs of [1500, 10_000]) {
  test(`after a restart of ${downMs} ms, the page is not live without a last change that no second has`, async () => {
    const f = await fixture().start();
    await f.run(3000);
    f.model.place(chunkID(3, 2), 1, 2);
    await f.restart(downMs);
    await f.until(() => f.session.state.kind !== "live", 3000);
    await f.until(() => f.session.state.kind === "live");
    assert.ok(f.converged);
    await f.run(20_000);
    assert.deepEqual([f.count("board"), f.count("chunk")], [2, 0]);
  });
}

test("after a reconnect, the page is live only with the seconds that it has missed, and fetches no image", async () => {
  const f = await fixture().start();
  f.session.park();
  await f.run(2000);
  f.model.place(chunkID(3, 2), 1, 2);
  await f.run(4000);
  f.latencyMs = () => 300;
  f.session.wake();
  await f.until(() => f.session.state.kind === "live");
  assert.ok(f.converged);
  assert.deepEqual([f.count("board"), f.count("chunk")], [1, 0]);
});

test("the rotating sequences reveal a last change that neither a second nor a cache's image has", async () => {
  const f = await fixture().start();
  await f.run(3000);
  f.imageAgeS = () => (f.count("chunk") === 0 ? 20 : 0);
  f.model.place(chunkID(3, 2), 1, 2);
  await f.restart(1500);
  await f.until(() => f.converged, 15_000);
  assert.deepEqual([f.count("board"), f.count("chunk")], [2, 1]);
});

test("a large board fetches the chunks in view, a few at a time", async () => {
  const f = fixture({ imageAgeS: () => 10 });
  f.change({ width: 3000, height: 2000 });
  await f.start();
  for (const [col, fetched] of [[0, 48], [4, 72]] as const) {
    f.model.placeSome(50, { col, row: 0, cols: 8, rows: 6 });
    await f.run(3000);
    f.session.follow({ col, row: 0, cols: 8, rows: 6 });
    assert.ok(!f.session.board.knows(chunkID(col + 7, 0)));
    await f.until(() => f.converged, 3000);
    assert.equal(f.count("chunk"), fetched);
  }
  assert.ok(f.count("board") === 0 && f.inFlightMax <= PARALLEL_MAX + 1);
});

for (let seed = 1; seed <= 8; seed++) {
  test(`the board converges after random trouble, seed ${seed}`, async () => {
    const f = fixture({ tilesPerSecond: 10, clusterRepeats: seed % 2 === 0 }, seed);
    const int = (below: number) => f.model.int(below);
    f.latencyMs = () => (int(10) === 0 ? int(2500) : int(100));
    f.lost = () => int(10) === 0;
    f.imageAgeS = () => (int(5) === 0 ? 9000 : int(31));
    await f.start();
    const troubles = [
      () => f.restart(1000 * int(20)),
      () => f.restore(),
      () => f.run(1000 * int(90), true),
      () => f.change({ width: 100 + 50 * int(10), height: 100 + 50 * int(4) }),
      () => f.change({ width: 2100, height: 2000 }),
      () => f.session.follow({ col: int(5), row: int(3), cols: 6, rows: 4 }),
      () => f.session.connect(),
      () => (f.session.park(), f.run(1000 * int(60)).then(() => f.session.wake())),
    ];
    for (let round = 0; round < 3; round++) {
      f.tilesPerSecond = 10;
      for (let i = 0; i < 4; i++) {
        await troubles[int(troubles.length)]!();
        await f.run(50 * int(100));
      }
      f.tilesPerSecond = 0;
      await f.until(() => f.converged && f.session.epoch!.lo === f.model.epoch.lo);
    }
  });
}

test("a cache's last answers do not make a stopped node look live", async () => {
  const f = await fixture().start();
  await f.run(5000);
  f.stoppedAtMs = f.nodeMs;
  await f.until(() => f.session.state.kind !== "live");
  f.log.length = 0;
  await f.run(40_000);
  assert.ok(f.log.includes("waiting") && !f.log.includes("live"), f.log.join());
  f.stoppedAtMs = 0;
  await f.until(() => f.converged);
});

test("only the node's own 503 means busy", async (t) => {
  setBaseURL("http://localhost/");
  for (const [type, code] of [["application/problem+json", "busy"], ["text/html", ""]] as const) {
    const { mock } = t.mock.method(globalThis, "fetch", async () => new Response("", { status: 503, headers: { "Content-Type": type } }));
    await assert.rejects(feedAPI.second("0", 1), { code });
    mock.restore();
  }
});

test("a busy server gets few requests, and the state says why", async () => {
  const f = await fixture({ watchers: 5_000_000 }).start();
  await f.run(3000);
  f.http = "busy";
  f.requests.length = 0;
  await f.run(60_000);
  assert.ok(f.requests.length < 12 && f.count("socket") === 0, String(f.requests));
  assert.ok(f.log.includes("busy") && !f.log.includes("waiting"));
});

test("watchers do not lengthen the wait before a reconnect", async () => {
  const f = await fixture({ watchers: 5_000_000 }).start();
  f.http = "down";
  await f.until(() => f.session.state.kind === "waiting");
  f.http = "works";
  await f.until(() => f.converged, 1500);
});

// ---- choosing the connection ----

for (const [sockets, attempts] of [["fail", 2], ["full", 1], ["hang", 1]] as const) {
  test(`if websockets ${sockets === "full" ? "are full" : sockets}, the page polls, and returns when they work`, async () => {
    const f = await withSockets(sockets).start();
    assert.deepEqual([f.session.polling, f.count("socket")], [true, attempts]);
    f.log.length = 0;
    await f.run(300_000);
    assert.ok(f.count("socket") < 10, `${f.count("socket")} attempts`);
    f.sockets = "work";
    await f.until(() => !f.session.polling, 700_000);
    await f.run(1000);
    assert.deepEqual(f.log, []);
    assert.ok(f.converged);
  });
}

for (const sockets of ["deaf", "cut"] as const) {
  test(`if websockets are ${sockets} after Hello, the page polls, seldom tries again, and returns when they work`, async () => {
    const f = await withSockets(sockets).start();
    await f.until(() => f.session.polling && f.converged, 20_000);
    await f.run(300_000);
    assert.ok(f.count("socket") < 10, `${f.count("socket")} attempts`);
    await f.until(() => f.session.polling && f.converged, 40_000);
    f.sockets = "work";
    await f.until(() => !f.session.polling, 700_000);
    await f.run(60_000);
    assert.ok(f.converged && !f.session.polling);
  });
}

test("if a balancer ends each websocket after 20 s, the page returns at once, and never polls", async () => {
  const f = await withSockets("work").start();
  for (let i = 0; i < 10; i++) {
    await f.run(20_000);
    f.cutSocket();
    await f.until(() => f.converged, 1500);
  }
  assert.equal(f.count("second"), 0);
});

test("a page that has a board waits when its websocket is refused as busy, and polls only after the second refusal", async () => {
  const f = await withSockets("work").start();
  f.sockets = "full";
  f.requests.length = f.log.length = 0;
  f.session.reconnect();
  await f.until(() => f.log.includes("busy"));
  assert.deepEqual(f.requests, ["socket"]);
  await f.until(() => f.session.polling, 40_000);
  assert.equal(f.count("socket"), 2);
});

test("after a restart of the node, the page has a websocket again", async () => {
  const f = await withSockets("work").start();
  await f.restart(20_000);
  await f.until(() => f.converged);
  await f.until(() => !f.session.polling, 15_000);
});

test("the setting moves the page to polling and back, and the board stays", async () => {
  const f = await withSockets("work").start();
  f.requests.length = f.log.length = 0;
  f.change({ polling: true });
  assert.ok((await f.until(() => f.session.polling)) >= 3000);
  assert.ok((await delayOfTile(f)) < 3000);
  await f.run(60_000);
  assert.deepEqual([f.count("socket"), f.count("board")], [0, 0]);
  f.change({ polling: false });
  await f.until(() => !f.session.polling, 15_000);
  assert.deepEqual(f.log, ["groups ,"]);
});

test("a crowd returns from a full node over a long time", async () => {
  const f = withSockets("full");
  Object.assign(f, { full: true, watchers: 1_000_000 });
  await f.start();
  await f.run(30_000);
  Object.assign(f, { full: false, sockets: "work" });
  await f.run(30_000);
  assert.equal(f.count("socket"), 1);
});

test("forged reports of watchers do not keep a page from its websocket for hours", async () => {
  const f = withSockets("full");
  Object.assign(f, { full: true, watchers: 4_000_000_000 });
  await f.start();
  await f.run(5000);
  Object.assign(f, { full: false, sockets: "work" });
  await f.until(() => f.count("socket") > 1, 1_900_000);
});

// ---- placing ----

test("a placement keeps its turn and nonce until the answer is final", async () => {
  const f = await fixture({ me: ANN }).start();
  f.answers = [{ verdict: "unknown" }, { verdict: "refused", code: Code.busy }, { verdict: "charged", waitMs: 60_000, nextTurn: 2 }];
  assert.deepEqual(f.session.placements.place(7, 7, 15), { ok: true, armed: false });
  await f.until(() => f.log.includes("accepted"), 4000);
  assert.deepEqual(f.placements.map((p) => [p.turn, p.nonce.lo]), Array.from({ length: 4 }, () => [1, 1]));
  await f.until(() => f.session.placements.pending.all.length === 0, 3000);
  assert.equal(f.session.board.colourAt(7, 7), 15);
});

test("a better estimate of the node's time does not shorten the cooldown", async () => {
  const f = await fixture({ me: { ...ANN, wait_ms: 10_000 } }).start();
  await f.run(4000);
  assert.ok(f.session.placements.cooldown.leftMs() > 5500);
});

test("the page finds a ban, its end, a shorter cooldown and a new name", async () => {
  const f = await fixture({ me: { ...ANN, identity: "a" } }).start();
  assert.ok(f.log.includes("groups followed,"));
  f.me = { ...ANN, banned_until_ms: f.nodeMs + 1e6 };
  f.answers = [{ verdict: "refused", code: Code.banned }];
  f.session.placements.place(7, 7, 15);
  await f.until(() => f.session.bannedUntilMs > 0, 500);
  f.me = { ...ANN, wait_ms: 60_000 };
  await f.until(() => f.session.bannedUntilMs === 0, 31_000);
  f.me = ANN;
  f.change({ cooldown_ms: 0 });
  await f.until(() => f.session.placements.cooldown.leftMs() === 0, 3000);
  f.me = { ...ANN, user: "bea", identity: "a" };
  await f.until(() => f.log.includes("renamed ann"), 31_000);
  f.edited = [{ id: "followed", version: 2 }];
  await f.until(() => f.log.includes("edited followed"), 3000);
});

test("a new name keeps the queued tile, but another account drops it", async () => {
  const waiting = { ...ANN, wait_ms: 3_600_000 };
  const cases = [
    { before: "a", after: "a", kept: true },
    { before: "a", after: "b", kept: false },
  ];
  for (const { before, after, kept } of cases) {
    const f = await fixture({ me: { ...waiting, identity: before } }).start();
    assert.deepEqual(f.session.placements.place(7, 7, 15), { ok: true, armed: true });
    f.me = { ...ANN, user: "bea", identity: after };
    await f.until(() => f.session.user === "bea", 31_000);
    await f.run(5000);
    assert.deepEqual([f.placements.length > 0, f.log.includes("renamed ann")], [kept, kept], `${before}, ${after}`);
  }
});

test("a newcomer's page finds that the host has lifted the wait, and then stops asking", async () => {
  const newcomer = { ...ANN, anonymous: true, turn: 1, wait_ms: 0 };
  const f = await fixture({ me: { ...newcomer, wait_ms: 3_600_000 } }).start();
  await f.until(() => f.session.placements.cooldown.leftMs() > 0, 500);
  f.me = newcomer;
  f.change({}); // the config does not show the wait
  await f.until(() => f.session.placements.cooldown.leftMs() === 0, 3000);
  f.change({});
  await f.run(10_000);
  assert.equal(f.count("me"), 2);
});

test("an accepted tile ends the notice of a ban at once", async () => {
  const f = await fixture({ me: { ...ANN, banned_until_ms: 1_900_000_000_000 } }).start();
  await f.until(() => f.session.bannedUntilMs > 0, 500);
  f.me = ANN;
  f.session.placements.place(7, 7, 15);
  await f.until(() => f.log.includes("accepted") && f.session.bannedUntilMs === 0, 500);
});

test("each answer to a POST becomes the right verdict", async (t) => {
  setBaseURL("http://localhost/");
  const json = (status: number, body: object) => new Response(JSON.stringify(body), { status });
  for (const [response, want] of [
    [json(200, { verdict: "accepted", col: 1, row: 2, sequence: 3, wait_ms: 4, next_turn: 5 }), { verdict: "accepted", chunk: chunkID(1, 2), sequence: 3, waitMs: 4, nextTurn: 5 }],
    [json(202, { verdict: "charged", wait_ms: 4 }), { verdict: "charged", waitMs: 4 }],
    [json(429, { code: "cooldown", retry_after_ms: 9, next_turn: 5 }), { verdict: "refused", code: Code.cooldown, waitMs: 9, nextTurn: 5 }],
    [json(401, { code: "sign_in" }), { verdict: "refused", code: Code.signIn }],
    [json(401, { code: "token" }), { verdict: "refused", code: Code.signIn }],
    [json(403, { code: "origin" }), { verdict: "refused", code: Code.badMessage }],
    [json(503, { code: "unknown", retry_after_ms: 9 }), { verdict: "unknown", waitMs: 9 }],
    [new Response("a proxy's limit", { status: 429 }), { verdict: "refused", code: Code.rate }],
    [new Response("a proxy's timeout", { status: 504 }), { verdict: "unknown" }],
    [new Response("a portal", { status: 200 }), { verdict: "unknown" }],
    [null, { verdict: "unknown" }],
  ] as const) {
    const { mock } = t.mock.method(globalThis, "fetch", async (_: unknown, init: RequestInit) => {
      assert.deepEqual([new Headers(init.headers).get("Idempotency-Key"), init.body], ["00000001000000ff", '{"x":1,"y":2,"colour":3,"turn":4}']);
      return response ?? Promise.reject(new TypeError("failed to fetch"));
    });
    const answer = await feedAPI.place({ type: "place", x: 1, y: 2, colour: 3, turn: 4, nonce: { hi: 1, lo: 255 } });
    assert.deepEqual(answer, { ...answer, ...want });
    mock.restore();
  }
});
