// A private board with invites. Run by page_test.go.

import assert from "node:assert/strict";
import { signedInAs, submit } from "./account.mjs";
import { adminApi, assertAccessible, check, DESKTOP, ignoreFaults, open, PHONE, settings, shot, WAIT, waitLive } from "./harness.mjs";

const waitGate = (page) => page.waitForSelector("#gate", WAIT);

for (const [kind, device, polling] of [["websocket", DESKTOP, false], ["polling", PHONE, true]]) {
  check(`a private board asks strangers to sign in, and works for members (${kind})`, async () => {
    await settings({ private: false, polling });
    const page = await open(device, "");
    await settings({ private: true });
    await waitGate(page);
    assert.ok(await page.isHidden("#board"), "the board that the visitor was watching is hidden");

    await page.reload();
    await waitGate(page);
    await assertAccessible(page, "the gate");
    await shot(page, `gate-${kind}`);
    const [invite] = await adminApi("invites", "POST", { names: [kind], by: "e2e", why: "test" });
    await page.keyboard.press("Enter");
    await submit(page, "#invite", invite.link);
    await waitLive(page);
    await signedInAs(page, kind);

    await page.reload();
    await waitLive(page);
    await signedInAs(page, kind);
    await page.click("#account");
    await page.click("#sign-out");
    await waitGate(page);

    await page.evaluate((hash) => (location.hash = hash), new URL(invite.link).hash);
    await waitLive(page);
    await adminApi("invites/revoke", "POST", { invites: [kind], by: "e2e", why: "test" });
    await waitGate(page);
    await page.context().close();
    ignoreFaults(/status of 401|WebSocket/);
  });
}

check("a link leads to its page after the sign-in, also if an app has encoded its #", async () => {
  await settings({ private: false, polling: false });
  const page = await open(PHONE, "");
  await settings({ private: true });
  await waitGate(page);
  const [invite] = await adminApi("invites", "POST", { names: ["guest"], by: "e2e", why: "test" });
  await page.goto(new URL("/archive/%23work", page.url()).href);
  await page.tap("#gate-sign-in");
  await page.fill("#invite", invite.link);
  await page.tap("#sign-in-submit");
  await page.waitForURL(({ pathname, hash }) => pathname + hash === "/archive/#work", WAIT);

  await page.context().clearCookies();
  await page.goto(new URL(`/${new URL(invite.link).hash.replace("#", "%23")}`, page.url()).href);
  await signedInAs(page, "guest");
  assert.doesNotMatch(page.url(), /invite/);
  await page.context().close();
  ignoreFaults(/status of 401|WebSocket/);
});
