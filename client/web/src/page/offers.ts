// Offers a name, notifications and installing the page once each, right after a tile, when the player has to wait anyway.

import { isStaff } from "./base/dom.ts";
import { usesTouch } from "./board/input.ts";
import { loadFeature, type Offer } from "./features.ts";

/** Nobody leaves the page during a shorter cooldown. */
const NOTIFY_COOLDOWN_MS_MIN = 60_000;
/** An anonymous player's tiles, in all visits, after which a name is worth having. */
const NAME_TILES_MIN = 3;
/** Tiles in one visit that show that the player is staying. */
const INSTALL_TILES_MIN = 3;

interface InstallPrompt extends Event {
  prompt(): Promise<unknown>;
}

export class Offers {
  readonly #enableNotifications: () => void;
  #install: InstallPrompt | null = null;
  #tiles = 0;

  constructor(enableNotifications: () => void) {
    this.#enableNotifications = enableNotifications;
    window.addEventListener("beforeinstallprompt", (e) => {
      e.preventDefault(); // the browser's own banner would cover the palette
      this.#install = e as InstallPrompt;
    });
    window.addEventListener("appinstalled", () => (this.#install = null));
  }

  /** Call this after each of the player's tiles. turn counts their tiles from 1. chooseName is null unless a name would keep them. */
  placed(cooldownMs: number, turn: number, chooseName: (() => void) | null): void {
    this.#tiles++;
    if (document.hidden || isStaff()) return;
    if (chooseName !== null && turn >= NAME_TILES_MIN && offerOnce("name", chooseName)) return;
    if (window.top !== window || !isSecureContext) return;
    // Phones and tablets suspend a hidden page within a minute, so it could not send the notification.
    const mayNotify = !usesTouch() && cooldownMs >= NOTIFY_COOLDOWN_MS_MIN && window.Notification?.permission === "default";
    if (mayNotify && offerOnce("notify", this.#enableNotifications)) return;
    if (this.#tiles < INSTALL_TILES_MIN) return;
    if (this.#install !== null) offerOnce("install", () => void this.#install?.prompt());
    else if ("standalone" in navigator && !navigator.standalone && navigator.maxTouchPoints > 0) offerOnce("homeScreen", null);
  }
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
  loadFeature("offers").then(({ showOffer }) => showOffer(offer, accept), () => localStorage.removeItem(key));
  return true;
}
