// The page while the server or the network is down. Run by page_test.go.

import assert from "node:assert/strict";
import {
  check, control, DESKTOP, goTo, ignoreFaults, open, placeAs, RED, shot, suite, text, until, WAIT, waitAsync, waitLive, waitPixel,
} from "./harness.mjs";
import { fromMenu } from "./panels.mjs";
import { waitText } from "./screens.mjs";

/** A time zone where it is not near midnight. After midnight, "board as of" would also show a date. */
const timezoneId = [23, 0].includes(new Date().getUTCHours()) ? "Asia/Tokyo" : "UTC";

check("an offline page shows the board's age, and recovers by itself", async () => {
  const page = await open({ ...DESKTOP, timezoneId }, "");
  suite.pages.away = page;
  suite.serverDown = true;
  await control("stop"); // the browser's offline mode does not close open sockets
  await page.waitForSelector('#status[data-state="waiting"]', WAIT);
  await page.context().setOffline(true);
  await page.waitForFunction(() => /^Offline/.test(document.getElementById("status-text").textContent), null, WAIT);
  assert.match(await text(page, "#status-text"), /^Offline · board as of \d+:\d\d/);
  await shot(page, "desktop-offline");
  await control("start");
  await page.context().setOffline(false);
  await waitLive(page);
  suite.serverDown = false;
  await page.context().close();
});

check("the status follows the network at once", async () => {
  let sockets = 0;
  const page = await open(DESKTOP, "", (p) => p.on("websocket", () => sockets++));
  const waitStatus = (words) => page.waitForFunction((w) => document.getElementById("status-text").textContent.startsWith(w), words, WAIT);
  // The connection is healthy, so no timeout can end it. Only the event can make the page test the network.
  await page.evaluate(() => window.dispatchEvent(new Event("offline")));
  await until(() => sockets === 2);
  await waitLive(page);
  suite.serverDown = true;
  await page.context().setOffline(true);
  await waitStatus("Offline");
  await page.context().setOffline(false);
  await waitStatus("Live");
  suite.serverDown = false;
  await page.context().close();
});

check("a page opened while the server is down shows the saved board, and goes live later", async () => {
  await placeAs("keeper", 600, 600, 5);
  const page = await open({ ...DESKTOP, timezoneId, serviceWorkers: "allow" }, "");
  suite.pages.away = page;
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await goTo(page, 600, 600);
  await waitPixel(page, 640, 400, RED);
  const waitCached = (name) => waitAsync(page, async (n) => (await caches.has(n)) && (await (await caches.open(n)).keys()).length > 0, name);
  await page.evaluate(() => window.dispatchEvent(new PageTransitionEvent("pagehide", { persisted: false })));
  await waitCached("placed-board");
  await waitCached("placed-page");
  suite.serverDown = true;
  await control("stop");
  await page.reload();
  await page.waitForFunction(() => /board as of \d+:\d\d/.test(document.getElementById("status-text").textContent), null, WAIT);
  await waitPixel(page, 640, 400, RED);
  assert.ok(await page.locator("#board.old").count() === 1);
  await page.click('label[title="red"]');
  await page.mouse.click(600, 330);
  await shot(page, "desktop-cold-offline");
  assert.deepEqual(await page.evaluate(() => window.pending_.filter((n) => n !== "0")), [], "a saved board takes no placements");
  // The history fails to load, so later features get another address.
  await Promise.all([waitText(page, "#toasts", "The server cannot be reached."), fromMenu(page, "#history-open")]);
  await fromMenu(page, "#settings-open");
  await page.click("#settings-close");
  await fromMenu(page, "#goto-open");
  await page.click("#goto-close");
  await fromMenu(page, "#share-open");
  const [download] = await Promise.all([page.waitForEvent("download", WAIT), page.click("#save-png")]);
  assert.match(download.suggestedFilename(), /^board-.*\.png$/);
  ignoreFaults(/ERR_FAILED/);
  await control("start");
  await placeAs("later", 600, 600, 13);
  await waitLive(page);
  suite.serverDown = false;
  await waitPixel(page, 640, 400, "0,0,234");
  assert.equal(await page.locator("#board.old").count(), 0);
  await page.context().close();
  delete suite.pages.away;
});
