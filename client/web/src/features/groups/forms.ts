// The controls that several dialogs about groups have.

import { h, setText, t } from "../../app.js";
import { explain } from "./api.ts";

/** Returns a form with one field. If `save` throws, the form says why; `refusals` is passed to `explain`. */
export function nameForm(id: string, label: string, value: string, action: string, save: (name: string) => Promise<unknown>, refusals = {}): HTMLFormElement {
  const input = h("input", { type: "text", id, value, required: true, autocomplete: "off" });
  const error = h("p", { id: `${id}-error`, class: "error", role: "alert" });
  let busy = false;
  const submit = async (e: Event) => {
    e.preventDefault();
    if (busy) return;
    busy = true;
    setText(error, await save(input.value.trim()).then(() => "", (err) => explain(err, refusals)));
    busy = false;
  };
  return h("form", { class: "group-form", submit },
    h("label", { for: id }, label),
    h("div", { class: "template-fields" }, input, h("button", { id: `${id}-save`, class: "primary" }, action)),
    error);
}

/** Returns the switch that puts a group into the directory, with its label and a sentence about its effect. */
export function listedSwitch(checked: boolean): { input: HTMLInputElement; element: HTMLElement } {
  const input = h("input", { type: "checkbox", role: "switch", id: "group-listed", checked, "aria-describedby": "group-listed-effect" });
  const element = h("div", { class: "group-listing" },
    h("div", { class: "switches" }, h("label", {}, input, t("group.list"))),
    h("p", { id: "group-listed-effect" }, t("group.listEffect")));
  return { input, element };
}

/** Opens the dialog in which a player signs in or chooses a name. */
export function openAccount(): void {
  document.getElementById("account")!.click();
}
