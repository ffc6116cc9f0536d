// A party on one Wi-Fi, and a tired host who presses the highlighted buttons on a small phone.

import assert from "node:assert/strict";
import {
  checkDesk, confirmStep, countTaps, entry, highlighted, openWithRole, person, picture, pollFor, press, section,
  seeEverybody, tab, taskShare, tilesOf, touch, waitVisible,
} from "./desk.mjs";
import {
  adminApi, api, check, ignoreFaults, open, PHONE, placeAs, sendAs, settings, shot, SOON_MS, tokens, until, waitIdle,
} from "./harness.mjs";
import { fillReport, openCard, sendReport } from "./report.mjs";

const GUESTS = "Ana Ben Cleo Dev Eli Fay Gus Hugo Ida Jon Kai Lea".split(" ");
const TROLL = "Grim";
const FLAG = { x: 30, y: 0, width: 12, height: 8 };
/** The troll scribbles on the top rows, and once at the bottom of the board. */
const SCRIBBLE = [...tilesOf({ x: 32, y: 0, width: 6, height: 2 }), [34, 69]];
const BLACK = 3;
const SMALL_PHONE = { width: 390, height: 664 };
let host;

const report = (by, [x, y], text) => sendAs(tokens.get(by), "POST", "reports", { x, y, reason: "picture", text });
const bannedUsers = async () => (await adminApi("bans?active=1", "GET")).map((ban) => ban.user);
const topOf = async (locator) => (await locator.boundingBox()).y;
const pressHighlighted = () => touch(host, host.locator("#desk :is(.main, .danger):visible").first());

/** Fails unless the preview's picture has tiles at the top and the bottom of the board, and nothing covers them. */
async function assertPreviewUncovered() {
  await waitIdle(host);
  const covers = await host.$eval(".desk-overlay", (canvas) => {
    const { data, width } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
    const middle = Math.floor(width / 2); // the scribble's column
    const isPicture = (y) => data[4 * (y * width + middle) + 3] === 255;
    const rows = Array.from({ length: canvas.height }, (_, y) => y).filter(isPicture);
    if (rows.length < 70 || rows[0] === 0 || rows.at(-1) === canvas.height - 1) return ["the edge of the view"];
    const above = rows.map((y) => document.elementFromPoint(middle / devicePixelRatio, y / devicePixelRatio));
    return [...new Set(above.filter((e) => e.id !== "board").map((e) => e.id || e.className))];
  });
  assert.deepEqual(covers, []);
}

check("every tab gives the task half of the screen, and \"Saved.\" takes none of it", async () => {
  for (const [i, name] of [...GUESTS, TROLL].entries()) {
    const headers = { "X-Forwarded-For": `192.168.1.${20 + i}` };
    tokens.set(name, (await api(`/api/login/${name}`, { method: "POST", headers })).token);
  }
  for (const [i, [x, y]] of tilesOf(FLAG).entries()) await placeAs(GUESTS[i % GUESTS.length], x, y, 8 + (y >> 1));
  await settings({ title: "Party" }, { plan_add: [{ at_ms: Date.now() + SOON_MS, patch: { announcement: "Welcome" } }] });
  await until(async () => (await adminApi("settings", "GET")).announcement === "Welcome", "the planned announcement");
  host = await openWithRole({ ...PHONE, viewport: SMALL_PHONE }, "Hedy", "host");
  for (const name of ["overview", "area", "reports", "people", "log", "event"]) {
    await tab(host, name);
    await checkDesk(host, `party-${name}`);
  }
  await section(host, "Pace");
  const before = [await taskShare(host), await topOf(host.locator("#desk"))];
  console.log(`share of a tab: ${before[0]}`);
  await press(host, "Save");
  await waitVisible(host, "Saved.");
  assert.deepEqual([await taskShare(host), await topOf(host.locator("#desk"))], before);
  await checkDesk(host, "party-saved");
});

