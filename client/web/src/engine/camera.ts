// The camera pans and zooms the viewport (viewport.ts). Zoom is CSS pixels (px) per tile.
//
// A zoom is "crisp" if a tile covers a whole number of device pixels, so that all tiles look the same size. Clicks,
// keys and wheel notches end on a crisp zoom. A "fitted" view shows the whole board, and need not be crisp. A "flight"
// is an animated move from one view to another.

import { clamp, type Point } from "../protocol/grid.ts";
import { contains, type Area } from "../protocol/settings.ts";
import { Viewport, type View } from "./viewport.ts";

/** The maximum zoom, px per tile. */
export const ZOOM_MAX = 64;
/** Every board can zoom out this far. A board that would not fit can zoom out further. */
export const ZOOM_FAR = 0.1;
/** From this zoom on, a tile is large enough to click, and the grid is drawn. */
export const ZOOM_AIM = 8;
/** The zoom that a tap on a distant board goes to. */
export const ZOOM_CLOSE = 24;

/** The fraction of the uncovered viewport that a fitted board fills. */
const FIT_FRACTION = 0.96;
/** A fitted view rounds its zoom down to a crisp zoom, if the board keeps at least this fraction of its size. */
const CRISP_FRACTION_MIN = 0.96;

interface Flight {
  readonly from: View;
  readonly to: View;
  readonly startMs: number;
  readonly durationMs: number;
}

export class Camera {
  #viewport = new Viewport({ x: 0, y: 0, zoom: 1 }, 1, 1, 1);
  #board: Area = { x: 0, y: 0, width: 1, height: 1 }; // the part of the board that is shown, in tiles
  #coveredTop = 0; // px of the viewport that lie under panels
  #coveredBottom = 0;
  #coveredSides = 0; // on each side
  #fitted = false; // nobody has moved the view since it showed the whole board
  #flight: Flight | null = null;

  /** The current viewport. Every change creates a new object. */
  get viewport(): Viewport {
    return this.#viewport;
  }

  get view(): View {
    return this.#viewport.view;
  }

  /** The view at the end of the current flight, or else the current view. */
  get target(): View {
    return this.#flight?.to ?? this.view;
  }

  /** The view, rounded to the tile at its centre and clamped to the board. */
  get spot(): View {
    const { x, y, width, height } = this.#board;
    const within = (v: number, first: number, side: number) => clamp(Math.floor(v), first, first + side - 1);
    return { x: within(this.view.x, x, width), y: within(this.view.y, y, height), zoom: this.view.zoom };
  }

  /** The viewport's width, px. */
  get width(): number {
    return this.#viewport.width;
  }

  get height(): number {
    return this.#viewport.height;
  }

  /** Device pixels per CSS pixel. */
  get ratio(): number {
    return this.#viewport.ratio;
  }

  /** The minimum zoom. It shows at least the whole board and a margin. */
  get zoomMin(): number {
    return Math.min(ZOOM_FAR, this.fitZoom * 0.8);
  }

