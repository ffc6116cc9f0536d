// Groups, on a board without a cooldown. An editor founds one, and a follower on a phone paints it.

import assert from "node:assert/strict";
import {
  checkDesk, confirmStep, entry, openWithRole, press, pressUnderMore, section, tab, waitVisible,
} from "./desk.mjs";
import {
  adminApi, api, check, DESKTOP, followLink, goTo, ignoreFaults, open, placeAs, sendAs, settings, shot, suite, tokenOf, tokens, until,
  WAIT, waitDelivered, waitLive,
} from "./harness.mjs";
import { checkPanel, CLIPBOARD, fromMenu, photo, pixelArt, TOUCH, waitExactText } from "./panels.mjs";
import { injectScript, workerOf } from "./picture.mjs";

const RED = 5;
let editor, follower, visitor, id;

const templateOf = async () => (await api(`/api/v1/groups/${id}`)).templates[0];
const ringOf = async (page) => (await page.locator("#template-bar").getAttribute("data-at")).split(",").map(Number);

check("an editor founds a group, and a follower gets it from the link", async () => {
  editor = suite.pages.editor = await open({ ...DESKTOP, ...CLIPBOARD }, "Ann");
  const { tiles_needed } = await sendAs(tokens.get("Ann"), "GET", "me/group");
  for (let x = 0; x < tiles_needed; x++) await placeAs("Ann", x, 0, RED);
  await editor.route("**/directory?*", (route) => route.fulfill({ json: { groups: [], pages: 0 } })); // as a cache may
  await editor.click("#groups-open");
  await waitExactText(editor, "#directory-note", /^No group is listed yet/);
  await editor.click("#group-found-open");
  await editor.check("#group-listed");
  await checkPanel(editor, "#group-found");
  await editor.fill("#group-name", "admin");
  await editor.click("#group-name-save");
  await waitExactText(editor, "#group-name-error", /^This name is reserved/);
  ignoreFaults(/status of 4/);
  await editor.fill("#group-name", "Night owls");
  await editor.click("#group-name-save");
  await editor.waitForSelector("#directory-note:empty", { state: "attached" });
  await editor.unroute("**/directory?*");
  await editor.getByRole("button", { name: "Copy group link", exact: true }).click();
  await waitExactText(editor, ".group-card button", "Link copied");
  const link = new URL(await editor.evaluate(() => navigator.clipboard.readText()));
  id = link.searchParams.get("group");
  const buffer = Buffer.from((await pixelArt(editor, "rrrrrrrr")).split(",")[1], "base64");
  await editor.setInputFiles("#group-add", { name: "Stripe.png", mimeType: "image/png", buffer });
  await editor.click("#import-add");
  await editor.click("#template-moved");
  await waitExactText(editor, "#template-group", "0 helping · Night owls");

  follower = suite.pages.follower = await open(TOUCH, "", undefined, link.search);
  await waitExactText(follower, "#template-progress", "0 % · 8 to go");
  await follower.waitForSelector('#timer[data-state="ready"]', WAIT);
  await waitExactText(follower, "#group-offer span", "1 follower · led by Ann");
  await checkPanel(follower, "#group-offer");
  await settings({ announcement: "Pizza is here" });
  await follower.waitForSelector("#announcement", WAIT);
  assert.ok(await follower.isHidden("#group-offer"), "the newest message covers the others");
  await settings({ announcement: "" });
  await Promise.all([waitExactText(follower, ".toast", /Dots show what to paint/), follower.tap("#group-offer-accept")]);
  await follower.waitForFunction(() => location.search === "", null, WAIT);
  await follower.reload(WAIT);
  await waitLive(follower);
  await waitExactText(follower, "#template-progress", "0 % · 8 to go");
});

