// Groups: keeping them up to date, their pictures, their entries in the list, alerts, and the tiles offered for a reservation.

import assert from "node:assert/strict";
import { test } from "node:test";
import { candidatesOf, CANDIDATES_MAX, BlockedTiles, RESERVED_MS } from "../src/features/groups/candidates.ts";
import { DamageWatch, NEW_FOLLOWER_MS, QUIET_MS } from "../src/features/groups/damage.ts";
import { SharedEntries } from "../src/features/groups/entries.ts";
import { decodePicture, encodePicture } from "../src/features/groups/picture.ts";
import { GroupTracker, RETRY_MS, type KnownGroup } from "../src/features/groups/tracker.ts";
import { NO_COLOUR, Template, type TemplateBoard } from "../src/features/templates/template.ts";
import type { Group, Template as TemplateRecord } from "../src/protocol/api.gen.ts";
import { flushPromises, seeded, TestClock, testWithClockFaults } from "./support.ts";

const PALETTE = [0xffffff, 0xe50000, 0x0000ea].map((rgb) => ({ name: "", rgb, closed: false }));
const PALETTE_BYTES = [255, 255, 255, 229, 0, 0, 0, 0, 234];
/** Red, transparent and blue, as the node serves them. */
const FLAG = Uint8Array.from([1, 255, 2, ...PALETTE_BYTES]);
const RECORD: TemplateRecord = { id: "flag", version: 1, title: "Flag", x: 0, y: 0, width: 3, height: 1, picture: "p1" };

const group = (version: number, ...templates: Partial<TemplateRecord>[]): Group => {
  return { id: "owls", name: "Owls", version, editors: ["ann"], templates: templates.map((changes) => ({ ...RECORD, ...changes })) };
};
const known = (record: Group): KnownGroup[] => [{ record, pictures: new Map([["p1", FLAG]]) }];
const refusal = (code: string) => Object.assign(new Error(code), { code });

/** A tracker with a node that has one group. */
function tracked() {
  const node = { group: group(1, {}) as Group | Error, following: "", requests: [] as string[], gone: [] as string[] };
  const clock = new TestClock();
  const tracker = new GroupTracker({
    async group(_, version) {
      node.requests.push(`version ${version}`);
      if (node.group instanceof Error) throw node.group;
      return node.group;
    },
    async picture(_, picture) {
      node.requests.push(picture);
      if (picture === "replaced") throw refusal("not_found");
      return FLAG;
    },
    activity: async () => ({ followers: 3, helping: 2 }),
    following: async () => node.following,
  }, clock);
  tracker.onGone = (name) => node.gone.push(name);
  const announce = async (followed: string, followedVersion: number, pinned = "") => {
    tracker.announce({ type: "groups", followed, followedVersion, pinned, pinnedVersion: followedVersion });
    await flushPromises();
  };
  return { node, clock, tracker, announce, versions: () => tracker.all.map(({ record }) => record.version) };
}

test("an announced version is fetched with its new pictures only, and an older copy does not undo it", async () => {
  const { node, tracker, announce, versions } = tracked();
  await announce("owls", 1);
  node.group = group(2, { x: 5 }, { id: "second", picture: "p2" });
  await announce("owls", 2);
  assert.deepEqual(node.requests, ["version 1", "p1", "version 2", "p2"]);
  await tracker.accept(group(1, {}));
  assert.deepEqual(versions(), [2]);
});

test("a pinned group that moderation has hidden comes back through the live feed", async () => {
  const { node, tracker, announce, versions } = tracked();
  const feed = async (version: number) => {
    tracker.announceEdits([{ id: "owls", version }]);
    await flushPromises();
  };
  await announce("", 1, "owls");
  node.group = refusal("not_found");
  await feed(2);
  await feed(3);
  assert.deepEqual([versions(), node.gone], [[], ["Owls"]]);
  node.group = group(4, {});
  await feed(4);
  assert.deepEqual(versions(), [4]);
});

test("a failed request is repeated, also if a cache is behind or a picture was replaced meanwhile", async () => {
  for (const failure of [new Error("offline"), group(1, {}), group(2, { picture: "replaced" })]) {
    const { node, clock, announce, versions } = tracked();
    await announce("owls", 1);
    node.group = failure;
    await announce("owls", 2);
    assert.deepEqual([versions(), node.gone], [[1], []]);
    node.group = group(3, {});
    clock.advance(RETRY_MS);
    await flushPromises();
    assert.deepEqual(versions(), [3]);
  }
});

