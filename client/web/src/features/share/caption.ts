// The words below a shared picture or film. Uses no DOM.

import { isLocal } from "../stream/invitation.ts";

/** Returns the address of the page at `href` as people type it, or "" if only this machine can open it. */
export function boardAddress(href: string): string {
  const { host, pathname } = new URL(href);
  return isLocal(href) ? "" : host + pathname.replace(/\/$/, "");
}

/** Returns a caption of one or two lines: the event's title, and the board's address with a spot such as "(3, 4)". */
export function captionLines(title: string, href: string, spot = ""): string[] {
  const where = [boardAddress(href), spot].filter(Boolean).join(" · ");
  const lines = [title, where].filter(Boolean);
  return lines.length > 0 ? lines : ["placed"];
}