check("the second of two edits is not lost, and both reach the follower", async () => {
  const { id: template, version, x, y } = await templateOf();
  await editor.click("#template-list");
  await checkPanel(editor, "#template");
  const wider = Buffer.from((await pixelArt(editor, "r".repeat(24))).split(",")[1], "base64");
  await editor.setInputFiles("#group-replace", { name: "Wider.png", mimeType: "image/png", buffer: wider });
  assert.equal(await editor.inputValue("#import-width"), "8", "a replacement keeps the template's width");
  await editor.keyboard.press("Escape");
  await editor.click("#template-move");
  await editor.keyboard.press("ArrowDown");
  await sendAs(tokens.get("Ann"), "PUT", `groups/${id}/templates/${template}`, { version, title: "Ribbon", x, y });
  await editor.click("#template-moved");
  await editor.click("#group-again");
  ignoreFaults(/409/);
  await waitExactText(follower, "#template-list strong", "Ribbon");
  await follower.waitForSelector(`#template-bar[data-at$=",${y + 1}"]`, WAIT);
});

check("the follower's turn goes elsewhere if their tile is reserved", async () => {
  await waitExactText(follower, "#template-next span", "Place");
  await follower.evaluate((ms) => { // the page would give up on a slow answer, and paint the reserved tile
    const timeout = AbortSignal.timeout.bind(AbortSignal);
    AbortSignal.timeout = () => timeout(ms);
  }, WAIT.timeout);
  const [x, y] = await ringOf(follower);
  await sendAs(tokens.get("Ann"), "POST", `groups/${id}/reservations`, { tiles: [{ x, y }] });
  await follower.tap("#template-next");
  await waitExactText(follower, "#template-progress", / 7 to go/);
  assert.ok(!(await api(`/api/v1/tiles/${x}/${y}`)).placed, "the follower has painted the reserved tile");
  await waitExactText(follower, "#template-group", "2 helping · Night owls");
});

check("a visitor finds the group in the directory, looks at it, and finds it on its tiles", async () => {
  visitor = suite.pages.visitor = await open(DESKTOP, "");
  await visitor.click("#groups-open");
  await visitor.waitForSelector(".listed canvas", WAIT);
  await waitExactText(visitor, ".listed-look span", "2 followers");
  await checkPanel(visitor, "#directory");
  await visitor.click("#directory .close"); // that check may have narrowed the window, which makes the panel modal
  await visitor.waitForSelector("#directory", { state: "detached", ...WAIT });
  await visitor.click("#groups-open");
  await visitor.fill("#directory-search", "larks");
  await waitExactText(visitor, "#directory-note", "No listed group has such a name.");
  await visitor.fill("#directory-search", "OWL");
  await visitor.click(".listed-look");
  await waitExactText(visitor, "#template-list strong", "Ribbon");
  await visitor.waitForSelector("#group-offer canvas", WAIT);
  assert.equal(await visitor.locator(".group-card").count(), 0, "a second card would push the list down");
  await visitor.click("#group-offer-close");
  await visitor.waitForSelector("#template-bar", { ...WAIT, state: "hidden" });

  const { x, y } = await templateOf();
  await placeAs("Ann", x, y, RED);
  await goTo(visitor, x, y);
  await visitor.press("#board", "i");
  await waitExactText(visitor, `#tile-group[href="?group=${id}"]`, "Group: Night owls");
  await visitor.click("#tile-group");
  await visitor.click("#group-offer-close");
  await visitor.fill("#directory-search", ""); // a reload would have closed the directory
});

check("the follower hears that the work is being painted over", async () => {
  const { x, y } = await templateOf();
  const finish = async () => {
    for (let i = 0; i < 8; i++) await placeAs("Ann", x + i, y, RED);
    await waitExactText(follower, "#template-progress", "100 % · all tiles are right");
  };
  await finish();
  await visitor.waitForSelector("#celebration", WAIT); // if it came later, it would cover the offer
  await visitor.click(".listed-look");
  await waitExactText(visitor, "#template-progress", "100 % · all tiles are right");
  await Promise.all([waitExactText(visitor, ".toast", "You now follow the group."), visitor.click("#group-offer-accept")]); // no dots
  await sendAs(await tokenOf(visitor), "PUT", "me/group", { group: "" });
  await settings({ frozen: true, paused: true });
  await follower.waitForSelector("#frozen", WAIT);
  await adminApi("clear", "POST", { rect: { x, y, width: 8, height: 1 } });
  await waitExactText(follower, "#template-progress", "0 % · 8 to go");
  assert.ok(await follower.isHidden("#group-alert"), "the staff's clear is no attack");
  await settings({ frozen: false, paused: false });
  await finish();
  for (let i = 0; i < 2; i++) await placeAs("troll", x + i, y, 3);
  await waitExactText(follower, "#group-alert span", "“Ribbon” is being painted over.");
  await shot(follower, "group-alert");
  const token = await tokenOf(follower);
  await sendAs(token, "PUT", "me/group", { group: "" });
  await follower.waitForSelector("#template-bar", { ...WAIT, state: "hidden" });
  assert.ok(await follower.isHidden("#group-alert"), "the alert has outlived the membership");
  await sendAs(token, "PUT", "me/group", { group: id });
});

