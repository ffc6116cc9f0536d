// Steps that would lose something ask first, and open screens follow what changes elsewhere. Run by signin_test.go.

import assert from "node:assert/strict";
import { checkDialog, signedInAs, SMALL_PHONE, submit, THAI, waitDialogText } from "./account.mjs";
import {
  confirmStep, fetchSettings, openWithRole, pollFor, press, section, tab, waitState, waitVisible,
} from "./desk.mjs";
import {
  adminApi, api, check, DESKTOP, followLink, goTo, ignoreFaults, load, open, placeAs, settings, shot, suite, tokenOf,
  tokens, until, WIFI,
} from "./harness.mjs";
import { CLIPBOARD, fromMenu, inEveryLanguage } from "./panels.mjs";
import { waitText } from "./screens.mjs";

const PHONE = { ...SMALL_PHONE, ...CLIPBOARD };
let host;
let player;

/** Places a tile as the page's user, and waits until their history lists it. */
async function placeTile(x, page = player) {
  tokens.set("player", await tokenOf(page));
  await placeAs("player", x, 10, 5);
  const user = encodeURIComponent(`${await page.getAttribute("#account", "data-user")} `);
  await until(async () => (await api(`/api/v1/users/${user}/history`)).items.length > 0);
}

check("Sign out asks until the player has copied their link", async () => {
  player = suite.pages.player = await open(PHONE, ".");
  await placeTile(10);
  await fromMenu(player, "#mine-open");
  await player.waitForSelector("#mine li"); // although the name is path syntax
  await player.click("#account");
  await player.click("#sign-out");
  await waitDialogText(player, "you cannot come back as .");
  await checkDialog(player, "sign-out-question");
  await player.click("#my-link-copy");
  await waitDialogText(player, "Link copied");
  await player.click("#account-cancel");
  await player.click("#sign-out");
  await signedInAs(player, "anon-");
});

check("a code or a link asks before it abandons anonymous tiles, and open panels then drop them", async () => {
  const [card] = await adminApi("invites", "POST", { names: [THAI] });
  await player.setViewportSize(DESKTOP.viewport);
  await placeTile(20);
  await fromMenu(player, "#mine-open");
  await player.waitForSelector("#mine li");
  await player.click("#rankings-open");
  await waitText(player, "#rankings-own", "You");
  const anonymous = await tokenOf(player);
  for (const code of [card.code, card.code.replaceAll("-", "").toLowerCase()]) {
    await player.click("#account");
    await submit(player, "#name", code);
    await waitDialogText(player, "but are no longer yours");
    await player.keyboard.press("Escape");
  }
  assert.equal(await tokenOf(player), anonymous);
  ignoreFaults(/status of 422/);
  await followLink(player, new URL(card.link).hash);
  await waitDialogText(player, "but are no longer yours");
  await player.click("#sign-in-submit");
  await signedInAs(player, THAI.slice(0, 5));
  assert.ok(await player.isHidden("#mine"));
  assert.doesNotMatch(await player.textContent("#rankings-own"), /1 tile/);
  await player.click("#rankings-open");
});

check("a name that resembles a code gets no such question", async () => {
  for (const [x, name] of [[40, "DarkMaster99"], [41, "john-paul-jose"]]) {
    const page = await open(PHONE, "");
    await signedInAs(page, "anon-");
    await placeTile(x, page);
    await page.click("#account");
    await submit(page, "#name", name);
    await signedInAs(page, name);
    await page.close();
  }
  ignoreFaults(/status of 403/);
});

check("a player with a long name is offered Report only for the tiles of others", async () => {
  await placeTile(30);
  for (const [x, isOffered] of [[20, true], [30, false]]) {
    await goTo(player, x, 10);
    await player.mouse.click(640, 400);
    await waitText(player, `#tile[data-at="${x},10"] #tile-who`, "placed by");
    assert.equal(await player.isVisible("#tile-report"), isOffered);
  }
  await player.click("#tile-close");
});

