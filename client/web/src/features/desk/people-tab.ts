// The tab "People": players, their groups and bans, and for hosts who gets in and who moderates.

import { h, Refused, t } from "../../app.js";
import { searchForm } from "../../page/base/typed.ts";
import type { Invite } from "../../protocol/api.gen.ts";
import { uninvitedPlayers } from "./access.ts";
import { bansSection } from "./bans.ts";
import { blockedWordsSection } from "./blocked-words.ts";
import type { Desk } from "./desk.ts";
import { guestListForm } from "./guest-list.ts";
import { joiningChoice, needsInvites } from "./joining.ts";
import { guestLinkView, inviteName, linkButton, networkChoice, printCards, projectorView, revokeButton, showPersonalLink } from "./links.ts";
import { newcomersSection } from "./newcomers.ts";
import { isMe, nameInput } from "./person.ts";
import { playerGroupsSection } from "./player-groups.ts";
import { playersSection } from "./players.ts";
import { codeOf } from "./server.ts";
import { timingSection } from "./timing.ts";
import { confirmUndoModerator } from "./undo-moderator.ts";
import {
  field, group, hint, item, list, numberInput, row, section, select, warning, type Child, type Part,
} from "./widgets.ts";

/** The server creates at most this many invites at once. */
const INVITES_MAX = 250;
/** Longer lists of invites are cut off; the search field finds the rest. */
const LISTED_MAX = 50;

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
    ...only(["open", "accounts", "invite"], loaded(t("desk.invites"), "invites?claims=false", invites)),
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

export function invites(desk: Desk, all: Invite[]): Child[] {
  const valid = all.filter((i) => (i.state === "open" || i.state === "used") && !i.role).reverse();
  const unused = valid.filter((i) => i.state === "open");
  const count = numberInput(1, 1, INVITES_MAX);
  const create = async () => {
    const made = await desk.server.send<Invite[]>("POST", "invites", { count: count.valueAsNumber });
    desk.changed();
    if (made.length === 1) showPersonalLink(desk, made[0]!);
    else desk.showNotice("good", t("desk.did.invite", { target: made.length }), desk.button(t("desk.print"), () => printCards(desk, made)));
  };
  const items = list([]);
  const more = hint(t("desk.moreInvites", { n: LISTED_MAX }));
  const filter = () => {
    const found = valid.filter((i) => searchForm(inviteName(i)).includes(searchForm(search.value)));
    items.replaceChildren(...found.slice(0, LISTED_MAX).map((i) => item(inviteName(i), [], linkButton(desk, i), revokeButton(desk, i))));
    more.hidden = found.length <= LISTED_MAX;
  };
  const search = h("input", { type: "search", input: filter });
  filter();
  return [
    guestListForm(desk),
    h("form", { class: "desk-inline" }, field(t("desk.inviteCount"), count), desk.submit(t("desk.create"), create)),
    ...(needsInvites(desk) ? networkChoice(desk) : []), // such a board has no link for all guests
    unused.length > 0 ? desk.button(t("desk.printUnused", { n: unused.length }), () => printCards(desk, unused)) : "",
    valid.length > 0 ? field(t("desk.search"), search) : "",
    items,
    more,
  ];
}

function roomCode(desk: Desk, { code }: Room): Child[] {
  const remove = code && desk.confirmButton(t("desk.remove"), t("desk.roomOffTitle"), t("desk.roomOff"), "room", { on: false });
  return [
    h("p", { class: "desk-code" }, code),
    invitesWarning(desk) || hint(code ? t("desk.roomOn") : t("desk.roomOff")),
    row(remove, desk.confirmButton(t("desk.newCode"), t("desk.newCodeTitle"), t("desk.newCodeEffect"), "room", { on: true })),
  ];
}
