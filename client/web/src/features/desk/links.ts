// Showing links to pass on: as text, as a QR code, and as cards to print.

import { h, t, userWords } from "../../app.js";
import { loadObject, saveObject } from "../../page/base/prefs.ts";
import type { Invite } from "../../protocol/api.gen.ts";
import { loadLogo } from "../about/attachments.ts";
import { qrCode } from "../share/qr.ts";
import { addressText, isLocal, projectorLink } from "../stream/invitation.ts";
import type { Desk } from "./desk.ts";
import { projectorNamesForm } from "./projector.ts";
import { messageOf, retryOn } from "./server.ts";
import { check, field, hint, select, stack, warning, type Child } from "./widgets.ts";

/** Where the browser keeps the address that the host has chosen for links. */
const ADDRESS_KEY = "placed.desk.address";

let chosenUrl = loadObject(ADDRESS_KEY, { url: "" }).url;

/** If the browser blocks its storage, the choice lasts until the page closes. */
function chooseUrl(address: string): void {
  chosenUrl = address;
  saveObject(ADDRESS_KEY, { url: address });
}

const portOf = ({ port, protocol }: URL) => port || (protocol === "https:" ? "443" : "80");

/**
 * Returns a link as other devices can open it. The host's choice counts while the machine has that address. Otherwise the address of this
 * page is known to work, unless it is a local one.
 */
export function shareable(desk: Desk, link = ""): string {
  const here = location.origin + location.pathname;
  const chosen = desk.server.summary.addresses?.find((a) => a.url === chosenUrl);
  const address = new URL(chosen?.url ?? ((isLocal(here) && desk.server.summary.url) || here));
  address.hash = new URL(link, here).hash;
  return address.href;
}

const drawCode = (link: string) => retryOn("rate", () => qrCode(link, t("desk.qr"), "desk-qr"));

/** Warns if other devices cannot open a link. */
export function localWarning(link: string): Child {
  return isLocal(link) ? warning(t("desk.localOnly"), h("code", {}, `--listen :${portOf(new URL(link))}`)) : "";
}

/** Shows a link with a button that copies it, and a warning if other devices cannot open it. */
function linkField(desk: Desk, label: string, link: string): Child[] {
  const text = h("input", { readonly: true, value: link });
  const copy = () => {
    text.select();
    // navigator.clipboard does not exist on plain HTTP, which is usual on a Wi-Fi.
    if (document.execCommand("copy")) desk.showNotice("good", t("desk.copied"));
  };
  return [
    localWarning(link),
    h("div", { class: "desk-inline desk-link" }, field(label, text), desk.button(t("desk.copy"), copy)),
  ];
}

/** Shows a link, and its QR code if a phone could open it. */
function linkView(desk: Desk, link: string): Child[] {
  const code = stack();
  if (!isLocal(link)) drawCode(link).then((image) => code.append(image), (err) => code.append(hint(messageOf(err))));
  return [...linkField(desk, t("desk.link"), link), code];
}

/** Shows the projector's links. The one for this computer keeps the page's address, where the host is signed in. */
export function projectorView(desk: Desk, code: string, pass: string): Child[] {
  const view = stack();
  const draw = () => {
    const join = shareable(desk);
    const shownCode = showsCode.checked ? code : "";
    const href = projectorLink(location.origin + location.pathname, join, shownCode);
    view.replaceChildren(
      h("a", { id: "desk-projector", class: "desk-button main", href, target: "_blank" }, t("desk.projectorOpen")),
      ...linkField(desk, t("desk.projectorLink"), projectorLink(join, join, shownCode, pass)),
      pass && hint(t("desk.projectorSecret")));
  };
  const showsCode = h("input", { type: "checkbox", change: draw });
  draw();
  return [hint(t("desk.projectorHint")), code && check(showsCode, t("desk.projectorCode")), view, projectorNamesForm(desk)];
}

