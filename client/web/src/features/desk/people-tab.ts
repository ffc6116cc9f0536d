// The tab "People": players, their groups and bans, and for hosts who gets in and who moderates.

import { h, Refused, t } from "../../app.js";
import type { Invite } from "../../protocol/api.gen.ts";
import { uninvitedPlayers } from "./access.ts";
import { bansSection } from "./bans.ts";
import { blockedWordsSection } from "./blocked-words.ts";
import { cardsView } from "./cards.ts";
import type { Desk } from "./desk.ts";
import { guestListForm } from "./guest-list.ts";
import { joiningChoice, needsInvites } from "./joining.ts";
import { guestLinkView, inviteName, linkButton, projectorView, showPersonalLink } from "./links.ts";
import { newcomersSection } from "./newcomers.ts";
import { isMe, nameInput } from "./person.ts";
import { playerGroupsSection } from "./player-groups.ts";
import { playersSection } from "./players.ts";
import { codeOf } from "./server.ts";
import { timingSection } from "./timing.ts";
import { confirmUndoModerator } from "./undo-moderator.ts";
import {
  field, group, hint, item, list, row, section, select, warning, type Child, type Part,
} from "./widgets.ts";

interface Room {
  readonly code: string; // "" if none is needed
  readonly link?: string;
}

export function peopleTab(desk: Desk): Part {
  const bans = bansSection(desk);
  if (!desk.isHost) {
    bans.element.setAttribute("open", "");
    return group(playersSection(desk), playerGroupsSection(desk), timingSection(desk), bans);
  }
  const key = () => [desk.revision, needsInvites(desk), desk.settings.keep_names, desk.server.summary.access];
  const loaded = <T>(title: string, path: string, build: (desk: Desk, answer: T) => Child[]) =>
    section(title, () => "", () => [desk.load<T>(path, (answer) => build(desk, answer))], key);
  const only = (modes: string[], part: Part) => (modes.includes(desk.settings.sign_in ?? "open") ? [part] : []);
  return group(
    ...only(["open", "accounts"], loaded(t("desk.guestLink"), "room", guestLink)),
    loaded(t("desk.projector"), "room", projectorView),
    playersSection(desk),
    playerGroupsSection(desk),
    loaded(t("desk.moderators"), "moderators", moderators),
    loaded(t("desk.joining"), "room", joining),
    ...only(["open", "accounts", "invite"], section(t("desk.invites"), () => "", () => cardsView(desk), key)),
    ...only(["open", "accounts"], loaded(t("desk.room"), "room", roomCode)),
    ...only(["open", "accounts"], newcomersSection(desk)),
    timingSection(desk),
    blockedWordsSection(desk),
    bans,
  );
}

/** Says that neither the link nor the room code admits anybody while guests need invites. */
const invitesWarning = (desk: Desk) => (needsInvites(desk) ? warning(t("desk.joining.listEffect")) : "");

function guestLink(desk: Desk, { link }: Room): Child[] {
  return [invitesWarning(desk), ...guestLinkView(desk, link)];
}

function joining(desk: Desk, { code }: Room): Child[] {
  return [...joiningChoice(desk, code), needsInvites(desk) ? guestListForm(desk) : "", ...uninvitedPlayers(desk)];
}

function moderators(desk: Desk, all: Invite[]): Child[] {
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

async function addModerator(desk: Desk, name: string, role: string): Promise<void> {
  const add = async (choice = {}) => {
    const entry = await desk.server.send<Invite>("POST", "moderators", { name, role, ...choice });
    desk.closeStep();
    desk.changed();
    if (entry.link) showPersonalLink(desk, entry);
    else desk.showNotice("good", t("desk.roleGiven", { user: name }));
  };
  try {
    await add();
  } catch (err) {
    if (codeOf(err) !== "name_taken") throw err;
    // A troll may have taken the name, so the host decides who gets the role.
    desk.openStep({
      title: t("desk.taken", { user: name }),
      body: [
        desk.button(t("desk.promote"), () => add({ existing: true })), hint(t("desk.promoteEffect")),
        desk.button(t("desk.newLink"), () => add({ new_link: true })), hint(t("desk.newLinkEffect")),
      ],
    });
  }
}

function roomCode(desk: Desk, { code }: Room): Child[] {
  const remove = code && desk.confirmButton(t("desk.remove"), t("desk.roomOffTitle"), t("desk.roomOff"), "room", { on: false });
  return [
    h("p", { class: "desk-code" }, code),
    invitesWarning(desk) || hint(code ? t("desk.roomOn") : t("desk.roomOff")),
    row(remove, desk.confirmButton(t("desk.newCode"), t("desk.newCodeTitle"), t("desk.newCodeEffect"), "room", { on: true })),
  ];
}
