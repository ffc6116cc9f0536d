// Names, personal links, the room code and the newcomers' wait on an open board. Run by signin_test.go.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { checkDialog, signedInAs, submit, waitDialogText } from "./account.mjs";
import { adminApi, check, DESKTOP, ignoreFaults, open, PHONE, settings, WAIT, WIFI } from "./harness.mjs";

check("a name belongs to its first taker, on a second device too, and the host keeps it", async () => {
  const desktop = await open({ ...DESKTOP, ...WIFI }, "Ann");
  await desktop.click("#account");
  await desktop.click("#my-link-copy");
  await waitDialogText(desktop, "Link copied");
  await desktop.click("#my-link-qr");
  const link = await desktop.inputValue("#my-link");
  assert.ok(link.startsWith(`${WIFI.url}/#invite=`), link);
  await checkDialog(desktop, "my-link");
  await desktop.context().close();

  const phone = await open({ ...PHONE, ...WIFI, colorScheme: "dark" }, "");
  await phone.click("#account");
  await submit(phone, "#name", "\u0410nn");
  await waitDialogText(phone, "one that looks like it");
  await checkDialog(phone, "name-taken");
  await phone.goto(link);
  await signedInAs(phone, "Ann");

  await phone.goto(`${WIFI.url}/${new URL(readFileSync(process.env.PLACED_HOST_LINK_FILE, "utf8")).hash}`);
  await waitDialogText(phone, "save your own link first");
  await checkDialog(phone, "another-link");
  await phone.click("#sign-in-submit");
  await submit(phone, "#name", "Ann");
  await phone.getByRole("button", { name: /^Desk/ }).first().waitFor(WAIT);
  assert.equal(await phone.evaluate(async () => (await (await fetch("api/v1/me")).json()).role), "host");
  await phone.context().close();
  ignoreFaults(/status of (401|409|422)|WebSocket/);
});

check("newcomers need the room code, typed or in a link, and see their wait", async () => {
  await settings({ newcomer_wait_ms: 600_000 });
  const old = await adminApi("room", "POST", { on: true });
  const room = await adminApi("room", "POST", { on: true });
  const phone = await open({ ...PHONE, locale: "de-DE" }, "", undefined, new URL(old.link).hash);
  await waitDialogText(phone, "aktuellen Raumcode");
  await checkDialog(phone, "room-code");
  await submit(phone, "#room-code", room.code.toLowerCase());
  await signedInAs(phone, "anon-");
  const desktop = await open(DESKTOP, "", undefined, new URL(room.link).hash);
  await signedInAs(desktop, "anon-");
  await desktop.waitForSelector('#timer[data-state="waiting"]', WAIT);
  for (const page of [phone, desktop]) await page.context().close();
  ignoreFaults(/status of 403/);
});
