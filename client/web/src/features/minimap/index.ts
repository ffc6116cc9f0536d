// The minimap shows the whole board with a frame around the view. Pressing or dragging moves the view; keyboard users have "Go to" in
// the menu. The engine draws its image (engine/layers/minimap-layer.ts).

import { element } from "../../app.js";
import type { Camera } from "../../engine/camera.ts";
import type { Scene } from "../../engine/scene.ts";
import type { Stage } from "../../page/board/stage.ts";

/** The longer side, px. */
const SIDE_PX = 132;
const SIDE_PX_MIN = 8;
const FRAME_PX_MIN = 3;

export class Minimap {
  readonly #box = element("minimap", HTMLElement);
  readonly #picture = element("minimap-picture", HTMLCanvasElement);
  readonly #frame = element("minimap-frame", HTMLElement); // an element, so that moving it needs no repaint of the canvas
  readonly #scene: Scene;
  readonly #camera: Camera;
  #frameRect = { x: 0, y: 0, width: 0, height: 0 }; // the frame, px

  constructor(stage: Stage) {
    const { camera, renderer: { scene } } = stage;
    const goTo = (x: number, y: number) => stage.goTo({ x, y, zoom: camera.view.zoom });
    this.#scene = scene;
    this.#camera = camera;
    const press = (e: PointerEvent) => {
      const { x, y, width, height } = scene.shown;
      const box = this.#picture.getBoundingClientRect();
      goTo(x + ((e.clientX - box.left) / box.width) * width, y + ((e.clientY - box.top) / box.height) * height);
    };
    this.#box.addEventListener("pointerdown", (e) => {
      this.#box.setPointerCapture(e.pointerId);
      press(e);
    });
    this.#box.addEventListener("pointermove", (e) => {
      if (this.#box.hasPointerCapture(e.pointerId)) press(e);
    });
  }

  /** Moves the frame to the current view, or hides the minimap. */
  draw(visible: boolean): void {
    const scene = this.#scene;
    const { shown } = scene;
    if (!visible) {
      this.#box.hidden = true;
      scene.map = null;
      return;
    }
    const ratio = SIDE_PX / Math.max(shown.width, shown.height);
    const width = Math.max(SIDE_PX_MIN, Math.round(shown.width * ratio));
    const height = Math.max(SIDE_PX_MIN, Math.round(shown.height * ratio));
    if (scene.map === null || scene.map.width !== 2 * width || scene.map.height !== 2 * height) {
      scene.map = { width: 2 * width, height: 2 * height };
      this.#picture.style.width = `${width}px`;
      this.#picture.style.height = `${height}px`;
      this.#box.hidden = false;
    }
    this.#moveFrame(ratio);
  }

  /** scale is px per tile. The frame snaps to whole px, so that slow panning rarely changes its style. */
  #moveFrame(scale: number): void {
    const { viewport } = this.#camera;
    const corner = viewport.toBoard(0, 0);
    const { shown } = this.#scene;
    const before = this.#frameRect;
    const { x, y, width, height } = (this.#frameRect = {
      x: Math.round((corner.x - shown.x) * scale),
      y: Math.round((corner.y - shown.y) * scale),
      width: Math.max(FRAME_PX_MIN, (viewport.width / viewport.view.zoom) * scale),
      height: Math.max(FRAME_PX_MIN, (viewport.height / viewport.view.zoom) * scale),
    });
    if (x !== before.x || y !== before.y) this.#frame.style.transform = `translate(${x}px,${y}px)`;
    if (width !== before.width) this.#frame.style.width = `${width}px`;
    if (height !== before.height) this.#frame.style.height = `${height}px`;
  }
}
