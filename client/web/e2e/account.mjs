// What the tests of the account dialog share.

import { accessible, shot, WAIT } from "./harness.mjs";

export const signedInAs = (page, prefix) => page.waitForSelector(`#account[data-user^="${prefix}"]`, WAIT);
export const told = (page, words) => page.locator("#account-dialog[open]").getByText(words).waitFor(WAIT);

export async function submit(page, selector, value) {
  await page.fill(selector, value);
  await page.click("#sign-in-submit");
}

/** Checks the dialog with axe and keeps a screenshot. */
export async function inspect(page, name) {
  await accessible(page, name);
  await shot(page, name);
}