check("an editor erases a tile, and another editor's correction stays", async () => {
  for (const button of ["#template-list", "#template-correct"]) await editor.click(button);
  await editor.press("#template-surface", "Delete"); // the middle tile
  const { id: template, version, title, x, y } = await templateOf();
  const palette = (await adminApi("settings", "GET")).palette.map((e) => e.rgb);
  const picture = { width: 8, height: 1, tiles: Buffer.from([255, ...Array(7).fill(RED)]).toString("base64"), palette };
  await sendAs(tokens.get("Ann"), "PUT", `groups/${id}/templates/${template}`, { version, title, x, y, picture });
  await waitExactText(follower, "#template-progress", "85 % · 1 to go"); // the next edit deletes this picture
  await editor.click("#template-corrected");
  await editor.click("#group-again");
  ignoreFaults(/409/);
  await waitExactText(follower, "#template-progress", "83 % · 1 to go"); // five of six tiles
});

check("a report names a template's author, and a moderator's decisions reach the follower", async () => {
  await follower.tap("#groups-open");
  await follower.tap(".group-open");
  await follower.tap("#group-report");
  await follower.selectOption("#report-part", { label: "Template 1: Ribbon" });
  await follower.check('#report [value="picture"]');
  await checkPanel(follower, "#report");
  await follower.tap("#report .primary");
  await follower.waitForSelector("#report", { ...WAIT, state: "detached" });
  await follower.tap("#group-close");
  await visitor.click("#directory-report");
  await visitor.locator("#directory-which").getByRole("button", { name: "Night owls" }).click();
  await visitor.check('#report [value="picture"]');
  const sent = visitor.waitForRequest(/\/reports$/, WAIT);
  await visitor.click("#report .primary");
  assert.equal((await sent).postDataJSON().template, (await templateOf()).id, "the directory reports the picture that it shows");

  const ada = await openWithRole(DESKTOP, "Ada", "moderator");
  await tab(ada, "reports");
  await waitVisible(ada, "Made by");
  const report = entry(ada, "Made by");
  await report.getByRole("img", { name: "The template's picture" }).waitFor();
  assert.deepEqual(await report.getByRole("button").allInnerTexts(), ["Remove…", "Dismiss", "More…"]);
  await checkDesk(ada, "group-report");
  await press(ada, "Remove…", report);
  await waitVisible(ada, /Delete the template .*Ribbon/);
  await ada.locator(".desk-step canvas").waitFor();
  await press(ada, "Cancel");
  await pressUnderMore(ada, report, "Show");
  await waitVisible(ada, "Named by");
  assert.ok(await ada.locator(".desk-step :is(canvas, button)").first().evaluate((e) => e.matches("canvas")), "the picture comes first");
  await checkDesk(ada, "group");
  await press(ada, "Rename…");
  await ada.getByLabel("New name").fill("Larks");
  await confirmStep(ada);
  await waitExactText(follower, "#template-group", /Larks/);

  await tab(ada, "reports");
  await pressUnderMore(ada, report, "Remove group…");
  await Promise.all([waitExactText(follower, ".toast", "The group “Larks” was removed."), confirmStep(ada)]);
  await follower.tap("#groups-open");
  await follower.waitForSelector("#directory", WAIT);
  assert.equal(await follower.locator(".group-card").count(), 0);
  await tab(ada, "log");
  await press(ada, "Undo", entry(ada, "Removed the group"));
  await confirmStep(ada);
  await follower.waitForSelector(".group-card", { ...WAIT, state: "attached" });
  ignoreFaults(/404/);

  await tab(ada, "people");
  await section(ada, "Players' groups");
  await press(ada, "Manage…", entry(ada, "Larks"));
  await press(ada, "Delete template…");
  await confirmStep(ada);
  assert.equal(await templateOf(), undefined);
  await fromMenu(ada, "#template-open");
  assert.ok(await ada.isHidden("#desk"), "the desk would hide the buttons that position a template");
});