check("the overview accuses nobody, and the log names no ID of a plan", async () => {
  await tab(host, "overview");
  await waitVisible(host, "Tiles in the last minute");
  assert.deepEqual(await host.locator("#desk > .desk-scroll button").allInnerTexts(), ["0\nOpen reports", "End painting"]);
  await tab(host, "log");
  await pollFor(host, entry(host, "As scheduled"));
  assert.doesNotMatch(await host.innerText("#desk"), /planned as/);
});

check("reports have three buttons, appear by themselves, and never move under a finger", async () => {
  for (const tile of SCRIBBLE) await placeAs(TROLL, ...tile, BLACK);
  await tab(host, "reports");
  await waitVisible(host, "No open reports");
  await report("Ana", [30, 7], "first");
  const [first, second] = [entry(host, "first"), entry(host, "second")];
  await pollFor(host, first);
  assert.deepEqual(await first.getByRole("button").allInnerTexts(), ["Check…", "Dismiss", "More…"]);
  assert.deepEqual(await highlighted(host), ["Check…"]);
  const firstTop = await topOf(first);
  await report("Ben", [41, 7], "second");
  await pollFor(host, second);
  assert.equal(await topOf(first), firstTop);
  await checkDesk(host, "party-two-reports");

  const secondTop = await topOf(second);
  const { id } = (await adminApi("reports", "GET")).find((r) => r.text === "first");
  await adminApi(`reports/${id}`, "POST", { state: "settled" });
  await pollFor(host, first.getByText("This report has been closed."));
  assert.equal(await topOf(second), secondTop);
  await press(host, "More…", second);
  await checkDesk(host, "party-more");
  await press(host, "Back");
  await press(host, "Dismiss", second);
  await waitVisible(host, "No open reports");
});

check("nothing is chosen in advance, and the preview warns before the whole party goes", async () => {
  await report("Ana", SCRIBBLE[2], "scribble");
  await pollFor(host, entry(host, "scribble"));
  await pressHighlighted();
  const party = picture(host, "12 people");
  await party.getByText("one sent the report").waitFor();
  assert.equal(await host.locator(".desk-step :checked:visible").count(), 0);
  assert.ok(await host.getByRole("button", { name: "Remove the drawing" }).isDisabled());
  await checkDesk(host, "party-pictures");
  await touch(host, party);
  await touch(host, host.getByLabel("Also ban 12 people"));
  await waitVisible(host, "Whole board");
  await waitVisible(host, /12 of 13 active painters\. It changes \d+ of \d+ tiles/, ".desk-pinned");
  assert.deepEqual(await highlighted(host), ["Cancel"]);
  await checkDesk(host, "party-large");
  await seeEverybody(host);
  await host.getByLabel("Reason").press("Enter");
  await pressHighlighted(); // Cancel would be disabled if Enter had confirmed
  await entry(host, "scribble").waitFor();
  assert.deepEqual(await bannedUsers(), []);
});

check("the warning follows the plan, and names only the large share", async () => {
  await tab(host, "area");
  await press(host, "Choose an area");
  for (const [label, value] of Object.entries({ X: 30, Y: 7, Width: 4, Height: 1 })) {
    await host.locator(".desk-rect").getByLabel(label, { exact: true }).fill(String(value));
  }
  await checkDesk(host, "party-choose");
  await confirmStep(host);
  for (const guest of GUESTS.slice(0, 4)) await touch(host, entry(host, guest).getByRole("checkbox"));
  await press(host, "Ban…");
  await waitVisible(host, "Ban 4 people?");
  assert.deepEqual(await highlighted(host), ["Cancel"]);
  await touch(host, person(host, "Ben", ".desk-people"));
  await waitVisible(host, "Ban Ana, Cleo, and Dev?");
  await checkDesk(host, "party-ban-only");
  await press(host, "Cancel");
  await placeAs("Ana", 50, 30, 9);
  for (const tile of tilesOf({ x: 50, y: 31, width: 5, height: 4 })) await placeAs("Ben", ...tile, 9);
  await press(host, "Roll back (4)…");
  await waitVisible(host, "4 tiles will change");
  assert.deepEqual([await host.isVisible(".desk-large"), await highlighted(host)], [false, ["Roll back"]]);
  await touch(host, host.getByLabel("Include their tiles outside"));
  await waitVisible(host, "tiles of the art", ".desk-large");
  assert.doesNotMatch(await host.innerText(".desk-large"), /painters/);
  assert.deepEqual(await highlighted(host), ["Cancel"]);
  await touch(host, host.getByLabel("Include their tiles outside"));
  await host.locator(".desk-large").waitFor({ state: "hidden" });
  assert.deepEqual(await highlighted(host), ["Roll back"]);
  await press(host, "Cancel");
  await press(host, "Hide the desk");
});

