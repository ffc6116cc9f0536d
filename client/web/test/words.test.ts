import assert from "node:assert/strict";
import { test } from "node:test";
import "./fake-browser.ts"; // lets a feature import app.ts
import de from "../lang/de.json";
import en from "../lang/en.json";
import type { SessionState } from "../src/engine/session-deps.ts";
import { agoWords } from "../src/features/placements/words.ts";
import { tileWords } from "../src/features/tile-story/index.ts";
import { setLanguage } from "../src/page/base/i18n.ts";
import {
  bannerWords, knowsPlayerState, leftWords, mayPlace, momentWords, onlineWords, problemWords, refusalSentence,
  refusalWords, stateWords, timerAnnouncement, timerWords, titleWords, userWords, type PlayerState,
} from "../src/page/base/words.ts";
import { Code } from "../src/protocol/refusals.ts";
import { parseSettings, type Settings } from "../src/protocol/settings.ts";
import { refusals } from "./support.ts";

// Dates follow the browser's locale, for which Node.js would take the machine's.
Object.defineProperty(globalThis, "navigator", { value: { languages: ["en-US"] } });

test("a closed network's message has the player's own time", () => {
  const closed_until_ms = new Date(2001, 0, 3, 15, 4).getTime();
  assert.match(problemWords({ title: "UTC", code: "network", closed_until_ms }), /until Jan 3, 2001, 3:04.PM\./);
});

test("every refusal of package board has the same code and name here, and a sentence", () => {
  const names = Object.entries(Code).map(([name, code]) => [code, name.replace(/[A-Z]/g, (c) => "_" + c.toLowerCase())]);
  assert.deepEqual(names, refusals().map((r) => [r.code, r.label]));
  for (const r of refusals()) assert.match(refusalSentence(r.code), /^[A-Z].*\.$/);
  assert.equal(refusalSentence(99), "The server refused that.");
});

test("an error message is the title, followed by the detail if that is a phrase", () => {
  const title = "This invite is not valid. Ask the host for another one.";
  assert.equal(problemWords({ title, detail: "it is not complete" }), `${title} It is not complete.`);
  assert.equal(problemWords({ title, detail: "anon-" }), title);
  assert.equal(problemWords({ title }), title);
  assert.equal(problemWords({ detail: "no title" }), "No title.");
  assert.equal(problemWords({ title: 7 }), "");
});

test("an error message is translated by its code", () => {
  const title = "That name is reserved. Choose another one.";
  assert.equal(problemWords({ title, code: "user_reserved" }), title);
  setLanguage("de", de);
  try {
    assert.equal(problemWords({ title, detail: "anon- is ours", code: "user_reserved" }), de["problem.user_reserved"]);
    assert.equal(problemWords({ title, code: "name_taken", similar: true }), de["problem.similar"]);
    assert.equal(userWords("former player k3f9xa"), "ehemaliger Spieler k3f9xa");
    assert.equal(problemWords({ title: "Slow down.", code: "rate" }), de["refusal.rate"]);
    assert.equal(problemWords({ title: "Sign in.", code: "sign_in" }), de["refusal.signIn"]);
    for (const code of ["a_new_one", "constructor", 7]) assert.equal(problemWords({ title, code }), title);
  } finally {
    setLanguage("en", en);
  }
});

test("every connection state has a text", () => {
  const words = (s: SessionState, time = "") => stateWords(s, 10_000, time);
  assert.equal(words({ kind: "live" }), "Live");
  assert.equal(words({ kind: "loading" }), "Loading the board…");
  assert.equal(words({ kind: "catchingUp", chunks: 1 }), "Catching up: 1 area");
  assert.equal(words({ kind: "catchingUp", chunks: 3 }), "Catching up: 3 areas");
  assert.equal(words({ kind: "waiting", untilMs: 13_200 }, "12:03"), "Reconnecting in 4 s · board as of 12:03");
  assert.equal(words({ kind: "waiting", untilMs: 9000 }), "Reconnecting in 1 s");
  assert.equal(stateWords({ kind: "waiting", untilMs: 13_200 }, 10_000, "12:03", false), "Offline · board as of 12:03");
  assert.equal(words({ kind: "connecting" }), "Connecting…");
  assert.match(words({ kind: "parked" }, "12:03"), /12:03/);
  assert.match(words({ kind: "stopped" }), /reload/);
});

