// The guests' cards: making, listing, printing and replacing them. A card is an invite on paper.

import { h, numberText, spoken, t } from "../../app.js";
import { isAnonymous, isErased } from "../../page/base/names.ts";
import { searchForm } from "../../page/base/typed.ts";
import type { Invite } from "../../protocol/api.gen.ts";
import { addressText } from "../stream/invitation.ts";
import type { Desk } from "./desk.ts";
import { guestListForm } from "./guest-list.ts";
import { needsInvites } from "./joining.ts";
import {
  inviteName, localWarning, networkChoice, printCards, revokeButton, shareable, showPersonalLink,
} from "./links.ts";
import { field, hint, item, keyed, list, numberInput, question, row, stack, type Child } from "./widgets.ts";

/** The server creates at most this many invites at once. */
const INVITES_MAX = 250;
/** A longer list of cards gets a search field. */
const UNSEARCHED_MAX = 8;
/** A longer list is cut off; the search field finds the rest. */
const LISTED_MAX = 50;

/** Loads the invites, and shows everything about cards. */
export function cardsView(desk: Desk): Child[] {
  return [desk.load<Invite[]>("invites?claims=false", (invites) => overview(desk, cardsAmong(invites)))];
}

const isValid = ({ state }: Invite) => state === "open" || state === "used";

/**
 * Returns each guest's newest invite, valid or not, sorted by name. Valid invites without a name come last.
 * The server lists the oldest first.
 */
function cardsAmong(invites: readonly Invite[]): Invite[] {
  const { compare } = new Intl.Collator(spoken(), { numeric: true });
  const newest = new Map(invites.map((invite) => [invite.name ? inviteName(invite) : invite.id, invite]));
  const isListed = (card: Invite) => (card.name ? !isErased(card.name) && !isAnonymous(card.name) : isValid(card));
  const cards = [...newest.values()].filter((card) => !card.role && isListed(card));
  return cards.sort((a, b) => Number(!a.name) - Number(!b.name) || compare(inviteName(a), inviteName(b)));
}

function overview(desk: Desk, cards: readonly Invite[]): Child[] {
  const blankButton = desk.button(`${t("desk.cards.blank")}…`, () => askForBlankCards(desk), "small");
  if (cards.length === 0) return [guestListForm(desk), blankButton];
  const used = cards.filter(({ state }) => state === "used").length;
  const count = t("desk.cards.count", { all: numberText(cards.filter(isValid).length), used: numberText(used) });
  return [
    h("strong", { class: "desk-card-count" }, count),
    printButtons(desk, cards),
    ...todaysAddress(desk),
    namesToAdd(desk),
    ...cardList(desk, cards),
    blankButton,
  ];
}

function printButtons(desk: Desk, cards: readonly Invite[]): HTMLElement {
  const all = cards.filter(({ link }) => link);
  const unused = all.filter(({ state }) => state === "open");
  const printAll = desk.button(t("desk.cards.printAll", { n: all.length }), () => printCards(desk, all), "main");
  const printUnused = desk.button(t("desk.printUnused", { n: unused.length }), () => printCards(desk, unused));
  return row(all.length > 0 ? printAll : "", unused.length > 0 && unused.length < all.length ? printUnused : "");
}

/** Says where guests type their code. It may differ from the address on their cards. */
function todaysAddress(desk: Desk): Child[] {
  const sentence = () => hint(t("desk.cards.today"), " ", h("strong", {}, addressText(shareable(desk))));
  const address = keyed(stack(), () => shareable(desk), () => [localWarning(shareable(desk)) || sentence()]);
  address.update();
  // On other boards, the link for all guests has this choice.
  return [address.element, ...(needsInvites(desk) ? networkChoice(desk, address.update) : [])];
}

