// The controls and phrases that the desk's tabs share.

import { h, leftWords, momentWords, numberText, serverNow, spoken, t, userWords } from "../../app.js";
import { isolate } from "../../page/base/bidi.ts";
import { NUMBER_FIELD } from "../../page/base/typed.ts";
import type { Rect } from "../../protocol/api.gen.ts";

/** A sentence lists at most this many names. */
export const NAMES_MAX = 3;

/** A child of an element; "" leaves it out. */
export type Child = Node | string;

/** A part of the panel. update runs after every summary while the part is visible. */
export interface Part {
  readonly element: HTMLElement;
  update(): void;
  /** Called before a tab comes into view. */
  onShow?(): void;
}

export const hint = (...children: Child[]) => h("p", { class: "desk-hint" }, ...children);
export const row = (...children: Child[]) => h("div", { class: "desk-row" }, ...children);
export const stack = (...children: Child[]) => h("div", { class: "desk-stack" }, ...children);
export const list = (items: readonly Node[]) => h("ul", { class: "desk-list" }, ...items);
export const field = (label: string, control: Node) => h("label", { class: "desk-field" }, h("span", {}, label), control);
export const check = (box: HTMLInputElement, label: Child) => h("label", { class: "desk-check" }, box, label);
export const warning = (text: string, ...more: Child[]) => text && h("p", { class: "desk-warning" }, text, ...more);
export const closeButton = (label: string, click: () => void) => h("button", { type: "button", class: "close", "aria-label": label, title: label, click }, "×");

/** An entry of a list: a title, lines below it, and controls on its right. */
export function item(title: string, lines: readonly Child[], ...controls: Child[]): HTMLLIElement {
  return h("li", {}, h("div", { class: "desk-text" }, h("strong", {}, title), ...lines.map((line) => hint(line))), ...controls);
}

/** An entry of a list with a tick box. */
export function tickItem(title: string, lines: readonly Child[], checked: boolean, tick: (on: boolean) => void, ...controls: Child[]): HTMLLIElement {
  const box = h("input", { type: "checkbox", checked, change: () => tick(box.checked) });
  return h("li", {}, check(box, h("span", { class: "desk-text" }, h("strong", {}, title), ...lines)), ...controls);
}

/** A drop-down list of [value, label] pairs. */
export function select(options: readonly (readonly [string | number, string])[], chosen?: string | number): HTMLSelectElement {
  return h("select", {}, ...options.map(([value, label]) => h("option", { value, selected: value === chosen }, label)));
}

export function numberInput(value: number | "", min: number, max: number): HTMLInputElement {
  return h("input", { ...NUMBER_FIELD, inputmode: "numeric", required: true, value, min, max });
}

/** The attribute of a form with unsaved edits. See Draft. */
export const DRAFT_MARK = "data-draft";
export const hasDraft = (element: Element) => element.querySelector(`[${DRAFT_MARK}]`) !== null;

/**
 * Rebuilds an element's children only when the key changes, so that polling disturbs neither typing nor focus.
 * While isHeld is true for the element, the rebuild waits.
 */
export function keyed(
  element: HTMLElement, key: () => unknown, build: () => Child[], isHeld = (_element: Element) => false,
): Part {
  let shown: string | null = null;
  const update = () => {
    const next = JSON.stringify(key());
    if (next === shown || isHeld(element)) return;
    shown = next;
    const focused = element.contains(document.activeElement) ? document.activeElement : null;
    element.replaceChildren(...build());
    if (!(focused instanceof HTMLElement)) return;
    if (focused.isConnected) return focused.focus(); // such as a search field that outlasts the rebuild
    const buttons = [...element.querySelectorAll("button")];
    const successor = buttons.find((button) => button.textContent === focused.textContent) ?? buttons[0];
    successor?.focus();
  };
  return { element, update };
}

/** A piece of a section. It is built when the section opens and when the key changes, unless it holds a draft. */
export interface Piece {
  build(): Child[];
  key(): unknown;
}

/** A section of one piece. */
export function section(
  title: string, value: () => string, build: () => Child[], key: () => unknown = value, inner: readonly Part[] = [],
): Part {
  return sectionOf(title, value, [{ build, key }], inner);
}