check("the troll's picture bans only the troll, in at most 6 taps, after an uncovered preview", async () => {
  const asked = host.waitForEvent("requestfinished", (request) => request.url().includes("raid?removal="));
  const taps = await countTaps(host, async () => {
    await touch(host, host.locator("#desk-open"));
    await entry(host, "scribble").waitFor();
    await pressHighlighted();
    await touch(host, picture(host, TROLL));
    await touch(host, host.getByLabel("Also ban 1 person"));
    await waitVisible(host, "Whole board");
    assert.deepEqual([await host.isVisible(".desk-large"), await highlighted(host)], [false, ["Remove and ban"]]);
    await assertPreviewUncovered();
    await checkDesk(host, "party-preview");
    console.log(`share of a step: ${await taskShare(host)}`);
    await host.setViewportSize({ width: 1440, height: 900 });
    await assertPreviewUncovered();
    await shot(host, "desk-desktop-party-preview");
    await host.setViewportSize(SMALL_PHONE);
    await confirmStep(host);
  });
  assert.ok(taps <= 6, `${taps} taps`);
  assert.deepEqual(await bannedUsers(), [TROLL]);
  await asked;
  await waitVisible(host, "Banned");
  assert.ok(await host.isHidden("#desk-stragglers"), "nobody else paints like the troll");
});

check("the desk says if somebody still paints like the troll, until the removal is undone", async () => {
  await host.route(/raid\?removal=/, (route) => route.abort(), { times: 1 }); // a failure is silent
  tokens.set("Snarl", (await api("/api/login/Snarl", { method: "POST" })).token);
  for (const tile of SCRIBBLE) await placeAs("Snarl", ...tile, BLACK);
  const notice = host.locator("#desk-stragglers");
  await pollFor(host, notice.getByText(/Still painting .*Snarl/));
  ignoreFaults(/ERR_FAILED/);
  await waitVisible(host, "Banned");
  await checkDesk(host, "party-straggler");
  await press(host, "Look…", notice);
  await waitVisible(host, "Which of these should go?");
  assert.doesNotMatch(await host.innerText(".desk-step"), /Grim/, "the step is not about the removed troll");
  await touch(host, picture(host, "Snarl"));
  await waitVisible(host, "tiles will change");
  await host.keyboard.press("Escape");
  await notice.waitFor();
  await tab(host, "log");
  await press(host, "Undo", entry(host, "Banned and rolled back"));
  await confirmStep(host);
  assert.ok(await notice.isHidden());
  await until(async () => (await bannedUsers()).length === 0);
});

check("a guest sends a report again after a failure, without typing it again", async () => {
  const guest = await open(PHONE, "Zoe");
  await openCard(guest, 35, 5);
  await fillReport(guest, "Offensive picture", "typed once");
  await guest.route("**/api/v1/reports", (route) => route.abort(), { times: 1 });
  await press(guest, "Send report");
  await waitVisible(guest, "The server cannot be reached.", "#report");
  await sendReport(guest);
  ignoreFaults(/ERR_FAILED/);
  assert.equal((await adminApi("reports", "GET")).filter((r) => r.text === "typed once").length, 1);
});
