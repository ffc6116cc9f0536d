// A canvas above the board, on which the desk draws areas and previews. Only the moderator sees it.

import { h } from "../../app.js";
import type { Stage } from "../../page/board/stage.ts";
import type { Rect } from "../../protocol/api.gen.ts";

/** The closest zoom at which a rectangle is brought into view, px per tile. */
const FRAME_ZOOM_MAX = 24;
/** How much of the viewport such a rectangle fills. */
const FRAME_FRACTION = 0.6;
const HANDLE_RADIUS_PX = 9;
const LINE_COLOUR = "#2458d6";

/** An image that covers an area of the live board. */
export interface Picture {
  readonly rect: Rect;
  readonly image: CanvasImageSource;
  /** A part in more detail, if the image is scaled down. */
  closeUp?: Picture | undefined;
}

export interface Marks {
  /** It is outlined, and the rest of the board is dimmed. */
  area?: Rect | undefined;
  handles?: boolean;
  picture?: Picture | undefined;
}

export class Overlay {
  readonly canvas = h("canvas", { class: "desk-overlay", "aria-hidden": "true", hidden: true });
  readonly #stage: Stage;
  #marks: Marks = {};

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.canvas.after(this.canvas);
    const before = stage.onFrame;
    stage.onFrame = () => {
      before();
      if (!this.canvas.hidden) this.#draw();
    };
  }

  show(marks: Marks): void {
    this.#marks = marks;
    this.canvas.hidden = !marks.area && !marks.picture && !marks.handles;
    this.canvas.classList.toggle("picking", marks.handles === true);
    this.#stage.draw();
  }

  /** Moves the camera so that the whole rectangle shows. */
  frame(r: Rect): void {
    const { clientWidth, clientHeight } = this.#stage.canvas;
    const zoom = Math.min(FRAME_ZOOM_MAX, FRAME_FRACTION * Math.min(clientWidth / r.width, clientHeight / r.height));
    this.#stage.goTo({ x: r.x + r.width / 2, y: r.y + r.height / 2, zoom });
  }

  #draw(): void {
    const { sight, ratio } = this.#stage.camera;
    const { width, height } = this.#stage.renderer.scene.device;
    const { area, handles, picture } = this.#marks;
    Object.assign(this.canvas, { width, height }); // also clears it
    const ctx = this.canvas.getContext("2d")!;
    const box = (r: Rect) => {
      const [left, top] = [sight.deviceX(r.x), sight.deviceY(r.y)];
      return [left, top, sight.deviceX(r.x + r.width) - left, sight.deviceY(r.y + r.height) - top] as const;
    };
    ctx.imageSmoothingEnabled = false;
    for (const p of [picture, picture?.closeUp]) if (p) ctx.drawImage(p.image, ...box(p.rect));
    if (!area) return;
    ctx.rect(0, 0, width, height);
    ctx.rect(...box(area));
    ctx.fillStyle = "rgb(10 14 22 / .28)";
    ctx.fill("evenodd");
    for (const [strokeStyle, px] of [["#fff", 4], [LINE_COLOUR, 2]] as const) {
      Object.assign(ctx, { strokeStyle, lineWidth: px * ratio }).strokeRect(...box(area));
    }
    if (!handles) return;
    ctx.fillStyle = "#fff";
    for (const x of [area.x, area.x + area.width]) {
      for (const y of [area.y, area.y + area.height]) {
        ctx.beginPath();
        ctx.arc(sight.deviceX(x), sight.deviceY(y), HANDLE_RADIUS_PX * ratio, 0, 2 * Math.PI);
        ctx.fill();
        ctx.stroke();
      }
    }
  }
}
