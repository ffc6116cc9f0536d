// The note that tells somebody who has opened their link which role they have.

import { h, t } from "../../app.js";
import type { Desk } from "./desk.ts";

/** Returns the note. It can take the focus, so that a screen reader reads it. */
export function welcomeNote(desk: Desk): HTMLElement {
  const [title, text] = desk.isHost
    ? [t("desk.welcome.host"), t("desk.welcome.hostTools")]
    : [t("desk.welcome.moderator"), t("desk.welcome.moderatorTools")];
  return h("p", { id: "desk-welcome", tabindex: -1 }, h("strong", {}, title), " ", text);
}
