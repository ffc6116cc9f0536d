// Placements from the click to the final answer: retries, refusals, the undo delay and the cooldown.

import assert from "node:assert/strict";
import { test } from "node:test";
import { ADDRESS_JITTER_MS } from "../src/engine/placements.ts";
import type { PlaceResult } from "../src/engine/session-deps.ts";
import { chunkOf, tileIndex } from "../src/protocol/grid.ts";
import { wordText } from "../src/protocol/hash.ts";
import { Code } from "../src/protocol/refusals.ts";
import { Fixture, liveFixture, SETTINGS } from "./session-fixture.ts";
import { flushPromises } from "./support.ts";

const OK: PlaceResult = { ok: true, armed: false };

test("a recorded placement that is superseded is dropped without a refusal", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "charged", waitMs: 0, nextTurn: 2 });
  f.answer(f.last("place"), { verdict: "refused", code: Code.superseded, nextTurn: 3 });
  assert.equal(f.placements.pending.all.length, 0);
  assert.deepEqual(f.refused, []);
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

test("the refusal of an overloaded node is reported at once, and not retried", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "refused", code: Code.busy, waitMs: 10_000 });
  assert.deepEqual(f.refused, [Code.busy]);
  f.clock.advance(20_000);
  assert.equal(f.count("place"), 1);
});

test("after an unknown outcome, the refusal of an overloaded node is not final", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "unknown", waitMs: 1000 });
  f.clock.advance(1000);
  f.answer(f.last("place"), { verdict: "refused", code: Code.busy, waitMs: 10_000 });
  f.clock.advance(9999);
  assert.deepEqual([f.refused, f.count("place"), f.placements.pending.unsettled?.state], [[], 2, "sent"]);
  f.accept(f.last("place"));
  assert.equal(f.placements.pending.unsettled, null);
});

test("a held tile is sent after its time to undo, which starts again for a replacement", async () => {
  const f = await liveFixture();
  assert.deepEqual(f.placements.place(60, 60, 4, 3000), { ok: true, armed: true });
  f.clock.advance(2000);
  f.placements.place(61, 60, 4, 3000);
  f.receive({ type: "me", turn: 1, waitMs: 0, bannedUntilMs: 0 });
  f.clock.advance(2999);
  assert.deepEqual([f.count("place"), f.placements.undoLeftMs], [0, 1]);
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

test("a tile that has the colour already is refused, unless the player's last tile is about to change it", async () => {
  const f = await liveFixture();
  const colour = f.session.board.colourAt(60, 60);
  assert.deepEqual(f.placements.place(60, 60, colour), { ok: false, code: "same" });
  f.placements.place(60, 60, 4);
  f.accept(f.last("place"));
  assert.deepEqual(f.placements.place(60, 60, 4), { ok: false, code: "same" });
  assert.deepEqual(f.placements.place(60, 60, colour), { ok: true, armed: true });
});

test("a waiting tile that somebody else has painted costs no turn, even if that happened while the page was away", async () => {
  for (const away of [false, true]) {
    const f = await liveFixture();
    f.placements.place(60, 60, 4, 1000);
    if (away) {
      f.close();
      f.clock.advance(1000);
      f.hello();
      f.clock.advance(250); // the tile is due, but the board is outdated
      f.base(true);
    }
    f.model.place(chunkOf(60, 60), tileIndex(60, 60), 4);
    f.frame();
    f.clock.advance(1000);
    assert.deepEqual([f.count("place"), f.placements.armed, f.refused, f.log.at(-1)], [0, null, [], "already right 60,60"]);
  }
});

test("a waiting tile is sent unchecked if the board does not catch up", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4, 1000);
  f.close();
  f.clock.advance(1000);
  f.hello();
  f.clock.advance(3000);
  assert.equal(f.count("place"), 1);
});

