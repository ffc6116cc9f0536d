import assert from "node:assert/strict";
import { test } from "node:test";
import { ALL, changeNow, planArea, planColours, planSize, unplanGrowth } from "../src/features/desk/growth-plan.ts";
import { newArea, newColours } from "../src/features/growth/news.ts";
import type { SettingsPatch, SettingsRecord } from "../src/protocol/api.gen.ts";
import { parseSettings, shownArea } from "../src/protocol/settings.ts";

const rect = (x: number, y: number, width: number, height: number) => ({ x, y, width, height });
const colours = (...rgbs: number[]) => rgbs.map((rgb) => ({ name: String(rgb), rgb }));

/** A board of 100x100 tiles that shows 20x20. Its planned changes are due at 100, 200 and so on. */
const board = (...patches: SettingsPatch[]): SettingsRecord => ({
  version: 1, width: 100, height: 100, open_area: rect(40, 40, 20, 20), palette: colours(0, 1), cooldown_ms: 0, region_size: 100,
  frozen: false, protected: [], announcement: "", state: "open", by: "", why: "", at_ms: 0,
  plan: patches.map((patch, i) => ({ id: `p${i}`, at_ms: 100 * (i + 1), patch, by: "", why: "", made_ms: 0 })),
});

test("players are led to the largest new part, on any side", () => {
  const before = parseSettings(board());
  for (const [area, want] of [
    [rect(10, 40, 55, 20), rect(10, 40, 30, 20)],
    [rect(40, 0, 20, 60), rect(40, 0, 20, 40)],
    [rect(40, 40, 30, 20), rect(60, 40, 10, 20)],
    [rect(40, 40, 21, 30), rect(40, 60, 21, 10)],
    [rect(0, 0, 5, 5), rect(0, 0, 5, 5)],
    [rect(45, 45, 5, 5), null],
  ] as const) assert.deepEqual(newArea(before, parseSettings({ ...board(), open_area: area })), want);
  assert.deepEqual(newColours(before.palette, parseSettings({ ...board(), palette: colours(1, 0, 7) }).palette), [2]);
});

test("a past board that is smaller than the open area is still shown", () => {
  assert.deepEqual(shownArea({ ...parseSettings(board()), width: 50 }), rect(40, 40, 10, 20));
  assert.deepEqual(shownArea({ ...parseSettings(board()), width: 30 }), rect(0, 0, 30, 100));
});

test("planned colours never recolour the tiles of a colour that is added before them", () => {
  const s = board({ palette: colours(0, 1, 2) }, { frozen: true });
  const moved = { at_ms: 100, patch: { palette: colours(0, 1, 9, 2) } };
  const patch = { palette: colours(0, 1, 9) };
  assert.deepEqual(changeNow(s, patch), { patch, plan_remove: ["p0"], plan_add: [moved] });
  assert.deepEqual(planColours(s, 50, colours(9)), { plan_remove: ["p0"], plan_add: [{ at_ms: 50, patch }, moved] });
});

test("cancelled colours do not come with later ones", () => {
  const s = board({ palette: colours(0, 1, 2), cooldown_ms: 5 }, { palette: colours(0, 1, 2, 3) });
  assert.deepEqual(unplanGrowth(s, s.plan![0]!).plan_add, [
    { at_ms: 100, patch: { cooldown_ms: 5 } },
    { at_ms: 200, patch: { palette: colours(0, 1, 3) } },
  ]);
});

test("planned growth never hides what has opened before it", () => {
  const s = board({ open_area: rect(40, 40, 60, 20) });
  assert.deepEqual(planArea(s, 50, rect(0, 45, 1, 1)).plan_add, [
    { at_ms: 50, patch: { open_area: rect(0, 40, 60, 20) } },
    { at_ms: 100, patch: { open_area: rect(0, 40, 100, 20) } },
  ]);
  assert.deepEqual(changeNow(s, { open_area: ALL }).plan_add, [{ at_ms: 100, patch: { open_area: ALL } }]);
  assert.deepEqual(changeNow(board({ open_area: rect(0, 0, 5, 5) }), { open_area: ALL }).plan_add, [], "a planned move stays");
});

test("a planned size opens the whole board, and never shrinks one that has grown meanwhile", () => {
  const larger = { width: 150, height: 150 };
  assert.deepEqual(planSize(board(), 100, 150, 150).plan_add, [{ at_ms: 100, patch: { ...larger, open_area: ALL } }]);
  const widened = changeNow(board(larger), { width: 200 });
  assert.deepEqual(widened.plan_add, [{ at_ms: 100, patch: { ...larger, width: 200 } }]);
  assert.deepEqual(changeNow(board({ width: 80 }), { width: 200 }).plan_add, [], "a planned shrinking stays");
  const s = board(larger);
  assert.deepEqual(unplanGrowth(s, s.plan![0]!), { plan_remove: ["p0"], plan_add: [] });
});