  /** The zoom at which the whole board just fits. */
  get fitZoom(): number {
    // The board gets at least a third of the height, even if the panels leave less.
    const freeHeight = Math.max(this.height / 3, this.height - this.#coveredTop - this.#coveredBottom);
    const freeWidth = this.width - 2 * this.#coveredSides;
    const fillingZoom = Math.min(freeWidth / this.#board.width, freeHeight / this.#board.height);
    const exact = Math.min(ZOOM_MAX, FIT_FRACTION * fillingZoom);
    const crisp = this.crisp(exact, Math.floor);
    return crisp >= CRISP_FRACTION_MIN * exact ? crisp : exact;
  }

  /** Whether the view shows the whole board and has not moved since fit was called. */
  get fitted(): boolean {
    return this.#fitted;
  }

  /**
   * Sets the viewport's size and the margins that panels cover, in px. It keeps the centre, or refits a fitted board.
   */
  setViewport(width: number, height: number, ratio: number, coveredTop = 0, coveredBottom = 0, coveredSides = 0): void {
    this.#viewport = new Viewport(this.view, Math.max(1, width), Math.max(1, height), ratio);
    this.#coveredTop = coveredTop;
    this.#coveredBottom = coveredBottom;
    this.#coveredSides = coveredSides;
    this.#setView(this.view);
    if (this.#fitted) this.fit();
  }

  /** Sets the size and the top left tile of the shown part of the board, and clamps the view to that part. */
  setBoard(width: number, height: number, x = 0, y = 0): void {
    this.#board = { x, y, width, height };
    this.#setView(this.view);
  }

  /** Shows the whole board between the panels. */
  fit(): void {
    this.#flight = null;
    this.#setView(this.#fitView());
    this.#fitted = true;
  }

  /** Animates to a view of the whole board. */
  flyToFit(nowMs: number, durationMs: number): void {
    this.flyTo(this.#fitView(), nowMs, durationMs);
    this.#fitted = true;
  }

  #fitView(): View {
    const { x, y, width, height } = this.#board;
    const zoom = this.fitZoom;
    return { x: x + width / 2, y: y + height / 2 + (this.#coveredBottom - this.#coveredTop) / 2 / zoom, zoom };
  }

  /** Drags the board by (dx, dy) px. */
  panBy(dx: number, dy: number): void {
    this.#flight = null;
    this.#fitted = false;
    const { x, y, zoom } = this.view;
    this.#setView({ x: x - dx / zoom, y: y - dy / zoom, zoom });
  }

  /** Zooms so that the board's point under (px, py) stays under it. */
  zoomAt(px: number, py: number, zoom: number): void {
    this.#flight = null;
    this.#fitted = false;
    this.#setView(this.#anchoredView(px, py, zoom));
  }

  /** Zooms by about a factor, at least to the next crisp zoom, with (px, py) fixed. */
  zoomStep(px: number, py: number, factor: number): void {
    this.zoomAt(px, py, this.#steppedZoom(this.view.zoom, factor));
  }

  /** Snaps to the nearest crisp zoom, with (px, py) fixed. Call this when a pinch ends. */
  snapZoom(px: number, py: number): void {
    this.zoomAt(px, py, this.crisp(this.view.zoom, Math.round));
  }

  /** Starts a flight to a view. The zoom is made crisp, unless it is fitZoom. Call `step` to advance the flight. */
  flyTo(view: View, nowMs: number, durationMs: number): void {
    this.#fitted = false;
    const zoom = view.zoom === this.fitZoom ? view.zoom : this.crisp(view.zoom, Math.round);
    const to = this.#clamped({ ...view, zoom });
    if (durationMs <= 0) {
      this.#flight = null;
      this.#setView(to);
      return;
    }
    this.#flight = { from: this.view, to, startMs: nowMs, durationMs };
  }

  /** Flies just far enough to show a tile clear of the edges and panels, at minZoom or closer. */
  flyToShow(tile: Point, minZoom: number, nowMs: number, durationMs: number): void {
    const zoom = Math.max(this.target.zoom, minZoom);
    const from = this.target;
    const margin = Math.min(3 * zoom, this.height / 8, this.width / 8); // three tiles, or less on a small screen
    // Moves the centre along one axis until the tile is visible. pxBefore and pxAfter are the distances from the centre
    // to the two edges of the uncovered screen.
    const axis = (centre: number, tileAt: number, pxBefore: number, pxAfter: number) =>
      clamp(centre, tileAt + 1 - (pxAfter - margin) / zoom, tileAt + (pxBefore - margin) / zoom);
    const x = axis(from.x, tile.x, this.width / 2, this.width / 2);
    const y = axis(from.y, tile.y, this.height / 2 - this.#coveredTop, this.height / 2 - this.#coveredBottom);
    if (x !== from.x || y !== from.y || zoom !== from.zoom) this.flyTo({ x, y, zoom }, nowMs, durationMs);
  }

  /** Like zoomStep, but as a flight. */
  flyStep(px: number, py: number, factor: number, nowMs: number, durationMs: number): void {
    const from = this.target.zoom;
    this.flyTo(this.#anchoredView(px, py, this.#steppedZoom(from, factor)), nowMs, durationMs);
  }

  /** Whether a flight is in progress. */
  get flying(): boolean {
    return this.#flight !== null;
  }

  /** Advances the flight. Returns true while it continues. */
  step(nowMs: number): boolean {
    if (this.#flight === null) return false;
    const { from, to, startMs, durationMs } = this.#flight;
    const elapsed = clamp((nowMs - startMs) / durationMs, 0, 1);
    const eased = 1 - (1 - elapsed) ** 3;
    // The zoom changes geometrically. x and y change in proportion to 1/zoom, which is the size of the visible area.
    // As a result, the point that the player zooms into does not move on the screen.
    const zoom = from.zoom * (to.zoom / from.zoom) ** eased;
    const progress = to.zoom === from.zoom ? eased : (1 / from.zoom - 1 / zoom) / (1 / from.zoom - 1 / to.zoom);
    this.#setView({ x: from.x + (to.x - from.x) * progress, y: from.y + (to.y - from.y) * progress, zoom });
    if (elapsed === 1) {
      this.#setView(to);
      this.#flight = null;
    }
    return this.#flight !== null;
  }

  /** The board's point under a point of the viewport. */
  toBoard(px: number, py: number): { x: number; y: number } {
    return this.#viewport.toBoard(px, py);
  }

  /** The tile under a point of the viewport, or null outside the board. */
  tileAt(px: number, py: number): { x: number; y: number } | null {
    const p = this.toBoard(px, py);
    return contains(this.#board, p) ? { x: Math.floor(p.x), y: Math.floor(p.y) } : null;
  }

  /** Rounds a zoom to whole device pixels per tile. A zoom below one device pixel is returned unchanged. */
  crisp(zoom: number, round: (v: number) => number): number {
    const device = zoom * this.ratio;
    return device < 1 ? zoom : Math.max(1, round(device)) / this.ratio;
  }

  /** About zoom * factor, but at least the next crisp zoom in that direction. */
  #steppedZoom(zoom: number, factor: number): number {
    const wanted = this.crisp(zoom * factor, Math.round);
    const epsilon = 1e-9; // absorbs floating-point errors
    if (factor > 1) {
      const largerPixels = Math.floor(zoom * this.ratio + epsilon) + 1; // device pixels per tile
      return wanted > zoom + epsilon ? wanted : largerPixels / this.ratio;
    }
    if (wanted < zoom - epsilon) return wanted;
    const smallerPixels = Math.ceil(zoom * this.ratio - epsilon) - 1;
    return smallerPixels >= 1 ? smallerPixels / this.ratio : zoom * factor;
  }

  /** Returns the view at another zoom in which the same point of the board lies under (px, py). */
  #anchoredView(px: number, py: number, zoom: number): View {
    const at = this.toBoard(px, py);
    const z = this.#clampedZoom(zoom);
    return { x: at.x - (px - this.width / 2) / z, y: at.y - (py - this.height / 2) / z, zoom: z };
  }

  #clampedZoom(zoom: number): number {
    return clamp(zoom, this.zoomMin, ZOOM_MAX);
  }

  #clamped(v: View): View {
    const { x, y, width, height } = this.#board;
    return { x: clamp(v.x, x, x + width), y: clamp(v.y, y, y + height), zoom: this.#clampedZoom(v.zoom) };
  }

  #setView(view: View): void {
    this.#viewport = new Viewport(this.#clamped(view), this.width, this.height, this.ratio);
  }
}
