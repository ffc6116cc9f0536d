// Pupils type the codes on their cards, and the teacher prints and replaces cards. Run by signin_test.go.

import assert from "node:assert/strict";
import { checkDialog, signedInAs, submit, waitDialogText } from "./account.mjs";
import { checkDesk, confirmStep, entry, openWithRole, press, section, tab, waitVisible } from "./desk.mjs";
import {
  adminApi, assertAccessible, check, DESKTOP, ignoreFaults, open, PHONE, settings, shot, until,
} from "./harness.mjs";
import { printedBy } from "./printing.mjs";
import { waitText } from "./screens.mjs";

const SHORT_PHONE = { ...PHONE, viewport: { width: 390, height: 664 } };
/** Pupils come through an edge, which has not made their cards. */
const PUPIL = { ...SHORT_PHONE, url: process.env.PLACED_EDGE_URL };
const NAMES = ["Ann", "Ben", "Cleo", "Dev", "Eli", "Fay", "Gus", "Ida", "Maximiliane Schwarzenberger"];
const codes = {};
let pupil;
let teacher;

/** Gives the next pupil a browser that has never seen the board. */
async function nextPupil() {
  await pupil?.context().close();
  pupil = await open(PUPIL, "");
}

async function openDialog() {
  await nextPupil();
  await pupil.tap("#account");
}

/** Fails if a code does not fit its box on a sheet of A4. */
async function checkPaper() {
  await teacher.setViewportSize({ width: 718, height: 1047 }); // without margins of 10 mm
  await teacher.emulateMedia({ media: "print" });
  await shot(teacher, "card-sheet");
  const overflows = (boxes) => boxes.some((box) => box.clientWidth === 0 || box.scrollWidth > box.clientWidth);
  assert.equal(await teacher.locator("#desk-cards code").evaluateAll(overflows), false);
  await teacher.emulateMedia({ media: null });
  await teacher.setViewportSize(SHORT_PHONE.viewport);
}

check("on an open board, a code works under its button, and is never taken for a name", async () => {
  teacher = await openWithRole(SHORT_PHONE, "Tess", "host");
  await settings({ title: "Class 7b" });
  for (const card of await adminApi("invites", "POST", { names: NAMES.toReversed() })) codes[card.name] = card.code;
  const isKnownAtEdge = async () => {
    const init = { method: "POST", headers: { "Content-Type": "application/json" } };
    const link = (await adminApi("invites", "GET")).find(({ name }) => name === "Ann").link;
    return (await fetch(`${PUPIL.url}/api/v1/invite`, { ...init, body: JSON.stringify({ invite: link }) })).ok;
  };
  await until(isKnownAtEdge, "the cards at the edge");

  await openDialog();
  await checkDialog(pupil, "card-offered");
  await pupil.tap("#have-card");
  await submit(pupil, "#invite", codes.Ann.toLowerCase().replaceAll("-", " "));
  await signedInAs(pupil, "Ann");

  await openDialog();
  await submit(pupil, "#name", "AAAA-BBBB-CCCC");
  await waitDialogText(pupil, "No card has this code");
  await submit(pupil, "#name", codes.Ben);
  await signedInAs(pupil, "Ben");

  await openDialog();
  await submit(pupil, "#name", "Anna Beth Lane"); // twelve letters that a code may have
  await signedInAs(pupil, "Anna Beth Lane");
  ignoreFaults(/status of 403/);
});

check("the field for the room code takes a card's code, and does not store it", async () => {
  await adminApi("room", "POST", { on: true });
  await until(async () => (await (await fetch(`${PUPIL.url}/api/v1/sign-in`)).json()).room, "the room code");
  await openDialog();
  await submit(pupil, "#room-code", codes.Cleo);
  await signedInAs(pupil, "Cleo");
  assert.equal(await pupil.evaluate(() => sessionStorage.getItem("placed.room")), "");
});

check("the teacher prints used cards again, and replaces a lost one", async () => {
  await settings({ invites_only: true });
  await tab(teacher, "people");
  await section(teacher, "Who may join");
  await waitVisible(teacher, "Cards: 9 · used: 3");
  await checkDesk(teacher, "cards");
  assert.deepEqual(await printedBy(teacher, "Print all (9)"), NAMES.map((name) => [name, codes[name]]));
  await checkPaper();
  assert.deepEqual((await printedBy(teacher, "Print unused (6)")).map(([name]) => name), NAMES.slice(3));

  await press(teacher, "Show", entry(teacher, "Ben"));
  await checkDesk(teacher, "card");
  assert.deepEqual(await printedBy(teacher, "Print this card"), [["Ben", codes.Ben]]);
  await press(teacher, "Done");

  await teacher.getByLabel("Find a guest").fill("nobody");
  await waitVisible(teacher, "No card has that name.");
  await teacher.getByLabel("Find a guest").fill("cle");
  assert.ok(await teacher.getByText("No card has that name.").isHidden());
  await press(teacher, "Replace…", entry(teacher, "Cleo"));
  await checkDesk(teacher, "card-replace");
  const [[name, code], ...others] = await printedBy(teacher, "Replace and print");
  assert.deepEqual([name, others], ["Cleo", []]);
  [codes.lost, codes.Cleo] = [codes.Cleo, code];
  await pupil.waitForSelector('#account[data-user=""]');
  ignoreFaults(/status of 401|WebSocket/);
});

