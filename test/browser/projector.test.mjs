// The projector's curtain, its camera during a report, and its names. Run by desk_test.go.

import assert from "node:assert/strict";
import {
  checkDesk, closePages, confirmStep, entry, openWithRole, pollFor, press, section, tab, touch, waitVisible,
} from "./desk.mjs";
import {
  adminApi, api, assertAccessible, check, control, DESKTOP, ignoreFaults, open, paintWork, PHONE, placeAs, RED, sendAs,
  settings, shot, suite, until, waitPixel, WHITE,
} from "./harness.mjs";

const EDGE = { ...DESKTOP, url: process.env.PLACED_EDGE_URL };
/** The middle of the board on the screen. It is red in a close-up of ann's square, and white on the whole board. */
const MIDDLE = [483, 403];
const { pages } = suite;

/** Records whether the board was visible at any time after the page's script had started. */
function watchForFlashes() {
  window.flashed_ = false;
  new MutationObserver(() => {
    if (!("stream" in document.documentElement.dataset)) return;
    window.flashed_ ||= getComputedStyle(document.getElementById("board")).visibility === "visible";
  }).observe(document, { attributes: true, subtree: true });
}

const waitLive = (page) => page.waitForSelector('#stream #status[data-state="live"]', { state: "attached" });

async function openProjector(device, query = "") {
  await pages.projector?.context().close();
  pages.projector = await open(device, "", (page) => page.addInitScript(watchForFlashes));
  await pages.projector.goto(new URL(`/?view=stream${query}`, pages.projector.url()).href);
  await waitLive(pages.projector);
  return pages.projector;
}

async function assertCovered(page) {
  await page.waitForSelector("#stream-curtain");
  await page.waitForSelector("#stream-groups", { state: "hidden" });
  assert.equal(await page.locator("#board:visible, #ending:visible").count(), 0);
}

check("the camera leaves its close-up while a report is open, and during a pause", async () => {
  await paintWork({ x: 804, y: 204 });
  const page = await openProjector(EDGE, "&at=804,204,20"); // this close-up never ends by itself
  await waitPixel(page, ...MIDDLE, RED);
  const { token } = await api("/api/login/bob", { method: "POST" });
  await sendAs(token, "POST", "reports", { x: 804, y: 204, reason: "picture" });
  await waitPixel(page, ...MIDDLE, WHITE);
  const [report] = await adminApi("reports", "GET");
  await adminApi(`reports/${report.id}`, "POST", { state: "dismissed" });
  await waitPixel(page, ...MIDDLE, RED);
  await settings({ frozen: true, paused: true });
  await waitPixel(page, ...MIDDLE, WHITE);
  await settings({ frozen: false, title: "Party" });
  assert.ok(await page.evaluate(() => window.flashed_), "without a curtain, the board is visible");
});

check("the name of an unlisted group stays off the projector, although it leads", async () => {
  for (let x = 0; x < 6; x++) await placeAs("max", x, 0, 5);
  const { token } = await api("/api/login/max", { method: "POST" });
  await sendAs(token, "POST", "groups", { name: "Rude name" });
  await pages.projector.locator("#stream-groups li", { hasText: /^2Night owls/ }).waitFor();
  assert.match(await pages.projector.textContent("#stream-groups ol"), /^1Unlisted group/);
  assert.doesNotMatch(await pages.projector.textContent("#stream"), /Rude name/);
});

check("one tap draws the curtain, and a reload shows no board", async () => {
  pages.host = await openWithRole({ ...PHONE, viewport: { width: 390, height: 664 } }, "host", "host");
  const { host, projector } = pages;
  await waitVisible(projector, "Night owls", "#stream");
  await press(host, "Curtain");
  await assertCovered(projector);
  await waitVisible(host, "A curtain hides the board");
  assert.ok(await host.isVisible("#board"), "other pages keep their board");
  await checkDesk(host, "curtain");
  await projector.reload();
  await waitLive(projector);
  await assertCovered(projector);
  assert.equal(await projector.evaluate(() => window.flashed_), false);
  await assertAccessible(projector, "curtain");
  await shot(projector, "projector-curtain");
});

check("a phone keeps Curtain within reach while the desk shows a report's pictures", async () => {
  const { host, projector } = pages;
  await settings({ curtain: false });
  await projector.waitForSelector("#board");
  const { token } = await api("/api/login/ann", { method: "POST" });
  await sendAs(token, "POST", "reports", { x: 2, y: 0, reason: "picture" });
  await tab(host, "reports");
  await pollFor(host, entry(host, "(2, 0)"));
  await press(host, "Check…", entry(host, "(2, 0)"));
  const pictures = host.locator("#desk canvas").first();
  await pictures.waitFor();
  await checkDesk(host, "curtain-in-report");
  await press(host, "Curtain");
  await assertCovered(projector);
  assert.ok(await pictures.isVisible(), "the report stays open");
  await host.locator(".desk-curtain").press("Escape"); // leaves the report
});

check("a projector that polls obeys both switches, also in the ending", async () => {
  const { host } = pages;
  await settings({ polling: true });
  await until(async () => (await (await fetch(`${EDGE.url}/api/v1/config`)).json()).poll);
  const page = await openProjector(EDGE);
  await assertCovered(page);
  assert.equal(await page.evaluate(() => window.flashed_), false);
  await touch(host, host.locator(".desk-curtain"));
  await confirmStep(host);
  await page.waitForSelector("#board");
  await waitVisible(page, "Night owls", "#stream");

  await tab(host, "people");
  await section(host, "Projector");
  await host.getByLabel("Show the names").uncheck();
  await press(host, "Save");
  await page.waitForSelector("#stream-groups", { state: "hidden" });
  await closePages("host");
  await settings({ frozen: true });
  await page.waitForSelector("#ending-totals dd");
  assert.doesNotMatch(await page.innerText("body"), /\bann\b|Night owls/);
  await settings({ projector_names_off: false });
  await waitVisible(page, "ann", "#ending-podium");
  assert.deepEqual(await page.locator("#ending-groups strong").allTextContents(), ["Night owls"]);
  await settings({ curtain: true });
  await assertCovered(page);
});

check("the curtain outlasts a crash", async () => {
  await closePages("projector");
  await control("kill");
  await control("start");
  const page = await openProjector(DESKTOP);
  await page.waitForSelector("#ending", { state: "attached" });
  await assertCovered(page);
  assert.equal(await page.evaluate(() => window.flashed_), false);
  ignoreFaults(/404|503/); // the node may not have its first second of the live feed, or its rankings, yet
});
