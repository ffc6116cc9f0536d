// The history view: seeking, playback, and returning to the live board. Run by page_test.go.

import assert from "node:assert/strict";
import { closePages, entry, lookAt, openWithRole, press, tab, waitVisible } from "./desk.mjs";
import {
  adminApi, assertAccessible, assertNoOverlap, BLUE, check, DESKTOP, faults, followLink, goTo, ignoreFaults, open, PHONE, pixel, placeAs, RED, settings, shot,
  suite, text, until, WAIT, waitIdle, waitLive, waitPixel, WHITE, zoomOf,
} from "./harness.mjs";
import { fromMenu, openPast, pixelArt } from "./panels.mjs";

const GREEN = "2,190,1";
const MIDDLE = { x: 640, y: 400 };

/** Waits until a whole second has passed on the clock, because past boards exist only for whole seconds. */
const nextSecond = async (page) => {
  const from = Math.floor(Date.now() / 1000);
  await page.waitForFunction((s) => Math.floor(Date.now() / 1000) > s + 1, from, WAIT);
};

const shown = (page, stop) => page.waitForFunction((s) => {
  const slider = document.getElementById("history-at");
  return document.getElementById("history").dataset.shown && Number(slider.value) === (s === "last" ? Number(slider.max) : s);
}, stop, WAIT);

check("the history seeks and plays while the live board keeps updating", async () => {
  let busy = 0;
  const page = await open(DESKTOP, "history", (p) =>
    p.route(/\/past\/[0-9a-f]+\/board/, (route) => {
      if (busy-- > 0) return route.fulfill({ status: 503, contentType: "application/problem+json", body: JSON.stringify({ title: "busy", code: "busy", retry_after_ms: 300 }) });
      return route.continue();
    }),
  );
  suite.pages.history = page;
  await placeAs("first", 300, 300, 5);
  await nextSecond(page);
  await placeAs("second", 300, 300, 13);
  await nextSecond(page);
  await goTo(page, 300, 300);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, BLUE);
  await page.click('label[title="red"]');
  await openPast(page);
  await page.click("#history-spot");
  await shown(page, "last");
  await waitPixel(page, MIDDLE.x, MIDDLE.y, BLUE);
  assert.equal(await page.locator("#palette:visible, .row button:visible").count(), 0, "there is nothing to place on");
  await assertAccessible(page, "the past");
  await page.keyboard.press("Home"); // the slider has the focus
  await shown(page, 0);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, WHITE);
  await page.keyboard.press("ArrowRight");
  await shown(page, 1);
  await waitIdle(page);
  await shot(page, "desktop-past");
  await page.evaluate(() => (window.pending_.length = 0));
  await page.mouse.click(600, 330);
  await placeAs("third", 300, 300, 10);
  await page.$eval("#history-play", (play) => {
    // Playback lasts less than a second, so record the labels.
    window.labels_ = [];
    new MutationObserver(() => window.labels_.push(play.getAttribute("aria-label"))).observe(play, { attributeFilter: ["aria-label"] });
  });
  await page.click("#history-play");
  await page.waitForFunction(() => window.labels_.includes("Pause"), null, WAIT);
  await shown(page, "last");
  await page.waitForFunction(() => document.getElementById("history-play").getAttribute("aria-label") === "Play", null, WAIT);
  await page.mouse.move(900, 600);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, BLUE);
  busy = 1;
  await page.focus("#history-at");
  await page.keyboard.press("Home");
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("ArrowRight");
  await shown(page, 2);
  assert.deepEqual(await page.evaluate(() => window.pending_.filter((n) => n !== "0")), [], "nothing was placed in the past");
  await page.click("#history-live");
  await waitPixel(page, MIDDLE.x, MIDDLE.y, GREEN);
  assert.ok(await page.locator("#palette").isVisible());
  assert.equal(await text(page, "#status-text"), "Live");
  await page.context().close();
  delete suite.pages.history;
  const busyAnswer = faults.findIndex((fault) => /503/.test(fault)); // the browser logs it, unless the page has cancelled that request
  if (busyAnswer >= 0) faults.splice(busyAnswer, 1);
});

