// The connection of hidden tabs, suspended pages and sleeping machines.

import assert from "node:assert/strict";
import { test } from "node:test";
import { PARK_AFTER_MS, Presence, SLEEP_CHECK_MS } from "../src/page/base/presence.ts";
import { TestClock, testWithClockFaults } from "./support.ts";

/** Returns a Presence that records its calls. Its wall clock is state.aheadMs ahead of the test clock. */
function setUp() {
  const clock = new TestClock();
  const calls: string[] = [];
  const state = { aheadMs: 0, armed: null as object | null };
  const presence = new Presence(clock, () => 1_790_000_000_000 + clock.now() + state.aheadMs, {
    get armed() {
      return state.armed;
    },
    park: () => calls.push("park"),
    wake: (sleptMs) => calls.push(sleptMs > 0 ? `wake after ${Math.round(sleptMs / 1000)} s` : "wake"),
    reconnect: () => calls.push("reconnect"),
    retryNow: () => calls.push("retry"),
  });
  return { clock, calls, state, presence };
}

test("a hidden tab parks after a delay, and wakes when it is shown", () => {
  const { clock, calls, presence } = setUp();
  presence.hidden();
  clock.advance(PARK_AFTER_MS - 1);
  assert.deepEqual(calls, []);
  clock.advance(1);
  presence.visible();
  assert.deepEqual(calls, ["park", "wake"]);
  presence.hidden();
  clock.advance(1000);
  presence.visible();
  clock.advance(2 * PARK_AFTER_MS);
  assert.deepEqual(calls, ["park", "wake", "wake"], "a briefly hidden tab does not park");
});

test("a hidden tab stays connected until its queued tile is sent", () => {
  const { clock, calls, state, presence } = setUp();
  state.armed = {};
  presence.hidden();
  clock.advance(3 * PARK_AFTER_MS);
  assert.deepEqual(calls, []);
  state.armed = null;
  clock.advance(PARK_AFTER_MS);
  assert.deepEqual(calls, ["park"]);
});

test("a suspended page disconnects at once, so that the browser can cache it", () => {
  const { clock, calls, presence } = setUp();
  presence.suspend();
  presence.visible();
  presence.online();
  assert.deepEqual(calls, ["park"], "it does not connect while suspended");
  clock.advance(60_000);
  presence.resume();
  presence.resume();
  assert.deepEqual(calls, ["park", "wake"]);
});

test("a jump of the wall clock counts as system sleep while the page is visible", () => {
  const { clock, calls, state, presence } = setUp();
  clock.advance(10 * SLEEP_CHECK_MS);
  assert.deepEqual(calls, []);
  state.aheadMs += 600_000; // timers stood still, the time of day did not
  clock.advance(SLEEP_CHECK_MS);
  assert.deepEqual(calls, ["wake after 600 s"]);
  clock.advance(10 * SLEEP_CHECK_MS);
  assert.equal(calls.length, 1);
  state.aheadMs -= 600_000; // somebody sets the clock back
  clock.advance(10 * SLEEP_CHECK_MS);
  assert.equal(calls.length, 1);
  presence.hidden();
  state.aheadMs += 600_000;
  clock.advance(SLEEP_CHECK_MS);
  assert.equal(calls.length, 1, "a hidden tab's late timers do not count as sleep");
});

test("offline and online events cause an immediate reconnect", () => {
  const { calls, presence } = setUp();
  presence.offline();
  presence.online();
  assert.deepEqual(calls, ["reconnect", "retry"]);
});

testWithClockFaults("a tab that is shown again reports only real sleep, so a healthy connection stays", async (faults) => {
  for (const [sleptMs, want] of [[0, "wake"], [600_000, "wake after 600 s"]] as const) {
    const { clock, calls, state, presence } = setUp();
    clock.faults = faults;
    presence.hidden();
    clock.advance(52_000);
    state.aheadMs += sleptMs;
    presence.visible();
    assert.deepEqual(calls, [want]);
  }
});

testWithClockFaults("a hidden tab parks", async (faults) => {
  const { clock, calls, presence } = setUp();
  clock.faults = faults;
  presence.hidden();
  await clock.advancePast(PARK_AFTER_MS);
  assert.deepEqual(calls, ["park"]);
});
