// The banner above the board that offers a group, or warns that its work is being painted over.

import { h, t } from "../../app.js";
import { addBanner } from "../../page/base/banner.ts";

interface GroupBanner {
  readonly id: string;
  readonly text: Node;
  readonly label: string; // of the button that accepts
  readonly shownMs?: number; // without it, the banner stays until it is answered
  readonly accept: () => void;
  readonly decline?: () => void;
}

/** Shows a banner with one button, in place of any other with this ID. Both buttons remove it. */
export function showBanner({ id, text, label, shownMs, accept, decline = () => {} }: GroupBanner): HTMLElement {
  const closeAnd = (then: () => void) => () => {
    if (banner.contains(document.activeElement)) document.getElementById("board")!.focus();
    banner.remove();
    then();
  };
  const banner: HTMLElement = h("div", { id, class: "banner group-banner", role: "status" },
    text,
    h("button", { type: "button", id: `${id}-accept`, class: "primary", click: closeAnd(accept) }, label),
    h("button", { type: "button", id: `${id}-close`, class: "close", "aria-label": t("tile.close"), click: closeAnd(decline) }, "×"));
  addBanner(banner, shownMs);
  return banner;
}
