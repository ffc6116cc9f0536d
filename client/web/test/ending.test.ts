// The ending, the rankings and the celebration of a template: which of them a page shows, and when it asks the node.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Snapshot } from "../src/engine/snapshot.ts";
import { FinishWatcher } from "../src/features/celebration/finish.ts";
import { eventOf, isOnBoard, looksSame } from "../src/features/ending/closed-event.ts";
import { LastSeconds } from "../src/features/ending/last-seconds.ts";
import { findOutcome, survey, type Sources } from "../src/features/ending/outcome.ts";
import { Pace, RECOUNT_MS, REST_MS, SETTLE_MS } from "../src/features/ending/pace.ts";
import { ownRow, topRows, type Who } from "../src/features/rankings/rows.ts";
import { cut, spotAround } from "../src/features/share/spot.ts";
import type { OwnRanks, PeriodRankings, Rankings } from "../src/protocol/api.gen.ts";
import { CHUNK_TILES, chunkOf, tileIndex } from "../src/protocol/grid.ts";
import { hasEnded, parseSettings } from "../src/protocol/settings.ts";

const players = ["ann", "bob", "cy", "dee"].map((user, i) => ({ user, tiles: 9 - i, rank: i + 1, placed: 20 + i }));
const groups = [{ id: "g1", name: "Reds", tiles: 17, rank: 1, placed: 41, listed: true }];
const period = (placements: number): PeriodRankings => ({ players: 4, placements, standing: { players, groups }, placed: { players: [], groups: [] } });
const rankings = (placements: number): Rankings => ({ loading: false, at_ms: 1, event: period(placements), hour: period(0) });
const down = () => Promise.reject(new Error("down"));

/** A board of 60x2 tiles with these [x, y, colour]. */
function boardWith(...tiles: [number, number, number][]): Snapshot {
  const chunks = [0, 50].map((x) => ({ chunk: chunkOf(x, 0), sequence: 1, image: new Uint8Array(CHUNK_TILES) }));
  for (const [x, y, colour] of tiles) chunks[Math.floor(x / 50)]!.image[tileIndex(x, y)] = colour;
  const board = new Snapshot();
  board.replace({ width: 60, height: 2, chunks });
  return board;
}

test("a closed board has ended, unless it is paused, loading or planned to open", () => {
  const ended = (more: object) => hasEnded(parseSettings({ version: 1, width: 1, height: 1, palette: [{ rgb: 0 }], cooldown_ms: 0, frozen: true, ...more }));
  assert.ok(ended({}));
  for (const more of [{ frozen: false }, { paused: true }, { opens_ms: 5 }, { state: "loading" }]) assert.ok(!ended(more), JSON.stringify(more));
});

test("a page draws the ending from the live board only if that has all of the event's picture", () => {
  const live = (more: object) => parseSettings({ version: 1, palette: [{ rgb: 0 }], cooldown_ms: 0, ...more });
  const small = eventOf(live({ width: 40, height: 30 }));
  assert.ok(isOnBoard(small, live({ width: 40, height: 30 })));
  assert.ok(isOnBoard(small, live({ width: 80, height: 30 })), "the board has grown");
  assert.ok(!isOnBoard(small, live({ width: 80, height: 29 })), "the board has shrunk");
  const huge = eventOf(live({ width: 5000, height: 5000 }));
  assert.ok(isOnBoard(huge, live({ width: 5000, height: 5000 })));
  assert.ok(!isOnBoard(huge, live({ width: 6000, height: 5000 })), "the overview would be padded");
  assert.ok(looksSame(small, { title: "", area: small.area, colours: [0] }), "the node omits an empty logo");
  assert.ok(!looksSame(small, { ...small, title: "Autumn" }));
});

test("the rankings alone give the totals and the podium", async () => {
  assert.deepEqual(await findOutcome({ rankings: async () => rankings(30), span: down, atlas: down }, false), {
    archived: 0, totals: { placements: 30, players: 4 }, complete: true,
    winners: players.slice(0, 3).map((p) => ({ rank: p.rank, tiles: p.tiles, winners: [p], omitted: 0 })),
    groups: [{ rank: 1, tiles: 17, winners: groups, omitted: 0 }],
  });
});

test("the podium has everybody who shares a winning rank, and counts those beyond the list", async () => {
  const podium = async (ranks: number[], moreTied = 0) => {
    const entries = ranks
      .map((rank, i) => ({ user: `u${i}`, id: `g${i}`, name: "", listed: true, rank, tiles: 200 - rank }));
    const standing = { players: entries, groups: entries, more_tied_players: moreTied, more_tied_groups: moreTied };
    const counted = async () => ({ ...rankings(30), event: { ...period(30), standing } });
    const outcome = (await findOutcome({ rankings: counted, span: down, atlas: down }, false))!;
    assert.deepEqual(outcome.groups, outcome.winners);
    return outcome.winners.map(({ rank, winners, omitted }) => `${rank}: ${winners.length}+${omitted}`);
  };
  const tie = (rank: number, length: number) => Array.from({ length }, () => rank);
  assert.deepEqual(await podium([]), []);
  assert.deepEqual(await podium([...tie(1, 10), 11]), ["1: 10+0"]);
  assert.deepEqual(await podium([1, 1, 3, 3, 5]), ["1: 2+0", "3: 2+0"]);
  assert.deepEqual(await podium([1, ...tie(2, 99)], 40), ["1: 1+0", "2: 99+40"]);
  assert.deepEqual(await podium([1, 1, 1, ...tie(4, 97)], 40), ["1: 3+0"], "the long tie has won nothing");
});

