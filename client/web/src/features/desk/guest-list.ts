// Turns a pasted list of names, such as a class, into cards to print. The host checks the names first.

import { h, Refused, t } from "../../app.js";
import type { Invite, ListedGuest } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { localWarning, printCards, shareable } from "./links.ts";
import { field, hint, item, list, tickItem } from "./widgets.ts";

/** The form into which the host pastes the list. */
export function guestListForm(desk: Desk): HTMLElement {
  const text = h("textarea", { rows: 3, required: true, autocomplete: "off", spellcheck: "false" });
  return h("form", { class: "desk-stack desk-list-form" },
    field(t("desk.guestList"), text),
    hint(t("desk.guestList.hint")),
    desk.submit(`${t("desk.guestList.make")}…`, async () => review(desk, await parse(desk, text.value))),
  );
}

function parse(desk: Desk, text: string): Promise<ListedGuest[]> {
  const writes = false;
  return desk.server.send<ListedGuest[]>("POST", "invites/parse", { text }, writes);
}

function review(desk: Desk, guests: readonly ListedGuest[]): void {
  const unticked = new Set<string>();
  const guestItem = ({ listed, name, invited }: ListedGuest) => {
    if (invited) return item(name, [t("desk.guestList.invited", { name: listed })]);
    const lines = name === listed ? [] : [hint(t("desk.guestList.numbered", { name: listed }))];
    return tickItem(name, lines, true, (on) => (on ? unticked.delete(name) : unticked.add(name)));
  };
  const run = async () => {
    const names = guests.filter(({ name, invited }) => !invited && !unticked.has(name)).map(({ name }) => name);
    if (names.length === 0) throw new Refused(t("desk.guestList.nobody"), "");
    offerCards(desk, await desk.server.send<Invite[]>("POST", "invites", { names }));
  };
  desk.openStep({
    title: t("desk.guestList.check", { count: String(guests.length) }),
    body: [hint(t("desk.guestList.checkHint")), list(guests.map(guestItem))],
    action: { label: t("desk.guestList.make"), run },
  });
}

function offerCards(desk: Desk, invites: readonly Invite[]): void {
  const print = desk.button(t("desk.print"), () => printCards(desk, invites), "main");
  desk.openStep({
    title: t("desk.did.invite", { target: invites.length }),
    body: [h("p", {}, t("desk.guestList.cards")), localWarning(shareable(desk)), print],
    closeLabel: t("desk.finished"),
  });
}
