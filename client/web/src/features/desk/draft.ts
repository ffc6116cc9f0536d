// A form that edits settings. It neither undoes what somebody else has changed meanwhile, nor loses what was typed.

import { h, Refused, t } from "../../app.js";
import type { SettingsPatch, SettingsRecord } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { editedOnly } from "./edits.ts";
import type { Change } from "./schedule.ts";
import { codeOf } from "./server.ts";
import { DRAFT_MARK, type Child } from "./widgets.ts";

export class Draft {
  readonly #desk: Desk;
  readonly #form = h("form", { class: "desk-stack" });
  /** The settings that the form's fields began with. */
  readonly #shown: SettingsRecord;
  /** The settings that a save may replace: those shown, or newer ones that the moderator was warned of. */
  #seen: SettingsRecord;

  constructor(desk: Desk, shown = desk.settings) {
    this.#desk = desk;
    this.#shown = this.#seen = shown;
    const mark = () => this.#form.setAttribute(DRAFT_MARK, "");
    this.#form.addEventListener("input", mark);
    this.#form.addEventListener("click", (e) => (e.target as Element).closest("button:not([type=submit])") && mark());
  }

  /** The settings that the next save may replace. */
  get seen(): SettingsRecord {
    return this.#seen;
  }

  /** Fills the form and returns it. From the first edit until the save, polling does not rebuild it. */
  form(...children: Child[]): HTMLFormElement {
    this.#form.append(...children);
    return this.#form;
  }

  /** Saves those of the values that differ from what the form began with. */
  saveEdited(values: SettingsPatch): Promise<void> {
    return this.save(editedOnly(values, this.#shown));
  }

  /** Saves a patch. If somebody else has changed the same settings, it warns instead. The next save then goes ahead. */
  save(patch: SettingsPatch, seen = this.#seen): Promise<void> {
    return this.apply({ patch }, seen);
  }

  /** Like save, for a change that may also alter the plan. */
  async apply(change: Change, seen = this.#seen): Promise<void> {
    try {
      await this.#desk.save(change, seen);
    } catch (err) {
      if (codeOf(err) !== "stale") throw err;
      this.#seen = this.#desk.settings;
      throw new Refused(t("desk.staleDraft"), "stale");
    }
    this.end();
  }

  /** Lets polling rebuild the form again. Call this if a step has saved the form's values. */
  end(): void {
    this.#seen = this.#desk.settings;
    this.#form.removeAttribute(DRAFT_MARK);
    this.#desk.onChange();
  }
}
