// Two raids, a bad moderator, and a drawing that is only in the past: what they cost on a phone, and that nothing of them is left.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import {
  checkDesk, closePages, confirmStep, countTaps, drag, entry, highlighted, lookAt, openWithRole, picture, pollFor,
  press, section, seeEverybody, tab, tilesOf, touch, waitVisible,
} from "./desk.mjs";
import { adminApi, api, check, ignoreFaults, open, PHONE, placeAs, RED, suite, tokens, until, waitPixel, WHITE } from "./harness.mjs";
import { openPast, setLanguage } from "./panels.mjs";

const { PLACED_URL } = process.env;
const texts = JSON.parse(readFileSync("../../client/web/src/features/desk/texts.json", "utf8"));
const device = (width, height, options) => ({ ...PHONE, viewport: { width, height }, ...options });
const TROLL_ADDRESS = { "X-Forwarded-For": "203.0.113.7" };
const WIDTH = 60;
const SPOT = [30, 30];
const FLAG = { x: 18, y: 16, width: 12, height: 10 };
const BLACK = 3;

/** Names that do not look alike. */
const namesOf = (prefix, count) => Array.from({ length: count }, (_, i) => `${prefix} ${[1, 10, 100].map((n) => "abcdefghjk"[Math.floor(i / n) % 10]).join("")}`);
const [guests, trolls, audience] = [namesOf("Guest", 150), namesOf("Troll", 200), namesOf("Viewer", 120)];
const tileOf = (i) => [i % WIDTH, Math.floor(i / WIDTH)];

async function join(name, headers) {
  tokens.set(name, (await api(`/api/login/${name}`, { method: "POST", headers })).token);
}

/** Calls fn for all items, several at a time. */
async function forAll(items, fn) {
  const queue = items.entries();
  await Promise.all(Array.from({ length: 16 }, async () => {
    for (const [i, item] of queue) await fn(item, i);
  }));
}

const fetchBytes = async (path) => Buffer.from(await (await fetch(PLACED_URL + path)).arrayBuffer());
const boardPicture = () => fetchBytes("/api/v1/board.png");
const waitBoard = (picture) => until(async () => picture.equals(await boardPicture()), "the board is as it was");
const bannedUsers = async () => (await adminApi("bans?active=1", "GET")).map((ban) => ban.user).sort();

const rowsInSight = (page) => page.$eval("#desk > .desk-scroll", (list) => {
  const { top, bottom } = list.getBoundingClientRect();
  return [...list.querySelectorAll("li")].map((row) => row.getBoundingClientRect()).filter((row) => row.top >= top && row.bottom <= bottom).length;
});

const report = (reporter, x, y) => api("/api/v1/reports", {
  method: "POST",
  headers: { Authorization: `Bearer ${tokens.get(reporter)}`, "Content-Type": "application/json" },
  body: JSON.stringify({ x, y, reason: "picture" }),
});

/** Goes from the badge of a report to the preview of a ban. title is that of the picture to tap. */
async function previewRaid(page, title) {
  await pollFor(page, page.locator("#desk-open .desk-badge"));
  await touch(page, page.locator("#desk-open"));
  await press(page, "Check…", page.locator(".desk-report"));
  await touch(page, picture(page, title));
  await touch(page, page.getByLabel("Also ban"));
  await waitVisible(page, "Whole board");
  await checkDesk(page, "raid");
  await seeEverybody(page);
}

let host, clean;

