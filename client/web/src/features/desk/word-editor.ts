// The fields in which the host writes blocked words and tries a name. They show what the words mean before any save.

import { h, Refused, t } from "../../app.js";
import type { PastedColumn, WordsPreview } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { columnPicker, pasteField } from "./pasting.ts";
import { codeOf, messageOf } from "./server.ts";
import { field, hint, stack, warning, type Child } from "./widgets.ts";
import { mustChange, needsReview, warningsText, wordsView } from "./word-preview.ts";

/** The server takes 20,000 words. A list may have a blank line after each. */
const PASTE_LIMITS = { lines: 40_000, characters: 2 ** 21 };
/** The preview waits until the host has stopped typing for this long. */
const TYPING_MS = 250;

export class WordEditor {
  /** Names the words that need a look. It belongs beside Save. */
  readonly warnings = h("p", { class: "desk-banned desk-word-warnings", role: "status" });
  readonly #desk: Desk;
  readonly #savedText: string;
  readonly #words: HTMLTextAreaElement;
  readonly #name = h("input", { autocomplete: "off", spellcheck: "false", maxlength: 48 });
  readonly #verdict = h("p", { class: "desk-verdict", role: "status" });
  readonly #picker = stack();
  readonly #view = stack();
  /** The host's choice of a table's columns. It ends when the text changes. */
  #columns: PastedColumn[] | undefined;
  /** The text and the columns whose preview is in view. */
  #shown = "";
  #requests = 0;
  #timer = 0;

  constructor(desk: Desk, text: string) {
    this.#desk = desk;
    this.#savedText = text;
    this.#words = pasteField(desk, { ...PASTE_LIMITS, refusal: t("desk.blockedWords.tooLong") }, text);
    this.#words.addEventListener("input", () => {
      this.#columns = undefined;
      this.#refreshSoon();
    });
    this.#name.addEventListener("input", (e) => {
      e.stopPropagation(); // trying a name is no edit of the form
      this.#refreshSoon();
    });
    this.#name.addEventListener("keydown", (e) => e.key === "Enter" && e.preventDefault()); // it would save
    if (text !== "") void this.#refresh();
  }

  get text(): string {
    return this.#words.value;
  }

  set text(text: string) {
    this.#words.value = text;
    this.#columns = undefined;
    void this.#refresh();
  }

  elements(): Child[] {
    return [
      field(t("desk.blockedWords.label"), this.#words),
      hint(t("desk.blockedWords.hint")),
      this.#picker,
      h("div", {}, field(t("desk.blockedWords.try"), this.#name), this.#verdict),
      this.#view,
    ];
  }

  /** Returns the words to save. If they may surprise a host who has not seen them, it shows them and throws instead. */
  async reviewedWords(): Promise<string[]> {
    const wasSeen = this.#shown === this.#key();
    const preview = await this.#read();
    if (preview.left_out.some(mustChange) || (!wasSeen && needsReview(preview))) {
      await this.#refresh();
      throw new Refused(t("desk.blockedWords.review"), "");
    }
    return preview.words.map(({ word }) => word);
  }

  #key(): string {
    return JSON.stringify([this.text, this.#columns]);
  }

  async #read(): Promise<WordsPreview> {
    const body = { text: this.text, columns: this.#columns, name: this.#name.value };
    const writes = false;
    try {
      return await this.#desk.server.send<WordsPreview>("POST", "blocked-words/preview", body, writes);
    } catch (err) {
      throw codeOf(err) === "too_large" ? new Refused(t("desk.blockedWords.tooLong"), "") : err;
    }
  }

  #refreshSoon(): void {
    this.#requests++; // an answer that is on its way is outdated
    this.#verdict.replaceChildren();
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => void this.#refresh(), TYPING_MS);
  }

  async #refresh(): Promise<void> {
    const request = ++this.#requests;
    const key = this.#key();
    try {
      const preview = await this.#read();
      if (request !== this.#requests) return;
      this.#showVerdict(preview.blocked_by);
      if (key !== this.#shown) this.#showWords(preview);
      this.#shown = key;
    } catch (err) {
      if (request !== this.#requests) return;
      this.#shown = "";
      this.warnings.textContent = "";
      this.#view.replaceChildren(warning(messageOf(err)));
    }
  }

  #showVerdict(word: string | undefined): void {
    const name = this.#name.value.trim();
    const verdict = t(word ? "desk.blockedWords.refused" : "desk.blockedWords.allowed", { name, word: word ?? "" });
    this.#verdict.classList.toggle("blocked", word !== undefined);
    this.#verdict.replaceChildren(name && verdict);
    if (document.activeElement === this.#name) this.#verdict.scrollIntoView({ block: "nearest" });
  }

  #showWords(preview: WordsPreview): void {
    const { table } = preview;
    const choose = (columns: PastedColumn[]) => {
      this.#columns = columns;
      void this.#refresh();
    };
    if (this.#columns === undefined) {
      const picker = table ? [hint(t("desk.blockedWords.columns")), columnPicker(table, ["word"], choose)] : [];
      this.#picker.replaceChildren(...picker);
    }
    this.warnings.textContent = this.text === this.#savedText ? "" : warningsText(preview);
    const focused = this.#view.querySelector(":focus");
    this.#view.replaceChildren(...wordsView(this.#desk, preview, this.#replacer(preview)));
    if (focused === null) return;
    const boxes = [...this.#view.querySelectorAll("input")];
    const same = boxes.find((box) => box.getAttribute("aria-label") === focused.getAttribute("aria-label"));
    (same ?? boxes[0])?.focus({ preventScroll: true });
  }

  /** Returns a function that rewrites the field with a preview's words, after some changes. */
  #replacer({ words, left_out }: WordsPreview): (changes: ReadonlyMap<string, string>) => void {
    const lines = [...words.map(({ word }) => word), ...left_out.filter(mustChange).map(({ text }) => text)];
    const allChanges = new Map<string, string>(); // the host may tick another word before the next preview arrives
    let expected = this.text;
    return (changes) => {
      if (this.text !== expected) return; // the host has typed since, and a new preview is on its way
      changes.forEach((next, word) => allChanges.set(word, next));
      this.#shown = "";
      this.text = expected = lines.map((line) => allChanges.get(line) ?? line).join("\n");
    };
  }
}
