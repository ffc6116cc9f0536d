// What the tour (tour.mjs) does at each stop: it counts the controls, takes screenshots, checks the layout, and runs axe.

import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { assertAccessible, assertControlsApart, assertNoOverlap, check, faults } from "./harness.mjs";
import { assertFits } from "./panels.mjs";

const [width, height, locale] = process.env.TEST_TOUR.split(/[x-]/);
export const IS_PHONE = Number(width) < 1000;
export const DEVICE = { viewport: { width: Number(width), height: Number(height) }, locale, hasTouch: IS_PHONE, isMobile: IS_PHONE };
/** The colour scheme does not change the length of a text, so translations need only one. */
const SCHEMES = locale === "en" ? ["dark", "light"] : ["light"];

let stops = 0;
let interrupted = false;

/** Declares a part of the tour. Each needs those before it, so it fails at once if one of them did not reach its end. */
export const chapter = (name, play) => check(name, async () => {
  assert.ok(!interrupted, "an earlier chapter did not reach its end");
  interrupted = true;
  await play();
  interrupted = false;
});

/**
 * Waits for the element that a stop is about, and examines the page.
 * A finding fails the test only at its end, so that one run lists them all.
 */
export async function stop(page, name, selector) {
  const record = (err) => faults.push(`${name}: ${err.actual?.join?.("; ") ?? err.message}`);
  await page.locator(selector).waitFor();
  await page.waitForFunction(() => [...document.images].every((image) => image.complete || !image.checkVisibility()));
  const number = String(++stops).padStart(2, "0");
  appendFileSync(join(process.env.PLACED_ARTIFACTS, "controls.txt"), `${name} ${await countControls(page)}\n`);
  for (const colorScheme of SCHEMES) {
    await page.emulateMedia({ colorScheme });
    await assertAccessible(page, name).catch(record);
    await page.screenshot({ path: join(process.env.PLACED_ARTIFACTS, `${number}-${name}-${colorScheme}.png`) });
  }
  const showsBoard = (await page.locator("#board").count()) > 0 && (await page.locator("dialog:modal, #stream").count()) === 0;
  await (showsBoard ? assertNoOverlap(page, name) : assertControlsApart(page, name)).catch(record);
  await assertFits(page, selector).catch(record);
  await assertTextsWhole(page).catch(record);
}

/** Counts the visible controls of the top dialog, or else of the page. The palette counts as one. */
const countControls = (page) => page.evaluate(() => {
  const screen = [...document.querySelectorAll("dialog:modal")].at(-1) ?? document.body;
  const controls = [...screen.querySelectorAll("a[href], button, input, select, summary, textarea")];
  const visible = controls.filter((control) => control.checkVisibility({ visibilityProperty: true }));
  return new Set(visible.map((control) => control.closest("#palette") ?? control)).size;
});

/** Fails if the page scrolls sideways, if a word is split over two lines, or if a text lacks its translation or a value. */
async function assertTextsWhole(page) {
  assert.deepEqual(await page.evaluate(() => {
    const found = document.documentElement.scrollWidth > innerWidth ? ["the page scrolls sideways"] : [];
    const texts = document.createTreeWalker(document.querySelector("dialog:modal") ?? document.body, NodeFilter.SHOW_TEXT);
    for (let node = texts.nextNode(); node !== null; node = texts.nextNode()) {
      const parent = node.parentElement;
      if (!parent.checkVisibility({ visibilityProperty: true }) || parent.offsetWidth <= 1) continue;
      if (/^[a-z]+\.[a-zA-Z]+$|\{\w+\}|undefined|NaN/.test(node.data)) found.push(`"${node.data}" is incomplete`);
      for (const word of node.data.matchAll(/\p{L}+/gu)) {
        const range = new Range();
        range.setStart(node, word.index);
        range.setEnd(node, word.index + word[0].length);
        const lines = new Set([...range.getClientRects()].map((box) => box.top));
        if (lines.size > 1) found.push(`"${word[0]}" is split`);
      }
    }
    return found;
  }), []);
}
