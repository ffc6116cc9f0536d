import assert from "node:assert/strict";
import { test } from "node:test";
import { seeded } from "./seeded.mjs";
import { Viewport } from "../src/engine/viewport.ts";
import { captionLines } from "../src/features/share/caption.ts";
import { Gif, indexColours } from "../src/features/share/gif.ts";
import { resize, sizeWithin, spotInView, timeLapse } from "../src/features/share/spot.ts";
import { leadingGroups } from "../src/features/rankings/winners.ts";
import { closeUp, closeUpZoom } from "../src/features/stream/close-up.ts";
import { codeWithId, hasOldCode, invitationOf, projectorLink } from "../src/features/stream/invitation.ts";

test("a caption has the board's address, unless only this machine can open it", () => {
  assert.deepEqual(captionLines("Class", "http://192.168.1.5:8080/?view=stream"), ["Class", "192.168.1.5:8080"]);
  assert.deepEqual(captionLines("", "https://localhost.example/art/", "(3, 4)"), ["localhost.example/art · (3, 4)"]);
  const hosts = ["127.0.0.1", "127.1.2.3", "localhost", "localhost.", "board.localhost", "[::1]", "0.0.0.0", "[::]"];
  for (const host of hosts) {
    const href = `http://${host}:8080/`;
    assert.deepEqual(captionLines("Class", href), ["Class"], host);
    assert.deepEqual(captionLines("", href, "(3, 4)"), ["(3, 4)"], host);
    assert.deepEqual(captionLines("", href), ["placed"], host);
  }
});

/** Decodes the frame of a GIF whose timing block begins at start. By default, that is the first frame. */
function frameAt(gif: Uint8Array, start = 13 + 768 + 19): number[] {
  const data: number[] = [];
  for (let at = start + 8 + 11; gif[at] !== 0; at += 1 + gif[at]!) data.push(...gif.subarray(at + 1, at + 1 + gif[at]!));
  const table = Array.from({ length: 258 }, (_, i) => [i]);
  const pixels: number[] = [];
  let previous: number[] | null = null;
  for (let bit = 0; ; ) {
    let code = 0;
    for (let i = 0; i < 12 && 1 << i <= table.length; i++, bit++) code |= ((data[bit >> 3]! >> (bit & 7)) & 1) << i;
    assert.ok(bit <= 8 * data.length, "the end code is missing");
    if (code === 257) return pixels;
    if (code === 256) {
      [table.length, previous] = [258, null];
      continue;
    }
    if (previous !== null) table.push([...previous, (table[code] ?? previous)[0]!]);
    pixels.push(...(previous = table[code]!));
  }
}

test("a film's frame decodes to its pixels, also when the code table fills up", async () => {
  const random = seeded(1);
  for (const [width, colours] of [[1, 1], [254, 256], [255, 256], [256, 256], [60_000, 1], [60_000, 16], [60_000, 256]] as const) {
    const pixels = Uint8Array.from({ length: width }, () => random() * colours);
    const gif = new Gif({ width, height: 1 }, []);
    gif.add(pixels, 100);
    assert.deepEqual(Uint8Array.from(frameAt(new Uint8Array(await gif.finish().arrayBuffer()))), pixels, `${width} pixels of ${colours} colours`);
  }
});

test("a film's later frames hold only what has changed, if an index is left for the rest", async () => {
  const every = Array.from({ length: 256 }, (_, i) => i);
  const reversed = every.map((i) => 255 - i);
  for (const [before, after, want, transparent] of [
    [[1, 2, 3], [1, 255, 3], [254, 255, 254], 254],
    [[7, ...every], [7, ...reversed], [7, ...reversed], undefined],
  ] as const) {
    const gif = new Gif({ width: before.length, height: 1 }, []);
    gif.add(Uint8Array.from(before), 100);
    const start = gif.finish().size - 1;
    gif.add(Uint8Array.from(after), 100);
    const file = new Uint8Array(await gif.finish().arrayBuffer());
    assert.deepEqual(frameAt(file, start), want);
    assert.equal(file[start + 3]! & 1 ? file[start + 6] : undefined, transparent);
  }
});

test("the spot is the middle of the view, within the board and the followed chunks", () => {
  const spot = (x: number, zoom: number, cols: number) =>
    spotInView(new Viewport({ x, y: 50, zoom }, 300, 900, 1), { width: 90, height: 90 }, { col: 0, row: 0, cols, rows: 2 });
  assert.deepEqual(spot(50, 10, 2), { x: 35, y: 30, width: 30, height: 40 });
  assert.deepEqual(spot(50, 0.1, 2), { x: 0, y: 0, width: 90, height: 90 });
  assert.equal(spot(80, 10, 1), null);
});

