// Choosing a rectangle: one finger or the mouse draws it, its corners adjust it, and four fields serve the keyboard.

import { h, t } from "../../app.js";
import type { Rect } from "../../protocol/api.gen.ts";
import { areaStrokes, followStrokes } from "../templates/strokes.ts";
import type { Desk } from "./desk.ts";
import type { Marks, Picture } from "./overlay.ts";
import { field, hint, numberInput } from "./widgets.ts";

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
  const { stage } = desk.page;
  followStrokes(desk.overlay.canvas, stage, areaStrokes(stage, { width, height }, () => marks.area, set), listening.signal);
  showWholeBoard(desk, listening.signal);
  if (!picture) return;
  stage.camera.setBoard(width, height); // the picture may be larger than the board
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
