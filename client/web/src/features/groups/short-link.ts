// The dialog for a link to templates that a chat may refuse. It offers a group, whose link is short.

import { h, setText, t } from "../../app.js";
import { copyLink } from "../../page/base/copy.ts";
import type { Group } from "../../protocol/api.gen.ts";
import { openSheet } from "../sheet/sheet.ts";
import type { Entry } from "../templates/list.ts";
import { button } from "../templates/widgets.ts";
import { explain } from "./api.ts";
import type { Editing } from "./editing.ts";
import { openFoundDialog } from "./found-dialog.ts";
import { linkToGroup, type Groups } from "./groups.ts";
import { GROUP_TILES_MAX } from "./picture.ts";

const fitsGroup = ({ pixels }: Entry) => pixels !== null && pixels.width * pixels.height <= GROUP_TILES_MAX;

/** Opens the dialog. `problem` says what is wrong with the link. It offers a group only if one can take the entries. */
export function offerShortLink(groups: Groups, editing: Editing, entries: readonly Entry[], problem: string): void {
  const dialog = openSheet("long-link", t("group.longLink"), h("p", {}, problem));
  if (groups.off || !entries.every(fitsGroup)) return;

  const publish = async (message: string) => {
    dialog.close();
    const group = groups.edited;
    if (group === undefined) return;
    for (const entry of entries) {
      const saved = await editing.publish(group, entry);
      if (!saved) return; // another dialog says why
    }
    showGroupLink(group, message);
  };
  const error = h("p", { class: "error", role: "alert" });
  const found = () => openFoundDialog(groups, (message) => void publish(message))
    .then(() => dialog.close(), (err) => setText(error, explain(err)));
  const { edited } = groups;
  const offer = edited === undefined
    ? button("long-link-group", t("group.found"), () => void found(), "primary")
    : button("long-link-group", t("group.publish"), () => void publish(""), "primary");
  const effect = edited === undefined ? t("group.what") : t("group.hasShortLink", { name: edited.name });
  dialog.append(h("p", {}, effect), error, h("div", { class: "actions" }, offer));
}

/** Browsers copy only right after a press, so the link needs a button of its own. */
function showGroupLink(group: Group, message: string): void {
  const link = linkToGroup(group.id);
  const copy = button("short-link-copy", t("group.copy"), async () => {
    if (await copyLink(link)) setText(copy, t("group.copied"));
  }, "primary");
  copy.setAttribute("aria-live", "polite");
  openSheet("short-link", group.name,
    h("p", {}, t("group.saved")),
    h("p", {}, h("strong", {}, link)),
    h("p", { class: "error" }, message),
    h("div", { class: "actions" }, copy));
  copy.focus();
}
