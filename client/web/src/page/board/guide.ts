// What placing.ts asks of the templates feature.

import type { Mark } from "../../engine/scene.ts";
import type { Point } from "../../protocol/grid.ts";

/** Helps to paint a template (features/templates). */
export interface Guide {
  /** The player tapped a tile with a colour selected. Returns true if the guide handled the tap. */
  tap(tile: Point): boolean;
  /** The player aims at this tile, or at none. The guide may select another colour. */
  aim(tile: Point | null): void;
  /** Places the template's next tile instead of one that is already right. Returns false if it placed nothing. Older features lack it. */
  replace?(tile: Mark): Promise<boolean>;
  /** Reserves a tile that the session holds, and releases it. Only a guide that has called setReserving has this. */
  reserve?(tile: Mark): Promise<void>;
  /** Returns the ringed tile if the view may move to keep it in sight. Older features lack it. */
  ringToUncover?(): Point | null;
}
