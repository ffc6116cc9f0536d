// The host's choice of who may join: anybody, people with the room code, or the guests on a list.

import { h, t } from "../../app.js";
import { accessSentence, losesNames } from "./access.ts";
import type { Desk } from "./desk.ts";
import { isPrivateByOperator, privacySwitch, sayPrivate } from "./privacy.ts";
import { question, warning, type Child } from "./widgets.ts";

const CHOICES = ["anybody", "code", "list"] as const;
type Choice = (typeof CHOICES)[number];

/** The answer of the route "room". */
export interface Room {
  /** It is "" if new players need no code. */
  readonly code: string;
  readonly link: string;
  /** Lets a projector watch the board while it is private. A host without a personal link gets none. */
  readonly projector_pass?: string;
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
  return [accessSentence(desk.server.summary.access), privacySwitch(desk), warning(reason, " ", authFlag(desk))];
}

function hostsChoice(desk: Desk, current: Choice): Child[] {
  const buttons = CHOICES.map((choice) => {
    const button = desk.button(t(`desk.joining.${choice}`), () => choice === current || choose(desk, choice));
    button.setAttribute("aria-pressed", String(choice === current));
    button.disabled = choice === "anybody" && isPrivateByOperator(desk) && desk.settings.sign_in !== "accounts";
    return button;
  });
  const needsAccounts = desk.settings.sign_in === "accounts" && current !== "list";
  return [
    h("div", { class: "desk-joining", role: "group", "aria-label": t("desk.joining") }, ...buttons),
    accessSentence(desk.server.summary.access),
    privacySwitch(desk),
    current === "list" && losesNames(desk) ? warning(t("desk.joining.namesNotKept")) : "",
    needsAccounts ? warning(t("desk.joining.flagAccounts"), " ", authFlag(desk)) : "",
  ];
}

/** Asks first if the choice opens the board to everybody. That also publishes a board that a host has made private. */
async function choose(desk: Desk, choice: Choice): Promise<unknown> {
  if (choice !== "anybody") return save(desk, choice, false).finally(() => desk.changed());
  const label = t("desk.joining.open");
  const publishes = desk.settings.private_by_host === true;
  const body = [h("p", {}, t("desk.joining.anybodyEffect")), publishes ? warning(t("desk.privacy.publicEffect")) : ""];
  return desk.openStep({ title: question(label), body, action: { label, run: () => save(desk, choice, publishes) } });
}

/**
 * The room code is set before the list ends, so that the board is never open in between.
 * It ends last, because a private board cannot do without it. The server makes a board with a new list private.
 */
async function save(desk: Desk, choice: Choice, publishes: boolean): Promise<void> {
  const { code } = await desk.server.get<Room>("room"); // another host may have changed it
  if (choice === "code" && code === "") await desk.server.send("POST", "room", { on: true });
  const byList = choice === "list";
  const wasPrivate = desk.settings.private;
  const patch = { invites_only: byList, ...(publishes && { private: false }) };
  if (publishes || byList !== needsInvites(desk)) await desk.save({ patch });
  if (choice === "anybody" && code !== "") await desk.server.send("POST", "room", { on: false });
  await desk.server.refresh(); // the summary says who can see the board
  if (desk.settings.private && !wasPrivate) sayPrivate(desk);
  else desk.showSaved();
}
