// The page behind a proxy that signs people in. Run by proxy_test.go.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";

const { PLACED_PROXY_URL, PLACED_CHROMIUM } = process.env;
const WAIT = { timeout: 30_000 };
let browser;
before(async () => {
  browser = await chromium.launch({ executablePath: PLACED_CHROMIUM, args: ["--no-sandbox", "--disable-gpu", "--disable-background-networking"] });
});
after(() => browser?.close());

test("nobody may look and is shown the way to sign in; who comes through the desk places under the name it gives", async () => {
  const context = await browser.newContext({ viewport: { width: 1280, height: 800 }, serviceWorkers: "block" });
  const page = await context.newPage();
  await page.goto(`${PLACED_PROXY_URL}/#500,500,24`, WAIT);
  await page.waitForSelector('#status[data-state="live"]', WAIT);
  await page.waitForSelector('#timer[data-state="signedOut"]', WAIT);
  await page.click("#account");
  await page.waitForSelector("#account-dialog[open]", WAIT);
  assert.ok(await page.locator("#name").isHidden());
  await page.waitForSelector("#sign-in-elsewhere", { state: "visible", ...WAIT });
  assert.equal(await page.getAttribute("#sign-in-elsewhere", "href"), "https://desk.example.org/in");
  await context.addCookies([{ name: "desk", value: "grace", url: PLACED_PROXY_URL }]);
  await page.reload(WAIT);
  await page.waitForFunction(() => document.getElementById("account").textContent === "grace", null, WAIT);
  await page.waitForSelector('#timer[data-state="ready"]', WAIT);
  await page.waitForFunction(() => document.getElementById("coords").textContent.endsWith(" 24×"), null, WAIT);
  await page.click('label[title="blue"]');
  await page.mouse.click(600, 330);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  const [x, y] = /\((\d+), (\d+)\)/.exec(await page.locator("#coords").innerText()).slice(1);
  const details = await (await fetch(`${PLACED_PROXY_URL}/api/v1/tiles/${x}/${y}`)).json();
  assert.equal(details.user, "grace");
  await context.close();
});
