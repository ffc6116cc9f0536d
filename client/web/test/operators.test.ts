// The logic of the operators' page: its nodes, its log and its graphs. operators-regions.test.ts has its map.

import assert from "node:assert/strict";
import { test } from "node:test";
import { Changes } from "../src/operators/changes.ts";
import { isLastOwner, MISSING_MS, Roster, WAKING_MS } from "../src/operators/nodes.ts";
import { Layout } from "../src/operators/regions.ts";
import { send, type DemoNode } from "../src/operators/server.ts";
import texts from "../src/operators/texts.json";
import { answerMs, linesOf, mergeSamples, scaleFor, WINDOW_MS } from "../src/operators/traffic.ts";
import { setLanguage } from "../src/page/base/i18n.ts";
import type { MapState, NodeReport } from "../src/protocol/api.gen.ts";
import { boardOf, member } from "./operators-fixture.ts";

setLanguage("en", texts.en);

const fault = (machine: string, kind: string) => ({ faults: [{ machine, kind, detail: "" }] });

/** Returns a function that shows the page a state, a second after the last one, and returns the log's new text. */
function watch(): (state: MapState, processes?: DemoNode[]) => string {
  const [roster, changes] = [new Roster(), new Changes()];
  let nowMs = 0;
  return (state, processes) => {
    nowMs += 1000;
    const nodes = roster.list(state, processes, nowMs);
    return changes.describe(nodes, new Layout(state.regions), state.cluster.store_down === true, nowMs).join(" ");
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

test("the log records splits, merges and the operators' moves", () => {
  const see = watch();
  const members = [member("a"), member("b")];
  const show = (picture: string) => see(boardOf(picture, { members }));
  assert.equal(show("a<b ^^b"), "The board has 3 regions of different sizes.");
  assert.equal(show("abb aab"), "1 region was split into 4. 1 region moved from node 1 to node 2.");
  assert.equal(show("abb aBb"), "An operator moved 1 region to node 2.");
  assert.equal(show("abb aBb"), "");
  assert.equal(show("Abb aBb"), "An operator moved 1 region to node 1.", "it was there already");
  assert.equal(show("abb aBb"), "The cluster chooses the node of 1 region again.");
  assert.equal(show("ab< aBb"), "2 regions were merged into 1.");
  const large = boardOf("a<b ^^^", { members });
  const resized = { ...large, regions: { ...large.regions, size: 200 } };
  assert.equal(see(resized), "The board has 2 regions of 200×200 tiles.");
});

test("an outage of the store comes first in the log, and explains why nodes are not ready", () => {
  const members = [member("a", { ready: false }), member("b", { ready: false })];
  const [down, unready] = [boardOf("ab", { members, store_down: true }), boardOf("ab", { members })];
  const see = watch();
  assert.equal(see(down), "The store went down. The board has 2 regions of 100×100 tiles.");
  assert.equal(see(down), "");
  assert.equal(see(boardOf("ab")), "The store is back.");
  assert.equal(see(unready), "");
  assert.equal(see(down), "The store went down.");
  const states = (state: MapState) => new Roster().list(state, undefined, 0).map((node) => node.state);
  assert.deepEqual([states(down), states(unready)], [["storeless", "storeless"], ["unready", "unready"]]);
});

test("a resumed node is catching up, and shows a fault only if that lasts", () => {
  const roster = new Roster();
  const cut = boardOf("a", fault("b", "cut"));
  const look = (board: MapState, state: DemoNode["state"], nowMs: number) => {
    const [node] = roster.list(board, [{ number: 2, address: "b", state }], nowMs);
    return [node.state, node.faults.length];
  };
  assert.deepEqual(look(cut, "running", 0), ["excluded", 1], "it was never frozen");
  look(cut, "frozen", 1000);
  assert.deepEqual(look(cut, "running", 2000), ["waking", 0]);
  assert.deepEqual(look(boardOf("ab"), "running", 3000), ["serving", 0]);
  assert.deepEqual(look(cut, "running", 1000 + WAKING_MS), ["excluded", 1]);
});

test("a double click sends one action, and a conflict is explained", async (context) => {
  let nowMs = 0;
  Object.assign(globalThis, { location: { origin: "", pathname: "" } });
  context.mock.method(performance, "now", () => nowMs);
  const { mock } = context.mock.method(globalThis, "fetch", async () => new Response(null, { status: 204 }));
  await Promise.all([send({ action: "kill", number: 1 }), send({ action: "kill", number: 1 })]);
  await send({ action: "add" });
  nowMs += 1000;
  await send({ action: "add" });
  await send({ action: "drain", node: "a" });
  assert.deepEqual(mock.calls.map((call) => call.arguments[0]), ["/demo", "/demo", "/demo", "/actions"]);
  mock.mockImplementation(async () => Response.json({ code: "conflict" }, { status: 409 }));
  assert.match(await send({ action: "resize", size: 200 }), /settings have changed/);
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
