// Offers a name, notifications and installing the page in a banner, once each.

import { addTexts, h, translate } from "../../app.js";
import { addBanner } from "../../page/base/banner.ts";
import type { Occasion } from "../../page/features.ts";
import texts from "./texts.json";

addTexts(texts);

/** A banner that the player ignores goes away after this long. */
const SHOWN_MS = 30_000;
/** Nobody leaves the page during a shorter cooldown. */
const NOTIFY_COOLDOWN_MS_MIN = 60_000;
/** An anonymous player's tiles, in all visits, after which a name is worth having. */
const NAME_TILES_MIN = 3;
/** Tiles in one visit that show that the player is staying. */
const INSTALL_TILES_MIN = 3;

/** "homeScreen" explains installing on iOS, where a page cannot ask for it. */
type Offer = "name" | "notify" | "install" | "homeScreen";

/** Shows the first offer that suits the occasion, and that this browser has not seen. */
export function makeOffer({ cooldownMs, turn, tiles, touch, chooseName, install, notify }: Occasion): void {
  if (chooseName !== null && turn >= NAME_TILES_MIN && offerOnce("name", chooseName)) return;
  if (window.top !== window || !isSecureContext) return;
  // Phones and tablets suspend a hidden page within a minute, so it could not send the notification.
  const mayNotify = !touch && cooldownMs >= NOTIFY_COOLDOWN_MS_MIN && window.Notification?.permission === "default";
  if (mayNotify && offerOnce("notify", notify)) return;
  if (tiles < INSTALL_TILES_MIN) return;
  const isBrowserOnIOS = "standalone" in navigator && !navigator.standalone && navigator.maxTouchPoints > 0;
  if (install !== null) offerOnce("install", () => void install.prompt());
  else if (isBrowserOnIOS) offerOnce("homeScreen", null);
}

/** Returns false if this browser has seen the offer, or could not remember it. */
function offerOnce(offer: Offer, accept: (() => void) | null): boolean {
  const key = `placed.offered.${offer}`;
  try {
    if (localStorage.getItem(key) !== null) return false;
    localStorage.setItem(key, "1");
  } catch {
    return false;
  }
  showOffer(offer, accept);
  return true;
}

function showOffer(offer: Offer, accept: (() => void) | null): void {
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
