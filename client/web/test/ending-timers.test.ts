// The timers of the ending and of its countdown, when they fire early or late.

import assert from "node:assert/strict";
import { Cooldown } from "../src/engine/cooldown.ts";
import { setBaseURL } from "../src/engine/http.ts";
import { Snapshot } from "../src/engine/snapshot.ts";
import { SETTLE_MS } from "../src/features/ending/pace.ts";
import { installBrowser, stub } from "./fake-browser.ts";
import { SETTINGS } from "./session-fixture.ts";
import { flushPromises, TestClock, testWithClockFaults } from "./support.ts";

/** Loads the feature in a fake browser. app.ts loads first, because it would start the whole page if it found a document. */
async function loadEnding(clock: TestClock) {
  await import("../src/app.ts");
  installBrowser(clock);
  setBaseURL(location.href);
  return import("../src/features/ending/index.ts");
}

testWithClockFaults("an open ending fetches everything again once the node's counts have settled", async (faults) => {
  // The second request falls due around a tick, in some rounds between two reads of the clock.
  for (let offsetMs = -1; offsetMs < 1; offsetMs += 0.05) {
    const clock = new TestClock(faults);
    const { Ending } = await loadEnding(clock);
    let spanRequests = 0;
    globalThis.fetch = async (address) => {
      if (String(address).includes("/past/")) spanRequests++;
      const spanAndTotals = { event: 1, first_ms: 1, placements: 9, painters: 2 };
      return { ok: true, json: async () => spanAndTotals } as Response;
    };
    const settings = { ...SETTINGS, width: 10_000, height: 10_000, frozen: true, rankingsOff: true };
    const session = { state: { kind: "live" }, settings, board: new Snapshot(), epoch: { hi: 0, lo: 1 }, user: "" };
    const ending = new Ending(stub({ session }), 0);
    await flushPromises();
    assert.equal(spanRequests, 1);
    clock.sleep(SETTLE_MS + offsetMs);
    await clock.advancePast(0);
    await clock.advancePast(1000);
    assert.equal(spanRequests, 2);
    ending.remove();
  }
});

testWithClockFaults("the countdown of the last seconds stops ticking after the end", async (faults) => {
  const clock = new TestClock(faults);
  const { countDown } = await loadEnding(clock);
  const cooldown = new Cooldown(clock);
  cooldown.observe(1_790_000_000_000);
  const settings = { ...SETTINGS, endsMs: cooldown.serverMs! + 5000 };
  let ticks = 0;
  const session = {
    state: { kind: "live" },
    cooldown,
    get settings() {
      ticks++;
      return settings;
    },
  };
  countDown(stub({ session }));
  await clock.advancePast(30_000);
  assert.ok(ticks > 0);
  ticks = 0;
  await clock.advancePast(30_000);
  assert.equal(ticks, 0);
});
