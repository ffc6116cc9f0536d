// Shows what the server has understood of a list of blocked words, and lets the host refine each word.

import { h, t } from "../../app.js";
import type { LeftOutWord, PreviewedWord, WordsPreview } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { check, hint, list, warning, type Child } from "./widgets.ts";

/** At most this many words are shown, and as many lines that are left out. A sentence counts the other words. */
const SHOWN_MAX = 40;
const SHORT_LETTERS_MAX = 4;
/** The note beside Save names at most this many words. */
const NAMED_MAX = 3;

/** Puts other words in the place of some. */
export type Replace = (changes: ReadonlyMap<string, string>) => void;

const isPhrase = (word: string) => /\S\s+\S/.test(word);
const blocksLonger = ({ word, masked }: PreviewedWord) => !masked && word.endsWith("*");
const hasWildcard = ({ word, masked }: PreviewedWord) => !masked && /^\*|\*$/.test(word);
const blocksOthers = (word: PreviewedWord) => hasWildcard(word) && word.longer !== undefined;
const isSurprising = (word: PreviewedWord) => word.masked === true || word.existing !== undefined || blocksOthers(word);
const hasExistingWholeWord = ({ existing = [], longer = [] }: PreviewedWord) =>
  existing.some((name) => !longer.includes(name));
const withWildcards = (word: string) => `*${withoutWildcards(word)}*`;
const withoutWildcards = (word: string) => word.replace(/^\*+|\*+$/g, "");
const labelOf = ({ word, masked }: PreviewedWord) => (masked ? word : withoutWildcards(word));

/** Whether a word can block its longer forms without a look from the host. A short word is inside too many others. */
function mayBlockLonger(entry: PreviewedWord): boolean {
  return !entry.masked && !blocksLonger(entry) && entry.longer === undefined && [...entry.word].length > SHORT_LETTERS_MAX;
}

/** Whether an entry stands for words that it would not block. The list is not saved until the host changes it. */
export function mustChange({ reason }: LeftOutWord): boolean {
  return reason === "long" || reason === "syntax";
}

/** Whether the list may mean something else than its writer thinks. */
export function needsReview({ words, left_out, table }: WordsPreview): boolean {
  const isOnePhrase = words.length === 1 && isPhrase(words[0]!.word);
  return isOnePhrase || left_out.length > 0 || table?.columns.includes("") === true;
}

/** Names the entries that have a warning in the list, which may be out of view. It returns "" if there are none. */
export function warningsText({ words, left_out }: WordsPreview): string {
  const entries = [...left_out.map(({ text }) => text.slice(0, 20)), ...words.filter(isSurprising).map(labelOf)];
  if (entries.length === 0) return "";
  const named = entries.slice(0, NAMED_MAX).join(", ") + (entries.length > NAMED_MAX ? " …" : "");
  return t("desk.blockedWords.warnings", { words: named });
}

/** The lines that are left out, and the words. */
export function wordsView(desk: Desk, { words, left_out }: WordsPreview, replace: Replace): Child[] {
  const shown = shownWords(words);
  const hidden = words.length - shown.length;
  const harmless = words.filter(mayBlockLonger);
  const known = new Set(words.map(({ word }) => withoutWildcards(word)));
  const tickAll = () => replace(new Map(harmless.map(({ word }) => [word, withWildcards(word)])));
  const tickAllButton = desk.button(t("desk.blockedWords.tickAll", { n: harmless.length }), tickAll);
  return [
    left_out.length > 0 ? warning(t("desk.blockedWords.leftOut", { n: left_out.length })) : "",
    list(left_out.slice(0, SHOWN_MAX).map((line) => leftOutItem(desk, line, replace))),
    words.length > 0 ? h("div", {},
      h("strong", {}, t("desk.blockedWords.count", { n: words.length })),
      hint(t("desk.blockedWords.longerHint")),
    ) : "",
    words.length > 1 && harmless.length > 0 ? tickAllButton : "",
    list(shown.map((word) => wordItem(desk, word, known, replace))),
    hidden > 0 ? hint(t("desk.blockedWords.hidden", { n: hidden })) : "",
  ];
}

/** A long list shows the words that may surprise the host, and its end, where new words usually stand. */
function shownWords(words: readonly PreviewedWord[]): PreviewedWord[] {
  const surprising = words.filter(isSurprising).slice(-SHOWN_MAX / 2);
  const shown = new Set([...new Set([...surprising, ...words.slice(-SHOWN_MAX).reverse()])].slice(0, SHOWN_MAX));
  // A tick changes neither of these two, so no row moves under the host's finger.
  const comesFirst = (word: PreviewedWord) => Number(word.masked === true || hasExistingWholeWord(word));
  return words.filter((word) => shown.has(word)).sort((a, b) => comesFirst(b) - comesFirst(a));
}

/** known has all words of the list, without their wildcards. */
function wordItem(desk: Desk, entry: PreviewedWord, known: ReadonlySet<string>, replace: Replace): HTMLElement {
  const { word, masked, longer, existing } = entry;
  const label = labelOf(entry);
  const change = () => replace(new Map([[word, box.checked ? withWildcards(word) : label]]));
  const name = `${label}: ${t("desk.blockedWords.longer")}`;
  const box = h("input", { type: "checkbox", checked: blocksLonger(entry), "aria-label": name, change });
  const examplesKey = hasWildcard(entry) ? "desk.blockedWords.blocks" : "desk.blockedWords.wouldBlock";
  const examples = t(examplesKey, { names: longer?.join(", ") ?? "" });
  const plain = label.normalize("NFD").replace(/(\p{Script=Latin})\p{M}+/gu, "$1").normalize();
  const lacksPlain = plain !== label.normalize() && !known.has(plain);
  const addPlain = () => replace(new Map([[word, `${word}\n${word.replace(label, () => plain)}`]]));
  const notes = [
    masked ? h("p", { class: "desk-banned" }, t("desk.blockedWords.masked")) : "",
    existing ? h("p", { class: "desk-banned" }, t("desk.blockedWords.existing", { names: existing.join(", ") })) : "",
    blocksLonger(entry) && !word.startsWith("*") ? hint(t("desk.blockedWords.atStart")) : "",
    longer ? h("p", { class: blocksOthers(entry) ? "desk-banned" : "desk-hint" }, examples) : "",
    isPhrase(label) ? hint(t("desk.blockedWords.phrase")) : "",
    isPhrase(label) ? desk.button(t("desk.blockedWords.split"), () => split(word, replace), "small") : "",
    lacksPlain ? desk.button(t("desk.blockedWords.plain", { word: plain }), addPlain, "small") : "",
  ];
  return h("li", { class: "desk-word" },
    h("div", { class: "desk-text" }, h("strong", { dir: "auto" }, label), ...notes),
    masked ? "" : check(box, t("desk.blockedWords.longer")),
  );
}

function leftOutItem(desk: Desk, { line, text, reason }: LeftOutWord, replace: Replace): HTMLElement {
  const why = t("desk.line", { number: String(line), text: t(`desk.blockedWords.why.${reason}`) });
  const canSplit = reason === "long" && isPhrase(text);
  return h("li", {}, h("div", { class: "desk-text" },
    h("span", { dir: "auto" }, text.length > 80 ? `${text.slice(0, 80)}…` : text),
    hint(why),
    canSplit ? desk.button(t("desk.blockedWords.split"), () => split(text, replace), "small") : "",
  ));
}

function split(phrase: string, replace: Replace): void {
  replace(new Map([[phrase, phrase.split(/\s+/).join("\n")]]));
}
