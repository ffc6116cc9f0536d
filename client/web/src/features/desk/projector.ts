// The switches of the projector: its curtain, and whether it shows names.

import { h, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { check } from "./widgets.ts";

export const curtainText = (drawn = false) => (drawn ? t("desk.curtainDrawn") : t("desk.curtainOpen"));
export const projectorNamesText = (off = false) => (off ? t("desk.projectorNamesOff") : t("desk.projectorNamesOn"));

/** Draws the curtain without asking, because that is urgent. Opening it asks, so that a second tap shows nothing. */
export function curtainButton(desk: Desk): HTMLElement {
  const drawn = desk.settings.curtain === true;
  const draw = async () => {
    await desk.server.changeSettings(desk.settings, { patch: { curtain: true } });
    desk.showNotice("good", curtainText(true));
  };
  const label = t("desk.openCurtain");
  const open = () => desk.confirm(label, label, t("desk.openCurtainEffect"), { patch: { curtain: false } });
  const button = desk.button(t("desk.curtain"), drawn ? open : draw);
  button.classList.add("desk-curtain");
  button.title = curtainText(drawn);
  button.setAttribute("aria-pressed", String(drawn));
  return button;
}

export function projectorNamesForm(desk: Desk): HTMLElement {
  const on = h("input", { type: "checkbox", checked: !desk.settings.projector_names_off });
  const save = desk.submit(t("desk.save"), () => desk.save({ patch: { projector_names_off: !on.checked } }), "");
  return h("form", { class: "desk-inline" }, check(on, t("desk.projectorNames")), save);
}
