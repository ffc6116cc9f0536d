// Loads features/offers right after a tile, when the player has to wait anyway. It keeps what that needs from before.

import { isStaff } from "./base/dom.ts";
import { usesTouch } from "./board/input.ts";
import { loadFeature, type InstallPrompt, type Occasion } from "./features.ts";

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

  /** Call this after each of the player's tiles. */
  placed(tile: Pick<Occasion, "cooldownMs" | "turn" | "chooseName">): void {
    const occasion = {
      ...tile, tiles: ++this.#tiles, touch: usesTouch(), install: this.#install, notify: this.#enableNotifications,
    };
    if (!document.hidden && !isStaff()) loadFeature("offers").then((f) => f.makeOffer(occasion), () => {});
  }
}
