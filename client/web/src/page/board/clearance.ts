// Keeps the chosen tile in sight. The view moves away from a panel that appears, toasts move up, and the hint hides.

import type { Point } from "../../protocol/grid.ts";
import { element } from "../base/dom.ts";
import { overlap } from "./callout.ts";
import type { Stage } from "./stage.ts";

/** The panels at the top come first. If there is no room between them and the dock, the tile stays clear of the dock. */
const PANELS = ".banner, .sides > *, .dock > :not(#toasts, #hints)";
/** What a toast that moves up must not cover. */
const CONTROLS = ".top > :not(.gap), .banner, .sides > *, .panel:not(:modal)";
/** The space between a tile and a message, px. */
const GAP_PX = 8;

export class Clearance {
  readonly #stage: Stage;
  readonly #tileToUncover: () => Point | null;
  readonly #toasts = element("toasts", HTMLElement);
  readonly #hints = element("hints", HTMLElement);
  readonly #cancel = element("undo", HTMLElement).firstElementChild!;
  #uncovered: Point | null = null; // the view moves only once for each tile, so that the player can move it back

  /** tileToUncover returns the tile for which the view may move, if there is one. */
  constructor(stage: Stage, tileToUncover: () => Point | null) {
    this.#stage = stage;
    this.#tileToUncover = tileToUncover;
    const panels = new ResizeObserver(() => {
      const tile = tileToUncover();
      if (tile !== null) for (const panel of document.querySelectorAll(PANELS)) stage.uncover(tile, panel);
      stage.draw();
    });
    for (const panel of document.querySelectorAll(".banners, .dock, #tile")) panels.observe(panel);
    new ResizeObserver(() => {
      this.#uncovered = null;
      stage.draw();
    }).observe(this.#toasts);
  }

  /** Call this before each frame. It takes the toasts and the hint off a tile that they would cover. */
  frame(tile: Point | null): void {
    this.#toasts.style.translate = this.#hints.style.visibility = "";
    if (tile === null || (this.#hints.hidden && this.#toasts.childElementCount === 0)) return; // avoids a forced layout
    const { sight, ratio } = this.#stage.camera;
    const side = sight.view.zoom + 2 * GAP_PX;
    const room = new DOMRect(sight.deviceX(tile.x) / ratio - GAP_PX, sight.deviceY(tile.y) / ratio - GAP_PX, side, side);
    if (overlap(boxOf(this.#hints), room)) this.#hints.style.visibility = "hidden";
    if (this.#toasts.childElementCount === 0 || this.#liftToasts([room, boxOf(this.#cancel)])) return;
    const movable = this.#tileToUncover();
    if (movable !== null && movable !== this.#uncovered) this.#stage.uncover(movable, this.#toasts);
    this.#uncovered = movable;
  }

  /** If the toasts cover one of these boxes, it moves them up to the nearest free place. Returns false if there is none. */
  #liftToasts(boxes: readonly DOMRect[]): boolean {
    const toasts = boxOf(this.#toasts);
    const { top } = toasts;
    if (!boxes.some((box) => overlap(box, toasts))) return true;
    const obstacles = [...boxes, ...[...document.querySelectorAll(CONTROLS)].map(boxOf)];
    for (const obstacle of obstacles.sort((a, b) => b.bottom - a.bottom)) {
      if (overlap(obstacle, toasts)) toasts.y = obstacle.top - toasts.height - 1;
    }
    if (toasts.y < 0) return false;
    this.#toasts.style.translate = `0 ${toasts.y - top}px`;
    return true;
  }
}

const boxOf = (e: Element) => e.getBoundingClientRect();
