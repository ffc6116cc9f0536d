// Helpers of the template and sharing tests: pictures to work with, and a check of a panel on every screen.

import assert from "node:assert/strict";
import { assertAccessible, assertControlsApart, shot, until, WAIT, waitCanvasSize } from "./harness.mjs";

export const TOUCH = { viewport: { width: 390, height: 844 }, hasTouch: true };
export const CLIPBOARD = { permissions: ["clipboard-read", "clipboard-write"] };
const SCREENS = [[1440, 900, "light"], [1280, 640, "dark"], [390, 844, "dark"], [844, 390, "light"], [320, 568, "light"]];

/** Waits until an element's text matches a string exactly, or a pattern. */
export const waitExactText = (page, selector, want) => page.locator(selector).and(page.getByText(want, { exact: true })).first().waitFor(WAIT);

/** Presses an entry of the menu. Where the Templates tab replaces its entry, it presses the tab. */
export async function fromMenu(page, selector) {
  if (selector === "#template-open" && (await page.isVisible("#templates-tab"))) {
    if (await page.isHidden("#template")) await page.click("#templates-tab"); // a second press would close the panel
    return;
  }
  await page.click("#menu-open");
  await page.click(selector);
}

/** Chooses an option in the settings, and closes them. It works behind other dialogs, and in the view without controls. */
export async function chooseSetting(page, selector, value) {
  await page.dispatchEvent("#settings-open", "click");
  await page.selectOption(selector, value, { force: true });
  await page.locator("#settings").evaluate((dialog) => dialog.close());
  await page.waitForSelector("#settings", { state: "detached", ...WAIT });
}

/** Opens the history at its end, which must not be before sinceMs. Caches keep that end for some seconds, so it may try again. */
export const openPast = (page, sinceMs = 0) => until(async () => {
  await fromMenu(page, "#history-open");
  const bar = await page.waitForSelector('#history[data-shown]:not([data-shown=""])', WAIT);
  if (Number(await bar.getAttribute("data-shown")) >= sinceMs) return true;
  await page.click("#history-live");
  return false;
}, "the history includes the newest placement");

export async function setLanguage(page, language) {
  await chooseSetting(page, "select#language", language);
  await page.waitForSelector(`html[lang=${language}]`, WAIT);
}

/** Switches to each language and calls fn(language). It ends with English. */
export async function inEveryLanguage(page, fn) {
  for (const language of ["de", "es", "fr", "pl", "en"]) {
    await setLanguage(page, language);
    await fn(language);
  }
}

/** Fails if a panel leaves the viewport, its content is wider than the panel or its button, or controls overlap. */
export async function assertFits(page, selector) {
  const faults = await page.locator(selector).evaluate((panel) => {
    const { left, top, right, bottom, width } = panel.getBoundingClientRect();
    const outside = width === 0 || left < 0 || top < 0 || right > innerWidth || bottom > innerHeight;
    const wide = [panel, ...panel.querySelectorAll("button")].filter((e) => e.scrollWidth > e.clientWidth + 1);
    return [...(outside ? ["not in the viewport"] : []), ...wide.map((e) => `too wide: ${e.id || e.textContent}`)];
  });
  assert.deepEqual(faults, [], `${selector} at ${JSON.stringify(page.viewportSize())}`);
  await assertControlsApart(page, selector);
}

/** Checks a panel at five sizes, and with axe in dark and light. It leaves the page at the smallest size. */
export async function checkPanelOnEveryScreen(page, selector, more = () => {}) {
  for (const [width, height, colorScheme] of SCREENS) {
    await page.setViewportSize({ width, height });
    await page.emulateMedia({ colorScheme });
    await waitCanvasSize(page);
    await more();
    await shot(page, `${selector.slice(1)}-${width}x${height}`);
    await assertFits(page, selector);
    if (width === 1280 || width === 320) await assertAccessible(page, `${selector}, ${colorScheme}`);
  }
}

/** Checks a panel as it is. The tour (tour.mjs) checks it on every screen and in every language. */
export async function checkPanel(page, selector) {
  await shot(page, selector.slice(1));
  await assertFits(page, selector);
  await assertAccessible(page, selector);
}

/** Draws rows of letters (red, blue, yellow, black, and a navy that the palette lacks) as a PNG data URL. A dot is transparent. */
export const pixelArt = (page, ...rows) => page.evaluate((lines) => {
  const ctx = Object.assign(document.createElement("canvas"), { width: lines[0].length, height: lines.length }).getContext("2d");
  lines.forEach((line, y) => [...line].forEach((letter, x) => {
    ctx.fillStyle = { r: "#e50000", b: "#0000ea", y: "#e5d900", k: "#222222", n: "#1818c8", ".": "#0000" }[letter];
    ctx.fillRect(x, y, 1, 1);
  }));
  return ctx.canvas.toDataURL();
}, rows);

/** Draws a sunset of 800x600 pixels as a JPEG data URL. */
export const photo = (page) => page.evaluate(() => {
  const ctx = Object.assign(document.createElement("canvas"), { width: 800, height: 600 }).getContext("2d");
  const sky = (ctx.fillStyle = ctx.createLinearGradient(0, 0, 0, 450));
  ["#1070d0", "#e080e0", "#ff9010"].forEach((colour, i) => sky.addColorStop(i / 2, colour));
  ctx.fillRect(0, 0, 800, 600);
  for (const [colour, x, y, radius] of [["#fe2", 500, 340, 130], ["#8d4", 700, 900, 480], ["#1a2", 100, 850, 480]]) {
    ctx.fillStyle = colour;
    ctx.beginPath();
    ctx.arc(x, y, radius, 0, 7);
    ctx.fill();
  }
  return ctx.canvas.toDataURL("image/jpeg");
});
