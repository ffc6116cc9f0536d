// Names, personal links, renaming, erasure, the room code and the newcomers' wait on an open board. Run by signin_test.go.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { ask, checkDialog, signedInAs, SMALL_PHONE, submit, THAI, waitConfig, waitDialogText } from "./account.mjs";
import {
  adminApi, api, assertNoOverlap, check, COOLDOWN_MS, DESKTOP, goTo, ignoreFaults, open, PHONE, settings, shot, suite, text, until,
  WAIT, waitLive, waitReady, WIFI,
} from "./harness.mjs";
import { assertFits, fromMenu, setLanguage, waitExactText } from "./panels.mjs";
import { waitText } from "./screens.mjs";

const me = (page) => page.evaluate(async () => (await fetch("api/v1/me")).json());
const stored = (page) => page.evaluate(() => JSON.stringify(localStorage));
let player;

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
  await waitDialogText(phone, "looks too much like somebody else’s");
  await checkDialog(phone, "name-taken");
  await phone.goto(link);
  await signedInAs(phone, "Ann");

  await phone.goto(`${WIFI.url}/${new URL(readFileSync(process.env.PLACED_HOST_LINK_FILE, "utf8")).hash}`);
  await waitDialogText(phone, "save your own link first");
  await checkDialog(phone, "another-link");
  await phone.click("#sign-in-submit");
  await submit(phone, "#name", "Ann");
  await phone.getByRole("button", { name: /^Desk/ }).first().waitFor(WAIT);
  assert.equal((await me(phone)).role, "host");
  await setLanguage(phone, "de");
  await ask(phone, "#erase-me");
  await phone.click("#account-confirm");
  await waitDialogText(phone, "Du bist der einzige Gastgeber");
  await waitLive(phone);
  await phone.context().close();
  ignoreFaults(/status of (401|409|422)|WebSocket/);
});

check("a device says so if its link was replaced elsewhere, also if its page was closed then", async () => {
  for (const [name, isOpen] of [["Una", true], ["Vic", false]]) {
    const page = await open(DESKTOP, name);
    await page.reload();
    await signedInAs(page, name);
    assert.equal(await page.textContent("#toasts"), "");
    const address = page.url();
    if (!isOpen) await page.goto("about:blank");
    await adminApi("people/link", "POST", { user: name });
    if (!isOpen) await page.goto(address);
    await waitText(page, "#toasts", `You are no longer signed in as ${name}`);
    await signedInAs(page, "anon-");
    await page.context().close();
  }
  ignoreFaults(/status of 401|WebSocket/);
});

check("after three tiles a name is offered, and it keeps the tiles, the cooldown and the waiting tile", async () => {
  await settings({ cooldown_ms: 0 });
  player = suite.pages.player = await open({ ...SMALL_PHONE, ...WIFI }, "", undefined, "#300,300,24");
  await waitReady(player);
  await waitConfig(player);
  await player.locator("#board").press("6");
  const placeNext = async () => {
    await player.locator("#board").press("ArrowRight");
    await player.keyboard.press("Enter");
  };
  for (const last of [false, false, true]) {
    assert.ok(await player.isHidden("#offer"));
    if (last) await settings({ cooldown_ms: COOLDOWN_MS });
    await player.evaluate(() => (window.pending_.length = 0));
    await placeNext();
    await player.waitForFunction(() => window.pending_.includes("1") && window.pending_.at(-1) === "0", null, WAIT);
  }
  await waitText(player, "#offer", "Your tiles stay yours");
  await assertNoOverlap(player, "the offer of a name");
  await checkDialog(player, "name-offer");
  await placeNext();
  await waitText(player, "#timer-text", "Places in");
  await player.tap("#offer-accept");
  await waitDialogText(player, "Your earlier tiles get the name too");
  await checkDialog(player, "anonymous");
  await submit(player, "#name", THAI);
  await waitExactText(player, "#account", THAI);
  await waitLive(player);
  assert.match(await text(player, "#timer-text"), /^Places in/);
  assert.equal(await player.evaluate(() => JSON.parse(localStorage["placed.visit"]).user), (await me(player)).user);
  // The newest placement reaches a user's history about a second late.
  await until(async () => (await api(`/api/v1/users/${encodeURIComponent(THAI)}/history`)).items.length === 3);
  await fromMenu(player, "#mine-open");
  await player.waitForFunction(() => document.querySelectorAll("#mine li").length === 3, null, WAIT);
  await player.click("#mine .close");
});

