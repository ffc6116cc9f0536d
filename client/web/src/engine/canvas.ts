// Canvases as the painter has them, in the page and in workers.

export type Sheet = HTMLCanvasElement | OffscreenCanvas;
export type Pen = CanvasRenderingContext2D | OffscreenCanvasRenderingContext2D;

export function sheetOf(width: number, height: number): Sheet {
  if (typeof OffscreenCanvas === "function") return new OffscreenCanvas(width, height);
  const sheet = document.createElement("canvas");
  sheet.width = width;
  sheet.height = height;
  return sheet;
}

const pens = new WeakMap<Sheet, Pen>();

/**
 * What draws on a canvas; fails where the browser has none. The browser is asked once for each canvas: Firefox refuses a second request for
 * one that the page has given to the worker.
 */
export function penOf(sheet: Sheet, how?: CanvasRenderingContext2DSettings): Pen {
  const known = pens.get(sheet);
  if (known !== undefined) return known;
  const pen = (sheet as HTMLCanvasElement).getContext("2d", how);
  if (pen === null) throw new Error("this browser has no 2D canvas");
  pens.set(sheet, pen);
  return pen;
}