check("the news of growth goes when the board shrinks", async () => {
  await settings({ width: 80 });
  await player.waitForSelector("#growth-area");
  await settings({ width: 60 });
  await player.waitForSelector("#growth-area", { state: "detached" });
});

check("the lists in Settings show their choices whole on a small phone", async () => {
  await player.setViewportSize(PHONE.viewport);
  await inEveryLanguage(player, async (language) => {
    await player.dispatchEvent("#settings-open", "click");
    await player.waitForSelector("#settings");
    await shot(player, `settings-${language}`);
    const cut = await player.locator("#settings select").evaluateAll((lists) => lists.filter((list) => {
      const given = list.offsetWidth;
      list.style.width = "max-content";
      return list.offsetWidth > given;
    }).map((list) => list.id));
    assert.deepEqual(cut, [], language);
    await player.click("#settings-close");
  });
});

check("typed times outlast another host's plan, and an emptied time is cancelled", async () => {
  host = await openWithRole({ ...DESKTOP, ...WIFI }, "Hedy", "host");
  await tab(host, "event");
  await section(host, "Schedule");
  await host.getByLabel("Closes").fill(new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 16));
  await settings({}, { plan_add: [{ at_ms: Date.now() + 9_000_000, patch: { width: 70 } }] });
  await pollFor(host, host.locator("#desk li", { hasText: "70 × 40" }));
  await shot(host, "typed-times");
  await press(host, "Apply");
  await confirmStep(host);
  assert.equal((await fetchSettings()).plan.length, 2);

  await press(host, "Set-up guide");
  for (let step = 1; step < 3; step++) await press(host, "Next");
  await host.getByLabel("Closes").fill("");
  await press(host, "Next");
  await waitVisible(host, "will no longer happen by itself");
  await confirmStep(host);
  await waitVisible(host, "step 4 of 4");
  assert.deepEqual((await fetchSettings()).plan.map((p) => p.patch.width), [70]);
});

check("a chosen palette outlasts a conflict", async () => {
  await tab(host, "event");
  await section(host, "Colours");
  const choice = host.locator("#desk details[open] select");
  await choice.selectOption("rich");
  await settings({ palette: [...(await fetchSettings()).palette, { name: "mud", rgb: 0x123456 }] });
  await press(host, "Save");
  await waitVisible(host, "Your entries are still here");
  await waitState(host, "Colours", "17");
  assert.equal(await choice.inputValue(), "rich");
  await press(host, "Save");
  await waitVisible(host, "Saved");
  assert.equal(await choice.inputValue(), "current");
});

check("after a new room code, the host's projector shows it, and another shows none", async () => {
  const first = await adminApi("room", "POST", { on: true });
  await tab(host, "people");
  await section(host, "Projector");
  await host.getByLabel("Show the room code").check();
  const link = new URL(await host.getAttribute("#desk-projector", "href"));
  const own = await host.context().newPage();
  await own.goto(link.href);
  const other = await load({ ...DESKTOP, ...WIFI }, undefined, link.search + link.hash);
  for (const projector of [own, other]) await waitText(projector, "#stream-join", first.code);
  const second = await adminApi("room", "POST", { on: true });
  await waitText(own, "#stream-join", second.code);
  await waitText(other, "#stream-join", "Ask the host for the room code.");
  for (const projector of [own, other]) await projector.close();
  ignoreFaults(/status of 401/);
});

check("the gate takes the room code after a mistyped one, also from the keyboard alone", async () => {
  await settings({ private: true });
  const { code } = await adminApi("room", "GET");
  const guest = (suite.pages.guest = await load(PHONE));
  await guest.fill("#gate-code", code.slice(0, -1));
  await guest.click("#gate-sign-in");
  await waitDialogText(guest, "You need the current room code");
  await guest.click("#account-cancel");
  await guest.waitForSelector("#gate-code:focus");
  await guest.keyboard.type("AAAABBBBCCCC\n");
  await waitDialogText(guest, "No card has this code");
  await submit(guest, "#invite", code);
  await signedInAs(guest, "anon-");
  ignoreFaults(/status of 40[13]|WebSocket/);
});
