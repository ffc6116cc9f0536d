// Sharing a spot, link previews, the stream view, and the offers of notifications and installing. Headless Chromium has no
// share sheet, permission prompt or install prompt, so the tests record the page's calls to them.

import assert from "node:assert/strict";
import { waitConfig } from "./account.mjs";
import {
  adminApi, assertNoOverlap, BLUE, check, followLink, open, placeAs, RED, settings, suite, WAIT, waitLive, waitPixel,
  waitReady, WHITE, WIFI,
} from "./harness.mjs";
import { assertFits, checkPanelOnEveryScreen, CLIPBOARD, fromMenu, inEveryLanguage, TOUCH, waitExactText } from "./panels.mjs";
import { darkenEverySite, shownRow } from "./picture.mjs";

const { PLACED_URL, PLACED_ARTIFACTS } = process.env;
const HEART = [".rr.rr.", "rrrrrrr", "rrrrrrr", ".rrrrr.", "..rrr..", "...r..."];
let page;

async function visit(address, device = TOUCH) {
  page = suite.pages.page ??= await open({ ...device, ...CLIPBOARD }, "", (p) => p.addInitScript(() => {
    navigator.canShare = () => true;
    navigator.share = async (data) => void (window.shared_ = data);
    window.Notification = { permission: "default", requestPermission: async () => "granted" };
  }));
  await page.setViewportSize(TOUCH.viewport);
  await page.goto(`${PLACED_URL}/${address}`, WAIT);
  await waitLive(page);
}

/** Decodes a picture, by default the shared one. Returns its duration, and the colours near the middle and in the last corner of each frame. */
const decode = (url) => page.evaluate(async (from) => {
  const blob = from ? await (await fetch(from)).blob() : window.shared_.files[0];
  const decoder = new ImageDecoder({ data: await blob.arrayBuffer(), type: blob.type });
  await decoder.tracks.ready;
  const ctx = new OffscreenCanvas(1, 1).getContext("2d");
  const result = { ms: 0, colours: [], corners: [] };
  for (let frameIndex = 0; frameIndex < decoder.tracks.selectedTrack.frameCount; frameIndex++) {
    const { image } = await decoder.decode({ frameIndex });
    ctx.drawImage(image, -(image.displayWidth >> 1), -(image.displayHeight >> 1));
    result.colours.push(ctx.getImageData(0, 0, 1, 1).data.slice(0, 3).join());
    ctx.drawImage(image, 1 - image.displayWidth, 1 - image.displayHeight);
    result.corners.push(ctx.getImageData(0, 0, 1, 1).data.slice(0, 3).join());
    result.ms += image.duration / 1000;
    image.close();
  }
  return result;
}, url);

/** Taps Share, and waits until the page has shared a file with this extension. A tap can return before its click event. */
async function share(extension) {
  await page.tap("#share-send");
  await page.waitForFunction((e) => window.shared_?.files?.[0].name.endsWith(e), extension, WAIT);
}

/** Saves the projector's QR code under the link that it must hold. TestSharingInChromium scans it. */
async function saveCode(page, link) {
  // The status and the number of people lie above the code, and move it when they change.
  await page.waitForSelector('#status[data-state="live"]', { state: "attached", ...WAIT });
  await page.waitForSelector("#online", WAIT);
  await page.locator("#stream-qr canvas").screenshot({ path: `${PLACED_ARTIFACTS}/qr-${encodeURIComponent(link)}.png` });
}

check("the stream view has no controls, follows the action, and invites people in", async () => {
  const page = await open({ ...TOUCH, ...WIFI, viewport: { width: 1280, height: 800 } }, "", darkenEverySite); // large enough for a grid
  await page.goto(`${WIFI.url}/?view=stream`, WAIT);
  await waitExactText(page, "#stream-clock", /\d:\d\d/);
  await waitExactText(page, "#online-text", /^\d$/);
  await page.keyboard.press("m");
  assert.equal(await page.locator(":is(button, input, dialog):visible").count(), 0);
  await placeAs("star", 805, 205, 13);
  await waitPixel(page, 480 + 3, 400 + 3, BLUE);
  const row = await page.evaluate(() => window.colours_(Array.from({ length: 50 }, (_, i) => [340 + i, 400 + 3])));
  assert.deepEqual([...new Set(row)], [WHITE], "the stream has no grid");
  await waitExactText(page, "#stream strong", new URL(WIFI.url).host);
  assert.equal(page.url(), `${WIFI.url}/?view=stream`, "a reload must keep following the action");

  const { code } = await adminApi("room", "POST", { on: true });
  await page.reload(WAIT);
  await waitExactText(page, "#stream-join span", "Ask the host for the room code.");
  await saveCode(page, `${WIFI.url}/`);
  const codeRow = (await shownRow(page, "#stream-qr canvas")).slice(2, -2); // the box may begin between two pixels
  assert.deepEqual([...new Set(codeRow)], [WHITE, "0,0,0"], "the code is black on white");
  await page.context().clearCookies(); // a projector needs no sign-in
  await followLink(page, `#code=${code}`);
  await page.reload(WAIT);
  await waitExactText(page, "#stream strong", code);
  await saveCode(page, `${WIFI.url}/#room=${code.replace("-", "")}`);
  await adminApi("room", "POST", { on: false });

  await settings({}, { plan_add: [{ at_ms: Date.now() + 9_000_000, patch: { frozen: true } }] });
  await waitExactText(page, "#stream-left", /^2:[23]\d:\d\d$/);
  await checkPanelOnEveryScreen(page, "#stream");
  await inEveryLanguage(page, () => assertFits(page, "#stream"));
  await settings({}, { plan_remove: (await adminApi("settings", "GET")).plan.map((step) => step.id) });
  await page.keyboard.down("Escape");
  await waitReady(page);
  await page.context().close();
});

