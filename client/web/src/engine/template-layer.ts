// A template as it lies over the tiles: whole, or a dot in the middle of each tile so that what is painted shows around it.

import type { Scene, Size } from "./scene.ts";
import { penOf, sheetOf, type Pen } from "./canvas.ts";

/** From this zoom on (device pixels per tile) dots can be told from tiles. */
const DOTS_ZOOM_MIN = 3;

export class TemplateLayer {
  readonly #picture = sheetOf(1, 1); // a pixel for each tile
  readonly #scratch = sheetOf(1, 1);

  /** Takes another picture; null: none. */
  take(pixels: ImageData | null): void {
    this.#picture.width = pixels?.width ?? 1;
    this.#picture.height = pixels?.height ?? 1;
    if (pixels !== null) penOf(this.#picture).putImageData(pixels, 0, 0);
  }

  draw(pen: Pen, { laid, template, sight, device }: Scene): void {
    if (laid === null || template === null) return;
    const [x0, y0] = [sight.deviceX(laid.x), sight.deviceY(laid.y)];
    const [x1, y1] = [sight.deviceX(laid.x + template.width), sight.deviceY(laid.y + template.height)];
    if (x1 <= 0 || y1 <= 0 || x0 >= device.width || y0 >= device.height) return;
    const deviceZoom = sight.view.zoom * sight.ratio;
    const dots = laid.dots && deviceZoom >= DOTS_ZOOM_MIN;
    pen.imageSmoothingEnabled = deviceZoom < 1;
    pen.globalAlpha = laid.opacity;
    if (dots) pen.drawImage(this.#dots(deviceZoom, device, x0, y0, x1, y1), 0, 0);
    else pen.drawImage(this.#picture, x0, y0, x1 - x0, y1 - y0);
    pen.globalAlpha = 1;
  }

  /** The picture through a mask of one dot per tile: two fills, however many tiles. */
  #dots(deviceZoom: number, { width, height }: Size, x0: number, y0: number, x1: number, y1: number): CanvasImageSource {
    const scratch = this.#scratch;
    if (scratch.width !== width || scratch.height !== height) {
      scratch.width = width;
      scratch.height = height;
    }
    const pen = penOf(scratch);
    pen.globalCompositeOperation = "copy";
    pen.imageSmoothingEnabled = false;
    pen.drawImage(this.#picture, x0, y0, x1 - x0, y1 - y0);
    const cell = Math.max(DOTS_ZOOM_MIN, Math.round(deviceZoom));
    const dot = sheetOf(cell, cell);
    const edge = Math.floor(cell / 3);
    penOf(dot).fillRect(edge, edge, cell - 2 * edge, cell - 2 * edge);
    const mask = pen.createPattern(dot, "repeat");
    if (mask === null) return scratch;
    mask.setTransform(new DOMMatrix([deviceZoom / cell, 0, 0, deviceZoom / cell, x0, y0]));
    pen.globalCompositeOperation = "destination-in";
    pen.fillStyle = mask;
    pen.fillRect(0, 0, width, height);
    return scratch;
  }
}
