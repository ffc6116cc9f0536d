// Replaying the history: stops, seeking, playback and failed requests.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Snapshot } from "../src/engine/snapshot.ts";
import { FRESH_MS, PLAY_MS, Replay, RETRY_MS, SEEK_PAUSE_MS, type Failure } from "../src/features/history/replay.ts";
import { stopsOf, stopsSince } from "../src/features/history/stops.ts";
import type { BoardBody } from "../src/protocol/wire.ts";
import { flushPromises, TestClock, testWithClockFaults } from "./support.ts";

const HOUR = 3_600_000;
const BEGIN = Date.UTC(2017, 2, 31, 12, 0, 5);
const body = (chunks: BoardBody["chunks"] = []): BoardBody => ({ epoch: { hi: 0, lo: 0 }, incarnation: { hi: 0, lo: 0 }, tick: 0, width: 100, height: 50, chunks });

/** Returns a replay whose requests the test answers. */
function setUp() {
  const clock = new TestClock();
  const requests: { atMs: number; answer(b?: BoardBody): Promise<void>; fail(t: Failure): Promise<void> }[] = [];
  const shown: number[] = [];
  const replay = new Replay(
    {
      clock,
      board: (atMs) =>
        new Promise((resolve, reject) => {
          requests.push({
            atMs,
            answer: (b = body()) => (resolve(b), flushPromises()),
            fail: (t) => (reject(t), flushPromises()),
          });
        }),
      classify: (err) => err as Failure,
    },
    { changed() {}, show: () => shown.push(replay.shownMs!) },
  );
  replay.begin(Array.from({ length: 64 }, (_, i) => BEGIN + i * HOUR));
  return { clock, requests, shown, replay };
}

/** Turns seconds since BEGIN into times. */
const times = (...seconds: number[]) => seconds.map((s) => BEGIN + s * 1000);

test("the stops follow the placements, and skip the hours in which nobody painted", () => {
  const span = { firstMs: BEGIN + 250, lastMs: BEGIN + 9100_250 };
  assert.deepEqual(stopsOf(span, times(0, 9000, 9002, 9050)), times(0, 9000, 9002, 9050, 9101));
  assert.deepEqual(stopsOf(span, times(0, 9000, 9101, 9200)), times(0, 9000, 9101), "the span is older than the times");
  assert.deepEqual(stopsOf(span, times(0, 10, 9000)), times(0, 55, 9000, 9101), "a lone stop is a whole minute");
});

test("without the node's times, a few stops lead from the empty board to the last placement", () => {
  for (const length of [0, 1500, 60_000, HOUR, 400 * 24 * HOUR]) {
    const stops = stopsOf({ firstMs: BEGIN + 250, lastMs: BEGIN + 250 + length }, []);
    assert.ok(stops.length >= 2 && stops.length <= 18, `${length}: ${stops.length} stops`);
    assert.equal(stops[0], BEGIN, "the first is before every placement");
    assert.equal(stops.at(-1), Math.ceil((BEGIN + 250 + length) / 1000) * 1000, "the last has every placement");
    assert.ok(stops.every((at, i) => at % 1000 === 0 && (i === 0 || at > stops[i - 1]!)));
  }
});

test("the history of a player's tile begins with that tile, however recent it is", () => {
  const stops = times(0, 10, 20, 30, 40, 50, 60, 70, 80, 90);
  assert.deepEqual(stopsSince(BEGIN + 14_500, stops), times(15, 20, 30, 40, 50, 60, 70, 80, 90));
  assert.deepEqual(stopsSince(BEGIN + 86_500, stops), times(87, 88, 89, 90));
  assert.deepEqual(stopsSince(BEGIN + 94_500, stops), times(95));
});

test("the staff reaches any second of the history", async () => {
  const { clock, requests, replay } = setUp();
  await requests[0]!.answer();
  const given = replay.stops;
  for (const [typed, want] of [[BEGIN + 7000, BEGIN + 7000], [BEGIN + 8000, BEGIN + 8000], [0, BEGIN]] as const) {
    replay.seekTime(typed);
    clock.advance(SEEK_PAUSE_MS);
    await requests.at(-1)!.answer();
    assert.equal(replay.shownMs, want);
    assert.deepEqual(replay.stops, [...new Set([BEGIN, want, ...given])]);
  }
});

test("a replay opens at the end, fetches only where the slider rests, and caches boards", async () => {
  const { clock, requests, shown, replay } = setUp();
  const stops = replay.stops;
  assert.deepEqual(requests.map((a) => a.atMs), [stops.at(-1)]);
  await requests[0]!.answer();
  assert.deepEqual(shown, [stops.at(-1)]);
  for (let i = 100; i >= 10; i--) replay.seek(i);
  clock.advance(SEEK_PAUSE_MS - 1);
  assert.equal(requests.length, 1);
  clock.advance(1);
  assert.deepEqual(requests.map((a) => a.atMs), [stops.at(-1), stops[10]]);
  // Only one request is in flight. The next one is for the latest stop.
  replay.seek(20);
  clock.advance(SEEK_PAUSE_MS);
  replay.seek(30);
  clock.advance(SEEK_PAUSE_MS);
  assert.equal(requests.length, 2);
  await requests[1]!.answer();
  assert.deepEqual(requests.map((a) => a.atMs).slice(2), [stops[30]]);
  await requests[2]!.answer();
  assert.deepEqual(shown, [stops.at(-1), stops[10], stops[30]]);
  replay.seek(10);
  clock.advance(0);
  assert.equal(requests.length, 3, "a cached board is not fetched again");
  assert.equal(replay.shownMs, stops[10]);
});

