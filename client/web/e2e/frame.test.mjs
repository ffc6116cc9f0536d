// The page in a frame of another site, where its cookies are partitioned. Run by setup_test.go.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";
import { launchOptions } from "./chromium.mjs";
import { WAIT } from "./server.mjs";

const { PLACED_SITE_URL } = process.env;
let browser;
before(async () => {
  browser = await chromium.launch(launchOptions());
});
after(() => browser?.close());

test("a visitor of another site's page places in its frame without signing in", async () => {
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(PLACED_SITE_URL, WAIT);
  const frame = page.frameLocator("iframe");
  await frame.locator('#timer[data-state="ready"]').waitFor(WAIT);
  assert.match(await frame.locator("#account").innerText(), /^anon /);
  await page.close();
});
