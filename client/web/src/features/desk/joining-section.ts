// The row "Who may join": the host's choice, and what guests need for it: the link, the room code, or cards.

import { h, t } from "../../app.js";
import { uninvitedPlayers } from "./access.ts";
import { cardsView } from "./cards.ts";
import type { Desk } from "./desk.ts";
import { currentChoice, hostDecides, joiningChoice, needsInvites, type Room } from "./joining.ts";
import { guestLinkView } from "./links.ts";
import { newcomersSection } from "./newcomers.ts";
import { hint, section, shownIf, type Child, type Part } from "./widgets.ts";

/** Whether an identity provider or a proxy decides who may join. */
const isDecidedElsewhere = (desk: Desk) => !hostDecides(desk.settings.sign_in) && !needsInvites(desk);

/** Cards also work while others may join without one. They then have a row of their own inside this one. */
export function joiningSection(desk: Desk): Part {
  const cards = section(t("desk.joining.cards"), () => t("desk.joining.optional"), () => cardsView(desk), () => desk.revision);
  const inner = [
    shownIf(() => hostDecides(desk.settings.sign_in) && !needsInvites(desk), cards),
    shownIf(() => hostDecides(desk.settings.sign_in), newcomersSection(desk)),
  ];
  return section(t("desk.joining"), () => joiningState(desk), () => joiningView(desk), () => joiningKey(desk), inner);
}

function joiningState(desk: Desk): string {
  const room = desk.latest<Room>("room");
  if (isDecidedElsewhere(desk)) return t("desk.joining.elsewhere");
  if (room === undefined) return "";
  const choice = currentChoice(desk, room);
  return choice === "code" ? `${t("desk.room")} ${room.code}` : t(`desk.joining.${choice}`);
}

/** Returns everything that joiningView depends on. */
export function joiningKey(desk: Desk): unknown {
  const { access, url, addresses } = desk.server.summary;
  const { keep_names, private_by_host } = desk.settings;
  return [desk.revision, desk.latest("room"), needsInvites(desk), keep_names, private_by_host, access, url, addresses];
}

/** Shows the choice, and below it what the guests need. The set-up guide shows this too. */
export function joiningView(desk: Desk): Child[] {
  const room = desk.latest<Room>("room");
  if (room === undefined) return [hint(t("desk.loading"))];
  const current = currentChoice(desk, room);
  const choice = joiningChoice(desk, current);
  if (current === "list") return [...choice, ...uninvitedPlayers(desk), ...cardsView(desk)];
  const hasCode = current === "code" && !isDecidedElsewhere(desk);
  return [...choice, ...(hasCode ? roomCode(desk, room) : []), ...guestLinkView(desk, room.link)];
}

function roomCode(desk: Desk, { code }: Room): Child[] {
  const renew = desk.confirmButton(t("desk.newCode"), t("desk.newCodeTitle"), t("desk.newCodeEffect"), "room", { on: true });
  return [h("div", { class: "desk-room" }, h("p", { class: "desk-code" }, code), renew), hint(t("desk.roomOn"))];
}
