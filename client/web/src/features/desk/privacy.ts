// The host's switch between a public board and a private one.

import { t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { hint, type Child } from "./widgets.ts";

/** Whether the board is private, and only the operator may publish it. */
export const isPrivateByOperator = ({ settings }: Desk): boolean => settings.private === true && !settings.private_by_host;

/** Returns the button that makes the board private or public, or the reason why the host has none. */
export function privacySwitch(desk: Desk): Child {
  if (isPrivateByOperator(desk)) return hint(t("desk.privacy.byOperator"));
  if (!desk.settings.private) return desk.button(t("desk.privacy.makePrivate"), () => makePrivate(desk));
  const label = t("desk.privacy.makePublic");
  const ask = () => desk.confirm(label, label, t("desk.privacy.publicEffect"), { patch: { private: false } });
  return desk.button(`${label}…`, ask);
}

async function makePrivate(desk: Desk): Promise<void> {
  // The server would lock the board by itself. A stored code also stays when the host publishes the board again.
  if (desk.server.summary.access.players === "anybody") await desk.server.send("POST", "room", { on: true });
  await desk.server.changeSettings(desk.settings, { patch: { private: true } }).finally(() => desk.changed());
  sayPrivate(desk);
}

export function sayPrivate(desk: Desk): void {
  desk.showNotice("good", t("desk.privacy.nowPrivate"));
}
