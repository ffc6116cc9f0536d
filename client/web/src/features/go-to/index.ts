// The dialog that takes the player to coordinates, or to the spot of a link.

import { addTexts, h, setText, t } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import type { Point } from "../../protocol/grid.ts";
import { openSheet } from "../sheet/sheet.ts";
import { parseTile } from "./parse-tile.ts";
import texts from "./texts.json";

addTexts(texts);

export function openGoTo({ session, stage, ui }: PageParts, goTo: (tile: Point) => void): void {
  const boardSize = () => session.settings ?? stage.renderer.settings; // offline, that of the saved board
  const size = boardSize();
  if (size === null) return ui.toast(t("refusal.early"));
  const placeholder = `${size.width >> 1}, ${size.height >> 1}`;
  const field = h("input", { type: "text", id: "goto-text", autocomplete: "off", autofocus: true, placeholder });
  const error = h("p", { id: "goto-error", class: "error", role: "alert" });
  const submit = (e: Event) => {
    e.preventDefault();
    const { width, height } = boardSize() ?? size; // the board may have grown
    const tile = parseTile(field.value, width, height);
    if (tile !== null) {
      dialog.close();
      return goTo(tile);
    }
    const outside = parseTile(field.value, Infinity, Infinity) !== null;
    setText(error, outside ? t("goto.outside", { x: String(width - 1), y: String(height - 1) }) : t("goto.wrong"));
    field.focus();
  };
  const form = h("form", { submit },
    h("label", { for: "goto-text" }, t("goto.label")),
    field,
    h("button", { type: "submit", class: "primary" }, t("goto.go")),
    error);
  const dialog = openSheet("goto", t("menu.goto"), form);
}