testWithClockFaults("a group arrives after several failed requests", async (faults) => {
  const { node, clock, announce, versions } = tracked();
  clock.faults = faults;
  node.group = new Error("offline");
  await announce("owls", 1);
  await clock.advancePast(RETRY_MS);
  node.group = group(1, {});
  await clock.advancePast(2 * RETRY_MS);
  assert.deepEqual(versions(), [1]);
});

test("followers hear that their group was removed, but not after leaving it on another device", async () => {
  for (const [answer, gone] of [[refusal("not_found"), ["Owls"]], [group(1, {}), []]] as const) {
    const { node, announce, versions } = tracked();
    await announce("owls", 1);
    node.group = answer;
    await announce("", 0);
    assert.deepEqual([versions(), node.gone], [[], gone]);
  }
});

test("a message from before the player's choice does not undo it, but a later change does", async () => {
  for (const [following, want] of [["owls", [1]], ["", []]] as const) {
    const { node, clock, tracker, announce, versions } = tracked();
    await tracker.follow("owls");
    node.following = following;
    await announce("", 0);
    assert.deepEqual(versions(), [1]);
    clock.advance(RETRY_MS);
    await flushPromises();
    assert.deepEqual(versions(), want);
  }
});

test("a late answer does not undo the player's choice", async () => {
  const { tracker } = tracked();
  tracker.poll(false);
  await tracker.follow("owls");
  await flushPromises();
  assert.equal(tracker.idOf("followed"), "owls");
});

test("a group in two roles appears once, and stays until it has none", async () => {
  const { tracker, announce, versions } = tracked();
  await announce("owls", 1, "owls");
  assert.deepEqual(versions(), [1]);
  void tracker.set("followed", "");
  assert.deepEqual(versions(), [1]);
  await announce("", 0);
  assert.deepEqual(versions(), []);
});

test("polling fetches only what the websocket does not announce", async () => {
  const { node, tracker, announce, versions } = tracked();
  const poll = async (connected: boolean) => {
    tracker.poll(connected);
    await flushPromises();
    return versions();
  };
  await announce("owls", 1);
  node.following = "owls";
  node.group = group(2, {});
  assert.deepEqual([await poll(true), await poll(false)], [[1], [2]]);
  node.following = "";
  assert.deepEqual(await poll(false), [], "the player has left on another device");
  await tracker.set("linked", "owls");
  node.group = group(3, {});
  assert.deepEqual(await poll(true), [3]);
  node.group = refusal("not_found");
  assert.deepEqual([await poll(true), node.gone], [[], ["Owls"]]);
});

test("a picture survives encoding, and loses only the colours that the host has changed", () => {
  const { original, outdated } = decodePicture(FLAG, RECORD, PALETTE);
  assert.equal(outdated, false);
  assert.deepEqual(encodePicture(original, PALETTE), { width: 3, height: 1, tiles: btoa("\x01\xff\x02"), palette: PALETTE.map((e) => e.rgb) });
  for (const palette of [PALETTE.slice(0, 2), [...PALETTE.slice(0, 2), { name: "", rgb: 0x00ff00, closed: false }]]) {
    const [entry] = new SharedEntries().update(known(group(1, {})), "bob", palette);
    assert.deepEqual([[...entry!.template.tiles], entry!.shared.outdated], [[1, NO_COLOUR, NO_COLOUR], true]);
  }
});

test("the 256th colour of a palette does not turn transparent", () => {
  const greys = Array.from({ length: 256 }, (_, i) => ({ name: "", rgb: i * 0x010101, closed: false }));
  assert.equal(atob(encodePicture({ width: 1, height: 1, data: Uint8ClampedArray.of(255, 255, 255, 255) }, greys).tiles), "\xfe");
});

test("the later template comes first, and an entry lasts until its template or the palette changes", () => {
  const entries = new SharedEntries();
  const update = (record: Group, palette = PALETTE) => entries.update(known(record), "ann", palette);
  const [flag] = update(group(1, {}));
  const [later, same] = update(group(2, {}, { id: "later", version: 2 }));
  assert.deepEqual([later!.shared.key, same === flag, flag!.shared.editable], ["owls/later", true, true]);
  const [renamed] = update(group(3, { version: 3, title: "Banner" }));
  assert.deepEqual([renamed!.name, renamed!.template === flag!.template], ["Banner", true], "the progress stays");
  assert.equal(update(group(3, { version: 3 }), PALETTE.slice(0, 2))[0]!.shared.outdated, true);
});

