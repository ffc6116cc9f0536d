// The logic of the operators' map: its regions, its selection, and the plan that balances them.

import assert from "node:assert/strict";
import { test } from "node:test";
import { adviceFor, effectsOf, stepsOf } from "../src/operators/balance.ts";
import { Roster } from "../src/operators/nodes.ts";
import { changedRegions, Layout } from "../src/operators/regions.ts";
import { areaOf, describeArea, merge, placeOf, split, stepFrom } from "../src/operators/selection.ts";
import texts from "../src/operators/texts.json";
import { setLanguage } from "../src/page/base/i18n.ts";
import type { BalancePlan, MapRegions } from "../src/protocol/api.gen.ts";
import { boardOf } from "./operators-fixture.ts";

setLanguage("en", texts.en);

const layoutOf = (picture: string, more: Partial<MapRegions> = {}) =>
  new Layout({ ...boardOf(picture).regions, ...more });
const rect = (x: number, y: number, width = 1, height = 1) => ({ x, y, width, height });
const nodes = new Roster().list(boardOf("ab"), undefined, 0);

test("regions end at the board's edges", () => {
  const layout = layoutOf("a<b< ^^^^", { width: 250, height: 100, size: 200 });
  assert.deepEqual(layout.regions.map(({ width, height }) => [width, height]), [[200, 100], [50, 100]]);
  const found = [{ x: -5, y: 900 }, { x: 199, y: 0 }, { x: 300, y: 0 }].map((tile) => layout.regionAt(tile).owner);
  assert.deepEqual(found, ["a", "a", "b"]);
  assert.ok(layout.isGrid());
  assert.ok(!layoutOf("a<b").isGrid());
  assert.match(split(layout, rect(200, 0)) as string, /smallest region/, "only one of its blocks is on the board");
  assert.deepEqual(layoutOf("aaa", { size: 700 }).sizeChoices(), [100, 200, 300, 700]);
});

test("the map highlights the regions with a new shape or owner", () => {
  const changed = changedRegions(layoutOf("a<ab"), layoutOf("aabb"));
  assert.deepEqual(changed.map(placeOf), ["(0, 0)", "(100, 0)", "(200, 0)"]);
});

test("an arrow key crosses a whole region, and keeps its row", () => {
  const layout = layoutOf("ab<a a^^a");
  const path = [{ x: 0, y: 150 }];
  for (const right of [1, 1, 1, -1, -1, -1]) path.push(stepFrom(layout, path.at(-1)!, [right, 0]));
  assert.deepEqual(path.slice(1).map((tile) => placeOf(layout.regionAt(tile))), [
    "(100, 0)", "(300, 100)", "(300, 100)", "(100, 0)", "(0, 100)", "(0, 100)",
  ]);
  assert.deepEqual(areaOf({ anchor: { x: 300, y: 0 }, head: { x: 99, y: 150 } }), rect(99, 0, 202, 151));
});

test("a split needs a region of several blocks", () => {
  const layout = layoutOf("a<bb");
  assert.deepEqual(split(layout, rect(150, 0, 100)), { action: "split", area: rect(150, 0, 100) });
  assert.match(split(layout, rect(200, 0, 200)) as string, /smallest region/);
});

test("a merge grows to the smallest rectangle of whole regions, and says so", () => {
  const layout = layoutOf("aaaa ^b<a aaaa");
  const [topLeft, lastColumn] = [rect(0, 0, 101), rect(300, 0, 1, 300)];
  assert.deepEqual(merge(layout, topLeft), { action: "merge", area: rect(0, 0, 300, 200) });
  assert.match(describeArea(layout, nodes, topLeft), /^2 regions are selected\n.* all 4 within the dashed line/);
  assert.deepEqual(merge(layout, lastColumn), { action: "merge", area: rect(300, 0, 100, 300) });
  assert.equal(
    describeArea(layout, nodes, lastColumn),
    "3 regions are selected\nEach second: 0.3 placed, 0 turned away by overload.",
  );
  assert.match(merge(layout, rect(100, 100, 200)) as string, /two or more regions/);
});

test("the details say who has chosen a region's node", () => {
  const layout = layoutOf("aba-", { moved: { 1: "b", 2: "gone" } });
  assert.deepEqual(layout.regions.map((region) => describeArea(layout, nodes, region).split("\n")[1]), [
    "It runs on node 1.",
    "An operator has moved it to node 2.",
    "It was moved to a node that is gone or faulty, so node 1 runs it.",
    "It has no node.",
  ]);
});

test("the advice is the plan's gain, and there is none without one", () => {
  const load = (address: string, per_second: number, per_second_after: number, sessions = 5, sessions_after = 5) =>
    ({ address, per_second, per_second_after, sessions, sessions_after });
  const even: BalancePlan = { settings_version: 1, changes: [], nodes: [load("a", 90, 90), load("b", 10, 10)] };
  assert.equal(adviceFor(even), "");
  assert.deepEqual(stepsOf(even, nodes), []);

  const crowded = { ...even, nodes: [load("a", 9, 9, 100, 50), load("b", 9, 9, 0, 50)] };
  assert.match(adviceFor(crowded), /from 100 to 50 sessions/);
  assert.deepEqual(stepsOf(crowded, nodes), ["Ask 50 of the sessions to reconnect, gradually."]);

  const hot: BalancePlan = {
    ...even,
    changes: [{ action: "split", area: rect(0, 0) }, { action: "move", area: rect(100, 0), node: "b" }],
    nodes: [load("b", 10, 45), load("a", 90.2, 55)],
  };
  assert.match(adviceFor(hot), /from 90 to 55 placements/);
  assert.deepEqual(stepsOf(hot, nodes), ["Split the region at (0, 0).", "Move the region at (100, 0) to node 2."]);
  assert.deepEqual(effectsOf(hot, nodes), [["Node 1", "90 → 55", "5 → 5"], ["Node 2", "10 → 45", "5 → 5"]]);
});
