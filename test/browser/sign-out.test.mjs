// A tablet with several tabs passes from one pupil to the next. Run by signin_test.go, once for each sign-in mode.

import assert from "node:assert/strict";
import { ask, signedInAs, submit } from "./account.mjs";
import {
  adminApi, check, control, endCooldowns, ignoreFaults, open, settings, shot, suite, WAIT, waitAsync, waitLive,
  waitReady, WIFI,
} from "./harness.mjs";

const { PLACED_MODE, PLACED_URL } = process.env;
const TABLET = { viewport: { width: 820, height: 640 }, hasTouch: true };
const TITLE = "Class 4b";
const EXPECTED_FAULTS = /status of 401|WebSocket|^requested http:\/\/127/; // the provider is on loopback too

const cardOf = async (name) => (await adminApi("invites", "POST", { names: [name], by: "e2e", why: "test" }))[0];
const followCard = (tab, card) => tab.evaluate((hash) => (location.hash = hash), new URL(card.link).hash);
const hasSavedBoard = (tab) => tab.evaluate(async () => (await window.caches?.has("placed-board")) ?? false);
const waitToast = (tab, words) => tab.locator("#toasts").getByText(words).waitFor();
const stored = (tab) => tab.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }]));

/** Makes the page save its board now, as it does when it is hidden. */
const saveBoard = (tab) => tab.evaluate(() => {
  Object.defineProperty(document, "hidden", { value: true, configurable: true });
  document.dispatchEvent(new Event("visibilitychange"));
  delete document.hidden;
  document.dispatchEvent(new Event("visibilitychange"));
});

async function waitSavedBoard(tab) {
  await tab.waitForFunction(() => navigator.serviceWorker.controller !== null, null, WAIT);
  await saveBoard(tab);
  await waitAsync(tab, async () => (await caches.match("last", { cacheName: "placed-board" })) !== undefined);
}

/** Runs act, and waits until each tab has loaded a new page. */
const reloading = (tabs, act) => Promise.all([...tabs.map((tab) => tab.waitForEvent("load", WAIT)), act()]);

// The ways to sign in. Each takes a tab, a name, and the room code.

async function byName(tab, name, code) {
  await tab.locator("#account, #gate-sign-in").filter({ visible: true }).click();
  if (code) {
    assert.equal(await tab.inputValue("#room-code"), "", "the room code is not filled in");
    await tab.fill("#room-code", code);
  }
  await submit(tab, "#name", name);
}

const byCard = async (tab, name) => followCard(tab, await cardOf(name));

/** The provider has one account. So only Ann uses it, and keeps the name that she chose first. */
async function byAccount(tab, name) {
  if (!name.startsWith("Ann")) return byCard(tab, name);
  await tab.locator("#account, #gate-sign-in").filter({ visible: true }).click();
  await tab.getByRole("link", { name: "Sign in with oidc" }).click();
  await tab.getByRole("link", { name: "Yes", exact: true }).click();
  await tab.locator('#name, #account[data-user^="Ann"]').first().waitFor();
  if (await tab.isVisible("#name")) await submit(tab, "#name", name);
}

async function assertShutOut(tab) {
  await tab.waitForSelector("#gate", WAIT);
  await tab.evaluate(() => document.activeElement.blur());
  await tab.keyboard.press("m");
  assert.equal(await tab.locator("dialog[open]").count(), 0, "no key opens the menu");
  assert.doesNotMatch(await tab.content(), new RegExp(TITLE));
  assert.equal(await tab.locator("#palette input").count(), 0, "the page has never had the board's settings");
  assert.doesNotMatch(await tab.locator("body").ariaSnapshot(), /Menu|Pixel board|Zoom/);
  assert.equal(await hasSavedBoard(tab), false);
}

const BOARDS = {
  open: [
    { way: "a name", signIn: byName },
    { way: "the room code", signIn: byName, room: true },
    { way: "the room code", signIn: byName, room: true, isPrivate: true, device: WIFI },
    { way: "cards", signIn: byCard, list: true, device: WIFI, polling: true },
    { way: "cards", signIn: byCard, list: true, isPrivate: true },
  ],
  invite: [{ way: "invites", signIn: byCard }, { way: "invites", signIn: byCard, isPrivate: true }],
  accounts: [{ way: "accounts", signIn: byAccount }, { way: "accounts", signIn: byAccount, isPrivate: true }],
}[PLACED_MODE];

