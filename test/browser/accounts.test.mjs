// Signing in at a provider on loopback. Run by signin_test.go.

import assert from "node:assert/strict";
import { ask, checkDialog, signedInAs, waitDialogText } from "./account.mjs";
import { hostAs } from "./desk.mjs";
import { adminApi, check, DESKTOP, ignoreFaults, open, PHONE, WAIT, waitReady } from "./harness.mjs";

async function visit(page, provider, answer) {
  await page.getByRole("link", { name: `Sign in with ${provider}` }).click();
  await page.getByRole("link", { name: answer, exact: true }).click();
}

let desktop;

check("an account keeps its name, and failures at the provider are explained", async () => {
  const room = await adminApi("room", "POST", { on: true });
  const phone = await open({ ...PHONE, userAgent: "Instagram 339.0" }, "", undefined, new URL(room.link).hash);
  await waitDialogText(phone, "Open in browser");
  await visit(phone, "oidc", "No");
  await waitDialogText(phone, "You cancelled the sign-in");
  await visit(phone, "oauth2", "Yes");
  await waitDialogText(phone, "did not answer properly");
  await checkDialog(phone, "providers");
  const reasons = [["new&days=30", "at least 30 days old"], ["outsider", "Only members"], ["limited", "too many requests"]];
  for (const [reason, text] of reasons) {
    await phone.evaluate((hash) => (location.hash = hash), `#sign-in=${reason}`);
    await waitDialogText(phone, text);
  }
  await visit(phone, "oidc", "Yes");
  assert.equal(await phone.inputValue("#name"), "Ann Lee");
  await checkDialog(phone, "account-name");
  await phone.click("#sign-in-submit");
  await signedInAs(phone, "Ann Lee");
  await waitReady(phone);

  desktop = await open({ ...DESKTOP, serviceWorkers: "allow" }, "", undefined, "#70,30,24");
  await desktop.click("#account");
  await waitDialogText(desktop, "Sign in with oidc");
  assert.doesNotMatch(await desktop.innerText("#account-dialog"), /app’s browser|cookie/);
  await visit(desktop, "oidc", "No");
  await visit(desktop, "oidc", "Yes");
  await desktop.waitForURL(/\/#70,30,24$/, WAIT); // the spot of the link outlasts both visits
  await signedInAs(desktop, "Ann Lee");
  await phone.context().close();
  ignoreFaults(new RegExp(`^requested ${process.env.PLACED_PROVIDER_URL}/`));
});

check("an account can host", () => hostAs(desktop, "Ann Lee", { links: true }));

check("a webhook's link opens the desk's reports", async () => {
  await desktop.goto(new URL("?desk=reports", desktop.url()).href);
  await desktop.locator('#desk-reports[aria-selected="true"]').waitFor();
  assert.equal(new URL(desktop.url()).searchParams.has("desk"), false);
  await desktop.reload();
  await signedInAs(desktop, "Ann Lee");
});

check("an erased account cannot join again, as its confirmation says", async () => {
  await adminApi("moderators", "POST", { name: "Hedy", role: "host" });
  await ask(desktop, "#erase-me");
  await waitDialogText(desktop, "cannot join this board again");
  await checkDialog(desktop, "erase-account");
  await desktop.click("#account-confirm");
  await desktop.click('#account[data-user=""]');
  await visit(desktop, "oidc", "Yes");
  await waitDialogText(desktop, "was removed from the board");
  ignoreFaults(new RegExp(`^requested ${process.env.PLACED_PROVIDER_URL}/`));
});
