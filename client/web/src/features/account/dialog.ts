// The dialog and the controls that all sign-in steps use.

import { h, Refused, t } from "../../app.js";
import { closeOnBackdrop } from "../../page/base/backdrop.ts";
import { qrCode } from "../share/qr.ts";
import { setLinkSaved } from "./link-saved.ts";

/** A part of the dialog; false leaves it out. */
export type Part = Node | false;

const error = h("p", { id: "account-error", class: "error", role: "alert" });
const dialog = h("dialog", { id: "account-dialog", "aria-labelledby": "account-title" });
document.body.append(dialog);
closeOnBackdrop(dialog);
dialog.addEventListener("close", () => {
  if (dialog.open) return;
  dialog.replaceChildren(); // it may hold the personal link
  document.querySelector<HTMLElement>("#gate:not([hidden]) :is(input, button)")?.focus();
});

let busy = false;

export function close(): void {
  dialog.close();
}

export const isOpen = () => dialog.open;

/** Adds an element to the dialog, and waits for work. It fails without a message if the player closes the dialog first. */
export function showAndWait<T>(element: HTMLElement, work: Promise<T>): Promise<T> {
  error.before(element);
  const closed = new Promise<never>((_, reject) => dialog.addEventListener("close", () => reject(new Refused("", "")), { once: true }));
  return Promise.race([work, closed]);
}

interface Step {
  readonly title?: string;
  readonly text: string;
  readonly parts: Part[];
  readonly actions?: Part[];
  /** Adds a button that runs it. */
  readonly submit?: false | (() => Promise<void>);
  readonly submitLabel?: string;
  /** Makes the first button go back instead of closing the dialog. */
  readonly back?: () => void;
}

export function show({ title = t("account.signIn"), text, parts, actions = [], submit = false, submitLabel = t("account.signIn"), back }: Step): void {
  const present = (list: Part[]) => list.filter((part) => part !== false);
  const form = h("form", {},
    h("h2", { id: "account-title" }, title),
    h("p", { id: "account-text" }, text),
    ...present(parts),
    error,
    h("div", { class: "actions" }, ...present([
      h("button", { type: "button", id: "account-cancel", click: back ?? close }, t(back ? "account.back" : "account.close")),
      ...actions,
      submit && h("button", { id: "sign-in-submit", class: "primary" }, submitLabel),
    ])));
  form.addEventListener("submit", (e) => {
    e.preventDefault();
    if (submit) void attempt(submit);
  });
  showError("");
  dialog.replaceChildren(form);
  if (!dialog.open) dialog.showModal();
  form.querySelector<HTMLElement>("input, button, a")?.focus();
}

export function showError(text: string): void {
  error.textContent = text;
}

/** Runs one action at a time, and shows its failure in the dialog. */
async function attempt(action: () => Promise<void>): Promise<void> {
  if (busy) return;
  busy = true;
  showError("");
  try {
    await action();
  } catch (err) {
    showError(errorWords(err));
  } finally {
    busy = false;
  }
}

/** Asks before an action that cannot be undone. The focus starts on the first of the controls, or on Back. */
export function confirm(
  label: string, texts: string[], back: () => void, action: () => Promise<void>, ...controls: Part[]
): void {
  const yes = button("account-confirm", label, action);
  yes.className = "primary";
  const [text = "", ...more] = texts;
  const parts = [...more.map((line) => h("p", {}, line)), ...controls];
  show({ title: t("account.question", { action: label }), text, parts, actions: [yes], back });
}

/** Reports whether a request has failed in the server's store, so that it may have taken effect. */
export const unsaved = (err: Refused) => err.code === "store" || err.code === "outcome_unknown";

/** The refusals for which the dialog has its own words, by code. */
const REFUSAL_TEXTS: Readonly<Record<string, string>> = {
  name_taken: "account.taken",
  room: "account.wrongRoom",
  captcha: "account.captchaFailed",
  captcha_unavailable: "account.captchaAway",
};

export function errorWords(err: unknown): string {
  if (!(err instanceof Refused)) return t("error.unreachable");
  if (unsaved(err)) return t("account.unsaved");
  if (err.similar) return t("account.similar");
  const key = REFUSAL_TEXTS[err.code];
  return key === undefined ? err.message : t(key);
}

export function button(id: string, text: string, action: () => Promise<void>): HTMLButtonElement {
  // The second half of a double click would hit whatever the first half brought up.
  return h("button", { type: "button", id, click: (e) => void ((e as MouseEvent).detail > 1 || attempt(action)) }, text);
}

/** A labelled text field. */
export function field(id: string, label: string, attributes: Record<string, string | number | boolean> = {}) {
  const input = h("input", { type: "text", id, autocomplete: "off", autocapitalize: "off", spellcheck: "false", ...attributes });
  return { input, row: h("label", {}, label, input), value: () => input.value.trim() };
}

/**
 * The player's own link. It stays hidden until they ask, because their screen may be on a stream.
 * A new link is shown at once, and counts as unsaved.
 */
export function linkPanel(link: string, isNew = false): HTMLElement {
  if (isNew) setLinkSaved(false);
  const text = field("my-link", t("account.myLink"), { value: link, readonly: true });
  const shown = h("div", { role: "status" }, isNew ? text.row : "");
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(link);
    } catch {
      shown.replaceChildren(text.row); // plain HTTP has no clipboard API
      text.input.select();
      if (!document.execCommand("copy")) return;
    }
    setLinkSaved(true);
    shown.replaceChildren(t("account.copied"));
  };
  const showCode = async () => shown.replaceChildren(await qrCode(link, t("account.qr")), text.row);
  return h("div", { class: "my-link" }, button("my-link-copy", t("account.copy"), copy), button("my-link-qr", t("account.qr"), showCode), shown);
}
