// What placing.ts and main.ts ask of the templates feature.

import type { ColouredTile } from "../../engine/scene.ts";
import type { Point } from "../../protocol/grid.ts";

/** Helps the player to paint a template (features/templates). */
export interface Guide {
  /**
   * Handles a tap with a colour selected. The guide may select the template's colour for the tile. If the tile is
   * the template's next tile and the colour is right, the guide places it and returns true.
   */
  tap(tile: Point): boolean;
  /** The player aims at this tile, or at none. The guide may select another colour. */
  aim(tile: Point | null): void;
  /**
   * Places the template's next tile instead of `tile`, which has its colour already. Returns false if it placed
   * nothing.
   */
  replace(tile: ColouredTile): Promise<boolean>;
  /**
   * Reserves a tile in the player's group, so that two members do not paint the same tile. main.ts calls this when the
   * session holds a tile back (RemoteSession.setReserving). The guide then calls RemoteSession.release to send it.
   */
  reserve(tile: ColouredTile): Promise<void>;
  /** Returns the template's next tile (drawn with a ring), or null if the view must not pan to uncover that tile. */
  ringToUncover(): Point | null;
}
