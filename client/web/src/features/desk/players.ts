// The section "Players": the people who own a name. A board may have millions, so the server searches and pages the list.

import { h, t, userWords } from "../../app.js";
import { isErased } from "../../page/base/names.ts";
import type { Invite, PeoplePage } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { inviteName, linkButton, revokeButton, showPersonalLink } from "./links.ts";
import { confirmErase, confirmRename, isMe } from "./person.ts";
import { field, item, list, question, row, section, stack, type Child, type Part } from "./widgets.ts";

/** The search starts after this pause in typing. */
const TYPING_PAUSE_MS = 300;

export function playersSection(desk: Desk): Part {
  const results = stack();
  // Each search replaces the element that the one before fills, so a late answer never shows.
  const find = () => results.replaceChildren(page(desk, search.value.trim(), ""));
  let timer = 0;
  const input = () => {
    clearTimeout(timer);
    timer = window.setTimeout(find, TYPING_PAUSE_MS);
  };
  const search = h("input", { type: "search", autocomplete: "off", autocapitalize: "off", spellcheck: "false", input });
  const build = () => {
    find();
    return [field(t("desk.findPlayer"), search), results];
  };
  return section(t("desk.players"), () => "", build, () => desk.revision);
}

/** One page of the list, with a button for the next. The server looks at a limited number of people, so a page may be empty. */
function page(desk: Desk, search: string, cursor: string): HTMLElement {
  const element = desk.load<PeoplePage>(`people?${new URLSearchParams({ search, page: cursor })}`, ({ people, next }) => {
    const found = people.length > 0;
    const note = found ? "" : h("p", { class: "desk-hint", role: "status" }, t(next ? "desk.noPlayersYet" : cursor ? "desk.noMorePlayers" : "desk.noPlayers"));
    const more: HTMLElement = desk.button(t(found ? "desk.more" : "desk.searchOn"), () => {
      const following = page(desk, search, next!);
      (found ? more : element).replaceWith(following);
      following.focus({ preventScroll: true }); // the button is gone
    });
    return [list(people.map((person) => playerItem(desk, person))), note, next ? more : ""];
  });
  element.tabIndex = -1;
  return element;
}

function playerItem(desk: Desk, person: Invite): HTMLElement {
  const { name = "", role, state } = person;
  if (isErased(name)) return item(userWords(name), []);
  const whole = inviteName(person);
  const me = isMe(desk, name);
  const mayRename = me || !role || (role === "moderator" && desk.isHost); // the server refuses others of the same rank
  const lines = [role ? t(`desk.role.${role}`) : "", state === "revoked" || state === "expired" ? t("desk.linkEnded") : ""];
  return item(whole, lines, row(
    mayRename ? desk.button(`${t("desk.rename")}…`, () => confirmRename(desk, whole)) : "",
    ...(desk.isHost && !me ? [...linkButtons(desk, person), desk.button(`${t("desk.erase")}…`, () => confirmErase(desk, whole))] : []),
  ));
}

function linkButtons(desk: Desk, person: Invite): Child[] {
  if (desk.settings.sign_in === "jwt" || desk.settings.sign_in === "proxy") return [];
  const user = inviteName(person);
  const label = t("desk.replaceLink");
  const run = async () => showPersonalLink(desk, await desk.server.send<Invite>("POST", "people/link", { user }));
  const ask = () => desk.openStep({ title: question(label), body: [h("p", {}, t("desk.replaceLinkEffect", { user }))], action: { label, run } });
  return [linkButton(desk, person), desk.button(`${label}…`, ask), person.state === "revoked" ? "" : revokeButton(desk, person)];
}
