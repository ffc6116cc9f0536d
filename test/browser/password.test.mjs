// The page behind nginx with basic authentication (docs/proxy/nginx.conf). Chromium prompts for the password even if the 401 comes
// through a service worker. Firefox does not; see firefox.test.mjs. Run by password_test.go.

import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { chromium } from "./packages.mjs";
import { launchOptions } from "./chromium.mjs";
import { WAIT } from "./server.mjs";

const { PLACED_PROXY_URL } = process.env;
const profile = mkdtempSync(join(tmpdir(), "placed-chromium-"));
after(() => rmSync(profile, { recursive: true, force: true }));

/** Starts the browser. The profile keeps the service worker across restarts, but no passwords. */
const start = () => chromium.launchPersistentContext(profile, launchOptions("--ignore-certificate-errors"));

/** The errors of a navigation that runs into the browser's password dialog. */
const DIALOG = /ERR_INVALID_AUTH_CREDENTIALS|interrupted by another navigation/;

/** Opens the page as Ada, and returns whether the browser asked for the password. */
async function open(page) {
  let asked = false;
  const session = await page.context().newCDPSession(page);
  session.on("Fetch.requestPaused", ({ requestId }) => session.send("Fetch.continueRequest", { requestId }).catch(() => {}));
  session.on("Fetch.authRequired", ({ requestId }) => {
    asked = true;
    const authChallengeResponse = { response: "ProvideCredentials", username: "ada", password: "lovelace" };
    return session.send("Fetch.continueWithAuth", { requestId, authChallengeResponse });
  });
  await session.send("Fetch.enable", { handleAuthRequests: true });
  const go = async () => {
    try {
      return await page.goto(`${PLACED_PROXY_URL}/#300,300,24`, WAIT);
    } catch (err) {
      if (!DIALOG.test(err.message)) throw err;
      asked = true;
      return null;
    }
  };
  for (let i = 0; (await go()) === null; i++) assert.ok(i < 5, "the dialog does not go away");
  await page.waitForFunction(() => document.getElementById("account")?.textContent === "ada", null, WAIT);
  await session.send("Fetch.disable");
  return asked;
}

test("the browser asks for the password on the first visit, and again after a restart", async () => {
  for (const visit of ["the first visit", "after a restart"]) {
    const browser = await start();
    try {
      const page = browser.pages()[0];
      assert.ok(await open(page), visit);
      assert.match(page.url(), /#300,300,24$/, "the link still leads to its spot");
      await page.waitForSelector('#status[data-state="live"]', WAIT);
      await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
      await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, WAIT);
      await page.reload(WAIT); // the browser now has the password
      await page.waitForFunction(() => document.getElementById("account")?.textContent === "ada", null, WAIT);
    } finally {
      await browser.close();
    }
  }
});
