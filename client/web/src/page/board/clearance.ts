// Keeps the chosen tile in sight. The view moves away from a panel that appears, toasts move up, and the hint hides.

import type { Point } from "../../protocol/grid.ts";
import { element } from "../base/dom.ts";
import { overlap } from "./callout.ts";
import type { Stage } from "./stage.ts";

/** The panels that must not cover the chosen tile. */
const PANELS = ".banner, .sides > *, .dock > :not(#toasts, #hints)";
/** Toasts stay off these controls if there is room. */
const CONTROLS = ".top > :not(.gap), .banner, .sides > *, .panel:not(:modal)";
/** The space between a tile and a message, px. A template's ring fits into it. */
const GAP_PX = 12;

/** Pans the view until no panel covers a tile. The dock comes last, so it wins if room is short. */
function keepInSight(stage: Stage, tile: Point): void {
  for (const panel of [...document.querySelectorAll(PANELS)].sort((a, b) => boxOf(a).top - boxOf(b).top)) stage.uncover(tile, panel);
}

export class Clearance {
  readonly #stage: Stage;
  readonly #toasts = element("toasts", HTMLElement);
  readonly #hints = element("hints", HTMLElement);

  /** tileToUncover returns the tile for which the view may move, if there is one. */
  constructor(stage: Stage, tileToUncover: () => Point | null) {
    this.#stage = stage;
    const panels = new ResizeObserver(() => {
      const tile = tileToUncover();
      if (tile !== null) keepInSight(stage, tile);
      stage.draw();
    });
    for (const panel of document.querySelectorAll(".banners, .dock, #tile")) panels.observe(panel);
    new ResizeObserver(() => stage.draw()).observe(this.#toasts);
  }

  /** Call this before each frame. It takes the toasts and the hint off the tiles that they would cover. */
  frame(tiles: readonly Point[]): void {
    this.#toasts.style.translate = this.#hints.style.visibility = "";
    if (tiles.length === 0 || (this.#hints.hidden && this.#toasts.childElementCount === 0)) return; // avoids a forced layout
    const { sight, ratio } = this.#stage.camera;
    const side = sight.view.zoom + 2 * GAP_PX;
    const rooms = tiles.map(({ x, y }) => new DOMRect(sight.deviceX(x) / ratio - GAP_PX, sight.deviceY(y) / ratio - GAP_PX, side, side));
    if (covers(boxOf(this.#hints), rooms)) this.#hints.style.visibility = "hidden";
    this.#liftToasts(rooms);
  }

  /**
   * If the toasts cover one of these boxes, it moves them up to the nearest free place.
   * Without one, they lie over the header, or else over the panels below the boxes. Taps pass through them.
   */
  #liftToasts(boxes: readonly DOMRect[]): void {
    const toasts = boxOf(this.#toasts);
    const { top } = toasts;
    if (!covers(toasts, boxes)) return;
    const obstacles = [...boxes, ...[...document.querySelectorAll(CONTROLS)].map(boxOf)];
    for (const obstacle of obstacles.sort((a, b) => b.bottom - a.bottom)) {
      if (overlap(obstacle, toasts)) toasts.y = obstacle.top - toasts.height - 1;
    }
    if (toasts.y < 0) {
      toasts.y = GAP_PX;
      for (const box of [...boxes].sort((a, b) => a.top - b.top)) if (overlap(box, toasts)) toasts.y = box.bottom;
    }
    this.#toasts.style.translate = `0 ${toasts.y - top}px`;
  }
}

const boxOf = (e: Element) => e.getBoundingClientRect();
const covers = (message: DOMRect, boxes: readonly DOMRect[]) => boxes.some((box) => overlap(box, message));
