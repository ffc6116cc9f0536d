// An evening at the desk, on a desktop or on a phone: three trolls, a report, a logo, a pause, and the log.
// desk_test.go lets a crowd paint everywhere except from (96, 47) to (116, 60).

import assert from "node:assert/strict";
import {
  checkDesk, closePages, coloursOf, confirmStep, drag, entry, fetchSettings, isPhone, lookAt, openWithRole, press,
  pressUnderMore, section, seeEverybody, tab, tilesOf, touch, waitVisible,
} from "./desk.mjs";
import { adminApi, check, DESKTOP, open, PHONE, placeAs, suite, until } from "./harness.mjs";
import { fillReport, openCard, sendReport } from "./report.mjs";

const REASON = "Leave <b>other</b> pictures alone";

/** Runs a tool's steps, from the tap to the visible result, and prints how long they took. That includes Playwright's own delays. */
async function timed(tool, ...steps) {
  const began = performance.now();
  for (const step of steps) await step();
  console.log(`tool: ${tool}: ${Math.round(performance.now() - began)} ms`);
}

/** The colours that the preview shows at points of the screen, as 0xRRGGBB. */
const previewed = (page, points) => page.$eval(".desk-overlay", (canvas, points) => points.map(({ x, y }) => {
  const [r, g, b] = canvas.getContext("2d").getImageData(x * devicePixelRatio, y * devicePixelRatio, 1, 1).data;
  return (r << 16) | (g << 8) | b;
}), points);

const device = process.env.PLACED_DEVICE === "phone" ? { ...PHONE, colorScheme: "dark" } : DESKTOP;
const [moderator, trolls] = ["Ada", ["Grim", "Snarl", "Blot"]];
const x = 96;
const logo = { x, y: 47, width: 8, height: 6 }; // across two blocks and four chunks
const [first, last] = [[x, 47], [x + 7, 52]];
const clean = tilesOf(logo).map((_, i) => (i % 7 === 0 ? 0 : 9 + (i % 4)));
let page, guest, vandalised;

check("a player reports a tile, and a moderator finds it", async () => {
  const tiles = tilesOf(logo);
  for (const [i, tile] of tiles.entries()) if (clean[i] !== 0) await placeAs("Frida", ...tile, clean[i]);
  // The trolls paint over each other in every order.
  for (let i = 0; i < 12; i++) for (const n of i % 2 ? [0, 1, 2] : [2, 1, 0]) await placeAs(trolls[(i + n) % 3], ...tiles[i * 3], 3 + ((i + n) % 3));
  await placeAs("Vincent", ...tiles[9], (clean[9] = 15));
  await placeAs(trolls[0], x + 20, 60, 3);
  vandalised = await coloursOf(logo);

  guest = suite.pages.guest = await open(device, trolls[1], undefined, `#${x},47,24`);
  await openCard(guest, ...first);
  await fillReport(guest, "Offensive picture", "<i>rude</i>");
  await checkDesk(guest, "report");
  await sendReport(guest);
  await fillReport(guest, "Bot or cheating", "and too fast");
  await sendReport(guest);
  assert.equal(await guest.evaluate(() => performance.getEntriesByType("resource").filter((r) => r.name.includes("desk")).length), 0, "players do not load the desk");

  page = await openWithRole({ ...device, url: process.env.PLACED_EDGE_URL }, moderator, "moderator");
  await tab(page, "reports");
  await waitVisible(page, "Bot or cheating · “and too fast”");
  await pressUnderMore(page, entry(page, "<i>rude</i>"), "Show");
  await waitVisible(page, trolls[0], "#tile");
  await checkDesk(page, "reports");
  await pressUnderMore(page, entry(page, "<i>rude</i>"), "Rename…");
  await waitVisible(page, `Rename ${trolls[0]}?`);
  await press(page, "Cancel", page.locator("#desk"));
  await waitVisible(page, `Reported by ${trolls[1]}`);
  await pressUnderMore(page, entry(page, "<i>rude</i>"), "Reporters…");
  assert.equal(await page.locator(".desk-step input:checked").count(), 0, "the desk never ticks a reporter");
  await touch(page, page.locator(".desk-step").getByRole("checkbox"));
  await checkDesk(page, "reporters");
  await press(page, "Preview");
  await waitVisible(page, `Ban ${trolls[1]}`);
  await press(page, "Cancel", page.locator("#desk"));
  await page.waitForFunction(() => document.querySelector(".desk-spot img")?.naturalWidth > 0);
  await timed("dismiss a report", () => press(page, "Dismiss"), () => waitVisible(page, "No open reports"));
});

