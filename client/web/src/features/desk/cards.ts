// The guests' cards: making, listing and printing them.

import { h, t } from "../../app.js";
import { searchForm } from "../../page/base/typed.ts";
import type { Invite } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { guestListForm } from "./guest-list.ts";
import { needsInvites } from "./joining.ts";
import { inviteName, linkButton, networkChoice, printCards, revokeButton, showPersonalLink } from "./links.ts";
import { field, hint, item, list, numberInput, type Child } from "./widgets.ts";

/** The server creates at most this many invites at once. */
const INVITES_MAX = 250;
/** Longer lists of invites are cut off; the search field finds the rest. */
const LISTED_MAX = 50;

/** Loads the invites, and shows everything about cards. */
export function cardsView(desk: Desk): Child[] {
  return [desk.load<Invite[]>("invites?claims=false", (all) => invites(desk, all))];
}

function invites(desk: Desk, all: Invite[]): Child[] {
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
