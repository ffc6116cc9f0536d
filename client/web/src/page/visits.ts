// Notices when a player comes back, and loads features/my-tiles for the summary and for the menu.
// Reloads and spectators cause no request.

import { element } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import { loadFeature, type MyTilesCard, type MyTilesHost } from "./features.ts";

const KEY = "placed.visit";
/** A shorter absence gets no summary. */
const AWAY_MS_MIN = 10 * 60_000;
/** The summary waits this long, until the page's copy of the board has caught up. */
const SETTLE_MS = 1500;

/** The user who last placed a tile in this browser, and when they last saw the board. */
const lastVisit = () => loadObject(KEY, { user: "", atMs: 0 });

export class Visits {
  /** Null until it is first needed. */
  card: MyTilesCard | null = null;

  readonly #host: MyTilesHost;
  #user = "";
  #present = false; // the player sees the board

  /** closeOthers closes the cards that would hide this one. */
  constructor(host: MyTilesHost, closeOthers: () => void) {
    this.#host = host;
    window.addEventListener("pagehide", () => this.#leave());
    element("mine-open", HTMLButtonElement).addEventListener("click", async () => {
      await host.session.join();
      if (host.session.user === "") return host.ui.toast(t("refusal.signIn"));
      closeOthers();
      this.#load().then((card) => card.open(), () => host.ui.toast(t("error.unreachable")));
    });
  }

  /** Call this when the connection or the page's visibility has changed. */
  update(): void {
    const { user, state } = this.#host.session;
    if (user !== this.#user) {
      this.#leave();
      this.card?.close();
      this.#user = user;
    }
    if (document.hidden) return this.#leave();
    if (this.#present || state.kind !== "live" || user === "") return;
    this.#present = true;
    const last = lastVisit();
    if (last.user !== user) return;
    this.#record();
    if (Date.now() - last.atMs < AWAY_MS_MIN || "stream" in document.documentElement.dataset) return;
    setTimeout(() => this.#load().then((card) => card.welcome(), () => {}), SETTLE_MS);
  }

  /** The player has placed a tile, which outdates the card. */
  placed(): void {
    this.#record();
    this.card?.close();
  }

  /** The same player has another name. Call this before update. */
  renamed(former: string): void {
    this.#user = this.#host.session.user;
    const last = lastVisit();
    if (last.user === former) saveObject(KEY, { ...last, user: this.#user });
  }

  #leave(): void {
    if (this.#present && lastVisit().user === this.#user) this.#record();
    this.#present = false;
  }

  #record(): void {
    saveObject(KEY, { user: this.#user, atMs: Date.now() });
  }

  async #load(): Promise<MyTilesCard> {
    const { MyTiles } = await loadFeature("my-tiles");
    return (this.card ??= new MyTiles(this.#host));
  }
}
