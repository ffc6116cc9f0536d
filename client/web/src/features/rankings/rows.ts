// Turns the node's rankings into the rows of one list. Uses no DOM.

import type { OwnRanks, Rankings, Score } from "../../protocol/api.gen.ts";

/** Which list is shown. Both count the tiles of the whole event that still stand. */
export type Who = "players" | "groups";

export interface Row extends Score {
  readonly name: string;
  readonly group: string; // a group's ID; "" for a player
  readonly own: boolean; // the player, or the group that they follow
}

export function topRows(top: Rankings | null, own: OwnRanks | null, user: string, who: Who): Row[] {
  const lists = top?.event?.standing;
  if (who === "groups") return (lists?.groups ?? []).map(({ id, name, rank, tiles }) => ({ name, rank, tiles, group: id, own: id === own?.group?.id }));
  return (lists?.players ?? []).map((p) => ({ name: p.display_name ?? p.user, rank: p.rank, tiles: p.tiles, group: "", own: p.user === user }));
}

/**
 * Returns the row of the player or of their group, or null if there is none yet. The list's own row wins, because the list may be
 * a few seconds older, and the two must agree on the screen.
 */
export function ownRow(rows: readonly Row[], own: OwnRanks | null, user: string, who: Who): Row | null {
  const listed = rows.find((row) => row.own);
  if (listed !== undefined || own === null || own.loading) return listed ?? null;
  if (who === "players") return { ...own.event.standing, name: user, group: "", own: true };
  return own.group ? { ...own.group.event.standing, name: own.group.name, group: own.group.id, own: true } : null;
}

export function hasGroups(top: Rankings | null): boolean {
  return (top?.event?.standing.groups.length ?? 0) > 0;
}
