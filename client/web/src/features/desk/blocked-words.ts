// The section "Blocked words": the host's list, and the existing names that have one of its words.

import { h, t } from "../../app.js";
import type { BlockedName, BlockedNames, ListText } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { confirmRename } from "./person.ts";
import { openGroup } from "./player-groups.ts";
import { field, hint, item, list, section, type Child, type Part } from "./widgets.ts";
import { upload } from "../setup/upload.ts";

/** The names come first, so that a phone shows them after Save. */
export function blockedWordsSection(desk: Desk): Part {
  const listId = () => desk.settings.blocked_words_id ?? "";
  const build = () => [
    listId() && desk.load<BlockedNames>("blocked-words/names", (found) => existingNames(desk, found)),
    desk.load<ListText>("blocked-words", ({ text }) => [wordsForm(desk, text)]),
  ];
  return section(t("desk.blockedWords"), () => "", build, () => [listId(), desk.revision]);
}

function wordsForm(desk: Desk, text: string): HTMLElement {
  const seen = desk.settings;
  const words = h("textarea", { rows: 4, autocomplete: "off", autocapitalize: "off", spellcheck: "false" }, text);
  const save = async () => {
    const isEmpty = words.value.trim() === "";
    const { id } = isEmpty ? { id: "" } : await upload<{ id: string }>(desk, "attachments/blocked_words", words.value);
    await desk.save({ patch: { blocked_words_id: id } }, seen);
  };
  return h("form", { class: "desk-stack desk-list-form" },
    field(t("desk.blockedWords.label"), words),
    hint(t("desk.blockedWords.hint")),
    desk.submit(t("desk.save"), save),
  );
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
