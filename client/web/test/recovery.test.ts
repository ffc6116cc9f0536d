// The page must be live 30 s after the network works again. In the worst case, the network recovers just after an
// attempt has begun that will still fail, many attempts have failed before, and every random wait is the longest.

import assert from "node:assert/strict";
import { test } from "node:test";
import { STALL_MS_MAX } from "../src/engine/timeout.ts";
import { PollFixture } from "./poll-fixture.ts";
import { Fixture, liveFixture } from "./session-fixture.ts";
import { flushPromises } from "./support.ts";

/** The next attempt must begin this soon, which leaves 4 s to connect and load. */
const ATTEMPT_GAP_MS_MAX = 26_000;
const FAILURES = 8;
const STEP_MS = 100;

/** Runs the clock until `count` grows, and returns how long that took. */
async function untilNext(f: Fixture, count: () => number, step = () => {}): Promise<number> {
  const [before, beganMs] = [count(), f.clock.now()];
  while (count() === before && f.clock.now() - beganMs < 10 * ATTEMPT_GAP_MS_MAX) {
    f.clock.advance(STEP_MS);
    step();
    await flushPromises();
  }
  return f.clock.now() - beganMs;
}

/** The ways in which an attempt to connect can fail, with the longest gap between two attempts. */
const CONNECTION_FAULTS: readonly (readonly [string, (f: Fixture) => void, number])[] = [
  ["is refused", (f) => f.close(), 25_000],
  ["is refused as busy", (f) => f.close(1013), 25_000],
  ["is refused late", (f) => f.clock.after(14_000, () => f.close()), 25_000],
  ["hangs", () => {}, 25_000],
  ["hangs after Hello", (f) => f.hello(), ATTEMPT_GAP_MS_MAX],
];

for (const [name, fail, wantMs] of CONNECTION_FAULTS) {
  test(`a connection that ${name} is tried again in time`, async () => {
    const f = new Fixture();
    f.random = 1;
    f.session.connect();
    let gapMs = 0;
    for (let i = 0; i < FAILURES; i++) {
      fail(f);
      gapMs = await untilNext(f, () => f.connections);
    }
    assert.equal(gapMs, wantMs);
    f.hello();
    f.base();
    await flushPromises();
    f.assertConverged();
  });
}

for (const failsAfterMs of [0, 7000, STALL_MS_MAX]) {
  test(`a download that fails after ${failsAfterMs} ms is tried again in time`, async () => {
    const f = new Fixture();
    f.random = 1;
    f.holdDownloads = true;
    f.session.connect();
    f.hello();
    f.base();
    let gapMs = 0;
    for (let i = 0; i < FAILURES; i++) {
      f.clock.after(failsAfterMs, () => f.downloads[i]!.fail(new DOMException("", "AbortError")));
      gapMs = await untilNext(f, () => f.downloads.length, () => f.heartbeat());
    }
    assert.ok(gapMs >= 25_000 && gapMs <= ATTEMPT_GAP_MS_MAX, `${gapMs} ms`);
    f.downloads.at(-1)!.resolve(f.model.body());
    await flushPromises();
    f.assertConverged();
  });
}

test("a polling page tries a stalled download again in time", async () => {
  const f = new PollFixture();
  const beganMs: number[] = [];
  f.stallsBoard = () => beganMs.push(f.clock.now()) <= 30; // the waits are random, so this test takes many
  f.connector.nodeWantsPolling = true;
  f.session.connect();
  await f.until(() => f.converged, 1_000_000);
  const longestMs = Math.max(...beganMs.slice(1).map((ms, i) => ms - beganMs[i]!));
  assert.ok(longestMs <= ATTEMPT_GAP_MS_MAX, `${longestMs} ms`);
});

test("a crowd whose connections go silent together still spreads its return", async () => {
  const f = await liveFixture();
  f.random = 1;
  f.heartbeat(100_000);
  f.clock.advance(25_000);
  assert.equal(f.waitMs(), 10_000);
});
