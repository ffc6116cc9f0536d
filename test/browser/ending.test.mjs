// A player finishes a template, looks up her rank, sees the board close, and saves her souvenir. A projector shows the ending too.

import assert from "node:assert/strict";
import {
  adminApi, api, check, dismissEnding, followLink, ignoreFaults, open, placeAs, planClosing, RED, settings, shot,
  SOON_MS, suite, text, tokens, until, WAIT, waitLive, WHITE,
} from "./harness.mjs";
import { closePages } from "./desk.mjs";
import { checkPanel, fromMenu, pixelArt } from "./panels.mjs";
import { stopClock, workerOf } from "./picture.mjs";
import { waitText } from "./screens.mjs";

const SMALLEST = { viewport: { width: 320, height: 568 } };
const HOUR_MS = 3_600_000;
let page;

/** Points of the souvenir, as fractions of its size: the middle of the board, a blank tile, and the middle of the map. */
const SOUVENIR = [[0.5, 0.445], [0.3, 0.3], [0.26, 0.815]];

/**
 * Waits for the image with this description, and returns its colours at some points.
 * It checks and reads the image in one step, because the ending may replace it at any time.
 */
async function coloursOf(alt, points) {
  const colours = await page.waitForFunction(([words, fractions]) => {
    const image = document.getElementById("ending-image");
    if (!image?.checkVisibility() || !image.alt.includes(words)) return false;
    if (!image.complete || image.naturalWidth === 0) return false;
    const ctx = new OffscreenCanvas(1, 1).getContext("2d");
    return fractions.map(([x, y]) => {
      ctx.drawImage(image, -Math.round(x * image.naturalWidth), -Math.round(y * image.naturalHeight));
      return ctx.getImageData(0, 0, 1, 1).data.slice(0, 3).join();
    });
  }, [alt, points], WAIT);
  return colours.jsonValue();
}

/** From the engine's next report on, a page believes that the node's clock stands still at this time. */
async function stopNodeClock(watcher, atMs) {
  await stopClock(watcher);
  await workerOf(watcher).evaluate((serverMs) => {
    const post = self.postMessage.bind(self);
    self.postMessage = (report, transfer) => post({ ...report, status: report.status && { ...report.status, serverMs } }, transfer);
  }, atMs);
}

/** Returns the colour in the middle of a picture of the board, which has a caption below. */
const middleOf = async (alt) => (await coloursOf(alt, [[0.5, 0.47]]))[0];

check("a finished template is celebrated, and offers its film", async () => {
  page = suite.pages.page = await open(SMALLEST, "ann");
  await followLink(page, `#template=${encodeURIComponent(await pixelArt(page, "rr", "rr"))}&ox=19&oy=14&title=Flag`);
  await waitText(page, "#template-progress", "4");
  await placeAs("bob", 1, 1, 13);
  for (const x of [19, 20]) for (const y of [14, 15]) await placeAs("ann", x, y, 5);
  await waitText(page, "#celebration", "“Flag” is finished!");
  await checkPanel(page, "#celebration");
  await page.click("#celebration-film");
  assert.ok(await page.isChecked("#share-film"));
  await page.click("#share-close");
  await page.click("#celebration-close");
});

check("the player finds her rank in My tiles and in the rankings", async () => {
  const headers = { Authorization: `Bearer ${tokens.get("ann")}` };
  await until(async () => (await api("/api/v1/rankings/me", { headers })).event.standing.tiles === 4);
  await fromMenu(page, "#mine-open");
  await page.getByRole("button", { name: "Rank 1, with 4 tiles standing" }).click();
  await waitText(page, "#rankings-list li:nth-child(2)", "bob");
  assert.match(await text(page, "#rankings-own"), /^1\s+You\s+4 tiles\s+of 4 placed$/);
  await checkPanel(page, "#rankings");
  await page.click("#rankings-close");
  await page.click("#mine .close");
  assert.equal(await page.locator("#menu button:not(.close)").first().getAttribute("id"), "template-open", "the menu begins with Templates");
});

