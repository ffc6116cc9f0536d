// The dialog about one group: its editors, leaving and reporting it, and the founder's tools.

import { h, setText, t, userWords } from "../../app.js";
import type { UI } from "../../page/base/ui.ts";
import type { Group } from "../../protocol/api.gen.ts";
import { openSheet } from "../sheet/sheet.ts";
import { button, confirmButton } from "../templates/widgets.ts";
import { recheckMs } from "../tile-story/recheck.ts";
import { explain, send } from "./api.ts";
import { listedSwitch, nameForm } from "./forms.ts";
import type { Groups } from "./groups.ts";
import { reportGroup } from "./report.ts";

/** The node refuses a further editor. */
const EDITORS_MAX = 5;

export function openGroupDialog(groups: Groups, group: Group, ui: UI): void {
  const { id, name } = group;
  const founder = group.editors[0]; // "" if the founder has left
  const editors = group.editors.filter((editor) => editor !== "");
  const isFounder = founder !== "" && founder === groups.user;
  const mayTakeOver = founder === "" && editors.includes(groups.user);
  const error = h("p", { class: "error", role: "alert" });
  const showError = (err: unknown) => setText(error, explain(err));
  /** Sends a change, and shows the dialog again with its result. */
  const change = async (method: string, path: string, body?: object) => {
    const changed = await send<Group>(method, `groups/${id}/${path}`, body);
    await groups.tracker.accept(changed);
    if (!dialog.open) return;
    dialog.close();
    openGroupDialog(groups, changed, ui);
  };
  const dissolve = async () => {
    await send("DELETE", `groups/${id}`);
    groups.tracker.drop(id);
    dialog.close();
  };
  const leave = () => {
    dialog.close();
    void groups.follow("");
  };
  const editorRow = (editor: string, i: number) => {
    const removable = editors.length > 1 && (isFounder || editor === groups.user);
    const remove = () => void change("DELETE", `editors?${new URLSearchParams({ name: editor })}`).catch(showError);
    return h("li", {},
      h("span", { class: "template-summary" }, h("strong", {}, userWords(editor)), editor === founder ? h("span", {}, t("group.founder")) : ""),
      removable ? confirmButton(`group-editor-${i}`, t("group.removeEditor"), t("group.confirmRemove"), remove, "link") : "");
  };
  const addEditor = (editor: string) => change("POST", "editors", { name: editor });
  const unknownEditor = { refused: "group.badEditor", not_found: "group.badEditor", user_name: "group.badEditor", user_reserved: "group.badEditor" };
  const listing = listedSwitch(group.listed === true);
  listing.input.addEventListener("change", () => {
    const listed = listing.input.checked;
    setText(error, "");
    groups.setListed(id, listed).catch((err) => {
      listing.input.checked = !listed;
      showError(err);
    });
  });
  const founderForms = !isFounder ? [] : [
    editors.length < EDITORS_MAX ? nameForm("group-editor", t("group.addEditor"), "", t("group.add"), addEditor, unknownEditor) : h("p", {}, t("group.editorsFull", { most: EDITORS_MAX })),
    nameForm("group-name", t("group.name"), name, t("group.save"), (newName) => change("PUT", "name", { name: newName })),
    listing.element,
  ];
  const activity = groups.tracker.activityOf(id);
  const dialog = openSheet("group", name,
    h("p", {}, activity === undefined ? "" : `${t("group.followers", { n: activity.followers })} · ${groups.peopleWords(id)}`),
    h("h3", {}, t("group.editors")),
    h("ul", { id: "group-editors" }, ...editors.map(editorRow)),
    ...(founder === "" ? [h("p", {}, t("group.noFounder"))] : []),
    ...(mayTakeOver ? [button("group-take-over", t("group.takeOver"), () => void change("POST", "founder").catch(showError))] : []),
    ...founderForms,
    error,
    h("div", { class: "grid" },
      groups.follows(id) ? button("group-leave", t("group.leave"), leave) : "",
      isFounder || (mayTakeOver && editors.length === 1) // the only editor cannot resign
        ? confirmButton("group-dissolve", t("group.dissolve"), t("group.confirm"), () => void dissolve().catch(showError))
        : "",
      isFounder ? "" : button("group-report", t("group.report"), () => reportGroup(group, ui))));
  const recheckEditors = async () => {
    if (dialog.open && !document.hidden) await groups.tracker.fetch(id, 0);
    const now = groups.tracker.all.find(({ record }) => record.id === id)?.record;
    if (!dialog.open || now === undefined) return;
    if (now.editors.join("\n") === group.editors.join("\n")) return recheckLater();
    dialog.close();
    openGroupDialog(groups, now, ui);
  };
  const recheckLater = (): void => void setTimeout(() => void recheckEditors(), recheckMs(groups.online));
  recheckLater();
}
