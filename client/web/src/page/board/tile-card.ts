// The card of the selected tile. It shows the position and the colour at once. features/tile-story loads on first use,
// and adds the tile's "story": who placed it and when, and its earlier placements.

import type { Point } from "../../protocol/grid.ts";
import type { Tiles } from "../../protocol/wire.ts";
import { element, setText } from "../base/dom.ts";
import { t } from "../base/i18n.ts";
import type { Palette } from "./palette.ts";

/** The wait after the feature has failed to load. */
const RETRY_MS = 3000;

export interface TileCardEvents {
  close(): void;
  /** The player wants to paint with the tile's colour. */
  selectColour(): void;
  /** Returns the player's own name. */
  user(): string;
  /** Returns how many people are online. */
  people(): number;
  /** The player wants to see all tiles of this user. */
  openUser(user: string): void;
  /** The tile's story has loaded. `who` is the text that says who placed the tile. */
  loaded(tile: Point, who: string): void;
}

/** The part of the card that says who placed the tile. */
export interface TileStory {
  readonly placer: string; // that user's name in the API, cut after 48 bytes; "" if none is known
  readonly placerName: string; // that user's whole name
  setTile(tile: Point | null): void;
  changed(chunk: number, tiles: Tiles | null): void; // takes the arguments of RemoteSession.onChange
  relabel(): void; // redraws the texts
}

/** What the card uses of features/tile-story. */
export interface StoryFeature {
  readonly TileStory: new (palette: Palette, events: TileCardEvents) => TileStory;
}

export class TileCard {
  readonly element = element("tile", HTMLElement);
  /** Undefined until the feature has loaded, which begins when the card first opens. */
  story: TileStory | undefined;

  readonly #palette: Palette;
  readonly #events: TileCardEvents;
  readonly #loadFeature: () => Promise<StoryFeature>;
  #tile: Point | null = null;
  #retryTimer = 0;

  constructor(palette: Palette, loadFeature: () => Promise<StoryFeature>, events: TileCardEvents) {
    this.#palette = palette;
    this.#events = events;
    this.#loadFeature = loadFeature;
    element("tile-close", HTMLButtonElement).addEventListener("click", () => events.close());
    element("tile-pick", HTMLButtonElement).addEventListener("click", () => events.selectColour());
  }

  /** Opens the card for a tile. Null closes it. */
  setTile(tile: Point | null): void {
    this.#tile = tile;
    element("past", HTMLDetailsElement).open = false; // folds the list of earlier placements
    this.element.hidden = tile === null;
    this.story?.setTile(tile);
    this.#loadStory();
  }

  /** Shows the tile's current colour. */
  show(colour: number): void {
    if (this.#tile === null) return;
    const { x, y } = this.#tile;
    this.element.dataset["at"] = `${x},${y}`; // for the browser tests
    element("tile-chip", HTMLElement).style.setProperty("--rgb", this.#palette.css(colour));
    setText(element("tile-title", HTMLElement), `(${x}, ${y}) ${this.#palette.name(colour)}`);
    element("tile-pick", HTMLButtonElement).disabled = this.#palette.locked;
    this.story?.relabel();
  }

  #loadStory(): void {
    if (this.#tile === null) return;
    this.#loadFeature().then(({ TileStory }) => {
      if (this.story !== undefined) return;
      this.story = new TileStory(this.#palette, this.#events);
      this.story.setTile(this.#tile);
    }, () => {
      setText(element("tile-who", HTMLElement), t("tile.away")); // says that the details cannot be loaded
      clearTimeout(this.#retryTimer);
      this.#retryTimer = window.setTimeout(() => this.#loadStory(), RETRY_MS);
    });
  }
}