check("an editor takes over after the founder has left", async () => {
  const bea = suite.pages.bea = await open(DESKTOP, "Bea");
  await sendAs(tokens.get("Bea"), "PUT", "me/group", { group: id });
  await sendAs(tokens.get("Ann"), "POST", `groups/${id}/editors`, { name: "bea" });
  await sendAs(tokens.get("Ann"), "DELETE", `groups/${id}/editors?name=Ann`);
  await bea.reload(WAIT);
  await waitLive(bea);
  await until(async () => {
    const [listed] = (await api("/api/v1/directory")).groups; // the node's cached page may date from the group's removal
    return listed !== undefined && listed.template === undefined;
  }, "the group is back in the directory, without the deleted picture");
  await bea.click("#groups-open");
  await bea.click(".group-open");
  await bea.click("#group-take-over");
  await bea.waitForSelector("#group-name", WAIT);
  assert.deepEqual((await api(`/api/v1/groups/${id}`)).editors, ["Bea"]);
});

check("the deleted picture leaves an open directory, and the new founder can unlist the group", async () => {
  await waitExactText(visitor, ".listed-progress", "No templates yet");
  assert.equal(await visitor.locator(".listed canvas").count(), 0, "an open directory keeps the deleted picture");
  await suite.pages.bea.uncheck("#group-listed");
  await until(async () => !(await api(`/api/v1/groups/${id}`)).listed);
});

check("the projector names the leading group once it is listed again, and so does its ending", async () => {
  await suite.pages.bea.check("#group-listed");
  await until(async () => (await api("/api/v1/rankings")).event.standing.groups?.[0]?.listed);
  await editor.goto(`${process.env.PLACED_URL}/?view=stream`, WAIT);
  await waitExactText(editor, "#stream-groups strong", "Larks");
  await settings({ frozen: true });
  await waitExactText(editor, "#ending-groups strong", "Larks");
});

check("the follower's souvenir names the group", async () => {
  await follower.check("#ending-souvenir");
  await follower.getByAltText("with Larks").waitFor();
});

check("a host hands the group over, and signs a player out", async () => {
  await settings({ frozen: false });
  tokens.set("Cyd", (await api("/api/login/Cyd", { method: "POST" })).token);
  await sendAs(tokens.get("Cyd"), "PUT", "me/group", { group: id });
  await placeAs("Cyd", 0, 0, RED);
  const host = await openWithRole(DESKTOP, "Hal", "host");
  await tab(host, "people");
  await section(host, "Players' groups");
  await press(host, "Manage…", entry(host, "Larks"));
  await press(host, "Hand over…");
  await host.getByLabel("New founder").fill("Cyd");
  await confirmStep(host);
  await until(async () => (await api(`/api/v1/groups/${id}`)).editors[0] === "Cyd");

  await tab(host, "area");
  await press(host, "Whole board");
  await entry(host, "Cyd").getByRole("checkbox").check();
  await press(host, "Rename…");
  await press(host, "Sign out…");
  await confirmStep(host);
  const headers = { Authorization: `Bearer ${tokens.get("Cyd")}` };
  await until(async () => (await fetch(`${process.env.PLACED_URL}/api/v1/me`, { headers })).status === 401);
});

