// Compares two versions of the settings, without DOM.

import { overlap, shownArea, type Area, type PaletteEntry, type Settings } from "../../protocol/settings.ts";

/** Returns the largest part of the board that is new, or null if nothing is. */
export function newArea(before: Settings, now: Settings): Area | null {
  const all = shownArea(now);
  const old = overlap(shownArea(before), all);
  if (old === null) return all;
  const [right, bottom] = [old.x + old.width, old.y + old.height];
  const sides = [
    { ...all, x: right, width: all.x + all.width - right },
    { ...all, y: bottom, height: all.y + all.height - bottom },
    { ...all, width: old.x - all.x },
    { ...all, height: old.y - all.y },
  ];
  const tiles = (a: Area) => a.width * a.height;
  const largest = sides.reduce((a, b) => (tiles(b) > tiles(a) ? b : a));
  return tiles(largest) > 0 ? largest : null;
}

/** Returns the indexes of the colours that players could not choose before. */
export function newColours(before: readonly PaletteEntry[], now: readonly PaletteEntry[]): number[] {
  const old = new Set(before.filter((e) => !e.closed).map((e) => e.rgb));
  return now.flatMap((e, i) => (e.closed || old.has(e.rgb) ? [] : [i]));
}