check("a troll with 200 names is gone in at most 6 taps", async () => {
  await forAll(guests, async (name, i) => {
    await join(name, { "X-Forwarded-For": `198.51.${i % 6}.${i}` });
    await placeAs(name, ...tileOf(i * 3), 6 + (i % 9));
  });
  await forAll(guests.slice(130, 142), async (artist, column) => {
    for (let row = 0; row < FLAG.height; row++) await placeAs(artist, FLAG.x + column, FLAG.y + row, row < 2 ? BLACK : 8 + (row >> 2));
  });
  await join("Mo", TROLL_ADDRESS); // a moderator in the troll's network
  await adminApi("moderators", "POST", { name: "Mo", role: "moderator", existing: true });
  await placeAs("Mo", 59, 39, 3);
  await placeAs("Grim", ...SPOT, 5); // for the test of the past
  await adminApi("bans", "POST", { user: guests[0], reason: "An older ban" });
  host = await openWithRole(device(390, 664), "Hedy", "host");
  await tab(host, "area"); // leaves the set-up guide
  await press(host, "Hide the desk");
  clean = await boardPicture();
  await forAll(trolls, async (name, i) => {
    await join(name, TROLL_ADDRESS);
    await placeAs(name, ...(i < 160 ? tileOf(i * 2) : [50 + (i % 10), 14 + Math.floor(i / 10)]), 5); // 40 of them far away
  });
  await touch(host, host.locator("#desk-open"));
  await press(host, "Whole board");
  await pollFor(host, entry(host, "201 names"));
  await press(host, "Remove…", entry(host, "201 names from one network, all new in the last"));
  for (const text of ["Ban 200 people for 12 hr", "left out: Mo.", "only their provider"]) await waitVisible(host, text);
  await press(host, "Cancel");
  await touch(host, host.locator(".desk-area .close"));
  await press(host, "Hide the desk");
  await report(guests[1], 2, 0);
  await until(async () => !clean.equals(await boardPicture()));

  const taps = await countTaps(host, async () => {
    await previewRaid(host, "200 people");
    for (const text of ["Also ban 200 people", /200 of 35\d active painters/, "200 placements will be hidden"]) await waitVisible(host, text);
    await checkDesk(host, "group");
    await touch(host, host.getByLabel("Close this network"));
    await confirmStep(host);
  });
  assert.ok(taps <= 6, `${taps} taps`);
  await waitVisible(host, "Banned 200 people. Their network is closed");
  await waitBoard(clean);
  assert.deepEqual(await bannedUsers(), [guests[0], ...trolls].sort());
  await host.locator("#desk-reports .desk-badge").waitFor({ state: "hidden" });

  const newcomer = (suite.pages.newcomer = await open(device(320, 568, { locale: "de", extraHTTPHeaders: TROLL_ADDRESS }), ""));
  await waitVisible(newcomer, "Du kannst weiter zuschauen", "#toasts");
  await closePages("newcomer");
  ignoreFaults(/403/);
});

check("a moderator's 120 bans and one wipe are reversed in at most 6 taps", async () => {
  const asMo = (path, body) => api(`/api/v1/desk/${path}`, {
    method: "POST",
    headers: { Authorization: `Bearer ${tokens.get("Mo")}`, "Content-Type": "application/json" },
    body: JSON.stringify(body),
  });
  await press(host, "Hide the desk");
  await forAll(guests.slice(1, 121), (user) => asMo("bans", { user }));
  await asMo("rollback", { rect: { x: 0, y: 0, width: WIDTH, height: 40 }, since_ms: 1, dry_run: false });
  await until(async () => !clean.equals(await boardPicture()) && (await adminApi("jobs", "GET")).every((job) => job.done));

  const taps = await countTaps(host, async () => {
    await touch(host, host.locator("#desk-open"));
    await tab(host, "log");
    await checkDesk(host, "log-of-moderator");
    await press(host, "Undo their actions…", entry(host, "Rolled back everybody"));
    await waitVisible(host, "1 rollback · 120 bans");
    await checkDesk(host, "undo-moderator");
    await touch(host, host.getByLabel("Also remove their role"));
    await confirmStep(host);
  });
  assert.ok(taps <= 6, `${taps} taps`);
  await waitBoard(clean);
  assert.deepEqual(await bannedUsers(), [guests[0], ...trolls].sort());
  await assert.rejects(asMo("bans", { user: guests[1] }), /403/);
});

check("the smallest phone searches and pages the lists, and one undo reverses the removal", async () => {
  await host.setViewportSize({ width: 320, height: 568 });
  await host.emulateMedia({ colorScheme: "dark" });
  const listed = (n) => host.waitForFunction((want) => document.querySelectorAll("#desk li").length === want, n);
  await tab(host, "people");
  await section(host, "Bans");
  await listed(50);
  await press(host, "More");
  await listed(100);
  await host.getByLabel("Find a name or a reason").fill("Troll ab");
  await listed(2);
  await waitVisible(host, "By Hedy");
  await tab(host, "log");
  await entry(host, "Rolled back everybody").getByText("This was undone.").waitFor();
  await host.getByLabel("Find a name or a note").fill("Hedy");
  await entry(host, "Undid the actions of Mo").getByText("120 bans").waitFor();
  await press(host, "Undo", entry(host, "Banned and rolled back 200 people"));
  await waitVisible(host, "200 placements will return");
  await confirmStep(host);
  assert.deepEqual(await bannedUsers(), [guests[0]]);
  await join("Latecomer", TROLL_ADDRESS);

  await tab(host, "area");
  await press(host, "Whole board");
  await entry(host, "201 names from one network, all new in the last").waitFor();
  await host.getByLabel("Find a name").fill("Troll");
  await press(host, "Tick all matches (200)");
  await press(host, "Roll back (200)…");
  await confirmStep(host);
  await waitBoard(clean);
  assert.deepEqual(await bannedUsers(), [guests[0]]);
  await entry(host, "Troll").evaluate((row) => row.scrollIntoView());
  await checkDesk(host, "small-notice");
  assert.ok((await rowsInSight(host)) >= 3, "a notice leaves room for the list");
});

