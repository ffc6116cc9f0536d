// Helps visitors who arrive without a link to a spot. A newcomer sees the whole board, and an empty board marks where to begin.
// A nearly empty board gets a pin on each tile, and a bubble points at the newest. Neither moves the view.
// A returning player flies to their last tile. The browser remembers that tile, so none of this costs the node anything.
// A painted board that is seen from afar loads the feature "action", which leads to where people paint.

import { ZOOM_AIM } from "../engine/camera.ts";
import { ZOOM_VISIBLE } from "../engine/decorations.ts";
import type { ColouredTile } from "../engine/scene.ts";
import { rectChunks, type Point } from "../protocol/grid.ts";
import { wordText } from "../protocol/hash.ts";
import { contains, middleOf, sentWhole, shownArea } from "../protocol/settings.ts";
import { element, setText } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import { isStream } from "./board/address.ts";
import { pointAt } from "./board/callout.ts";
import { updateFirstTiles } from "./board/first-tiles.ts";
import { nearestFreeTile } from "./board/suggestions.ts";
import { loadFeature, type ActionHandle, type PageParts } from "./features.ts";

const KEY = "placed.lastTile";
/** How often the page checks whether its copy of the board is complete. */
const LOADED_POLL_MS = 250;
/** Close enough to tap single tiles, and far enough to see a drawing. */
const ZOOM_RETURN = 1.5 * ZOOM_AIM;
const FLIGHT_MS = 900;
/** With more tiles, the pins are easy to find and the bubble would hide some. */
const BUBBLE_TILES_MAX = 10;

export class FirstView {
  readonly #page: PageParts;
  readonly #beginBubble = element("begin", HTMLElement);
  readonly #newTileBubble = element("new-tile", HTMLElement);
  #startTile: Point | null = null; // the marked tile of an empty board
  #firstTiles: readonly ColouredTile[] | null = []; // null once the board has had too many
  #loaded = false; // the page has had the whole board
  #started = false;
  #action: ActionHandle | undefined;
  #actionRequested = false;

  constructor(page: PageParts) {
    this.#page = page;
  }

  /** Call this when the board is live. Only the first call counts. */
  start(keepView: boolean): void {
    if (this.#started) return;
    this.#started = true;
    this.#markWhenLoaded();
    this.#page.stage.draw(); // the frame may load the feature
    const { stage } = this.#page;
    const { epoch, x, y } = loadObject(KEY, { epoch: "none", x: 0, y: 0 });
    if (epoch !== this.#epoch || keepView || !stage.camera.fitted || stage.closeEnough) return;
    stage.camera.flyTo({ x: x + 0.5, y: y + 0.5, zoom: ZOOM_RETURN }, performance.now(), stage.flightMs > 0 ? FLIGHT_MS : 0);
    stage.moved();
  }

  /** Remembers the player's tile for the next visit. */
  placed({ x, y }: Point): void {
    saveObject(KEY, { epoch: this.#epoch, x, y });
  }

  /** Call this when a chunk of the live board has changed. */
  changed(chunk: number): void {
    if (this.#firstTiles === null) return;
    this.#firstTiles = updateFirstTiles(this.#firstTiles, this.#page.session.board, chunk);
    if (this.#loaded) this.#showFirstTiles();
  }

  /** Call this before each frame, and when the language has changed. */
  frame(): void {
    const { stage, placing } = this.#page;
    const free = placing.selected === null;
    pointAt(this.#beginBubble, stage, free ? this.#startTile : null);
    const { firstTiles, shown } = stage.renderer.scene;
    const tiles = firstTiles?.filter((tile) => contains(shown, tile)) ?? [];
    const hardToFind = tiles.length <= BUBBLE_TILES_MAX && stage.camera.view.zoom < ZOOM_VISIBLE;
    const newest = free && hardToFind ? tiles.at(-1) : undefined;
    if (newest) setText(this.#newTileBubble.firstElementChild!, t("hint.newTile", { x: String(newest.x), y: String(newest.y) }));
    pointAt(this.#newTileBubble, stage, newest ?? null);
    this.#loadActionIfDue();
    this.#action?.frame();
  }

  #loadActionIfDue(): void {
    if (this.#actionRequested || !this.#started) return;
    const { session, stage } = this.#page;
    const isEmpty = this.#firstTiles?.length === 0 && sentWhole(session.settings!);
    if (isEmpty || stage.closeEnough || session.state.kind !== "live" || isStream(location.href)) return;
    this.#actionRequested = true;
    loadFeature("action").then(({ Action }) => {
      this.#action = new Action(this.#page);
    }, () => {}); // the page works without it
  }

  /** Tells this board from an earlier one at the same address. */
  get #epoch(): string {
    const { epoch } = this.#page.session;
    return epoch === null ? "" : wordText(epoch);
  }

  #showFirstTiles(): void {
    const { stage } = this.#page;
    if (this.#firstTiles?.length !== 0) this.#startTile = null;
    stage.renderer.scene.firstTiles = this.#firstTiles;
    stage.draw();
  }

  /** Waits for the whole board, since any board looks nearly empty while it loads. */
  #markWhenLoaded(): void {
    const { session } = this.#page;
    const settings = session.settings!;
    if (!sentWhole(settings)) return;
    const chunks = [...rectChunks(session.board.scope)];
    if (chunks.length === 0 || !chunks.every((c) => session.knows(c))) return void setTimeout(() => this.#markWhenLoaded(), LOADED_POLL_MS);
    this.#loaded = true;
    this.#startTile = nearestFreeTile(settings, middleOf(shownArea(settings)));
    this.#showFirstTiles();
  }
}