test("the podium leaves out unlisted groups, and the others keep their ranks", async () => {
  const entries = [
    { id: "g1", name: "rude", rank: 1, tiles: 9 },
    { id: "g2", name: "Reds", rank: 2, tiles: 8, listed: true },
    { id: "g3", name: "private", rank: 2, tiles: 8 },
  ];
  const counted = async () => ({ ...rankings(30), event: { ...period(30), standing: { players, groups: entries } } });
  const outcome = await findOutcome({ rankings: counted, span: down, atlas: down }, false);
  assert.deepEqual(outcome!.groups, [{ rank: 2, tiles: 8, winners: [entries[1]], omitted: 0 }]);
});

const file = { title: "Spring", placements: 30, painters: 4 };
const fromAtlas = { title: "Spring", totals: { placements: 30, players: 4 }, winners: [] };

test("without rankings the ending has the atlas's totals, and asks again unless they are off", async () => {
  const span = async () => ({ first_ms: 1000, last_ms: 5000, event: 3 });
  const atlas = async (event: number) => (event === 3 ? file : null);
  for (const source of [null, down, async () => ({ loading: true, at_ms: 0 })]) {
    const want = { archived: 0, ...fromAtlas, complete: source === null };
    assert.deepEqual(await findOutcome({ rankings: source, span, atlas }, false), want);
  }
  const pending = { archived: 0, totals: {}, winners: [], complete: false };
  assert.deepEqual(await findOutcome({ rankings: null, span, atlas: down }, false), pending, "the atlas is being built");
});

test("a board on which nobody has painted has no ending", async () => {
  const outcome = (source: Sources["rankings"], firstMs: number, blank = false) => {
    const span = async () => ({ first_ms: firstMs, last_ms: firstMs, event: 1 });
    return findOutcome({ rankings: source, span, atlas: async () => null }, blank);
  };
  assert.equal(await outcome(null, 0), null, "an unused huge board");
  assert.equal(await outcome(async () => rankings(0), 7), null, "only a stamp");
  assert.equal(await outcome(null, 7), null, "only a stamp, and no rankings");
  assert.equal(await outcome(async () => rankings(30), 7, true), null, "just cleared, and the caches are behind");
});

test("until the next event begins, the ending is that of the previous one", async () => {
  const span = async () => ({ first_ms: 0, last_ms: 0, event: 3, previous_event: 2 });
  const outcome = (atlas: Sources["atlas"]) => findOutcome({ rankings: async () => rankings(30), span, atlas }, true);
  assert.deepEqual(await outcome(async () => file), { archived: 2, ...fromAtlas, complete: true });
  assert.deepEqual(await outcome(down), { archived: 2, totals: {}, winners: [], complete: false });
  assert.equal(await outcome(async () => ({ ...file, placements: 0 })), null);
});

test("the last ten seconds count down, but only to the end of the event", () => {
  const END = 100_000;
  const planned = { closes_ms: END, ends_ms: END };
  const closed = { frozen: true };
  const shown = (...steps: [nowMs: number, settings: object][]) => {
    const lastSeconds = new LastSeconds();
    const base = { version: 1, width: 1, height: 1, palette: [{ rgb: 0 }], cooldown_ms: 0 };
    return steps.map(([nowMs, more]) => lastSeconds.secondsAt(nowMs, parseSettings({ ...base, ...more })));
  };
  assert.deepEqual(shown([89_999, planned], [90_000, planned], [99_001, planned], [END, planned]), [null, 10, 1, 0]);
  assert.deepEqual(shown([99_000, planned], [101_000, closed], [113_000, closed]), [1, 0, null]);
  assert.deepEqual(shown([95_000, { closes_ms: END }], [END, { ...closed, opens_ms: 2 * END }]), [null, null], "a break");
  assert.deepEqual(shown([95_000, planned], [96_000, {}]), [5, null], "cancelled");
  assert.deepEqual(shown([95_000, planned], [96_000, { ends_ms: 2 * END }]), [5, null], "moved");
  assert.deepEqual(shown([95_000, planned], [96_000, { ...closed, paused: true }]), [5, null], "paused");
  assert.deepEqual(shown([95_000, planned], [96_000, closed]), [5, 0], "closed early");
  assert.deepEqual(shown([50_000, planned], [51_000, closed]), [null, null], "closed before the countdown");
});

test("the survey counts painted tiles on the board, and notices a change of colour", () => {
  const [before, after] = [5, 6].map((colour) => survey(boardWith([1, 1, 3], [59, 0, colour], [60, 0, 3], [0, 2, 3]), { width: 60, height: 2 }));
  assert.equal(before!.painted, 2);
  assert.notEqual(before!.hash, after!.hash);
});

