// The section "Players": the people who own a name. A board may have millions, so the server searches and pages the list.

import { h, numberText, t, userWords } from "../../app.js";
import { isErased } from "../../page/base/names.ts";
import type { Invite, PeoplePage } from "../../protocol/api.gen.ts";
import { banText, confirmBan, liftButton, newestBans } from "./bans.ts";
import { cardButtons } from "./cards.ts";
import type { Desk } from "./desk.ts";
import { inviteName, linkButton, revokeButton, showPersonalLink } from "./links.ts";
import { pages, Search, type Page } from "./lists.ts";
import { confirmErase, confirmRename, isMe } from "./person.ts";
import { botSearchButton } from "./timing.ts";
import { item, question, section, type Child, type Part } from "./widgets.ts";

export function playersSection(desk: Desk): Part {
  // The server looks at a limited number of people, so a page may be empty.
  const read = ({ people, next = "" }: PeoplePage, cursor: string): Page => ({
    rows: people.map((person) => playerItem(desk, person)),
    next,
    none: t(next ? "desk.noPlayersYet" : cursor ? "desk.noMoreMatches" : "desk.noPlayers"),
  });
  const finder = new Search(t("desk.findPlayer"), (search) => pages(desk, (page) => `people?${new URLSearchParams({ search, page })}`, read));
  const state = () => {
    const firstPage = desk.latest<PeoplePage>("people");
    if (firstPage === undefined) return "";
    return t("desk.players.named", { count: numberText(firstPage.people.length) + (firstPage.next ? "+" : "") });
  };
  // The button comes first. While the list loads again, it gets the focus, and the panel scrolls to it.
  const build = () => [botSearchButton(desk), ...finder.run()];
  return section(t("desk.players"), state, build, () => [desk.revision, newestBans(desk) ?? []]);
}

function playerItem(desk: Desk, person: Invite): HTMLElement {
  const { name = "", role, state } = person;
  if (isErased(name)) return item(userWords(name), []);
  const whole = inviteName(person);
  const me = isMe(desk, name);
  const mayRename = me || !role || (role === "moderator" && desk.isHost); // the server refuses others of the same rank
  const mayEnd = desk.isHost && role !== "host";
  const ban = newestBans(desk)?.find(({ user }) => user === name);
  const lines = [
    role ? t(`desk.role.${role}`) : "",
    ban ? banText(ban.until_ms) : "",
    state === "revoked" || state === "expired" ? t("desk.linkEnded") : "",
  ];
  const banButton = ban ? liftButton(desk, name) : desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [name]));
  return item(whole, lines, desk.menu(whole, [
    mayRename ? desk.button(`${t("desk.rename")}…`, () => confirmRename(desk, whole)) : "",
    ...(mayEnd ? linkButtons(desk, person) : []),
    role || me ? "" : banButton,
    mayEnd ? desk.button(`${t("desk.erase")}…`, () => confirmErase(desk, whole)) : "",
  ]));
}

function linkButtons(desk: Desk, person: Invite): Child[] {
  if (desk.settings.sign_in === "jwt" || desk.settings.sign_in === "proxy") return [];
  const hasCard = person.sign_in === undefined && !person.role;
  if (hasCard) return cardButtons(desk, person);
  const user = inviteName(person);
  const label = t("desk.replaceLink");
  const run = async () => showPersonalLink(desk, await desk.server.send<Invite>("POST", "people/link", { user }));
  const title = question(t("desk.replaceLinkTitle", { user }));
  const ask = () => desk.openStep({ title, body: [h("p", {}, t("desk.replaceLinkEffect", { user }))], action: { label, run } });
  return [linkButton(desk, person), desk.button(`${label}…`, ask), person.state === "revoked" ? "" : revokeButton(desk, person)];
}