check("a link that is too long for a chat says so, and leads to a group's short link", async () => {
  const page = suite.pages.sharer = await open({ ...TOUCH, ...CLIPBOARD }, "Dora");
  const clipboard = () => page.evaluate(() => navigator.clipboard.readText());
  const share = async (title, tw) => {
    const hash = `#${new URLSearchParams({ template: await photo(page), tw, title })}`;
    await page.evaluate((to) => (location.hash = to), hash);
    await waitExactText(page, "#template-list strong", title);
    await page.click("#template-list");
    if (await page.isHidden("#template-share")) await page.click("#template-row-0");
    await page.click("#template-share");
    await until(async () => (await clipboard()).endsWith(title));
    const length = (await clipboard()).length.toLocaleString("en");
    await waitVisible(page, `has ${length} characters, and some chats take only 2,000`, "#long-link");
  };
  const titlesBehindShortLink = async () => {
    await page.click("#short-link-copy");
    await waitExactText(page, "#short-link-copy", "Link copied");
    await checkPanel(page, "#short-link");
    await page.click("#short-link-close");
    const group = await api(`/api/v1/groups/${new URL(await clipboard()).searchParams.get("group")}`);
    return group.templates.map(({ title }) => title).sort();
  };
  for (let x = 0; x < 5; x++) await placeAs("Dora", x, 900, RED);
  await share("Dawn", 40);
  await checkPanel(page, "#long-link");
  await page.click("#long-link-group");
  await page.fill("#group-name", "Sunsets");
  await page.click("#group-name-save");
  assert.deepEqual(await titlesBehindShortLink(), ["Dawn"]);
  await share("Dusk", 30);
  await page.click("#long-link-group");
  assert.deepEqual(await titlesBehindShortLink(), ["Dawn", "Dusk"]);

  await share("Huge", 300);
  assert.equal(await page.locator("#long-link-group").count(), 0, "no group can take this template");
  await page.click("#long-link-close");
  await settings({ groups_off: true });
  await waitExactText(page, ".toast", /turned groups off/);
  await share("Noon", 20);
  assert.equal(await page.locator("#long-link-group").count(), 0, "groups are off");
  ignoreFaults(/403/); // the other pages may still ask for their groups
});

/** For injectScript: while self.held_ is a list, new settings wait in that list. self.groupsPassed_ tells of a message about groups. */
function letGroupsPassSettings() {
  const [SETTINGS_CHANGED, GROUPS] = [0x87, 0x8b];
  self.held_ = null;
  self.WebSocket = class extends WebSocket {
    set onmessage(deliver) {
      super.onmessage = (e) => {
        const [type] = new Uint8Array(e.data);
        if (type === GROUPS) self.groupsPassed_ = true;
        if (type === SETTINGS_CHANGED && self.held_ !== null) self.held_.push(() => deliver(e));
        else deliver(e);
      };
    }
  };
}

/** Changes the settings. The page gets them only after the node's message about groups. */
async function changeSettingsLate(page, patch) {
  const worker = workerOf(page);
  await worker.evaluate(() => void Object.assign(self, { held_: [], groupsPassed_: false }));
  await settings(patch);
  await until(() => worker.evaluate(() => self.groupsPassed_));
  await worker.evaluate(() => {
    const held = self.held_;
    self.held_ = null;
    for (const deliver of held) deliver();
  });
}

check("a follower hears that groups are off, and gets the group back, even if the settings arrive late", async () => {
  await settings({ groups_off: false });
  const { following } = await sendAs(tokens.get("Dora"), "GET", "me/group");
  const page = suite.pages.late = await open(DESKTOP, "Eve", (p) => injectScript(p, letGroupsPassSettings));
  await sendAs(tokens.get("Eve"), "PUT", "me/group", { group: following });
  await waitExactText(page, "#template-group", /Sunsets/);
  const loner = suite.pages.loner = await open(DESKTOP, "");
  await followLink(loner, `#${new URLSearchParams({ template: await pixelArt(loner, "rr"), title: "Dash" })}`);
  await waitExactText(loner, "#template-list strong", "Dash");

  await Promise.all([waitExactText(page, ".toast", /turned groups off/), changeSettingsLate(page, { groups_off: true })]);
  await page.waitForSelector("#template-group", { state: "hidden", ...WAIT });
  await waitDelivered(loner);
  assert.equal(await loner.getByText(/turned groups off/).count(), 0, "a player without a group is not told");

  await changeSettingsLate(page, { groups_off: false });
  await waitExactText(page, "#template-group", /Sunsets/);
  ignoreFaults(/403/); // a page may ask for its group before it learns that groups are off
});
