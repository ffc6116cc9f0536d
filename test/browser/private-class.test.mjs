// A teacher follows the manual's path for a class, and changes nothing else. Run by private_class_test.go.

import assert from "node:assert/strict";
import { signedInAs } from "./account.mjs";
import { checkDesk, confirmStep, entry, openWithRole, pollFor, press, section, tab, waitVisible } from "./desk.mjs";
import {
  adminApi, check, DESKTOP, ignoreFaults, load, open, PHONE, placeAs, sendAs, settings, shot, suite, tokenOf, tokens, until,
  WAIT, waitLive,
} from "./harness.mjs";

const { PLACED_URL, PLACED_ROUTES } = process.env;
const PUPIL = "Annika Qwixbrzjolv";
const TILE = { x: 3, y: 4, colour: 5 };
const REFUSALS = /status of 40[13]|WebSocket/;

const waitGate = (page) => page.waitForSelector("#gate", WAIT);
const chosen = (name) => teacher.getByRole("button", { name, pressed: true }).waitFor();

let teacher;
let visitor;
let player;
let projector;
let projectorLink;

/** Returns every public route of the API's description, with the values that would lead to the pupil and her tile. */
async function publicRequests() {
  const { epoch } = await sendAs(await tokenOf(teacher), "GET", "config");
  const values = { ...TILE, epoch, user: PUPIL, name: "Eve", col: 0, row: 0, zoom: 8, event: 1, second: 1 };
  const fill = (path) => path.replace(/{(\w+)}/g, (_, key) => encodeURIComponent(values[key] ?? "a"));
  const query = (path) => (path.endsWith("pixel.json") ? `?x=${TILE.x}&y=${TILE.y}` : "");
  return JSON.parse(PLACED_ROUTES).map(({ method, path }) => ({ method, path: fill(path) + query(path) }));
}

/** Returns the status and the body of each answer. An answer that does not end, such as a stream, is cut off. */
async function answersTo(requests, token) {
  const answers = {};
  for (const { method, path } of requests) {
    const headers = { ...(token && { Authorization: `Bearer ${token}` }), "Content-Type": "application/json" };
    const body = method === "GET" ? undefined : "{}";
    const r = await fetch(PLACED_URL + path, { method, headers, body, redirect: "manual" });
    const isStream = r.headers.get("Content-Type") === "text/event-stream";
    answers[`${method} ${path}`] = `${r.status} ${isStream ? await r.body.cancel().then(() => Math.random()) : await r.text()}`;
  }
  return answers;
}

check("the list makes the board private, and the projector goes on", async () => {
  visitor = suite.pages.visitor = await open(DESKTOP, "");
  player = await open(DESKTOP, "Early");
  teacher = await openWithRole(PHONE, "Tess", "host");
  await tab(teacher, "people");
  await section(teacher, "Projector");
  const link = new URL(await teacher.getByLabel("Link for another computer").inputValue());
  projectorLink = link.search + link.hash;
  projector = suite.pages.projector = await load(DESKTOP, undefined, projectorLink);
  const hasPass = async () => (await projector.context().cookies()).some(({ name }) => name.startsWith("placed_projector"));
  await until(hasPass);
  await projector.waitForSelector('#status[data-state="live"]', { state: "attached", ...WAIT });

  await section(teacher, "Who may join");
  await press(teacher, "A list of names");
  await waitVisible(teacher, "The board is now private");
  await waitVisible(teacher, "Only invited guests and earlier players with a name can see the board and paint.");
  await checkDesk(teacher, "private-class");
  await waitGate(visitor);
  await teacher.getByLabel("Your guests' names").fill(PUPIL);
  await press(teacher, "Make the cards…");
  await press(teacher, "Make the cards");
  await press(teacher, "Done");

  await settings({ announcement: "Good morning" });
  const second = await load(DESKTOP, undefined, projectorLink);
  for (const page of [projector, second, player]) await page.getByText("Good morning").first().waitFor();
  assert.doesNotMatch(second.url(), /pass/, "the wall does not show the pass");
  await shot(second, "private-projector");
  await second.context().close();
  ignoreFaults(REFUSALS);
});

