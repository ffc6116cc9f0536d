// The page with a base path, JWT sign-in, embedding and a 10,000x10,000 board. Run by setup_test.go.

import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { connectBrowser } from "./chromium.mjs";
import { installPixelReader, pixel } from "./picture.mjs";
import { until, WAIT } from "./server.mjs";

const { PLACED_URL, PLACED_EMBED_URL, PLACED_FOREIGN_URL, PLACED_JWT_SECRET, PLACED_ARTIFACTS } = process.env;
let browser;
before(async () => {
  browser = await connectBrowser();
});
after(() => browser?.close());

/** Returns a JWT for a user. */
function token(user) {
  const part = (v) => Buffer.from(JSON.stringify(v)).toString("base64url");
  const text = `${part({ alg: "HS256", typ: "JWT" })}.${part({ iss: "provider", aud: "placed", sub: user, exp: Math.floor(Date.now() / 1000) + 600 })}`;
  return `${text}.${createHmac("sha256", PLACED_JWT_SECRET).update(text).digest("base64url")}`;
}

test("the page works with a base path and a JWT on a 10,000x10,000 board", async () => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, serviceWorkers: "block" });
  await context.addCookies([{ name: "provider", value: token("ada"), url: PLACED_URL }]);
  const page = await context.newPage();
  await page.addInitScript(installPixelReader);
  const requests = [];
  page.on("request", (r) => requests.push(r.url()));
  await page.goto(`${PLACED_URL}/#5000,5000,24`, WAIT);
  await page.waitForFunction(() => document.getElementById("account").textContent === "ada", null, WAIT);
  await page.waitForSelector('#timer[data-state="ready"]', WAIT);
  await page.waitForFunction(() => document.getElementById("coords").textContent.endsWith(" 24×"), null, WAIT);
  assert.deepEqual(requests.filter((a) => !a.startsWith(`${PLACED_URL}/`) && !/^(data|blob):/.test(a)), [], "all requests use the base path");
  assert.ok(requests.some((a) => a.endsWith("/api/v1/overview.png")), "the overview is fetched");
  assert.ok(!requests.some((a) => a.endsWith("/api/v1/board")), "the whole board is not fetched");
  await page.click("#account");
  await page.waitForSelector("#account-dialog[open]", WAIT);
  assert.ok(await page.locator("#name").isHidden(), "the name comes from the JWT");
  await page.keyboard.press("Escape");
  await page.click('label[title="red"]');
  await page.mouse.click(600, 330);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await page.mouse.move(900, 500);
  await page.waitForFunction(() => document.getElementById("board").dataset.pending === "0", null, WAIT);
  await until(async () => (await pixel(page, 600, 330)) === "229,0,0"); // the tile's chunk may still be loading
  await page.click("#menu-open");
  assert.ok(await page.locator("#history-open").isVisible(), "a huge board has a history view");
  await page.screenshot({ path: join(PLACED_ARTIFACTS, "setup-large.png") });
  await context.close();
});

test("only an allowed origin can embed the page", async () => {
  for (const [url, shown] of [[PLACED_EMBED_URL, true], [PLACED_FOREIGN_URL, false]]) {
    const page = await browser.newPage();
    await page.goto(url, WAIT);
    const frame = page.frameLocator("iframe");
    if (shown) await frame.locator('#status[data-state="live"]').waitFor(WAIT);
    else assert.equal(await frame.locator("#board").count(), 0);
    await page.close();
  }
});
