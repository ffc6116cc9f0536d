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

check("the keyboard merges and splits regions, and learns why a block cannot be split", async () => {
  await page.focus("#map");
  for (const key of ["ArrowUp", "ArrowRight", "ArrowRight", "ArrowDown"]) await page.keyboard.press(key);
  assert.match(await text(page, "#details"), /Region at \(200, 100\), 100×100 tiles\nIt runs on node 1/);
  await page.press("#split", "Enter");
  assert.match(await text(page, "#objection"), /smallest region/);
  for (const key of ["Shift+ArrowRight", "Shift+ArrowDown"]) await page.press("#map", key);
  await page.press("#merge", "Enter");
  await waitMatch(page, "#details", /Region at \(200, 100\), 200×200 tiles/);
  await page.press("#split", "Enter");
  await waitMatch(page, "#log", /4 regions were merged into 1.*1 region was split into 4/s);
  assert.equal(await page.locator("#targets:visible, #balance:visible").count(), 0, "there is no other node");
});

check("a finger zooms in and merges regions, on a page in the phone's language", async () => {
  const phone = await openMap({ ...PHONE, locale: "pl" }, (page) => page.route("**/state", async (route) => {
    const json = await adminApi("regions/map/state", "GET");
    json.cluster.faults = [{ machine: "db.test:9042", kind: "cassandra", detail: "does not answer" }];
    await route.fulfill({ json });
  }));
  await waitMatch(phone, "#faults", /db.test:9042 · Usterka hosta Cassandry/);
  await phone.tap("#map");
  await phone.tap("#zoom");
  const { x, y, width, height } = await phone.locator("#outline").boundingBox();
  const touch = await phone.context().newCDPSession(phone);
  for (const [type, blocks] of [["touchStart", 0.5], ["touchMove", 1.5], ["touchMove", 2.5]]) {
    await touch.send("Input.dispatchTouchEvent", { type, touchPoints: [{ x: x + blocks * width, y: y + height / 2 }] });
  }
  // The finger rests before it lifts. After a fling, Chromium would swallow the next tap.
  await touch.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp: Date.now() / 1000 + 1 });
  await waitMatch(phone, "#details", /Zaznaczone regiony: 3/);
  await phone.tap("#merge");
  await waitMatch(phone, "#details", /300×100 pól/);
  assert.equal(await phone.evaluate(() => document.documentElement.scrollWidth), PHONE.viewport.width);
  await shot(phone, "operators-phone");
  await phone.unrouteAll({ behavior: "wait" });
  await phone.goto("about:blank");
});

check("a resize asks before it undoes a merge, and the mouse drags a selection", async () => {
  await waitOwners(page, [1], 9998);
  await resize(page, 2000);
  assert.match(await text(page, "#question"), /undoes all splits, merges and moves/);
  await page.click("#confirm");
  await waitMatch(page, "#log", /has 25 regions/);
  assert.equal((await adminApi("settings", "GET")).region_size, 2000);
  await page.hover("#map");
  await waitMatch(page, "#details", /Region at \(4000, 4000\)/);
  await page.mouse.down();
  await page.hover("#map", { position: { x: 5, y: 5 } });
  await page.mouse.up();
  await waitMatch(page, "#details", /9 regions are selected/);
  await resize(page, 5000); // this one undoes nothing, and does not ask
  await waitMatch(page, "#log", /has 4 regions/);
});

check("the page says first that the store is down, and says when regions have no node", async () => {
  assert.equal(await page.locator("#outage:visible, #waiting-regions:visible").count(), 0);
  const json = await adminApi("regions/map/state", "GET");
  json.cluster.store_down = true;
  json.cluster.members[0].ready = false;
  json.regions.addresses = [""];
  await page.route("**/state", (route) => route.fulfill({ json }));
  await page.waitForSelector("#waiting-regions");
  assert.match(await text(page, "body"), /^The store is down/);
  assert.ok(await page.isDisabled("#split"));
  await shot(page, "operators-store-down");
  await page.unrouteAll({ behavior: "wait" });
  await waitMatch(page, "#log", /The store went down.*The store is back/s);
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
