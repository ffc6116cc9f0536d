// Loads the history view when somebody opens it. The desk uses the view through this class.

import type { Settings } from "../protocol/settings.ts";
import { t } from "./base/i18n.ts";
import { loadFeature, type HistoryControls, type HistoryView, type PageParts } from "./features.ts";

export class HistoryLoader implements HistoryControls {
  /** Null until it is first opened. */
  view: HistoryView | null = null;

  readonly #page: PageParts;
  readonly #onToggle: (on: boolean) => void;
  #complete = false;

  /** onToggle is called when the view opens or closes. */
  constructor(page: PageParts, onToggle: (on: boolean) => void) {
    this.#page = page;
    this.#onToggle = onToggle;
  }

  /** Whether the past is shown. */
  get isOpen(): boolean {
    return this.view?.isOpen === true;
  }

  /** The time at which the slider stands, in Unix milliseconds; undefined while the view is closed. */
  get atMs(): number | undefined {
    return this.view?.atMs;
  }

  /** Opens the past at its end. With fromMs, it plays from that time instead. */
  open(fromMs?: number): void {
    loadFeature("history").then(
      ({ History }) => (this.view ??= new History(this.#page, this.#onToggle, () => this.#complete)).open(fromMs),
      () => this.#page.ui.toast(t("error.unreachable")),
    );
  }

  /** Shows the past with what was rolled back, which only the staff may see, or without it. */
  setComplete(complete: boolean): void {
    this.#complete = complete;
    this.reload();
  }

  /** Shows the effect of a rollback or an undo without delay. */
  reload(): void {
    this.view?.reload();
  }

  /** Returns the settings for the stage, with the size of the past board while one is shown. */
  stageSettings(s: Settings): Settings {
    return this.view?.stageSettings(s) ?? s;
  }
}
