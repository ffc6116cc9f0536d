// The stage combines canvas, camera, renderer and input. It sends changes to the painter once per animation frame, and
// is idle while nothing moves. In this folder, read this file first, then placing.ts and remote.ts.
//
// The canvas fills the window, and four containers of index.html lie over it. A "panel" is anything that covers the
// board: one of these containers, or an element in them.
//
//   top      the header
//   banners  announcements below the header
//   sides    controls at the edges, such as the zoom buttons
//   dock     the stack at the bottom: toasts, the hint for newcomers, cards, the Place button, and the palette
//
// This folder uses these words:
//
//   px        CSS pixels. As a pair, (px, py) is a position on screen, whereas (x, y) is a position on the board
//   view      the centre and the zoom, in px per tile. A "fitted" view shows the whole board between the panels
//   spot      a view whose centre is rounded to a tile of the board, as in a link
//   viewport  the view together with the canvas's size (engine/viewport.ts)
//   ratio     device pixels per px
//   flight    an animated move of the camera. camera.target is the view at its end
//   node      a server
//   chunk     50x50 tiles, the unit in which the board is loaded
//   engine    the code that usually runs in a worker. Its "session" talks to a node, and its "painter" draws
//   scene     everything that the painter draws besides the board's tiles (engine/scene.ts)
//   card      a small panel about one thing, such as a tile
//   turn      the right to place one tile. A player earns one per cooldown, and can keep up to settings.savedTurns.
//             (In the protocol, a turn is the number of the placement that uses this right.)
//   queued    placed by the player, but not sent yet. In identifiers, "armed" means queued, and "disarm" means cancel
//   protected an area or tile on which players cannot place
//   template  a picture that a player copies onto the board. Its "guide" picks the next tile and colour (guide.ts)
//   group     players who paint one template together
//   desk      the tools of the board's hosts and moderators (features/desk)
//   feature   a script that loads on first use (features/)
//
// Four zooms decide what a tap does. They are in px per tile, so a higher zoom is closer:
//
//   ZOOM_INSPECT   3  below this, a right click zooms in instead of opening the tile's card
//   ZOOM_AIM       8  below this, a click zooms in instead of placing
//   ZOOM_FINGER   16  below this, the view also zooms in when a finger chooses a tile to place
//   ZOOM_CLOSE    24  the zoom at which a flight to a tile ends

import { Camera, ZOOM_AIM } from "../../engine/camera.ts";
import type { View } from "../../engine/viewport.ts";
import type { Point } from "../../protocol/grid.ts";
import { shownArea, type Settings } from "../../protocol/settings.ts";
import { element } from "../base/dom.ts";
import { Input, type Tap } from "./input.ts";
import type { Key } from "./keys.ts";
import type { Renderer } from "./renderer.ts";
import { ZOOM_STEP } from "./zoom.ts";

/** The duration of a flight. */
const FLIGHT_MS = 220;
/** From this zoom on, a right click inspects a tile without zooming in first. */
export const ZOOM_INSPECT = 3;
/** The space that Stage.uncover leaves between a tile and a panel, px. */
const CLEARANCE_PX = 16;
/** A screen up to this width counts as a phone. */
const PHONE_PX_MAX = 640;
/** The space between the panels at the top and a fitted board, px. */
const TOP_GAP_PX = 4;

export interface StageEvents {
  /** The view or the hovered tile has changed. `middle` is the tile at the centre of the view. */
  moved(hover: Point | null, middle: Point): void;
  tap(tap: Tap, tile: Point | null): void;
  /**
   * A drag with Shift has moved between two tiles, which are null outside the board. Returns false if the drag should
   * pan.
   */
  stroke(from: Point | null, to: Point | null): boolean;
  key(key: Key): void;
}

export class Stage {
  readonly camera = new Camera();
  readonly renderer: Renderer;
  readonly canvas = element("board", HTMLCanvasElement);
  /** Called before drawing, in an animation frame or in a step of a drag. */
  onFrame: () => void = () => {};
  /**
   * While this is set, setSettings ignores settings.openArea, the part of the board that is open to players.
   * The tiles outside that area are then drawn too. The desk sets this field.
   */
  showsAll = false;