check("three trolls are banned and rolled back, tile for tile as previewed", async () => {
  await tab(page, "area");
  await press(page, "Choose an area");
  let at = await lookAt(page, x + 4, 50, 16);
  await drag(page, [at(x + 3, 49), at(...first)]);
  await drag(page, [at(x + 3.5, 49.5), at(x + 7.5, 52.5)]); // by its corner
  if (isPhone(page)) await drag(page, [at(x, 58), at(x - 2, 58)], [at(x + 6, 58), at(x + 8, 58)]); // a pinch keeps the area
  await checkDesk(page, "choose");
  await timed("who painted", () => confirmStep(page), () => entry(page, "Frida").waitFor());
  await waitVisible(page, `8 × 6 at (${x}, 47)`);
  for (const troll of trolls) await touch(page, entry(page, troll).getByRole("checkbox"));
  await checkDesk(page, "painters");
  await timed("preview", () => press(page, "Roll back (3)…"), () => waitVisible(page, "11 tiles will change"));
  assert.ok(await page.isHidden(".desk-people"), "a rollback alone needs no pictures of people");
  await page.getByLabel("Also ban").selectOption({ label: "1 hr" });
  await seeEverybody(page);
  await page.getByLabel("Reason").fill(REASON);
  await checkDesk(page, "preview");
  at = await lookAt(page, x + 4, 50, 16);
  const { palette } = await fetchSettings();
  assert.deepEqual(await previewed(page, tilesOf(logo).map((tile) => at(...tile))), clean.map((colour) => palette[colour].rgb));
  assert.deepEqual(await coloursOf(logo), vandalised, "a preview changes nothing");
  await timed("ban and roll back three", () => confirmStep(page), () => waitVisible(page, "Tiles rolled back: 11. Their tiles outside this area stay."));
  assert.deepEqual(await coloursOf(logo), clean);
  assert.deepEqual(await coloursOf({ x: x + 20, y: 60, width: 1, height: 1 }), [3], "tiles outside the area stay");
  await waitVisible(guest, REASON, "#frozen");
  assert.equal((await guest.locator("#coords").boundingBox()).width === 1, isPhone(guest), "a phone shows no position");
  for (const troll of trolls) await assert.rejects(placeAs(troll, 0, 0, 3), /403/);

  await timed("preview an undo", () => press(page, "Undo"), () => waitVisible(page, "11 tiles will change"));
  await timed("undo", () => confirmStep(page), () => waitVisible(page, "Undone. Tiles changed back: 11."));
  assert.deepEqual(await coloursOf(logo), vandalised);
  assert.deepEqual(await adminApi("bans?active=1", "GET"), [], "one undo also lifts the bans");

  for (const troll of trolls) await touch(page, entry(page, troll).getByRole("checkbox"));
  await press(page, "Ban…");
  await seeEverybody(page);
  await page.getByLabel("How long").selectOption({ label: "1 hr" });
  await page.getByLabel("Reason").fill(REASON);
  await confirmStep(page);
  await press(page, "Roll back (3)…"); // they are still ticked
  await confirmStep(page);
  assert.deepEqual(await coloursOf(logo), clean);
});

