// Takes the frames of docs/demo.gif: the page of placed demo, while a troll comes and the host removes the scribble.
// Run by animation_test.go.

import { test } from "node:test";
import { chromium } from "./packages.mjs";
import { launchOptions } from "./chromium.mjs";
import { record } from "./frames.mjs";
import { adminApi, WAIT } from "./server.mjs";

const { PLACED_URL } = process.env;
/** Reduced motion leaves out the fading rings. They would double the file. */
const SCREEN = { viewport: { width: 1120, height: 720 }, reducedMotion: "reduce" };
const HOUR_MS = 3_600_000;

/** The troll's names are the only ones that share a network. */
async function removeTroll() {
  const { width, height } = await adminApi("settings", "GET");
  const painters = `painters?rect=0,0,${width},${height}`;
  const [{ network }] = (await adminApi(painters, "GET")).groups;
  const { people } = await adminApi(`${painters}&network=${encodeURIComponent(network)}`, "GET");
  await adminApi("removals", "POST", {
    users: people.map(({ user }) => user), since_ms: Date.now() - HOUR_MS, ban_until_ms: Date.now() + HOUR_MS,
    dry_run: false, by: "e2e", why: "a scribble",
  });
}

test("the demo", async (t) => {
  const browser = await chromium.launch(launchOptions());
  t.after(() => browser.close());
  const page = await (await browser.newContext(SCREEN)).newPage();
  await page.goto(PLACED_URL, WAIT);
  await page.click("#hints .close", WAIT);
  await page.evaluate(() => document.activeElement.blur());
  await page.mouse.move(0, 0);
  await record(page, 6, 5); // the opening rush
  while ((await adminApi("reports", "GET")).length === 0) await record(page, 1, 2);
  await record(page, 20, 2);
  await removeTroll();
  await record(page, 8, 2);
});