check("a spot is shared as a picture, a ten-second film, and a link with a preview", async () => {
  for (const [y, row] of HEART.entries()) {
    await Promise.all([...row].map((tile, x) => tile === "r" && placeAs(`painter${x}`, 297 + x, 398 + y, 5)));
  }
  await visit("?at=300,400,24");
  await waitPixel(page, 195, 422, RED);
  assert.deepEqual((await decode(await page.getAttribute('meta[property="og:image"]', "content"))).colours, [RED]);
  await fromMenu(page, "#share-open");
  await share(".png");
  assert.deepEqual((await decode()).colours, [RED]);
  assert.deepEqual(await page.evaluate(() => Object.keys(window.shared_)), ["files"], "some apps drop a file that comes with text");
  await page.tap("#share-link");
  await page.waitForFunction((link) => window.shared_.url === link, `${PLACED_URL}/?at=300,400,24`, WAIT);
  await checkPanelOnEveryScreen(page, "#share");

  await page.press("#share-picture", "ArrowRight");
  await share(".gif");
  const { ms, colours, corners } = await decode();
  assert.deepEqual([ms, colours[0], colours[1], colours.at(-1)], [10_000, RED, WHITE, RED]);
  assert.deepEqual([...new Set(corners)], ["20,25,30"], "every frame has the dark band with the caption");
  const [download] = await Promise.all([page.waitForEvent("download", WAIT), page.click("#share-save")]);
  assert.equal(download.suggestedFilename(), "placed-300-400.gif");
  await page.click("#share-copy");
  await waitExactText(page, ".toast", /copied/);

  await page.evaluate(() => (location.hash = "#50,50,24"));
  await inEveryLanguage(page, async () => {
    await page.keyboard.press("Escape");
    await page.waitForSelector("#share", { state: "detached", ...WAIT });
    await page.dispatchEvent("#share-open", "click");
    await page.waitForFunction(() => document.getElementById("share-image")?.naturalWidth > 0, null, WAIT);
    await assertFits(page, "#share");
  });
  await page.check("#share-film");
  await waitExactText(page, "#share-note", /Nothing has changed here/);
});

check("a name is offered after three tiles, installing after the next, and notifications before a long wait, but not on a phone", async () => {
  await visit("?at=600,600,24");
  await waitConfig(page);
  await page.evaluate(() => window.dispatchEvent(Object.assign(new Event("beforeinstallprompt"), { prompt: () => (window.prompted_ = true) })));
  await page.keyboard.press("6");
  const place = async (i) => {
    assert.ok(await page.isHidden("#offer"), `an offer before the tile at ${600 + i}`);
    await waitReady(page);
    await page.mouse.click(195 + 24 * i, 422);
    await waitExactText(page, "#spoken", `Placed red at ${600 + i}, 600.`);
  };
  for (const i of [0, 1, 2]) await place(i);
  await waitExactText(page, "#offer span", /Choose a name/);
  await page.tap("#offer-close");
  await place(-1);
  await waitExactText(page, "#offer span", /Install/);
  await page.tap("#offer-accept");
  await page.waitForSelector("#offer", { state: "detached", ...WAIT });
  assert.ok(await page.evaluate(() => window.prompted_));
  await place(3);

  await settings({ cooldown_ms: 300_000 });
  await page.context().clearCookies();
  await visit("?at=600,600,24");
  await page.keyboard.press("6");
  await place(4);
  assert.equal(await page.evaluate(() => localStorage.getItem("placed.offered.notify")), null, "a phone would suspend the page");
  await page.context().close();
  delete suite.pages.page;
  await visit("?at=600,600,24", { viewport: TOUCH.viewport });
  await page.keyboard.press("6");
  await place(5);
  await waitExactText(page, "#offer span", /notification/);
  await page.focus("#offer-accept");
  await checkPanelOnEveryScreen(page, "#offer", () => assertNoOverlap(page, "an offer"));
  await inEveryLanguage(page, () => assertFits(page, "#offer"));
  await page.press("#offer-accept", "Enter");
  await fromMenu(page, "#settings-open");
  assert.ok(await page.isChecked("#tell-notify"));
});