check("the last seconds count down without taking a press, and stop if the host moves the closing", async () => {
  const watcher = suite.pages.watcher = await open(SMALLEST, "");
  const closing = { at_ms: Date.now() + HOUR_MS, patch: { frozen: true } };
  await stopNodeClock(watcher, closing.at_ms - 9000); // a closing that is really so near could overtake the test
  await settings({}, { plan_add: [closing] });
  await waitText(watcher, "#spoken", "Painting ends in");
  const covers = await watcher.$eval("#last-seconds span", (digit) => {
    const { x, y, width, height } = digit.getBoundingClientRect();
    return digit.contains(document.elementFromPoint(x + width / 2, y + height / 2));
  });
  assert.ok(!covers);
  await planClosing(2 * HOUR_MS);
  await watcher.waitForSelector("#last-seconds", { state: "detached" });
  await closePages("watcher");
});

check("a closing brings the picture and the totals, and the souvenir only on demand", async () => {
  const requests = [];
  page.on("request", (r) => r.url().includes("/api/") && requests.push(new URL(r.url()).pathname));
  await planClosing(SOON_MS);
  assert.equal(await middleOf("The finished board"), RED);
  await page.keyboard.press("Space"); // she was still painting
  assert.match(await text(page, "#ending-totals"), /Tiles placed\s+5\s+Players\s+2/);
  assert.equal(await page.locator(".confetti").count(), 0, "the player prefers reduced motion");
  await page.waitForSelector('#ending-atlas[href$="/archive/1/"]');
  const paths = new Set(requests.map((path) => path.replace(/[0-9a-f]{16}$/, "EPOCH")));
  assert.deepEqual([...paths], ["/api/v1/past/EPOCH", "/api/v1/rankings"], "caches can serve all that a crowd sends");
  assert.equal(await page.locator("#last-seconds").count(), 0);
  assert.ok(await page.isVisible("#ending-podium"), "even the smallest phone has the podium");
  await checkPanel(page, "#ending");
  await page.check("#ending-film");
  await middleOf("A time-lapse of the board");
  const [film] = await Promise.all([page.waitForEvent("download"), page.click("#ending-save")]);
  assert.match(film.suggestedFilename(), /\.gif$/);
  await page.check("#ending-souvenir");
  assert.deepEqual(await coloursOf("Rank: #1. Still standing: 4. Tiles placed: 4", SOUVENIR), [RED, WHITE, RED]);
  const [download] = await Promise.all([page.waitForEvent("download"), page.click("#ending-save")]);
  assert.equal(download.suggestedFilename(), "placed-souvenir.png");
});

check("a ban reaches the open ending", async () => {
  await page.check("#ending-picture");
  await adminApi("bans", "POST", { user: "bob", until_ms: Date.now() + HOUR_MS });
  await waitText(page, "#ending-totals", /Tiles placed\s*4\s*Players\s*1/);
  assert.deepEqual(await page.locator("#ending-podium strong").allTextContents(), ["ann"]);
});

check("a dismissed ending opens again, and works without rankings", async () => {
  await dismissEnding(page);
  for (const tool of ["#template-bar", "#palette-fold"]) await page.waitForSelector(tool, { state: "hidden" });
  await fromMenu(page, "#template-open");
  await page.click("#template-show");
  await page.waitForSelector("#template-bar"); // a template that she asks for appears
  await page.reload();
  await waitLive(page);
  await page.click("#ending-open");
  await settings({ rankings_off: true });
  await page.waitForSelector("#rankings-open[hidden]", { state: "attached" });
  await page.check("#ending-souvenir");
  assert.deepEqual(await coloursOf("your tiles. Still standing: 4.", SOUVENIR), [RED, WHITE, RED]);
  assert.ok(await page.isHidden("#ending-rankings"));
});

check("after five more closings there is one ending, and it has the totals of the atlas", async () => {
  for (let i = 0; i < 5; i++) {
    await settings({ frozen: false });
    await page.waitForSelector("#ending-open", { state: "detached" });
    assert.equal(await page.locator("#ending").count(), 0);
    await settings({ frozen: true });
    await page.waitForSelector("#ending-open", { state: "attached" });
  }
  const totals = /Tiles placed\s*4\s*Players\s*1/;
  await waitText(page, "#ending-totals", totals);
  assert.equal(await page.locator("#ending, #ending-open").count(), 2);
  await page.click("#ending-atlas[href]");
  await waitText(page, "#side dl", totals);
  ignoreFaults(/503/); // the node was still building the atlas
});

