// Links to a spot, and coordinates that users type.

import assert from "node:assert/strict";
import { test } from "node:test";
import de from "../lang/de.json";
import en from "../lang/en.json";
import es from "../lang/es.json";
import fr from "../lang/fr.json";
import pl from "../lang/pl.json";
import { parseTile } from "../src/features/go-to/parse-tile.ts";
import { formatHash, parseHash, randomTile, restOfHash } from "../src/page/board/address.ts";
import { setLanguage, t, type Language, type Table } from "../src/page/base/i18n.ts";
import { seeded } from "./support.ts";

test("a link shows the spot that it was copied at", () => {
  assert.deepEqual(parseHash("#120,44,24"), { x: 120.5, y: 44.5, zoom: 24 });
  assert.deepEqual(parseHash("#120,44"), { x: 120.5, y: 44.5, zoom: 24 });
  assert.deepEqual(parseHash("#x=7&y=9"), { x: 7.5, y: 9.5, zoom: 24 }, "links of 2017");
  for (const zoom of [0.1, 0.62, 1, 3.5, 40, 64]) {
    const view = parseHash(formatHash({ x: 999.9, y: 0.2, zoom }))!;
    assert.deepEqual([Math.floor(view.x), Math.floor(view.y)], [999, 0]);
    assert.ok(Math.abs(view.zoom / zoom - 1) < 0.05, `${zoom} became ${view.zoom}`);
  }
  for (const bad of ["", "#", "#1", "#a,b", "#-1,2", "#1,2,x", "#1.5,2", "#123456,1", "#x=1", "#<script>"]) assert.equal(parseHash(bad), null, bad);
  assert.equal(restOfHash("#1,2,3&t=a&u=b"), "&t=a&u=b");
  assert.equal(restOfHash("#x=1&y=2"), "");
  assert.deepEqual(parseHash("#1,2,3&t=a"), { x: 1.5, y: 2.5, zoom: 3 });
});

test("parseTile accepts the usual ways to write coordinates", () => {
  for (const text of ["12, 34", "12,34", "(12, 34)", " 12 34 ", "#12,34", "12;34", "12/34"]) assert.deepEqual(parseTile(text, 100, 100), { x: 12, y: 34 }, text);
  const more = [
    "12x34", "12 × 34", "12:34", "12.34", "12 - 34", "12|34", "[12, 34]", "（12，34）", "x=12 y=34", "X: 12, Y: 34", "x12y34", "y=34&x=12", "12, 34.",
    "#12,34,24", "#12%2C34%2C24", "#x=12&y=34", "https://board.example/#12,34,24", "http://192.168.1.7:8080/board/#12,34", "https://board.example/place?x=12&y=34",
    "https://board.example/#12,34,0.62&template=data%3Aimage%2Fpng%3Bbase64%2CAAAA&tx=7&ty=9",
  ];
  for (const text of more) assert.deepEqual(parseTile(text, 100, 100), { x: 12, y: 34 }, text);
  for (const text of ["", "12", "a b", "100, 3", "3, 100", "-1, 2", "1,2,3", "12.5, 34.5", "1, 2 or 3, 4", "1,200, 30", "http://127.0.0.1:8080/", "https://board.example/#invite=a1-2b"]) {
    assert.equal(parseTile(text, 100, 100), null, text);
  }
});

test("parseTile accepts the separators and digits of other scripts", () => {
  const separated = ["12、34", "１２､３４", "12。34", "12・34", "12ー34", "12، 34", "12؛34", "12 – 34", "12х34", "12*34", "\u200f12,\u200e 34"];
  const digits = ["١٢، ٣٤", "۱۲ ۳۴", "१२, ३४", "১২ ৩৪", "๑๒ ๓๔", "x=١٢ y=٣٤"];
  for (const text of [...separated, ...digits]) assert.deepEqual(parseTile(text, 100, 100), { x: 12, y: 34 }, text);
  assert.deepEqual(parseTile("٩٠ ०९", 100, 100), { x: 90, y: 9 });
  assert.equal(parseTile("1、2、3", 100, 100), null);
});

test("parseTile accepts every text in which the page shows coordinates", () => {
  let found = 0;
  for (const [code, table] of Object.entries({ de, en, es, fr, pl }) as [Language, Table][]) {
    setLanguage(code, table);
    for (const key of Object.keys(table)) {
      if (!/\{x\}.*\{y\}/.test(table[key]!)) continue;
      found++;
      const text = t(key, { x: "1203", y: "34", colour: t("palette.colour", { n: 17 }) });
      assert.deepEqual(parseTile(text, 2000, 100), { x: 1203, y: 34 }, text);
    }
  }
  setLanguage("en", en);
  assert.ok(found >= 5 * 4, `only ${found} texts`);
  for (const text of ["(12, 34) 24×", "(12, 34) 0.62×", "(12, 34) blue", "(12, 34) blue, 3 minutes ago"]) assert.deepEqual(parseTile(text, 100, 100), { x: 12, y: 34 }, text);
});

test("a random spot keeps away from the edges where there is room", () => {
  const random = seeded(1);
  for (let i = 0; i < 500; i++) {
    const { x, y } = randomTile(1000, 10, random);
    assert.ok(x >= 100 && x < 900 && y >= 2 && y < 8, `${x}, ${y}`);
  }
  assert.deepEqual(randomTile(1, 1, () => 0.999), { x: 0, y: 0 });
});
