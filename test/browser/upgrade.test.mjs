// Open pages while their nodes get another build. Run by upgrade_test.go.

import assert from "node:assert/strict";
import { press } from "./desk.mjs";
import {
  adminApi, check, COOLDOWN_MS, goTo, settings, shot, suite, text, until, WAIT, waitAddress, waitAsync, waitLive,
} from "./harness.mjs";
import { fromMenu, setLanguage } from "./panels.mjs";
import { injectScript, workerOf } from "./picture.mjs";
import { waitText } from "./screens.mjs";
import {
  answerFrom, assertStays, buildAt, buildOf, clickTile, closePages, EDGE_URL, ignoreUpgradeFaults, MIDDLE, misroute,
  misrouteStyle, openPlayer, OWNER_URL, placeTile, upgrade, waitHistory, waitLoads,
} from "./upgrade.mjs";

check("a page does not reload after a reconnect to its own build", async () => {
  const page = await openPlayer("");
  const answer = page.waitForResponse(/same-build\.js/, WAIT);
  await page.evaluate(() => window.dispatchEvent(new Event("offline")));
  await page.evaluate((url) => import(url), (await answer).url());
  assert.equal(await page.locator("html[data-other-build]").count(), 0);
  await closePages(page);
});

check("a projector reloads by itself, and a moderator's page once the desk is closed", async () => {
  const projector = await openPlayer("", { url: OWNER_URL });
  await projector.goto(`${OWNER_URL}/?view=stream`);
  await projector.waitForSelector("#stream", WAIT);
  const { link } = await adminApi("moderators", "POST", { name: "mo", role: "moderator", by: "operator", why: "" });
  const mo = await openPlayer("", { url: OWNER_URL }, undefined, new URL(link).hash);
  await mo.waitForSelector("#desk-welcome", WAIT);

  await upgrade("owner");
  await waitLoads(projector, 3);
  await projector.waitForSelector("#stream", WAIT);
  await assertStays(mo);
  await press(mo, "Hide the desk");
  await waitLoads(mo, 2);
  await mo.waitForSelector("#desk-open", { state: "attached", ...WAIT });
  await closePages(projector, mo);
  ignoreUpgradeFaults();
});

check("among nodes of two builds, a page starts and loads its own files", async () => {
  const page = await openPlayer("", { url: OWNER_URL }, misrouteStyle);
  await waitLoads(page, 4);
  await page.mouse.move(...MIDDLE);
  await page.mouse.down(); // keeps the page from reloading
  for (const file of [/settings\/index\.js/, /settings\/style\.css/, /de\.json/]) await misroute(page, file, EDGE_URL);
  await setLanguage(page, "de");
  await closePages(page);
  ignoreUpgradeFaults();
});

check("among nodes of two builds, each reload doubles the pause before the next", async () => {
  const page = await openPlayer("", {}, async (p) => {
    await p.addInitScript(() => {
      Date.now = () => 1.8e12 + Number(sessionStorage.elapsedMs_ ?? 0);
    });
    await p.route(/same-build\.js/, (route) => answerFrom(OWNER_URL, route)); // each reload brings the old build
  });
  const setElapsed = (ms) => page.evaluate((value) => (sessionStorage.elapsedMs_ = value), ms);
  await page.evaluate(() => window.dispatchEvent(new Event("offline")));
  await waitLoads(page, 2);
  await setElapsed(14_999);
  await assertStays(page, 2);
  await setElapsed(15_000);
  await waitLoads(page, 3);
  await setElapsed(44_999);
  await assertStays(page, 3);
  await closePages(page);
});

check("after the upgrade, pages reload unless they are busy", async () => {
  await settings({ saved_turns: 2, cooldown_ms: COOLDOWN_MS });
  const ann = await openPlayer("ann", { serviceWorkers: "allow" });
  await ann.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await placeTile(ann, 100, 100);
  await clickTile(ann, 101, 100);
  await clickTile(ann, 102, 100);
  await waitText(ann, "#timer-text", "2 ");
  await goTo(ann, 300, 200, 12);

  const typist = await openPlayer("typist");
  await fromMenu(typist, "#goto-open");
  await typist.keyboard.type("12");

  const dragger = await openPlayer("dragger");
  await dragger.mouse.move(...MIDDLE);
  await dragger.mouse.down();

  const waiter = await openPlayer("waiter", {}, (p) => injectScript(p, () => {
    const PLACE = 2;
    self.WebSocket = class extends WebSocket {
      send(message) {
        if (!self.dropsPlacements_ || message[0] !== PLACE) super.send(message);
      }
    };
  }));
  await workerOf(waiter).evaluate(() => (self.dropsPlacements_ = true));
  await clickTile(waiter, 200, 200);
  await waiter.waitForSelector('#board[data-pending="1"]', WAIT);

  await upgrade("edge");
  await waitLoads(ann, 2);
  await Promise.all([typist, dragger, waiter].map((page) => assertStays(page)));
  await shot(typist, "upgrade-waits-for-dialog");

  await typist.keyboard.press("Escape");
  await dragger.mouse.up();
  await workerOf(waiter).evaluate(() => (self.dropsPlacements_ = false));
  for (const page of [typist, dragger, waiter]) {
    await waitLoads(page, 2);
    assert.equal(await buildOf(page), await buildAt(EDGE_URL));
  }
  await closePages(typist, dragger, waiter);
  await waitHistory("waiter", ["200,200"]);
  ignoreUpgradeFaults();
});

check("a reloaded page has kept its place and its queue, and places each tile once", async () => {
  const { ann } = suite.pages;
  const build = await buildAt(EDGE_URL);
  assert.equal(await buildOf(ann), build);
  await waitAddress(ann, /^#300,200,12$/);
  await waitText(ann, "#timer-text", "2 ");
  assert.doesNotMatch(await text(ann, "#toasts"), /The page closed/);
  await shot(ann, "upgrade-reloaded");
  await waitAsync(ann, async (hash) => {
    const assets = (await (await caches.open("placed-page")).keys()).filter(({ url }) => url.includes("/assets/"));
    return assets.length > 0 && assets.every(({ url }) => url.includes(hash));
  }, build);

  await settings({ cooldown_ms: 0 });
  await waitHistory("ann", ["100,100", "101,100", "102,100"]);
  await until(() => ann.isHidden("#disarm"));
  await ann.reload(WAIT);
  await waitLive(ann);
  await clickTile(ann, 103, 100);
  await waitHistory("ann", ["100,100", "101,100", "102,100", "103,100"]);
  ignoreUpgradeFaults();
});
