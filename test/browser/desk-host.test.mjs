// The host's tools, and what the desk says when things go wrong.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { SMALL_PHONE, THAI } from "./account.mjs";
import {
  checkDesk, checkLayout, closePages, coloursOf, confirmStep, entry, fetchSettings, lookAt, openWithRole, press, section, tab,
  waitState, waitVisible, withLink,
} from "./desk.mjs";
import { adminApi, api, check, control, DESKTOP, dismissEnding, ignoreFaults, open, PHONE, placeAs, settings, shot, suite, until } from "./harness.mjs";
import { assertFits, inEveryLanguage } from "./panels.mjs";

const SPOT = { x: 900, y: 900, width: 1, height: 1 };
const PHONE_ON_EDGE = { ...PHONE, url: process.env.PLACED_EDGE_URL };
const visibleLink = (page) => page.getByLabel("Link", { exact: true }).filter({ visible: true }).inputValue();
const texts = JSON.parse(readFileSync("../../client/web/src/features/desk/texts.json", "utf8"));
let host, ada;

/** Presses a button that changes the settings, and returns the new ones. */
async function save(label = "Save") {
  await press(host, label);
  await waitVisible(host, "Saved.");
  return fetchSettings();
}

/** Chooses one of the actions of a row. */
async function manage(name, action) {
  await press(host, "Manage…", entry(host, name));
  await press(host, action);
}

async function previewRollback(page, user) {
  await tab(page, "area");
  if (await page.getByRole("button", { name: "Whole board", exact: true }).isVisible()) await press(page, "Whole board");
  await entry(page, user).getByRole("checkbox").check();
  await press(page, "Roll back (1)…");
  await waitVisible(page, "1 tile will change");
}

check("the host opens the first link, plans the evening in local time, extends it and closes it", async () => {
  const link = new URL(readFileSync(process.env.PLACED_HOST_LINK_FILE, "utf8").trim());
  host = suite.pages.Hedy = await open({ ...DESKTOP, timezoneId: "Asia/Tokyo" }, "", undefined, link.hash);
  await host.fill("#name", "Hedy");
  await host.click("#sign-in-submit");
  await waitVisible(host, "You are the host.");
  ignoreFaults(/422/); // the link's request for a name
  await checkDesk(host, "start");
  await tab(host, "event");
  await section(host, "Schedule");
  const day = new Date(Date.now() + 3 * 86_400_000).toISOString().slice(0, 10);
  const plan = async (label, time) => {
    await host.getByLabel(label).fill(time);
    await host.getByLabel(label).press("Enter");
  };
  await plan("Closes", "2017-04-01T12:00");
  await waitVisible(host, "That time has passed");
  await plan("Closes", `${day}T23:00`);
  await confirmStep(host);
  await press(host, "+10 min");
  await waitVisible(host, "The board now closes at");
  assert.equal(await host.getByLabel("Opens").inputValue(), "", "no opening is planned");
  await host.getByText("time zone: Asia/Tokyo").waitFor();
  await plan("Opens", `${day}T20:00`);
  await confirmStep(host);
  await waitVisible(host, "The board is closed");
  assert.deepEqual((await fetchSettings()).plan.map((p) => [p.at_ms, p.patch.frozen]), [[Date.parse(`${day}T20:00+09:00`), false], [Date.parse(`${day}T23:10+09:00`), true]]);
  await host.getByLabel("Closes").fill(`${day}T23:30`);
  await plan("Opens", `${day}T20:30`);
  await press(host, "Cancel");
  await waitVisible(host, "Not saved yet.");
  await checkDesk(host, "schedule");
  await press(host, "Apply");
  await confirmStep(host);
  assert.deepEqual((await fetchSettings()).plan.map((p) => p.at_ms), ["20:30", "23:30"].map((time) => Date.parse(`${day}T${time}+09:00`)));
  await press(host, "Open now");
  await waitVisible(host, "Open the board now?");
  assert.equal(await host.getByRole("button", { name: "Open now" }).count(), 1);
  await checkDesk(host, "question");
  await confirmStep(host);
  assert.equal((await fetchSettings()).plan.length, 1, "the closing stays planned");
  await press(host, "Pause");
  await waitVisible(host, "Paused by Hedy");
  await press(host, "End painting");
  await confirmStep(host);
  assert.equal((await fetchSettings()).plan, undefined);
  await waitVisible(host, "The board is closed");
  await waitVisible(host, "The board is closed", "#frozen"); // what guests read
  await press(host, "Open now");
  await confirmStep(host);
  assert.equal((await fetchSettings()).frozen, false);
});