check("while a past board loads, the last picture stays and a note says so", async () => {
  const requests = []; // that wait for the test's answer
  let hold = false;
  const page = await open(DESKTOP, "", (p) =>
    p.route(/\/past\/[0-9a-f]+\/board/, (route) => (hold ? void requests.push(route) : route.continue())),
  );
  suite.pages.note = page;
  const nextRequest = async () => {
    await until(() => requests.length > 0, "the page asks for a past board");
    return requests.shift();
  };
  const waitNote = (note) =>
    page.waitForFunction((want) => document.getElementById("history-note").innerText === want, note, WAIT);
  await goTo(page, 300, 300);
  await openPast(page);
  await page.click("#history-spot");
  await shown(page, "last");
  await page.press("#history-at", "Home");
  await shown(page, 0);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, WHITE);
  assert.equal(await text(page, "#history-note"), "");

  hold = true;
  const refresh = await nextRequest(); // the page fetches the board on screen again every few seconds
  await page.$eval("#history-at", (slider) => slider.dispatchEvent(new Event("input"))); // this updates the bar
  assert.equal(await text(page, "#history-note"), "", "the picture is the one that was asked for");

  await page.press("#history-at", "ArrowRight"); // to the first stop with a tile
  await waitNote("Loading…");
  assert.ok(await page.locator("#history-note").isVisible());
  await refresh.continue();
  const busy = JSON.stringify({ title: "busy", code: "busy", retry_after_ms: 300 });
  await (await nextRequest()).fulfill({ status: 503, contentType: "application/problem+json", body: busy });
  await waitNote("The server is busy: one moment…");
  const retry = await nextRequest();
  await waitIdle(page);
  assert.equal(await pixel(page, MIDDLE.x, MIDDLE.y), WHITE, "the last picture stays");

  hold = false;
  await retry.continue();
  await shown(page, 1);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, RED);
  assert.equal(await text(page, "#history-note"), "");
  await closePages("note");
  ignoreFaults(/503/);
});

check("the past is not marked as live, and has no templates", async () => {
  const page = (suite.pages.template = await open(DESKTOP, ""));
  await followLink(page, `#320,320,24&template=${encodeURIComponent(await pixelArt(page, "r"))}&tx=320&ty=320`);
  const waitTemplate = (drawn) => until(async () => ((await pixel(page, MIDDLE.x, MIDDLE.y)) !== WHITE) === drawn);
  await page.waitForSelector("#template-bar", WAIT);
  await waitIdle(page);
  await waitTemplate(true);
  await openPast(page);
  await page.click("#history-spot");
  assert.equal(await text(page, "#status-text"), "History");
  await waitTemplate(false);
  await page.click("#history-live");
  await waitTemplate(true);
});

check("a copy of the past finds the tile that was painted over since", async () => {
  const page = suite.pages.template;
  await goTo(page, 300, 300);
  await openPast(page);
  await page.click("#history-spot");
  await shown(page, "last");
  await page.press("#history-at", "Home");
  await shown(page, 0);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, WHITE);
  await fromMenu(page, "#template-open");
  for (const button of ["#template-mark", "#template-marked"]) await page.click(button);
  await page.waitForSelector('#template-bar[data-at="300,300"]', WAIT);
});

check("the history zooms out to all drawings, and returns to the close-up unless the player has moved", async () => {
  const page = suite.pages.template;
  await goTo(page, 300, 300);
  await openPast(page);
  await until(async () => (await zoomOf(page)) < 12);
  await page.click("#history-live");
  await until(async () => (await zoomOf(page)) === 24);
  await openPast(page);
  await goTo(page, 100, 100, 12);
  assert.ok(await page.isHidden("#history-spot"));
  await page.click("#history-live");
  await waitIdle(page);
  assert.equal(await zoomOf(page), 12);
  await closePages("template");
});

