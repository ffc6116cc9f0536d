// Reports that mislead, and a host who judges by the pictures on a small phone.

import assert from "node:assert/strict";
import {
  checkDesk, checkLayout, coloursOf, confirmStep, entry, lookAt, openWithRole, person, picture, pollFor, press,
  seeEverybody, tab, tilesOf, touch, waitVisible,
} from "./desk.mjs";
import { adminApi, api, check, ignoreFaults, PHONE, placeAs, sendAs, shot, tokens, until } from "./harness.mjs";
import { setLanguage } from "./panels.mjs";

const [BLANK, BLACK, PINK, RED, BLUE] = [0, 3, 4, 5, 13];
let host;

const bannedUsers = async () => (await adminApi("bans?active=1", "GET")).map((ban) => ban.user).sort();
const waitPlain = (rect, colour) => until(async () => (await coloursOf(rect)).every((found) => found === colour));

/** Lets some people take turns at painting tiles. */
async function paint(people, tiles, colour) {
  for (const name of people) {
    if (!tokens.has(name)) tokens.set(name, (await api(`/api/login/${name}`, { method: "POST" })).token);
  }
  for (const [i, tile] of tiles.entries()) await placeAs(people[i % people.length], ...tile, colour);
}

async function openReport(reporter, x, y) {
  await sendAs(tokens.get(reporter), "POST", "reports", { x, y, reason: "picture" });
  const report = entry(host, `(${x}, ${y})`);
  await pollFor(host, report);
  await press(host, "Check…", report);
  await waitVisible(host, "Which of these should go?");
}

/** Counts the tiles in a party's picture. */
const tilesIn = (card) => card.locator("canvas").evaluate((canvas) => {
  const { data } = canvas.getContext("2d").getImageData(0, 0, canvas.width, canvas.height);
  return data.filter((value, i) => i % 4 === 3 && value > 0).length;
});

check("a framed artist keeps her square, and without a ban only that place changes", async () => {
  host = await openWithRole({ ...PHONE, viewport: { width: 390, height: 664 } }, "Hedy", "host");
  await tab(host, "reports");
  const [square, elsewhere] = [{ x: 60, y: 60, width: 7, height: 7 }, { x: 110, y: 10, width: 4, height: 3 }];
  await paint(["Ada"], tilesOf(square), BLUE);
  await paint(["Fred"], tilesOf(square).filter(([x, y]) => x !== y && x + y !== 126), RED);
  await paint(["Fred"], tilesOf(elsewhere), PINK);
  await openReport("Fred", 63, 63);
  const [ada, fred] = [picture(host, "Ada"), picture(host, "Fred")];
  assert.deepEqual([await tilesIn(ada), await tilesIn(fred)], [49, 36]);
  assert.match(await fred.innerText(), /sent the report[^]*painted over no\.\s\W?1/);
  assert.doesNotMatch(await ada.innerText(), /report|painted over/);
  await checkDesk(host, "pictures-framed");
  await touch(host, fred);
  await confirmStep(host);
  await waitPlain(square, BLUE);
  await waitPlain(elsewhere, PINK);
  assert.deepEqual(await bannedUsers(), []);
  await waitVisible(host, "No open reports");
});

check("an undo reopens that report, and a removal does not settle the report of a bot that has joined it", async () => {
  await press(host, "Undo");
  await host.locator(".desk-preview").waitFor();
  await confirmStep(host);
  await pollFor(host, entry(host, "(63, 63)"));
  await press(host, "Check…");
  await sendAs(tokens.get("Fred"), "POST", "reports", { x: 63, y: 63, reason: "bot" });
  await touch(host, picture(host, "Fred"));
  await confirmStep(host);
  const [{ id, state }] = await adminApi("reports", "GET");
  assert.equal(state, "open");
  const [job, undo, undone] = await adminApi("jobs", "GET");
  for (const [rollback, by] of [[job.id, "somebody else"], [undo.id, "Hedy"], [undone.id, "Hedy"]]) {
    await assert.rejects(adminApi(`reports/${id}`, "POST", { state: "settled", rollback, by }), /not a rollback/);
  }
});

