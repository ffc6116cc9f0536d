// Builds and parses the projector's link. The desk bundles this file. It uses no DOM.
// The host's choices are in the fragment, which no server or cache sees: #pass=PASS&join=ADDRESS&code=ROOM-CODE.ROOM-ID.

const LOCAL_HOST = /^((.+\.)?localhost\.?|127\.[\d.]+|0\.0\.0\.0|\[::1?\])$/;
export const isLocal = (address: string) => LOCAL_HOST.test(new URL(address).hostname);
export const hasName = (address: string) => !isLocal(address) && !/^([\d.]+|\[.*\])$/.test(new URL(address).hostname);

function isWebAddress(text: string): boolean {
  try {
    return /^https?:$/.test(new URL(text).protocol);
  } catch {
    return false;
  }
}

/** Joins a room code and its public ID, by which a projector notices that the host has replaced the code. */
export const codeWithId = (code: string, roomId = "") => (code && roomId ? `${code}.${roomId}` : code);

/**
 * Returns the projector's link on the page at `base`. `join` is the address for guests, and `code` a room code to show,
 * or "". With `pass`, a browser that is not signed in may watch a private board.
 */
export function projectorLink(base: string, join: string, code: string, pass = ""): string {
  const given = { ...(pass !== "" && { pass }), ...(join !== base && { join }), ...(code !== "" && { code }) };
  const choices = new URLSearchParams(given).toString();
  return new URL(`?view=stream${choices && `#${choices}`}`, base).href;
}

/** Returns an address as people type it. Browsers add the scheme. */
export function addressText(address: string): string {
  const { host, pathname } = new URL(address);
  return host + pathname.replace(/\/$/, "");
}

/**
 * Returns the page's address for guests, or "" if only this machine can reach it, and the room code to show, or "".
 * `href` is the projector's link. `current` has the node's addresses at the moment, if the node has told them.
 */
export function invitationOf(href: string, current?: readonly string[]): { address: string; code: string } {
  const choices = new URLSearchParams(new URL(href).hash.slice(1));
  const join = choices.get("join") ?? "";
  const [code = ""] = (choices.get("code") ?? "").split(".");
  // A link must not make a public board advertise another site.
  const mayJoin = !hasName(href) && isWebAddress(join);
  // The machine may have changed its network since the host chose that address.
  const isCurrent = (address: string) => current?.some((now) => addressText(now) === addressText(address)) ?? true;
  const chosen = mayJoin && isCurrent(join) ? [join] : [];
  const found = [...chosen, href, ...(current ?? [])].find((address) => !isLocal(address));
  const address = found === undefined ? "" : new URL(found).origin + new URL(found).pathname.replace(/\/?$/, "/");
  return { address, code: /^[A-Z\d]{4}-[A-Z\d]{4}$/.test(code) ? code : "" };
}

/** Reports whether the room code in the projector's link has been replaced. Without both IDs, it assumes not. */
export function hasOldCode(href: string, roomId: string | undefined): boolean {
  const linkedId = new URLSearchParams(new URL(href).hash.slice(1)).get("code")?.split(".")[1];
  return linkedId !== undefined && roomId !== undefined && linkedId !== roomId;
}
