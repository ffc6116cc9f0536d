// Who can see the board and paint. The server decides that (board/access.go), and the desk puts it into words.

import { h, t } from "../../app.js";
import type { Access, PeoplePage } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { inviteName } from "./links.ts";
import { pages, type Page } from "./lists.ts";
import { signOutButton } from "./person.ts";
import { hint, item, type Child } from "./widgets.ts";

/** Says in one sentence who can see the board, and who can paint. */
export function accessSentence(access: Access): Child {
  if (access.players === "anybody") return h("p", {}, t("desk.access.publicAnybody"));
  if (access.players === "room_code" && access.private) return h("p", {}, t("desk.access.privateByCode"));
  const players = t(`desk.audience.${access.players}`);
  return h("p", {}, t(access.private ? "desk.access.private" : "desk.access.public", { players }));
}

/** Lists the players who stay although they are not on the guest list, if any. A button signs each one out. */
export function uninvitedPlayers(desk: Desk): Child[] {
  const players = desk.server.summary.access?.players;
  if (players !== "invited_and_named" && players !== "invited_and_visitors") return [];
  const read = ({ people, next = "" }: PeoplePage, cursor: string): Page => {
    listing.hidden = people.length === 0 && next === "" && cursor === "";
    return {
      rows: people.map(inviteName).map((name) => item(name, [], signOutButton(desk, name))),
      next,
      none: t(next ? "desk.noPlayersYet" : "desk.noMoreMatches"),
      above: cursor === "" ? [h("strong", {}, t("desk.uninvited"))] : [],
    };
  };
  const listing = pages(desk, (page) => `people?${new URLSearchParams({ invited: "false", page })}`, read);
  return [listing, losesNames(desk) ? hint(t("desk.uninvited.incomplete")) : ""];
}

/** Whether players only use their names without owning them, so that the board has no list of those names. */
export const losesNames = ({ settings }: Desk): boolean => settings.sign_in !== "accounts" && !settings.keep_names;
