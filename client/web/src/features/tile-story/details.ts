// What the node says about one placement.

import { problem, url } from "../../app.js";
import { REVALIDATE } from "../../engine/http.ts";
import type { GroupLabel } from "../../protocol/api.gen.ts";
import { fetchHistory } from "../placements/history.ts";

/** Who placed a tile, and when. */
export interface TileDetails {
  readonly placed: boolean; // false: nobody has
  readonly colour: number;
  readonly user: string;
  readonly displayName?: string; // the whole name, if user is only its beginning
  readonly atMs: number;
  readonly kind: string; // user, clear, rollback, restore, import, stamp
  readonly hidden?: boolean; // only the staff sees this placement
  readonly painter?: TileDetails; // after a rollback, the player's placement that the tile shows again
  readonly group?: GroupLabel; // the listed group for which it was placed
}

function parseTileDetails(json: Record<string, unknown>): TileDetails {
  return {
    placed: json["placed"] === true,
    colour: Number(json["colour"] ?? 0),
    user: String(json["user"] ?? ""),
    ...(typeof json["display_name"] === "string" && { displayName: json["display_name"] }),
    atMs: Number(json["at_ms"] ?? 0),
    kind: String(json["kind"] ?? "user"),
    hidden: json["hidden"] === true,
    ...(json["group"] instanceof Object && { group: json["group"] as GroupLabel }),
    ...(json["painter"] instanceof Object && { painter: parseTileDetails({ ...json["painter"], placed: true }) }),
  };
}

/** Fetches a tile's last placement. */
export async function fetchTile(x: number, y: number): Promise<TileDetails> {
  const r = await fetch(url(`tiles/${x}/${y}`), REVALIDATE);
  if (!r.ok) throw await problem(r);
  return parseTileDetails((await r.json()) as Record<string, unknown>);
}

/** Fetches a tile's latest placements, newest first. */
export async function fetchTileHistory(x: number, y: number, limit: number): Promise<TileDetails[]> {
  const { items } = await fetchHistory(`tiles/${x}/${y}`, "", limit);
  return items.map((item) => parseTileDetails({ ...item, placed: true }));
}
