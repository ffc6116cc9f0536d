// What the tests of the account dialog share.

import { assertAccessible, shot, WAIT } from "./harness.mjs";

export const signedInAs = (page, prefix) => page.waitForSelector(`#account[data-user^="${prefix}"]`, WAIT);
export const waitDialogText = (page, words) => page.locator("#account-dialog[open]").getByText(words).waitFor(WAIT);

export async function submit(page, selector, value) {
  await page.fill(selector, value);
  await page.click("#sign-in-submit");
}

/** Checks the dialog with axe and keeps a screenshot. */
export async function checkDialog(page, name) {
  await assertAccessible(page, name);
  await shot(page, name);
}