test("a page asks at once, again when the counts have settled, and then only after a change", () => {
  const pace = new Pace(0, 0.5, 0);
  const asks: number[] = [];
  for (let now = 0; now < 200_000; now += 1000) {
    if (now === 100_000 || now === 101_000) pace.changed(now);
    if (!pace.isDue(now)) continue;
    pace.asked(now);
    asks.push(now);
  }
  assert.deepEqual(asks, [0, SETTLE_MS, 101_000 + REST_MS, 101_000 + REST_MS + SETTLE_MS]);
});

test("an open ending keeps checking its counts, so that it notices a ban", () => {
  const recounts = (people: number) => {
    const pace = new Pace(people, 0.5, 0);
    const asks: number[] = [];
    for (let now = 0; now < 100_000; now += 1000) {
      if (!pace.isDue(now) && !pace.isRecountDue(now)) continue;
      pace.asked(now);
      asks.push(now);
    }
    return asks;
  };
  assert.deepEqual(recounts(0), Array.from({ length: 20 }, (_, i) => i * RECOUNT_MS));
  assert.deepEqual(recounts(100_000), [0, 20_000, 75_000]);
});

test("a hundred thousand pages spread their requests out", () => {
  const crowd = Array.from({ length: 1000 }, (_, i) => new Pace(100_000, (i + 0.5) / 1000, 0)); // each stands for 100 pages
  for (const pace of crowd) pace.changed(0);
  assert.equal(100 * crowd.filter((pace) => pace.isDue(REST_MS + 1000)).length, 10_000);
  assert.equal(100 * crowd.filter((pace) => pace.costlyWaitMs(1000) === 0).length, 2000);
  assert.equal(new Pace(10_000_000, 1, 0).costlyWaitMs(60_000), 0, "nobody waits for more than a minute");
});

test("the player's own row agrees with the list, and comes from their own ranks below it", () => {
  const scores = { standing: { tiles: 2, rank: 140 }, placed: { tiles: 3, rank: 150 } };
  const own: OwnRanks = { loading: false, at_ms: 2, event: scores, hour: scores, group: { id: "g1", name: "Reds", event: scores, hour: scores } };
  const row = (user: string, ranks: OwnRanks, who: Who = "players") => {
    const found = ownRow(topRows(rankings(30), ranks, user, who), ranks, user, who);
    return found && [found.name, found.rank, found.tiles, found.placed];
  };
  assert.deepEqual(row("bob", own), ["bob", 2, 8, 21]);
  assert.deepEqual(row("zoe", own), ["zoe", 140, 2, 3]);
  assert.deepEqual(row("zoe", own, "groups"), ["Reds", 1, 17, 41]);
  assert.deepEqual(row("zoe", { ...own, group: { ...own.group!, id: "g2" } }, "groups"), ["Reds", 140, 2, 3]);
  assert.equal(row("zoe", { ...own, loading: true }), null);
});

test("a template is celebrated once, and only if the page saw it unfinished", () => {
  const watcher = new FinishWatcher();
  const sees = (x: number, wrong: number, unseen = 0, total = 4, coveredWrong = 0) => {
    const progress = { right: total - wrong - unseen, wrong, unseen, coveredWrong };
    return watcher.hasJustFinished({ x, y: 0, width: 2, height: 2, progress });
  };
  assert.deepEqual([sees(4, 1, 0, 3, 1), sees(4, 0, 0, 3, 1)], [false, false], "another template has taken a tile");
  assert.deepEqual([sees(0, 0, 4), sees(0, 0)], [false, false], "finished before the board had loaded");
  assert.deepEqual([sees(1, 1), sees(2, 0), sees(1, 0, 0, 3)], [false, false, false], "moved, or cut to what is right");
  assert.deepEqual([sees(1, 0, 1), sees(1, 0), sees(1, 0)], [false, true, false]);
  assert.deepEqual([sees(1, 1), sees(1, 0)], [false, false], "repaired");
  assert.deepEqual([sees(3, 0), sees(3, 1), sees(3, 0)], [false, false, false], "copied from the board, and then repaired");
});

test("a souvenir's map has the souvenir's shape, stays on the board, and skips tiles if it is small", () => {
  const [shape, board] = [{ width: 2, height: 1 }, { width: 100, height: 50 }];
  assert.deepEqual(spotAround({ x: 50, y: 25, side: 10 }, shape, board), { x: 40, y: 20, width: 20, height: 10 });
  assert.deepEqual(spotAround({ x: 99, y: 1, side: 10 }, shape, board), { x: 80, y: 0, width: 20, height: 10 });
  assert.deepEqual(spotAround({ x: 50, y: 25, side: 120 }, shape, board), { x: 0, y: 0, ...board });
  assert.deepEqual([...cut(boardWith([48, 0, 1], [49, 0, 2], [50, 0, 3]), { x: 48, y: 0, width: 4, height: 2 }, { width: 2, height: 1 })], [1, 3]);
});
