// Frames the projector's close-ups. Uses no DOM.

import type { Size } from "../../engine/scene.ts";
import type { View } from "../../engine/viewport.ts";
import { clamp, type Point } from "../../protocol/grid.ts";
import type { Area } from "../../protocol/settings.ts";

/** Returns a view of a spot that shows as little as possible beyond the board's edges. The screen is in CSS pixels. */
export function closeUp(spot: Point, zoom: number, board: Area, screen: Size): View {
  const within = (at: number, first: number, side: number, px: number) => {
    const reach = Math.min(side, px / zoom) / 2;
    return clamp(at, first + reach, first + side - reach);
  };
  return { x: within(spot.x, board.x, board.width, screen.width), y: within(spot.y, board.y, board.height, screen.height), zoom };
}
