// The minimap shows the whole board with a frame around the view. Pressing or dragging moves the view; keyboard users have "Go to" in
// the menu. The engine draws its image (minimap-layer.ts).

import type { Camera } from "../engine/camera.ts";
import { element } from "./dom.ts";
import type { Scene } from "../engine/scene.ts";

/** The longer side, px. */
const SIDE_PX = 132;
const SIDE_PX_MIN = 8;

export class Minimap {
  readonly #box = element("minimap", HTMLElement);
  readonly #picture = element("minimap-picture", HTMLCanvasElement);
  readonly #frame = element("minimap-frame", HTMLElement); // an element, so that moving it needs no repaint of the canvas
  readonly #scene: Scene;
  readonly #camera: Camera;
  #shown = false;
  readonly #placed: Record<string, string> = {}; // where the frame is

  /** goTo receives the board position that was pressed. */
  constructor(scene: Scene, camera: Camera, goTo: (x: number, y: number) => void) {
    this.#scene = scene;
    this.#camera = camera;
    const press = (e: PointerEvent) => {
      const { board } = scene;
      if (board === null) return;
      const box = this.#picture.getBoundingClientRect();
      goTo(((e.clientX - box.left) / box.width) * board.width, ((e.clientY - box.top) / box.height) * board.height);
    };
    this.#box.addEventListener("pointerdown", (e) => {
      this.#box.setPointerCapture(e.pointerId);
      press(e);
    });
    this.#box.addEventListener("pointermove", (e) => {
      if (this.#box.hasPointerCapture(e.pointerId)) press(e);
    });
  }

  show(on: boolean): void {
    this.#shown = on;
    this.draw();
  }

  /** Moves the frame to the current view. Hides the minimap while nearly the whole board fits on screen. */
  draw(): void {
    const scene = this.#scene;
    const { board } = scene;
    const c = this.#camera;
    if (!this.#shown || board === null || c.view.zoom <= c.fitZoom * 1.3) {
      this.#box.hidden = true;
      scene.map = null;
      return;
    }
    const ratio = SIDE_PX / Math.max(board.width, board.height);
    const [width, height] = [Math.max(SIDE_PX_MIN, Math.round(board.width * ratio)), Math.max(SIDE_PX_MIN, Math.round(board.height * ratio))];
    if (scene.map === null || scene.map.width !== 2 * width || scene.map.height !== 2 * height) {
      scene.map = { width: 2 * width, height: 2 * height };
      this.#picture.style.width = `${width}px`;
      this.#picture.style.height = `${height}px`;
      this.#box.hidden = false;
    }
    const from = c.toBoard(0, 0);
    const to = c.toBoard(c.width, c.height);
    const size = (px: number) => `${Math.max(3, px * ratio).toFixed(1)}px`;
    this.#place("transform", `translate(${(from.x * ratio).toFixed(1)}px,${(from.y * ratio).toFixed(1)}px)`);
    this.#place("width", size(to.x - from.x));
    this.#place("height", size(to.y - from.y));
  }

  #place(property: "transform" | "width" | "height", value: string): void {
    if (this.#placed[property] === value) return;
    this.#placed[property] = value;
    this.#frame.style[property] = value;
  }
}
