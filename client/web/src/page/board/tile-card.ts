// The card of the selected tile: its colour, who placed it and for which group, and its earlier placements.

import { AnswerOrder } from "../../engine/answer-order.ts";
import { chunkOf, tileIndex, type Point } from "../../protocol/grid.ts";
import type { Tiles } from "../../protocol/wire.ts";
import { fetchTile, fetchTileHistory } from "../base/api.ts";
import { element, h, setText } from "../base/dom.ts";
import { t } from "../base/i18n.ts";
import { hiddenWords, tileWords, timeWords, userWords } from "../base/words.ts";
import type { Palette } from "./palette.ts";

/** The card waits this long before it reloads a tile that changed, so a contested tile causes few requests. */
const RELOAD_MS = 300;
const RETRY_MS = 3000;
/** The card lists this many earlier placements. */
const PAST_MAX = 12;

export interface TileCardEvents {
  close(): void;
  /** Returns the player's own name. */
  user(): string;
  /** The player wants to see all tiles of this user. */
  openUser(user: string): void;
  /** The card has new details, which say who placed the tile. */
  loaded(tile: Point, who: string): void;
}

export class TileCard {
  readonly element = element("tile", HTMLElement);
  /** The user who placed the tile; "" if there is none, or while the details load. */
  placer = "";
  /** The whole name of that user; placer may be only its beginning. */
  placerName = "";

  readonly #chip = element("tile-chip", HTMLElement);
  readonly #title = element("tile-title", HTMLElement);
  readonly #who = element("tile-who", HTMLElement);
  readonly #group = h("a", { id: "tile-group", class: "link" });
  readonly #userButton = element("tile-whose", HTMLButtonElement);
  readonly #past = element("past", HTMLDetailsElement);
  readonly #pastList = element("past-list", HTMLOListElement);
  readonly #palette: Palette;
  readonly #events: TileCardEvents;
  readonly #pastRequests = new AnswerOrder();
  #tile: Point | null = null;
  #request = 0; // answers to earlier requests are ignored
  #reloadTimer = 0;
  #reported = ""; // identifies the details that events.loaded saw last

  constructor(palette: Palette, events: TileCardEvents) {
    this.#palette = palette;
    this.#events = events;
    this.#userButton.addEventListener("click", () => events.openUser(this.placerName));
    this.#past.addEventListener("toggle", () => void this.#loadPast());
    element("tile-close", HTMLButtonElement).addEventListener("click", () => events.close());
  }

  /** Opens the card for a tile. Null closes it. */
  setTile(tile: Point | null): void {
    this.#tile = tile;
    this.#reported = "";
    this.#past.open = false;
    this.element.hidden = tile === null;
    this.#setDetails("");
    void this.#load();
  }

  /** Shows the tile's current colour. */
  show(colour: number): void {
    if (this.#tile === null) return;
    const { x, y } = this.#tile;
    this.element.dataset["at"] = `${x},${y}`;
    this.#chip.style.setProperty("--rgb", this.#palette.css(colour));
    setText(this.#title, `(${x}, ${y}) ${this.#palette.name(colour)}`);
    this.#labelUserButton();
  }

  /** Reloads the details if the card's tile is among these placed tiles. Null stands for the whole chunk. */
  changed(chunk: number, tiles: Tiles | null): void {
    const tile = this.#tile;
    if (tile === null || chunkOf(tile.x, tile.y) !== chunk) return;
    if (tiles !== null && !Array.from(tiles).some((placed) => placed >> 8 === tileIndex(tile.x, tile.y))) return;
    this.#request++;
    this.#setDetails("");
    this.#reloadTimer ||= window.setTimeout(() => void this.#load(), RELOAD_MS);
  }

  #setDetails(who: string, when = "", placer = "", placerName = placer): void {
    this.placer = placer;
    this.placerName = placerName;
    this.element.classList.toggle("no-painter", when !== "" && placer === ""); // placed by a rollback, for example
    this.element.classList.toggle("own", placer !== "" && placerName === this.#events.user());
    setText(this.#who, who);
    this.#who.title = when;
    this.#group.remove();
    this.#labelUserButton();
  }

  #labelUserButton(): void {
    this.#userButton.hidden = this.placer === "";
    setText(this.#userButton, this.placer === "" ? "" : t("trail.open", { user: userWords(this.placerName) }));
  }

  async #load(): Promise<void> {
    clearTimeout(this.#reloadTimer);
    this.#reloadTimer = 0;
    const request = ++this.#request;
    const tile = this.#tile;
    if (tile === null) return;
    const details = await fetchTile(tile.x, tile.y).catch(() => null);
    if (request !== this.#request) return;
    if (details === null) this.#reloadTimer = window.setTimeout(() => void this.#load(), RETRY_MS);
    const who = details === null ? t("tile.away") : tileWords(details, Date.now());
    const byUser = details?.kind === "user" ? details : details?.painter;
    this.#setDetails(who, details?.placed ? timeWords((byUser ?? details).atMs) : "", byUser?.user, byUser?.displayName);
    if (details?.group) {
      const { id, name } = details.group;
      this.#who.after(Object.assign(this.#group, { href: `?group=${id}`, textContent: t("tile.group", { name }) }));
    }
    const identity = JSON.stringify(details);
    if (identity !== this.#reported) this.#events.loaded(tile, who);
    this.#reported = identity;
  }

  async #loadPast(): Promise<void> {
    const tile = this.#tile;
    if (tile === null || !this.#past.open) return;
    this.#pastList.replaceChildren();
    const isNewest = this.#pastRequests.ask();
    const past = await fetchTileHistory(tile.x, tile.y, PAST_MAX).catch(() => null);
    if (this.#tile !== tile || !isNewest()) return;
    const items = (past ?? []).map((d) => {
      const words = t("tile.past", { colour: this.#palette.name(d.colour), what: tileWords(d, Date.now()) });
      return h("li", { title: timeWords(d.atMs) }, this.#palette.chip(d.colour), h("span", {}, hiddenWords(words, d.hidden)));
    });
    if (items.length === 0) items.push(h("li", {}, past === null ? t("tile.away") : t("tile.none")));
    this.#pastList.replaceChildren(...items);
  }
}
