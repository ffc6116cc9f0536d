// Draws a scene (scene.ts) on the viewport's canvas: background, overview, tiles (sectors.ts), heat map and templates
// (layers/), and decorations (decorations.ts). Positions snap to device pixels to avoid seams and blur. The painter
// runs in a worker or on the main thread.

import { CHUNK_SIZE, intersect, NO_CHUNKS, rectHas, sameRect, tileOrigin, type ChunkRect } from "../protocol/grid.ts";
import type { Tiles } from "../protocol/wire.ts";
import { contextOf, createCanvas, onGraphicsReset, type AnyCanvas, type Context2D } from "./canvas.ts";
import { browserClock } from "./clock.ts";
import { Flashes, FLASH_STEP_MS } from "./flashes.ts";
import { Heat } from "./heat.ts";
import type { Layers, MinimapLayer } from "./layers/index.ts";
import { drawFlashes, drawGrid, drawPlayerTiles, inView, RIPPLE_MS, showsGrid } from "./decorations.ts";
import { Mirror } from "./mirror.ts";
import { SECTOR_SIZE, Sectors, sectorsWith, reductionFor, type Reduction } from "./sectors.ts";
import { emptyScene, type Scene, type Size } from "./scene.ts";
import { withScript } from "./scripts.ts";
import type { BoardView } from "./snapshot.ts";
import { Viewport } from "./viewport.ts";
import type { Chunks, Drawing } from "./worker-messages.ts";

/** The wait after the layers have failed to load. */
const LAYERS_RETRY_MS = 3000;
/** From this many device pixels per tile on, nobody notices that some tiles are one pixel wider. */
const EVEN_PIXELS_MIN = 8;

/** A board with its cached sectors. */
class CachedBoard<T extends BoardView = BoardView> {
  readonly board: T;
  readonly sectors: Sectors;
  #scope: ChunkRect;

  constructor(board: T) {
    this.board = board;
    this.sectors = new Sectors(board);
    this.#scope = board.scope;
  }

  /**
   * Marks the chunks that have entered or left the board's scope for repainting. Returns true if the scope has changed.
   */
  syncScope(): boolean {
    const before = this.#scope;
    const { scope } = this.board;
    if (sameRect(before, scope)) return false;
    this.#scope = scope;
    this.sectors.changeScope(before, scope);
    return true;
  }
}

export class Painter {
  readonly #canvas: AnyCanvas;
  readonly #ctx: Context2D;
  readonly #scene = emptyScene();
  readonly #live: CachedBoard;
  #loaded = false; // the live board has arrived
  #snapshot: CachedBoard<Mirror> | null = null; // a past or saved board, drawn instead of the live one
  #shrink = 1; // above 1 while a scaled-down snapshot is shown (BoardView.shrink)
  #layers: Layers | undefined; // loads on first use
  #layersRequested = false;
  /** Where people paint. */
  readonly heat = new Heat();
  readonly #crispCanvas = createCanvas(1, 1); // scratch space for #drawEvenly
  readonly #minimapCanvas: AnyCanvas;
  #minimap: MinimapLayer | undefined; // loads with the layers
  readonly #flashes = new Flashes(Math.random);
  #placedMs = -Infinity; // when the player's last tile was accepted
  #cancelFade: () => void = () => {}; // cancels the timer that redraws fading flashes
  #frameRequested = false; // an animation frame is requested
  #visibleChunks = NO_CHUNKS; // the visible chunks at the last draw

  /** Called once, when the first board has been drawn. */
  onFirstDraw: (() => void) | null = null;

  /** Takes the canvases of the board and the minimap. */
  constructor(canvas: AnyCanvas, map: AnyCanvas, live: BoardView) {
    this.#live = new CachedBoard(live);
    this.#canvas = canvas;
    this.#ctx = contextOf(canvas, { alpha: false });
    this.#minimapCanvas = map;
    onGraphicsReset(() => {
      this.#live.sectors.clear();
      this.#snapshot?.sectors.clear();
      this.#requestFrame();
    });
  }

