// A host ends an event on the desk, and its page works as plain files.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { pathToFileURL } from "node:url";
import { checkDesk, closePages, coloursOf, confirmStep, openWithRole, press, section, tab, waitVisible } from "./desk.mjs";
import {
  adminApi, api, assertAccessible, check, faults, ignoreFaults, open, paintWork, PHONE, placeAs, RED, sendAs, settings, shot,
  suite, until, WAIT, WHITE,
} from "./harness.mjs";
import { fromMenu } from "./panels.mjs";
import { quickTap } from "./screens.mjs";

const SPOT = { x: 3, y: 4, width: 1, height: 1 };
const TITLE = "<b>Spring</b> & friends";
let host, ann, page, group;

/** Presses the desk's button for the picture, and checks that the file shows the first event: 40 x 30 tiles, enlarged. */
async function assertFirstPicture(button) {
  const [download] = await Promise.all([host.waitForEvent("download"), button.tap()]);
  assert.deepEqual([download.suggestedFilename(), ...(await sizeOf(download))], ["event-1.png", 2000, 1500]);
}

/** Returns the width and the height of a downloaded PNG. */
async function sizeOf(download) {
  const png = await buffer(await download.createReadStream());
  return [png.readUInt32BE(16), png.readUInt32BE(20)];
}

/** Waits until a page's ending shows an image of this size. */
const waitImage = (guest, size) => guest.waitForFunction((want) => {
  const image = document.getElementById("ending-image");
  return `${image?.naturalWidth}x${image?.naturalHeight}` === want;
}, size, WAIT);

/** Offers the desk a picture to stamp. */
async function chooseStamp() {
  await tab(host, "event");
  await section(host, "Stamp a picture");
  const file = { name: "logo.png", mimeType: "image/png", buffer: await host.screenshot() };
  await host.locator("#desk [type=file]").setInputFiles(file);
}

check("the host ends the painting", async () => {
  await adminApi("settings", "PUT", { base: (await adminApi("settings", "GET")).version, patch: { width: 40, height: 30, title: TITLE } });
  group = await paintWork(SPOT);
  const { token } = await api("/api/login/bob", { method: "POST" });
  await sendAs(token, "POST", "reports", { x: SPOT.x, y: SPOT.y, reason: "picture" });
  ann = suite.pages.ann = await open(PHONE, "ann");
  host = await openWithRole({ ...PHONE, url: process.env.PLACED_EDGE_URL }, "Hedy", "host");
  await tab(host, "event");
  await section(host, "Next event");
  await press(host, "Start the next event…");
  await waitVisible(host, "The podium, the rankings and the players’ souvenirs will be gone");
  await press(host, "Cancel");
  await section(host, "Rankings");
  await host.getByLabel("Show rankings").uncheck();
  await press(host, "Save");
  await until(async () => (await adminApi("settings", "GET")).rankings_off, "the rankings to be off");
  await tab(host, "overview"); // the desk opens there
  await press(host, "End painting");
  await confirmStep(host);
  await waitVisible(host, "Painting has ended");
  const [film] = await Promise.all([host.waitForEvent("download"), press(host, "Film (GIF)")]);
  assert.match(film.suggestedFilename(), /\.gif$/);
  assert.match(await host.getByRole("link", { name: "Atlas" }).getAttribute("href"), /\/archive\/1\/$/);
  await checkDesk(host, "after-closing");
  ignoreFaults(/503/); // the node was still making the files
});

check("a title and a size for the next event change neither the ending nor the downloads", async () => {
  await settings({ title: "Autumn", width: 80, height: 30 });
  await ann.reload(); // the page forgets the settings of the closing
  await waitImage(ann, "1200x964"); // the page draws 40 x 30 tiles, and a caption
  assert.ok((await ann.textContent("#ending-thanks")).startsWith(TITLE));
  await settings({ width: 3, height: 3 }); // no painted tile is left on the board
  await waitImage(ann, "2000x1500"); // the atlas's picture
  assert.ok((await ann.textContent("#ending-thanks")).startsWith(TITLE));
  await ann.check("#ending-souvenir");
  await waitImage(ann, "1080x1350");
  assert.match(await ann.getAttribute("#ending-image", "alt"), /Still standing: 4\. /);
  await shot(ann, "souvenir-of-smaller-board");
  ignoreFaults(/503/);
});

