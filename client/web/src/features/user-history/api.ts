// Fetches the placements of one user.

import type { UserTile } from "../../page/base/api.ts";
import { fetchHistory } from "../placements/history.ts";

/** One page of a user's placements, newest first. next is the cursor of the next page, or "". */
export interface UserPage {
  readonly items: readonly UserTile[];
  readonly next: string;
}

/** Returns the path of a user's routes. Some names are path syntax, so they get a space, which the node drops. */
export function userPath(user: string): string {
  return `users/${encodeURIComponent([".", "..", "/"].includes(user) ? `${user} ` : user)}`;
}

export async function fetchUserHistory(user: string, page: string, limit = 50): Promise<UserPage> {
  const { items, next } = await fetchHistory(userPath(user), page, limit);
  const tiles = items.map(({ x, y, colour = 0, at_ms: atMs = 0, hidden = false }) => ({ x, y, colour, atMs, hidden }));
  return { items: tiles as UserTile[], next };
}

/** Reports whether a user who has tiles still has this name. A former name leads to no tile. */
export async function isCurrentName(user: string): Promise<boolean> {
  const { items: [newest], next } = await fetchHistory(userPath(user), "", 1);
  return newest === undefined ? next !== "" : (newest["display_name"] ?? newest["user"]) === user;
}
