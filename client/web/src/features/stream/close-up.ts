// Frames the projector's close-ups. Uses no DOM.

import type { Size } from "../../engine/scene.ts";
import type { View } from "../../engine/viewport.ts";
import { clamp, type Point } from "../../protocol/grid.ts";
import type { Area } from "../../protocol/settings.ts";

/** Tiles along the shorter side of a close-up. */
const CLOSE_UP_TILES = 60;
/** A close-up must enlarge the board this many times. Otherwise it only crops pictures that are large enough. */
const ENLARGEMENT_MIN = 3;

/** Returns the zoom of close-ups, or null if the board is too small for them. fitZoom shows the whole board. */
export function closeUpZoom(screen: Size, fitZoom: number): number | null {
  const zoom = Math.min(screen.width, screen.height) / CLOSE_UP_TILES;
  return zoom >= ENLARGEMENT_MIN * fitZoom ? zoom : null;
}

/** Returns a view of a spot that shows as little as possible beyond the board's edges. The screen is in CSS pixels. */
export function closeUp(spot: Point, zoom: number, board: Area, screen: Size): View {
  const within = (at: number, first: number, side: number, px: number) => {
    const reach = Math.min(side, px / zoom) / 2;
    return clamp(at, first + reach, first + side - reach);
  };
  return { x: within(spot.x, board.x, board.width, screen.width), y: within(spot.y, board.y, board.height, screen.height), zoom };
}