test("playback runs through every stop, and waits for each board", async () => {
  const { clock, requests, replay } = setUp();
  await requests[0]!.answer();
  replay.play();
  for (let i = 1; replay.playing; i++) {
    assert.equal(requests.length, i + 1, "one at a time");
    clock.advance(PLAY_MS * 5);
    assert.equal(requests.length, i + 1, "the next board waits for this one");
    await requests[i]!.answer();
    clock.advance(PLAY_MS);
    await flushPromises();
  }
  const at = requests.slice(1).map((a) => replay.stops.indexOf(a.atMs));
  assert.deepEqual(at, [...replay.stops.keys()]);
  assert.equal(replay.at, replay.stops.length - 1, "playback stops at the last stop");
  replay.play();
  assert.equal(replay.at, 0, "playing again restarts");
  replay.pause();
  clock.advance(10 * PLAY_MS);
  assert.equal(replay.at, 0);
});

test("a busy or unreachable server is retried, and playback skips missing boards", async () => {
  const { clock, requests, replay } = setUp();
  await requests[0]!.fail({ kind: "busy", retryMs: 700 });
  assert.equal(replay.failure?.kind, "busy");
  clock.advance(699);
  assert.equal(requests.length, 1);
  clock.advance(1);
  assert.equal(requests.length, 2);
  await requests[1]!.fail({ kind: "away" });
  assert.equal(replay.failure?.kind, "away");
  clock.advance(RETRY_MS);
  await requests[2]!.answer();
  assert.equal(replay.failure, null);
  replay.play();
  await requests[3]!.fail({ kind: "missing" });
  assert.equal((replay.failure as Failure | null)?.kind, "missing");
  assert.ok(replay.playing);
  clock.advance(PLAY_MS);
  assert.equal(requests[4]!.atMs, replay.stops[1]);
  // A failure is ignored if the user has moved to another stop.
  replay.seek(50);
  clock.advance(SEEK_PAUSE_MS);
  await requests[4]!.fail({ kind: "away" });
  assert.equal(replay.failure, null);
  assert.equal(requests[5]!.atMs, replay.stops[50]);
});

test("end drops late replies and stops all requests", async () => {
  const { clock, requests, shown, replay } = setUp();
  replay.end();
  await requests[0]!.answer();
  clock.advance(10_000);
  assert.deepEqual(shown, []);
  assert.equal(requests.length, 1);
});

test("replacing a snapshot returns the changed chunks", () => {
  const tiles = (colour: number) => new Uint8Array(2500).fill(colour);
  const snapshot = new Snapshot();
  assert.deepEqual(snapshot.replace(body([{ chunk: 0, sequence: 1, image: tiles(3) }, { chunk: 1, sequence: 1, image: tiles(4) }])), [0, 1]);
  assert.deepEqual([snapshot.colourAt(0, 0), snapshot.colourAt(50, 0), snapshot.width, snapshot.height], [3, 4, 100, 50]);
  assert.deepEqual(snapshot.replace(body([{ chunk: 1, sequence: 2, image: tiles(4) }])), [0], "a chunk that is not there any more is blank");
  assert.deepEqual([snapshot.colourAt(0, 0), snapshot.tilesOf(0)], [0, null]);
  assert.deepEqual(snapshot.replace(body([{ chunk: 1, sequence: 2, image: tiles(5) }])), [1]);
  assert.deepEqual(snapshot.scope, { col: 0, row: 0, cols: 2, rows: 1 });
});

test("what was rolled back leaves the screen and the cache", async () => {
  const { clock, requests, shown, replay } = setUp();
  const { stops } = replay;
  await requests[0]!.answer();
  replay.seek(3);
  clock.advance(SEEK_PAUSE_MS);
  await requests[1]!.answer();
  clock.advance(FRESH_MS);
  await requests[2]!.answer();
  replay.seek(stops.length - 1);
  clock.advance(SEEK_PAUSE_MS);
  replay.reload();
  await requests[3]!.answer(); // sent before the rollback
  await requests[4]!.answer();
  assert.deepEqual(requests.map((r) => r.atMs), [stops.at(-1), stops[3], stops[3], stops.at(-1), stops.at(-1)]);
  assert.deepEqual(shown, [stops.at(-1), stops[3], stops[3], stops.at(-1)]);
});

testWithClockFaults("the board on screen is fetched again and again, so a removed drawing goes", async (faults) => {
  const { clock, requests } = setUp();
  clock.faults = faults;
  for (let i = 0; i < 3; i++) {
    await requests[i]!.answer();
    await clock.advancePast(FRESH_MS);
    assert.equal(requests.length, i + 2);
  }
});

testWithClockFaults("a stale board that the node no longer has is requested only once", async (faults) => {
  const { clock, requests } = setUp();
  clock.faults = faults;
  await requests[0]!.answer();
  await clock.advancePast(FRESH_MS);
  await requests[1]!.fail({ kind: "missing" });
  await clock.advancePast(10 * FRESH_MS);
  assert.equal(requests.length, 2);
});

testWithClockFaults("playback reaches the last stop despite a failed request", async (faults) => {
  const { clock, requests, shown, replay } = setUp();
  clock.faults = faults;
  replay.begin(times(0, 1, 2), true);
  await requests.at(-1)!.fail({ kind: "away" });
  for (const ms of [RETRY_MS, PLAY_MS, PLAY_MS]) {
    await clock.advancePast(ms);
    await requests.at(-1)!.answer();
  }
  assert.deepEqual([shown, replay.playing], [times(0, 1, 2), false]);
});
