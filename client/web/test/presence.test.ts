// The connection of hidden tabs, suspended pages and sleeping machines.

import assert from "node:assert/strict";
import { test } from "node:test";
import { LOOK_EVERY_MS, PARK_AFTER_MS, Presence } from "../src/page/presence.ts";
import { TestClock } from "./support.ts";

/** Returns a Presence that records its calls. Its wall clock is state.aheadMs ahead of the test clock. */
function watched() {
  const clock = new TestClock();
  const told: string[] = [];
  const world = { aheadMs: 0, armed: null as object | null };
  const presence = new Presence(clock, () => 1_790_000_000_000 + clock.now() + world.aheadMs, {
    get armed() {
      return world.armed;
    },
    park: () => told.push("park"),
    wake: (sleptMs) => told.push(sleptMs > 0 ? `wake after ${Math.round(sleptMs / 1000)} s` : "wake"),
    relink: () => told.push("relink"),
    retryNow: () => told.push("retry"),
  });
  return { clock, told, world, presence };
}

test("a hidden tab parks after a delay, and wakes when it is shown", () => {
  const { clock, told, presence } = watched();
  presence.hidden();
  clock.pass(PARK_AFTER_MS - 1);
  assert.deepEqual(told, []);
  clock.pass(1);
  presence.visible();
  assert.deepEqual(told, ["park", "wake"]);
  presence.hidden();
  clock.pass(1000);
  presence.visible();
  clock.pass(2 * PARK_AFTER_MS);
  assert.deepEqual(told, ["park", "wake", "wake"], "a briefly hidden tab does not park");
});

test("a hidden tab stays connected until its queued tile is sent", () => {
  const { clock, told, world, presence } = watched();
  world.armed = {};
  presence.hidden();
  clock.pass(3 * PARK_AFTER_MS);
  assert.deepEqual(told, []);
  world.armed = null;
  clock.pass(PARK_AFTER_MS);
  assert.deepEqual(told, ["park"]);
});

test("a suspended page disconnects at once, so that the browser can cache it", () => {
  const { clock, told, presence } = watched();
  presence.putAside();
  presence.visible();
  presence.online();
  assert.deepEqual(told, ["park"], "it does not connect while suspended");
  clock.pass(60_000);
  presence.takenUp();
  presence.takenUp();
  assert.deepEqual(told, ["park", "wake"]);
});

test("a jump of the wall clock counts as system sleep while the page is visible", () => {
  const { clock, told, world, presence } = watched();
  clock.pass(10 * LOOK_EVERY_MS);
  assert.deepEqual(told, []);
  world.aheadMs += 600_000; // timers stood still, the time of day did not
  clock.pass(LOOK_EVERY_MS);
  assert.deepEqual(told, ["wake after 600 s"]);
  clock.pass(10 * LOOK_EVERY_MS);
  assert.equal(told.length, 1);
  world.aheadMs -= 600_000; // somebody sets the clock back
  clock.pass(10 * LOOK_EVERY_MS);
  assert.equal(told.length, 1);
  presence.hidden();
  world.aheadMs += 600_000;
  clock.pass(LOOK_EVERY_MS);
  assert.equal(told.length, 1, "a hidden tab's late timers do not count as sleep");
});

test("offline and online events cause an immediate reconnect", () => {
  const { told, presence } = watched();
  presence.offline();
  presence.online();
  assert.deepEqual(told, ["relink", "retry"]);
});
