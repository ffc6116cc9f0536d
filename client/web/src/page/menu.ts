// The menu. Each entry is one button, and most of them load a feature.

import { url } from "../engine/http.ts";
import type { Point } from "../protocol/grid.ts";
import { closeOnBackdrop } from "./base/backdrop.ts";
import { element } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadFeature, type Features, type PageParts, type SettingsHost } from "./features.ts";

/** What the entries need of the page. event-info.ts and visits.ts listen to their entries themselves. */
export interface MenuActions {
  templates(): void;
  history(): void;
  goTo(this: void, tile: Point): void;
}

const archiveURL = () => url("../../archive/");

export class Menu {
  readonly #dialog = element("menu", HTMLDialogElement);
  readonly #archive = element("archive-open", HTMLElement);
  readonly #page: PageParts;

  constructor(page: PageParts, settings: SettingsHost, actions: MenuActions) {
    this.#page = page;
    closeOnBackdrop(this.#dialog);
    // It captures the click, so the menu has closed before an entry acts.
    this.#dialog.addEventListener("click", (e) => (e.target as Element).closest("button") && this.#dialog.close(), true);
    const onClick = (id: string, act: () => void) => element(id, HTMLElement).addEventListener("click", act);
    onClick("menu-open", () => this.open());
    onClick("template-open", () => actions.templates());
    onClick("templates-tab", () => actions.templates());
    onClick("history-open", () => actions.history());
    onClick("share-open", () => this.#use("share", (f) => f.openShare(page)));
    onClick("goto-open", () => this.#use("go-to", (f) => f.openGoTo(page, actions.goTo)));
    onClick("archive-open", () => window.open(archiveURL())); // leaving the page would drop the queued tiles
    onClick("settings-open", () => this.#use("settings", (f) => f.openSettings(settings)));
  }

  open(): void {
    if (!this.#dialog.open) this.#dialog.showModal();
    if (this.#page.session.settings !== null && this.#archive.hidden) void this.#offerArchive().catch(() => {});
  }

  #use<Name extends keyof Features>(name: Name, start: (feature: Features[Name]) => void): void {
    loadFeature(name).then(start, () => this.#page.ui.toast(t("error.unreachable")));
  }

  /** Shows the entry for earlier events, if there are any. */
  async #offerArchive(): Promise<void> {
    const list = await fetch(archiveURL(), { method: "HEAD" });
    if (Number(list.headers.get("Placed-Events")) > 0) this.#archive.hidden = false;
  }
}