/**
 * A collapsible section whose heading shows the current value. A draft in one piece leaves the others up to date.
 * The inner sections follow the pieces, and stay as they are when those are rebuilt.
 */
export function sectionOf(
  title: string, value: () => string, pieces: readonly Piece[], inner: readonly Part[] = [],
): Part {
  const heading = keyed(h("span"), value, () => [value()]);
  const isHeld = (holder: Element): boolean => element.open && hasDraft(holder); // closing discards a draft
  const parts = pieces.map(({ build, key }) =>
    keyed(stack(), () => [element.open, key()], () => (element.open ? build() : []), isHeld));
  const content = group(...parts);
  content.element.className = "desk-stack";
  const toggle = () => {
    content.update();
    if (element.open) element.scrollIntoView({ block: "nearest" });
    else for (const part of inner) part.element.removeAttribute("open");
  };
  // Of the sections with the same name, only one is open at a time.
  for (const part of inner) part.element.setAttribute("name", "desk-inner");
  const element: HTMLDetailsElement = h("details", { class: "desk-section", name: "desk", toggle },
    h("summary", {}, h("strong", {}, title), heading.element),
    content.element,
    ...inner.map((part) => part.element),
  );
  return { element, update: () => [heading, content, ...inner].forEach((part) => part.update()) };
}

/** Hides a part unless the condition holds. */
export function shownIf(condition: () => boolean, part: Part): Part {
  const update = () => {
    part.element.hidden = !condition();
    if (!part.element.hidden) part.update();
  };
  return { element: part.element, update };
}

/** A closed row within a section or a step. It shows as much of the excerpt as fits. Without a title, it is "". */
export function fold(title: string, excerpt: string, ...content: Child[]): Child {
  const summary = h("summary", {}, h("strong", {}, title), h("span", {}, excerpt));
  return title && h("details", { class: "desk-section desk-fold" }, summary, stack(...content));
}

export function group(...parts: Part[]): Part {
  return { element: h("div", {}, ...parts.map((part) => part.element)), update: () => parts.forEach((part) => part.update()) };
}

/** The title of a step that asks before it acts. */
export const question = (action: string) => t("desk.question", { action });
export const quoted = (text = "") => text && `“${isolate(text)}”`;
export const timeText = (ms: number) => momentWords(ms, serverNow());
export const byText = ({ by, at_ms }: { by: string; at_ms: number }) => `${isolate(userWords(by))} · ${timeText(at_ms)}`;
export const sizeText = ({ width, height }: Pick<Rect, "width" | "height">) => `${width} × ${height}`;
export const rectText = (r: Rect) => t("desk.rect", { size: sizeText(r), at: `(${r.x}, ${r.y})` });
export const savedTurnsText = (turns = 1) => (turns > 1 ? String(turns) : t("desk.off"));
export const openAreaText = (r: Rect | undefined) => (r?.width ? rectText(r) : t("desk.wholeBoard"));

export const nameList = (users: readonly string[]) => new Intl.ListFormat(spoken()).format(users.map(userWords));

/** Lists a few users, and counts more than that. users may be only the first of them. */
export const names = (users: readonly string[], count = users.length) => (count > Math.min(NAMES_MAX, users.length) ? t("desk.peopleCount", { n: count }) : nameList(users));

/** The length of a list that the server cuts off at max rows. */
export function countText(rows: readonly unknown[] | undefined, max: number): string {
  if (rows === undefined) return "";
  if (rows.length === 0) return t("desk.none");
  return numberText(rows.length) + (rows.length >= max ? "+" : "");
}

/** A length of time, exact to the second. */
export function duration(ms: number): string {
  if (ms === 0) return t("desk.none");
  return [ms - (ms % 60_000), ms % 60_000].filter((part) => part > 0).map(leftWords).join(" ");
}

/** A drop-down list of durations in ms. It includes the current one, so that saving it untouched changes nothing. */
export function durationSelect(seconds: readonly number[], currentMs: number): HTMLSelectElement {
  const all = [...new Set([...seconds.map((s) => s * 1000), currentMs])].sort((a, b) => a - b);
  return select(all.map((ms) => [ms, duration(ms)]), currentMs);
}
