// The phone of TestJudge (judge_test.go). It reads one command from each line of its input, as JSON.
// It answers with a line that names a new screenshot, or begins with "error:".

import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { chromium } from "playwright-core";
import { launchOptions } from "./chromium.mjs";

const VIEWPORT = { width: 390, height: 844 };
/** Pixels of a screenshot for each CSS pixel. Commands count in the former. */
const SCALE = 1.5;
/** A screenshot waits until no request has been under way for QUIET_MS, but no longer than SETTLE_MS_MAX. */
const QUIET_MS = 700;
const SETTLE_MS_MAX = 10_000;
/** After this time, a step in the browser fails. */
const STEP_MS_MAX = 120_000;

const browser = await chromium.launch(launchOptions());
/** @type {import("playwright-core").Page} */
let page;
const requests = new Set();
let activeMs = 0;
let shots = 0;

/** Converts a parameter of a command to CSS pixels. */
function pixels(/** @type {string | undefined} */ value) {
  if (!value || !Number.isFinite(Number(value))) throw new Error("a coordinate is missing, or is not a number");
  return Number(value) / SCALE;
}

function endRequest(/** @type {import("playwright-core").Request} */ request) {
  requests.delete(request);
  activeMs = Date.now();
}

/** Waits until the page has the answers to its requests. */
async function settle() {
  activeMs = Date.now();
  const deadlineMs = activeMs + SETTLE_MS_MAX;
  const isBusy = () => requests.size > 0 || Date.now() < activeMs + QUIET_MS;
  while (isBusy() && Date.now() < deadlineMs) await sleep(100);
}

/** Signs in with a host's link, skips the welcome, and opens the desk by its button. */
async function open(/** @type {Record<string, string>} */ { link }) {
  await page?.context().close();
  const context = await browser.newContext({
    viewport: VIEWPORT, deviceScaleFactor: SCALE, isMobile: true, hasTouch: true,
    serviceWorkers: "block", reducedMotion: "reduce",
  });
  context.setDefaultTimeout(STEP_MS_MAX);
  page = await context.newPage();
  await page.goto(link);
  await page.locator("#desk-welcome").waitFor();
  await page.locator("#desk-open").dispatchEvent("click");
  await page.reload();
  await page.locator("#desk-open .desk-badge").waitFor();
  page.on("request", (request) => requests.add(request));
  page.on("requestfinished", endRequest);
  page.on("requestfailed", endRequest);
  await page.locator("#desk-open").tap();
}

/** @type {Record<string, (parameters: Record<string, string>) => Promise<void>>} */
const commands = {
  open,
  look: async () => {},
  tap: ({ x, y }) => page.touchscreen.tap(pixels(x), pixels(y)),
  type: ({ text = "" }) => page.keyboard.type(text),
  async scroll({ x, y, right = "0", down = "0" }) {
    await page.mouse.move(pixels(x), pixels(y));
    await page.mouse.wheel(pixels(right), pixels(down));
  },
};

for await (const line of createInterface({ input: process.stdin })) {
  try {
    const parameters = JSON.parse(line);
    requests.clear();
    await commands[parameters.command](parameters);
    await settle();
    shots++;
    const path = join(process.env.PLACED_ARTIFACTS, `${shots}.png`);
    await page.screenshot({ path });
    console.log(path);
  } catch (err) {
    console.log(`error: ${err.message.replaceAll("\n", " ")}`);
  }
}
await browser.close();
