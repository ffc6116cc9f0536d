// Turns the node's rankings into the rows of one list. Uses no DOM.

import type { OwnRanks, Rankings, Score, Scores } from "../../protocol/api.gen.ts";

/** Which list is shown. Both rank by the tiles of the whole event that still stand. */
export type Who = "players" | "groups";

export interface Row extends Score {
  readonly name: string;
  readonly placed: number;
  readonly group: string; // a group's ID; "" for a player
  readonly own: boolean; // the player, or the group that they follow
}

export function topRows(top: Rankings | null, own: OwnRanks | null, user: string, who: Who): Row[] {
  const lists = top?.event?.standing;
  if (who === "groups") {
    return (lists?.groups ?? []).map(({ id, name, rank, tiles, placed = 0 }) =>
      ({ name, rank, tiles, placed, group: id, own: id === own?.group?.id }));
  }
  return (lists?.players ?? []).map(({ rank, tiles, placed = 0, ...player }) =>
    ({ name: player.display_name ?? player.user, rank, tiles, placed, group: "", own: player.user === user }));
}

/**
 * Returns the row of the player or of their group, or null if there is none yet. The list's own row wins, because the list may be
 * a few seconds older, and the two must agree on the screen.
 */
export function ownRow(rows: readonly Row[], own: OwnRanks | null, user: string, who: Who): Row | null {
  const listed = rows.find((row) => row.own);
  if (listed !== undefined || own === null || own.loading) return listed ?? null;
  const counts = ({ standing, placed }: Scores) => ({ ...standing, placed: placed.tiles });
  if (who === "players") return { ...counts(own.event), name: user, group: "", own: true };
  return own.group ? { ...counts(own.group.event), name: own.group.name, group: own.group.id, own: true } : null;
}

export function hasGroups(top: Rankings | null): boolean {
  return (top?.event?.standing.groups.length ?? 0) > 0;
}
