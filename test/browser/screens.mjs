// Checks one state of the page on every screen size, in both colour schemes and in all languages.

import assert from "node:assert/strict";
import { assertAccessible, assertNoOverlap, shot, WAIT } from "./harness.mjs";
import { inEveryLanguage } from "./panels.mjs";

export const TOUCH = { viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true };
export const MOUSE = { viewport: { width: 1280, height: 640 } };

const SCREENS = [[1440, 900, "light"], [1280, 640, "dark"], [844, 390, "dark"], [568, 320, "light"], [390, 844, "light"], [320, 568, "dark"]];

/** Returns a palette with a darker copy of each colour, so that 16 colours become 32. */
export const withDeepColours = (palette) => [
  ...palette,
  ...palette.map(({ name, rgb }) => ({ name: `deep ${name}`, rgb: (rgb >> 1) & 0x7f7f7f })),
];

/** Waits until an element is visible and contains the text. */
export const waitText = (page, selector, hasText) => page.locator(selector, { hasText }).first().waitFor(WAIT);

export async function resize(page, width, height) {
  await page.setViewportSize({ width, height });
  await page.waitForFunction((w) => document.documentElement.clientWidth === w, width, WAIT);
  await page.evaluate(() => window.frame_().then(window.frame_));
}

/** How long a finger touches, and how long it pauses before the second tap of a double tap, in seconds. */
const [TOUCH_S, PAUSE_S] = [0.05, 0.1];

/** Taps a point once or twice, and waits until done() resolves. Explicit timestamps keep a tap quick on a busy machine. */
async function sendTaps(page, x, y, times, done) {
  const session = await page.context().newCDPSession(page);
  let timestamp = Date.now() / 1000;
  for (let n = 0; n < times; n++) {
    await Promise.all([
      session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }], timestamp }),
      session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp: (timestamp += TOUCH_S) }),
    ]);
    timestamp += PAUSE_S;
  }
  await done();
  await session.detach();
}

/** Taps a point once or twice, and waits for the clicks. */
export async function quickTap(page, x, y, times = 1) {
  await page.evaluate(() => {
    // The browser sends a click after a tap.
    if (window.clicks_ === undefined) window.addEventListener("click", () => window.clicks_++, true);
    window.clicks_ = 0;
  });
  await sendTaps(page, x, y, times, () => page.waitForFunction((n) => window.clicks_ >= n, times, WAIT));
}

/** Taps a point once, and waits until a condition holds in the page. The page may swallow the click if the tap opens a card. */
export const tapAndWait = (page, x, y, condition) => sendTaps(page, x, y, 1, () => page.waitForFunction(condition, null, WAIT));

/** Fails if panels overlap, or if a text or a colour is cut off. */
export async function assertLayout(page, what) {
  await assertNoOverlap(page, what);
  const faults = await page.evaluate(() => {
    document.getElementById("online-text").textContent = "10.0k";
    const shown = [...document.querySelectorAll(".top, #status, #online, #timer, .dock > :not(#toasts), .dock button:not(.whose), .callout > *")].filter((e) => e.checkVisibility());
    const faults = shown.filter((e) => e.scrollWidth > e.clientWidth + 1).map((e) => `${e.id || e.className} is cut off`);
    const [palette, coords, timer] = ["palette", "coords", "timer"].map((id) => document.getElementById(id));
    if (palette.scrollHeight > palette.clientHeight + 1) faults.push("some colours are out of sight");
    if (timer.offsetHeight + coords.offsetHeight > 64) faults.push("the bar's text needs too many lines");
    return faults;
  });
  assert.deepEqual(faults, [], what);
}

/**
 * Fails unless a phone's bar has one line at 320 and 390 pixels in every language.
 * `needed` selects a text that must be in sight.
 */
export async function assertOneLine(page, what, needed = "#place:not([hidden])") {
  const before = page.viewportSize();
  const findFaults = (selector) => {
    const bar = document.querySelector(".row").getBoundingClientRect();
    const faults = bar.height > 54 ? [`the bar is ${bar.height} px tall`] : [];
    for (const e of [...document.querySelectorAll(".row button")].filter((button) => button.checkVisibility())) {
      const cut = e.scrollWidth > e.clientWidth + 1 || e.getBoundingClientRect().right > bar.right;
      if (cut) faults.push(`"${e.textContent}" is cut off`);
    }
    const text = document.querySelector(selector);
    const { top, height, width } = text.getBoundingClientRect();
    const onTheLine = Math.abs(top + height / 2 - bar.top - bar.height / 2) <= 4;
    if (width < 20 || !onTheLine) faults.push(`"${text.textContent}" is out of sight`);
    if (document.getElementById("coords").offsetWidth > 1) faults.push("the position shows");
    return faults;
  };
  await inEveryLanguage(page, async (language) => {
    for (const [width, height] of [[390, 664], [320, 568]]) {
      await resize(page, width, height);
      await page.evaluate(() => window.frame_()); // a template's button follows the view
      assert.deepEqual(await page.evaluate(findFaults, needed), [], `${what} in ${language} at ${width}`);
      if (language === "de") await shot(page, `bar-${what}-${width}`);
    }
  });
  await resize(page, before.width, before.height);
}

/** Resizes the page to each screen, takes a screenshot and calls also(what). The last and narrowest screen gets all languages. */
export async function onEveryScreen(page, name, also = async () => {}) {
  const before = page.viewportSize();
  await page.evaluate(() => document.getElementById("toasts").replaceChildren());
  for (const [width, height, colorScheme] of SCREENS) {
    const what = `${name}-${width}x${height}`;
    await page.emulateMedia({ colorScheme });
    await resize(page, width, height);
    await shot(page, what);
    await assertLayout(page, what);
    await also(what);
    if (width < height) await assertAccessible(page, what);
  }
  await inEveryLanguage(page, (language) => assertLayout(page, `${name} in ${language}`));
  await resize(page, before.width, before.height);
}

/** Returns the percentage of the screen that shows the board. It hit-tests 50x50 points. A hint does not count as board. */
export const boardShare = (page) => page.evaluate(() => {
  const { style } = document.getElementById("hints");
  style.pointerEvents = "auto";
  const steps = Array.from({ length: 50 }, (_, i) => (i + 0.5) / 50);
  const hits = steps.flatMap((y) => steps.map((x) => document.elementFromPoint(x * innerWidth, y * innerHeight)));
  style.pointerEvents = "";
  return (100 * hits.filter((e) => e.id === "board").length) / hits.length;
});