check("a spot that is too busy leads to its painters, and the pictures' screen can dismiss a report", async () => {
  const json = { code: "refused", detail: "too many tiles were placed here. Choose an area and a period" };
  await host.route(/parties\?report/, (route) => route.fulfill({ status: 409, json }), { times: 1 });
  await press(host, "Check…");
  await press(host, "Area…");
  await waitVisible(host, "Tiles visible");
  ignoreFaults(/409/);
  await tab(host, "reports");
  await press(host, "Check…");
  await press(host, "Dismiss report");
  await waitVisible(host, "No open reports");
});

check("the desk warns only if an unticked picture can lose tiles, and a spared painter's report closes", async () => {
  await openReport("Fred", 284, 80);
  const scribble = picture(host, "2 people");
  const warning = host.getByText(/also painted in/);
  assert.match(await scribble.innerText(), /same people as no\.\s2/);
  await touch(host, scribble);
  await waitVisible(host, "25 tiles will change");
  assert.ok(await warning.isHidden());
  const ban = host.getByLabel("Also ban");
  await touch(host, ban);
  assert.ok(await warning.isHidden(), "their other picture is older");
  await touch(host, ban);
  await touch(host, picture(host, "Bob"));
  await waitVisible(host, "72 tiles will change");
  await waitVisible(host, /also painted in no\.\s2/);
  await checkDesk(host, "pictures-warning");
  assert.ok(await host.isHidden(".desk-reach"));
  await touch(host, ban);
  await waitVisible(host, "also painted in pictures that you did not tick");
  await waitVisible(host, "anywhere on the board. Their earlier tiles stay");
  await touch(host, ban);
  await touch(host, picture(host, "Bob"));
  await touch(host, person(host, "Ann"));
  await waitVisible(host, "12 tiles will change");
  await confirmStep(host);
  await waitVisible(host, "No open reports");
});

check("a report on a cleaned tile shows the drawing too, and the host can spare one of its painters", async () => {
  await paint(["Grim", "Snarl", "Tim"], tilesOf({ x: 150, y: 20, width: 7, height: 5 }), BLACK);
  await paint(["Cleo"], tilesOf({ x: 152, y: 21, width: 3, height: 2 }), BLANK);
  await openReport("Ada", 153, 22);
  assert.equal(await tilesIn(picture(host, "Cleo")), 6);
  await touch(host, picture(host, "3 people"));
  await touch(host, person(host, "Tim"));
  await touch(host, host.getByLabel("Also ban 2 people for 12 hr"));
  await person(host, "Tim", ".desk-people").getByText("spared").waitFor();
  await seeEverybody(host);
  await host.getByLabel("How long").selectOption({ label: "1 hr" });
  await waitVisible(host, "Also ban 2 people for 1 hr", ".desk-pinned");
  await confirmStep(host);
  assert.deepEqual(await bannedUsers(), ["Grim", "Snarl"]);
  await waitVisible(host, "No open reports");
});

check("a small party shows everybody's own tiles from the start, and a tap chooses one of them", async () => {
  const bar = { x: 150, y: 80, width: 9, height: 3 };
  const isWord = ([x]) => x % 2 === 0;
  await paint(["Max"], tilesOf(bar).filter(isWord), BLACK);
  await paint(["Lea", "Ben", "Eva"], tilesOf(bar).filter((tile) => !isWord(tile)), BLACK);
  await openReport("Ada", 150, 80);
  assert.match(await picture(host, "4 people").innerText(), /^1/);
  const pictures = await Promise.all(["Max", "Lea", "Ben", "Eva"].map((name) => {
    return person(host, name).locator("canvas").evaluate((canvas) => canvas.toDataURL());
  }));
  assert.equal(new Set(pictures).size, 4);
  await checkDesk(host, "pictures-small-party");
  await person(host, "Max").getByRole("checkbox").press("Space");
  await waitVisible(host, "15 tiles will change");
  await touch(host, host.getByLabel("Also ban 1 person"));
  await waitVisible(host, "Ticked: 1 of 4");
  await seeEverybody(host);
  assert.equal(await host.locator(".desk-person mark").count(), 0, "nobody differs from the rest");
  await checkDesk(host, "pictures-before-ban");
  await confirmStep(host);
  assert.deepEqual(await bannedUsers(), ["Grim", "Max", "Snarl"]);
  await until(async () => (await coloursOf(bar)).filter((colour) => colour === BLACK).length === 12);
});