check("nor do they change what players share", async () => {
  await settings({ width: 80, height: 30 });
  await ann.keyboard.press("Escape");
  await ann.evaluate(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    window.captions = [];
    CanvasRenderingContext2D.prototype.fillText = function (text, ...rest) {
      window.captions.push(text);
      fillText.call(this, text, ...rest);
    };
  });
  await fromMenu(ann, "#share-open");
  await ann.waitForSelector("#share-image[src]");
  assert.ok((await ann.evaluate(() => window.captions)).includes(TITLE));
  await shot(ann, "share-after-closing");
  const [download] = await Promise.all([ann.waitForEvent("download"), ann.tap("#save-png")]);
  assert.deepEqual(await sizeOf(download), [2000, 1500]);
  await closePages("ann");
  await assertFirstPicture(host.getByRole("button", { name: "Picture (PNG)" }));
  await settings({ width: 40, height: 30 });
  ignoreFaults(/503/);
});

check("the desk puts no stamp on the final picture", async () => {
  await chooseStamp();
  await waitVisible(host, "this picture is final. Start the next event");
  await checkDesk(host, "stamp-after-closing");
});

check("the host starts the next event", async () => {
  await tab(host, "event");
  await section(host, "Next event");
  await press(host, "Start…");
  await waitVisible(host, "Open reports: 1. Handle them first");
  assert.doesNotMatch(await host.innerText("#desk"), /podium/, "the rankings are off");
  await checkDesk(host, "end-event");
  await confirmStep(host);
  await waitVisible(host, "The board is empty and closed");
  await until(async () => (await coloursOf(SPOT))[0] === 0, "the tile to be cleared");
  await waitVisible(host, TITLE, "#desk li");
  await host.getByRole("heading", { name: "After the event" }).waitFor({ state: "hidden" });
  await checkDesk(host, "finished-events");
  assert.equal(await host.getByRole("heading", { name: "After the event" }).count(), 0, "the list has come back");
  const [download] = await Promise.all([host.waitForEvent("download"), press(host, "Download")]);
  assert.equal(await download.failure(), null);
  ignoreFaults(/503/); // the node was still making the files
});

check("until the next event opens, it cannot end, and the picture is that of the finished one", async () => {
  await press(host, "Start the next event…");
  await waitVisible(host, "nobody has painted yet. The board stays closed until you press “Open now”");
  await press(host, "Set-up guide");
  for (const step of [2, 3]) {
    await press(host, "Next");
    await waitVisible(host, `step ${step} of`);
  }
  await waitVisible(host, "until you press “Open now”", "#setup");
  await checkDesk(host, "guide-of-next-event");
  await press(host, "Skip the guide");
  await section(host, "Downloads");
  await assertFirstPicture(host.getByRole("button", { name: "Picture (PNG)" }));
  await chooseStamp();
  await waitVisible(host, "Position the picture");
  await press(host, "Cancel");
  await section(host, "Next event");
});

check("a latecomer gets the ending of the finished event, and the menu leads to the list of events", async () => {
  const guest = await open(PHONE, "");
  await guest.waitForFunction(() => document.getElementById("ending-image")?.naturalWidth > 0);
  assert.ok((await guest.textContent("#ending-thanks")).startsWith(TITLE));
  assert.match(await guest.getAttribute("#ending-atlas", "href"), /\/archive\/1\/$/);
  await guest.keyboard.press("Escape");
  await guest.tap("#menu-open");
  const [list] = await Promise.all([guest.context().waitForEvent("page"), guest.tap("#archive-open")]);
  assert.equal(await list.getByRole("link", { name: TITLE }).getAttribute("href"), "1/");
  await list.getByText(/^[A-Z][a-z]+ \d+, \d{4}$/).waitFor(); // the script has written the date
  await shot(list, "earlier-events");
  await assertAccessible(list, "earlier events");
  await guest.context().close();
});

/** Waits until the atlas shows a colour in its middle. */
const waitMiddle = (atlas, colour, selector = "#stage canvas") => atlas.waitForFunction(([want, where]) => {
  const canvas = document.querySelector(where);
  return canvas.getContext("2d").getImageData(canvas.width / 2, canvas.height / 2, 1, 1).data.slice(0, 3).join() === want;
}, [colour, selector]);