check("a projector shows the ending by itself, and the film only on demand", async () => {
  const projector = suite.pages.projector = await open({ hasTouch: true, reducedMotion: "no-preference" }, "");
  const films = [];
  projector.on("request", (r) => r.url().endsWith("/film") && films.push(r.url()));
  await projector.clock.install();
  await projector.goto(`${process.env.PLACED_URL}/?view=stream`);
  const waitImage = (alt) => projector.waitForSelector(`#ending-image[alt="${alt}"]`, WAIT);
  await waitImage("The finished board");
  await projector.clock.fastForward(60_000);
  assert.deepEqual(await projector.locator("#ending .choices label").allTextContents(), ["Picture", "Film"]);
  assert.deepEqual(films, []);
  const byMouse = async () => {
    await projector.mouse.move(300, 300);
    await projector.click("#ending-film");
  };
  const byTouch = async () => {
    await projector.touchscreen.tap(300, 300); // shows the controls
    await projector.tap("#ending-film");
  };
  for (const start of [byMouse, byTouch, () => projector.press("#ending-picture", "ArrowRight")]) {
    await start();
    await waitImage("A time-lapse of the board");
    await settings({ curtain: true });
    await projector.waitForSelector("#ending-picture:checked", { state: "attached", ...WAIT });
    await settings({ curtain: false });
    await waitImage("The finished board");
  }
  await shot(projector, "projector-ending");
  await closePages("projector");
});

check("on a projector, a pause is no ending", async () => {
  await page.goto(`${process.env.PLACED_URL}/?view=stream`);
  assert.equal(await middleOf("The finished board"), RED);
  await settings({ frozen: true, paused: true });
  await page.waitForSelector("#ending", { state: "detached" });
});

check("after a dismissed ending, the next event brings the player's template back", async () => {
  await page.goto(process.env.PLACED_URL);
  await settings({ frozen: true, paused: false });
  await dismissEnding(page);
  await page.waitForSelector("#template-bar[hidden]", { state: "attached" });
  await adminApi("next-event", "POST", { ends: 1 });
  await waitText(page, "#template-progress", "4 to go");
  assert.equal(await page.locator("#ending").count(), 0, "the ending has opened again");
  ignoreFaults(/503/); // the node was still making the event's files
});

check("the podium names all tied winners, and a projector turns the pages of a long list", async () => {
  const names = Array.from({ length: 100 }, (_, i) => `Winner number ${i}`);
  const players = names.map((user) => ({ user, rank: 1, tiles: 2 }));
  const groups = [1, 2, 3, 3, 3]
    .map((rank, i) => ({ id: `g${i}`, name: `Group ${i}`, listed: true, rank, tiles: 9 - rank }));
  const event = { players: 130, placements: 260, standing: { players, groups, more_tied_players: 30 } };
  await page.route("**/api/v1/rankings", (route) => route.fulfill({ json: { loading: false, at_ms: 1, event } }));
  await until(async () => (await adminApi("jobs", "GET"))[0].done);
  await settings({ frozen: false, rankings_off: false });
  await placeAs("ann", 1, 1, 5);
  await page.goto(`${process.env.PLACED_URL}/?view=stream`);
  await page.locator("#stream-groups li", { hasText: "+2 tied" }).waitFor({ state: "attached" });
  await page.clock.install();
  await settings({ frozen: true });
  const podium = `130 tied, with 2 tiles each${names.join(", ")} and 30 more`;
  await waitText(page, "#ending-podium", podium);
  assert.equal(await page.locator("#ending-groups bdi").count(), 5);
  await page.clock.fastForward(6000);
  await page.waitForFunction(() => document.getElementById("ending-podium").scrollTop > 0);
  await page.goto(process.env.PLACED_URL);
  await waitText(page, "#ending-podium", podium);
  await checkPanel(page, "#ending");
  ignoreFaults(/503/); // the node was still making the event's files
});
