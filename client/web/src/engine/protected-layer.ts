// Marks the protected areas. They always have a border. Stripes appear only while a colour is selected, so spectators see the picture undisturbed.

import { penOf, sheetOf, type Pen } from "./canvas.ts";
import type { Scene } from "./scene.ts";

/** The distance between stripes, px. */
const STRIPE_PX = 14;
/** Every line is drawn in both, so that it shows on any colour. */
const DARK = "#0a0c10";
const LIGHT = "#fff";

export class ProtectedLayer {
  #stripes: CanvasPattern | null = null;

  draw(pen: Pen, { protectedAreas, painting, sight, board, device }: Scene): void {
    if (board === null || protectedAreas.length === 0) return;
    pen.save();
    pen.beginPath();
    for (const { x, y, width, height } of protectedAreas) {
      const [left, top] = [sight.deviceX(x), sight.deviceY(y)];
      const [right, bottom] = [sight.deviceX(Math.min(board.width, x + width)), sight.deviceY(Math.min(board.height, y + height))];
      if (Math.max(0, left) < Math.min(device.width, right) && Math.max(0, top) < Math.min(device.height, bottom)) pen.rect(left, top, right - left, bottom - top);
    }
    if (painting) {
      pen.fillStyle = this.#stripes ??= stripes(pen, Math.round(STRIPE_PX * sight.ratio));
      pen.fill();
    }
    pen.globalAlpha = 0.75;
    for (const [colour, px] of [[LIGHT, 4], [DARK, 2]] as const) {
      pen.strokeStyle = colour;
      pen.lineWidth = px * sight.ratio;
      pen.stroke();
    }
    pen.restore();
  }
}

function stripes(target: Pen, side: number): CanvasPattern {
  const sheet = sheetOf(side, side);
  const pen = penOf(sheet);
  const width = Math.round(side / 5);
  pen.globalAlpha = 0.35;
  for (let y = 0; y < side; y++) {
    for (let x = 0; x < 2 * width; x++) {
      pen.fillStyle = x < width ? DARK : LIGHT;
      pen.fillRect((x + side - y) % side, y, 1, 1);
    }
  }
  return target.createPattern(sheet, "repeat")!;
}