check("a tile's card bans and rolls back, and places nothing", async () => {
  await page.locator("#board").press("6"); // a colour's key
  await openCard(page, x + 20, 60);
  await press(page, "Ban…", page.locator("#tile"));
  await confirmStep(page);
  await waitVisible(page, `The longer ban of ${trolls[0]} stays`);
  await openCard(page, x + 20, 60);
  await press(page, "Ban…", page.locator("#tile"));
  await page.getByLabel(`Shorten the current ban of ${trolls[0]}`).check();
  await checkDesk(page, "shorten");
  await confirmStep(page);
  await waitVisible(page, `Banned ${trolls[0]}.`);
  assert.equal((await adminApi("bans", "GET")).find((b) => b.user === trolls[0]).reason, REASON, "a changed ban keeps its reason");
  await openCard(page, x + 20, 60);
  await press(page, "Ban…", page.locator("#tile"));
  await page.getByLabel("How long").selectOption({ label: "Permanently" });
  await waitVisible(page, `replaces the current ban of ${trolls[0]}`);
  await checkDesk(page, "ban");
  await timed("ban", () => confirmStep(page));
  assert.ok((await adminApi("bans", "GET")).find((b) => b.user === trolls[0]).until_ms > Date.UTC(3000, 0));
  await openCard(page, x + 20, 60);
  await press(page, "Roll back…", page.locator("#tile"));
  await press(page, "Preview");
  await waitVisible(page, "1 tile will change");
  await timed("roll back one, whole board", () => confirmStep(page));
  assert.deepEqual(await coloursOf({ x: x + 20, y: 60, width: 1, height: 1 }), [0]);
  await openCard(page, x + 20, 60);
  await press(page, "Who painted here?", page.locator("#tile"));
  await waitVisible(page, `1 × 1 at (${x + 20}, 60)`);
  await entry(page, trolls[0]).waitFor();
  await touch(page, page.locator(".desk-area .close"));
  await timed("who painted, whole board", () => press(page, "Whole board"), () => entry(page, "Frida").waitFor());
});

check("a lifted ban, a pause and a protected logo reach the players, and the log has every step", async () => {
  await tab(page, "people");
  await press(page, "Lift ban", entry(page, trolls[1]));
  await timed("lift a ban", () => confirmStep(page));
  await timed("pause", () => press(page, "Pause"), () => waitVisible(page, `Paused by ${moderator}`), () => waitVisible(guest, "The board is paused", "#frozen"));
  await checkDesk(page, "paused");
  await timed("resume", () => press(page, "Resume"), () => waitVisible(page, "Resumed."), () => guest.waitForSelector('#timer[data-state="ready"]'));
  await openCard(guest, x + 3, 47);
  for (const text of ["placed by Frida", "Report"]) await waitVisible(guest, text, `#tile[data-at="${x + 3},47"]`); // of a restored tile
  await closePages("guest");

  await tab(page, "event");
  assert.doesNotMatch(await page.innerText("#desk"), /Pace/, "only hosts have the other sections");
  await section(page, "Protected areas");
  await press(page, "Choose an area");
  const at = await lookAt(page, x + 4, 50, 16);
  await drag(page, [at(...first), at(...last)]);
  const { version } = await fetchSettings();
  await timed("protect", () => confirmStep(page));
  await until(async () => (await fetchSettings()).version > version); // the edge commits the change, and the owner reads it a moment later
  assert.deepEqual((await fetchSettings()).protected.at(-1), logo);
  await checkDesk(page, "protected");

  await timed("log", () => tab(page, "log"), () => entry(page, "Protected areas").waitFor());
  const steps = ["Dismissed a report", ...trolls.map((troll) => `Banned ${troll}`), "Banned and rolled back", /^Rolled back/, "Undid", "Lifted the ban", "Paused the board", "Resumed the board", "Protected areas"];
  for (const step of steps) assert.match(await entry(page, step).innerText(), new RegExp(moderator), step);
  await checkDesk(page, "log");
  assert.deepEqual(await coloursOf(logo), clean);
  await closePages(moderator);
});
