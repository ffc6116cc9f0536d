// Translations, as flat tables from key to text. English is built in; other languages load on demand. {name} is a placeholder. Plural
// forms use key.one, key.few, key.many and key.other.

import english from "../../../lang/en.json";
import { AnswerOrder } from "../../engine/answer-order.ts";
import { loadFile } from "../../engine/scripts.ts";
import { isolate } from "./bidi.ts";

export type Table = Readonly<Record<string, string>>;

/** The codes of the supported languages. The first is built in. */
export const LANGUAGES = ["en", "pl", "es", "de", "fr"] as const;
export type Language = (typeof LANGUAGES)[number];

let language: Language = "en";
let table: Table = english;
let plurals = new Intl.PluralRules("en");
const featureTexts: Readonly<Record<Language, Table>>[] = [];
const languageRequests = new AnswerOrder();

/** Adds the texts of a feature, in all languages. */
export function addTexts(tables: Readonly<Record<Language, Table>>): void {
  featureTexts.push(tables);
  setLanguage(language, table);
}

/** Returns the current language. */
export function spoken(): Language {
  return language;
}

/** Sets the current language and its texts. */
export function setLanguage(code: Language, texts: Table): void {
  language = code;
  table = Object.assign({}, texts, ...featureTexts.map((tables) => tables[code]));
  plurals = new Intl.PluralRules(code);
}

/** Returns the first supported language in a list such as navigator.languages, or English. */
export function matchLanguage(wanted: readonly string[]): Language {
  for (const w of wanted) {
    const code = w.toLowerCase().split("-")[0];
    const found = LANGUAGES.find((l) => l === code);
    if (found !== undefined) return found;
  }
  return "en";
}

/** Loads a language and switches to it. On failure, it throws, and the current language stays. */
export async function loadLanguage(code: Language): Promise<void> {
  const isNewest = languageRequests.ask();
  const fetchTexts = async (address: string) => {
    const r = await fetch(address);
    if (!r.ok) throw new Error(r.statusText);
    return (await r.json()) as Table;
  };
  const texts = code === "en" ? english : await loadFile(`lang/${code}.json`, fetchTexts);
  if (isNewest()) setLanguage(code, texts);
}

/** Translates a key, falling back to English. The value n selects the plural form. */
export function t(key: string, values: Readonly<Record<string, string | number>> = {}): string {
  const n = values["n"];
  const form = typeof n === "number" ? `${key}.${plurals.select(n)}` : key;
  const lookUp = (texts: Table) => texts[form] ?? texts[`${key}.other`] ?? texts[key];
  const text = lookUp(table) ?? lookUp(english) ?? key;
  return text.replace(/\{(\w+)\}/g, (_, name: string) => {
    const v = values[name];
    return v === undefined ? "" : typeof v === "number" ? numberText(v) : isolate(v);
  });
}

/** Formats a number. Small integers skip toLocaleString, whose first call can take 100 ms. */
export function numberText(v: number): string {
  return Number.isInteger(v) && v >= 0 && v < 1000 ? String(v) : v.toLocaleString(language);
}

/** Returns a key's raw text in the current language, or "" if it has none. */
export function textOf(key: string): string {
  return table[key] ?? "";
}

/** Translates the name of a standard colour. Other names are returned unchanged. */
export function colourName(name: string): string {
  return table[`colour.${name}`] ?? name;
}
