// A teacher lets only her class in, blocks words, and bans a pupil at a shared computer. Run by event_test.go.

import assert from "node:assert/strict";
import { signedInAs, submit, waitDialogText } from "./account.mjs";
import { checkDesk, confirmStep, entry, openWithRole, pollFor, press, section, tab, waitState, waitVisible } from "./desk.mjs";
import {
  adminApi, check, DESKTOP, ignoreFaults, open, PHONE, settings, shot, waitReady,
} from "./harness.mjs";

const CLASS = "\t\nFirst name\tLast name\nAnn\tLee\n\t\nBob\tRat\nAnn\tLee\nAbsent\ttoday\n";
let teacher;
let computer;
let cards;

const chosen = (name) => teacher.getByRole("button", { name, pressed: true }).waitFor();

check("the guide asks who may join, and makes cards from a spreadsheet", async () => {
  teacher = await openWithRole({ ...PHONE, viewport: { width: 390, height: 664 } }, "Tess", "host");
  for (const step of [2, 3, 4]) {
    await press(teacher, "Next");
    await waitVisible(teacher, `step ${step} of 4`);
  }
  await chosen("Anybody");
  assert.doesNotMatch(await teacher.innerText("#setup"), /--auth/);
  await shot(teacher, "class-question");
  await teacher.getByRole("button", { name: "People with the room code" }).press("Enter");
  await chosen("People with the room code");
  assert.equal(await teacher.locator(":focus").innerText(), "People with the room code");
  await waitVisible(teacher, (await adminApi("room", "GET")).code);
  await shot(teacher, "class-code");

  await press(teacher, "A list of names");
  await press(teacher, "Make the board public…");
  await confirmStep(teacher);
  await waitVisible(teacher, "only invited guests and earlier visitors can paint");
  assert.doesNotMatch(await teacher.innerText("#setup"), /until the browser closes/);
  await teacher.getByLabel("Your guests' names").fill(CLASS);
  await checkDesk(teacher, "class-list");
  await press(teacher, "Make the cards…");
  await teacher.getByRole("checkbox", { name: "Absent today" }).uncheck();
  await teacher.getByRole("checkbox", { name: "Ann Lee 2", checked: false }).check();
  await checkDesk(teacher, "class-review");
  await press(teacher, "Make the cards");
  await waitVisible(teacher, "works only on this computer", ".desk-step");
  await press(teacher, "Print");
  await teacher.waitForSelector("#desk-cards", { state: "attached" });
  const names = await teacher.locator("#desk-cards h2").allTextContents();
  assert.deepEqual(names, ["Ann Lee", "Bob Rat", "Ann Lee 2"]);
  cards = await teacher.locator("#desk-cards code").allTextContents();
  await press(teacher, "Done");
  await press(teacher, "Add names");
  await teacher.getByLabel("Your guests' names").fill("Ann Lee");
  await press(teacher, "Make the cards…");
  await waitVisible(teacher, "Nobody is new", ".desk-step");
  await section(teacher, "1 was invited before");
  await waitVisible(teacher, "Add an initial", ".desk-step");
  assert.ok(await teacher.getByRole("button", { name: "Make the cards", exact: true }).isDisabled());
  await press(teacher, "Cancel");
});

check("the teacher points at the columns, and sees every line that gets no card", async () => {
  const step = () => teacher.innerText(".desk-step");
  const rows = ["Class 7c:", "Lee\tAnn\t4.3.2015", "Ng\tCy\t7.6.2015", "\tdi@example.org\t1.2.2015"];
  await teacher.getByLabel("Your guests' names").fill(rows.join("\n"));
  await press(teacher, "Make the cards…");
  await waitVisible(teacher, "above each column of names", ".desk-step");
  await checkDesk(teacher, "class-columns");
  await teacher.getByLabel("Column 1").selectOption("Last name");
  await teacher.getByLabel("Column 2").selectOption("First name");
  await teacher.getByRole("checkbox", { name: "Cy Ng", checked: true }).waitFor();
  await teacher.getByRole("checkbox", { name: "di@example.org", checked: false }).waitFor();
  for (const text of [/1 new name/, /1 was invited before/, /Line 1: looks like a/, /Line 4: may be an e-mail/]) {
    assert.match(await step(), text);
  }
  assert.doesNotMatch(await step(), /Nobody is new|above each column/);
  await checkDesk(teacher, "class-columns-chosen");
  await press(teacher, "Cancel");

  const mail = "To: Cy Ng <cy@example.org>, Di <di@example.org>\nGuests\nEd 4-Mar-15";
  await teacher.getByLabel("Your guests' names").fill(mail);
  await press(teacher, "Make the cards…");
  await waitVisible(teacher, "2 new names", ".desk-step");
  assert.doesNotMatch(await step(), /@|get no card|Which columns|invited before/);
  await teacher.getByRole("checkbox", { name: "Ed 4-Mar-15", checked: false }).waitFor();
  await checkDesk(teacher, "class-doubts");
  await teacher.getByRole("checkbox", { name: "Guests" }).check();
  await teacher.getByRole("checkbox", { name: "Di", exact: true }).uncheck();
  await press(teacher, "Make the cards");
  await press(teacher, "Done");
  const invited = (await adminApi("invites?claims=false", "GET")).map(({ name }) => name);
  assert.deepEqual(invited.slice(-3), ["Ann Lee 2", "Cy Ng", "Guests"]);
});

