// The part of a tile's card that comes from the node: who placed the tile and for which group, and its earlier
// placements. page/board/tile-card.ts has the rest of the card.

import { addTexts, element, h, serverNow, setText, t, userWords } from "../../app.js";
import { AnswerOrder } from "../../engine/answer-order.ts";
import type { Palette } from "../../page/board/palette.ts";
import type { TileCardEvents } from "../../page/board/tile-card.ts";
import { chunkOf, tileIndex, type Point } from "../../protocol/grid.ts";
import type { Tiles } from "../../protocol/wire.ts";
import { agoWords, hiddenWords, timeWords } from "../placements/words.ts";
import { fetchTile, fetchTileHistory, type TileDetails } from "./details.ts";
import { recheckMs } from "./recheck.ts";
import texts from "./texts.json";

addTexts(texts);

/** The card waits this long before it reloads a tile that changed, so a contested tile causes few requests. */
const RELOAD_MS = 300;
const RETRY_MS = 3000;
/** The card lists this many earlier placements. */
const PAST_MAX = 12;

export class TileStory {
  /** The user who placed the tile; "" if there is none, or while the details load. */
  placer = "";
  /** The whole name of that user; placer may be only its beginning. */
  placerName = "";

  readonly #card = element("tile", HTMLElement);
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
  #recheckTimer = 0;
  #listed = ""; // identifies the earlier placements on screen
  #reported = ""; // identifies the details that events.loaded saw last

  constructor(palette: Palette, events: TileCardEvents) {
    this.#palette = palette;
    this.#events = events;
    this.#userButton.addEventListener("click", () => events.openUser(this.placerName));
    this.#past.addEventListener("toggle", () => void this.#loadPast());
  }

  /** Loads a tile's details. Null stops that. */
  setTile(tile: Point | null): void {
    this.#tile = tile;
    this.#reported = "";
    this.#setDetails("");
    void this.#load();
    void this.#loadPast(); // the player may have unfolded the list while this feature loaded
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
    this.#card.classList.toggle("no-painter", when !== "" && placer === ""); // placed by a rollback, for example
    this.#card.classList.toggle("own", placer !== "" && placer === this.#events.user());
    setText(this.#who, who);
    this.#who.title = when;
    this.#group.remove();
    this.relabel();
  }

  /** Labels the button in the current language. */
  relabel(): void {
    this.#userButton.hidden = this.placer === "";
    setText(this.#userButton, this.placer === "" ? "" : t("trail.open", { user: userWords(this.placerName) }));
  }

  async #load(): Promise<void> {
    clearTimeout(this.#reloadTimer);
    this.#reloadTimer = 0;
    const request = ++this.#request;
    const tile = this.#tile;
    if (tile === null) return;
    this.#recheckLater();
    const details = await fetchTile(tile.x, tile.y).catch(() => null);
    if (request !== this.#request) return;
    if (details === null) this.#reloadTimer = window.setTimeout(() => void this.#load(), RETRY_MS);
    this.#show(tile, details);
  }

  #recheckLater(): void {
    clearTimeout(this.#recheckTimer);
    this.#recheckTimer = window.setTimeout(() => void this.#recheck(), recheckMs(this.#events.people()));
  }

  /** Shows the names and ages that have changed. If a request fails, the card stays as it is. */
  async #recheck(): Promise<void> {
    const [tile, request] = [this.#tile, this.#request];
    if (tile === null) return;
    this.#recheckLater();
    if (document.hidden) return;
    const details = await fetchTile(tile.x, tile.y).catch(() => null);
    if (request !== this.#request || details === null) return;
    if (JSON.stringify(details) !== this.#reported) this.#show(tile, details);
    else setText(this.#who, tileWords(details, serverNow()));
    await this.#fetchPast();
  }

  /** Shows a tile's details; null says that they cannot be loaded. */
  #show(tile: Point, details: TileDetails | null): void {
    const who = details === null ? t("tile.away") : tileWords(details, serverNow());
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
    this.#pastList.replaceChildren();
    this.#listed = "";
    await this.#fetchPast();
  }

  async #fetchPast(): Promise<void> {
    const tile = this.#tile;
    if (tile === null || !this.#past.open) return;
    const isNewest = this.#pastRequests.ask();
    const past = await fetchTileHistory(tile.x, tile.y, PAST_MAX).catch(() => null);
    if (this.#tile !== tile || !isNewest()) return;
    const listed = JSON.stringify(past?.map((d) => [d, tileWords(d, serverNow())]) ?? null);
    if (listed === this.#listed || (past === null && this.#listed !== "")) return;
    this.#listed = listed;
    const items = (past ?? []).map((d) => {
      const words = t("tile.past", { colour: this.#palette.name(d.colour), what: tileWords(d, serverNow()) });
      return h("li", { title: timeWords(d.atMs) }, this.#palette.chip(d.colour), h("span", {}, hiddenWords(words, d.hidden)));
    });
    if (items.length === 0) items.push(h("li", {}, past === null ? t("tile.away") : t("tile.none")));
    this.#pastList.replaceChildren(...items);
  }
}

/** Who placed a tile and when. */
export function tileWords(d: TileDetails, wallMs: number): string {
  if (!d.placed) return t("tile.nobody");
  const known = ["user", "clear", "rollback", "import", "stamp"].includes(d.kind) ? d.kind : "restore";
  const { user, displayName, atMs } = d.painter ?? d;
  return t(d.painter ? "tile.restored" : `tile.${known}`, { user: userWords(displayName ?? user), ago: agoWords(wallMs - atMs) });
}