check("a pupil who is signed out learns why, keeps their row, and gets a new card", async () => {
  const typeCode = async (code) => {
    await waitText(pupil, "#step", "Type your card’s code");
    await shot(pupil, "card-step");
    await pupil.tap("#step");
    await pupil.locator("#invite").pressSequentially(code.replaceAll("-", ""));
    assert.equal(await pupil.inputValue("#invite"), code);
    await pupil.tap("#sign-in-submit");
    await signedInAs(pupil, "Fay");
  };
  await nextPupil();
  await typeCode(codes.Fay);
  await press(teacher, "Done");
  await section(teacher, "Players");
  await press(teacher, "Manage…", entry(teacher, "Fay"));
  const actions = await teacher.locator(".desk-step .desk-scroll").getByRole("button").allInnerTexts();
  assert.deepEqual(actions, ["Rename…", "Show card", "Replace card…", "Sign out…", "Ban…", "Erase…"]);
  await press(teacher, "Sign out…", teacher.locator(".desk-step"));
  assert.doesNotMatch(await teacher.innerText(".desk-step"), /cannot undo/);
  await confirmStep(teacher);
  await waitText(pupil, "#toasts", "You were signed out");

  await adminApi("people/erase", "POST", { user: "Gus" });
  await adminApi("invites/revoke", "POST", { invites: ["Anna Beth Lane"] }); // she never had a card
  await section(teacher, "Who may join");
  await waitVisible(teacher, "Needs a new card");
  const rows = await teacher.locator(".desk-card-list li strong").allInnerTexts();
  assert.deepEqual(rows, NAMES.filter((name) => name !== "Gus"));
  await entry(teacher, "Fay").scrollIntoViewIfNeeded();
  await checkDesk(teacher, "card-ended");
  const [[name, code], ...others] = await printedBy(teacher, "Print a new card");
  assert.deepEqual([name, others], ["Fay", []]);
  await press(teacher, "Done");
  await waitVisible(teacher, "Cards: 8");
  assert.equal(await teacher.getByText("Needs a new card").count(), 0);

  await nextPupil();
  await typeCode(code);
  await pupil.tap("#account");
  await waitDialogText(pupil, "Your card signs you in again");
  await pupil.tap("#sign-out");
  await pupil.waitForSelector('#account[data-user=""]');
  assert.doesNotMatch(await pupil.textContent("#toasts"), /You were signed out/);
  ignoreFaults(/status of 401|WebSocket/);
});

check("each wrong code gets its own plain message", async () => {
  await adminApi("moderators", "POST", { name: "Dev", role: "moderator", existing: true });
  await openDialog();
  await checkDialog(pupil, "card-code");
  for (const [typed, words] of [
    [codes.Eli.slice(0, 9), "has 12 letters and digits"],
    ["O000-1111-IIII", "never I, O, 0 or 1"],
    ["AAAA-BBBB-CCCC", "No card has this code"],
    [codes.lost, "This card no longer works"],
    [codes.Dev, "Moderators and hosts cannot sign in with a code"],
  ]) {
    await submit(pupil, "#invite", typed);
    await waitDialogText(pupil, words);
  }
  await submit(pupil, "#invite", codes.Cleo);
  await signedInAs(pupil, "Cleo");
  ignoreFaults(/status of 403/);
});

check("the gate of a private board has the field, and the projector shows the address", async () => {
  const address = pupil.url();
  await pupil.goto("about:blank"); // a page that is shut out would reload by itself
  await settings({ private: true });
  await pupil.context().clearCookies();
  await pupil.goto(address);
  await pupil.fill("#gate-code", "AAAA-BBBB-CCCC");
  await assertAccessible(pupil, "the gate");
  await shot(pupil, "card-gate");
  await pupil.keyboard.press("Enter");
  await waitDialogText(pupil, "No card has this code");
  assert.equal(await pupil.inputValue("#invite"), "AAAA-BBBB-CCCC", "the pupil can correct it");
  await pupil.tap("#account-cancel");
  const fullWidth = codes.Eli.replace(/./g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0));
  await pupil.fill("#gate-code", fullWidth);
  await pupil.tap("#gate-sign-in");
  await signedInAs(pupil, "Eli");

  let addresses = ["http://192.0.2.7:8080"];
  const projector = await teacher.context().newPage();
  await projector.setViewportSize(DESKTOP.viewport);
  await projector.clock.install();
  await projector.route("**/api/v1/sign-in", async (route) => {
    if (addresses === null) return route.abort();
    await route.fulfill({ json: { ...(await (await route.fetch()).json()), addresses } });
  });
  await projector.goto(new URL("/?view=stream#join=http://192.0.2.7:8080/", teacher.url()).href);
  await waitVisible(projector, "192.0.2.7:8080", "#stream");
  await waitVisible(projector, "the code on your card", "#stream");
  await projector.waitForSelector("#stream-qr canvas");
  await shot(projector, "card-projector");
  addresses = ["http://198.51.100.204:8080"]; // the laptop is in another Wi-Fi
  await projector.clock.fastForward(10_000);
  await waitVisible(projector, "198.51.100.204:8080", "#stream");
  const fitsOneLine = (e) => e.offsetHeight < 2 * parseFloat(getComputedStyle(e).fontSize);
  assert.ok(await projector.locator("#stream-join strong").evaluate(fitsOneLine), "a long address is broken");
  addresses = null; // the node no longer answers at this page's address
  await until(async () => {
    await projector.clock.fastForward(10_000);
    return (await projector.locator("#stream-join p, #stream-qr canvas").count()) === 0;
  }, "the end of the invitation");
  await projector.close();
  ignoreFaults(/status of (401|403)|WebSocket/);
});
