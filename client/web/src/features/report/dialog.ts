// The dialog in which a player reports a spot on the board, or a group, to the moderators.

import { addTexts, h, problem, setText, t, url } from "../../app.js";
import type { UI } from "../../page/base/ui.ts";
import texts from "./texts.json";

addTexts(texts);

const REASONS = { picture: "report.picture", text: "report.text", bot: "report.bot", other: "report.else" };
/** At three bytes a character, this is the longest text that the server accepts. */
const TEXT_CHARS_MAX = 100;

/** Opens the dialog. It posts the reason, the details and the fields of `subject` to a route below /api/v1. `choices` are further fields. */
export function openReportDialog(title: string, path: string, subject: object, ui: UI, choices: readonly Node[] = []): void {
  if (document.getElementById("report") !== null) return;
  const error = h("p", { class: "error", role: "alert" });
  const send = h("button", { class: "primary" }, t("report.send"));
  const submit = async (e: Event) => {
    e.preventDefault();
    send.disabled = true;
    const failure = await post(path, { ...subject, ...Object.fromEntries(new FormData(form)) });
    send.disabled = false;
    setText(error, failure);
    if (failure !== "") return send.focus();
    dialog.close();
    ui.toast(t("report.sent"));
  };
  const reasons = Object.entries(REASONS).map(([value, key]) => h("label", {}, h("input", { type: "radio", name: "reason", value, required: true }), t(key)));
  const form = h("form", { submit },
    h("h2", { id: "report-title" }, title),
    h("p", {}, t("report.who")),
    ...choices,
    h("fieldset", { "aria-labelledby": "report-title" }, ...reasons),
    h("label", { for: "report-text" }, t("report.details")),
    h("input", { id: "report-text", name: "text", maxlength: TEXT_CHARS_MAX, autocomplete: "off" }),
    error,
    h("div", { class: "actions" }, h("button", { type: "button", click: () => dialog.close() }, t("report.cancel")), send),
  );
  const dialog: HTMLDialogElement = h("dialog", { id: "report", "aria-labelledby": "report-title", close: () => dialog.remove() }, form);
  document.body.append(dialog);
  dialog.showModal();
}

/** Sends a report. Returns "" on success, or a sentence that says why it failed. */
async function post(path: string, report: object): Promise<string> {
  try {
    const r = await fetch(url(path), { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(report) });
    if (r.ok) return "";
    return r.status === 429 ? t("report.tooMany") : (await problem(r)).message;
  } catch {
    return t("error.unreachable");
  }
}