  /** Whether there is a board to show. */
  get #ready(): boolean {
    return this.#loaded || this.#snapshot !== null;
  }

  handle(drawing: Drawing): void {
    switch (drawing.kind) {
      case "scene":
        return this.#updateScene(drawing.change);
      case "chunks":
        return this.#updateSnapshot(drawing);
      case "source":
        this.#snapshot?.sectors.clear();
        this.#snapshot = drawing.live ? null : new CachedBoard(new Mirror());
        this.#snapshot?.sectors.setColours(this.#scene.colours);
        this.#shrink = drawing.shrink ?? 1;
        this.#invalidate();
    }
  }

  /** Marks tiles of the live board as changed. Null means the whole chunk. */
  changed(chunk: number, tiles: Tiles | null): void {
    this.#live.sectors.mark(chunk, tiles);
    if (tiles !== null) {
      this.heat.add(chunk, tiles, browserClock.now());
      this.#layers?.heatChanged();
    }
    if (this.#snapshot !== null) return;
    this.#minimap?.invalidate();
    if (tiles !== null && !rectHas(this.#visibleChunks, chunk)) return;
    if (tiles !== null) this.#flash(chunk, tiles);
    this.#requestFrame();
  }

  /** Starts flashes on the placed tiles that are in view. */
  #flash(chunk: number, tiles: Tiles): void {
    const { viewport, board, reducedMotion } = this.#scene;
    if (reducedMotion || board === null) return;
    const { x0, y0, x1, y1 } = inView(viewport, board);
    const origin = tileOrigin(chunk);
    const nowMs = browserClock.now();
    for (let i = 0; i < tiles.length; i++) {
      const index = tiles[i]! >> 8; // the low byte is the colour
      const x = origin.x + (index % CHUNK_SIZE);
      const y = origin.y + Math.floor(index / CHUNK_SIZE);
      if (x >= x0 && y >= y0 && x < x1 && y < y1) this.#flashes.add(x, y, nowMs);
    }
  }

  /** The scene as the page last described it. */
  get scene(): Readonly<Scene> {
    return this.#scene;
  }

  /** Loads the script in layers/ when the scene first needs a layer. It retries until the script has loaded. */
  #loadLayers(): void {
    const { templates, protectedAreas, rings, firstTiles, overlay, heat, symbols, map, painting } = this.#scene;
    const hasItems = templates.length > 0 || protectedAreas.length > 0 || rings.length > 0 || firstTiles?.length;
    const needed = hasItems || overlay || heat || symbols || map || painting; // a ripple follows a tile
    if (this.#layersRequested || !needed) return;
    this.#layersRequested = true;
    const retryLater = () => browserClock.after(LAYERS_RETRY_MS, () => {
      this.#layersRequested = false;
      this.#loadLayers();
    });
    withScript("layers", ({ Layers, MinimapLayer }) => {
      const shownBoard = () => (this.#ready ? (this.#snapshot ?? this.#live).board : null);
      this.#minimap = new MinimapLayer(this.#minimapCanvas, this.#scene, shownBoard);
      this.#minimap.invalidate(/* now */ true);
      this.#layers = new Layers(this.#ctx, this.#scene, this.heat, () => this.#requestFrame());
      this.#requestFrame();
    }, retryLater);
  }

  /** Records whether the live board is loaded. It redraws if `loaded` or the board's scope has changed. */
  setLoaded(loaded: boolean): void {
    const scopeChanged = this.#live.syncScope();
    if (scopeChanged || loaded !== this.#loaded) this.#invalidate();
    this.#loaded = loaded;
  }

  #updateScene(change: Partial<Scene>): void {
    const { colours, device, viewport, board } = change;
    // Closing a replaced bitmap frees megabytes without waiting for garbage collection.
    for (const name of ["overview", "farHeat"] as const) if (name in change) this.#scene[name]?.close();
    Object.assign(this.#scene, change);
    if (viewport !== undefined) this.#scene.viewport = Viewport.of(viewport);
    if (colours !== undefined) {
      this.#live.sectors.setColours(colours);
      this.#snapshot?.sectors.setColours(colours);
    }
    this.#layers?.update(change);
    this.#loadLayers();
    if (change.placed) this.#placedMs = browserClock.now();
    const minimapFields = [change.map, board, change.overview, change.firstTiles, colours];
    if (minimapFields.some((field) => field !== undefined)) this.#minimap?.invalidate(/* now */ true);
    if (device === undefined) return this.#requestFrame();
    this.#canvas.width = device.width;
    this.#canvas.height = device.height;
    this.#draw(performance.now()); // resizing has turned the canvas black, so drawing cannot wait for the next frame
  }

  #updateSnapshot(chunks: Chunks): void {
    const snapshot = this.#snapshot;
    if (snapshot === null) return;
    snapshot.board.replace(chunks);
    snapshot.syncScope();
    for (const chunk of [...chunks.ids, ...chunks.blank]) snapshot.sectors.mark(chunk, null);
    this.#invalidate();
  }

  /** Schedules a redraw of the board and the minimap. */
  #invalidate(): void {
    this.#minimap?.invalidate();
    this.#requestFrame();
  }

  /** Schedules a redraw. */
  #requestFrame(): void {
    if (this.#frameRequested) return;
    this.#frameRequested = true;
    requestAnimationFrame((now) => {
      this.#frameRequested = false;
      this.#draw(now);
    });
  }

  #draw(nowMs: number): void {
    const { board, theme } = this.#scene;
    const ctx = this.#ctx;
    ctx.fillStyle = theme.backdrop;
    ctx.fillRect(0, 0, this.#canvas.width, this.#canvas.height);
    if (board === null) return;
    ctx.save();
    this.#drawBorderAndClip();
    this.#drawBoard(board, nowMs);
    ctx.restore();
    if (!this.#ready) return;
    this.#layers?.drawOutlines();
    if (this.#snapshot === null) this.#drawJustPlaced();
    drawPlayerTiles(ctx, this.#scene);
    this.#layers?.drawOverMarks(); // the ring around a template's next tile
    this.onFirstDraw?.();
    this.onFirstDraw = null;
  }

  /** Draws the border and the background of the part of the board that is shown, and clips further drawing to it. */
  #drawBorderAndClip(): void {
    const { viewport, theme, shown } = this.#scene;
    const ctx = this.#ctx;
    const [x, y, width, height] = viewport.deviceRect(shown);
    const edge = Math.max(1, Math.round(viewport.ratio));
    ctx.fillStyle = theme.edge;
    ctx.fillRect(x - edge, y - edge, width + 2 * edge, height + 2 * edge);
    ctx.fillStyle = theme.unknown;
    ctx.fillRect(x, y, width, height);
    ctx.beginPath();
    ctx.rect(x, y, width, height);
    ctx.clip();
  }

  /** Draws the tiles, and the layers that cover the whole board. */
  #drawBoard(board: Size, nowMs: number): void {
    const { viewport, overview } = this.#scene;
    const ctx = this.#ctx;
    const shrink = this.#shrink;
    const { x, y, zoom } = viewport.view;
    // A scaled-down snapshot is cached like a smaller board. So convert the view and the size to that board's units.
    const sectorsView = { x: x / shrink, y: y / shrink, zoom: zoom * shrink };
    const sectorsViewport = Viewport.of({ ...viewport, view: sectorsView });
    const sectorsSize = { width: board.width / shrink, height: board.height / shrink };
    this.#visibleChunks = chunksInView(sectorsViewport, sectorsSize);
    const source = this.#snapshot ?? this.#live;
    // The view is covered if all its chunks are in the scope. Otherwise the overview fills the rest.
    const covered = this.#ready && sameRect(intersect(this.#visibleChunks, source.board.scope), this.#visibleChunks);
    if (overview !== null && !covered && this.#snapshot === null) {
      ctx.imageSmoothingEnabled = true;
      ctx.drawImage(overview, ...viewport.deviceRect({ x: 0, y: 0, ...board }));
    }
    const reduction = reductionFor(zoom * shrink * viewport.ratio);
    if (!this.#ready) return source.sectors.prepare(this.#visibleChunks, reduction);
    const unfinished = source.sectors.paint(this.#visibleChunks, reduction, nowMs);
    if (unfinished) this.#requestFrame();
    if (shrink === 1 && isUneven(this.#scene)) this.#drawEvenly(board, source.sectors, reduction);
    else this.#drawSectors(ctx, sectorsViewport, sectorsSize, source.sectors, reduction);
    this.#layers?.drawOverTiles(source.board, covered, shrink);
    if (showsGrid(this.#scene)) drawGrid(ctx, viewport, board);
  }

  /** Draws the flashes and the ripple, and schedules their next frame. */
  #drawJustPlaced(): void {
    const nowMs = browserClock.now();
    const flashes = this.#flashes.at(nowMs);
    const ageMs = nowMs - this.#placedMs;
    const rippling = ageMs < RIPPLE_MS;
    drawFlashes(this.#ctx, this.#scene.viewport, flashes, nowMs);
    if (rippling) this.#layers?.drawRipple(ageMs);
    this.#cancelFade();
    if (rippling && !this.#scene.reducedMotion) {
      this.#requestFrame();
    } else if (rippling || flashes.length > 0) {
      this.#cancelFade = browserClock.after(FLASH_STEP_MS, () => this.#requestFrame());
    }
  }

  /**
   * Draws the board so that all tiles look equally wide. It draws with a whole number of pixels per tile, and then
   * scales that picture smoothly. Only the pixel between two tiles gets a mixed colour.
   */
  #drawEvenly(board: Size, sectors: Sectors, reduction: Reduction): void {
    const { viewport, shown } = this.#scene;
    const zoom = Math.round(viewport.view.zoom * viewport.ratio);
    const [width, height] = [shown.width * zoom, shown.height * zoom];
    const middle = { x: shown.x + shown.width / 2, y: shown.y + shown.height / 2, zoom };
    const crisp = Object.assign(this.#crispCanvas, { width, height }); // setting the size also clears the canvas
    this.#drawSectors(contextOf(crisp), new Viewport(middle, width, height, /* ratio */ 1), board, sectors, reduction);
    this.#ctx.imageSmoothingEnabled = true;
    this.#ctx.drawImage(crisp, ...viewport.deviceRect(shown));
  }

  /** Draws the visible sectors, and evicts old sectors from the cache. */
  #drawSectors(ctx: Context2D, viewport: Viewport, board: Size, sectors: Sectors, reduction: Reduction): void {
    const deviceZoom = viewport.view.zoom * viewport.ratio;
    ctx.imageSmoothingEnabled = deviceZoom < 1;
    ctx.imageSmoothingQuality = "low";
    const visibleSectors = sectorsWith(this.#visibleChunks);
    let drawn = 0;
    for (let row = visibleSectors.row; row < visibleSectors.row + visibleSectors.rows; row++) {
      for (let col = visibleSectors.col; col < visibleSectors.col + visibleSectors.cols; col++) {
        const picture = sectors.canvas(col, row, reduction);
        if (picture === null) continue;
        const [x, y] = [col * SECTOR_SIZE, row * SECTOR_SIZE];
        const width = Math.min(SECTOR_SIZE, board.width - x);
        const height = Math.min(SECTOR_SIZE, board.height - y);
        const scale = picture.width / SECTOR_SIZE;
        ctx.drawImage(picture, 0, 0, width * scale, height * scale, ...viewport.deviceRect({ x, y, width, height }));
        drawn++;
      }
    }
    sectors.trim(drawn);
  }
}

/** Reports whether the whole board is shown at a zoom that would give its tiles visibly different widths. */
function isUneven({ viewport: { view, ratio }, fitZoom }: Scene): boolean {
  const pixels = view.zoom * ratio;
  const isCrisp = Math.abs(pixels - Math.round(pixels)) < 1e-6;
  return view.zoom <= fitZoom && pixels > 1 && pixels < EVEN_PIXELS_MIN && !isCrisp;
}

function chunksInView(viewport: Viewport, { width, height }: Size): ChunkRect {
  const from = viewport.toBoard(0, 0);
  const to = viewport.toBoard(viewport.width, viewport.height);
  const col = Math.max(0, Math.floor(from.x / CHUNK_SIZE));
  const row = Math.max(0, Math.floor(from.y / CHUNK_SIZE));
  const endCol = Math.ceil(Math.min(to.x, width) / CHUNK_SIZE);
  const endRow = Math.ceil(Math.min(to.y, height) / CHUNK_SIZE);
  return { col, row, cols: Math.max(0, endCol - col), rows: Math.max(0, endRow - row) };
}
