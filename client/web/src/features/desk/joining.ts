// The host's choice of who may join: anybody, people with the room code, or the guests on a list.

import { h, t } from "../../app.js";
import { accessSentence, losesNames } from "./access.ts";
import type { Desk } from "./desk.ts";
import { question, warning, type Child } from "./widgets.ts";

const CHOICES = ["anybody", "code", "list"] as const;
type Choice = (typeof CHOICES)[number];

/** The answer of the route "room". */
export interface Room {
  /** It is "" if new players need no code. */
  readonly code: string;
  readonly link: string;
}

/** Whether new players need an invite, by the operator's flag or by the host's choice. */
export function needsInvites({ settings }: Desk): boolean {
  return settings.sign_in === "invite" || (hostDecides(settings.sign_in) && settings.invites_only === true);
}

export const hostDecides = (mode = "open") => mode === "open" || mode === "accounts";

export function currentChoice(desk: Desk, { code }: Room): Choice {
  if (needsInvites(desk)) return "list";
  return code ? "code" : "anybody";
}

/** Shows the choices, or says that the operator has chosen. */
export function joiningChoice(desk: Desk, current: Choice): Child[] {
  return hostDecides(desk.settings.sign_in) ? hostsChoice(desk, current) : operatorsChoice(desk);
}

const authFlag = (desk: Desk) => h("code", {}, `--auth ${desk.settings.sign_in}`);

function operatorsChoice(desk: Desk): Child[] {
  const reason = t(needsInvites(desk) ? "desk.joining.flagInvite" : "desk.joining.flagElsewhere");
  return [accessSentence(desk.server.summary.access), warning(reason, " ", authFlag(desk))];
}

function hostsChoice(desk: Desk, current: Choice): Child[] {
  const buttons = CHOICES.map((choice) => {
    const button = desk.button(t(`desk.joining.${choice}`), () => choice === current || choose(desk, choice));
    button.setAttribute("aria-pressed", String(choice === current));
    return button;
  });
  const needsAccounts = desk.settings.sign_in === "accounts" && current !== "list";
  return [
    h("div", { class: "desk-joining", role: "group", "aria-label": t("desk.joining") }, ...buttons),
    accessSentence(desk.server.summary.access),
    current === "list" && losesNames(desk) ? warning(t("desk.joining.namesNotKept")) : "",
    needsAccounts ? warning(t("desk.joining.flagAccounts"), " ", authFlag(desk)) : "",
  ];
}

/** Asks first if the choice opens the board to everybody, or lets earlier visitors into a private board again. */
async function choose(desk: Desk, choice: Choice): Promise<unknown> {
  const run = () => save(desk, choice);
  const ask = (label: string, effect: Child) =>
    desk.openStep({ title: question(label), body: [effect], action: { label, run } });
  if (choice === "anybody") return ask(t("desk.joining.open"), h("p", {}, t("desk.joining.anybodyEffect")));
  const { access } = desk.server.summary;
  const readmitsVisitors = access?.players === "invited_and_named" && desk.settings.sign_in !== "accounts";
  if (readmitsVisitors) return ask(t("desk.joining.code"), accessSentence({ ...access, players: "room_code" }));
  return run().finally(() => desk.changed());
}

/** The room code is set before the list ends, so that the board is never open in between. */
async function save(desk: Desk, choice: Choice): Promise<void> {
  const { code } = await desk.server.get<Room>("room"); // another host may have changed it
  if (choice === "code" && code === "") await desk.server.send("POST", "room", { on: true });
  if (choice === "anybody" && code !== "") await desk.server.send("POST", "room", { on: false });
  const byList = choice === "list";
  if (byList !== needsInvites(desk)) await desk.save({ patch: { invites_only: byList } });
  else await desk.server.refresh(); // the summary says who can see the board
  desk.showSaved();
}
