import assert from "node:assert/strict";
import { test } from "node:test";
import { Overview, OVERVIEW_EVERY_MS } from "../src/features/overview/overview.ts";
import { flushPromises, TestClock, testWithClockFaults } from "./support.ts";

test("the overview retries after a failure, refreshes only while visible, and drops late images", async () => {
  const clock = new TestClock();
  const shown: (string | null)[] = [];
  const state = { fetches: 0, fails: true, visible: true };
  const overview = new Overview({
    fetch: () => {
      state.fetches++;
      return state.fails ? Promise.reject(new Error("away")) : Promise.resolve({ name: `picture ${state.fetches}`, close: () => shown.push("closed") } as unknown as ImageBitmap);
    },
    after: (ms, fn) => clock.after(ms, fn),
    wanted: () => state.visible,
    show: (picture) => shown.push((picture as unknown as { name: string } | null)?.name ?? null),
  });
  overview.setEnabled(true);
  await flushPromises();
  state.fails = false;
  clock.advance(3000);
  await flushPromises();
  assert.deepEqual(shown, ["picture 2"]);
  state.visible = false;
  clock.advance(5 * OVERVIEW_EVERY_MS);
  assert.equal(state.fetches, 2);
  state.visible = true;
  clock.advance(OVERVIEW_EVERY_MS);
  await flushPromises();
  assert.deepEqual(shown, ["picture 2", "picture 3"]);
  clock.advance(OVERVIEW_EVERY_MS);
  overview.setEnabled(false); // while the next one is under way
  await flushPromises();
  assert.deepEqual(shown.slice(2), [null, "closed"]);
  clock.advance(10 * OVERVIEW_EVERY_MS);
  assert.equal(state.fetches, 4);
});

testWithClockFaults("the overview keeps refreshing", async (faults) => {
  const clock = new TestClock(faults);
  let shown = 0;
  const overview = new Overview({
    fetch: async () => ({}) as ImageBitmap,
    after: (ms, fn) => clock.after(ms, fn),
    wanted: () => true,
    show: () => shown++,
  });
  overview.setEnabled(true);
  await flushPromises();
  for (let i = 0; i < 3; i++) await clock.advancePast(OVERVIEW_EVERY_MS);
  assert.equal(shown, 4);
});
