// The menu dialog. It edits the preferences (prefs.ts) and reports the actions that the user picks.

import { url } from "../engine/http.ts";
import type { Point } from "../protocol/grid.ts";
import { closeOnBackdrop } from "./base/backdrop.ts";
import { COLOUR_MODES, type ColourMode } from "./base/colours.ts";
import { element, h } from "./base/dom.ts";
import { LANGUAGE_NAMES, LANGUAGES, t } from "./base/i18n.ts";
import { HOLD_AUTOMATIC, HOLD_CHOICES, type Prefs } from "./base/prefs.ts";
import { parseTile } from "./board/address.ts";

export interface MenuEvents {
  /** The board's size, for validating coordinates. */
  size(): { width: number; height: number } | null;
  goTo(tile: Point): void;
  share(): void;
  copyLink(): void;
  save(): void;
  template(): void;
  history(): void;
  /** Called after a preference has changed. */
  prefChanged(name: keyof Prefs): void;
}

const SWITCHES = {
  grid: "show-grid", heat: "show-heat", minimap: "show-minimap", symbols: "show-symbols", sound: "tell-sound", notify: "tell-notify",
} as const;

const archiveURL = () => url("../../archive/");

export class Menu {
  readonly #dialog = element("menu", HTMLDialogElement);
  readonly #modes = element("colour-mode", HTMLSelectElement);
  readonly #language = element("language", HTMLSelectElement);
  readonly #hold = element("hold", HTMLSelectElement);
  readonly #text = element("goto-text", HTMLInputElement);
  readonly #error = element("goto-error", HTMLElement);
  readonly #archive = element("archive-open", HTMLElement);
  readonly #prefs: Prefs;
  readonly #events: MenuEvents;

  constructor(prefs: Prefs, events: MenuEvents) {
    this.#prefs = prefs;
    this.#events = events;
    element("menu-open", HTMLButtonElement).addEventListener("click", () => this.open());
    element("menu-close", HTMLButtonElement).addEventListener("click", () => this.#dialog.close());
    closeOnBackdrop(this.#dialog);
    element("goto", HTMLFormElement).addEventListener("submit", (e) => {
      e.preventDefault();
      this.#go();
    });
    const addAction = (id: string, fn: () => void) =>
      element(id, HTMLButtonElement).addEventListener("click", () => {
        this.#dialog.close();
        fn();
      });
    addAction("share-open", () => events.share());
    addAction("copy-link", () => events.copyLink());
    addAction("save-png", () => events.save());
    addAction("template-open", () => events.template());
    addAction("templates-tab", () => events.template());
    addAction("history-open", () => events.history());
    addAction("archive-open", () => window.open(archiveURL())); // leaving the page would drop the queued tiles
    for (const [name, id] of Object.entries(SWITCHES) as [keyof typeof SWITCHES, string][]) {
      element(id, HTMLInputElement).addEventListener("change", (e) => {
        prefs[name] = (e.target as HTMLInputElement).checked;
        events.prefChanged(name);
      });
    }
    this.#modes.addEventListener("change", () => {
      prefs.colours = this.#modes.value as ColourMode;
      events.prefChanged("colours");
    });
    this.#hold.addEventListener("change", () => {
      prefs.holdS = Number(this.#hold.value);
      events.prefChanged("holdS");
    });
    this.#language.addEventListener("change", () => {
      prefs.language = this.#language.value;
      events.prefChanged("language");
    });
    this.relabel();
  }

  open(): void {
    const size = this.#events.size();
    this.#text.placeholder = size === null ? "" : `${size.width >> 1}, ${size.height >> 1}`;
    this.#error.textContent = "";
    this.show();
    if (!this.#dialog.open) this.#dialog.showModal();
    if (size !== null && this.#archive.hidden) void this.#offerArchive().catch(() => {});
  }

  /** Shows the button for earlier events, if there are any. */
  async #offerArchive(): Promise<void> {
    const list = await fetch(archiveURL(), { method: "HEAD" });
    if (Number(list.headers.get("Placed-Events")) > 0) this.#archive.hidden = false;
  }

  /** Updates the controls from the preferences. */
  show(): void {
    for (const [name, id] of Object.entries(SWITCHES) as [keyof typeof SWITCHES, string][]) element(id, HTMLInputElement).checked = this.#prefs[name];
    this.#modes.value = this.#prefs.colours;
    this.#hold.value = String(this.#prefs.holdS);
    this.#language.value = this.#prefs.language;
  }

  relabel(): void {
    this.#modes.replaceChildren(...COLOUR_MODES.map((mode) => new Option(t(`colours.${mode}`), mode)));
    const holdName = (s: number) => (s === HOLD_AUTOMATIC ? t("hold.automatic") : s === 0 ? t("hold.off") : `${s} s`);
    this.#hold.replaceChildren(...HOLD_CHOICES.map((s) => new Option(holdName(s), String(s))));
    this.#language.replaceChildren(
      new Option(t("menu.byBrowser"), ""),
      ...LANGUAGES.map((code) => h("option", { value: code, lang: code }, LANGUAGE_NAMES[code])),
    );
    this.show();
  }

  #go(): void {
    const size = this.#events.size();
    const tile = size === null ? null : parseTile(this.#text.value, size.width, size.height);
    if (tile === null) {
      const outside = size !== null && parseTile(this.#text.value, Infinity, Infinity) !== null;
      this.#error.textContent = outside ? t("menu.gotoOutside", { x: String(size.width - 1), y: String(size.height - 1) }) : t("menu.gotoWrong");
      this.#text.focus();
      return;
    }
    this.#error.textContent = "";
    this.#dialog.close();
    this.#events.goTo(tile);
  }
}