/** Shows the link for all guests, and follows the host's choice of a network. */
export function guestLinkView(desk: Desk, link?: string): Child[] {
  const view = stack();
  const draw = () => view.replaceChildren(...linkView(desk, shareable(desk, link)));
  draw();
  return [view, ...networkChoice(desk, draw)];
}

/** On a machine with several addresses, lets the host choose the one that all links use. */
export function networkChoice(desk: Desk, onChange = () => {}): Child[] {
  const addresses = desk.server.summary.addresses ?? [];
  if (addresses.length < 2) return [];
  const current = addresses.find((a) => new URL(a.url).host === new URL(shareable(desk)).host);
  const network = select(addresses.map((a) => [a.url, `${new URL(a.url).hostname} (${a.adapter})`]), current?.url);
  network.addEventListener("change", () => {
    chooseUrl(network.value);
    onChange();
  });
  return [field(t("desk.network"), network), hint(t("desk.networkHint"))];
}

const wholeName = (invite: Invite) => userWords(invite.display_name ?? invite.name ?? "");
export const inviteName = (invite: Invite) => wholeName(invite) || t("desk.unused", { id: invite.id.slice(0, 4) });

export function linkButton(desk: Desk, invite: Invite): Child {
  return invite.link ? desk.button(t("desk.showLink"), () => showPersonalLink(desk, invite)) : "";
}

/** Ends a card or a link. Only somebody with a name can get a new one. */
export function revokeButton(desk: Desk, invite: Invite): HTMLElement {
  const user = inviteName(invite);
  const [label, title, effect] = invite.name
    ? [t("desk.signOut"), t("desk.signOutTitle", { user }), t("desk.signOutLinkEffect", { user })]
    : [t("desk.revoke"), t("desk.revokeTitle", { user }), t("desk.revokeEffect", { user })];
  return desk.confirmButton(label, title, effect, "invites/revoke", { invites: [invite.id] });
}

/** Shows somebody's link. If it has a card, it also shows the code, and offers to print. extra goes below. */
export function showPersonalLink(desk: Desk, invite: Invite, extra: Child = ""): void {
  const link = linkView(desk, shareable(desk, invite.link));
  const { code } = invite;
  const body = code === undefined ? [hint(t("desk.personal")), ...link] : [
    h("p", { class: "desk-code" }, code),
    hint(t("desk.cards.secret")),
    desk.button(t("desk.cards.print"), () => printCards(desk, [invite]), "main"),
    ...link,
  ];
  desk.openStep({ title: inviteName(invite), body: [...body, extra], closeLabel: t("desk.finished") });
}

/** Tells a guest on paper how to get in without a camera, or after the board has got another address. */
function typingAdvice(link: string, code: string | undefined): Child[] {
  if (code === undefined) return [h("small", {}, link)]; // an invite with a role has no code
  return [
    h("p", {}, t("desk.cards.open"), h("strong", {}, addressText(link))),
    h("p", {}, t("desk.cards.type"), h("code", {}, code)),
    h("small", {}, t("desk.cards.moved")),
  ];
}

/** Opens the browser's print dialog with one card for each invite. */
export async function printCards(desk: Desk, invites: readonly Invite[]): Promise<void> {
  const cards = h("div", { id: "desk-cards" });
  const { title = "" } = desk.settings;
  const logo = await loadLogo(desk.settings.logo_id);
  for (const invite of invites) {
    const heading = [logo ? logo.cloneNode() : "", title && h("p", {}, title), h("h2", {}, inviteName(invite))];
    const link = shareable(desk, invite.link);
    const scan = [h("p", {}, t("desk.scan")), await drawCode(link)];
    cards.append(h("div", {}, ...heading, ...scan, ...typingAdvice(link, invite.code)));
  }
  // The cards stay in the page, because phones print long after print() has returned.
  document.getElementById("desk-cards")?.remove();
  document.body.append(cards);
  window.print();
}