check("the finished event is an atlas, in which a work has a link", async () => {
  [page] = await Promise.all([host.context().waitForEvent("page"), host.locator("#desk li a").tap()]);
  page.on("pageerror", (e) => faults.push(String(e)));
  await page.getByRole("heading", { name: TITLE, exact: true }).waitFor();
  await waitMiddle(page, WHITE);
  await page.getByRole("link", { name: "Night owls" }).scrollIntoViewIfNeeded();
  await waitMiddle(page, RED, "li canvas");
  await page.getByRole("link", { name: "Night owls" }).tap();
  await waitMiddle(page, RED);
  await page.getByRole("group", { name: "Night owls" }).waitFor();
  assert.match(await page.innerText("#counts"), /^Tiles:\s4 · Painters:\s1$/);
  await shot(page, "finished-event");
  await assertAccessible(page, "finished event");

  let release;
  const released = new Promise((resolve) => (release = resolve));
  await page.route("**/board.png", (route) => released.then(() => route.continue()));
  await page.reload({ waitUntil: "domcontentloaded" });
  await waitMiddle(page, RED); // the preview
  release();
  await page.waitForSelector('canvas[aria-busy="false"]');
  await waitMiddle(page, RED);
  await page.press("#frame", "Home");
  await waitMiddle(page, WHITE);
  await page.tap("#play");
  await page.locator('#atlas:has(#play[aria-pressed="false"]) canvas[aria-busy="false"]').waitFor();
  await waitMiddle(page, RED);
  await page.tap("#close");
  await page.click("#stage canvas");
  await page.waitForURL(new RegExp(`#${group}-square$`));
  await page.keyboard.press("0");
  await waitMiddle(page, WHITE);
});

check("a double tap zooms the atlas", async () => {
  const { x, y, width, height } = await page.locator("#stage canvas").boundingBox();
  const waitLeftEdge = (alpha) => page.waitForFunction((want) => {
    const canvas = document.querySelector("canvas");
    return canvas.getContext("2d").getImageData(0, canvas.height / 2, 1, 1).data[3] === want;
  }, alpha);
  await waitLeftEdge(0); // the whole board leaves a margin
  await quickTap(page, x + width / 2, y + height / 2, 2);
  await waitLeftEdge(255);
});

check("a work's name stays off its neighbours", async () => {
  const written = await page.evaluate(() => {
    const middles = {};
    const context = { measureText: () => ({ width: 40 }), fillRect() {}, fillText: (name, _, y) => (middles[name] = y) };
    const stack = [["top", 100, 100], ["large", 200, 100], ["small", 300, 10], ["bottom", 310, 90]];
    const outlines = stack.map(([name, y, height]) => ({ name, x: 100, y, width: 100, height }));
    window.drawNames(context, outlines, { x: 0, y: 0, width: 500, height: 500 });
    return middles;
  });
  assert.deepEqual(written, { top: 88, large: 211, bottom: 414 });
});

check("a copy of that page works without the node, in the visitor's language", async () => {
  const folder = mkdtempSync(join(tmpdir(), "event-"));
  for (const file of ["index.html", "style.css", "texts.js", "viewer.js", "thumbnails.js", "page.js", "board.png", "frame-0.png"]) {
    writeFileSync(join(folder, file), Buffer.from(await (await fetch(new URL(file, page.url()))).arrayBuffer()));
  }
  const context = await page.context().browser().newContext({ locale: "pl-PL" });
  context.setDefaultTimeout(WAIT.timeout);
  const copy = await context.newPage();
  await copy.goto(`${pathToFileURL(join(folder, "index.html"))}#${group}-square`);
  assert.match(await copy.locator("dl").innerText(), /Postawione pola\s+5\s+Gracze\s+1/);
  await copy.getByRole("group", { name: "Night owls" }).waitFor();
  await copy.getByRole("slider", { name: "Czas" }).press("Home");
  await copy.locator('canvas[aria-busy="false"]').waitFor();
  assert.ok(await copy.isHidden("#missing"));
  await context.close();
  rmSync(folder, { recursive: true });
});

/** Waits until a canvas of the desk has a colour, or no longer has it. */
const waitColour = (selector, colour, present = true) => host.waitForFunction(([where, want, isWanted]) => {
  const canvas = document.querySelector(where);
  const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
  const [r, g, b] = want.split(",").map(Number);
  return data.some((red, i) => i % 4 === 0 && red === r && data[i + 1] === g && data[i + 2] === b) === isWanted;
}, [selector, colour, present], { ...WAIT, polling: 200 });
const waitOverlay = (colour, present) => waitColour(".desk-overlay", colour, present);

