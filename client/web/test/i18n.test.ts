// Every language has all English texts, with the same placeholders and with its own plural forms.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { afterEach, test } from "node:test";
import de from "../lang/de.json";
import en from "../lang/en.json";
import es from "../lang/es.json";
import fr from "../lang/fr.json";
import pl from "../lang/pl.json";
import { colourName, LANGUAGES, loadLanguage, matchLanguage, setLanguage, t, type Language, type Table } from "../src/page/base/i18n.ts";

const tables: Readonly<Record<Language, Table>> = { en, pl, es, de, fr };
const FORMS = ["zero", "one", "two", "few", "many", "other"];
const baseOf = (key: string) => (FORMS.includes(key.slice(key.lastIndexOf(".") + 1)) ? key.slice(0, key.lastIndexOf(".")) : key);
const bases = (table: Table) => [...new Set(Object.keys(table).filter((k) => !k.startsWith("colour.")).map(baseOf))].sort();
const placeholders = (text: string) => [...text.matchAll(/\{(\w+)\}/g)].map((m) => m[1]).sort();

afterEach(() => setLanguage("en", en));

function assertComplete(tables: Readonly<Record<Language, Table>>): void {
  const { en } = tables;
  for (const code of LANGUAGES) {
    const table = tables[code];
    assert.deepEqual(bases(table), bases(en), code);
    for (const [key, text] of Object.entries(table)) {
      assert.ok(text.trim() === text && text !== "", `${code} ${key}`);
      if (key.startsWith("colour.")) continue;
      const english = en[key] ?? en[`${baseOf(key)}.other`]!;
      const want = placeholders(english);
      assert.deepEqual(placeholders(text), want, `${code} ${key}`);
    }
    const needed = new Intl.PluralRules(code).resolvedOptions().pluralCategories;
    for (const key of Object.keys(table).filter((k) => k.endsWith(".one"))) {
      for (const form of needed) assert.ok(table[`${baseOf(key)}.${form}`] !== undefined, `${code} ${baseOf(key)}.${form}`);
    }
  }
}

test("every language has every text, with the same placeholders and all its plural forms", () => {
  // In English, the page shows the server's own sentence for a problem.
  const problems = Object.fromEntries(Object.entries(de).filter(([key]) => key.startsWith("problem.")));
  assertComplete({ ...tables, en: { ...en, ...problems } });
  for (const feature of readdirSync("src/features")) assertComplete(JSON.parse(readFileSync(`src/features/${feature}/texts.json`, "utf8")));
  assertComplete(JSON.parse(readFileSync("src/operators/texts.json", "utf8")));
});

test("translations use plural forms and number formats, and fall back to English", () => {
  assert.equal(t("status.catchingUp", { n: 1 }), "Catching up: 1 area");
  setLanguage("pl", pl);
  assert.deepEqual([1, 3, 5, 22].map((n) => t("status.catchingUp", { n })), [
    "Nadrabianie: 1 obszar", "Nadrabianie: 3 obszary", "Nadrabianie: 5 obszarów", "Nadrabianie: 22 obszary",
  ]);
  assert.equal(colourName("light green"), "jasnozielony");
  assert.equal(colourName("gold"), "gold", "a custom name is not translated");
  setLanguage("de", { "status.live": "Da" });
  assert.equal(t("status.live"), "Da");
  assert.equal(t("status.loading"), "Loading the board…");
  assert.equal(t("no.such.key"), "no.such.key");
  assert.equal(t("online", { n: 1234567 }), "1.234.567 people are here");
});

test("the browser's first supported language is chosen", () => {
  assert.equal(matchLanguage(["de-AT", "en"]), "de");
  assert.equal(matchLanguage(["it", "FR-ca"]), "fr");
  assert.equal(matchLanguage(["xx"]), "en");
  assert.equal(matchLanguage([]), "en");
});

test("a language that loads slowly does not replace a later choice", async (context) => {
  context.mock.method(globalThis, "fetch", async () => Response.json(de));
  await Promise.all([loadLanguage("de"), loadLanguage("en")]);
  assert.equal(t("menu.open"), en["menu.open"]);
  await loadLanguage("de");
  assert.equal(t("menu.open"), de["menu.open"]);
});