check("in a large party a bystander comes first, and a ban waits until everybody has been on screen", async () => {
  const raiders = Array.from({ length: 30 }, (_, i) => `Raider ${"abcde"[i % 5]}${"fghjkm"[i % 6]}`);
  const [block, whisker] = [{ x: 100, y: 80, width: 10, height: 6 }, { x: 110, y: 82, width: 14, height: 1 }];
  await paint([...raiders, "Wanda"], [], BLACK); // they sign in first, so that they all paint at one time
  await paint(raiders, tilesOf(block), BLACK);
  await paint(["Wanda"], tilesOf(whisker), BLACK);
  await openReport("Eva", 101, 81);
  await touch(host, picture(host, "31 people"));
  await touch(host, host.getByLabel("Also ban 31 people"));
  await waitVisible(host, "Whole board");
  await waitVisible(host, "Scroll through all pictures");
  assert.ok(await host.getByRole("button", { name: "Remove and ban" }).isDisabled());
  const first = host.locator(".desk-people .desk-person").first();
  assert.match(await first.innerText(), /Wanda\s+other[^]*14 tiles/);
  const { height } = await first.boundingBox();
  await touch(host, first);
  await waitVisible(host, "Also ban 30 people");
  assert.equal((await first.boundingBox()).height, height);
  assert.ok(await host.isHidden(".desk-untick-near"), "nobody else painted there");
  await checkDesk(host, "pictures-bystander");
  await seeEverybody(host);
  await confirmStep(host);
  assert.deepEqual(await bannedUsers(), ["Grim", "Max", "Snarl", ...raiders].sort());
  await waitPlain(block, BLANK);
  await waitPlain(whisker, BLACK);
});

check("one button spares a picture's other painters, and a tap keeps a ban unless it adds a person", async () => {
  const team = (word, letters) => [...letters].map((letter) => `${word} ${letter}`);
  const [ghosts, skulls] = [team("Ghost", "abcd"), team("Skull", "abcdefghj")];
  await paint([...ghosts, ...skulls, "Nina"], [], BLACK);
  await paint(["Skull a"], [[30, 60]], RED);
  await paint(["Nina"], [[30, 62]], BLUE);
  await paint(skulls, tilesOf({ x: 20, y: 80, width: 7, height: 6 }), BLACK);
  await paint(ghosts, tilesOf({ x: 27, y: 80, width: 5, height: 4 }), BLACK);
  await openReport("Eva", 21, 81);
  await touch(host, picture(host, "13 people"));
  await touch(host, host.getByLabel("Also ban 13 people"));
  await waitVisible(host, "Whole board");
  await touch(host, person(host, "Ghost a", ".desk-people"));
  await checkDesk(host, "pictures-untick-near");
  await press(host, "Untick the others who painted there (3)");
  await waitVisible(host, "Also ban 9 people");
  assert.deepEqual((await host.locator(".desk-people :has(> :checked) strong").allInnerTexts()).sort(), skulls);
  await touch(host, person(host, "Skull b", ".desk-people"));
  await waitVisible(host, "Also ban 8 people");
  assert.ok(await host.isHidden(".desk-untick-near"), "most people painted there");
  await waitVisible(host, "37 tiles will change");
  await lookAt(host, 30, 60, 16);
  await host.locator("#board").press("Enter");
  await waitVisible(host, "38 tiles will change");
  assert.ok(await host.getByLabel("Also ban 8 people").isChecked());
  await lookAt(host, 30, 62, 16);
  await host.locator("#board").press("Enter");
  await waitVisible(host, "the ban is unticked");
  assert.ok(!(await host.getByLabel("Also ban 9 people").isChecked()));
  await checkDesk(host, "pictures-ban-unticked");
  await confirmStep(host);
  await waitVisible(host, "No open reports");
});