check("the visitors of a CDN come with a warning, in the list and in the preview", async () => {
  await host.route(/painters\?/, async (route) => {
    const json = await (await route.fetch()).json();
    for (const group of json.groups ?? []) group.proxy = "cloudflare";
    await route.fulfill({ json });
  });
  await host.getByLabel("Find a name").fill("");
  const remedy = "add cloudflare to --trusted-proxies";
  await entry(host, remedy).waitFor();
  assert.deepEqual(await highlighted(host), [], "a network alone accuses nobody");
  await press(host, "Remove…", entry(host, remedy));
  await host.locator(".desk-warning", { hasText: remedy }).waitFor();
  assert.deepEqual(await highlighted(host), ["Cancel"]);
  await checkDesk(host, "cdn");
  await press(host, "Cancel");
  await host.unrouteAll({ behavior: "wait" });
});

check("the desk changes its language without waiting for the server", async () => {
  let release;
  const released = new Promise((resolve) => (release = resolve));
  await host.route("**/api/v1/desk/", (route) => released.then(() => route.continue()));
  await setLanguage(host, "pl");
  const label = await host.innerText("#desk-area");
  release();
  await host.unrouteAll({ behavior: "wait" });
  assert.equal(label, texts.pl["desk.tab.area"]);
});

check("of a school, only chosen names are banned", async () => {
  const { pl } = texts;
  await setLanguage(host, "pl");
  // All but three names of a guests' network joined an hour ago.
  await host.route(/painters\?.*network=/, async (route) => {
    const json = await (await route.fetch()).json();
    for (const painter of json.people.slice(3)) painter.arrived_ms -= 3_600_000;
    await route.fulfill({ json });
  });
  await tab(host, "area");
  await press(host, pl["desk.wholeBoard"]);
  await press(host, `${pl["desk.remove"]}…`, entry(host, "25 nazw"));
  await waitVisible(host, "22 nazwy dołączyły ponad 30 min temu");
  await checkDesk(host, "school");
  await press(host, "Tylko najnowsze (3)");
  await host.getByText(pl["desk.school"]).waitFor({ state: "detached" });
  await touch(host, host.locator(".desk-person").first());
  await seeEverybody(host);
  await checkDesk(host, "members");
  const ticked = await host.locator(".desk-person:has(:checked) strong").allInnerTexts();
  assert.equal(ticked.length, 2);
  await waitVisible(host, pl["desk.closeNetwork"]);
  const sent = [];
  await host.route("**/desk/removals", async (route) => {
    const response = await route.fetch();
    await (sent.push(route.request().postData()) === 1 ? route.abort() : route.fulfill({ response }));
  });
  await press(host, pl["desk.removal"]);
  await waitVisible(host, pl["desk.unknown"]);
  await confirmStep(host);
  assert.equal(sent[1], sent[0], "after a lost answer, the server must recognise the request");
  ignoreFaults(/ERR_FAILED/);
  assert.deepEqual(await bannedUsers(), [...new Set([guests[0], ...ticked])].sort());
  await host.unrouteAll({ behavior: "wait" });
});

