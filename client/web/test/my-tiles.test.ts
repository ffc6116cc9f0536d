// "My tiles" lists the newest tiles too, and calls none standing that the rankings credit to somebody else.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setBaseURL } from "../src/engine/http.ts";
import type { Report, Status } from "../src/engine/worker-messages.ts";
import { markUncounted, type OwnTile } from "../src/features/my-tiles/tally.ts";
import { RemoteSession } from "../src/page/board/remote.ts";
import type { OwnRanks } from "../src/protocol/api.gen.ts";
import { installBrowser } from "./fake-browser.ts";
import { SETTINGS } from "./session-fixture.ts";
import { TestClock } from "./support.ts";

const tile = (x: number, atMs: number, state: OwnTile["state"]) => ({ x, y: 0, colour: 5, atMs, state }) as OwnTile;
const tiles = [tile(1, 0, "standing"), tile(2, 0, "standing"), tile(3, 0, "lost"), tile(4, 9999, "standing")];

function statesWith(standing: number): string[] {
  const scores = { standing: { tiles: standing, rank: 1 }, placed: { tiles: 9, rank: 1 } };
  const own: OwnRanks = { loading: false, at_ms: 10_000, event: scores, hour: scores, tiles: [[1, 0]] };
  return markUncounted(tiles, own).map(({ state }) => state);
}

test("a repeated colour is not counted, but a tile that was just placed may still be", () => {
  assert.deepEqual(statesWith(1), ["standing", "uncounted", "lost", "standing"]);
});

test("a sample of the standing tiles marks none", () => {
  assert.deepEqual(statesWith(2), ["standing", "standing", "lost", "standing"]);
});

test("the list has the tiles that the node's history still lacks, but not those of an earlier user", async () => {
  await import("../src/app.ts"); // before there is a document, or it would start the whole page
  const clock = new TestClock();
  installBrowser(clock);
  setBaseURL(location.href);
  const { Loader } = await import("../src/features/my-tiles/loader.ts");
  const session = new RemoteSession(clock, () => {});
  const report = (user: string, ...placedInColumns: number[]) => {
    const status = { state: { kind: "live" }, user, settings: SETTINGS, pending: [], leftMs: null, serverMs: 5000 };
    const events = placedInColumns.map((x) => ({ kind: "accepted", tile: { x, y: 0, colour: 5 }, turn: 1 }));
    session.receive({ tiles: [], status: status as unknown as Status, events } as Report);
  };
  const listedWith = async (...historyColumns: number[]) => {
    const items = historyColumns.map((x) => ({ x, y: 0, colour: 5, at_ms: 1 }));
    globalThis.fetch = async (address) =>
      (String(address).includes("/history") ? Response.json({ items, next: "" }) : Response.error());
    return (await new Loader(session).load()).map(({ x }) => x);
  };
  report("ann", 1);
  assert.deepEqual(await listedWith(), [1]);
  report("ann", 2, 3);
  assert.deepEqual(await listedWith(2, 1, 9), [3, 2, 1, 9]);
  report("bob");
  assert.deepEqual(await listedWith(), []);
  report("bob", 4);
  clock.advance(60_000);
  assert.deepEqual(await listedWith(), [], "the node has had time to list the tile, so a moderator has removed it");
});
