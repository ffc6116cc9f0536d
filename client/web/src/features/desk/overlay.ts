// A canvas above the board, on which the desk draws areas and previews. Only the moderator sees it.

import { h } from "../../app.js";
import type { Stage } from "../../page/board/stage.ts";
import type { Rect } from "../../protocol/api.gen.ts";

/** The closest zoom at which a rectangle is brought into view, px per tile. */
const FRAME_ZOOM_MAX = 24;
/** How much of the uncovered view such a rectangle fills. */
const FRAME_FRACTION = 0.85;
/** The parts of the page that lie over the board. */
const COVERS = ".top, .banner, .sides > *, .dock > *, .desk-curtain";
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
  /** The rectangle that was last brought into view, and the view that shows it. */
  #framed: { readonly rect: Rect; readonly view: string } | undefined;

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.canvas.after(this.canvas);
    this.canvas.addEventListener("contextrestored", () => stage.draw());
    const before = stage.onFrame;
    stage.onFrame = () => {
      before();
      if (!this.canvas.hidden) this.#draw();
    };
    const room = new ResizeObserver(() => this.#frameAgain());
    for (const e of [stage.canvas, ...document.querySelectorAll(".banners")]) room.observe(e);
  }

  show(marks: Marks): void {
    this.#marks = marks;
    this.canvas.hidden = !marks.area && !marks.picture && !marks.handles;
    this.canvas.classList.toggle("picking", marks.handles === true);
    this.#stage.draw();
  }

  /** Moves the camera so that the whole rectangle shows, and nothing covers it. */
  frame(rect: Rect): void {
    const { camera, canvas } = this.#stage;
    const all = canvas.getBoundingClientRect();
    const free = uncovered(all);
    const fitting = FRAME_FRACTION * Math.min(free.width / rect.width, free.height / rect.height);
    if (fitting <= 0) return; // above a phone's keyboard, the desk takes the whole screen
    const zoom = camera.crisp(Math.min(FRAME_ZOOM_MAX, fitting), Math.floor);
    const x = middleX(rect) + (middleX(all) - middleX(free)) / zoom;
    const y = middleY(rect) + (middleY(all) - middleY(free)) / zoom;
    this.#stage.goTo({ x, y, zoom });
    this.#framed = { rect, view: JSON.stringify(camera.target) };
  }

  /** Keeps the marks in view when a notice or a banner takes room, unless the moderator has moved the view. */
  #frameAgain(): void {
    const view = JSON.stringify(this.#stage.camera.target);
    if (!this.canvas.hidden && this.#framed?.view === view) this.frame(this.#framed.rect);
  }

  #draw(): void {
    const { viewport, ratio } = this.#stage.camera;
    const { width, height } = this.#stage.renderer.scene.device;
    const { area, handles, picture } = this.#marks;
    Object.assign(this.canvas, { width, height }); // also clears it
    const ctx = this.canvas.getContext("2d")!;
    const box = (r: Rect) => {
      const [left, top] = [viewport.deviceX(r.x), viewport.deviceY(r.y)];
      return [left, top, viewport.deviceX(r.x + r.width) - left, viewport.deviceY(r.y + r.height) - top] as const;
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
        ctx.arc(viewport.deviceX(x), viewport.deviceY(y), HANDLE_RADIUS_PX * ratio, 0, 2 * Math.PI);
        ctx.fill();
        ctx.stroke();
      }
    }
  }
}

const middleX = (r: Rect) => r.x + r.width / 2;
const middleY = (r: Rect) => r.y + r.height / 2;

/** Returns a large part of a box on the screen over which the page shows nothing. */
function uncovered(box: DOMRect): DOMRect {
  const covers = [...document.querySelectorAll(COVERS)].filter((e) => getComputedStyle(e).visibility === "visible");
  return covers.map((e) => e.getBoundingClientRect()).reduce(beside, box);
}

/** Returns the largest part of a box that lies above, below or beside a cover. */
function beside(box: DOMRect, cover: DOMRect): DOMRect {
  const { left, top, right, bottom, width, height } = box;
  const overlaps = cover.left < right && cover.right > left && cover.top < bottom && cover.bottom > top;
  if (!overlaps || cover.width === 0 || cover.height === 0) return box;
  const parts = [
    new DOMRect(left, top, width, cover.top - top),
    new DOMRect(left, cover.bottom, width, bottom - cover.bottom),
    new DOMRect(left, top, cover.left - left, height),
    new DOMRect(cover.right, top, right - cover.right, height),
  ];
  return parts.reduce((a, b) => (b.width * b.height > a.width * a.height ? b : a));
}
