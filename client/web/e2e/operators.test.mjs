// The operators' page of a single server, whose board has 10,000 regions.

import assert from "node:assert/strict";
import {
  adminApi, assertAccessible, check, control, ignoreFaults, PHONE, placeAs, RED, settings, shot, text, until,
  waitLive,
} from "./harness.mjs";
import { openMap, resize, SMALL_DESKTOP, waitMatch, waitOwners } from "./operators.mjs";

let page;

check("the page shows the picture, the regions, and the traffic from before it was opened", async () => {
  await until(async () => (await adminApi("regions/map/state", "GET")).traffic, "the graphs to begin");
  await settings({ cooldown_ms: 0 });
  // One pixel of the picture stands for 10x10 tiles.
  for (let i = 0; i < 100; i++) await placeAs("ann", i % 10, Math.floor(i / 10), 5);
  page = await openMap(SMALL_DESKTOP);
  await waitOwners(page, [1], 10_000);
  await page.waitForFunction((red) => {
    return document.getElementById("picture").getContext("2d").getImageData(0, 0, 1, 1).data.join() === `${red},255`;
  }, RED, { polling: 200 });
  await page.waitForSelector('#graph-accepted canvas:not([aria-label$=": 0"])');
  assert.equal(await page.locator("#add, .kill, .freeze, #counter, #outage:visible, .lit").count(), 0);
  assert.ok(await page.evaluate(() => document.documentElement.scrollHeight <= innerHeight), "the page scrolls");
  await shot(page, "operators");
  await assertAccessible(page, "the operators' page");
});

check("the keyboard and the mouse choose a region, and the size changes", async () => {
  await page.focus("#map");
  for (const key of ["ArrowUp", "ArrowRight", "ArrowRight", "ArrowDown"]) await page.keyboard.press(key);
  assert.match(await text(page, "#details"), /Region 2,1 runs on node 1.\n.* \(200, 100\) to \(299, 199\)/);
  await resize(page, 2000);
  await waitMatch(page, "#log", /has 25 regions/);
  assert.equal((await adminApi("settings", "GET")).region_size, 2000);
  await page.hover("#map");
  await waitMatch(page, "#details", /Region 2,2/);
});

check("a phone shows the page in its language, with the faults of other machines", async () => {
  const phone = await openMap({ ...PHONE, locale: "pl" }, (page) => page.route("**/state", async (route) => {
    const json = await adminApi("regions/map/state", "GET");
    json.cluster.faults = [{ machine: "db.test:9042", kind: "cassandra", detail: "does not answer" }];
    await route.fulfill({ json });
  }));
  await phone.tap("#by-load");
  await phone.tap("#map");
  await waitMatch(phone, "#details", /Region 2,2 działa/);
  await waitMatch(phone, "#faults", /db.test:9042 · Usterka hosta Cassandry/);
  assert.equal(await phone.evaluate(() => document.documentElement.scrollWidth), PHONE.viewport.width);
  await shot(phone, "operators-phone");
  await phone.unrouteAll({ behavior: "wait" });
  await phone.goto("about:blank");
});

check("the page gives no advice on sizes while regions have no node", async () => {
  assert.doesNotMatch(await text(page, "#advice"), /no working node/);
  const json = await adminApi("regions/map/state", "GET");
  json.regions.addresses = [""];
  await page.route("**/state", (route) => route.fulfill({ json }));
  await waitMatch(page, "#advice", /no working node/);
  await page.unrouteAll({ behavior: "wait" });
});

check("the page says when the node hangs, and recovers", async () => {
  await page.route("**/state", () => {});
  await waitMatch(page, "#outage", /does not answer/);
  assert.ok(await page.isDisabled("#resize"));
  await page.unrouteAll();
  await waitLive(page);
});

check("draining the only node needs a confirmation, and the page recovers after a restart", async () => {
  await page.click(".drain");
  await page.keyboard.press("Enter"); // Cancel has the focus
  assert.ok((await adminApi("status", "GET")).readiness.ready);
  await page.click(".drain");
  assert.match(await text(page, "dialog"), /This stops the board/);
  await shot(page, "operators-drain");
  await page.click("#drain-confirm");
  await waitMatch(page, "#outage", /does not answer/);
  await control("kill");
  await control("start");
  await waitLive(page);
  assert.ok(await page.isHidden("#outage"));
  ignoreFaults(/Failed to load resource/);
});
