// A class of 28 paints in two lessons, and the board has another address in the second. Run by event_test.go.

import assert from "node:assert/strict";
import { signedInAs, waitDialogText } from "./account.mjs";
import { confirmStep, entry, press, section, tab, waitVisible, withLink } from "./desk.mjs";
import {
  adminApi, api, check, control, DESKTOP, ignoreFaults, load, PHONE, placeAs, sendAs, suite, tokens, until,
} from "./harness.mjs";
import { printedBy } from "./printing.mjs";

const CLASS = ("Ana Ben Cleo Dev Eli Fay Gus Hugo Ida Jon Kai Lea Max Nia Oli Pia Quin Rae Sam Thomas " +
  "Uma Vic Wes Xia Yara Zeno Abel Bea").split(" ");
const [LOST, BANNED, RENAMED, NEW] = ["Cleo", "Max", "Thomas", "Zoe"];
const RED = 5;
/** The list makes the board private, so it refuses each page until somebody has signed in there. */
const AT_THE_GATE = /status of 401|WebSocket/;

/** The browser maps every host that ends in .test to this machine, and keeps their cookies apart. */
const addressOf = (lesson) => process.env.PLACED_URL.replace(/\/\/[^:/]+/, `//${lesson}.test`);
const nameNow = (listed) => (listed === RENAMED ? "Tom" : listed);

/** The code on each pupil's newest card, by the name in the teacher's list. */
let codes;
let teacherLink;
let teacher;

async function openTeachersDesk(lesson) {
  teacher = await withLink({ ...DESKTOP, url: addressOf(lesson) }, "Tess", teacherLink);
  await tab(teacher, "people");
  await section(teacher, "Who may join");
}

/** Pastes a list, and returns the cards that the desk prints for it. */
async function pasteAndPrint(names) {
  await teacher.getByLabel("Your guests' names").fill(names.join("\n"));
  await press(teacher, "Make the cards…");
  await press(teacher, "Make the cards");
  await waitVisible(teacher, "Give each guest their own card");
  const cards = await printedBy(teacher, "Print");
  await press(teacher, "Done");
  return cards;
}

/** Types a code on a phone that has never seen this address. */
async function typeCode(lesson, code) {
  const phone = await load({ ...PHONE, url: addressOf(lesson) });
  await phone.fill("#gate-code", code.toLowerCase().replaceAll("-", " "));
  await phone.tap("#gate-sign-in");
  return phone;
}

/** Signs a pupil in with their code, as the page does, and places their tile in a row of the board. */
async function paint(listed, x, y) {
  const init = { method: "POST", headers: { "Content-Type": "application/json" } };
  const { token } = await api("/api/v1/invite", { ...init, body: JSON.stringify({ invite: codes.get(listed) }) });
  tokens.set(listed, token);
  await placeAs(listed, x, y, RED);
}

async function tilesOf(name) {
  const { items } = await sendAs(tokens.get("Ana"), "GET", `users/${name}/history`);
  return items.map(({ x, y }) => `${x},${y}`).sort();
}

check("in the first lesson, everybody gets a card and paints", async () => {
  ({ link: teacherLink } = await adminApi("moderators", "POST", { name: "Tess", role: "host" }));
  await openTeachersDesk("monday");
  await press(teacher, "A list of names");
  codes = new Map(await pasteAndPrint(CLASS));
  assert.deepEqual([...codes.keys()], CLASS);
  assert.match(await teacher.locator("#desk-cards > div").first().textContent(), /monday\.test/);

  const phone = await typeCode("monday", codes.get("Ana"));
  await signedInAs(phone, "Ana");
  await phone.context().close();
  for (const [x, name] of CLASS.entries()) await paint(name, x, 1);
  ignoreFaults(AT_THE_GATE);
});

check("the teacher renames one pupil and bans another, and the laptop moves", async () => {
  await section(teacher, "Players");
  await press(teacher, "Manage…", entry(teacher, RENAMED));
  await press(teacher, "Rename…");
  await teacher.getByLabel("New name").fill(nameNow(RENAMED));
  await confirmStep(teacher);
  await adminApi("bans", "POST", { user: BANNED });
  await teacher.context().close();
  delete suite.pages.Tess;
  await control("stop");
  await control("start");
});

check("in the second lesson, she prints only the lost card and the new one", async () => {
  await openTeachersDesk("tuesday");
  await waitVisible(teacher, "tuesday.test");
  await press(teacher, "Replace…", entry(teacher, LOST));
  const replaced = await printedBy(teacher, "Replace and print");
  await press(teacher, "Done");
  await press(teacher, "Add names");
  const added = await pasteAndPrint([...CLASS, NEW]);
  assert.deepEqual([...replaced, ...added].map(([name]) => name), [LOST, NEW]);

  const finder = await typeCode("tuesday", codes.get(LOST));
  await waitDialogText(finder, "This card no longer works");
  await finder.context().close();
  ignoreFaults(/status of 403/);
  codes = new Map([...codes, ...replaced, ...added]);
  ignoreFaults(AT_THE_GATE);
});

check("everybody keeps their name and their tiles, and the banned pupil stays banned", async () => {
  for (const listed of ["Ana", LOST, RENAMED, NEW]) {
    const phone = await typeCode("tuesday", codes.get(listed));
    await signedInAs(phone, nameNow(listed));
    await phone.context().close();
  }
  for (const [x, listed] of CLASS.entries()) {
    if (listed === BANNED) await assert.rejects(paint(listed, x, 2), /placements: 403/);
    else await paint(listed, x, 2);
  }
  for (const [x, listed] of CLASS.entries()) {
    const want = listed === BANNED ? `${x},1` : `${x},1 ${x},2`;
    await until(async () => (await tilesOf(nameNow(listed))).join(" ") === want, `the tiles of ${listed}`);
  }
  const cards = (await adminApi("invites", "GET")).filter(({ state, role }) => state === "used" && !role);
  assert.equal(cards.length, CLASS.length + 1);
  ignoreFaults(AT_THE_GATE);
});