  readonly #events: StageEvents;
  readonly #input: Input;
  readonly #dock = document.querySelector<HTMLElement>(".dock")!;
  readonly #top = document.querySelector<HTMLElement>(".top")!;
  readonly #banners = document.querySelector<HTMLElement>(".banners")!;
  readonly #zoomButtons = document.querySelector<HTMLElement>(".zoom")!;
  readonly #reducedMotion = matchMedia("(prefers-reduced-motion: reduce)");
  #frameRequested = false; // an animation frame is requested
  // The greatest height that the hint (#hints) has had. That room stays reserved, so a fitted board does not jump.
  #tallestHintPx = 0;
  #hasUnreportedMove = false; // the camera or the mouse has moved since the last #reportMove
  #mouse: { px: number; py: number } | null = null; // the mouse's position; null if it is not over the canvas
  #hover: Point | null = null; // the tile under the mouse

  constructor(renderer: Renderer, events: StageEvents) {
    this.#events = events;
    this.renderer = renderer;
    this.#input = new Input(this.canvas, this.camera, {
      moved: () => this.moved(),
      dragged: () => this.#dragged(),
      tap: (tap) => this.#tap(tap),
      stroke: (from, to) => events.stroke(this.camera.tileAt(from.px, from.py), this.camera.tileAt(to.px, to.py)),
      hover: (at) => {
        if (at === this.#mouse) return; // both are null: the mouse was off the canvas already
        this.#mouse = at;
        this.moved();
      },
      key: (key) => events.key(key),
      glides: () => !this.#reducedMotion.matches,
    });
    this.#watchSizeAndTheme();
  }

  /** The tile under the mouse, or null. */
  get hover(): Point | null {
    return this.#hover;
  }

  /** The duration of camera animations. */
  get flightMs(): number {
    return this.#reducedMotion.matches ? 0 : FLIGHT_MS;
  }

  /**
   * Schedules a redraw. Drawing takes three steps:
   *
   * 1. This method requests an animation frame, and returns.
   * 2. The frame advances the camera, and calls #drawNow.
   * 3. #drawNow calls `flush`, which sends the scene to the painter.
   */
  draw(): void {
    if (this.#frameRequested) return;
    this.#frameRequested = true;
    requestAnimationFrame((now) => {
      this.#frameRequested = false;
      const flying = this.camera.flying; // read before step, so that the final position is reported too
      this.camera.step(now);
      const panned = this.#input.step(now); // by inertia or by keys
      if (panned || flying) this.moved();
      this.#drawNow();
    });
  }

  #tap(tap: Tap): void {
    // A fitted view moves whenever a panel changes, which would disturb a player who aims at tiles. Panning by zero
    // turns camera.fitted off.
    if (this.closeEnough && this.camera.fitted) this.camera.panBy(0, 0);
    this.#events.tap(tap, this.camera.tileAt(tap.px, tap.py));
  }

  /** Does the work of one frame: calls onFrame, reports any move, and then sends the scene with `flush`. */
  #drawNow(): void {
    this.onFrame();
    if (this.#hasUnreportedMove) this.#reportMove();
    this.flush();
  }

  /**
   * Draws at once. Browsers report a drag only once per animation frame, so waiting for the next would just add lag.
   */
  #dragged(): void {
    this.#hasUnreportedMove = true;
    if (!this.#frameRequested) this.#drawNow(); // otherwise the requested animation frame draws
  }

  /** Sends the current view and scene to the painter, without waiting for an animation frame. */
  flush(): void {
    this.renderer.scene.viewport = this.camera.viewport;
    this.renderer.scene.fitZoom = this.camera.fitZoom;
    this.renderer.scene.reducedMotion = this.#reducedMotion.matches;
    this.renderer.draw(); // sends the scene
  }

  /** Call this when the camera or the mouse moves. It schedules a redraw. */
  moved(): void {
    this.#hasUnreportedMove = true;
    this.draw();
  }

  /** Updates the hovered tile, and calls events.moved. */
  #reportMove(): void {
    this.#hasUnreportedMove = false;
    this.#hover = this.#mouse === null ? null : this.camera.tileAt(this.#mouse.px, this.#mouse.py);
    this.renderer.scene.hover = this.camera.view.zoom >= ZOOM_INSPECT ? this.#hover : null;
    const { x, y } = this.camera.spot;
    this.#events.moved(this.#hover, { x, y });
  }

  /**
   * Applies the board's size, palette, open area and protected areas.
   * The first call always fits the view. Later calls refit the view only if it is still fitted.
   */
  setSettings(s: Settings): void {
    const first = this.renderer.settings === null;
    this.renderer.setSettings(s);
    const shown = shownArea(this.showsAll ? { ...s, openArea: null } : s);
    this.renderer.scene.shown = shown;
    this.camera.setBoard(shown.width, shown.height, shown.x, shown.y);
    // Measuring forces a layout, which would delay the first picture. The resize observer measures soon anyway.
    if (!first) this.measure();
    if (first || this.camera.fitted) this.camera.fit();
    this.moved();
  }

  /** Flies to a view. */
  goTo(view: View): void {
    this.camera.flyTo(view, performance.now(), this.flightMs);
    this.moved();
  }

  /** Brings a tile into view, at minZoom or closer. */
  show(tile: Point, minZoom = 0): void {
    this.camera.flyToShow(tile, minZoom, performance.now(), this.flightMs);
    this.moved();
  }

  /**
   * Pans the view if a panel hides the tile. The tile ends up:
   *
   * - above or beside a panel of the dock;
   * - below any other panel.
   */
  uncover(tile: Point, panel: Element): void {
    const box = panel.getBoundingClientRect();
    const canvas = this.canvas.getBoundingClientRect();
    const { x, y, zoom } = this.camera.target;
    // (px, py) is where the tile's centre will be on screen when the camera comes to rest.
    const px = canvas.left + canvas.width / 2 + (tile.x + 0.5 - x) * zoom;
    const py = canvas.top + canvas.height / 2 + (tile.y + 0.5 - y) * zoom;
    const margin = zoom / 2 + CLEARANCE_PX;
    const besidePanel = px < box.left - margin || px > box.right + margin;
    const abovePanel = py < box.top - margin;
    const belowScreen = py > canvas.bottom;
    if (box.height === 0 || besidePanel || abovePanel || belowScreen) return;
    if (!this.#dock.contains(panel)) { // the tile goes below a banner or a control at the side
      if (py < box.bottom + margin) this.goTo({ x, y: y + (py - box.bottom - margin) / zoom, zoom });
      return;
    }
    // The tile goes above the panel, unless that strip is narrow and there is more room to the panel's right.
    const roomAbove = box.top - this.#banners.getBoundingClientRect().bottom;
    const roomRight = canvas.right - box.right;
    const stripIsWide = roomAbove > 4 * margin; // the tile with its clearance fits twice
    if (stripIsWide || roomAbove > roomRight) this.goTo({ x, y: y + (py - box.top + margin) / zoom, zoom });
    else this.goTo({ x: x + (px - box.right - margin) / zoom, y, zoom });
  }

  /** Handles the zoom buttons and keys. One step equals two notches of a mouse wheel. */
  zoom(step: "in" | "out" | "fit"): void {
    const { width, height } = this.camera;
    if (step !== "fit") return this.zoomBy(width / 2, height / 2, step === "in" ? ZOOM_STEP ** 2 : ZOOM_STEP ** -2);
    this.camera.flyToFit(performance.now(), this.flightMs);
    this.moved();
  }

  /** Flies in or out by a factor, with (px, py) fixed. */
  zoomBy(px: number, py: number, factor: number): void {
    this.camera.flyStep(px, py, factor, performance.now(), this.flightMs);
    this.moved();
  }

  /** The tile at the centre of the canvas; null if that is off the board. */
  middleTile(): Point | null {
    return this.camera.tileAt(this.camera.width / 2, this.camera.height / 2);
  }

  /** Whether the tiles are large enough to aim at with a mouse. */
  get closeEnough(): boolean {
    return this.camera.view.zoom >= ZOOM_AIM;
  }

  /**
   * Watches the colour scheme, and the sizes of the canvas and the panels. Each resize sets the canvas's size in
   * device pixels. That size is exact if the browser reports it with the resize, and is otherwise estimated.
   */
  #watchSizeAndTheme(): void {
    const observer = new ResizeObserver((entries) => {
      const exact = entries.find((e) => e.target === this.canvas)?.devicePixelContentBoxSize?.[0];
      // A browser that emulates a phone wrongly reports CSS pixels in `exact`, so check it against an estimate.
      const estimatedWidth = this.canvas.clientWidth * devicePixelRatio;
      const plausible = exact !== undefined && Math.abs(exact.inlineSize - estimatedWidth) <= devicePixelRatio;
      if (plausible) this.#resize(exact.inlineSize, exact.blockSize);
      this.measure(/* estimateSize */ !plausible);
      this.moved();
      // Observers run after the animation callbacks, so waiting for the next callback would draw the new size late.
      this.flush();
    });
    try {
      observer.observe(this.canvas, { box: "device-pixel-content-box" });
    } catch {
      observer.observe(this.canvas); // the browser cannot report device pixels
    }
    observer.observe(this.#dock);
    observer.observe(this.#banners);
    matchMedia("(prefers-color-scheme: dark)").addEventListener("change", () => this.renderer.restyle());
  }

  /** Gives the canvas its size in device pixels. */
  #resize(width: number, height: number): void {
    const { scene } = this.renderer;
    // The height is 0 when the hosts' desk and a phone's keyboard fill the screen. Drawing an empty canvas would throw.
    if (height === 0) return;
    if (scene.device.width !== width || scene.device.height !== height) scene.device = { width, height };
  }

  /**
   * Tells the camera the size of the canvas, and how much of it the panels cover. If `estimateSize` is set, it also
   * sizes the canvas from devicePixelRatio.
   */
  measure(estimateSize = false): void {
    const { clientWidth: width, clientHeight: height } = this.canvas;
    if (estimateSize) this.#resize(Math.round(width * devicePixelRatio), Math.round(height * devicePixelRatio));
    // On an upright phone, a card spans the screen. A card with the class .below-board asks a fitted board to stay
    // above the card on such a phone. The card of features/my-tiles has that class.
    const uprightPhone = width <= Math.min(height, PHONE_PX_MAX);
    // The "bars" are the parts of the dock that a fitted board stays above. .row holds the Place button.
    const bars = [...this.#dock.querySelectorAll(uprightPhone ? ".row, .palette, .below-board" : ".row, .palette")];
    this.#tallestHintPx = Math.max(this.#tallestHintPx, element("hints", HTMLElement).offsetHeight);
    const hintPx = Math.min(width, height) > PHONE_PX_MAX ? this.#tallestHintPx : 0; // a small screen reserves no room
    // A hidden bar reports a top of 0, but covers nothing.
    const barsTop = Math.min(...bars.map((bar) => bar.getBoundingClientRect().top || height));
    const coveredBottomPx = hintPx + height - barsTop;
    const headerBottom = this.#top.getBoundingClientRect().bottom;
    const coveredTopPx = Math.max(headerBottom, this.#banners.getBoundingClientRect().bottom) + TOP_GAP_PX;
    // On a phone, the board gets the full width.
    const coveredSidePx = width > PHONE_PX_MAX ? this.#zoomButtons.offsetWidth : 0;
    const ratio = this.renderer.scene.device.width / Math.max(1, width);
    this.camera.setViewport(width, height, ratio, coveredTopPx, coveredBottomPx, coveredSidePx);
  }
}
