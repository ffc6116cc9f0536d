// The last tick of each countdown has to show that the wait is over.

import assert from "node:assert/strict";
import { Cooldown } from "../src/engine/cooldown.ts";
import type { TimerWords } from "../src/page/base/words.ts";
import { Countdowns } from "../src/page/board/countdowns.ts";
import { installBrowser, stub } from "./fake-browser.ts";
import { SETTINGS } from "./session-fixture.ts";
import { TestClock, testWithClockFaults, type ClockFaults } from "./support.ts";

const NODE_MS = 1_790_000_000_000;
/** These waits end around the first tick, so that some end between two reads of the clock. */
const WAITS_MS = Array.from({ length: 80 }, (_, i) => 249 + i * 0.05);

/** Runs the countdowns of a session with these fields, and returns what stays on screen. */
function countDown(faults: ClockFaults, fields: object, cooldownMs = 0) {
  const clock = new TestClock(faults);
  installBrowser(clock);
  globalThis.fetch = () => new Promise(() => {}); // the reason of a ban would cause another update
  const cooldown = new Cooldown(clock);
  cooldown.observe(NODE_MS);
  cooldown.set(cooldownMs);
  const session = {
    state: { kind: "live" }, settings: SETTINGS, user: "ann", bannedUntilMs: 0, cooldown,
    armed: null, queue: [], pending: [], turns: null, undoLeftMs: 0, outage: false, ...fields,
  };
  const shown = { timer: "", banner: "", closesInMs: 0, alerts: 0 };
  const ui = {
    setTimer: (words: TimerWords) => (shown.timer = words.state),
    setBanners: (_: string, text: string) => (shown.banner = text),
    setClosing: (ms: number) => (shown.closesInMs = ms),
  };
  const countdowns: Countdowns = new Countdowns(stub(session), stub(ui), {
    tick: () => countdowns.show(),
    timer() {},
    ready: () => shown.alerts++,
  });
  countdowns.show();
  clock.advance(120_000);
  return shown;
}

const READY = { timer: "ready", banner: "", closesInMs: 0, alerts: 0 };

testWithClockFaults("a player may place again when their ban ends", (faults) => {
  for (const ms of WAITS_MS) assert.deepEqual(countDown(faults, { bannedUntilMs: NODE_MS + ms }), READY);
});

testWithClockFaults("during an outage, the end of the cooldown alerts nobody", (faults) => {
  const { timer, banner, alerts } = countDown(faults, { outage: true }, 1000);
  assert.deepEqual([timer, alerts], ["frozen", 0]);
  assert.match(banner, /^Painting is interrupted/);
});

testWithClockFaults("the countdown to the closing does not stop at its last second", (faults) => {
  for (const ms of WAITS_MS) {
    const settings = { ...SETTINGS, closesMs: NODE_MS + ms };
    assert.deepEqual(countDown(faults, { settings }), READY);
  }
});

testWithClockFaults("the end of the cooldown is shown, and alerts the player once", (faults) => {
  for (const ms of WAITS_MS) assert.deepEqual(countDown(faults, {}, ms), { ...READY, alerts: 1 });
});
