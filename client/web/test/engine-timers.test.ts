// The engine's timers, when they fire early or late.

import assert from "node:assert/strict";
import { Heat } from "../src/engine/heat.ts";
import { HeatLayer } from "../src/engine/layers/heat-layer.ts";
import { ANSWER_MS_MAX } from "../src/engine/pending.ts";
import { installBrowser } from "./fake-browser.ts";
import { PollFixture } from "./poll-fixture.ts";
import { Fixture, liveFixture, SETTINGS } from "./session-fixture.ts";
import { flushPromises, TestClock, testWithClockFaults } from "./support.ts";

/** Advances until a timer of ms has fired, while the node keeps the connection alive. */
async function stayConnected(f: Fixture, ms: number): Promise<void> {
  const stepMs = 500;
  for (let leftMs = ms + (f.clock.faults.lateMs ?? 0); leftMs >= 0; leftMs -= stepMs) {
    f.frame();
    f.clock.advance(stepMs);
    await flushPromises();
  }
}

testWithClockFaults("a silent connection is replaced", async (faults) => {
  const f = new Fixture();
  f.clock.faults = faults;
  await f.live();
  for (let seconds = 0; seconds < 200 && f.connections === 1; seconds++) f.clock.advance(1000);
  assert.equal(f.connections, 2);
});

testWithClockFaults("a queued tile is sent after the cooldown, and again if no answer comes", async (faults) => {
  const f = await liveFixture();
  f.clock.faults = faults;
  f.placements.setTurn(1, 5000);
  f.placements.place(60, 60, 4);
  f.clock.advance(f.placements.cooldown.leftMs() - 0.9);
  assert.equal(f.count("place"), 0, "the node would refuse an early tile");
  await stayConnected(f, 0);
  assert.equal(f.count("place"), 1);
  await stayConnected(f, ANSWER_MS_MAX);
  assert.equal(f.count("place"), 2);
});

testWithClockFaults("a failed request for the saved turns is repeated", async (faults) => {
  const f = new Fixture();
  f.settings = { ...SETTINGS, savedTurns: 3 };
  await f.live();
  f.clock.faults = faults;
  f.asked.pop()!.reject();
  await flushPromises();
  await stayConnected(f, 10_000);
  assert.equal(f.asked.length, 1);
});

testWithClockFaults("the board loads despite a failed download and a lost repair", async (faults) => {
  const f = new Fixture();
  f.clock.faults = faults;
  f.holdDownloads = true;
  f.session.connect();
  f.hello();
  f.base();
  f.downloads[0]!.fail();
  await stayConnected(f, 5000);
  f.downloads[1]!.resolve({ ...f.model.body(), chunks: [] });
  await stayConnected(f, 12_000);
  assert.ok(f.count("repair") > 1);
  f.receive(f.model.repair(f.last("repair").chunks));
  f.assertConverged();
});

testWithClockFaults("a page whose socket hangs polls, and keeps up with the board", async (faults) => {
  const f = new PollFixture();
  f.clock.faults = faults;
  f.sockets = "hang";
  f.settings.polling = false;
  await f.start();
  for (let i = 0; i < 5; i++) {
    f.model.placeSome(10, f.scope);
    await f.until(() => f.converged);
  }
});

class FakeImageData {
  readonly data = new Uint8Array(4); // one pixel
}

testWithClockFaults("the heat map fades until it is gone", (faults) => {
  const clock = new TestClock(faults);
  installBrowser(clock);
  Object.assign(globalThis, { ImageData: FakeImageData });
  const heat = new Heat();
  heat.add(0, Uint32Array.of(1), clock.now());
  const shown: boolean[] = [];
  const layer = new HeatLayer(heat, clock, (picture) => shown.push(picture !== null));
  layer.on = true;
  clock.advance(3_600_000);
  assert.deepEqual([shown[0], shown.at(-1)], [true, false]);
});
