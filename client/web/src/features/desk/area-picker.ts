// Choosing a rectangle: one finger or the mouse draws it, its corners adjust it, and four fields serve the keyboard.

import { h, t } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import type { Rect } from "../../protocol/api.gen.ts";
import { clamp, type Point } from "../../protocol/grid.ts";
import type { Desk } from "./desk.ts";
import type { Marks, Picture } from "./overlay.ts";
import { field, hint, numberInput } from "./widgets.ts";

/** A press this close to a corner grabs it. */
const GRAB_PX = 22;
const FIELDS = ["x", "y", "width", "height"] as const;

/**
 * Lets the moderator choose a rectangle, and passes it to use when they press the labelled button.
 * With a picture, such as that of a finished event, they choose on it instead of the board.
 */
export function pickArea(desk: Desk, label: string, use: (area: Rect) => unknown, initial?: Rect, picture?: Picture): void {
  const bounds = picture?.rect ?? { x: 0, y: 0, ...desk.settings };
  const [width, height] = [bounds.x + bounds.width, bounds.y + bounds.height];
  const marks: Marks = { handles: true, picture };
  const inputs = {
    x: numberInput("", 0, width - 1),
    y: numberInput("", 0, height - 1),
    width: numberInput("", 1, width),
    height: numberInput("", 1, height),
  };
  const fields = FIELDS.map((name) => field(name.length === 1 ? name.toUpperCase() : t(`desk.${name}`), inputs[name]));
  const read = () => {
    const [x, y] = [Number(inputs.x.value), Number(inputs.y.value)];
    inputs.width.max = String(width - x);
    inputs.height.max = String(height - y);
    const valid = FIELDS.every((name) => inputs[name].validity.valid);
    marks.area = valid ? { x, y, width: inputs.width.valueAsNumber, height: inputs.height.valueAsNumber } : undefined;
    desk.overlay.show(marks);
  };
  const set = (area: Rect | undefined) => {
    for (const name of FIELDS) inputs[name].value = String(area?.[name] ?? "");
    read();
  };
  const input = () => {
    read();
    if (marks.area) desk.overlay.frame(marks.area);
  };
  const listening = new AbortController();
  desk.page.placing.select(null);
  desk.openStep({
    title: t("desk.choose"),
    body: [
      hint(matchMedia("(pointer: coarse)").matches ? t("desk.dragTouch") : t("desk.dragMouse")),
      h("div", { class: "desk-row desk-rect", input }, ...fields),
    ],
    marks,
    low: true,
    action: { label, run: () => use(marks.area!) },
    onClose: () => listening.abort(),
  });
  set(initial);
  followPointers(desk, { width, height }, () => marks.area, set, listening.signal);
  showWholeBoard(desk, listening.signal);
  if (!picture) return;
  desk.page.stage.camera.setBoard(width, height); // the picture may be larger than the board
  requestAnimationFrame(() => desk.overlay.frame(picture.rect)); // by then a phone's sheet is low
}

/** Shows the board outside the open area too, until the signal aborts. The view stays where it is. */
export function showWholeBoard({ page: { stage }, settings }: Desk, signal: AbortSignal): void {
  const show = (all: boolean) => {
    stage.showsAll = all;
    stage.setSettings(stage.renderer.settings!);
  };
  if (settings.open_area) stage.camera.panBy(0, 0); // a fitted view would jump to the whole board
  show(true);
  signal.addEventListener("abort", () => show(false));
}

/** Turns gestures on the overlay into rectangles and camera moves. The board below gets no press, so nothing is placed. */
function followPointers(desk: Desk, size: Size, get: () => Rect | undefined, set: (area: Rect | undefined) => void, signal: AbortSignal): void {
  const { stage } = desk.page;
  const { camera } = stage;
  const { canvas } = desk.overlay;
  const pointers = new Map<number, Point>(); // px
  let drag: (Grip & { readonly before: Rect | undefined }) | null = null;
  const abandon = () => {
    if (drag) set(drag.before);
    drag = null;
  };
  canvas.addEventListener("pointerdown", (e) => {
    canvas.setPointerCapture(e.pointerId);
    pointers.set(e.pointerId, { x: e.clientX, y: e.clientY });
    if (pointers.size > 1 || e.button !== 0) return abandon(); // the first finger of a pinch did not mean to draw
    drag = { before: get(), ...grip(get(), camera.toBoard(e.clientX, e.clientY), GRAB_PX / camera.view.zoom) };
  }, { signal });
  canvas.addEventListener("pointermove", (e) => {
    const [from, to] = [pointers.get(e.pointerId), { x: e.clientX, y: e.clientY }];
    if (from === undefined) return;
    pointers.set(e.pointerId, to);
    if (drag) {
      const at = camera.toBoard(to.x, to.y);
      const [x, width] = span(drag.anchor.x, at.x + drag.offset.x, size.width);
      const [y, height] = span(drag.anchor.y, at.y + drag.offset.y, size.height);
      return set({ x, y, width, height });
    }
    camera.panBy((to.x - from.x) / pointers.size, (to.y - from.y) / pointers.size);
    const other = [...pointers.values()].find((p) => p !== to);
    if (other) camera.zoomAt((to.x + other.x) / 2, (to.y + other.y) / 2, (camera.view.zoom * (1 + distance(to, other))) / (1 + distance(from, other)));
    stage.moved();
  }, { signal });
  canvas.addEventListener("pointercancel", abandon, { signal });
  for (const name of ["pointerup", "pointercancel"] as const) {
    canvas.addEventListener(name, (e) => {
      pointers.delete(e.pointerId);
      drag = null;
    }, { signal });
  }
  canvas.addEventListener("contextmenu", (e) => e.preventDefault(), { signal });
  canvas.addEventListener("wheel", (e) => {
    e.preventDefault();
    stage.canvas.dispatchEvent(new WheelEvent("wheel", e));
  }, { signal, passive: false });
}

/** How a drag holds a rectangle, in tiles: anchor stays where it is, and the opposite corner follows the pointer at an offset. */
interface Grip {
  readonly anchor: Point;
  readonly offset: Point;
}

/** Grabs the nearest corner of an area if it is within reach, and otherwise starts a new area. */
function grip(area: Rect | undefined, at: Point, reach: number): Grip {
  const fresh = { anchor: at, offset: { x: 0, y: 0 } };
  if (!area) return fresh;
  const axis = (p: number, start: number, length: number) => {
    const [first, last] = [start + 0.5, start + length - 0.5];
    return p < start + length / 2 ? { edge: start, near: first, far: last } : { edge: start + length, near: last, far: first };
  };
  const [x, y] = [axis(at.x, area.x, area.width), axis(at.y, area.y, area.height)];
  if (distance(at, { x: x.edge, y: y.edge }) > reach) return fresh;
  return { anchor: { x: x.far, y: y.far }, offset: { x: x.near - at.x, y: y.near - at.y } };
}

/** Returns the first tile and the number of tiles between two coordinates, both included, on a side of the board. */
function span(a: number, b: number, side: number): [number, number] {
  const tile = (p: number) => clamp(Math.floor(p), 0, side - 1);
  return [Math.min(tile(a), tile(b)), Math.abs(tile(a) - tile(b)) + 1];
}

const distance = (a: Point, b: Point) => Math.hypot(a.x - b.x, a.y - b.y);
