// The cards at the top of the panel "Groups": the player's group, the one that they visit, and the pinned one.

import { h, setText, spoken, t } from "../../app.js";
import { copyLink } from "../../page/base/copy.ts";
import type { UI } from "../../page/base/ui.ts";
import type { Group } from "../../protocol/api.gen.ts";
import { button, filePicker } from "../templates/widgets.ts";
import type { Editing } from "./editing.ts";
import { openGroupDialog } from "./group-dialog.ts";
import { linkToGroup, type Groups } from "./groups.ts";

export class GroupCards {
  readonly cards = h("div", { id: "group-cards" });
  readonly #groups: Groups;
  readonly #editing: Editing;
  readonly #ui: UI;
  readonly #notes = new Map<Group["id"], HTMLElement>();
  #rendered = ""; // describes what the cards show

  constructor(groups: Groups, editing: Editing, ui: UI) {
    this.#groups = groups;
    this.#editing = editing;
    this.#ui = ui;
  }

  /** Call this when the panel opens. */
  opened(): void {
    this.#rendered = "";
    for (const { record } of this.#groups.tracker.all) void this.#groups.tracker.countPeople(record.id);
  }

  /** Closes the panel if it covers the board and the toasts. */
  makeRoom(): void {
    this.cards.closest<HTMLDialogElement>("dialog:modal")?.close();
  }

  /** A visited group gets no card if the directory shows it already. */
  update(isInDirectory: (id: string) => boolean): void {
    const groups = this.#groups;
    const followed = groups.tracker.recordOf("followed");
    const needsCard = ({ id }: Group) => id === groups.tracker.idOf("pinned") || !isInDirectory(id);
    const others = groups.tracker.all.map(({ record }) => record).filter((group) => group !== followed && needsCard(group));
    const all = followed === undefined ? others : [followed, ...others];
    const roles = (["linked", "followed", "pinned"] as const).map((role) => groups.tracker.idOf(role));
    const state = JSON.stringify([spoken(), groups.user, roles, all.map((g) => [g.id, g.name, g.editors, groups.isHidden(g.id)])]);
    if (state !== this.#rendered) {
      const focused = this.cards.contains(document.activeElement);
      this.#rendered = state;
      this.#notes.clear();
      this.cards.replaceChildren(...all.map((group) => this.#card(group)));
      if (focused) this.cards.querySelector("button")?.focus();
    }
    for (const { id, templates } of all) {
      const role = groups.follows(id) ? t("group.followed") : id === groups.tracker.idOf("pinned") ? t("group.pinned") : "";
      setText(this.#notes.get(id)!, [role, templates.length === 0 ? t("group.empty") : groups.peopleWords(id)].filter(Boolean).join(" · "));
    }
  }

  #card(group: Group): HTMLElement {
    const groups = this.#groups;
    const { tracker } = groups;
    const { id, name, editors } = group;
    const note = h("span");
    this.#notes.set(id, note);
    const followed = tracker.recordOf("followed");
    const onlyPinned = !groups.follows(id) && id !== tracker.idOf("linked");
    const hidden = groups.isHidden(id);
    const open = () => openGroupDialog(groups, tracker.all.find(({ record }) => record.id === id)!.record, this.#ui);
    const follow = () => {
      this.makeRoom();
      void groups.follow(id);
    };
    const copy = async (e: Event) => {
      const pressed = e.currentTarget as HTMLElement;
      if (await copyLink(linkToGroup(id))) setText(pressed, t("group.copied")); // a toast would lie below the dialog
    };
    return h("section", { class: "group-card", "aria-label": name },
      h("div", { class: "template-head" },
        h("button", { type: "button", class: "template-arrow group-open", "aria-haspopup": "dialog", click: open },
          h("span", { class: "template-summary" }, h("strong", {}, name), note))),
      followed === undefined || groups.follows(id) ? "" : h("p", {}, t("group.wouldLeave", { name: followed.name })),
      h("div", { class: "grid" },
        groups.follows(id) ? "" : button(`group-follow-${id}`, t("group.follow"), follow),
        groups.follows(id) && editors.includes(groups.user) ? filePicker("group-add", t("group.addPicture"), (file) => void this.#editing.add(group, file)) : "",
        onlyPinned
          ? button("group-hide", hidden ? t("group.show") : t("group.hide"), () => groups.hide(hidden ? "" : id))
          : h("button", { type: "button", id: `group-copy-${id}`, "aria-live": "polite", click: (e) => void copy(e) }, t("group.copy"))));
  }
}
