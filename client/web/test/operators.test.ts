// The logic of the operators' page: its nodes, its log, its grid and its graphs.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Changes } from "../src/operators/changes.ts";
import { isLastOwner, MISSING_MS, Roster } from "../src/operators/nodes.ts";
import { rectOf, regionAt, sizeChoices } from "../src/operators/regions.ts";
import type { DemoNode } from "../src/operators/server.ts";
import texts from "../src/operators/texts.json";
import { answerMs, linesOf, mergeSamples, scaleFor, WINDOW_MS } from "../src/operators/traffic.ts";
import { setLanguage } from "../src/page/base/i18n.ts";
import type { ClusterReport, MapState, NodeReport } from "../src/protocol/api.gen.ts";

setLanguage("en", texts.en);

const member = (address: string, more: Partial<NodeReport> = {}) =>
  ({ address, serving: true, heard: true, ready: true, ...more }) as NodeReport;
const fault = (machine: string, kind: string) => ({ faults: [{ machine, kind, detail: "" }] });

/** Returns a board with one row of regions. Each letter is the address of a region's owner, and "-" is nobody. */
function boardOf(letters: string, cluster: Partial<ClusterReport> = {}): MapState {
  const owners = letters.split("").map((letter) => letter.replace("-", ""));
  const addresses = [...new Set(owners)];
  return {
    cluster: { node: "a", members: addresses.filter(Boolean).map((address) => member(address)), ...cluster },
    regions: {
      width: 100 * owners.length, height: 100, size: 100, advice: "idle",
      addresses, owner: owners.map((address) => addresses.indexOf(address)),
      per_second: [], wait_ms: [], refused_per_second: [],
    },
  };
}

/** Returns a function that shows the page a state, a second after the last one, and returns the log's new text. */
function watch(): (state: MapState, processes?: DemoNode[]) => string {
  const [roster, changes] = [new Roster(), new Changes()];
  let nowMs = 0;
  return (state, processes) => {
    nowMs += 1000;
    return changes.describe(roster.list(state, processes, nowMs), state.regions, nowMs).join(" ");
  };
}

test("the log names a death before the move that it causes, and only once", () => {
  const see = watch();
  assert.equal(see(boardOf("abbc")), "The board has 4 regions of 100×100 tiles.");
  assert.equal(see(boardOf("abbc", { node: "c" })), "");
  assert.equal(see(boardOf("aacc")), "");
  const dead = boardOf("aacc", fault("b", "gone"));
  assert.equal(see(dead), "Node 2 stopped answering. 2 regions moved from node 2 to nodes 1 and 3.");
  assert.equal(see(dead), "");
  assert.equal(see(boardOf("abcc")), "Node 2 is back. 1 region moved from node 1 to node 2.");
});

test("the log tells a drain, a fault and an unexplained departure from a death", () => {
  for (const [cluster, cause] of [
    [{ stopped: ["b"] }, "Node 2 shut down."],
    [fault("b", "cut"), "Node 2 has a fault, and gave up its work."],
    [{}, "Node 2 left the cluster."],
  ] as const) {
    const see = watch();
    see(boardOf("ab"));
    const log = Array.from({ length: MISSING_MS / 1000 + 2 }, () => see(boardOf("aa", cluster))).join("");
    assert.equal(log, `${cause} 1 region moved from node 2 to node 1.`);
  }
});

test("an edge's page says that the owner is gone", () => {
  const see = watch();
  const edge = member("e", { edge: true, serving: false });
  const healthy = boardOf("aa", { members: [member("a"), edge] });
  see(healthy);
  assert.match(see(boardOf("--", { members: [edge], ...fault("a", "gone") })), /^Node 1 stopped .* No node runs/);
  assert.equal(see(healthy), "Node 1 is back. 2 regions moved to node 1.");
});

test("in the demo, the log waits for the number of a new owner", () => {
  const see = watch();
  const first = { number: 5, address: "a", state: "running" } as const;
  see(boardOf("aa"), [first]);
  assert.equal(see(boardOf("ab"), [first, { number: 7, address: "", state: "starting" }]), "");
  const log = see(boardOf("ab"), [first, { number: 7, address: "b", state: "running" }]);
  assert.equal(log, "Node 7 joined. 1 region moved from node 5 to node 7.");
});

test("a node keeps its number and its colour, and shares neither, while others come and go", () => {
  const roster = new Roster();
  const [first] = roster.list(boardOf("z"), undefined, 0);
  for (const [i, letter] of "abcdefghijkl".split("").entries()) {
    const nodes = roster.list(boardOf(`${letter}z`, fault("db", "cassandra")), undefined, i * MISSING_MS);
    assert.deepEqual(nodes.map(({ number }) => number), [1, i + 2]);
    assert.deepEqual(nodes.map(({ colour }) => colour === first.colour), [true, false]);
  }
});

test("a drain stops the board only if no other node can own regions", () => {
  const last = (other: Partial<NodeReport>) => {
    const nodes = new Roster().list(boardOf("a", { members: [member("a"), member("b", other)] }), undefined, 0);
    return nodes.map((node) => isLastOwner(node, nodes));
  };
  assert.deepEqual(last({}), [false, false]);
  for (const other of [{ edge: true, serving: false }, { serving: false }, { heard: false }]) {
    assert.deepEqual(last(other), [true, false]);
  }
});

test("the grid ends at the board's edges", () => {
  const regions = { ...boardOf("aaaaaa").regions, width: 250, height: 101 };
  assert.deepEqual(rectOf(regions, 5), { x: 200, y: 100, width: 50, height: 1 });
  assert.deepEqual([regionAt(regions, -100, 100), regionAt(regions, 300, 0), regionAt(regions, 100, 900)], [3, 2, 4]);
  assert.deepEqual(sizeChoices({ ...regions, size: 700 }), [100, 200, 300, 700]);
});

test("a graph keeps its past when another node answers, and shows gaps", () => {
  const from = (accepted: number, ...ages: number[]) =>
    ages.map((age_ms) => ({ age_ms, accepted, refused: 0, timed: 0, waited_ms: 0 }));
  let samples = mergeSamples([], from(1, 2000, 1000, 0), 10_000);
  samples = mergeSamples(samples, from(2, 1200, 200), 11_000);
  samples = mergeSamples(samples, from(3, 0), 15_000);
  const values = linesOf(samples, ({ accepted }) => accepted).map((line) => line.map(({ value }) => value));
  assert.deepEqual(values, [[1, 1, 1, 2], [3]]);
  assert.deepEqual(linesOf(samples, answerMs), [], "without answers, there is no time to answer");
  assert.equal(mergeSamples(samples, [], 14_000 + WINDOW_MS).length, 1);
  assert.deepEqual([0, 11, 333, 501, 1000].map(scaleFor), [10, 20, 500, 1000, 1000]);
});
