// Draws a scene (scene.ts) on the viewport's canvas: background, overview, tiles (pages.ts), heat map, templates and marks (marks.ts).
// Positions snap to device pixels to avoid seams and blur. It runs in a worker or on the main thread.

import { HeatLayer } from "./heat-layer.ts";
import { ZOOM_AIM } from "./camera.ts";
import { browserClock } from "./clock.ts";
import { CHUNK_SIZE, rectHas, rectWithin, sameRect, type ChunkRect, NO_CHUNKS } from "../protocol/grid.ts";
import { Heat, HEAT_CELL } from "./heat.ts";
import { drawTarget, TemplateLayer } from "./template-layer.ts";
import { drawGrid, drawMarks, drawRings, drawSymbols } from "./marks.ts";
import { Mirror } from "./mirror.ts";
import type { Chunks, Drawing } from "./worker-messages.ts";
import { Pages, pagesWith, PAGE_SIZE, reductionFor, type Reduction } from "./pages.ts";
import type { Picture } from "./past.ts";
import { ProtectedLayer } from "./protected-layer.ts";
import { emptyScene, type Scene, type Size } from "./scene.ts";
import { contextOf, createCanvas, type Context2D, type AnyCanvas } from "./canvas.ts";
import { Viewport } from "./viewport.ts";
import { MinimapLayer } from "./minimap-layer.ts";
import type { Tiles } from "../protocol/wire.ts";

/** Darkens the board under the heat map, which would otherwise look like more tiles. */
const HEAT_SHADE = "rgba(10,14,30,.78)";

/** A board with its cached pages. */
class Painting<T extends Picture = Picture> {
  readonly board: T;
  readonly pages: Pages;
  #scope: ChunkRect;

  constructor(board: T) {
    this.board = board;
    this.pages = new Pages(board);
    this.#scope = board.scope;
  }

  /** Catches up with the board's scope. Returns true if it changed. */
  follow(): boolean {
    const before = this.#scope;
    const { scope } = this.board;
    if (sameRect(before, scope)) return false;
    this.#scope = scope;
    this.pages.follow(before, scope);
    return true;
  }
}

export class Painter {
  readonly #canvas: AnyCanvas;
  readonly #ctx: Context2D;
  readonly #scene = emptyScene();
  readonly #live: Painting;
  #loaded = false; // the live board has arrived
  #still: Painting<Mirror> | null = null; // a past or saved board, drawn instead of the live one
  readonly #template = new TemplateLayer();
  readonly #protected = new ProtectedLayer();
  /** Where people paint. */
  readonly heat = new Heat();
  readonly #heatLayer = new HeatLayer(this.heat, browserClock, (picture) => this.#takeHeat(picture));
  readonly #heatCanvas = createCanvas(1, 1);
  #warm = false;
  readonly #map: MinimapLayer;
  #asked = false; // an animation frame is requested
  #view = NO_CHUNKS; // the visible chunks at the last draw

  /** Called once, when the first board has been drawn. */
  onFirstDraw: (() => void) | null = null;

  /** Takes the canvases of the board and the minimap. */
  constructor(canvas: AnyCanvas, map: AnyCanvas, live: Picture) {
    this.#live = new Painting(live);
    this.#canvas = canvas;
    this.#ctx = contextOf(canvas, { alpha: false });
    this.#map = new MinimapLayer(map, this.#scene, () => (this.#ready ? (this.#still ?? this.#live).board : null));
  }

