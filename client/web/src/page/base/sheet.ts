// Dialogs that features build when they need them: modal sheets, and the side panel.

import { closeOnBackdrop } from "./backdrop.ts";
import { h } from "./dom.ts";
import { t } from "./i18n.ts";

/** A window with room for the side panel. style.css has the same query. */
const WIDE = "(min-width: 1000px) and (min-height: 481px)";
/** The player works in a dialog, with a template's tool, or at the desk. A window that narrows then closes the panel. */
const BUSY = "dialog:modal, .panel [inert], :root[data-desk]";

/** Opens a modal dialog with a title and a close button. It leaves the document when it closes. */
export function openSheet(id: string, title: string, ...children: readonly Node[]): HTMLDialogElement {
  const dialog = addSheet(id, title, children);
  dialog.showModal();
  return dialog;
}

/**
 * Like openSheet, but a wide window shows the dialog beside the board, where it stays open while the player paints.
 * It replaces the open panel. Its tab is the button in index.html whose data-panel is its id.
 */
export function openPanel(id: string, title: string, ...children: readonly Node[]): HTMLDialogElement {
  closePanel();
  const dialog = addSheet(id, title, children);
  const wide = matchMedia(WIDE);
  const becomeModal = () => {
    if (document.querySelector(BUSY) !== null) return dialog.close();
    dialog.open = false; // unlike close, this fires no event
    dialog.showModal();
  };
  dialog.classList.add("panel");
  dialog.addEventListener("keydown", (e) => e.key === "Escape" && !e.defaultPrevented && dialog.close());
  dialog.addEventListener("close", () => {
    wide.removeEventListener("change", becomeModal);
    markOpenTab();
  });
  if (wide.matches && document.querySelector("dialog:modal") === null) {
    dialog.show();
    wide.addEventListener("change", becomeModal, { once: true });
  } else {
    dialog.showModal();
  }
  markOpenTab();
  return dialog;
}

export function closePanel(): void {
  document.querySelector<HTMLDialogElement>(".panel[open]")?.close();
}

/** Makes the open panel's tab close it, instead of opening it again. */
export function closePanelByTab(tabs: Element): void {
  tabs.addEventListener("click", (e) => {
    if ((e.target as Element).getAttribute("aria-expanded") !== "true") return;
    e.stopPropagation();
    closePanel();
  }, true);
}

function markOpenTab(): void {
  const open = document.querySelector(".panel[open]")?.id;
  for (const tab of document.querySelectorAll<HTMLElement>("[data-panel]")) {
    tab.setAttribute("aria-expanded", String(tab.dataset["panel"] === open));
  }
}

function addSheet(id: string, title: string, children: readonly Node[]): HTMLDialogElement {
  document.getElementById(id)?.remove();
  const close = h("button", { type: "button", class: "close", id: `${id}-close`, "aria-label": t("tile.close"), click: () => dialog.close() }, "×");
  const head = h("div", { class: "head" }, h("h2", { id: `${id}-title` }, title), close);
  const dialog: HTMLDialogElement = h("dialog", { id, class: "sheet", "aria-labelledby": `${id}-title`, close: () => dialog.remove() }, head, ...children);
  closeOnBackdrop(dialog);
  document.body.append(dialog);
  return dialog;
}
