// DOM helpers. An element that is missing from index.html is a build error, so looking it up throws.

import { t } from "./i18n.ts";

export function element<T extends Element>(id: string, type: { new (): T; readonly prototype: T }): T {
  const e = document.getElementById(id);
  if (!(e instanceof type)) throw new Error(`index.html has no ${type.name} #${id}`);
  return e;
}

/** Reports whether the user is a host or a moderator. Only they have the desk's button. */
export const isStaff = () => document.getElementById("desk-open") !== null;

/** Sets the text only if it differs, which avoids needless layout and screen reader announcements. */
export function setText(e: Element, text: string): void {
  if (e.textContent === text) return;
  const only = e.firstChild; // updating a text node is cheaper than replacing it
  if (only instanceof Text && only === e.lastChild && text !== "") only.data = text;
  else e.textContent = text;
}

/** Translates the elements under root. data-t holds the key of the text, and data-t-label the key of the label. */
export function translate(root: ParentNode): void {
  for (const e of root.querySelectorAll<HTMLElement>("[data-t]")) setText(e, t(e.dataset["t"]!));
  for (const e of root.querySelectorAll<HTMLElement>("[data-t-label]")) {
    const label = t(e.dataset["tLabel"]!);
    e.setAttribute("aria-label", label);
    if (e instanceof HTMLButtonElement) e.title = label;
  }
}

/** Creates an element. An attribute that is false is left out, and a function listens to the event of its name. Strings become text, never markup. */
export function h<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  attributes: Readonly<Record<string, string | number | boolean | ((e: Event) => void)>> = {},
  ...children: readonly (Node | string)[]
): HTMLElementTagNameMap[K] {
  const e = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (typeof value === "function") e.addEventListener(name, value);
    else if (value !== false) e.setAttribute(name, value === true ? "" : String(value));
  }
  e.append(...children);
  return e;
}
