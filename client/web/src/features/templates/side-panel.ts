// The side panel, which templates, groups and rankings share. Each of them bundles this file, so it holds no state.

import { element } from "../../app.js";
import { addSheet } from "../sheet/sheet.ts";

/** A window with room for the side panel. style.css has the same query. */
const WIDE = "(min-width: 1000px) and (min-height: 481px)";
/** The player works in a dialog, with a template's tool, or at the desk. A window that narrows then closes the panel. */
const BUSY = "dialog:modal, .panel [inert], :root[data-desk]";

/**
 * Like openSheet, but a wide window shows the dialog beside the board, where it stays open while the player paints.
 * It replaces the open panel. Its tab is the button in index.html whose data-panel is its id.
 */
export function openPanel(id: string, title: string, ...children: readonly Node[]): HTMLDialogElement {
  document.querySelector<HTMLDialogElement>(".panel[open]")?.close();
  const dialog = addSheet(id, title, children);
  const wide = matchMedia(WIDE);
  const listeners = new AbortController();
  const { signal } = listeners;
  const becomeModal = () => {
    if (!dialog.open || document.querySelector(BUSY) !== null) return dialog.close();
    dialog.open = false; // unlike close, this fires no event
    dialog.showModal();
  };
  const closeByTab = (e: Event) => {
    if (!dialog.open || (e.target as HTMLElement).dataset["panel"] !== id) return;
    e.stopPropagation(); // or the tab would open it again
    dialog.close();
  };
  const closeByLanguage = (e: Event) => {
    if ((e.target as Element).id === "language") dialog.close(); // it has the old texts
  };
  dialog.classList.add("panel");
  dialog.addEventListener("keydown", (e) => e.key === "Escape" && !e.defaultPrevented && dialog.close());
  dialog.addEventListener("close", () => {
    listeners.abort();
    markOpenTab();
  });
  element("tabs", HTMLElement).addEventListener("click", closeByTab, { signal, capture: true });
  document.addEventListener("change", closeByLanguage, { signal, capture: true });
  if (wide.matches && document.querySelector("dialog:modal") === null) {
    dialog.show();
    wide.addEventListener("change", becomeModal, { signal, once: true });
  } else {
    dialog.showModal();
  }
  markOpenTab();
  return dialog;
}

function markOpenTab(): void {
  const open = document.querySelector(".panel[open]")?.id;
  for (const tab of document.querySelectorAll<HTMLElement>("[data-panel]")) {
    tab.setAttribute("aria-expanded", String(tab.dataset["panel"] === open));
  }
}
