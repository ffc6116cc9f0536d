// The layers that many visitors never need: the minimap, the heat map, templates, symbols, protected areas, rings,
// pins and ripples.
//
// This folder is built as a separate script, which the painter loads on first use.

import { ZOOM_AIM } from "../camera.ts";
import { contextOf, createCanvas, onGraphicsReset, type AnyCanvas, type Context2D } from "../canvas.ts";
import { browserClock } from "../clock.ts";
import { HEAT_CELL, type Heat } from "../heat.ts";
import { drawPins, drawRings, drawRipple, drawSymbols } from "../decorations.ts";
import type { Scene, Size } from "../scene.ts";
import type { BoardView } from "../snapshot.ts";
import { HeatLayer } from "./heat-layer.ts";
import { ProtectedLayer } from "./protected-layer.ts";
import { drawTarget, TemplateLayer } from "./template-layer.ts";

export { MinimapLayer } from "./minimap-layer.ts";

/** Darkens the board under the heat map, which would otherwise look like more tiles. */
const HEAT_SHADE = "rgba(10,14,30,.78)";
/**
 * The node's heat map (Scene.farHeat) is darker than HeatLayer's. Drawing it additively this many times makes both
 * equally bright.
 */
const FAR_HEAT_PASSES = 4;

export class Layers {
  readonly #ctx: Context2D;
  readonly #scene: Readonly<Scene>;
  readonly #requestFrame: () => void;
  readonly #template = new TemplateLayer();
  #protected = new ProtectedLayer();
  readonly #heatLayer: HeatLayer;
  readonly #heatCanvas = createCanvas(1, 1);
  #hasHeat = false;

  /** The painter keeps the scene current, and calls update after each change. */
  constructor(ctx: Context2D, scene: Readonly<Scene>, heat: Heat, requestFrame: () => void) {
    this.#ctx = ctx;
    this.#scene = scene;
    this.#requestFrame = requestFrame;
    this.#heatLayer = new HeatLayer(heat, browserClock, (picture) => this.#setHeat(picture));
    this.update(scene);
    // Rebuild the cached canvases. The heat map's canvas is redrawn several times a second anyway.
    onGraphicsReset(() => {
      this.#template.setTemplates(scene.templates);
      this.#protected = new ProtectedLayer();
    });
  }

  /** Takes the fields of the scene that have changed. */
  update({ templates, board, heat }: Partial<Scene>): void {
    if (templates !== undefined) this.#template.setTemplates(templates);
    if (board !== undefined && board !== null) this.#heatLayer.setSize(board.width, board.height);
    if (heat !== undefined) this.#heatLayer.on = heat;
  }

  /** Call this when somebody has placed a tile. */
  heatChanged(): void {
    this.#heatLayer.scheduleRefresh();
  }

  /**
   * Draws the heat map, the templates and the symbols. `covered` says that the board's scope includes all tiles in
   * view. `shrink` is above 1 for a scaled-down snapshot (BoardView.shrink).
   */
  drawOverTiles(tiles: BoardView, covered: boolean, shrink: number): void {
    const { farHeat, symbols, viewport, colours } = this.#scene;
    const board = this.#scene.board!;
    if (farHeat !== null && !covered) this.#drawHeat(board, farHeat, FAR_HEAT_PASSES);
    else if (this.#hasHeat) this.#drawHeat(board, this.#heatCanvas, /* passes */ 1);
    this.#template.draw(this.#ctx, this.#scene, tiles);
    if (symbols && shrink === 1) drawSymbols(this.#ctx, viewport, board, tiles, colours.light);
  }

  /** Draws protected areas' borders, the rings around a player's tiles, and pins. They may reach beyond the board. */
  drawOutlines(): void {
    const { viewport, board, rings } = this.#scene;
    this.#protected.draw(this.#ctx, this.#scene);
    drawRings(this.#ctx, viewport, board!, rings);
    drawPins(this.#ctx, viewport, this.#scene);
  }

  /** Draws the ripple around the tile that the player has placed ageMs ago. */
  drawRipple(ageMs: number): void {
    drawRipple(this.#ctx, this.#scene, ageMs);
  }

  /** Draws the ring around a template's next tile. The painter calls this last, after drawPlayerTiles. */
  drawOverMarks(): void {
    drawTarget(this.#ctx, this.#scene);
  }

  #setHeat(picture: ImageData | null): void {
    this.#hasHeat = picture !== null;
    if (picture !== null) {
      this.#heatCanvas.width = picture.width;
      this.#heatCanvas.height = picture.height;
      contextOf(this.#heatCanvas).putImageData(picture, 0, 0);
    }
    this.#requestFrame();
  }

  /** Darkens the board, and draws a heat map over it `passes` times. The picture has one pixel per cell. */
  #drawHeat(board: Size, picture: AnyCanvas | ImageBitmap, passes: number): void {
    const { viewport } = this.#scene;
    const [x0, y0] = [viewport.deviceX(0), viewport.deviceY(0)];
    this.#ctx.globalAlpha = Math.min(1, ZOOM_AIM / viewport.view.zoom); // close up, players need to see the tiles
    this.#ctx.fillStyle = HEAT_SHADE;
    this.#ctx.fillRect(x0, y0, viewport.deviceX(board.width) - x0, viewport.deviceY(board.height) - y0);
    const width = viewport.deviceX(picture.width * HEAT_CELL) - x0;
    const height = viewport.deviceY(picture.height * HEAT_CELL) - y0;
    this.#ctx.imageSmoothingEnabled = true;
    for (let pass = 0; pass < passes; pass++) {
      this.#ctx.drawImage(picture, x0, y0, width, height);
      this.#ctx.globalCompositeOperation = "lighter";
    }
    this.#ctx.globalCompositeOperation = "source-over";
    this.#ctx.globalAlpha = 1;
  }
}