check("an endless paste is refused before it reaches the field", async () => {
  await press(teacher, "Add names");
  await teacher.getByLabel("Your guests' names").fill("Ann");
  await teacher.keyboard.insertText("Ann\n".repeat(100_000));
  await waitVisible(teacher, "at most 250 names");
  assert.equal(await teacher.getByLabel("Your guests' names").inputValue(), "Ann");
  await tab(teacher, "people");
  await section(teacher, "Who may join");
  assert.equal(await teacher.getByLabel("Your guests' names").inputValue(), "Ann", "the list outlasts a change of tab");
  await tab(teacher, "event");
  await press(teacher, "Set-up guide");
  await teacher.getByLabel("Your guests' names").clear();
  await press(teacher, "Finish");
});

check("a pupil needs his card", async () => {
  computer = await open(DESKTOP, "");
  await computer.click("#account");
  await waitDialogText(computer, "for invited guests");
  await submit(computer, "#invite", cards[1]);
  await signedInAs(computer, "Bob Rat");
});

check("the teacher sees what her words block, and tries names before she saves", async () => {
  const words = teacher.getByLabel("Words that names may not have");
  const tryName = async (name, verdict) => {
    await teacher.getByLabel("Try a name").fill(name);
    await waitVisible(teacher, verdict);
  };
  await tab(teacher, "people");
  await waitState(teacher, "Blocked words", "None");
  await section(teacher, "Blocked words");
  await words.fill("1. idiot\n2. “ant”\n3. f***\n4. gecko viper");
  await waitVisible(teacher, /Read the notes on: \W?f\*\*\*\W?$/);
  await waitVisible(teacher, "Longer forms would block Anthony, Anton");
  await tryName("Fiona", "No word blocks “Fiona”.");
  await tryName("Idiots", "No word blocks “Idiots”.");
  await teacher.getByRole("checkbox", { name: "idiot: Longer forms" }).press("Space");
  await waitVisible(teacher, "“Idiots” is blocked by “*idiot*”.");
  assert.equal(await teacher.locator(":focus").getAttribute("aria-label"), "idiot: Longer forms");
  await tryName("bigidiot", "“bigidiot” is blocked by “*idiot*”.");
  assert.doesNotMatch(await teacher.innerText("#desk"), /Also blocks|blocks? nothing|Which columns/);
  await teacher.getByRole("checkbox", { name: "ant: Longer forms" }).check();
  await waitVisible(teacher, "Also blocks Anthony, Anton");
  await checkDesk(teacher, "words-preview");
  await press(teacher, "Block each word");
  await waitVisible(teacher, "5 words");
  await press(teacher, "Block longer forms of 2 words");
  await press(teacher, "Save");
  await waitState(teacher, "Blocked words", "5 words");
  assert.equal((await adminApi("blocked-words", "GET")).text, "*idiot*\n*ant*\nf***\n*gecko*\n*viper*");
  await waitVisible(teacher, "No existing name");

  await words.fill("newt\nweasels?");
  await waitVisible(teacher, "Line 2: a pattern");
  await teacher.getByRole("checkbox", { name: "newt: Longer forms" }).check();
  await waitVisible(teacher, "Line 2: a pattern");
  assert.equal(await words.inputValue(), "*newt*\nweasels?");
  await press(teacher, "Save");
  await waitVisible(teacher, "Not saved yet");
  await checkDesk(teacher, "words-pattern");

  await words.evaluate((field) => (field.value = "Word\tRating\nweasel\t1\nskunk\t3")); // no preview starts
  await press(teacher, "Save");
  await waitVisible(teacher, "Not saved yet");
  await waitVisible(teacher, "Which columns have the words?");
  await tryName("Team 1", "No word blocks “Team 1”.");
  await checkDesk(teacher, "words-table");
  await press(teacher, "Save");
  await waitState(teacher, "Blocked words", "2 words");
  assert.equal((await adminApi("blocked-words", "GET")).text, "weasel\nskunk");
  await section(teacher, "Blocked words");
});

