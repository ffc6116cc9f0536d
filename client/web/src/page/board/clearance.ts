// Keeps the chosen tile in sight. The view moves away from a panel that appears, and messages move out of the way.

import type { Point } from "../../protocol/grid.ts";
import { element } from "../base/dom.ts";
import { overlap } from "./callout.ts";
import type { Stage } from "./stage.ts";

/** The panels at the top come first. If there is no room between them and the dock, the tile stays clear of the dock. */
const PANELS = ".banner, .sides > *, .dock > :not(#toasts, #hints)";
/** The space between a tile and a message, px. */
const GAP_PX = 8;

export class Clearance {
  readonly #stage: Stage;
  readonly #messages = [element("toasts", HTMLElement), element("hints", HTMLElement)];
  #lifted = false;

  /** tileToUncover returns the tile for which the view may move, if there is one. */
  constructor(stage: Stage, tileToUncover: () => Point | null) {
    this.#stage = stage;
    const panels = new ResizeObserver(() => {
      const tile = tileToUncover();
      if (tile !== null) for (const panel of document.querySelectorAll(PANELS)) stage.uncover(tile, panel);
      stage.draw();
    });
    for (const panel of document.querySelectorAll(".banners, .dock, #tile")) panels.observe(panel);
    new ResizeObserver(() => stage.draw()).observe(this.#messages[0]!);
  }

  /** Call this before each frame. It lifts the toasts and the hints above a tile that they would cover. */
  frame(tile: Point | null): void {
    if (this.#lifted) this.#lift(0);
    if (tile === null || this.#messages.every((e) => e.hidden || e.childElementCount === 0)) return; // avoids a forced layout
    const { sight, ratio } = this.#stage.camera;
    const side = sight.view.zoom + 2 * GAP_PX;
    const room = new DOMRect(sight.deviceX(tile.x) / ratio - GAP_PX, sight.deviceY(tile.y) / ratio - GAP_PX, side, side);
    const boxes = this.#messages.map((message) => message.getBoundingClientRect());
    if (!boxes.some((box) => overlap(box, room))) return;
    const needed = Math.max(...boxes.map((box) => box.bottom)) - room.top;
    this.#lift(Math.min(needed, Math.floor(boxes[0]!.top))); // the toasts stay on the screen
  }

  #lift(px: number): void {
    this.#lifted = px !== 0;
    for (const { style } of this.#messages) style.translate = `0 ${-px}px`;
  }
}
