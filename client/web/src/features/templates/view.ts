// Moves the camera so that tiles appear between the panels.

import { ZOOM_CLOSE } from "../../engine/camera.ts";
import type { Size } from "../../engine/scene.ts";
import type { Stage } from "../../page/board/stage.ts";
import type { Point } from "../../protocol/grid.ts";

/** The share of the free area that a whole template takes. */
const FILL = 0.7;

/** Returns where a point of the board is in the viewport, in CSS pixels. */
export function onScreen({ camera: { viewport } }: Stage, x: number, y: number): Point {
  return { x: viewport.deviceX(x) / viewport.ratio, y: viewport.deviceY(y) / viewport.ratio };
}

/** Reports whether a point of the board is in the viewport. */
export function isInView(stage: Stage, x: number, y: number): boolean {
  const at = onScreen(stage, x, y);
  return at.x > 0 && at.y > 0 && at.x < stage.camera.width && at.y < stage.camera.height;
}

/** Reports whether a panel hides a point of the board. */
export function isUnderPanel(stage: Stage, x: number, y: number): boolean {
  const at = onScreen(stage, x, y);
  return Boolean(document.elementFromPoint(at.x, at.y)?.closest(".upper, .dock"));
}

/** Returns the area between the banners and the dock, in CSS pixels. */
function freeArea(): { top: number; bottom: number } {
  const box = (selector: string) => document.querySelector(selector)!.getBoundingClientRect();
  return { top: box(".banners").bottom, bottom: box(".dock").top };
}

/** Flies so that a point of the board is in the middle of the free area. */
function centre(stage: Stage, x: number, y: number, zoom: number): void {
  const { top, bottom } = freeArea();
  stage.goTo({ x, y: y + (stage.camera.height - top - bottom) / 2 / zoom, zoom });
}

export function showArea(stage: Stage, { x, y, width, height }: Point & Size): void {
  const { top, bottom } = freeArea();
  const zoom = FILL * Math.min(stage.camera.width / width, Math.max(bottom - top, stage.camera.height / 4) / height);
  centre(stage, x + width / 2, y + height / 2, stage.camera.crisp(Math.min(ZOOM_CLOSE, zoom), Math.floor));
}

/** Flies to a tile, unless it is already large and clear of all panels. */
export function showTile(stage: Stage, { x, y }: Point): void {
  const { view, flying } = stage.camera;
  const corners = [-0.5, 1.5].flatMap((dx) => [-0.5, 1.5].map((dy) => onScreen(stage, x + dx, y + dy)));
  if (!flying && Math.round(view.zoom) >= ZOOM_CLOSE && corners.every((p) => document.elementFromPoint(p.x, p.y) === stage.canvas)) return;
  centre(stage, x + 0.5, y + 0.5, Math.max(ZOOM_CLOSE, view.zoom));
}