check("the keyboard alone protects an area, and areas are removed one by one", async () => {
  const other = { x: 1, y: 1, width: 2, height: 2 };
  await section(host, "Protected areas");
  await host.getByRole("button", { name: "Choose an area" }).press("Enter");
  for (const value of ["10", "20", "30", "40"]) {
    await host.keyboard.press("Tab");
    await host.keyboard.type(value);
  }
  await settings({ protected: [other] });
  await host.keyboard.press("Enter");
  await waitVisible(host, "30 × 40 at (10, 20)");
  await host.waitForFunction(() => document.activeElement.closest("#desk"));
  await press(host, "Remove…", entry(host, "30 × 40"));
  await confirmStep(host);
  assert.deepEqual((await fetchSettings()).protected, [other], "somebody else's area stays");
});

check("announcement, cooldown, size, downloads and health", async () => {
  await section(host, "Announcement");
  await host.getByLabel("Message to").fill("Pizza is here");
  await host.getByLabel("How long").selectOption({ label: "10 min" });
  assert.ok((await save("Publish")).announcement_until_ms > Date.now());
  await waitVisible(host, "Pizza is here", "#announcement");
  await checkDesk(host, "announcement");
  assert.equal((await save("Remove")).announcement, "");

  await placeAs("Grim", SPOT.x, SPOT.y, 5);
  await section(host, "Pace");
  await host.getByLabel("Cooldown").selectOption({ label: "30 sec" });
  assert.equal((await save()).cooldown_ms, 30_000);
  await checkDesk(host, "cooldown");

  await section(host, "Size and growth");
  await host.getByLabel("Width").fill("500");
  await press(host, "Preview");
  await waitVisible(host, "are hidden until");
  await checkDesk(host, "size");
  await settings({ width: 1100 });
  await confirmStep(host);
  await waitVisible(host, "Not saved: e2e has changed");
  assert.equal(await host.getByLabel("Width").inputValue(), "500", "the typed size stays");
  for (const width of [500, 1000]) {
    await host.getByLabel("Width").fill(String(width));
    await press(host, "Preview");
    await confirmStep(host);
    assert.equal((await fetchSettings()).width, width);
  }

  await section(host, "Downloads"); // the picture is enlarged to 2,000 (0x07d0) pixels
  for (const [label, name, content] of [["Picture (PNG)", /\.png$/, /^.PNG.{8}IHDR\0\0\x07\xd0/s], ["Film (GIF)", /\.gif$/, /^GIF89a/], ["History (CSV)", /\.csv$/, /,900,900,5/], ["Backup", /\.tar/, /./]]) {
    const [download] = await Promise.all([host.waitForEvent("download"), press(host, label)]);
    assert.match(download.suggestedFilename(), name);
    assert.match((await buffer(await download.createReadStream())).toString("latin1"), content);
  }
  await checkDesk(host, "downloads");
  await tab(host, "overview");
  await waitVisible(host, "Tiles in the last minute");
  await checkDesk(host, "overview");
});

check("the host decides who gets in, and hands out a moderator's link", async () => {
  await placeAs("Snarl", 5, 5, 5);
  await tab(host, "people");
  await section(host, "Who may join");
  await press(host, "People with the room code");
  await press(host, "New code…");
  const { code: firstCode } = await adminApi("room", "GET");
  await confirmStep(host);
  const { code } = await adminApi("room", "GET");
  assert.notEqual(code, firstCode);
  await waitState(host, "Who may join", `Room code ${code}`);
  assert.ok((await visibleLink(host)).endsWith(`#room=${code.replace("-", "")}`));
  await waitVisible(host, `--listen :${new URL(host.url()).port}`);
  await checkDesk(host, "link");
  assert.equal(await host.locator(".desk-qr").count(), 0, "no phone could open that code");
  await section(host, "Projector");
  await host.waitForSelector('#desk-projector[href$="?view=stream"]');
  await host.getByLabel("Show the room code").check();
  await host.waitForSelector(`#desk-projector[href*="?view=stream#code=${code}."]`);
  await checkDesk(host, "projector");
  await section(host, "Who may join");
  await section(host, "Newcomers");
  await host.getByLabel("Wait before").selectOption({ label: "2 min" });
  assert.equal((await save()).newcomer_wait_ms, 120_000);
  await host.getByLabel("A name belongs").uncheck();
  assert.ok(!(await save()).keep_names);
  await checkDesk(host, "names");

  await section(host, "Personal cards");
  await press(host, "Cards without names…");
  await host.getByLabel("Number of cards").fill("4");
  await press(host, "Create");
  await press(host, "Revoke…");
  await confirmStep(host);
  await press(host, "Print all (3)");
  await host.waitForFunction(() => document.querySelectorAll("#desk-cards .desk-qr").length === 3);
  await checkDesk(host, "invitations");

  await section(host, "Moderators");
  await host.locator("#desk").getByLabel("Name", { exact: true }).fill("Ada");
  await checkDesk(host, "moderators");
  await press(host, "Add");
  ada = await withLink(PHONE_ON_EDGE, "Ada", await visibleLink(host));
  await press(host, "Done");
});

