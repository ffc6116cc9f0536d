// What the tests of the account dialog share.

import { assertAccessible, PHONE, shot, WAIT } from "./harness.mjs";

/** A name of 25 letters and 75 bytes, of which the protocols show the first 48. */
export const THAI = "สมชายรักการวาดภาพบนกระดาน";
export const SMALL_PHONE = { ...PHONE, viewport: { width: 320, height: 568 } };

export const signedInAs = (page, prefix) => page.waitForSelector(`#account[data-user^="${prefix}"]`, WAIT);
export const waitDialogText = (page, words) => page.locator("#account-dialog[open]").getByText(words).waitFor(WAIT);

/** Waits until the page has fetched the config. It offers a name only after that. */
export const waitConfig = (page) => page.waitForFunction(
  () => performance.getEntriesByType("resource").some(({ name }) => name.endsWith("/api/v1/config")), null, WAIT,
);

export async function submit(page, selector, value) {
  await page.fill(selector, value);
  await page.click("#sign-in-submit");
}

/** Opens the dialog, and presses a button that asks before it acts. */
export async function ask(page, selector) {
  await page.click("#account");
  await page.click(selector);
  await page.waitForSelector("#account-confirm", WAIT);
}

/** Checks the dialog with axe and keeps a screenshot. */
export async function checkDialog(page, name) {
  await assertAccessible(page, name);
  await shot(page, name);
}
