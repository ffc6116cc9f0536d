// The tiles that a player has marked, to place them with one press. It uses no DOM.

import type { Mark } from "../../engine/scene.ts";
import type { Point } from "../../protocol/grid.ts";

export function same(a: Point | null, b: Point | null): boolean {
  return a !== null && b !== null && a.x === b.x && a.y === b.y;
}

/** Adds a mark, or recolours the one on its tile. Returns null if that would make more than `limit`. */
export function withMark(marks: readonly Mark[], mark: Mark, limit: number): readonly Mark[] | null {
  const others = marks.filter((other) => !same(other, mark));
  return others.length < limit ? [...others, mark] : null;
}

/** Returns the tiles of a straight line, with both ends. A quick mouse skips tiles between two events. */
export function tilesOfLine(from: Point, to: Point): Point[] {
  const steps = Math.max(Math.abs(to.x - from.x), Math.abs(to.y - from.y));
  const along = (a: number, b: number, step: number) => Math.round(a + ((b - a) * step) / (steps || 1));
  return Array.from({ length: steps + 1 }, (_, i) => ({ x: along(from.x, to.x, i), y: along(from.y, to.y, i) }));
}
