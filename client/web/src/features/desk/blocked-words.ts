// The section "Blocked words": the host's list, and the existing names that have one of its words.

import { h, Refused, t } from "../../app.js";
import type { BlockedName, BlockedNames, BlockedWords } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { Draft } from "./draft.ts";
import { mergeLines } from "./edits.ts";
import { confirmRename } from "./person.ts";
import { openGroup } from "./player-groups.ts";
import { codeOf } from "./server.ts";
import { hint, item, list, section, type Child, type Part } from "./widgets.ts";
import { WordEditor } from "./word-editor.ts";
import { upload } from "../setup/upload.ts";

/** The names come first, so that a phone shows them after Save. */
export function blockedWordsSection(desk: Desk): Part {
  const listId = () => desk.settings.blocked_words_id ?? "";
  const build = () => [
    listId() && desk.load<BlockedNames>("blocked-words/names", (found) => existingNames(desk, found)),
    desk.load<BlockedWords>("blocked-words", (saved) => [wordsForm(desk, saved)]),
  ];
  return section(t("desk.blockedWords"), wordCount(desk), build, () => [listId(), desk.revision]);
}

/** Returns a function that says how many words are blocked. It fetches each list once, and says nothing meanwhile. */
function wordCount(desk: Desk): () => string {
  const texts = new Map([["", t("desk.none")]]); // by the list's ID
  const fetchCount = async (id: string) => {
    texts.set(id, "");
    const { text } = await desk.server.get<BlockedWords>("blocked-words");
    texts.set(id, t("desk.blockedWords.count", { n: text.split("\n").filter(Boolean).length }));
    desk.onChange();
  };
  return () => {
    const id = desk.settings.blocked_words_id ?? "";
    if (!texts.has(id)) fetchCount(id).catch(() => texts.delete(id)); // the next summary tries again
    return texts.get(id) ?? "";
  };
}

/** The words come with their ID, because the desk's settings may be older or newer than they are. */
function wordsForm(desk: Desk, saved: BlockedWords): HTMLElement {
  const settingsOf = ({ id = "" }: BlockedWords) => ({ ...desk.settings, blocked_words_id: id });
  const draft = new Draft(desk);
  const editor = new WordEditor(desk, saved.text);
  let base = { text: saved.text, settings: settingsOf(saved) }; // what the text in the field was edited from
  const merge = async () => {
    const theirs = await desk.server.get<BlockedWords>("blocked-words");
    editor.text = mergeLines(base.text, editor.text, theirs.text);
    base = { text: theirs.text, settings: settingsOf(theirs) };
  };
  const save = async () => {
    const id = await storeWords(desk, await editor.reviewedWords());
    try {
      await draft.save({ blocked_words_id: id }, base.settings);
    } catch (err) {
      if (codeOf(err) !== "stale") throw err;
      await merge();
      throw new Refused(t("desk.blockedWords.merged"), "stale");
    }
  };
  const saveBar = h("div", { class: "desk-row desk-sticky" }, editor.warnings, desk.submit(t("desk.save"), save));
  const form = draft.form(...editor.elements(), saveBar);
  form.classList.add("desk-list-form");
  return form;
}

/** Returns the ID of the stored list, or "" for no words. */
async function storeWords(desk: Desk, words: readonly string[]): Promise<string> {
  if (words.length === 0) return "";
  // Without quotes, the server would doubt that a list's only line is one phrase.
  const text = words.length === 1 ? `"${words[0]}"` : words.join("\n");
  return (await upload<{ id: string }>(desk, "attachments/blocked_words", text)).id;
}

function existingNames(desk: Desk, { names, more }: BlockedNames): Child[] {
  return [
    h("p", {}, t(names.length > 0 ? "desk.blockedWords.found" : "desk.blockedWords.none")),
    list(names.map((name) => nameItem(desk, name))),
    more ? hint(t("desk.blockedWords.more")) : "",
  ];
}

function nameItem(desk: Desk, { kind, name, word, group = "", group_name = "", template }: BlockedName): HTMLElement {
  const button = kind === "player"
    ? desk.button(`${t("desk.rename")}…`, () => confirmRename(desk, name))
    : desk.button(`${t("desk.manage")}…`, () => openGroup(desk, group, group_name, template));
  return item(name, [t(`desk.blockedWords.${kind}`, { word })], button);
}
