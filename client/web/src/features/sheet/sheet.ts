// Dialogs that features build when they need them.

import { h, t } from "../../app.js";
import { closeOnBackdrop } from "../../page/base/backdrop.ts";

/** Opens a modal dialog with a title and a close button. It leaves the document when it closes. */
export function openSheet(id: string, title: string, ...children: readonly Node[]): HTMLDialogElement {
  const dialog = addSheet(id, title, children);
  dialog.showModal();
  return dialog;
}

/** Adds such a dialog to the document, without opening it. */
export function addSheet(id: string, title: string, children: readonly Node[]): HTMLDialogElement {
  document.getElementById(id)?.remove();
  const close = h("button", { type: "button", class: "close", id: `${id}-close`, "aria-label": t("tile.close"), click: () => dialog.close() }, "×");
  const head = h("div", { class: "head" }, h("h2", { id: `${id}-title` }, title), close);
  const dialog: HTMLDialogElement = h("dialog", { id, class: "sheet", "aria-labelledby": `${id}-title`, close: () => dialog.remove() }, head, ...children);
  closeOnBackdrop(dialog);
  document.body.append(dialog);
  return dialog;
}