check("the teacher blocks 10,000 words, and renames the pupil who has one", async () => {
  await tab(teacher, "people");
  await section(teacher, "Blocked words");
  const words = [...Array.from({ length: 9999 }, (_, i) => `word${i}`), "rat"].join("\n");
  await teacher.getByLabel("Words that names may not have").evaluate((field, text) => (field.value = text), words);
  await press(teacher, "Save");
  await waitVisible(teacher, "stay until you change them");
  await waitVisible(teacher, /Already in a name on this board: \W?Bob Rat/);
  assert.ok(await teacher.isHidden(".desk-word-warnings"));
  await checkDesk(teacher, "blocked-words");
  await press(teacher, "Rename…", entry(teacher, "Bob Rat"));
  await teacher.getByLabel("New name").fill("Robert");
  await confirmStep(teacher);
  await waitVisible(teacher, "No existing name");
  await signedInAs(computer, "Robert");
});

check("an outdated list of words keeps both the teacher's changes and somebody else's", async () => {
  const field = teacher.getByLabel("Words that names may not have");
  const block = async (text) => {
    const headers = { Authorization: `Bearer ${process.env.PLACED_ADMIN_TOKEN}` };
    const address = `${process.env.PLACED_ADMIN_URL}/admin/v1/attachments/blocked_words`;
    const { id } = await (await fetch(address, { method: "POST", headers, body: text })).json();
    await settings({ blocked_words_id: id });
  };
  const saved = async () => (await adminApi("blocked-words", "GET")).text;
  await block("mouse\nrat");
  await pollFor(teacher, teacher.locator("#desk textarea", { hasText: "mouse" }));
  await field.fill("rat\nnewt");
  await block("mouse\nrat\ntoad");
  await press(teacher, "Save");
  await waitVisible(teacher, "their changes and yours");
  assert.deepEqual([await saved(), await field.inputValue()], ["mouse\nrat\ntoad", "rat\ntoad\nnewt"]);
  await settings({ rankings_off: true }); // another setting is no conflict
  await press(teacher, "Save");
  await waitVisible(teacher, "Saved.");
  assert.equal(await saved(), "rat\ntoad\nnewt");
});

check("an outdated form saves only what was edited, and warns before it replaces somebody's change", async () => {
  const before = await adminApi("settings", "GET");
  await tab(teacher, "event");
  await section(teacher, "Pace");
  const turns = teacher.locator("#desk details[open] input");
  await turns.fill("3");
  await settings({ saved_turns: 2, cooldown_ms: 7000 });
  await press(teacher, "Save");
  await waitVisible(teacher, "Your entries are still here");
  assert.deepEqual([(await adminApi("settings", "GET")).saved_turns, await turns.inputValue()], [2, "3"]);
  await press(teacher, "Save");
  await waitVisible(teacher, "Saved.");
  const after = await adminApi("settings", "GET");
  assert.deepEqual([after.saved_turns, after.cooldown_ms], [3, 7000]);
  await settings({ saved_turns: 1, cooldown_ms: before.cooldown_ms });
  await tab(teacher, "people");
});

check("the desk warns that a list locks players out if names have no owners", async () => {
  await settings({ keep_names: false });
  await section(teacher, "Who may join");
  await pollFor(teacher, teacher.getByText("until the browser closes"));
  await settings({ keep_names: true });
});

check("a ban outlasts a sign-out on an open board, and the next pupil's card works", async () => {
  await press(teacher, "Anybody");
  await confirmStep(teacher);
  await chosen("Anybody");
  await adminApi("bans", "POST", { user: "Robert" });
  await computer.reload();
  await signedInAs(computer, "Robert");
  await computer.click("#account");
  await computer.click("#sign-out");
  await computer.waitForSelector('#account[data-user=""]');
  await computer.click("#account");
  await submit(computer, "#name", "R4T");
  await waitDialogText(computer, "has blocked a word");
  await submit(computer, "#name", "Other");
  await waitDialogText(computer, "A banned player has used this browser");
  await computer.click("#have-card");
  await submit(computer, "#invite", cards[0]);
  await signedInAs(computer, "Ann Lee");
  await waitReady(computer);
  ignoreFaults(/status of (403|422)/);
});

check("each row of People shows its state", async () => {
  await settings({ projector_names_off: true });
  await tab(teacher, "overview");
  await tab(teacher, "people");
  await section(teacher, "Who may join");
  await pollFor(teacher, teacher.getByText("Shows no names"));
  const states = {
    "Who may join": "Anybody", Players: "6 with a name", Bans: "1", "Players' groups": "None",
    "Blocked words": "3 words", Moderators: "Tess",
  };
  for (const [title, state] of Object.entries(states)) await waitState(teacher, title, state);
  const rows = await teacher.locator('#desk details[name="desk"] > summary span').allInnerTexts();
  assert.deepEqual([rows.length, rows.indexOf("")], [7, -1]);
  await checkDesk(teacher, "people-rows");
  await section(teacher, "Players");
  await entry(teacher, "Robert").getByText("Banned").waitFor();
  assert.doesNotMatch(await entry(teacher, "Ann Lee").innerText(), /Banned/);
});
