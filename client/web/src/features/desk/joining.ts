// The host's choice of who may join: anybody, people with the room code, or the guests on a list.

import { h, t } from "../../app.js";
import { accessSentence, losesNames } from "./access.ts";
import type { Desk } from "./desk.ts";
import { hint, question, warning, type Child } from "./widgets.ts";

const CHOICES = ["anybody", "code", "list"] as const;
type Choice = (typeof CHOICES)[number];

/** Whether new players need an invite, by the operator's flag or by the host's choice. */
export function needsInvites({ settings }: Desk): boolean {
  return settings.sign_in === "invite" || (hostDecides(settings.sign_in) && settings.invites_only === true);
}

const hostDecides = (mode = "open") => mode === "open" || mode === "accounts";

/** Shows the choices, or says that the operator has chosen. code is the room code, or "". */
export function joiningChoice(desk: Desk, code: string): Child[] {
  const mode = desk.settings.sign_in;
  const sentence = accessSentence(desk.server.summary.access);
  const flag = h("code", {}, `--auth ${mode}`);
  if (!hostDecides(mode)) {
    const reason = t(mode === "invite" ? "desk.joining.flagInvite" : "desk.joining.flagElsewhere");
    return [sentence, warning(reason, " ", flag)];
  }
  const current = needsInvites(desk) ? "list" : code ? "code" : "anybody";
  const buttons = CHOICES.map((choice) => {
    const button = desk.button(t(`desk.joining.${choice}`), () => choice === current || choose(desk, choice, code));
    button.setAttribute("aria-pressed", String(choice === current));
    return button;
  });
  const choices = h("div", { class: "desk-joining", role: "group", "aria-label": t("desk.joining") }, ...buttons);
  return [
    choices,
    sentence,
    hint(t(`desk.joining.${current}Effect`)),
    current === "list" && losesNames(desk) ? warning(t("desk.joining.namesNotKept")) : "",
    mode === "accounts" && current !== "list" ? warning(t("desk.joining.flagAccounts"), " ", flag) : "",
    current === "code" ? h("p", { class: "desk-code" }, code) : "",
  ];
}

/** Asks first if the choice opens the board to everybody, or lets earlier visitors into a private board again. */
async function choose(desk: Desk, choice: Choice, code: string): Promise<unknown> {
  const run = () => save(desk, choice, code);
  const ask = (label: string, effect: Child) =>
    desk.openStep({ title: question(label), body: [effect], action: { label, run } });
  if (choice === "anybody") return ask(t("desk.joining.open"), h("p", {}, t("desk.joining.anybodyEffect")));
  const { access } = desk.server.summary;
  const readmitsVisitors = access?.players === "invited_and_named" && desk.settings.sign_in !== "accounts";
  if (readmitsVisitors) return ask(t("desk.joining.code"), accessSentence({ ...access, players: "room_code" }));
  return run().finally(() => desk.changed());
}

/** The room code is set before the list ends, so that the board is never open in between. */
async function save(desk: Desk, choice: Choice, code: string): Promise<void> {
  if (choice === "code" && code === "") await desk.server.send("POST", "room", { on: true });
  if (choice === "anybody" && code !== "") await desk.server.send("POST", "room", { on: false });
  const byList = choice === "list";
  if (byList !== needsInvites(desk)) await desk.save({ patch: { invites_only: byList } });
  else await desk.server.refresh(); // the summary says who can see the board
  desk.showSaved();
}
