// What the list of guests and the blocked words share: the field to paste into, and the choice of a table's columns.

import { h, t } from "../../app.js";
import type { PastedColumn, PastedTable } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { select } from "./widgets.ts";

/** How much text a field takes at once. */
export interface PasteLimits {
  /** The most lines, with the blank ones. */
  readonly lines: number;
  readonly characters: number;
  /** What the host reads if the text is longer. */
  readonly refusal: string;
}

/** A field for a list. It refuses an overlong paste before the browser lays it out, which would take many seconds. */
export function pasteField(desk: Desk, limits: PasteLimits, text = ""): HTMLTextAreaElement {
  const beforeinput = (e: Event) => {
    const added = (e as InputEvent).data ?? "";
    if (added.length <= limits.characters && added.split(/\r\n?|\n/).length <= limits.lines) return;
    e.preventDefault();
    desk.showNotice("bad", limits.refusal);
  };
  return h("textarea", { rows: 4, autocomplete: "off", autocapitalize: "off", spellcheck: "false", beforeinput }, text);
}

/** Shows the first rows of a table, with a drop-down list of kinds above each column. choose gets each new choice. */
export function columnPicker(
  table: PastedTable, kinds: readonly PastedColumn[], choose: (columns: PastedColumn[]) => void,
): HTMLElement {
  const options = ["", ...kinds].map((kind) => [kind, t(`desk.column.${kind || "none"}`)] as const);
  const lists = table.columns.map((kind) => select(options, kind));
  const columns = lists.map(() => h("col"));
  const chosen = () => lists.map((list) => list.value as PastedColumn);
  const highlight = () => chosen().forEach((kind, i) => columns[i]!.classList.toggle("chosen", kind !== ""));
  const change = () => {
    highlight();
    choose(chosen());
  };
  lists.forEach((list, i) => list.setAttribute("aria-label", t("desk.column", { number: i + 1 })));
  highlight();
  const picker = h("div", { class: "desk-columns", change }, h("table", {},
    h("colgroup", {}, ...columns),
    h("tr", {}, ...lists.map((list) => h("td", {}, list))),
    ...table.rows.map((cells) => h("tr", {}, ...cells.map((cell) => h("td", { dir: "auto" }, cell)))),
  ));
  picker.style.setProperty("--columns", String(lists.length));
  // The first chosen column may lie beyond the edge of the desk.
  requestAnimationFrame(() => {
    const cell = lists.find((list) => list.value !== "")?.parentElement;
    if (cell && cell.offsetLeft + cell.offsetWidth > picker.clientWidth) picker.scrollLeft = cell.offsetLeft;
  });
  return picker;
}
