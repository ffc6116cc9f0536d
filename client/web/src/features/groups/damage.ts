// Decides when a follower hears that the group's work is being painted over. It uses no DOM.

import { clamp, type Point } from "../../protocol/grid.ts";
import type { Area } from "../../protocol/settings.ts";
import type { Template } from "../templates/template.ts";

/** An alert needs this share of a template's tiles to be lost, but at least LOST_MIN and at most LOST_MAX tiles. */
const LOST_SHARE = 0.05;
const LOST_MIN = 2;
const LOST_MAX = 5;
/** After an alert there is no other for this long. */
export const QUIET_MS = 5 * 60_000;
/** Tiles that are lost this soon after the player follows a group belong to a fight that began before. */
export const NEW_FOLLOWER_MS = 60_000;

export class DamageWatch {
  #quietUntilMs = 0;
  #newUntilMs = 0;

  /** Call this when the player follows a group. */
  followed(nowMs: number): void {
    this.#newUntilMs = nowMs + NEW_FOLLOWER_MS;
  }

  /** Returns the area around a template's lost tiles if they deserve an alert now, or else null. It reports each tile once. */
  check(template: Template, nowMs: number): Area | null {
    const { progress, lost } = template;
    if (nowMs < this.#newUntilMs) lost.clear();
    if (progress === null || nowMs < this.#quietUntilMs) return null;
    if (lost.size < clamp(LOST_SHARE * (progress.right + progress.wrong), LOST_MIN, LOST_MAX)) return null;
    this.#quietUntilMs = nowMs + QUIET_MS;
    const area = areaAround([...lost].map((i) => template.markAt(i)));
    lost.clear();
    return area;
  }
}

function areaAround(tiles: readonly Point[]): Area {
  const [xs, ys] = [tiles.map((tile) => tile.x), tiles.map((tile) => tile.y)];
  const [x, y] = [Math.min(...xs), Math.min(...ys)];
  return { x, y, width: Math.max(...xs) - x + 1, height: Math.max(...ys) - y + 1 };
}