check("the past on a phone, by touch alone", async () => {
  const page = await open(PHONE, "");
  suite.pages.phone = page;
  await page.locator("#menu-open").tap();
  await page.locator("#history-open").tap();
  await shown(page, "last");
  assert.ok(await page.isHidden("#history-spot"), "the player came from the whole board");
  const box = await page.locator("#history-at").boundingBox();
  assert.ok(box.width > 300 && box.height >= 44, `the slider is ${box.width}x${box.height}`);
  await page.touchscreen.tap(box.x + 10, box.y + box.height / 2);
  await shown(page, 0);
  await waitIdle(page);
  for (const width of [360, 412]) {
    await page.setViewportSize({ width, height: 915 });
    await page.waitForFunction((w) => innerWidth === w, width, WAIT);
    await assertNoOverlap(page, `the past, ${width} px wide`);
    await shot(page, `phone-past-${width}`);
  }
  assert.equal(await pixel(page, 206, 300), WHITE);
  await page.locator("#history-live").tap();
  await page.waitForSelector("#history", { state: "hidden", ...WAIT });
  await waitLive(page);
  await page.context().close();
  delete suite.pages.phone;
});

check("a large board has a past from near and far, a heat map, a film and an exact preview", async () => {
  await settings({ width: 3000, height: 2000, cooldown_ms: 0 });
  const page = (suite.pages.large = await openWithRole(DESKTOP, "Mo", "moderator"));
  await press(page, "Hide the desk");
  const picture = (await pixelArt(page, "b")).split(",")[1];
  await adminApi("stamp", "POST", { picture, x: 2200, y: 1200, width: 100, dry_run: false });
  await until(async () => (await adminApi("jobs", "GET"))[0].done);
  for (const [x, y] of [[5, 5], [2250, 1250]]) await placeAs("troll", x, y, 5);
  const paintedMs = Date.now();
  await placeAs("troll", 2995, 1995, 5);

  const spot = (await lookAt(page, 1500, 1000, 0.5))(2255, 1255);
  await page.keyboard.press("h");
  await until(async () => /^\d{3},\d\d?,/.test(await pixel(page, spot.x, spot.y)), "the troll's tile glows red");
  await shot(page, "desktop-large-heat");
  await page.keyboard.press("h");

  await openPast(page, paintedMs);
  await lookAt(page, 1500, 1000, 0.5); // an earlier, smaller board may have moved the view
  await waitPixel(page, spot.x + 10, spot.y + 10, BLUE);
  await shot(page, "desktop-large-past-far");
  await lookAt(page, 2250, 1250, 24);
  await waitPixel(page, MIDDLE.x, MIDDLE.y, RED);
  await shot(page, "desktop-large-past-near");
  await page.press("#history-at", "Home"); // the board was smaller then
  await shown(page, 0);
  await page.click("#history-live");

  await lookAt(page, 1500, 1000, 0.5);
  await fromMenu(page, "#share-open");
  await page.check("#share-film");
  await page.waitForSelector("#share-image", WAIT);
  await shot(page, "desktop-large-film");
  await page.keyboard.press("Escape");

  await adminApi("rollback", "POST", { user: "troll", since_ms: 1, dry_run: false });
  await until(async () => (await adminApi("jobs", "GET"))[0].done);
  await page.click("#desk-open");
  await tab(page, "log");
  await press(page, "Undo", entry(page, "troll"));
  await waitVisible(page, "3 tiles will change");
  await shot(page, "desktop-large-preview-far");
  const toScreen = await lookAt(page, 2250, 1250, 24);
  const previewed = (x, y) => page.$eval(".desk-overlay", (c, p) => c.getContext("2d").getImageData(p.x, p.y, 1, 1).data.slice(0, 3).join(), toScreen(x, y));
  await until(async () => (await previewed(2251, 1251)) === BLUE, "the close-up shows single tiles");
  assert.equal(await previewed(2250, 1250), RED);
  await shot(page, "desktop-large-preview-near");
  await closePages("large");
  ignoreFaults(/422|503|400/); // an area beyond the earlier board, a busy node, and a last stop in the future
});
