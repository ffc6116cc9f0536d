// Invite links on a board that requires them. Run by page_test.go.

import assert from "node:assert/strict";
import { hostAs, section, tab, waitVisible } from "./desk.mjs";
import { adminApi, check, DESKTOP, ignoreFaults, open, settings, shot, text, WAIT, waitLive } from "./harness.mjs";
import { assertOneLine, waitText } from "./screens.mjs";

const named = (page, name) => page.waitForFunction((n) => document.getElementById("account").textContent === n, name, WAIT);

check("an invite's link asks for a name once, and greets on every other device", async () => {
  const [invite] = await adminApi("invites", "POST", { count: 1, by: "e2e", why: "test" });
  const hash = new URL(invite.link).hash;
  const first = await open(DESKTOP, "", undefined, hash);
  await first.waitForSelector("#account-dialog[open]", WAIT);
  assert.equal(await text(first, "#account-error"), "", "a new invite is no error");
  await shot(first, "invite-first");
  await first.fill("#name", "Guest3");
  await first.click("#sign-in-submit");
  await named(first, "Guest3");
  // A toast may be gone before the board has loaded, so record them.
  const second = await open(DESKTOP, "", (page) => page.addInitScript(() => {
    window.toasts_ = "";
    new MutationObserver(() => (window.toasts_ += document.getElementById("toasts")?.textContent ?? "")).observe(document, { childList: true, subtree: true });
  }), hash);
  await named(second, "Guest3");
  await waitLive(second);
  assert.match(await second.evaluate(() => window.toasts_), /Welcome, Guest3!/);
  assert.ok(await second.locator("#account-dialog").isHidden(), "the name is asked for only once");
  await shot(second, "invite-second");
  const third = await open(DESKTOP, "", undefined, `${hash.slice(0, -4)}AAAA`);
  await third.waitForSelector("#account-error", WAIT);
  assert.match(await text(third, "#account-error"), /^This invite is not .* another one\. It was not made by this board/);
  for (const page of [first, second, third]) await page.context().close();
  ignoreFaults(/status of (422|403)/);
});

check("a closed board asks nobody to sign in", async () => {
  await settings({ frozen: true });
  const page = await open(DESKTOP, "", undefined, "#300,300,24");
  await waitText(page, "#timer-text:visible", "Closed");
  await page.click('label[title="red"]');
  await page.mouse.click(640, 300);
  await waitText(page, "#toasts", "not open");
  await settings({ frozen: false });
  await waitText(page, "#step", "Type your card’s code");
  await assertOneLine(page, "signed-out", "#step");
  assert.ok(await page.isHidden("#account-dialog"));
  await page.context().close();
});

check("an invite's link works in a tab that shows the board already", async () => {
  const [invite] = await adminApi("invites", "POST", { count: 1, by: "e2e", why: "test" });
  const { hash } = new URL(invite.link);
  const page = await open(DESKTOP, "", undefined, "#300,300,24");
  await page.evaluate((h) => {
    location.hash = h;
    history.replaceState(null, "", "#300,300,24"); // as the view does while it moves
  }, hash);
  await page.waitForSelector("#account-dialog[open]", WAIT);
  await page.fill("#name", "Guest4");
  await page.click("#sign-in-submit");
  await named(page, "Guest4");
  await waitLive(page);
  assert.ok(!page.url().includes("invite"), "the invite is removed from the URL");
  await hostAs(page, "Guest4", { links: true });
  await tab(page, "people");
  await section(page, "Who may join");
  await waitVisible(page, "--auth invite");
  assert.equal(await page.getByRole("button", { name: "Anybody" }).count(), 0, "the operator's flag wins");
  await page.context().close();
  ignoreFaults(/status of 422/); // the first attempt had no name
});
