// Canvas helpers that work both on the main thread and in a worker.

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
 * Returns a canvas's 2D context, or throws. It caches the context, because Firefox refuses a second getContext call on a canvas that was
 * transferred to a worker.
 */
export function penOf(sheet: Sheet, how?: CanvasRenderingContext2DSettings): Pen {
  const known = pens.get(sheet);
  if (known !== undefined) return known;
  const pen = (sheet as HTMLCanvasElement).getContext("2d", how);
  if (pen === null) throw new Error("this browser has no 2D canvas");
  pens.set(sheet, pen);
  return pen;
}