for (const [i, board] of BOARDS.entries()) {
  const { way, signIn, room = false, list = false, isPrivate = false, polling = false, device } = board;
  check(`signing out ends everything in all tabs (${way}, ${isPrivate ? "private" : "public"})`, async () => {
    await settings({ title: TITLE, private: false, invites_only: list, polling });
    const code = room ? (await adminApi("room", "POST", { on: true })).code : "";
    const first = (suite.pages.first = await open({ ...TABLET, ...device }, ""));
    if (isPrivate) {
      await settings({ private: true });
      await assertShutOut(first);
    }
    await signIn(first, `Ann${i}`, code);
    await signedInAs(first, "Ann");
    const ann = await first.getAttribute("#account", "data-user");

    // In a second tab, Ann places one tile and queues another.
    const second = (suite.pages.second = await first.context().newPage());
    await second.goto(`${device?.url ?? PLACED_URL}/#${100 + 10 * i},100,24`, WAIT);
    await signedInAs(second, ann);
    await waitLive(second);
    await endCooldowns(second);
    await second.locator("#board").press("6");
    await second.keyboard.press("ArrowRight");
    await second.keyboard.press("Enter");
    await second.waitForSelector('#timer[data-state="waiting"]', WAIT);
    await second.keyboard.press("ArrowRight");
    await second.keyboard.press("Enter");
    await second.waitForSelector("#disarm", WAIT);
    await second.evaluate((room) => {
      sessionStorage.setItem("placed.room", room);
      localStorage.setItem("placed.templateChoice", '{"kept":1}');
    }, code);
    assert.match(await stored(second), new RegExp(ann));

    await first.bringToFront();
    await first.tap("#account");
    await reloading([first, second], async () => {
      await first.tap("#sign-out");
      if (signIn === byName) await first.click("#account-confirm"); // only the link leads back to a chosen name
    });
    for (const tab of [first, second]) {
      await (isPrivate ? assertShutOut(tab) : waitLive(tab));
      assert.doesNotMatch(await tab.content(), new RegExp(ann));
      assert.doesNotMatch(await stored(tab), new RegExp(`${ann}|placed.room|placed.unsent|placed.lastTile`));
      assert.match(await stored(tab), /templateChoice/);
    }
    const cookies = await first.context().cookies();
    assert.ok(cookies.some(({ name }) => name.endsWith("_users")), "the cookie that enforces bans stays");
    await shot(second, `signed-out-${PLACED_MODE}-${i}`);

    await signIn(first, `Ben${i}`, code);
    for (const tab of [first, second]) await signedInAs(tab, `Ben${i}`);
    await waitReady(second);
    assert.equal(await second.isVisible("#disarm"), false, "Ann's queued tile is gone");
    await first.context().close();
    suite.pages = {};
    ignoreFaults(EXPECTED_FAULTS);
  });
}

/** Declares a test that does not depend on the sign-in mode, and so runs only once. */
const checkOnce = PLACED_MODE === "invite" ? check : () => {};

checkOnce("another pupil's card ends the last one's time, also in tabs that are frozen or elsewhere", async () => {
  await settings({ private: false });
  const card = await cardOf("Cy");
  const first = await open(TABLET, "", undefined, new URL(card.link).hash);
  await signedInAs(first, "Cy");
  const [frozen, elsewhere] = [await first.context().newPage(), await first.context().newPage()];
  for (const tab of [frozen, elsewhere]) {
    await tab.goto(PLACED_URL, WAIT);
    await signedInAs(tab, "Cy");
    await tab.evaluate(() => sessionStorage.setItem("placed.room", "ABCDEF"));
  }

  await Promise.all([waitToast(frozen, "Cy"), followCard(frozen, card)]);
  await frozen.reload(WAIT);
  await signedInAs(frozen, "Cy");
  assert.match(await stored(frozen), /ABCDEF/, "the same pupil's card and a reload end nothing");

  await elsewhere.goto(`${PLACED_URL}/livez`, WAIT);
  const devTools = await first.context().newCDPSession(frozen);
  await devTools.send("Page.setWebLifecycleState", { state: "frozen" });
  await Promise.all([waitToast(first, "Dee"), reloading([first], () => byCard(first, "Dee"))]);
  await devTools.send("Page.setWebLifecycleState", { state: "active" });
  await elsewhere.goBack(WAIT);
  for (const tab of [first, frozen, elsewhere]) {
    await signedInAs(tab, "Dee");
    assert.doesNotMatch(await stored(tab), /ABCDEF/);
  }

  await ask(first, "#erase-me");
  const erased = reloading([first, frozen, elsewhere], () => first.tap("#account-confirm"));
  await Promise.all([waitToast(first, "You were erased"), erased]);
  await first.context().close();
  ignoreFaults(EXPECTED_FAULTS);
});

checkOnce("the browser keeps neither a private board nor its title for a time without the server", async () => {
  await settings({ title: TITLE, private: false });
  const tab = await open({ ...TABLET, serviceWorkers: "allow" }, "");
  await byCard(tab, "Eve");
  await signedInAs(tab, "Eve");
  await waitLive(tab);
  await waitSavedBoard(tab);
  await tab.tap("#account");
  await reloading([tab], () => tab.tap("#sign-out"));
  assert.equal(await hasSavedBoard(tab), false, "signing out deletes the saved board");

  await byCard(tab, "Flo");
  await signedInAs(tab, "Flo");
  await waitLive(tab);
  await waitSavedBoard(tab);
  await settings({ private: true });
  await waitAsync(tab, async () => !(await caches.has("placed-board")));
  const index = await tab.reload(WAIT);
  assert.equal(index.headers()["cache-control"], "private, no-store", "Back would show a stored index");
  await waitLive(tab);
  await saveBoard(tab);

  suite.serverDown = true;
  await control("stop");
  await tab.reload(WAIT);
  await tab.waitForSelector('#status[data-state="waiting"]', WAIT);
  assert.equal(await hasSavedBoard(tab), false);
  assert.doesNotMatch(await tab.content(), new RegExp(TITLE));
  await shot(tab, "private-offline");
  await tab.context().close();
  await control("start");
  suite.serverDown = false;
  ignoreFaults(/ERR_FAILED/);
  ignoreFaults(EXPECTED_FAULTS);
});
