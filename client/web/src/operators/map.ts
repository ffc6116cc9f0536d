// The map: the board's picture with the regions over it. The operator selects regions on it, and can zoom in.

import { h } from "../page/base/dom.ts";
import { t } from "../page/base/i18n.ts";
import type { Rect } from "../protocol/api.gen.ts";
import { FRAME_PX_MIN, Layer, type Scene } from "./overlay.ts";
import { BLOCK_SIZE, changedRegions, type Layout, type Region, type Tile } from "./regions.ts";
import { areaOf, stepFrom, type Selection } from "./selection.ts";

/** How long the regions that have changed stand out. They then fade, unless the operator prefers reduced motion. */
const HIGHLIGHT_MS = 2500;
/** The side of a block on the zoomed map. A finger can hit that. */
const ZOOMED_BLOCK_PX = 40;

const ARROWS: Readonly<Record<string, readonly [number, number]>> = {
  ArrowLeft: [-1, 0], ArrowRight: [1, 0], ArrowUp: [0, -1], ArrowDown: [0, 1],
};

/**
 * The element scrolls over a sheet that has the whole board.
 * A zoomed sheet is too large for a canvas, so the layers cover only its visible part.
 */
export class RegionMap {
  private readonly picture = h("canvas", { id: "picture" });
  private readonly highlights = h("canvas", { id: "highlights" });
  private readonly overlay = h("canvas", { id: "overlay" });
  private readonly layers = h("div", { id: "layers" }, this.highlights, this.overlay);
  private readonly cursor = h("div", { id: "cursor", hidden: true });
  /** Surrounds the regions that a merge would take. */
  private readonly outline = h("div", { id: "outline", hidden: true });
  private readonly sheet = h("div", { id: "sheet" }, this.picture, this.layers, this.cursor, this.outline);
  readonly element = h("div", { id: "map", tabindex: 0, role: "application", "aria-label": t("map.label") });

  selection: Selection | undefined;
  /** The tile below the mouse. */
  pointedAt: Tile | undefined;
  isZoomed = false;

  private readonly onChange: (what: "selection" | "pointer") => void;
  private scene: Scene | undefined;
  /** The anchor of the selection that a pointer is dragging. */
  private draggedFrom: Tile | undefined;
  private pictureTag: string | null = null;
  private highlighted: readonly Region[] = [];
  private highlightTimer = 0;

  constructor(onChange: (what: "selection" | "pointer") => void) {
    const { element, sheet } = this;
    this.onChange = onChange;
    element.append(sheet);
    // After a graphics reset, the next polls redraw all three canvases.
    this.picture.addEventListener("contextrestored", () => (this.pictureTag = null));
    sheet.addEventListener("pointerdown", (e) => this.onPointerDown(e));
    sheet.addEventListener("pointermove", (e) => this.onPointerMove(e));
    sheet.addEventListener("pointerup", (e) => this.onPointerUp(e));
    sheet.addEventListener("pointercancel", () => (this.draggedFrom = undefined));
    sheet.addEventListener("pointerleave", () => this.pointAt(undefined));
    element.addEventListener("keydown", (e) => this.onKey(e));
    element.addEventListener("scroll", () => this.draw());
  }

  /** Shows the board's picture from a response, unless it is the one on show. */
  async readPicture(response: Response): Promise<void> {
    const tag = response.headers.get("ETag");
    const png = await response.blob();
    if (tag !== null && tag === this.pictureTag) return;
    const bitmap = await createImageBitmap(png);
    this.picture.width = bitmap.width;
    this.picture.height = bitmap.height;
    this.picture.getContext("2d")!.drawImage(bitmap, 0, 0);
    this.pictureTag = tag;
    bitmap.close();
  }

  show(scene: Scene): void {
    const { layout } = scene;
    const changed = changedRegions(this.scene?.layout ?? layout, layout);
    this.scene = scene;
    if (changed.length > 0) this.highlight(changed);
    this.element.style.setProperty("--ratio", String(layout.width / layout.height));
    this.draw();
  }

  /** Reports whether single blocks are too small to hit on the whole board. */
  needsZoom(layout: Layout): boolean {
    return (BLOCK_SIZE * this.element.offsetWidth) / layout.width < FRAME_PX_MIN;
  }

  /** Zooms in on the selection, or out to the whole board. */
  toggleZoom(): void {
    if (this.scene === undefined) return;
    const { layout } = this.scene;
    const { element } = this;
    this.isZoomed = !this.isZoomed;
    element.classList.toggle("zoomed", this.isZoomed);
    const pxPerTile = ZOOMED_BLOCK_PX / BLOCK_SIZE;
    this.sheet.style.width = this.isZoomed ? `${layout.width * pxPerTile}px` : "";
    const { x, y } = this.selection?.head ?? { x: layout.width / 2, y: layout.height / 2 };
    element.scrollTo(x * pxPerTile - element.clientWidth / 2, y * pxPerTile - element.clientHeight / 2);
  }

