import assert from "node:assert/strict";
import { test } from "node:test";
import { formatTemplate, matchPixels, mayLoad, NO_COLOUR, parseTemplate, Template } from "../src/page/template.ts";
import { progressWords } from "../src/page/template-dialog.ts";

const PALETTE = [
  { name: "white", rgb: 0xffffff, closed: false }, { name: "red", rgb: 0xe50000, closed: false },
  { name: "old red", rgb: 0xff0000, closed: true }, { name: "blue", rgb: 0x0000ea, closed: false },
];

test("pixels become the open colour next to them, transparent ones none", () => {
  const pixels = Uint8ClampedArray.from([255, 0, 0, 255, 250, 250, 250, 255, 10, 10, 200, 255, 1, 2, 3, 0]);
  assert.deepEqual([...matchPixels(pixels, PALETTE)], [1, 0, 3, NO_COLOUR]);
  assert.deepEqual([...matchPixels(pixels, [])], [NO_COLOUR, NO_COLOUR, NO_COLOUR, NO_COLOUR]);
});

test("a tile in the picture's colour stays right when that colour is closed", () => {
  const pixels = Uint8ClampedArray.from([255, 0, 0, 255, 255, 0, 0, 255, 255, 0, 0, 255]);
  const exact = matchPixels(pixels, PALETTE, true);
  assert.deepEqual([...exact], [2, 2, 2]);
  const board = { width: 3, height: 1, colourAt: (x: number) => [2, 1, 0][x]! }; // the closed red, the red that is left, white
  const template = new Template(3, 1, matchPixels(pixels, PALETTE), 0, 0, exact);
  assert.deepEqual(template.count(board, 100), { right: 2, wrong: 1, unseen: 0 });
  assert.deepEqual(template.nextWrong(board, null), { x: 2, y: 0, colour: 1 }, "a colour that can be placed");
});

test("nothing is said of a template that nobody has seen yet", () => {
  assert.equal(progressWords({ right: 0, wrong: 0, unseen: 2 }), "");
  assert.equal(progressWords({ right: 1, wrong: 1, unseen: 2 }), "50 % of what you have seen of it");
  assert.equal(progressWords({ right: 1, wrong: 1, unseen: 0 }), "50 % · 1 to go");
  assert.equal(progressWords({ right: 2, wrong: 0, unseen: 0 }), "100 % · all tiles are right");
});

test("it counts what is right in slices and finds the wrong tiles one after another, round and round", () => {
  const board = new Map<string, number>();
  const painted = { width: 1000, height: 1000, colourAt: (x: number, y: number) => board.get(`${x},${y}`) ?? 0 };
  const template = new Template(3, 2, Int16Array.from([1, NO_COLOUR, 0, 3, 1, 1]), 10, 20);
  const count = () => {
    for (let i = 0; i < 10; i++) {
      const progress = template.count(painted, 2);
      if (progress !== null) return progress;
    }
    return assert.fail("the count does not end");
  };
  assert.deepEqual(count(), { right: 1, wrong: 4, unseen: 0 });
  const first = template.nextWrong(painted, null);
  assert.deepEqual(first, { x: 10, y: 20, colour: 1 });
  assert.deepEqual(template.nextWrong(painted, first), { x: 10, y: 21, colour: 3 });
  assert.deepEqual(template.nextWrong(painted, { x: 12, y: 21 }), first, "from the last to the first");
  for (const [x, y, colour] of [[10, 20, 1], [10, 21, 3], [11, 21, 1], [12, 21, 1]] as const) board.set(`${x},${y}`, colour);
  assert.equal(template.nextWrong(painted, first), null);
  assert.deepEqual(count(), { right: 5, wrong: 0, unseen: 0 });
  board.set("12,21", 0);
  assert.deepEqual(template.nextWrong(painted, first), { x: 12, y: 21, colour: 1 });
});

test("tiles off the board do not count, and those that are out of view count as they were seen last", () => {
  let followed = true;
  const tiles = new Map([["8,0", 1], ["9,0", 1]]);
  const board = { width: 10, height: 1, colourAt: (x: number, y: number) => (followed ? (tiles.get(`${x},${y}`) ?? 0) : null) };
  const template = new Template(4, 2, new Int16Array(8).fill(1), 8, 0); // two of its eight tiles lie on the board
  assert.deepEqual(template.count(board, 100), { right: 2, wrong: 0, unseen: 0 });
  assert.equal(template.nextWrong(board, null), null);
  tiles.set("9,0", 3);
  followed = false;
  assert.deepEqual(template.count(board, 100), { right: 2, wrong: 0, unseen: 0 }, "nobody has told of the change");
  assert.equal(template.nextWrong(board, null), null);
  followed = true;
  assert.deepEqual(template.count(board, 100), { right: 1, wrong: 1, unseen: 0 });
  followed = false;
  assert.deepEqual(template.nextWrong(board, null), { x: 9, y: 0, colour: 1 });
  template.moveTo(7, 0);
  assert.deepEqual(template.count(board, 100), { right: 0, wrong: 0, unseen: 3 });
  assert.deepEqual(template.nextWrong(board, { x: 7, y: 0 }), { x: 8, y: 0, colour: null }, "the next one to look at");
});

test("a link carries a template, and pages load pictures of their own host or of the link alone", () => {
  const link = { src: "data:image/png;base64,AA+/=&x", x: 5, y: 9999 };
  assert.deepEqual(parseTemplate(formatTemplate(link)), link);
  for (const bad of ["", "&template=&tx=1&ty=1", "&template=a&tx=-1&ty=1", "&template=a&tx=1.5&ty=1", "&template=a&tx=10000&ty=0"]) assert.equal(parseTemplate(bad), null, bad);
  const base = "https://board.example/b/";
  for (const good of ["data:image/png;base64,AAAA", "pictures/a.png", "/a.png", "https://board.example/a.png"]) assert.ok(mayLoad(good, base), good);
  for (const bad of ["https://elsewhere.example/a.png", "//elsewhere.example/a.png", "data:image/svg+xml;base64,AAAA", "data:text/html,x", "javascript:alert(1)", "blob:https://board.example/1", "http://board.example/a.png"]) {
    assert.ok(!mayLoad(bad, base), bad);
  }
});