test("tiles get whole pixels where they fit", () => {
  assert.deepEqual(sizeWithin({ width: 7, height: 2 }, 600), { width: 595, height: 170 });
  assert.deepEqual(sizeWithin({ width: 2000, height: 1 }, 600), { width: 600, height: 1 });
  assert.deepEqual([...resize(Uint8Array.of(1, 2), { width: 2, height: 1 }, { width: 4, height: 2 })], [1, 1, 2, 2, 1, 1, 2, 2]);
});

test("a time-lapse passes through each snapshot, and skips times without a change", () => {
  const frames = (...colours: number[]) => [...timeLapse(colours.map((c) => Uint8Array.of(c)), 3)].map((frame) => frame[0]);
  assert.deepEqual(frames(0, 0, 0, 0, 5, 7), [0, 5, 7]);
  assert.deepEqual(frames(0, 0), []);
});

test("the projector invites to an address that guests can open, and its link hides the code from servers", () => {
  const [local, wifi, named] = ["http://localhost:8080/", "http://192.168.1.5:8080/", "https://board.example/b/"];
  const link = projectorLink(local, wifi, "K7PQ-M2XD");
  assert.equal(new URL(link).search, "?view=stream");
  assert.deepEqual(invitationOf(link), { address: wifi, code: "K7PQ-M2XD" });
  assert.deepEqual(invitationOf(projectorLink(local, local, "")), { address: "", code: "" });
  assert.equal(invitationOf(projectorLink(local, local, ""), [named]).address, named);
  assert.deepEqual(invitationOf(projectorLink(named, "https://other.example/", "Rude")), { address: named, code: "" });
});

test("the projector distrusts its room code only if the node has another ID", () => {
  const base = "https://board.example/";
  const link = projectorLink(base, base, codeWithId("K7PQ-M2XD", "1a"));
  assert.equal(invitationOf(link).code, "K7PQ-M2XD");
  assert.deepEqual(["2b", "1a", undefined].map((id) => hasOldCode(link, id)), [true, false, false]);
  assert.ok(!hasOldCode(projectorLink(base, base, codeWithId("", "1a")), "2b"), "a link without a code gets none");
});

test("the projector skips no rank, and names only listed groups", () => {
  const group = (name: string, rank: number, listed: boolean) => ({ id: name, name, rank, tiles: 9 - rank, listed });
  const groups = [group("rude", 1, false), group("private", 2, false), group("Reds", 2, true)];
  assert.deepEqual(leadingGroups(groups, 2).map(({ rank, name }) => [rank, name]), [[1, ""], [2, "Reds"]]);
  assert.deepEqual(leadingGroups(groups, 1), []);
});

test("the projector follows the laptop into another Wi-Fi, and keeps the host's choice while it exists", () => {
  const [local, school, home] = ["http://127.0.0.1:8080/", "http://192.168.1.5:8080", "http://10.0.0.7:8080"];
  const shown = (current: string[]) => invitationOf(projectorLink(local, `${school}/`, ""), current).address;
  assert.equal(shown([home, school]), `${school}/`);
  assert.equal(shown([home]), `${home}/`);
  assert.equal(shown([]), "");
  assert.equal(shown([local]), "");
});

test("the projector takes no close-ups of a small board, where they would only crop the pictures", () => {
  const screen = { width: 1080, height: 900 };
  assert.equal(closeUpZoom(screen, 1080 / 100), null);
  assert.equal(closeUpZoom(screen, 1080 / 160), null);
  assert.equal(closeUpZoom(screen, 1080 / 320), 15);
});

test("the projector's close-up stays on the board, or centres a board that is narrower than the screen", () => {
  const [board, screen] = [{ x: 100, y: 200, width: 300, height: 300 }, { width: 1000, height: 600 }];
  assert.deepEqual(closeUp({ x: 240, y: 360 }, 10, board, screen), { x: 240, y: 360, zoom: 10 });
  assert.deepEqual(closeUp({ x: 100, y: 499 }, 10, board, screen), { x: 150, y: 470, zoom: 10 });
  assert.deepEqual(closeUp({ x: 100, y: 200 }, 10, { ...board, width: 40 }, screen), { x: 120, y: 230, zoom: 10 });
});

test("a film's caption adds its colours to the palette, or takes the nearest if that is full", () => {
  const rgba = Uint8ClampedArray.of(255, 255, 255, 255, 15, 15, 15, 255, 16, 14, 15, 255);
  assert.deepEqual(indexColours(rgba, [0xff0000]), { pixels: Uint8Array.of(2, 1, 1), colours: [0xff0000, 0x0f0f0f, 0xffffff] });
  const reds = Array.from({ length: 256 }, (_, i) => i << 16);
  assert.deepEqual(indexColours(rgba, reds), { pixels: Uint8Array.of(255, 15, 15), colours: reds });
});