test("a template that the player is moving keeps the version that they saw, and an unsaved move is undone", () => {
  const entries = new SharedEntries();
  const update = (record: Group) => entries.update(known(record), "ann", PALETTE).map((e) => [e.x, e.shared.record.version]);
  entries.held = entries.update(known(group(1, {})), "ann", PALETTE)[0]!;
  entries.held.x = 9;
  assert.deepEqual(update(group(2, { version: 2, x: 4 })), [[9, 1]]);
  assert.deepEqual(update(group(3)), [[9, 1]]);
  entries.held = null;
  assert.deepEqual(update(group(1, {})), [[0, 1]]);
});

/** A row of ten red tiles, and a board of one row: digits are colours, "?" is not followed, and "c" is covered by another template. */
const redRow = () => new Template(decodePicture(Uint8Array.from([...Array(10).fill(1), ...PALETTE_BYTES]), { width: 10, height: 1 }, PALETTE).paintable, PALETTE);
const board = (row: string): TemplateBoard => ({
  width: row.length, height: 1, covered: (x) => row[x] === "c", colourAt: (x) => (row[x] === "?" ? null : Number(row[x])),
});

test("an alert needs right tiles that turn wrong and stay so, and is followed by a pause", () => {
  const [template, watch] = [redRow(), new DamageWatch()];
  const check = (row: string, nowMs = 0) => (template.count(board(row), Infinity), watch.check(template, nowMs));
  assert.equal(check("1111111000"), null, "these were never right");
  assert.equal(check("0111111000"), null, "one tile may be a slip");
  assert.equal(check("1011111000"), null, "the first is repaired");
  assert.deepEqual(check("1012111000"), { x: 1, y: 0, width: 3, height: 1 });
  assert.equal(check("1012001000", QUIET_MS - 1), null);
  assert.deepEqual(check("1012001000", QUIET_MS), { x: 4, y: 0, width: 2, height: 1 });
  assert.equal(check("1012001000", 2 * QUIET_MS), null, "each loss is reported once");
});

test("a new follower gets no alert for a fight that began before, but for the next one", () => {
  const [template, watch] = [redRow(), new DamageWatch()];
  const check = (row: string, nowMs: number) => (template.count(board(row), Infinity), watch.check(template, nowMs));
  for (const row of ["1111111111", "0011111111"]) template.count(board(row), Infinity);
  watch.followed(0);
  assert.equal(check("0011111111", 0), null);
  assert.equal(check("0000111111", NEW_FOLLOWER_MS - 1), null);
  assert.equal(check("0000111111", NEW_FOLLOWER_MS), null);
  assert.deepEqual(check("0000001111", NEW_FOLLOWER_MS), { x: 4, y: 0, width: 2, height: 1 });
});

test("an editor's change causes no alert", () => {
  const [template, watch] = [redRow(), new DamageWatch()];
  const check = (row: string) => (template.count(board(row), Infinity), watch.check(template, 0));
  assert.deepEqual(["111111111100000", "ccc111111100000", "222111111100000"].map(check), [null, null, null], "another template lay on it");
  template.moveTo({ x: 5, y: 0 });
  assert.equal(check("222111111100000"), null);
});

test("the candidates are the player's choice, then other wrong tiles that the page can see", () => {
  const xs = (row: string, choice: number | null, forbiddenX = -1) => {
    return candidatesOf(redRow(), board(row), choice === null ? null : { x: choice, y: 0, colour: 1 }, seeded(1), ({ x }) => x !== forbiddenX).map(({ x }) => x);
  };
  const many = xs("0000000000", 4);
  assert.deepEqual([many[0], new Set(many).size, many.length], [4, CANDIDATES_MAX, CANDIDATES_MAX]);
  assert.deepEqual(xs("00?c111110", 1, 9), [1, 0]);
  assert.deepEqual(xs("1111111111", null), []);
});

test("a tile that stays reserved and unpainted is placed anyway", () => {
  const blocked = new BlockedTiles();
  const choose = (xs: number[], granted: number, nowMs: number) => blocked.choose(xs.map((x) => ({ x, y: 0 })), granted, nowMs);
  assert.equal(choose([1, 2], -1, 0), -1);
  assert.equal(choose([2, 1], -1, RESERVED_MS), -1);
  assert.equal(choose([3, 2], -1, RESERVED_MS + 1), 1);
  assert.equal(choose([3, 2], 0, RESERVED_MS + 2), 0);
  assert.equal(choose([3, 2], -1, 9 * RESERVED_MS), -1, "a grant ends the wait");
});
