// A player's timing beside an ordinary player's, and the list of the steadiest players. The moderator judges.

import { h, leftWords, numberText, t, userWords } from "../../app.js";
import type { PlayerTiming, Timing, TimingFacts } from "../../protocol/api.gen.ts";
import { confirmUserRollback } from "./area-tab.ts";
import { confirmBan } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { hint, item, list, row, warning, type Child } from "./widgets.ts";

/** With fewer placements than this, the desk says that it cannot tell. */
const PLACEMENTS_MIN = 30;
/** The list shows this many players whose timing is not unusual. */
const USUAL_SHOWN = 5;
/** A shorter time is shown in tenths of a second. */
const PRECISE_MS_MAX = 10_000;
const UNKNOWN = "–";

function lengthText(ms: number): string {
  return ms < PRECISE_MS_MAX ? t("duration.second", { n: Math.round(ms / 100) / 10 }) : leftWords(ms);
}

/** The key of each fact's label, and its value in words. */
const FACTS: readonly (readonly [string, (facts: TimingFacts) => string])[] = [
  ["desk.timing.delay", (f) => (f.waits > 0 ? lengthText(f.delay_ms) : UNKNOWN)],
  ["desk.timing.streak", (f) => (f.waits > 0 ? numberText(f.streak) : UNKNOWN)],
  ["desk.timing.stretch", (f) => lengthText(f.stretch_ms)],
  ["desk.timing.placements", (f) => numberText(f.placements)],
];

/** Says how much the facts mean. */
function meaning(facts: TimingFacts): Child {
  if (facts.unusual) return warning(t("desk.timing.unusual"));
  if (facts.placements < PLACEMENTS_MIN) return hint(t("desk.timing.few"));
  return hint(facts.waits === 0 ? t("desk.timing.noWaits") : t("desk.timing.usual"));
}

function comparison({ players, ordinary }: Timing): Child[] {
  const { facts } = players[0]!;
  const heads = [t("desk.timing.player"), t("desk.timing.ordinary")].map((text) => h("th", { scope: "col" }, text));
  const rows = FACTS.map(([label, text]) => h("tr", {},
    h("th", { scope: "row" }, t(label)),
    h("td", {}, text(facts)),
    h("td", {}, ordinary ? text(ordinary) : UNKNOWN)));
  return [h("table", { class: "desk-timing" }, h("tr", {}, h("td"), ...heads), ...rows), meaning(facts)];
}

/** Loads a player's timing. No button is highlighted, and each acts on this player alone. */
export async function timingView(
  desk: Desk, user: string, onBanned?: () => Promise<void>,
): Promise<{ title: string; body: Child[] }> {
  const found = await desk.server.get<Timing>(`timing?${new URLSearchParams({ user })}`);
  const buttons = row(
    desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [user], { onDone: onBanned })),
    desk.button(`${t("desk.rollback")}…`, () => confirmUserRollback(desk, user)),
  );
  return { title: t("desk.timing.title", { user: userWords(user) }), body: [...comparison(found), buttons] };
}

export const timingButton = (desk: Desk, user: string) =>
  desk.button(`${t("desk.timing.open")}…`, async () => desk.openStep(await timingView(desk, user)));

/** The button "Look for bots". Its list keeps the players with an unusual timing apart from those who are only eager. */
export function botSearchButton(desk: Desk): HTMLElement {
  const playerItem = ({ user, facts }: PlayerTiming) =>
    item(userWords(user), FACTS.map(([label, text]) => `${t(label)}: ${text(facts)}`), timingButton(desk, user));
  const build = ({ players, incomplete }: Timing): Child[] => {
    const unusual = players.filter((p) => p.facts.unusual);
    const usual = players.filter((p) => !p.facts.unusual).slice(0, USUAL_SHOWN);
    return [
      unusual.length > 0 ? warning(t("desk.timing.unusual")) : h("p", {}, t("desk.timing.nobody")),
      list(unusual.map(playerItem)),
      usual.length > 0 ? h("p", {}, t("desk.timing.others")) : "",
      list(usual.map(playerItem)),
      hint(t("desk.timing.scope")),
      incomplete ? hint(t("desk.timing.incomplete")) : "",
    ];
  };
  const title = t("desk.timing.search");
  return desk.button(`${title}…`, () => desk.openStep({ title, body: [desk.load("timing", build)] }));
}