test("a dropped placement that is accepted later is reported like another tab's", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  const place = f.last("place");
  f.answer(place, { verdict: "refused", code: Code.clock });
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

test("a new name keeps the waiting tile, but a later change of user does not", async () => {
  const f = await liveFixture();
  f.me = { turn: 1, waitMs: 60_000 };
  const helloAs = (user: string) => {
    f.user = user;
    f.hello();
  };
  f.receive({ type: "move", withinMs: 0 });
  f.placements.place(60, 60, 4, 3000);
  f.clock.advance(1);
  helloAs("annie");
  assert.deepEqual([f.session.user, f.placements.armed], ["annie", { x: 60, y: 60, colour: 4 }]);
  f.receive({ type: "move", withinMs: 1000 }); // the node stops, and another tab has signed somebody else in
  f.clock.advance(1000);
  helloAs("bob");
  assert.equal(f.placements.armed, null);
  assert.deepEqual(f.log.filter((line) => line.startsWith("renamed")), ["renamed ann"]);
});

const isSilent = ({ session: { state } }: Fixture) => state.kind === "live" && state.silent === true;

test("a node that answers neither a tile nor a probe counts as silent, until it sends anything", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.clock.advance(7900);
  assert.ok(!isSilent(f));
  f.clock.advance(200);
  assert.ok(isSilent(f));
  f.clock.advance(10_000);
  assert.deepEqual([isSilent(f), f.count("getHashes"), f.connections], [true, 1, 1]);
  f.receive({ type: "chunkHashes", tick: f.model.tick, chunks: [] });
  assert.ok(!isSilent(f));
  f.accept(f.last("place"));
  f.frame();
  f.assertConverged();
});

test("a slow node does not count as silent, and keeps its connection", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4); // waits for a slow store
  const events = f.log.length;
  for (let second = 0, answered = 0; second < 60; second += 4) {
    f.clock.advance(4000);
    if (f.count("getHashes") === answered) continue;
    f.clock.advance(900); // an overloaded node takes up to 4 s
    f.receive({ type: "chunkHashes", tick: f.model.tick, chunks: [] });
    answered++;
  }
  assert.deepEqual([f.log.slice(events), f.connections, f.session.divergences], [[], 1, 0]);
});

test("a quiet node gets no probe while no tile waits for its answer", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.accept(f.last("place"));
  f.clock.advance(20_000);
  assert.deepEqual([isSilent(f), f.count("getHashes")], [false, 0]);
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

test("a tile that waits for its address is placed when the wait ends, or when the settings change", async () => {
  const f = await liveFixture();
  const refuse = () => f.answer(f.last("place"), { verdict: "refused", code: Code.address, waitMs: 60_000, nextTurn: 1 });
  f.placements.place(60, 60, 4);
  refuse();
  assert.deepEqual(f.placements.queue, [{ x: 60, y: 60, colour: 4 }]);
  assert.deepEqual(f.refused, [Code.address]);
  assert.ok(f.placements.cooldown.leftMs() >= 60_000);
  f.placements.recheck(SETTINGS);
  f.clock.advance(ADDRESS_JITTER_MS);
  assert.equal(f.count("place"), 2);

  f.answer(f.last("place"), { verdict: "refused", code: Code.address, waitMs: 3000, nextTurn: 1 });
  f.clock.advance(2999);
  assert.equal(f.count("place"), 2);
  f.clock.advance(1 + ADDRESS_JITTER_MS);
  assert.equal(f.count("place"), 3);
  assert.equal(f.last("place").turn, 1);

  f.answer(f.last("place"), { verdict: "accepted", waitMs: 60_000, nextTurn: 2 });
  f.placements.recheck(SETTINGS);
  assert.equal(f.placements.cooldown.leftMs(), 60_000, "new settings do not end the player's own cooldown");
});

test("a tile whose turn another tab has used waits for the next turn", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.answer(f.last("place"), { verdict: "refused", code: Code.superseded, waitMs: 60_000, nextTurn: 2 });
  assert.deepEqual([f.placements.queue, f.refused], [[{ x: 60, y: 60, colour: 4 }], []]);
  for (let i = 0; i < 6; i++) {
    assert.equal(f.count("place"), 1);
    f.heartbeat();
    f.clock.advance(10_000);
  }
  assert.deepEqual([f.last("place").x, f.last("place").turn], [60, 2]);
});

test("a superseded tile that may have been placed is reported, and not placed twice", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  f.placements.resend();
  f.answer(f.last("place"), { verdict: "refused", code: Code.superseded, nextTurn: 3 });
  assert.deepEqual([f.placements.queue, f.refused], [[], [Code.superseded]]);
});

test("the player learns of a queued tile that another user's connection drops", async () => {
  const f = await liveFixture();
  const connectAs = (user: string) => {
    f.user = user;
    f.session.connect();
    f.hello();
  };
  connectAs("ben");
  assert.deepEqual(f.refused, []);
  f.placements.place(60, 60, 4, /* undoMs */ 3000);
  connectAs("cy");
  assert.deepEqual([f.placements.queue, f.refused], [[], [Code.turn]]);
});