test("the timer shows why the user cannot place yet", () => {
  const ready: PlayerState = { signedIn: true, connected: true, frozen: false, opensInMs: 0, bannedUntilMs: 0, pending: null, armed: false, leftMs: 0 };
  const state = (s: Partial<PlayerState>) => timerWords({ ...ready, ...s }, 1000).state;
  assert.equal(state({}), "ready");
  assert.equal(state({ leftMs: 1 }), "waiting");
  const queued = (hasTurn: boolean) => timerWords({ ...ready, armed: true, leftMs: 1000, queued: 6, hasTurn }, 1000).text;
  assert.deepEqual([queued(true), queued(false).replace(/:.*/, "")], ["Placing 6 tiles…", "6 queued"]);
  assert.equal(state({ frozen: true }), "frozen");
  assert.equal(state({ frozen: true, leftMs: 1 }), "frozen", "a closed board shows no countdown");
  assert.equal(state({ signedIn: false }), "signedOut");
  assert.equal(state({ signedIn: false, frozen: true }), "frozen", "signing in is useless after the end");
  for (const later of [{ paused: true }, { opensInMs: 1 }]) assert.equal(state({ signedIn: false, frozen: true, ...later }), "signedOut");
  assert.equal(state({ connected: false }), "unknown");
  assert.equal(state({ connected: false, signedIn: false }), "unknown");
  assert.equal(state({ connected: false, leftMs: 1 }), "waiting", "the countdown goes on without the node");
  assert.equal(state({ bannedUntilMs: 999 }), "ready");
  assert.equal(state({ bannedUntilMs: 1001 }), "banned");
  assert.equal(state({ pending: "sent", leftMs: 5 }), "sending");
  assert.equal(timerWords({ ...ready, leftMs: 299_500 }, 0).text, "Next tile in 5:00");
  assert.equal(titleWords(timerWords({ ...ready, leftMs: 60_000 }, 0), "placed"), "1:00 · placed");
  assert.equal(titleWords(timerWords(ready, 0), "Club"), "Ready · Club");
});

test("a scheduled opening shows its time and a countdown", () => {
  const s: PlayerState = { signedIn: true, connected: true, frozen: true, opensInMs: 7_500_000, bannedUntilMs: 0, pending: null, armed: false, leftMs: 0 };
  assert.equal(timerWords(s, 0).text, "Opens in 2 hr 5 min");
  const cases = [[1, "1 sec"], [59_001, "1 min"], [60_000, "1 min"], [3_600_000, "1 hr"], [90_000_000, "1 day 1 hr"], [86_460_000, "1 day"]] as const;
  for (const [ms, want] of cases) assert.equal(leftWords(ms), want);
  const noon = new Date(2026, 11, 1, 12).getTime();
  assert.match(momentWords(noon, noon - 3_600_000), /^12:00.PM$/);
  assert.match(momentWords(noon, noon - 86_400_000), /^Dec 1, 2026, 12:00.PM$/);
});

test("the banner says why placing is blocked, or when that changes", () => {
  const noon = new Date(2026, 11, 1, 12).getTime();
  const open = parseSettings({ version: 1, width: 9, height: 9, palette: [{ name: "white", rgb: 0xffffff }], cooldown_ms: 0 });
  const noBan = { untilMs: 0, reason: "" };
  const banner = (s: Partial<Settings>, ban = noBan, plannedInMs = 0) => {
    const { text, left } = bannerWords({ ...open, ...s }, ban, plannedInMs, noon);
    return `${text}|${left}`.replaceAll("\u202f", " ");
  };
  const soon = noon + 3_600_000;
  assert.equal(banner({}), "|");
  assert.equal(banner({ frozen: true }), "The board is closed. You can still look around.|");
  assert.equal(banner({ frozen: true, paused: true }), "The board is paused. Please wait: painting will resume.|");
  assert.equal(banner({ frozen: true, opensMs: soon }, noBan, 3_600_000), "Look around: the board opens at 1:00 PM.|In 1 hr");
  assert.equal(banner({ closesMs: soon }, noBan, 3_600_000), "The board closes at 1:00 PM.|In 1 hr");
  assert.equal(banner({ closesMs: soon }, { untilMs: soon, reason: "" }, 3_600_000), "You may not place tiles until 1:00 PM.|");
  assert.equal(banner({}, { untilMs: soon, reason: "You painted over {left}." }), "You may not place tiles until 1:00 PM. Reason: You painted over {left}.|");
  assert.equal(banner({}, { untilMs: 2 ** 53 - 1, reason: "Spam" }), "You may not place tiles on this board. Reason: Spam|");
  assert.equal(banner({}, { untilMs: noon, reason: "Spam" }), "|", "the ban is over");
});