  /** Whether there is a board to show. */
  get #ready(): boolean {
    return this.#loaded || this.#still !== null;
  }

  take(d: Drawing): void {
    switch (d.kind) {
      case "scene":
        return this.#change(d.change);
      case "chunks":
        return this.#replace(d);
      case "look":
        this.#still?.pages.clear();
        this.#still = d.live ? null : new Painting(new Mirror());
        this.#still?.pages.setColours(this.#scene.colours);
        this.#stale();
    }
  }

  /** Marks tiles of the live board as changed. Null means the whole chunk. */
  changed(chunk: number, tiles: Tiles | null): void {
    this.#live.pages.mark(chunk, tiles);
    if (tiles !== null) {
      this.heat.add(chunk, tiles, browserClock.now());
      this.#heatLayer.stir();
    }
    if (this.#still !== null) return;
    this.#map.stale();
    if (tiles === null || rectHas(this.#view, chunk)) this.#due();
  }

  /** The scene as the page last described it. */
  get scene(): Readonly<Scene> {
    return this.#scene;
  }

  #takeHeat(picture: ImageData | null): void {
    this.#warm = picture !== null;
    if (picture !== null) {
      this.#heatCanvas.width = picture.width;
      this.#heatCanvas.height = picture.height;
      contextOf(this.#heatCanvas).putImageData(picture, 0, 0);
    }
    this.#due();
  }

  /** Redraws if the live board has arrived, was discarded, or has another scope. */
  follow(loaded: boolean): void {
    if (this.#live.follow() || loaded !== this.#loaded) this.#stale();
    this.#loaded = loaded;
  }

  #change(change: Partial<Scene>): void {
    const { colours, device, heat, templates, sight, board } = change;
    if (change.overview !== undefined) this.#scene.overview?.close(); // frees megabytes without waiting for garbage collection
    Object.assign(this.#scene, change);
    if (sight !== undefined) this.#scene.sight = Viewport.of(sight);
    if (colours !== undefined) for (const p of [this.#live, this.#still]) p?.pages.setColours(colours);
    if (templates !== undefined) this.#template.take(templates);
    if (board !== undefined && board !== null) this.#heatLayer.setSize(board.width, board.height);
    if (heat !== undefined) this.#heatLayer.on = heat;
    if ([change.map, board, change.overview, colours].some((v) => v !== undefined)) this.#map.stale(true);
    if (device === undefined) return this.#due();
    this.#canvas.width = device.width;
    this.#canvas.height = device.height;
    this.#draw(performance.now()); // a resized canvas is black
  }

  #replace(chunks: Chunks): void {
    const still = this.#still;
    if (still === null) return;
    still.board.replace(chunks);
    still.follow();
    for (const chunk of [...chunks.ids, ...chunks.blank]) still.pages.mark(chunk, null);
    this.#stale();
  }

  /** Schedules a redraw of the board and the minimap. */
  #stale(): void {
    this.#map.stale();
    this.#due();
  }

  /** Schedules a redraw. */
  #due(): void {
    if (this.#asked) return;
    this.#asked = true;
    requestAnimationFrame((now) => {
      this.#asked = false;
      this.#draw(now);
    });
  }

  #draw(nowMs: number): void {
    const { board, grid, symbols, theme, sight, colours, rings } = this.#scene;
    const ctx = this.#ctx;
    ctx.fillStyle = theme.backdrop;
    ctx.fillRect(0, 0, this.#canvas.width, this.#canvas.height);
    if (board === null) return;
    this.#view = this.#chunksInView(board);
    const shown = this.#still ?? this.#live;
    this.#drawBackground(board, shown.board);
    const by = reductionFor(sight.view.zoom * sight.ratio);
    if (!this.#ready) return shown.pages.prepare(this.#view, by);
    if (this.#drawPages(board, shown.pages, by, nowMs)) this.#due();
    if (this.#warm) this.#drawHeat(board);
    this.#template.draw(ctx, this.#scene);
    if (symbols) drawSymbols(ctx, sight, board, shown.board, colours.light);
    if (grid && sight.view.zoom >= ZOOM_AIM) drawGrid(ctx, sight, board);
    this.#protected.draw(ctx, this.#scene);
    drawRings(ctx, sight, board, rings);
    drawMarks(ctx, this.#scene);
    drawTarget(ctx, this.#scene);
    this.onFirstDraw?.();
    this.onFirstDraw = null;
  }

  #chunksInView({ width, height }: Size): ChunkRect {
    const { sight } = this.#scene;
    const from = sight.toBoard(0, 0);
    const to = sight.toBoard(sight.width, sight.height);
    const first = (v: number) => Math.max(0, Math.floor(v / CHUNK_SIZE));
    const count = (a: number, b: number, side: number) => Math.max(0, Math.ceil(Math.min(b, side) / CHUNK_SIZE) - first(a));
    return { col: first(from.x), row: first(from.y), cols: count(from.x, to.x, width), rows: count(from.y, to.y, height) };
  }

  /** Draws the board's border and background, and the overview if loaded tiles do not cover the view. */
  #drawBackground({ width, height }: Size, board: Picture): void {
    const { sight, theme, overview } = this.#scene;
    const ctx = this.#ctx;
    const [x0, y0, x1, y1] = [sight.deviceX(0), sight.deviceY(0), sight.deviceX(width), sight.deviceY(height)];
    const edge = Math.max(1, Math.round(sight.ratio));
    ctx.fillStyle = theme.edge;
    ctx.fillRect(x0 - edge, y0 - edge, x1 - x0 + 2 * edge, y1 - y0 + 2 * edge);
    ctx.fillStyle = theme.unknown;
    ctx.fillRect(x0, y0, x1 - x0, y1 - y0);
    if (overview === null || (this.#ready && sameRect(rectWithin(this.#view, board.scope), this.#view))) return;
    ctx.imageSmoothingEnabled = true;
    ctx.drawImage(overview, x0, y0, x1 - x0, y1 - y0);
  }

  /** Draws the visible pages. Returns true if painting is unfinished and needs another frame. */
  #drawPages(board: Size, pages: Pages, by: Reduction, nowMs: number): boolean {
    const { sight } = this.#scene;
    const ctx = this.#ctx;
    const deviceZoom = sight.view.zoom * sight.ratio;
    ctx.imageSmoothingEnabled = deviceZoom < 1;
    ctx.imageSmoothingQuality = "low";
    const more = pages.paint(this.#view, by, nowMs);
    const view = pagesWith(this.#view);
    let drawn = 0;
    for (let row = view.row; row < view.row + view.rows; row++) {
      for (let col = view.col; col < view.col + view.cols; col++) {
        const picture = pages.canvas(col, row, by);
        if (picture === null) continue;
        const [x, y] = [col * PAGE_SIZE, row * PAGE_SIZE];
        const width = Math.min(PAGE_SIZE, board.width - x);
        const height = Math.min(PAGE_SIZE, board.height - y);
        const shrink = picture.width / PAGE_SIZE;
        const [x0, y0] = [sight.deviceX(x), sight.deviceY(y)];
        ctx.drawImage(picture, 0, 0, width * shrink, height * shrink, x0, y0, sight.deviceX(x + width) - x0, sight.deviceY(y + height) - y0);
        drawn++;
      }
    }
    pages.trim(drawn);
    return more;
  }

  #drawHeat(board: Size): void {
    const { sight } = this.#scene;
    const [x0, y0] = [sight.deviceX(0), sight.deviceY(0)];
    this.#ctx.globalAlpha = Math.min(1, ZOOM_AIM / sight.view.zoom); // close up, players need to see the tiles
    this.#ctx.fillStyle = HEAT_SHADE;
    this.#ctx.fillRect(x0, y0, sight.deviceX(board.width) - x0, sight.deviceY(board.height) - y0);
    const { width, height } = this.#heatCanvas;
    this.#ctx.imageSmoothingEnabled = true;
    this.#ctx.drawImage(this.#heatCanvas, x0, y0, sight.deviceX(width * HEAT_CELL) - x0, sight.deviceY(height * HEAT_CELL) - y0);
    this.#ctx.globalAlpha = 1;
  }
}
