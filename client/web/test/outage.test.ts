// An outage of the server's store: what the page says, and what becomes of the player's tiles.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Code } from "../src/protocol/refusals.ts";
import { PollFixture } from "./poll-fixture.ts";
import { liveFixture } from "./session-fixture.ts";

const HOUR_MS = 3_600_000;

test("a queued tile waits for the end of an outage, and no new tile replaces it", async () => {
  const f = await liveFixture();
  f.receive({ type: "me", turn: 1, waitMs: 1000, bannedUntilMs: 0 });
  f.placements.place(60, 60, 4);
  f.receive({ type: "outage", active: true });
  assert.deepEqual(f.placements.place(61, 60, 4), { ok: false, code: Code.store });
  f.clock.advance(20_000);
  assert.equal(f.count("place"), 0);
  f.receive({ type: "outage", active: false });
  f.clock.advance(1000);
  assert.equal(f.last("place").x, 60);
});

test("a tile that the store refuses is sent again, but not during the outage", async () => {
  const f = await liveFixture();
  f.placements.place(60, 60, 4);
  const place = f.last("place");
  for (let refusals = 1; refusals <= 10; refusals++) {
    assert.equal(f.count("place"), refusals);
    f.answer(place, { verdict: "refused", code: Code.store });
    if (refusals === 10) f.receive({ type: "outage", active: true });
    f.clock.advance(1000);
  }
  f.clock.advance(20_000);
  assert.equal(f.count("place"), 10);
  f.receive({ type: "outage", active: false });
  f.clock.advance(1000);
  assert.equal(f.count("place"), 11);
  assert.deepEqual(f.last("place"), place);
  assert.deepEqual(f.refused, []);
});

test("after a reconnect, an outage goes on only if the new node confirms it", async () => {
  const f = await liveFixture();
  f.receive({ type: "outage", active: true });
  for (const confirmed of [true, false]) {
    f.session.park();
    f.clock.advance(HOUR_MS);
    f.session.wake();
    f.hello();
    if (confirmed) f.receive({ type: "outage", active: true });
    f.clock.advance(5000);
    assert.equal(f.session.outage, confirmed);
  }
  assert.deepEqual(f.log.filter((event) => event.startsWith("outage")), ["outage", "outage over"]);
});

test("a polling page keeps its user and their tile through an outage, even if it reconnects", async () => {
  const f = new PollFixture();
  f.me = { user: "ann", anonymous: false, turn: 2, wait_ms: 5000 };
  await f.start();
  f.session.placements.place(60, 60, 4);
  f.outage = true;
  await f.until(() => f.session.outage);
  f.session.reconnect();
  await f.run(60_000);
  assert.deepEqual([f.session.state.kind, f.session.user, f.placements.length], ["live", "ann", 0]);
  f.outage = false;
  f.me = { ...f.me, wait_ms: 0 };
  await f.until(() => f.log.includes("accepted"));
});

test("a polling page that opens during an outage learns its user afterwards", async () => {
  const f = new PollFixture();
  f.me = { user: "ann", anonymous: false, turn: 2, wait_ms: 0 };
  f.outage = true;
  await f.start();
  assert.ok(f.session.outage);
  f.outage = false;
  await f.until(() => f.session.user === "ann");
});