test("a screen reader hears of the timer at a minute, at ten seconds and at the end, and nothing else", () => {
  const announced: string[] = [];
  for (let left = 70_000; left >= -250; left -= 250) {
    const words = timerAnnouncement(left + 250, left);
    if (words !== "") announced.push(words);
  }
  assert.deepEqual(announced, ["60 seconds until your next tile.", "10 seconds until your next tile.", "Your next tile is ready."]);
});

test("the end of a cooldown is announced only if the user may place", () => {
  const s: PlayerState = { signedIn: true, connected: true, frozen: false, opensInMs: 0, bannedUntilMs: 0, pending: null, armed: false, leftMs: 0 };
  assert.ok(mayPlace(s, 1000));
  for (const change of [{ frozen: true }, { signedIn: false }, { bannedUntilMs: 1001 }]) assert.ok(!mayPlace({ ...s, ...change }, 1000), JSON.stringify(change));
});

test("a parked page keeps counting the cooldown down", () => {
  assert.ok(knowsPlayerState({ kind: "live" }, "ann", true));
  assert.ok(knowsPlayerState({ kind: "parked" }, "ann", true));
  assert.ok(knowsPlayerState({ kind: "live" }, "", false), "a signed-out user has no cooldown");
  for (const kind of ["live", "parked"] as const) assert.ok(!knowsPlayerState({ kind }, "ann", false));
  for (const kind of ["connecting", "stopped"] as const) assert.ok(!knowsPlayerState({ kind }, "ann", true));
});

test("a tile's text says who placed it and when, for every kind of placement", () => {
  const t = { placed: true, colour: 1, user: "ann", atMs: 0, kind: "user" };
  assert.equal(tileWords(t, 180_000), "placed by ann, 3 minutes ago");
  assert.equal(tileWords({ ...t, user: "anon-k3f9abcdefgh" }, 1000), "placed by anon k3f9, just now");
  assert.match(tileWords({ ...t, kind: "clear" }, 0), /^cleared by a moderator/);
  assert.match(tileWords({ ...t, kind: "import" }, 0), /imported/);
  assert.match(tileWords({ ...t, placed: false }, 0), /^Nobody/);
  assert.equal(tileWords({ ...t, displayName: "ann lee" }, 0), "placed by ann lee, just now");
  assert.match(tileWords({ ...t, kind: "rollback", user: "moderator", atMs: 180_000, painter: t }, 180_000), /^placed by ann, 3 minutes ago; .* rolled back/);
  assert.equal(userWords("ann"), "ann");
  assert.equal(agoWords(3 * 3600_000), "3 hours ago");
  assert.equal(agoWords(2 * 86_400_000), "2 days ago");
  assert.equal(agoWords(-5000), "just now");
});

test("right-to-left text does not reorder the sentence around it", () => {
  const tile = { placed: true, colour: 1, user: "ليلى", atMs: 0, kind: "user" };
  assert.equal(tileWords(tile, 180_000), "placed by \u2068ليلى\u2069, 3 minutes ago");
  assert.equal(tileWords({ ...tile, user: "דנה 2" }, 180_000), "placed by \u2068דנה 2\u2069, 3 minutes ago");
});

test("texts of local refusals and of the online count", () => {
  assert.equal(refusalWords(Code.cooldown, 61_000), "Your next tile is ready in 1:01.");
  assert.equal(refusalWords(Code.cooldown, 0), refusalSentence(Code.cooldown));
  assert.match(refusalWords("early", 0), /again/);
  assert.match(refusalWords("unsettled", 0), /way/);
  assert.match(refusalWords("same", 0), /already/);
  assert.equal(onlineWords(1234), "1,234");
  assert.equal(onlineWords(12_345), "12.3k");
  assert.equal(onlineWords(123_456), "123k");
});
