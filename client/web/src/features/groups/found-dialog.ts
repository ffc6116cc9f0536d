// The dialog that founds a group. It also lists the groups that the player edits but does not follow.

import { h, t } from "../../app.js";
import { isAnonymous } from "../../page/base/names.ts";
import type { Group, MyGroups } from "../../protocol/api.gen.ts";
import { openSheet } from "../sheet/sheet.ts";
import { button } from "../templates/widgets.ts";
import { send } from "./api.ts";
import { listedSwitch, nameForm, openAccount } from "./forms.ts";
import type { Groups } from "./groups.ts";

const REFUSALS = { refused: "group.tooMany", rate: "group.tooMany", forbidden: "group.mayNotFound" };

/** Opens the dialog. Throws if the node does not answer. `founded` gets a message if the new group could not be listed, or else "". */
export async function openFoundDialog(groups: Groups, founded: (message: string) => void): Promise<void> {
  const named = groups.user !== "" && !isAnonymous(groups.user);
  const mine = named ? await send<MyGroups>("GET", "me/group") : null;
  const closeAnd = (then: () => unknown) => () => {
    dialog.close();
    then();
  };
  const listing = listedSwitch(false);
  const found = async (name: string) => {
    const group = await send<Group>("POST", "groups", { name });
    await groups.tracker.follow(group.id, group.version);
    const message = listing.input.checked ? await groups.setListed(group.id, true).then(() => "", () => t("group.notListed")) : "";
    dialog.close();
    founded(message);
  };
  const parts: Node[] = [h("p", {}, t("group.what"))];
  if (mine === null) {
    parts.push(h("p", { class: "error" }, t("group.needsName")), button("group-choose-name", t("group.chooseName"), closeAnd(openAccount), "primary"));
  } else if (mine.tiles_needed > 0) {
    parts.push(h("p", { class: "error" }, t("group.needsTiles", { n: mine.tiles_needed })));
  } else {
    const followed = groups.tracker.recordOf("followed");
    if (followed !== undefined) parts.push(h("p", {}, t("group.wouldLeave", { name: followed.name })));
    const form = nameForm("group-name", t("group.name"), "", t("group.create"), found, REFUSALS);
    form.append(listing.element, form.querySelector("button")!); // Create comes last, so that nobody misses the switch
    parts.push(form);
  }
  const others = mine?.editing.filter(({ id }) => !groups.follows(id)) ?? [];
  if (others.length > 0) {
    const buttons = others.map(({ id, name }) => button(`group-open-${id}`, name, closeAnd(() => groups.visit(id))));
    parts.push(h("h3", {}, t("group.yours")), h("div", { class: "grid" }, ...buttons));
  }
  const dialog = openSheet("group-found", t("group.found"), ...parts);
  dialog.querySelector<HTMLElement>("#group-name")?.focus();
}
