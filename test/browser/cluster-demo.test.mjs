// The operators' page of placed demo --nodes 3, while its regions move, its nodes die and others join.

import assert from "node:assert/strict";
import {
  adminApi, assertAccessible, check, DESKTOP, ignoreFaults, open, PHONE, settings, shot, text, until, waitLive,
  waitReady,
} from "./harness.mjs";
import {
  DEMO_REGIONS, openMap, otherNode, resize, SMALL_DESKTOP, waitMatch, waitOwners, waitState,
} from "./operators.mjs";

let page;

/** Declares a check during which polls may fail, because nodes die. */
const step = (name, play) => check(name, async () => {
  await play();
  ignoreFaults(/status of 50[23]|net::ERR_/);
});

const count = async (name) => Number((await text(page, `#${name}`)).replace(/\D/g, ""));

/** Waits until the players have placed more tiles than were waiting. */
async function waitPlacing() {
  const before = (await count("accepted")) + (await count("waiting"));
  await until(async () => (await count("accepted")) > before, "more accepted tiles");
}

step("the players' link shows a single bar, which leads to the colours", async () => {
  page = await openMap(SMALL_DESKTOP);
  const { search } = new URL(await (await page.waitForSelector("#players[href]")).getAttribute("href"));
  for (const [screen, press] of [[DESKTOP, (p) => p.press("#step", "Enter")], [PHONE, (p) => p.tap("#step")]]) {
    const player = await open(screen, "", undefined, search);
    await waitReady(player);
    await player.waitForSelector("#action:not([hidden])", { state: "attached" }); // other links would show it now
    const bars = await player.locator(".dock > :visible").evaluateAll((all) => all.map((bar) => bar.className));
    assert.deepEqual(bars, ["row"]);
    await press(player);
    await player.waitForSelector("#palette");
    await player.context().close();
  }
});

step("the demo starts about even, and the page counts regions as ctl does", async () => {
  await waitOwners(page, [1, 2, 3], DEMO_REGIONS.atStart);
  const shown = (await page.locator("#nodes .regions").allInnerTexts()).map((share) => parseInt(share));
  assert.ok(Math.max(...shown) - Math.min(...shown) <= 4, `the nodes have ${shown.join()} regions`);
  const reported = (await adminApi("cluster", "GET")).members.map(({ regions }) => regions);
  assert.deepEqual(shown.sort((a, b) => a - b), reported.sort((a, b) => a - b));
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight), "the page scrolls");
});

step("the plan splits the hot spot, and an operator moves a part and gives it back", async () => {
  await page.click("#hot-spot");
  await waitMatch(page, "#details", /200×200 tiles/);
  await waitMatch(page, "#advice", /take the busiest node/);
  await shot(page, "cluster-hot-spot");
  await page.click("#balance");
  assert.match(await text(page, "#question"), /Split the region at \(200, 200\)/);
  await shot(page, "cluster-balance");
  await page.click("#confirm");
  await waitOwners(page, [1, 2, 3], DEMO_REGIONS.afterSplit);
  const number = await otherNode(page);
  await page.click(`#move-to-${number}`);
  await waitMatch(page, "#details", new RegExp(`An operator has moved it to node ${number}`));
  await shot(page, "cluster-moved");
  await page.click("#undo-move");
  await waitMatch(page, "#details", /It runs on node/);
});

step("the regions of a killed node move to the others", async () => {
  assert.match(await text(page, "#store"), /temporary store/);
  await waitPlacing();
  await page.dblclick("#node-2 .kill");
  await waitOwners(page, [1, 3], 100);
  await waitMatch(page, "#log", /Node 2 was killed.*moved from node 2 to node/s);
  assert.equal(await page.locator("#failure").count(), 0);
  await shot(page, "cluster-killed");
});

step("a new node takes regions, loses them while it is frozen, and gets them back", async () => {
  await page.click("#add");
  await waitOwners(page, [1, 3, 4], 100);
  await page.click("#node-4 .freeze");
  await waitState(page, 4, "frozen");
  await shot(page, "cluster-frozen");
  await waitOwners(page, [1, 3], 100);
  await page.click("#node-4 .freeze");
  await waitOwners(page, [1, 3, 4], 100);
  await waitMatch(page, "#log", /Node 4 joined.*Node 4 froze.*Node 4 woke up.*Node 4 is back/s);
});

step("a node is drained, and the regions are resized", async () => {
  await page.click("#node-3 .drain");
  await waitMatch(page, "#drain-effect", /hands its work/);
  await page.click("#drain-confirm");
  await waitState(page, 3, "stopped");
  await waitOwners(page, [1, 4], 100);
  await page.click("#move-to-1"); // so that the resize has something to undo
  await waitMatch(page, "#details", /moved it to node 1/);
  await resize(page, 200);
  await page.click("#confirm");
  await waitOwners(page, [1, 4], 25);
  await waitPlacing();
  await shot(page, "cluster-resized");
});

step("the page loads without any node, and adds one", async () => {
  for (const number of [1, 4]) {
    await page.click(`#node-${number} .kill`);
    await waitState(page, number, "killed");
  }
  await waitMatch(page, "#outage", /No node is running/);
  assert.ok(await page.isHidden("#advice"));
  await shot(page, "cluster-dead");
  await page.reload();
  await waitMatch(page, "#outage", /No node is running/);
  await page.click("#add");
  await waitOwners(page, [5], 25);
  await waitLive(page);
});

step("no tile is lost, and none is extra", async () => {
  await waitPlacing();
  await waitPlacing(); // the counter has now compared the tiles from the time of the faults
  await settings({ cooldown_ms: 3_600_000 });
  await until(async () => (await count("waiting")) === 0, "an answer to every placement");
  await page.waitForSelector('#counter:not([data-verdict="stale"])');
  assert.deepEqual([await text(page, "#lost"), await text(page, "#extra")], ["0", "0"]);
  assert.equal(await page.locator("#counter.alarm").count(), 0);
  await assertAccessible(page, "the demo's page");
});

step("the counter raises an alarm for a lost or an extra tile", async () => {
  const demo = await page.evaluate(async () => (await fetch("map/demo")).json());
  for (const name of ["lost", "extra"]) {
    await page.route("**/demo", (route) => route.fulfill({ json: { ...demo, tiles: { ...demo.tiles, [name]: 1 } } }));
    await page.waitForSelector(`#counter.alarm #${name}:text-is("1")`);
  }
  await shot(page, "cluster-alarm");
});
