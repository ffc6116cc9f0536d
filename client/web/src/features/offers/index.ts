// The banner that offers a name, notifications or installing the page. page/offers.ts decides when.

import { addTexts, h, translate } from "../../app.js";
import { addBanner } from "../../page/base/banner.ts";
import type { Offer } from "../../page/features.ts";
import texts from "./texts.json";

addTexts(texts);

/** A banner that the player ignores goes away after this long. */
const SHOWN_MS = 30_000;

/** "homeScreen" explains installing on iOS, where a page cannot ask for it. */
export function showOffer(offer: Offer, accept: (() => void) | null): void {
  const close = () => banner.remove();
  const click = () => {
    close();
    accept?.();
  };
  const banner: HTMLElement = h("div", { id: "offer", class: "banner", role: "status" },
    h("span", { "data-t": `offer.${offer}` }),
    h("button", { type: "button", id: "offer-accept", class: "primary", "data-t": "offer.yes", hidden: accept === null, click }),
    h("button", { type: "button", id: "offer-close", class: "close", "data-t-label": "offer.no", click: close }, "×"));
  translate(banner);
  addBanner(banner, SHOWN_MS);
}
