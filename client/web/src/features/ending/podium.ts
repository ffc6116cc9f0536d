// Shows the winners of an event. Everybody who shares a winning rank is named.

import { h, t } from "../../app.js";
import type { Score } from "../../protocol/api.gen.ts";
import { countWinners, type Step } from "../rankings/winners.ts";

/** Up to this many winners get an item each. With more, each rank gets one item with all its names. */
const SINGLE_ITEMS_MAX = 3;
/** A page turns by this share of its height, so that a line that was cut off appears whole. */
const TURN_SHARE = 0.7;

/** Fills a list with the winners. A crowded list may scroll, so the keyboard can reach it. */
export function showWinners<Entry extends Score>(
  list: HTMLElement, steps: readonly Step<Entry>[], nameOf: (winner: Entry) => string,
): void {
  const crowded = countWinners(steps) > SINGLE_ITEMS_MAX;
  list.classList.toggle("ending-crowded", crowded);
  if (crowded) {
    list.tabIndex = 0;
    list.replaceChildren(...steps.map((step) => sharedItem(step, step.winners.map(nameOf))));
  } else {
    list.removeAttribute("tabindex");
    list.replaceChildren(...steps.flatMap((step) => step.winners).map((winner) => singleItem(winner, nameOf(winner))));
  }
}

/** Scrolls a list to its next page, or from its end to its start. Nobody can scroll on a projector. */
export function turnPage(list: HTMLElement): void {
  const atEnd = list.scrollTop + list.clientHeight >= list.scrollHeight - 1;
  list.scrollTop = atEnd ? 0 : list.scrollTop + TURN_SHARE * list.clientHeight;
}

const medal = (rank: number) => h("span", { class: "rank", "data-rank": rank }, String(rank));

function singleItem({ rank, tiles }: Score, name: string): HTMLElement {
  const count = h("span", {}, t("ending.tilesStanding", { n: tiles }));
  return h("li", { "data-rank": rank }, medal(rank), h("strong", {}, name), count);
}

function sharedItem(step: Step<unknown>, names: readonly string[]): HTMLElement {
  const { rank, omitted } = step;
  const tiles = t("ending.tilesStanding", { n: step.tiles });
  const tied = countWinners([step]);
  const parts: (Node | string)[] = names.flatMap((name) => [", ", h("bdi", {}, name)]).slice(1);
  if (omitted > 0) parts.push(" ", t("ending.moreTied", { n: omitted }));
  return h("li", { "data-rank": rank },
    medal(rank),
    h("div", {}, h("p", {}, tied > 1 ? t("ending.tied", { n: tied, tiles }) : tiles), ...parts));
}