check("the host renames, hides and cleans the finished event, although the board is smaller now", async () => {
  const totals = () => fetch(new URL("totals.json", page.url()));
  const manage = async (label) => {
    await press(host, "Manage…");
    await press(host, label);
  };
  await adminApi("settings", "PUT", { base: (await adminApi("settings", "GET")).version, patch: { width: 3, height: 3 } });
  await host.bringToFront();
  await manage("Rename…");
  await host.locator(".desk-step").getByLabel("Title").fill("Spring");
  await confirmStep(host);
  await manage("Hide…");
  await confirmStep(host);
  await waitVisible(host, "Hidden", "#desk li");
  await until(async () => (await totals()).status === 404, "the page to be hidden");
  const visitor = await page.context().browser().newPage({ ...PHONE, locale: "de" });
  await visitor.goto(page.url(), WAIT);
  await visitor.getByText("Diese Veranstaltung hat keinen öffentlichen Atlas.").waitFor(WAIT);
  await shot(visitor, "hidden-event");
  await assertAccessible(visitor, "hidden event");
  assert.equal(await visitor.getByRole("link").evaluate((link) => link.pathname), "/");
  await visitor.close();

  await manage("Remove something…");
  for (const [name, value] of Object.entries({ X: SPOT.x, Y: SPOT.y, Width: 2, Height: 2 })) {
    await host.locator(".desk-rect").getByLabel(name, { exact: true }).fill(String(value));
  }
  await checkDesk(host, "clean-event");
  await confirmStep(host);
  await waitVisible(host, "Tiles visible: 4 of 5", "#desk li");
  assert.doesNotMatch(await host.innerText("#desk"), /1970/);
  await waitOverlay(RED);
  await checkDesk(host, "clean-event-painters");
  await host.locator("#desk li").getByRole("checkbox").check();
  await press(host, "Roll back (1)…");
  await waitVisible(host, "Placements affected in their atlases: 5.");
  await waitOverlay(RED);
  await checkDesk(host, "clean-event-preview");
  await press(host, "Cancel");
  await host.locator("#desk li").getByRole("checkbox").uncheck();
  await press(host, "Roll back everybody here…");
  await waitVisible(host, "Finished events that change: 1.");
  await confirmStep(host);
  await waitOverlay(RED, false);

  await tab(host, "event");
  await manage("Show again…");
  await confirmStep(host);
  await until(async () => (await (await totals()).text()).includes('"title":"Spring","width":40,"height":30,"placements":0'), "the corrected page");
  assert.doesNotMatch(await (await fetch(page.url())).text(), /Night owls/);
  ignoreFaults(/503/);
});

check("a rollback of the last 30 minutes leaves the finished event alone, unless the host includes it", async () => {
  await settings({ frozen: false, width: 40, height: 30 });
  await placeAs("ann", 9, 9, 5);
  await until(async () => (await adminApi("jobs", "GET")).every((job) => job.done));
  await adminApi("next-event", "POST", { ends: 2 });
  await until(async () => (await adminApi("jobs", "GET")).every((job) => job.done));
  await settings({ frozen: false });
  await placeAs("ann", 1, 1, 5);
  await tab(host, "area");
  await host.locator(".desk-area .close").tap();
  await press(host, "Whole board");
  await host.locator("#desk li").getByRole("checkbox").check();
  await press(host, "Roll back (1)…");
  await waitVisible(host, "1 placement will be hidden");
  assert.doesNotMatch(await host.innerText("#desk"), /Finished events that change/);
  await host.getByLabel("Include their tiles in finished events").check();
  await waitVisible(host, "Finished events that change: 2. Placements affected in their atlases: 1.");
  await waitVisible(host, "Event 2", ".desk-losses figure");
  await waitColour(".desk-losses canvas", RED);
  await checkDesk(host, "rollback-with-finished-events");
  await press(host, "Cancel");
});

check("a removal that starts from a report leaves the finished event alone", async () => {
  const { token } = await api("/api/login/cy", { method: "POST" });
  await sendAs(token, "POST", "reports", { x: 1, y: 1, reason: "picture" });
  await tab(host, "reports");
  await host.locator(".desk-report").getByRole("button").first().tap();
  await host.locator(".desk-party").getByRole("checkbox").check();
  await host.locator(".desk-pinned").getByRole("checkbox").check(); // a ban, which covers the whole board
  await waitVisible(host, "Whole board", ".desk-preview");
  await waitVisible(host, "1 placement will be hidden");
  assert.doesNotMatch(await host.innerText("#desk"), /Finished events that change/);
});
