// The page in a frame of another site, where its cookies are partitioned. Run by setup_test.go.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectBrowser } from "./chromium.mjs";
import { WAIT } from "./server.mjs";

const { PLACED_SITE_URL, PLACED_ACCOUNTS_SITE_URL } = process.env;
let browser;
before(async () => {
  browser = await connectBrowser();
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

for (const [policy, isNew] of [["unsafe-none", true], ["same-origin", false]]) {
  test(`an account signs in to the frame, at a provider with the opener policy ${policy}`, async () => {
    const context = await browser.newContext({ ignoreHTTPSErrors: true, serviceWorkers: "block", reducedMotion: "reduce" });
    context.setDefaultTimeout(WAIT.timeout);
    const page = await context.newPage();
    await page.goto(PLACED_ACCOUNTS_SITE_URL, WAIT);
    const frame = page.frameLocator("iframe");
    await frame.locator("#account").click();
    const [tab] = await Promise.all([context.waitForEvent("page"), frame.locator("#sign-in-submit").click()]);
    await tab.getByRole("link", { name: "Sign in with oidc" }).click();
    await tab.getByRole("link", { name: "Yes" }).waitFor();
    const headers = { "Content-Type": "text/html", "Cross-Origin-Opener-Policy": policy };
    await tab.route("**/authorize?*", async (route) => route.fulfill({ response: await route.fetch(), headers }));
    await tab.reload(); // Playwright cannot change the answer to a redirect
    await tab.getByRole("link", { name: "Yes" }).click();
    if (isNew) {
      const click = tab.locator("#sign-in-submit").click().catch(() => {}); // the tab may close before the click returns
      await Promise.all([tab.waitForEvent("close"), click]);
    } else {
      await tab.locator('#account[data-user="Ann Lee"]').waitFor();
      await frame.locator("#sign-in-submit").click();
    }
    await frame.locator('#account[data-user="Ann Lee"]').waitFor();
    await frame.locator('#timer[data-state="ready"]').waitFor();
    await context.close();
  });
}
