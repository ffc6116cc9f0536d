// The page in a frame of another site, where its cookies are partitioned. Run by setup_test.go.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { chromium } from "playwright-core";

const { PLACED_SITE_URL, PLACED_CHROMIUM } = process.env;
const WAIT = { timeout: 30_000 };
let browser;
before(async () => {
  const args = ["--no-sandbox", "--disable-gpu", "--disable-background-networking", "--disable-features=LocalNetworkAccessChecks", "--host-resolver-rules=MAP site.test 127.0.0.1"];
  browser = await chromium.launch({ executablePath: PLACED_CHROMIUM, args });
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
