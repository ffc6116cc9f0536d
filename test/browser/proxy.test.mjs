// The page when a proxy or a JWT signs people in. Run by proxy_test.go, which passes the cookie that stands for "grace".

import assert from "node:assert/strict";
import { ask, signedInAs } from "./account.mjs";
import { entry, hostAs, section, tab } from "./desk.mjs";
import { adminApi, api, check, coords, DESKTOP, open, WAIT } from "./harness.mjs";

const { PLACED_PAGE_URL, PLACED_COOKIE } = process.env;

check("a visitor is shown where to sign in, then paints and hosts under the name from there", async () => {
  const page = await open({ ...DESKTOP, url: PLACED_PAGE_URL }, "", undefined, "#500,500,24");
  const context = page.context();
  await page.waitForSelector('#timer[data-state="signedOut"]', WAIT);
  await page.click("#account");
  await page.waitForSelector("#account-dialog[open]", WAIT);
  assert.ok(await page.locator("#name").isHidden());
  await page.waitForSelector("#sign-in-elsewhere", { state: "visible", ...WAIT });
  assert.equal(await page.getAttribute("#sign-in-elsewhere", "href"), "https://sso.example.org/in");
  await context.addCookies([{ name: "sso", value: PLACED_COOKIE, url: PLACED_PAGE_URL }]);
  await page.reload(WAIT);
  await page.waitForFunction(() => document.getElementById("account").textContent === "grace", null, WAIT);
  await page.waitForSelector('#timer[data-state="ready"]', WAIT);
  await page.waitForFunction(() => document.getElementById("coords").textContent.endsWith(" 24×"), null, WAIT);
  await page.click('label[title="blue"]');
  await page.mouse.click(600, 330);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  const { x, y } = await coords(page);
  const details = await api(`/api/v1/tiles/${x}/${y}`);
  assert.equal(details.user, "grace");
  await hostAs(page, "grace", { links: false });
  await tab(page, "people");
  await section(page, "Players");
  await entry(page, "Ada").getByRole("button", { name: "Manage…" }).filter({ visible: true }).click();
  const actions = page.locator(".desk-step .desk-scroll").getByRole("button");
  await actions.first().waitFor();
  assert.deepEqual(await actions.allInnerTexts(), ["Rename…", "Erase…"], "there are no links");
  await adminApi("moderators", "POST", { name: "Hedy", role: "host" });
  await ask(page, "#erase-me");
  await page.getByText("Your name will be hidden, but stays in the board’s files").waitFor(); // the name is her ID
  await page.click("#account-confirm");
  await signedInAs(page, "former player ");
  assert.match((await api(`/api/v1/tiles/${x}/${y}`)).user, /^former player /);
  await context.close();
});
