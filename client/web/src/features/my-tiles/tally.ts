// Works out which of a player's tiles are still standing. The node supplies the placements, and the browser does the comparing.

import type { UserTile } from "../../page/base/api.ts";
import type { OwnRanks } from "../../protocol/api.gen.ts";

/**
 * A tile is standing while it has the colour that the player gave it.
 * It is uncounted instead if the rankings say that it owes this colour to somebody else.
 */
export type TileState = "standing" | "uncounted" | "lost" | "unchecked";

export interface OwnTile extends UserTile {
  readonly state: TileState;
}

/** Returns each tile once, with its newest placement. Placements come newest first. colourAt returns null for an unknown tile. */
export function tally(placements: readonly UserTile[], colourAt: (x: number, y: number) => number | null): OwnTile[] {
  const tiles = new Map<string, OwnTile>();
  for (const p of placements) {
    const key = `${p.x},${p.y}`;
    if (tiles.has(key)) continue;
    const colour = colourAt(p.x, p.y);
    tiles.set(key, { ...p, state: colour === null ? "unchecked" : colour === p.colour ? "standing" : "lost" });
  }
  return [...tiles.values()];
}

/** How long a placement may take to reach the rankings, in milliseconds. */
const COUNTING_MS = 2000;

/** Marks the standing tiles that the rankings do not list. It changes nothing if they list only a sample. */
export function markUncounted(tiles: readonly OwnTile[], own: OwnRanks): readonly OwnTile[] {
  const counted = new Set((own.tiles ?? []).map(([x, y]) => `${x},${y}`));
  if (own.loading || counted.size < own.event.standing.tiles) return tiles;
  return tiles.map((tile) => {
    const missing = tile.atMs < own.at_ms - COUNTING_MS && !counted.has(`${tile.x},${tile.y}`);
    return tile.state === "standing" && missing ? { ...tile, state: "uncounted" } : tile;
  });
}