check("a drawing that was painted over leaves the past, and the staff still sees it", async () => {
  const paintedOverMs = Date.now();
  await placeAs(guests[149], ...SPOT, 13);
  await setLanguage(host, "en");
  await host.setViewportSize({ width: 390, height: 844 });
  const waitSpot = async (colour) => {
    const { x, y } = (await lookAt(host, ...SPOT, 24))(...SPOT);
    await waitPixel(host, x, y, colour);
  };
  await press(host, "Hide the desk");
  await openPast(host, paintedOverMs);
  const secondBefore = await host.evaluate((ms) => new Date(ms).toLocaleString("sv").replace(" ", "T"), paintedOverMs);
  await host.getByLabel("Exact time").fill(secondBefore.replace(/:00$/, "")); // the field drops zero seconds
  await waitSpot(RED);
  await checkDesk(host, "history");
  await press(host, "Remove from the past…");
  const at = await lookAt(host, ...SPOT, 24);
  await drag(host, [at(29, 29), at(31, 31)]);
  await press(host, "Next");
  await press(host, "End here");
  await checkDesk(host, "period");
  await confirmStep(host);
  await touch(host, entry(host, "Grim").getByRole("checkbox"));
  assert.equal(await host.locator("#desk li").count(), 1, "the guest painted after the period");
  await press(host, "Roll back (1)…");
  await waitVisible(host, "No tile of the live board will change. 1 placement will be hidden from history and films.");
  await checkDesk(host, "past-preview");
  await confirmStep(host);
  await press(host, "Hide the desk");
  await waitSpot(WHITE);
  await touch(host, host.getByLabel("Show what was rolled back"));
  await waitSpot(RED);
  assert.deepEqual((await api("/api/v1/tiles/30/30/history")).items.map((item) => item.user), [guests[149]]);

  await press(host, "Back to live");
  await host.locator("#board").press("i");
  await touch(host, host.locator("#past summary"));
  await waitVisible(host, /placed by Grim.*\(not public\)/, "#past");
});

check("the filters and a report find an audience from 120 networks, and it is gone in at most 6 taps", async () => {
  await host.setViewportSize({ width: 390, height: 664 });
  await host.emulateMedia({ colorScheme: "light" });
  await host.reload();
  const [whole, bannedBefore] = [await boardPicture(), await bannedUsers()];
  await touch(host, host.locator("#desk-open"));
  await tab(host, "area");
  await press(host, "Whole board");
  await host.getByLabel("Period").selectOption({ label: "Other period…" });
  await host.getByLabel("From", { exact: true }).evaluate((input) => {
    input.valueAsNumber = Math.floor(Date.now() / 1000 - 1) * 1000 - new Date().getTimezoneOffset() * 60_000;
  });
  await confirmStep(host);
  await host.getByLabel("Age of the name").selectOption({ label: "Newer than 10 min" });
  await host.getByLabel("Colour", { exact: true }).selectOption({ label: "black" });
  await waitVisible(host, "No matches.");

  await placeAs(guests[148], 5, 35, 9);
  await placeAs(guests[148], 5, 35, 0); // the filter by colour must leave this guest out
  await forAll(tilesOf(FLAG), async (tile, i) => {
    await join(audience[i], { "X-Forwarded-For": `100.${64 + (i % 50)}.${i}.1` });
    await placeAs(audience[i], ...tile, BLACK);
  });
  await pollFor(host, host.getByRole("button", { name: "Tick all matches (120)" }));
  await checkDesk(host, "filters");
  await report(guests[147], FLAG.x + 5, FLAG.y + 5);
  await tab(host, "reports");
  const setRole = (role) => adminApi("moderators", "POST", { name: audience[0], role, existing: true });
  await setRole("moderator");
  await press(host, "Check…", host.locator(".desk-report"));
  await touch(host, picture(host, "120 people"));
  await waitVisible(host, `left out: ${audience[0]}.`);
  await lookAt(host, FLAG.x, FLAG.y, 16);
  await host.locator("#board").press("Enter");
  await waitVisible(host, "A moderator or host painted that tile");
  assert.equal(await host.locator(".desk-party :checked").count(), 1, "the artist below is not chosen");
  await press(host, "Cancel");
  await setRole("");
  await press(host, "Check…", host.locator(".desk-report"));
  await touch(host, picture(host, "120 people"));
  await waitVisible(host, "Ticked: 120 of 120");
  assert.ok(await host.isHidden(".desk-reminder"), "only a ban waits for the pictures");
  await waitVisible(host, "Also ban 120 people");
  const raided = await boardPicture();
  await confirmStep(host); // without a ban
  await waitBoard(whole);
  assert.deepEqual(await bannedUsers(), bannedBefore);
  assert.ok(!(await adminApi("jobs", "GET"))[0].removal, "a removal would also hide their groups");
  await press(host, "Undo");
  await waitBoard(raided);
  await host.locator('.desk-notice[data-tone="good"]').waitFor();
  await press(host, "Hide the desk");

  const taps = await countTaps(host, async () => {
    await previewRaid(host, "120 people");
    await waitVisible(host, "Also ban 120 people");
    await confirmStep(host);
  });
  assert.ok(taps <= 6, `${taps} taps`);
  await waitBoard(whole);
  assert.deepEqual(await bannedUsers(), [...bannedBefore, ...audience].sort());
});
