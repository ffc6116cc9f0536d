// How many players one address counts as: the notice that tiles wait for this limit, and the field that sets it.

import { h, numberText, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { keyed, select, stack, warning, type Child, type Part } from "./widgets.ts";

/** The numbers that a host can choose: a device, an office, a class, a school, and two venues. */
const STEPS = [4, 10, 50, 250, 1000, 5000];

/** Names a value of the setting. */
export function playersText(players: number | undefined): string {
  return players ? numberText(players) : t("desk.address.default");
}

export function playersSelect(current: number): HTMLSelectElement {
  const all = [...new Set([0, ...STEPS, current])].sort((a, b) => a - b);
  return select(all.map((players) => [players, playersText(players)]), current);
}

/** Says that tiles wait. A host also gets a button that allows more players. */
export function tilesWaitNotice(desk: Desk): Part {
  const key = () => [desk.server.summary.tiles_wait, desk.server.summary.players_per_address, desk.isHost];
  return keyed(stack(), key, () => notice(desk));
}

function notice(desk: Desk): Child[] {
  const { tiles_wait: tilesWait, players_per_address: players = 0 } = desk.server.summary;
  if (!tilesWait) return [];
  const text = warning(t("desk.address.wait", { players: numberText(players) }));
  const more = STEPS.find((step) => step > players);
  if (!desk.isHost || more === undefined) return [text];
  const raise = () => desk.save({ patch: { players_per_address: more } });
  return [text, h("div", {}, desk.button(t("desk.address.allow", { players: numberText(more) }), raise))];
}
