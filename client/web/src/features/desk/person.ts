// Renaming, erasing and signing out one player. The list of players leads here, and so does every place that shows a painter.

import { h, t, userWords } from "../../app.js";
import { isAnonymous, isErased } from "../../page/base/names.ts";
import type { Desk } from "./desk.ts";
import { field, hint, question, row } from "./widgets.ts";

interface Changed {
  readonly user: string;
  readonly display_name?: string;
  readonly name_stays?: boolean;
}

export const isMe = (desk: Desk, user = "") => user.toLowerCase() === desk.page.session.user.toLowerCase();

/** The server checks a name's length. maxlength counts UTF-16 units, so it would cut some valid names. */
export const nameInput = () => h("input", { required: true, autocomplete: "off", autocapitalize: "off", spellcheck: "false" });

/**
 * Asks for a player's new name. name is their whole current one. extra goes below the field.
 * onDone gets the new name, and returns a button for the notice.
 */
export function confirmRename(
  desk: Desk, name: string, extra: Node | "" = "", onDone?: (user: string) => Promise<HTMLElement>,
): void {
  const input = nameInput();
  const run = async () => {
    const now = await desk.server.send<Changed>("POST", "people/rename", { user: name, name: input.value.trim() });
    const button = await onDone?.(now.user);
    desk.showNotice("good", t("desk.renamed", { user: now.display_name ?? now.user }), button ?? "");
  };
  desk.openStep({
    title: question(t("desk.renameTitle", { user: name })),
    body: [field(t("desk.newName"), input), hint(t("desk.renameEffect")), extra],
    action: { label: t("desk.rename"), run },
  });
}

export function confirmErase(desk: Desk, name: string): void {
  const run = async () => {
    const now = await desk.server.send<Changed>("POST", "people/erase", { user: name });
    desk.showNotice("good", t(now.name_stays ? "desk.erasedHidden" : "desk.erased", { user: userWords(now.user) }));
  };
  desk.openStep({
    title: question(t("desk.eraseTitle", { user: userWords(name) })),
    body: [
      h("p", {}, t("desk.eraseEffect")),
      isAnonymous(name) ? "" : h("p", {}, t("desk.eraseGroups")),
      desk.settings.sign_in === "accounts" ? h("p", {}, t("desk.eraseAccount")) : "",
    ],
    action: { label: t("desk.erase"), variant: "danger", run },
  });
}

/** A button that signs a player out, also one without a link. name is their whole name. */
export function signOutButton(desk: Desk, name: string): HTMLElement {
  const title = t("desk.signOutTitle", { user: userWords(name) });
  return desk.confirmButton(t("desk.signOut"), title, t("desk.signOutEffect"), "invites/revoke", { invites: [name] });
}

/** Opens what the staff can do about a painter's name. Names without an owner are not in the list of players, so this is their only way. */
export function openName(desk: Desk, user: string, name = user): void {
  const mayErase = desk.isHost && !isErased(user) && !isMe(desk, user);
  const erase = desk.button(`${t("desk.erase")}…`, () => confirmErase(desk, name));
  const forHosts = mayErase ? row(signOutButton(desk, name), erase) : "";
  if (!isAnonymous(user) && !isErased(user)) confirmRename(desk, name, forHosts);
  else desk.openStep({ title: userWords(user), body: [h("p", {}, t("desk.nameless")), forHosts] });
}

export const nameButton = (desk: Desk, user: string) => desk.button(`${t("desk.rename")}…`, () => openName(desk, user));
