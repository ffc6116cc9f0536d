// Reads what the desk sends to the printer.

import { press } from "./desk.mjs";

/** Presses a button, and returns the name and the code on each card that it prints. */
export async function printedBy(page, label) {
  await page.evaluate(() => {
    window.printed_ = false;
    window.print = () => (window.printed_ = true);
  });
  await press(page, label);
  await page.waitForFunction(() => window.printed_);
  const read = (cards) => cards.map((card) => ["h2", "code"].map((tag) => card.querySelector(tag).textContent));
  return page.locator("#desk-cards > div").evaluateAll(read);
}
