// Pages of the previous release, which stay open through a rolling upgrade. Run by upgrade_test.go.

import assert from "node:assert/strict";
import { check, endCooldowns, goTo, settings, shot, suite, text, WAIT, waitAddress, waitLive } from "./harness.mjs";
import { fromMenu, setLanguage } from "./panels.mjs";
import { waitText } from "./screens.mjs";
import {
  assertStays, buildAt, buildOf, clickTile, closePages, EDGE_URL, ignoreUpgradeFaults, misroute, misrouteStyle,
  openPlayer, OWNER_URL, placeTile, upgrade, waitHistory, waitLoads,
} from "./upgrade.mjs";

check("players place and queue tiles before the upgrade", async () => {
  const ann = await openPlayer("ann", { serviceWorkers: "allow" });
  await ann.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  const bob = await openPlayer("bob");
  await placeTile(bob, 200, 200);
  await endCooldowns(bob);
  await placeTile(ann, 100, 100);
  await clickTile(ann, 101, 100);
  await waitText(ann, "#timer-text", "Places in");
  await goTo(ann, 300, 200, 12);
});

check("a new page gets no file from a node of the previous release, and asks again", async () => {
  await upgrade("owner");
  const page = await openPlayer("", { url: OWNER_URL }, misrouteStyle);
  await waitLoads(page, 4);
  const statuses = [];
  page.on("response", (answer) => answer.url().includes("settings/index.js") && statuses.push(answer.status()));
  await misroute(page, /settings\/index\.js/, EDGE_URL);
  await setLanguage(page, "de");
  assert.deepEqual(statuses, [404, 404, 404, 200]);
  await closePages(page);
  ignoreUpgradeFaults();
});

check("a page stays open through the upgrade, and places afterwards", async () => {
  const { bob } = suite.pages;
  const build = await buildOf(bob);
  const reconnected = bob.waitForEvent("websocket", WAIT);
  await upgrade("edge");
  await reconnected;
  await waitLive(bob);
  await clickTile(bob, 201, 200);
  await waitHistory("bob", ["200,200", "201,200"]);
  assert.equal(await buildOf(bob), build);
  ignoreUpgradeFaults();
});

check("a page that asks for a new feature waits while a dialog is open", async () => {
  const { bob } = suite.pages;
  await bob.evaluate(() => {
    document.getElementById("goto-open").click();
    document.getElementById("menu").showModal();
  });
  await assertStays(bob);
  assert.equal(await bob.locator("#goto").count(), 0, "the feature of another build has run");
  await bob.keyboard.press("Escape");
  await waitLoads(bob, 2);
  await closePages(bob);
  ignoreUpgradeFaults();
});

check("a page that asks for a new feature reloads, and keeps its place and its queued tile", async () => {
  const { ann } = suite.pages;
  await waitLive(ann);
  await ann.click("#groups-open");
  await shot(ann, "upgrade-feature-is-missing");
  await waitLoads(ann, 2);
  assert.equal(await buildOf(ann), await buildAt(EDGE_URL));
  await waitAddress(ann, /^#300,200,12$/);
  await waitText(ann, "#timer-text", "Places in");
  assert.doesNotMatch(await text(ann, "#toasts"), /The page closed/);
  await shot(ann, "upgrade-release-reloaded");
  await fromMenu(ann, "#goto-open");
  await ann.waitForSelector("#goto", WAIT);
  await settings({ cooldown_ms: 0 });
  await waitHistory("ann", ["100,100", "101,100"]);
  ignoreUpgradeFaults();
});