check("a renamed player is told, and keeps the waiting tile", async () => {
  const name = "\u{20BB7}".repeat(48); // the longest name, with 96 UTF-16 units
  await adminApi("people/rename", "POST", { user: THAI, name });
  await waitText(player, "#toasts", `Your name was changed to ${name}.`);
  await waitLive(player);
  assert.match(await text(player, "#timer-text"), /^Places in/);
  await player.click("#disarm");
  await goTo(player, 301, 300, 32);
  await player.press("#board", "i");
  await waitText(player, "#tile-who", name);
  await assertNoOverlap(player, "a long name on a card");
  await shot(player, "long-name-card");
  await player.click("#tile-whose");
  await player.waitForFunction(() => document.querySelectorAll("#trail-list li").length === 3, null, WAIT);
  assert.equal(await text(player, "#trail-title"), `Tiles by ${name}`);
  await assertFits(player, "#trail");
  await player.click("#account");
  await waitDialogText(player, `You are ${name}`);
  await assertFits(player, "#account-dialog");
  await checkDialog(player, "long-name");
  await player.keyboard.press("Escape");
  await adminApi("people/rename", "POST", { user: name, name: "Somchai" });
  await signedInAs(player, "Somchai");
});

check("a new link ends the old one, and no tab reconnects before the new cookie is in", async () => {
  const { link } = await player.evaluate(async () => (await fetch("api/v1/link", { method: "POST" })).json());
  const otherTab = await player.context().newPage();
  await otherTab.goto(WIFI.url, WAIT);
  await signedInAs(otherTab, "Somchai");
  await ask(player, "#replace-link");
  await checkDialog(player, "replace-link");
  await player.route("**/link/replace", async (route) => {
    for (const tab of [player, otherTab]) await tab.waitForSelector('#status[data-state="parked"]', WAIT);
    await route.continue();
  });
  await player.press("#account-confirm", "Enter");
  await waitDialogText(player, "The old link no longer works");
  await checkDialog(player, "new-link");
  for (const tab of [player, otherTab]) await waitLive(tab);
  assert.equal((await me(otherTab)).user, "Somchai");
  await otherTab.close();
  const use = (invite) => api("/api/v1/invite", { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify({ invite }) });
  await assert.rejects(use(link), /403/);
  assert.equal((await use(await player.inputValue("#my-link"))).user, "Somchai");
  await player.keyboard.press("Escape");
});

check("an erased player leaves nothing in the browser, and their tiles show a former player", async () => {
  assert.match(await stored(player), /Somchai/);
  await setLanguage(player, "fr");
  await ask(player, "#erase-me");
  await waitDialogText(player, "irréversible");
  await waitDialogText(player, "sera masqué"); // the name came with a rename
  await assertFits(player, "#account-dialog");
  await checkDialog(player, "erase-me");
  await player.tap("#account-confirm");
  await signedInAs(player, "anon-");
  assert.doesNotMatch(await stored(player), /Somchai/);
  await waitLive(player);
  await player.locator("#board").press("i");
  await waitText(player, "#tile-who", /ancien joueur \w{6}/);
  await player.click("#tile-whose");
  await player.waitForFunction(() => document.querySelectorAll("#trail-list li").length === 3, null, WAIT);
  const { user } = await me(player);
  await ask(player, "#erase-me"); // anonymous players can leave too
  await player.click("#account-confirm");
  await player.waitForSelector(`#account[data-user^="anon-"]:not([data-user="${user}"])`, WAIT);
  await player.context().close();
  delete suite.pages.player;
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

  await desktop.context().clearCookies();
  await desktop.reload(WAIT);
  await desktop.click("#account");
  const fullWidth = room.code.replace(/./g, (c) => String.fromCharCode(c.charCodeAt(0) + 0xfee0));
  await desktop.fill("#room-code", fullWidth);
  // The node gives the name, but the browser gets neither the answer nor its cookie.
  await desktop.route("**/login/*", async (route) => {
    const { cookie, origin } = await route.request().allHeaders();
    await fetch(route.request().url(), { method: "POST", headers: { cookie: cookie ?? "", origin, "Placed-Room": room.code } });
    await route.abort();
  }, { times: 1 });
  await submit(desktop, "#name", "Latecomer");
  await waitDialogText(desktop, "cannot be reached");
  assert.equal((await adminApi("people?search=Latecomer", "GET")).people.length, 1);
  await desktop.click("#sign-in-submit");
  await signedInAs(desktop, "Latecomer");
  for (const page of [phone, desktop]) await page.context().close();
  ignoreFaults(/status of 403|ERR_FAILED/);
});
