// Finds the winners in a top list. The ending and the projector bundle this file. Uses no DOM.

import type { RankedGroup, Score } from "../../protocol/api.gen.ts";

/** The worst rank that wins a medal. */
const MEDAL_RANK_MAX = 3;

/** All players, or all groups, who share a rank. */
export interface Step<Entry> extends Score {
  readonly winners: readonly Entry[];
  /** How many more have this rank, but did not fit into the node's list. */
  readonly omitted: number;
}

/** Returns the steps of a podium, the best first. moreTied is how many share the list's last rank beyond its end. */
export function stepsOf<Entry extends Score>(list: readonly Entry[], moreTied = 0): Step<Entry>[] {
  const steps: Step<Entry>[] = [];
  for (let rank = 1; rank <= MEDAL_RANK_MAX; rank++) {
    const winners = list.filter((entry) => entry.rank === rank);
    if (winners.length === 0) continue;
    const omitted = rank === list.at(-1)!.rank ? moreTied : 0;
    steps.push({ rank, tiles: winners[0]!.tiles, winners, omitted });
  }
  return steps;
}

/**
 * Returns the steps of the groups' podium, with only the groups that are listed in the directory. A host sees those,
 * but may never have seen the name of another group. The ranks stay those of the rankings.
 */
export function listedStepsOf(groups: readonly RankedGroup[], moreTied = 0): Step<RankedGroup>[] {
  return stepsOf(groups, moreTied)
    .map((step) => ({ ...step, winners: step.winners.filter((group) => group.listed) }))
    .filter((step) => step.winners.length > 0);
}

/**
 * Returns up to max groups for the projector, or none if they would all be nameless. A group that is not listed keeps
 * its row, so that no rank is missing, but gets the name "". In a tie, the listed groups come first.
 */
export function leadingGroups(groups: readonly RankedGroup[], max: number): RankedGroup[] {
  const shown = groups.map((group) => (group.listed ? group : { ...group, name: "" }));
  const leaders = shown.sort((a, b) => a.rank - b.rank || Number(!a.listed) - Number(!b.listed)).slice(0, max);
  return leaders.some((group) => group.listed) ? leaders : [];
}

/** Counts everybody on a podium. */
export function countWinners(steps: readonly Step<unknown>[]): number {
  return steps.reduce((sum, step) => sum + step.winners.length + step.omitted, 0);
}
