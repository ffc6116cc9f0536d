// Reports of a name and of a bot, on a picture that several people have painted. Run by desk_test.go.

import assert from "node:assert/strict";
import {
  checkDesk, confirmStep, entry, highlighted, openWithRole, picture, pollFor, press, section, tab, touch, waitVisible,
} from "./desk.mjs";
import { adminApi, api, check, PHONE, placeAs, sendAs, settings, tokens, until } from "./harness.mjs";

/** A report has only the first 48 bytes of this name. */
const RUDE = `${"語".repeat(17)}rude`;
const PAINTERS = ["Robo", RUDE, "Ann", "Bob"]; // each paints one row
const openReports = async () => (await adminApi("reports", "GET")).filter((r) => r.state === "open");
const report = (user, reason) => sendAs(tokens.get("Bob"), "POST", "reports", { x: 0, y: PAINTERS.indexOf(user), reason });
let page;

async function checkReport(title) {
  await pollFor(page, entry(page, title));
  await press(page, "Check…", entry(page, title));
}

check("the list does not call a quick player a program, and leaves out those with few tiles", async () => {
  await settings({ cooldown_ms: 1 });
  for (const [y, name] of PAINTERS.entries()) {
    tokens.set(name, (await api(`/api/login/${name}`, { method: "POST" })).token);
    for (let x = 0; x < (name === "Robo" ? 30 : 5); x++) {
      await placeAs(name, x, y, 5);
      await new Promise((resolve) => setTimeout(resolve, 3)); // the cooldown
    }
  }
  const phone = { ...PHONE, viewport: { width: 390, height: 664 }, url: process.env.PLACED_EDGE_URL };
  page = await openWithRole(phone, "Mia", "moderator");
  await tab(page, "people");
  await section(page, "Players");
  await press(page, "Look for bots…");
  await waitVisible(page, "Nobody has kept up");
  assert.deepEqual(await page.locator("#desk li strong:visible").allInnerTexts(), ["Robo"]);
  assert.equal(await page.locator(".desk-warning:visible").count(), 0);
  await checkDesk(page, "bots");
  await press(page, "Back");
});

check("a report of a bot shows that player's timing, and a ban hits nobody else", async () => {
  await report("Robo", "bot");
  await tab(page, "reports");
  await checkReport("Bot or cheating");
  await waitVisible(page, "An eager person can do this too");
  assert.deepEqual(await page.locator(".desk-timing tr:last-child td").allInnerTexts(), ["30", "5"]);
  assert.deepEqual(await highlighted(page), ["Remove the drawing"]);
  assert.ok(await page.getByRole("button", { name: "Remove the drawing" }).isDisabled(), "no button accuses the player");
  await checkDesk(page, "timing");
  await press(page, "Ban…");
  await page.locator(".desk-latest canvas").waitFor();
  await checkDesk(page, "ban-one");
  await confirmStep(page);
  assert.deepEqual((await adminApi("bans", "GET")).map((ban) => ban.user), ["Robo"]);
  await until(async () => (await openReports()).length === 0);
});

check("an unusual timing gets a warning, and its screen can dismiss the report", async () => {
  // A real one takes at least 30 minutes.
  await page.route(/timing\?user/, async (route) => {
    const json = await (await route.fetch()).json();
    json.players[0].facts.unusual = true;
    await route.fulfill({ json });
  });
  await report("Ann", "bot");
  await checkReport("painted by Ann");
  await waitVisible(page, "can hardly keep this up", ".desk-step .desk-warning");
  await checkDesk(page, "timing-unusual");
  await press(page, "Dismiss report");
  await waitVisible(page, "No open reports");
});

async function rename(name) {
  await press(page, "Rename…");
  await page.getByLabel("New name").fill(name);
  await confirmStep(page);
}

check("a report of a name shows all of it, a rename settles the report, and a ban can follow", async () => {
  await report(RUDE, "text");
  await checkReport("Offensive words or name");
  await waitVisible(page, RUDE, ".desk-step");
  await checkDesk(page, "name");
  await rename("Polite");
  await until(async () => (await openReports()).length === 0);
  assert.equal((await api("/api/v1/tiles/0/1")).user, "Polite");
  await press(page, "Ban…");
  await confirmStep(page);
  await waitVisible(page, "Banned Polite");
});

check("a report of words shows who has wiped letters away, and offers no ban of the artist", async () => {
  tokens.set("Max", (await api("/api/login/Max", { method: "POST" })).token);
  for (const x of [0, 1]) await placeAs("Max", x, PAINTERS.indexOf("Ann"), 0);
  await sendAs(tokens.get("Max"), "POST", "reports", { x: 4, y: PAINTERS.indexOf("Ann"), reason: "text" });
  await checkReport("painted by Ann");
  await waitVisible(page, "Ann", ".desk-name");
  assert.equal(await page.locator(".desk-step").getByRole("button", { name: /^Ban/ }).count(), 0);
  await touch(page, picture(page, "Max"));
  await waitVisible(page, "2 tiles will change");
  await confirmStep(page);
  await until(async () => (await openReports()).length === 0);
});

check("a rename does not settle a report of the picture that has joined it", async () => {
  await report("Ann", "text");
  await checkReport("painted by Ann");
  await report("Ann", "picture");
  await rename("Anna");
  await pollFor(page, entry(page, "Offensive picture"));
  assert.equal((await openReports()).length, 1);
  await checkReport("Offensive picture");
  await page.locator(".desk-party").first().waitFor();
});
