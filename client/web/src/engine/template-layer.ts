// Draws templates over the board: whole, or as a dot on each tile so that the board shows around it.

import { contextOf, createCanvas, type AnyCanvas, type Context2D } from "./canvas.ts";
import type { Scene } from "./scene.ts";
import type { Viewport } from "./viewport.ts";

/** Dots need at least this many device pixels per tile. */
const DOTS_ZOOM_MIN = 3;
/** The ring around the next tile is at least this large, in CSS pixels. */
const RING_RADIUS_MIN = 7;

export class TemplateLayer {
  #pictures: AnyCanvas[] = [];
  readonly #scratch = createCanvas(1, 1);

  setTemplates(templates: readonly ImageData[]): void {
    this.#pictures = templates.map((pixels) => {
      const picture = createCanvas(pixels.width, pixels.height);
      contextOf(picture).putImageData(pixels, 0, 0);
      return picture;
    });
  }

  draw(ctx: Context2D, { overlay, viewport, device }: Scene): void {
    if (overlay === null) return;
    const inView = this.#pictures.flatMap((picture, i) => {
      const { x, y } = overlay.corners[i]!;
      const [x0, y0, x1, y1] = [viewport.deviceX(x), viewport.deviceY(y), viewport.deviceX(x + picture.width), viewport.deviceY(y + picture.height)];
      return x1 > 0 && y1 > 0 && x0 < device.width && y0 < device.height ? [{ picture, x0, y0, x1, y1 }] : [];
    });
    if (inView.length === 0) return;

    // The templates are merged first, so that a lower one does not shine through a higher one.
    const scratch = this.#scratch;
    if (scratch.width !== device.width || scratch.height !== device.height) Object.assign(scratch, device);
    const merged = contextOf(scratch);
    const deviceZoom = viewport.view.zoom * viewport.ratio;
    merged.clearRect(0, 0, device.width, device.height);
    merged.globalCompositeOperation = "source-over";
    merged.imageSmoothingEnabled = deviceZoom < 1;
    for (const { picture, x0, y0, x1, y1 } of inView) merged.drawImage(picture, x0, y0, x1 - x0, y1 - y0);
    if (overlay.dots && deviceZoom >= DOTS_ZOOM_MIN) keepDots(merged, viewport);
    ctx.globalAlpha = overlay.opacity;
    ctx.drawImage(scratch, 0, 0);
    ctx.globalAlpha = 1;
  }
}

/** Erases all but the middle of each tile, with a single fill. */
function keepDots(ctx: Context2D, viewport: Viewport): void {
  const { x, y, zoom } = viewport.view;
  const cell = Math.round(zoom * viewport.ratio);
  const edge = Math.floor(cell / 3);
  const dot = createCanvas(cell, cell);
  contextOf(dot).fillRect(edge, edge, cell - 2 * edge, cell - 2 * edge);
  const mask = ctx.createPattern(dot, "repeat");
  if (mask === null) return;
  const scale = (zoom * viewport.ratio) / cell;
  mask.setTransform(new DOMMatrix([scale, 0, 0, scale, viewport.deviceX(Math.floor(x)), viewport.deviceY(Math.floor(y))]));
  ctx.globalCompositeOperation = "destination-in";
  ctx.fillStyle = mask;
  ctx.fillRect(0, 0, ctx.canvas.width, ctx.canvas.height);
}

/** Rings the template's next tile in the colour that it needs. */
export function drawTarget(ctx: Context2D, { overlay, viewport, colours }: Scene): void {
  if (!overlay?.target) return;
  const { x, y, colour } = overlay.target;
  ctx.beginPath();
  ctx.arc(viewport.deviceX(x + 0.5), viewport.deviceY(y + 0.5), (RING_RADIUS_MIN + 0.55 * viewport.view.zoom) * viewport.ratio, 0, 2 * Math.PI);
  for (const [style, px] of [["#0a0c10", 8], ["#fff", 6], [colours.css[colour] ?? "#fff", 3.5]] as const) {
    ctx.strokeStyle = style;
    ctx.lineWidth = px * viewport.ratio;
    ctx.stroke();
  }
}