/** A button that gives way to the form for pasting names. */
function namesToAdd(desk: Desk): HTMLElement {
  if (desk.pastedGuests !== "") return guestListForm(desk);
  const holder = stack(desk.button(t("desk.cards.add"), () => {
    holder.replaceChildren(guestListForm(desk));
    holder.querySelector("textarea")?.focus();
  }));
  return holder;
}

function cardList(desk: Desk, cards: readonly Invite[]): Child[] {
  const items = list([]);
  items.classList.add("desk-card-list");
  const remark = hint();
  const filter = () => {
    const found = cards.filter((card) => searchForm(inviteName(card)).includes(searchForm(search.value)));
    items.replaceChildren(...found.slice(0, LISTED_MAX).map((card) => cardItem(desk, card)));
    remark.textContent = found.length === 0 ? t("desk.cards.notFound") : t("desk.moreInvites", { n: LISTED_MAX });
    remark.hidden = found.length > 0 && found.length <= LISTED_MAX;
  };
  const search = h("input", { type: "search", input: filter });
  filter();
  return [cards.length > UNSEARCHED_MAX ? field(t("desk.search"), search) : "", items, remark];
}

function cardItem(desk: Desk, card: Invite): HTMLElement {
  if (!isValid(card)) {
    const ending = t(card.state === "expired" ? "desk.cards.expired" : "desk.cards.revoked");
    return item(inviteName(card), [ending], renewButton(desk, card));
  }
  const state = t(card.state === "used" ? "desk.cards.used" : "desk.cards.unused");
  const show = desk.button(t("desk.cards.show"), () => showPersonalLink(desk, card, revokeButton(desk, card)));
  const replace = desk.button(`${t("desk.cards.replace")}…`, () => confirmReplace(desk, card));
  if (!card.link) return item(inviteName(card), [t("desk.cards.hidden")], replace);
  return item(inviteName(card), [state], row(show, card.name ? replace : revokeButton(desk, card)));
}

/** The buttons for a guest's card, for places that do not list cards. */
export function cardButtons(desk: Desk, card: Invite): Child[] {
  if (!isValid(card)) return [renewButton(desk, card)];
  return [
    card.link ? desk.button(t("desk.cards.showCard"), () => showPersonalLink(desk, card)) : "",
    desk.button(`${t("desk.cards.replaceCard")}…`, () => confirmReplace(desk, card)),
    revokeButton(desk, card),
  ];
}

/** It does not ask first, because the old card has already ended. */
function renewButton(desk: Desk, ended: Invite): HTMLElement {
  const renew = () => printNewCard(desk, inviteName(ended)).finally(() => desk.changed());
  return desk.button(t("desk.cards.renew"), renew);
}

/** Ends a guest's card, and prints their new one. */
async function printNewCard(desk: Desk, user: string): Promise<void> {
  const card = await desk.server.send<Invite>("POST", "people/link", { user });
  showPersonalLink(desk, card); // first, so that another try after a failed print does not replace the card again
  await printCards(desk, [card]);
}

function confirmReplace(desk: Desk, lost: Invite): void {
  const user = inviteName(lost);
  const run = () => printNewCard(desk, user);
  desk.openStep({
    title: question(t("desk.cards.replaceTitle", { user })),
    body: [h("p", {}, t("desk.cards.replaceEffect", { user }))],
    action: { label: t("desk.cards.replaceAndPrint"), run },
  });
}

function askForBlankCards(desk: Desk): void {
  const count = numberInput(1, 1, INVITES_MAX);
  const run = async () => {
    const made = await desk.server.send<Invite[]>("POST", "invites", { count: count.valueAsNumber });
    if (made.length === 1) return showPersonalLink(desk, made[0]!);
    const print = desk.button(t("desk.print"), () => printCards(desk, made));
    desk.showNotice("good", t("desk.did.invite", { target: made.length }), print);
  };
  desk.openStep({
    title: t("desk.cards.blank"),
    body: [h("p", {}, t("desk.cards.blankEffect")), field(t("desk.inviteCount"), count)],
    action: { label: t("desk.create"), run },
  });
}