  select(selection: Selection | undefined): void {
    this.selection = selection;
    this.draw();
    this.onChange("selection");
  }

  private draw(): void {
    if (this.scene === undefined) return;
    const { layout, nodes } = this.scene;
    const { scrollLeft, scrollTop, clientWidth, clientHeight } = this.element;
    const tilesPerPx = layout.width / this.sheet.clientWidth;
    const view = {
      x: scrollLeft * tilesPerPx, y: scrollTop * tilesPerPx,
      width: clientWidth * tilesPerPx, height: clientHeight * tilesPerPx,
    };
    placeOver(this.layers, view, layout);
    this.picture.classList.toggle("enlarged", this.picture.width < this.sheet.clientWidth * devicePixelRatio);
    const overlay = new Layer(this.overlay, view);
    overlay.drawRegions(this.scene);
    // The page may learn a new node's colour only after the node has taken its regions.
    if (this.highlights.classList.contains("lit")) {
      new Layer(this.highlights, view).drawHighlights(this.highlighted, nodes);
    }
    this.drawCursor(layout);

    this.outline.hidden = this.selection === undefined;
    if (this.selection === undefined) return;
    const area = areaOf(this.selection);
    const selected = layout.regionsIn(area);
    const whole = layout.wholeRegionsAround(area);
    overlay.drawSelection(selected);
    placeOver(this.outline, whole, layout);
    this.outline.classList.toggle("grown", layout.regionsIn(whole).length > selected.length);
  }

  private drawCursor(layout: Layout): void {
    this.cursor.hidden = this.pointedAt === undefined;
    if (this.pointedAt !== undefined) placeOver(this.cursor, layout.regionAt(this.pointedAt), layout);
  }

  private highlight(changed: readonly Region[]): void {
    this.highlighted = changed;
    this.highlights.classList.add("lit");
    clearTimeout(this.highlightTimer);
    this.highlightTimer = window.setTimeout(() => this.highlights.classList.remove("lit"), HIGHLIGHT_MS);
  }

  /** A finger drags only from the selection. Elsewhere it scrolls, or selects when it lifts. */
  private onPointerDown(e: PointerEvent): void {
    const head = this.tileAt(e);
    if (head === undefined || e.button !== 0 || (e.pointerType !== "mouse" && e.target !== this.outline)) return;
    this.draggedFrom = (e.shiftKey ? this.selection?.anchor : undefined) ?? head;
    this.sheet.setPointerCapture(e.pointerId);
    this.pointedAt = undefined;
    this.select({ anchor: this.draggedFrom, head });
  }

  private onPointerMove(e: PointerEvent): void {
    const head = this.tileAt(e);
    if (head === undefined) return;
    if (this.draggedFrom !== undefined) this.select({ anchor: this.draggedFrom, head });
    else if (e.pointerType === "mouse") this.pointAt(head);
  }

  private onPointerUp(e: PointerEvent): void {
    const head = this.tileAt(e);
    if (head !== undefined && e.button === 0) this.select({ anchor: this.draggedFrom ?? head, head });
    this.draggedFrom = undefined;
  }

  private onKey(e: KeyboardEvent): void {
    if (e.key === "Escape") this.select(undefined);
    const direction = ARROWS[e.key];
    if (direction === undefined || e.altKey || e.metaKey || this.scene === undefined) return;
    e.preventDefault();
    const { layout } = this.scene;
    const head = this.selection === undefined ? { x: 0, y: 0 } : stepFrom(layout, this.selection.head, direction);
    this.pointedAt = undefined;
    this.select({ anchor: (e.shiftKey ? this.selection?.anchor : undefined) ?? head, head });
    if (this.isZoomed) this.outline.scrollIntoView({ block: "nearest", inline: "nearest" });
  }

  private pointAt(tile: Tile | undefined): void {
    if (this.scene === undefined) return;
    this.pointedAt = tile;
    this.drawCursor(this.scene.layout);
    this.onChange("pointer");
  }

  private tileAt(e: PointerEvent): Tile | undefined {
    if (this.scene === undefined) return undefined;
    const { layout } = this.scene;
    const { left, top, width } = this.sheet.getBoundingClientRect();
    const tilesPerPx = layout.width / width;
    return layout.clamp({ x: (e.clientX - left) * tilesPerPx, y: (e.clientY - top) * tilesPerPx });
  }
}

/** Puts a child of the sheet over some tiles. */
function placeOver({ style }: HTMLElement, { x, y, width, height }: Rect, layout: Layout): void {
  const across = (tiles: number) => `${(100 * tiles) / layout.width}%`;
  const down = (tiles: number) => `${(100 * tiles) / layout.height}%`;
  Object.assign(style, { left: across(x), top: down(y), width: across(width), height: down(height) });
}