check("an outline goes with its filling, and a tap or Enter adds the painter of what is left", async () => {
  const all = { x: 200, y: 60, width: 7, height: 7 };
  const isEdge = ([x, y]) => [200, 206].includes(x) || [60, 66].includes(y);
  await paint(["Uma"], tilesOf({ x: 201, y: 61, width: 5, height: 1 }), BLUE); // it shows only in the preview
  await paint(["Otto"], tilesOf(all).filter(isEdge), BLACK);
  await paint(["Otto"], tilesOf(all).filter((tile) => !isEdge(tile)), PINK);
  await paint(["Vic"], tilesOf({ x: 201, y: 67, width: 5, height: 1 }), RED);
  await openReport("Ada", 203, 63);
  assert.equal(await tilesIn(picture(host, "Otto")), 49);
  await touch(host, picture(host, "Otto"));
  await waitVisible(host, "49 tiles will change");
  await checkDesk(host, "pictures-rest");
  const tapTile = async (...tile) => {
    const { x, y } = (await lookAt(host, ...tile, 16))(...tile);
    await host.touchscreen.tap(x, y);
  };
  await tapTile(203, 64);
  await waitVisible(host, "Nobody else painted that tile");
  const searches = [];
  await host.route(/parties\?tile/, (route) => (searches.push(route) > 1 ? route.continue() : undefined));
  await tapTile(203, 61);
  await until(() => searches.length > 0);
  await lookAt(host, 203, 67, 16);
  await host.locator("#board").press("Enter");
  await lookAt(host, 203, 63, 16);
  assert.equal(searches.length, 1, "the second search waits for the first");
  await searches[0].continue();
  await waitVisible(host, "54 tiles will change");
  await confirmStep(host);
  await waitPlain({ ...all, height: 8 }, BLANK);
});

check("an imported drawing of five tiles in a day goes whole", async () => {
  await openReport("Ada", 24, 20);
  assert.doesNotMatch(await host.innerText(".desk-step"), /More pictures|not listed/);
  await touch(host, picture(host, "Slowpoke"));
  await confirmStep(host);
  await waitPlain({ x: 20, y: 20, width: 5, height: 1 }, BLANK);
});

check("a spot with 300 scribblers has a short list, in every language on the smallest phone", async () => {
  await openReport("Ada", 350, 50);
  const shown = host.locator(".desk-party:visible");
  assert.equal(await shown.count(), 6);
  await waitVisible(host, /not listed \(2\d\d\)/);
  assert.doesNotMatch(await host.innerText(".desk-parties"), /no\.\s(\d, )*([7-9]|\d\d)|same people/);
  await checkDesk(host, "pictures-many");
  await press(host, "More pictures");
  assert.equal(await shown.count(), 24);
  await host.setViewportSize({ width: 320, height: 568 });
  for (const language of ["de", "es", "fr", "pl"]) {
    await host.keyboard.press("Escape");
    await setLanguage(host, language);
    await tab(host, "reports");
    await touch(host, host.locator(".desk-report .main"));
    await shown.first().waitFor();
    await checkLayout(host, language);
    await shown.first().getByRole("checkbox").press("Space");
    await host.locator(".desk-switch").waitFor();
    await checkLayout(host, language);
    await shot(host, `desk-pictures-${language}`);
  }
});