check("two moderators roll back the same troll, and only one job runs", async () => {
  for (const page of [host, ada]) await previewRollback(page, "Grim");
  for (const page of [host, ada]) await confirmStep(page);
  await waitVisible(ada, "Nothing would change");
  assert.equal((await adminApi("jobs", "GET")).length, 1);
  assert.deepEqual(await coloursOf(SPOT), [0]);
});

check("after a lost answer, trying again starts no second job", async () => {
  await host.route("**/desk/rollback", (route) => route.abort(), { times: 1 });
  await press(host, "Undo");
  await waitVisible(host, "does not answer"); // a preview changes nothing, so it must not say "did not confirm"
  await tab(host, "log");
  await press(host, "Undo");
  await waitVisible(host, "1 tile will change");
  await host.route("**/desk/rollback", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await press(host, "Undo");
  await waitVisible(host, "did not confirm");
  await confirmStep(host);
  assert.equal((await adminApi("jobs", "GET")).length, 2);
  assert.deepEqual(await coloursOf(SPOT), [5]);
  ignoreFaults(/ERR_FAILED/);
});

check("a role is removed in the middle of a job: the desk says so, and the job finishes", async () => {
  await previewRollback(ada, "Snarl");
  await tab(host, "people");
  await manage("Ada", "Remove…");
  await ada.route("**/desk/rollback", async (route) => {
    const response = await route.fetch();
    if (!route.request().postDataJSON().dry_run) await confirmStep(host);
    await route.fulfill({ response });
  });
  await press(ada, "Roll back");
  await waitVisible(ada, "Hedy", "#desk-locked");
  assert.equal(await ada.locator("#desk, #desk-open, [data-desk]").count(), 0);
  await checkDesk(ada, "locked");
  await until(async () => (await adminApi("jobs", "GET")).every((job) => job.done));
  assert.deepEqual(await coloursOf({ ...SPOT, x: 5, y: 5 }), [0]);
  await ada.unrouteAll({ behavior: "wait" });
  await closePages("Ada");
  await host.locator("#desk").getByLabel("Name", { exact: true }).fill("Ada");
  await press(host, "Add");
  await waitVisible(host, "already called Ada"); // a name's owner gets no role unless the host says so
  await checkDesk(host, "name-taken");
  await press(host, "Back");
  await tab(host, "log");
  await checkDesk(host, "host-log");
  ignoreFaults(/403|409/);
});

check("a moderator is not offered Open now, and loses the desk without waiting for a poll", async () => {
  await settings({ frozen: true });
  const { link } = await adminApi("moderators", "POST", { name: "Mo", role: "moderator" });
  const stopPolling = (page) => page.addInitScript(() => (window.setInterval = () => 0));
  const page = (suite.pages.Mo = await open(DESKTOP, "", stopPolling, new URL(link).hash));
  await page.addLocatorHandler(page.locator("#ending"), () => dismissEnding(page));
  await waitVisible(page, "The board is closed");
  assert.deepEqual(await page.locator(".desk-strip button").allInnerTexts(), ["Curtain"]);
  // The modal dialog #desk-locked is about to open. It would block the handler's click on #ending.
  await page.removeLocatorHandler(page.locator("#ending"));
  await adminApi("moderators", "POST", { name: "Mo", role: "" });
  await waitVisible(page, "You can no longer use the desk", "#desk-locked");
  await closePages("Mo");
  await settings({ frozen: false });
  ignoreFaults(/403/);
});

check("the host chooses the network of all links, and the choice outlasts a reload", async () => {
  const addresses = [{ url: "http://192.168.1.2:8080", adapter: "wlan0" }, { url: "http://10.42.0.1:8080", adapter: "wlan1" }];
  const page = await openWithRole(PHONE, "Radia", "host");
  const summary = await page.evaluate(async () => (await fetch("api/v1/desk/")).json());
  await page.route("**/desk/", (route) => route.fulfill({ json: { ...summary, url: addresses[0].url, addresses } }));
  const linkHost = async () => new URL(await visibleLink(page)).host;
  const reloadAndOpen = async () => {
    await page.reload();
    await page.tap("#desk-open");
    await tab(page, "people");
    await section(page, "Who may join");
  };
  await reloadAndOpen();
  assert.equal(await linkHost(), "192.168.1.2:8080");
  await page.getByLabel("Network").selectOption({ label: "10.42.0.1 (wlan1)" });
  assert.equal(await linkHost(), "10.42.0.1:8080");
  await page.waitForSelector(".desk-qr");
  await checkDesk(page, "network");
  await reloadAndOpen();
  await section(page, "Personal cards");
  await press(page, "Cards without names…");
  await press(page, "Create");
  await waitVisible(page, "Done");
  assert.equal(await linkHost(), "10.42.0.1:8080");
  await closePages("Radia");
});

check("the desk fits the smallest phone in every language", async () => {
  await settings({}, { plan_add: [{ at_ms: Date.now() + 86_400_000, patch: { frozen: true } }] }); // the host gets the button +10 min
  const page = await openWithRole({ ...PHONE, viewport: { width: 320, height: 568 }, locale: "de" }, "Emmy", "host");
  await tab(page, "event");
  await section(page, "Zeitplan");
  await checkDesk(page, "german");
  assert.equal(await page.isVisible("#timer"), false, "nobody can paint while the desk is open");
  await page.locator("#board").press("i"); // opens the card of the tile in the middle
  await page.waitForFunction(() => {
    const [board, card] = ["board", "tile"].map((id) => document.getElementById(id));
    return card.clientHeight > 0 && card.scrollHeight <= card.clientHeight && card.getBoundingClientRect().top > board.clientHeight / 2;
  });
  await checkDesk(page, "card-on-small-phone");
  await inEveryLanguage(page, async (language) => {
    await page.reload(); // closes the tile's card and the sections
    await page.dispatchEvent("#desk-open", "click");
    for (const name of ["overview", "area", "reports", "people", "event", "log"]) {
      await page.dispatchEvent(`#desk-${name}`, "click");
      await page.$eval("#desk", (desk) => (desk.style.height = "9000px")); // room for all sections at once
      await page.$$eval("#desk details", (sections) => Promise.all(sections.map((details) => new Promise((resolve) => {
        details.removeAttribute("name");
        details.addEventListener("toggle", resolve);
        details.open = true;
      }))));
      await checkLayout(page, `${name}-${language}`, texts[language]["desk.loading"]);
    }
  });
  await closePages("Emmy");
});

check("the host searches the players, replaces a link, revokes it, renames and erases", async () => {
  const names = Array.from({ length: 50 }, (_, i) => `Guest ${"abcdefghjk"[i % 10]}${"pqstu"[Math.floor(i / 10)]}`);
  const [thai] = await adminApi("invites", "POST", { names: [THAI, ...names] });
  const search = (text) => host.getByLabel("Find a player").fill(text);
  const listed = (n) => host.waitForFunction((want) => document.querySelectorAll("#desk details[open] li").length === want, n);
  await tab(host, "people");
  await section(host, "Who may join");
  await Promise.all([host.waitForRequest(/desk\/invites\?claims=false$/), section(host, "Personal cards")]);
  await section(host, "Players");
  await listed(50);
  await press(host, "More");
  await entry(host, "Hedy").waitFor();
  await checkDesk(host, "players");

  let slow;
  await host.route("**/desk/people?search=Guest*", (route) => void (slow = route));
  await search("Guest");
  await until(() => slow);
  const { next } = await adminApi("people", "GET");
  await host.route("**/desk/people?*", (route) => route.fulfill({ json: { people: [], next } }), { times: 1 }); // as on a board of millions
  await search("Hed");
  await press(host, "Search further");
  await listed(1);
  await Promise.all([host.waitForEvent("requestfinished", (r) => r === slow.request()), slow.continue()]);
  assert.deepEqual(await host.locator("#desk details[open] li button").allInnerTexts(), ["Rename…"], "only Hedy, who cannot lock herself out");

  await search(THAI.slice(-6));
  await manage(THAI, "Replace card…");
  await waitVisible(host, `With the new card, ${THAI}`);
  await press(host, "Replace and print");
  assert.notEqual(new URL(await visibleLink(host)).hash, new URL(thai.link).hash);
  await press(host, "Done");
  await manage(THAI, "Sign out…");
  await confirmStep(host);
  await waitVisible(host, "Access has ended");
  await manage(THAI, "Rename…");
  await host.getByLabel("New name").fill("H\u0435dy");
  await press(host, "Rename");
  await waitVisible(host, "looks too much like");
  await checkDesk(host, "rename");
  await host.getByLabel("New name").fill(`${THAI} 2`);
  await confirmStep(host);
  await manage(`${THAI} 2`, "Erase…");
  await waitVisible(host, `Erase ${THAI} 2?`);
  await checkDesk(host, "erase");
  await confirmStep(host);
  await waitVisible(host, "The name is only hidden"); // because it came with a rename
  await tab(host, "log");
  for (const what of ["Replaced the link of", "Renamed a player, now", "Erased a player, now"]) await waitVisible(host, `${what} former player`);
  ignoreFaults(/409/);
});

check("a name without an owner is changed at its tile, and erased in the list of painters", async () => {
  await adminApi("room", "POST", { on: false });
  await settings({ newcomer_wait_ms: 0 });
  await placeAs("Blot", 700, 700, 5);
  const painter = async () => (await api("/api/v1/tiles/700/700")).user;
  await adminApi("invites", "POST", { names: ["W".repeat(48)] });
  const page = await openWithRole(SMALL_PHONE, "Lise", "moderator");
  await tab(page, "people");
  await section(page, "Players");
  await page.getByLabel("Find a player").fill("WWW");
  await page.waitForFunction(() => document.querySelectorAll("#desk details[open] li").length === 1);
  assert.deepEqual(await entry(page, "WWW").getByRole("button").allInnerTexts(), ["Manage…"]);
  await press(page, "Manage…", entry(page, "WWW"));
  const actions = page.locator(".desk-step .desk-scroll").getByRole("button");
  assert.deepEqual(await actions.allInnerTexts(), ["Rename…", "Ban…"]);
  await press(page, "Back");
  await checkDesk(page, "players");
  await lookAt(page, 700, 700, 24);
  await page.locator("#board").press("i");
  await waitVisible(page, "Blot", "#tile");
  await checkDesk(page, "card");
  await inEveryLanguage(page, async (language) => {
    await waitVisible(page, `${texts[language]["desk.ban"]}…`, "#tile");
    await assertFits(page, "#tile");
    await shot(page, `card-${language}`);
  });
  await press(page, "Rename…", page.locator("#tile"));
  await page.getByLabel("New name").fill("Dot");
  assert.equal(await page.getByRole("button", { name: "Erase…" }).count(), 0);
  await checkDesk(page, "rename");
  await confirmStep(page);
  assert.equal(await painter(), "Dot");
  await closePages("Lise");

  await tab(host, "area");
  await entry(host, "Dot").getByRole("checkbox").check();
  await checkDesk(host, "painter");
  await press(host, "Rename…");
  await press(host, "Erase…");
  await confirmStep(host);
  assert.match(await painter(), /^former player /);
});

check("an edge says where to get a backup and, while the store is down, that the board is not paused", async () => {
  await closePages("Hedy");
  const page = await openWithRole(PHONE_ON_EDGE, "Grace", "host");
  await tab(page, "event");
  await section(page, "Downloads");
  await press(page, "Backup");
  await waitVisible(page, "address of the main server");
  suite.serverDown = true;
  await control("kill");
  await press(page, "Pause");
  await waitVisible(page, "NOT paused");
  await checkDesk(page, "store-down");
  await closePages("Grace");
  ignoreFaults(/Failed to load resource/);
});
