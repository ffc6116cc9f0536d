// The row "Moderators": who has a role, and giving or removing one.

import { h, Refused, t } from "../../app.js";
import { searchForm } from "../../page/base/typed.ts";
import type { Invite } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { inviteName, linkButton, showPersonalLink } from "./links.ts";
import { isMe, nameInput } from "./person.ts";
import { codeOf } from "./server.ts";
import { confirmUndoModerator } from "./undo-moderator.ts";
import { field, hint, item, list, names, section, select, type Child, type Part } from "./widgets.ts";

export function moderatorsSection(desk: Desk): Part {
  const state = () => {
    const staff = desk.latest<Invite[]>("moderators")?.flatMap((m) => m.display_name ?? m.name ?? []);
    return staff === undefined ? "" : names(staff);
  };
  const build = () => [desk.load<Invite[]>("moderators", (all) => moderatorsView(desk, all))];
  return section(t("desk.moderators"), state, build, () => desk.revision);
}

function moderatorsView(desk: Desk, all: Invite[]): Child[] {
  const items = all.filter((m) => m.name).map((m) => moderatorItem(desk, m));
  const name = nameInput();
  const role = select(["moderator", "host"].map((r) => [r, t(`desk.role.${r}`)]));
  const add = () => {
    if (isMe(desk, name.value.trim())) throw new Refused(t("desk.yourself"), "");
    return addModerator(desk, name.value.trim(), role.value);
  };
  const fields = h("div", { class: "desk-inline" }, field(t("desk.name"), name), field(t("desk.roleLabel"), role));
  return [
    list(items),
    h("form", { class: "desk-stack" }, fields, desk.submit(t("desk.add"), add)),
    hint(t("desk.roles")),
  ];
}

function moderatorItem(desk: Desk, m: Invite): HTMLElement {
  const user = inviteName(m);
  const others = () => [
    desk.button(`${t("desk.undoModerator")}…`, () => confirmUndoModerator(desk, m.name!)),
    desk.confirmButton(t("desk.remove"), t("desk.unroleTitle", { user }), t("desk.unroleEffect", { user }), "moderators", { name: m.name, role: "" }),
  ];
  return item(user, [t(`desk.role.${m.role}`)], desk.menu(user, [linkButton(desk, m), ...(isMe(desk, m.name) ? [] : others())]));
}

async function addModerator(desk: Desk, typed: string, role: string): Promise<void> {
  const add = async (name: string, choice = {}) => {
    const entry = await desk.server.send<Invite>("POST", "moderators", { name, role, ...choice });
    desk.closeStep();
    desk.changed();
    if (entry.link) showPersonalLink(desk, entry);
    else desk.showNotice("good", t("desk.roleGiven", { user: name }));
  };
  try {
    await add(typed);
  } catch (err) {
    if (codeOf(err) !== "name_taken") throw err;
    const name = await ownerOf(desk, typed);
    if (name === undefined) throw err; // the name is reserved, but nobody could get the role under it
    // A troll may have taken the name, so the host decides who gets the role.
    desk.openStep({
      title: t("desk.taken", { user: name }),
      body: [
        desk.button(t("desk.promote"), () => add(name, { existing: true })), hint(t("desk.promoteEffect")),
        desk.button(t("desk.newLink"), () => add(name, { new_link: true })), hint(t("desk.newLinkEffect")),
      ],
    });
  }
}

/** Returns the exact name of the person whom a host means, who may have typed it in other letter case. */
async function ownerOf(desk: Desk, typed: string): Promise<string | undefined> {
  const { people } = await desk.server.get<{ people: Invite[] }>(`people?${new URLSearchParams({ search: typed })}`);
  const found = people.map(inviteName);
  return found.find((name) => name === typed) ?? found.find((name) => searchForm(name) === searchForm(typed));
}
