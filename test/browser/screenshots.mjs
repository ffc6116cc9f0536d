// Takes the screenshots of the documentation: the board on a desktop, close up on a phone, and the desk. Run by screenshots_test.go.

import { join } from "node:path";
import { after, before, test } from "node:test";
import { connectBrowser } from "./chromium.mjs";
import { adminApi, api, placeAs, sendAs, WAIT } from "./server.mjs";

const { PLACED_URL, PLACED_ARTIFACTS } = process.env;
const DESKTOP = { viewport: { width: 1120, height: 760 } };
const PHONE = { viewport: { width: 390, height: 760 }, deviceScaleFactor: 2, isMobile: true, hasTouch: true };

let browser;
before(async () => {
  browser = await connectBrowser();
});
after(() => browser?.close());

async function open(options, address = "/") {
  const page = await (await browser.newContext(options)).newPage();
  await page.goto(PLACED_URL + address, WAIT);
  await page.waitForSelector('#status[data-state="live"]', WAIT);
  return page;
}

/** Opens the page as a player, without the hint. */
async function openToPlay(options, address) {
  const page = await open(options, address);
  await page.waitForSelector('#timer[data-state="ready"]', WAIT);
  await page.click("#hints .close");
  return page;
}

/** Waits until nothing moves and no hint is shown. */
async function waitIdle(page) {
  await page.waitForFunction(() => document.getElementById("toasts").children.length === 0, null, WAIT);
  await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve, 400))));
}

test("the board on a desktop", async () => {
  const page = await openToPlay(DESKTOP, "/#159,105,3");
  await page.mouse.move(843, 361);
  await waitIdle(page);
  await page.screenshot({ path: join(PLACED_ARTIFACTS, "board.png") });
});

test("close up on a phone, with the details of a tile", async () => {
  await placeAs("ada", 118, 143, 0);
  const page = await openToPlay(PHONE, "/#118,146,20");
  await page.touchscreen.tap(200, 325);
  await page.waitForFunction(() => /placed by ada/.test(document.getElementById("tile").textContent), null, WAIT);
  await waitIdle(page);
  await page.screenshot({ path: join(PLACED_ARTIFACTS, "phone.png") });
});

test("the desk, with the pictures of a report", async () => {
  const word = ["#...###.#..", "#...#.#.#..", "#...#.#.#..", "#...#.#.#..", "###.###.###"];
  for (const [y, row] of word.entries()) {
    for (const { index: x } of row.matchAll(/#/g)) await placeAs(`troll ${x}-${y}`, 150 + x, 100 + y, 15);
  }
  const { token } = await api("/api/login/Rita", { method: "POST" });
  await sendAs(token, "POST", "reports", { x: 154, y: 102, reason: "picture" });
  const { link } = await adminApi("moderators", "POST", { name: "Hal", role: "host" });
  const page = await open(DESKTOP, `/${new URL(link).hash}`);
  await page.locator("#desk-welcome").waitFor(WAIT);
  await page.click("#desk-reports");
  await page.getByRole("button", { name: "Check…" }).click();
  await page.locator(".desk-party").first().click();
  await page.getByRole("button", { name: "Before" }).click();
  await waitIdle(page);
  await page.screenshot({ path: join(PLACED_ARTIFACTS, "desk.png") });
});
