// Shows the event's title and logo, and its rules before the player's first tile. The feature "about" has the dialog.

import { url } from "../engine/http.ts";
import { wordText } from "../protocol/hash.ts";
import type { Settings } from "../protocol/settings.ts";
import { element, setText, translate } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import { loadFeature, type PageParts } from "./features.ts";

/** Where the browser keeps the epoch of the board whose rules the player has seen. */
const KEY = "placed.rules";
/** If the rules take longer than this to load, the tile is placed without them, and they come before the next one. */
const LOAD_MS_MAX = 5000;

export class EventInfo {
  readonly #page: PageParts;
  readonly #title = element("event-title", HTMLElement);
  readonly #logo = element("event-logo", HTMLImageElement);
  readonly #button = element("about-open", HTMLButtonElement);
  #logoId = "";
  #seen = loadObject(KEY, { epoch: "" }).epoch;
  #asking = false;

  constructor(page: PageParts) {
    this.#page = page;
    this.#logo.addEventListener("load", () => (this.#logo.hidden = false));
    this.#button.addEventListener("click", () => {
      this.#show(false).catch(() => page.ui.toast(t("error.unreachable")));
    });
    page.placing.mayPlace = () => this.#showRulesOnce();
  }

  setSettings({ title, rulesId, linksId, logoId }: Settings): void {
    setText(this.#title, (this.#page.ui.title = title || "placed"));
    this.#title.parentElement!.classList.toggle("titled", title !== "");
    this.#button.hidden = rulesId + linksId === "";
    const key = linksId === "" ? "menu.rules" : rulesId === "" ? "menu.links" : "menu.about";
    this.#button.querySelector("span")!.dataset["t"] = key;
    translate(this.#button);
    if (logoId === this.#logoId) return;
    this.#logoId = logoId;
    this.#logo.hidden = true;
    if (logoId !== "") this.#logo.src = url(`attachments/logo/${logoId}`).href;
    else this.#logo.removeAttribute("src");
    const icon = element("icon", HTMLLinkElement);
    icon.removeAttribute("type");
    icon.href = logoId === "" ? new URL("icon.svg", import.meta.url).href : url(`attachments/icon/${logoId}`).href;
  }

  get #epoch(): string {
    const { epoch } = this.#page.session;
    return epoch === null ? "" : wordText(epoch);
  }

  /** Resolves to false if the player closes the rules instead of accepting them, or if they are being shown already. */
  async #showRulesOnce(): Promise<boolean> {
    if (!this.#page.session.settings?.rulesId || this.#seen === this.#epoch) return true;
    if (this.#asking) return false;
    this.#asking = true;
    const accepted = await this.#show(true).catch(() => true);
    this.#asking = false;
    return accepted;
  }

  async #show(beforeTile: boolean): Promise<boolean> {
    const settings = this.#page.session.settings!;
    const loaded = loadFeature("about").then((f) => f.prepareAbout(settings));
    const open = await Promise.race([loaded, new Promise<never>((_, reject) => setTimeout(reject, LOAD_MS_MAX))]);
    if (settings.rulesId !== "") saveObject(KEY, { epoch: (this.#seen = this.#epoch) });
    return open(beforeTile);
  }
}
