// Stored preferences, the ready alert and the undo delay.

import assert from "node:assert/strict";
import { test } from "node:test";
import { changePrefs, DEFAULT_PREFS, undoDelayMs, loadPrefs } from "../src/page/base/prefs.ts";
import { mayRing } from "../src/features/settings/ready-alert.ts";

test("stored preferences are loaded, and invalid ones get their defaults", () => {
  const parsePrefs = (stored: string | null) => {
    Object.defineProperty(globalThis, "localStorage", { configurable: true, value: { getItem: () => stored } });
    return loadPrefs();
  };
  assert.deepEqual(parsePrefs(null), DEFAULT_PREFS);
  assert.deepEqual(parsePrefs("{"), DEFAULT_PREFS);
  assert.deepEqual(parsePrefs('{"grid":false,"heat":"yes","colours":"pink","holdS":1e9,"other":1}'), { ...DEFAULT_PREFS, grid: false });
  assert.deepEqual(parsePrefs(JSON.stringify({ ...DEFAULT_PREFS, colours: "tritan" })).colours, "tritan");
});

test("only one of several tabs rings", () => {
  const storage = new Map<string, string>();
  const tabs = { getItem: (k: string) => storage.get(k) ?? null, setItem: (k: string, v: string) => void storage.set(k, v) };
  assert.equal(mayRing(tabs, 100_000), true);
  assert.equal(mayRing(tabs, 100_200), false);
  assert.equal(mayRing(tabs, 110_000), true, "the next cooldown's end");
  assert.equal(mayRing(tabs, 50_000), true, "somebody set the clock back");
  const refusing = { getItem: () => null, setItem: () => { throw new Error("full"); } };
  assert.equal(mayRing(refusing, 100_000), true);
});

test("by default, tiles are held only where a mistake costs a long wait", () => {
  assert.deepEqual([0, 9999, 10_000].map((cooldownMs) => undoDelayMs({ ...DEFAULT_PREFS, hasPlaced: true }, cooldownMs)), [0, 0, 3000]);
  assert.equal(undoDelayMs(DEFAULT_PREFS, 10_000), 0, "the first tile is sent at once");
  assert.equal(undoDelayMs({ ...DEFAULT_PREFS, holdS: 5 }, 0), 5000);
});

test("a tab stores only what it changes", () => {
  let stored = "{}";
  const storage = { getItem: () => stored, setItem: (_: string, value: string) => (stored = value) };
  Object.defineProperty(globalThis, "localStorage", { configurable: true, value: storage });
  const [first, second] = [loadPrefs(), loadPrefs()];
  changePrefs(first, { language: "de" });
  changePrefs(second, { hasPlaced: true });
  assert.deepEqual(loadPrefs(), { ...DEFAULT_PREFS, language: "de", hasPlaced: true });
});