check("a stranger finds no name and no tile on any public route", async () => {
  const requests = await publicRequests();
  const strangers = ["", await tokenOf(visitor)];
  const askAsStrangers = () => Promise.all(strangers.map((token) => answersTo(requests, token)));
  const before = await askAsStrangers();

  const card = (await adminApi("invites", "GET")).find(({ name }) => name === PUPIL);
  const pupil = await load(PHONE);
  await pupil.fill("#gate-code", card.code);
  await pupil.tap("#gate-sign-in");
  await signedInAs(pupil, PUPIL);
  tokens.set(PUPIL, await tokenOf(pupil));
  await pupil.context().close();
  await placeAs(PUPIL, TILE.x, TILE.y, TILE.colour);

  const reads = requests.filter(({ method }) => method === "GET");
  await until(async () => {
    const found = Object.entries(await answersTo(reads, await tokenOf(player))).filter(([, text]) => text.includes(PUPIL));
    return ["/tiles/", "/users/", "/rankings"].every((part) => found.some(([route]) => route.includes(part)));
  }, "a classmate finds the name, so these requests would show a leak");

  const after = await askAsStrangers();
  assert.deepEqual(after, before, "nothing that a stranger gets depends on the tile");
  assert.doesNotMatch(after.flatMap(Object.values).join(), /Qwix|Tess|Early/);
  await waitGate(visitor);
  ignoreFaults(REFUSALS);
});

check("the teacher signs an early player out", async () => {
  await press(teacher, "Sign out…", entry(teacher, "Early"));
  await confirmStep(teacher);
  await waitGate(player);
  await teacher.getByText("without an invitation").waitFor({ state: "hidden" });
  await player.context().close();
  ignoreFaults(REFUSALS);
});

check("with the room code, the board stays private, and an early visitor keeps their identity", async () => {
  const userOf = async (token) => (await sendAs(token, "GET", "me")).user;
  const earlierToken = await tokenOf(visitor);
  await press(teacher, "People with the room code");
  await waitVisible(teacher, "earlier players with a name and people with the room code can see the board");
  await visitor.reload();
  await visitor.fill("#gate-code", (await adminApi("room", "GET")).code);
  await visitor.keyboard.press("Enter");
  await waitLive(visitor);
  const user = await userOf(await tokenOf(visitor));

  await press(teacher, "Make the board public…");
  await waitVisible(teacher, "the names of those who have painted", ".desk-step");
  await confirmStep(teacher);
  await waitVisible(teacher, "Everybody can see the board, but only");
  await chosen("People with the room code");
  assert.match(user, /^anon/);
  assert.equal(await userOf(earlierToken), user);
  ignoreFaults(REFUSALS);
});

check("the teacher switches back and forth, but cannot publish what the operator has made private", async () => {
  for (let round = 0; round < 2; round++) { // the first round begins with a room code, and the second without
    await teacher.getByRole("button", { name: "Make the board private" }).press("Enter");
    await waitVisible(teacher, "The board is now private");
    await chosen("People with the room code");
    await press(teacher, "Anybody");
    await waitVisible(teacher, "the names of those who have painted", ".desk-step");
    await confirmStep(teacher);
    await waitVisible(teacher, "Everybody can see the board and paint.");
  }
  assert.doesNotMatch(await teacher.innerText("#desk"), /operator has made/);
  await settings({ private: true });
  await pollFor(teacher, teacher.getByText("operator has made the board private"));
  await chosen("People with the room code");
  assert.ok(await teacher.getByRole("button", { name: "Anybody" }).isDisabled());
  assert.equal(await teacher.getByRole("button", { name: /Make the board/ }).count(), 0);
  await checkDesk(teacher, "private-by-operator");
  await tab(teacher, "log");
  await waitVisible(teacher, "The board is public");
  assert.doesNotMatch(await teacher.innerText("#desk"), /private_by_host/);
  ignoreFaults(REFUSALS);
});
