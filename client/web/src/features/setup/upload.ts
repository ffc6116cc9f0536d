// Sends a host's files to the server, which checks and decodes them.

import { h, Refused, t } from "../../app.js";
import { abortAfter } from "../../engine/timeout.ts";
import type { Desk } from "../desk/desk.ts";
import { messageOf } from "../desk/server.ts";

/** An upload fails after this long. The server gives up a little earlier. */
const UPLOAD_MS_MAX = 60_000;

/** Posts a file to a route of the desk. Until the settings name the answer, nothing has changed. */
export async function upload<T>(desk: Desk, path: string, body: Blob | string): Promise<T> {
  const r = await desk.server.fetch(path, { method: "POST", body, signal: abortAfter(UPLOAD_MS_MAX) }, false);
  return (await r.json()) as T;
}

/** A button that lets the host choose a file of at most megabytesMax, and shows what use throws. */
export function fileButton(desk: Desk, label: string, accept: string, megabytesMax: number, use: (file: File) => Promise<void>): HTMLElement {
  const change = async () => {
    const file = input.files?.[0];
    if (file === undefined) return;
    button.setAttribute("aria-disabled", "true");
    desk.showNotice("busy", t("setup.sending"));
    try {
      if (file.size > megabytesMax * 2 ** 20) throw new Refused(t("setup.tooLarge", { n: megabytesMax }), "");
      await use(file);
      desk.notice.replaceChildren();
    } catch (err) {
      desk.showNotice("bad", messageOf(err));
    }
    input.value = ""; // so that the same file can be chosen again
    button.removeAttribute("aria-disabled");
  };
  const input = h("input", { type: "file", accept, hidden: true, change: () => void change() });
  const button = h("button", { type: "button", class: "desk-button", click: () => button.ariaDisabled || input.click() }, label);
  return h("span", { class: "setup-file" }, button, input);
}
