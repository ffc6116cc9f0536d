// The captcha for newcomers, against a stand-in for its provider. While it is off, the harness fails any request to that stand-in.

import assert from "node:assert/strict";
import { checkDialog, signedInAs, SMALL_PHONE, submit, waitDialogText } from "./account.mjs";
import { checkDesk, openWithRole, press, section, tab, waitVisible } from "./desk.mjs";
import { check, DESKTOP, ignoreFaults, open, PHONE, settings, shot, suite, waitLive } from "./harness.mjs";

const PROVIDER = process.env.PLACED_CAPTCHA_URL;
const solve = (page) => page.frameLocator("#captcha iframe").getByRole("button").click();
/** Lets the widget report errors. */
async function fail(page, ...codes) {
  await page.waitForSelector("#captcha iframe");
  await page.evaluate((list) => list.forEach((code) => window.failCaptcha(code)), codes);
}
let early;

check("a host turns the captcha on", async () => {
  early = suite.pages.early = await open(DESKTOP, "");
  await signedInAs(early, "anon-");
  const host = await openWithRole(PHONE, "Hanna", "host");
  await tab(host, "people");
  await section(host, "Who may join");
  await section(host, "Newcomers");
  await host.getByLabel("Check newcomers").check();
  await press(host, "Save");
  await waitVisible(host, "Saved.");
  await checkDesk(host, "captcha-desk");
  await host.context().close();
  delete suite.pages.Hanna;
});

check("a player who has joined takes a name without it", async () => {
  await early.click("#account");
  await submit(early, "#name", "Ann");
  await signedInAs(early, "Ann");
});

check("a page from before the captcha reloads to show it, and outlasts its passing errors", async () => {
  await early.context().clearCookies(); // signing out would reload the page
  await early.click("#account");
  await Promise.all([early.waitForEvent("load"), early.click("#sign-in-submit")]);
  await waitLive(early);
  for (const codes of [["110200"], ["300030", "600010", "300030"]]) { // a lasting error, and too many passing ones
    await early.click("#sign-in-submit");
    await fail(early, ...codes);
    await waitDialogText(early, "The check has failed");
  }
  await early.click("#sign-in-submit");
  await fail(early, "300030", "110600");
  await solve(early);
  await signedInAs(early, "anon-");
  ignoreFaults(new RegExp(`status of 403|${PROVIDER}`));
});

check("a newcomer hears of an outage, and then solves one captcha, even if their first name is taken", async () => {
  const phone = (suite.pages.phone = await open(SMALL_PHONE, ""));
  await phone.route(`${PROVIDER}/**`, (route) => route.abort(), { times: 1 });
  await phone.click("#account");
  await submit(phone, "#name", "Ann");
  await waitDialogText(phone, "not available right now");
  await checkDialog(phone, "captcha-away");

  await phone.click("#sign-in-submit");
  await phone.waitForSelector("#captcha iframe");
  await phone.keyboard.press("Escape"); // must not leave the dialog waiting for this widget
  await phone.click("#account");
  await submit(phone, "#name", "Ann");
  const { x, width } = await phone.locator("#captcha iframe").boundingBox();
  assert.ok(x >= 0 && x + width <= SMALL_PHONE.viewport.width, "the widget fits the screen");
  await shot(phone, "captcha");
  await solve(phone);
  await waitDialogText(phone, "Somebody has that name");
  await submit(phone, "#name", "Bob");
  await signedInAs(phone, "Bob");
  ignoreFaults(new RegExp(`status of 40[39]|ERR_FAILED|requested ${PROVIDER}`));
});

check("a newcomer with a name solves one captcha, even if names are not kept", async () => {
  await settings({ keep_names: false });
  const page = (suite.pages.unkept = await open(DESKTOP, ""));
  await page.click("#account");
  await submit(page, "#name", "Cyd");
  await solve(page);
  await signedInAs(page, "Cyd");
  ignoreFaults(new RegExp(`status of 403|requested ${PROVIDER}`));
});
