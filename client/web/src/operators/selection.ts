// What the operator has selected on the map, and what the buttons can do with it.

import { t } from "../page/base/i18n.ts";
import type { MapAction, Rect } from "../protocol/api.gen.ts";
import type { ClusterNode } from "./nodes.ts";
import { isOneBlock, union, type Layout, type Region, type Tile } from "./regions.ts";

/**
 * The regions that overlap the rectangle between two tiles. It names tiles, so it outlasts splits and merges.
 * To extend a selection, keep its anchor and move its head.
 */
export interface Selection {
  readonly anchor: Tile;
  readonly head: Tile;
}

export function areaOf({ anchor, head }: Selection): Rect {
  return union({ ...anchor, width: 1, height: 1 }, { ...head, width: 1, height: 1 });
}

/** Returns the first tile beyond the region of a tile, in a direction such as [1, 0]. It stays on the board. */
export function stepFrom(layout: Layout, tile: Tile, [right, down]: readonly [number, number]): Tile {
  const region = layout.regionAt(tile);
  const beyond = (start: number, length: number, sign: number) => (sign < 0 ? start - 1 : start + length);
  return layout.clamp({
    x: right === 0 ? tile.x : beyond(region.x, region.width, right),
    y: down === 0 ? tile.y : beyond(region.y, region.height, down),
  });
}

/** Returns the action that splits the regions in an area, or a sentence that says why that is impossible. */
export function split(layout: Layout, area: Rect): MapAction | string {
  return layout.regionsIn(area).every(isOneBlock) ? t("select.smallest") : { action: "split", area };
}

/** Returns the action that merges the regions in and around an area, or a sentence that says why that is impossible. */
export function merge(layout: Layout, area: Rect): MapAction | string {
  if (layout.regionsIn(area).length < 2) return t("select.several");
  return { action: "merge", area: layout.wholeRegionsAround(area) };
}

/** Describes the regions in an area of the board, in a few lines. */
export function describeArea(layout: Layout, nodes: readonly ClusterNode[], area: Rect): string {
  const regions = layout.regionsIn(area);
  const sum = (figure: (region: Region) => number) => {
    return Math.round(10 * regions.reduce((total, region) => total + figure(region), 0)) / 10;
  };
  const load = t("region.load", { rate: sum((r) => r.perSecond), busy: sum((r) => r.busyPerSecond) });
  if (regions.length === 1) {
    const [region] = regions;
    const shape = t("region.shape", { at: placeOf(region), size: `${region.width}×${region.height}` });
    return [shape, describeOwner(region, nodes), `${load} ${t("region.wait", { ms: region.waitMs })}`].join("\n");
  }
  const merged = layout.regionsIn(layout.wholeRegionsAround(area)).length;
  const growth = merged > regions.length ? [t("select.grown", { count: merged })] : [];
  return [t("select.count", { count: regions.length }), ...growth, load].join("\n");
}

/** Returns the name of a region, which is its top left tile. */
export const placeOf = ({ x, y }: Tile) => `(${x}, ${y})`;

function describeOwner({ owner, movedTo }: Region, nodes: readonly ClusterNode[]): string {
  const number = nodes.find(({ address }) => address !== "" && address === owner)?.number;
  if (number === undefined) return t("region.orphan");
  if (movedTo === undefined) return t("region.owner", { number });
  return movedTo === owner ? t("region.moved", { number }) : t("region.standIn", { number });
}
