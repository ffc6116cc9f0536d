// The card that lists one user's placements, newest first, and outlines them on the board.

import { addTexts, element, h, Refused, serverNow, setText, t, userWords } from "../../app.js";
import type { UserTile } from "../../page/base/api.ts";
import type { Palette } from "../../page/board/palette.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import type { Stage } from "../../page/board/stage.ts";
import type { PageParts } from "../../page/features.ts";
import type { Point } from "../../protocol/grid.ts";
import { recheckMs } from "../tile-story/recheck.ts";
import { agoWords, hiddenWords, timeWords } from "../placements/words.ts";
import { fetchUserHistory, isCurrentName } from "./api.ts";
import texts from "./texts.json";

addTexts(texts);

/** The list stops loading pages at this many tiles. */
const TILES_MAX = 1000;

export class UserHistory {
  readonly #stage: Stage;
  readonly #palette: Palette;
  readonly #session: RemoteSession;
  readonly #goTo: (tile: Point) => void;
  readonly #card = element("trail", HTMLElement);
  readonly #title = element("trail-title", HTMLElement);
  readonly #list = element("trail-list", HTMLOListElement);
  readonly #note = element("trail-note", HTMLElement);
  readonly #more = element("trail-more", HTMLButtonElement);
  #user = "";
  #tiles: UserTile[] = [];
  #next = ""; // the cursor of the next page
  #request = 0; // replies to earlier requests are ignored
  #recheckTimer = 0;

  constructor({ stage, palette, session }: PageParts, goTo: (tile: Point) => void) {
    this.#stage = stage;
    this.#palette = palette;
    this.#session = session;
    this.#goTo = goTo;
    element("trail-close", HTMLButtonElement).addEventListener("click", () => this.close());
    this.#more.addEventListener("click", () => void this.#loadPage());
  }

  /** Shows the tiles of a user. */
  open(user: string): void {
    this.#clear();
    this.#user = user;
    setText(this.#title, t("trail.title", { user: userWords(user) }));
    this.#card.hidden = false;
    void this.#loadPage();
    this.#recheckLater();
  }

  #recheckLater(): void {
    this.#recheckTimer = window.setTimeout(() => void this.#recheck(), recheckMs(this.#session.people));
  }

  /** Closes the card once its user is renamed or erased. */
  async #recheck(): Promise<void> {
    this.#recheckLater();
    if (document.hidden || this.#tiles.length === 0) return;
    const request = this.#request;
    const isCurrent = await isCurrentName(this.#user).catch(() => true);
    if (!isCurrent && request === this.#request) this.close(this.#card.contains(document.activeElement));
  }

  /** Closes the card. Returns false if it was not open. */
  close(focusBoard = true): boolean {
    if (this.#card.hidden) return false;
    this.#card.hidden = true;
    this.#clear();
    if (focusBoard) this.#stage.canvas.focus();
    return true;
  }

  #clear(): void {
    this.#request++;
    clearTimeout(this.#recheckTimer);
    this.#tiles = [];
    this.#next = "";
    this.#list.replaceChildren();
    this.#more.hidden = true;
    this.#ring();
  }

  async #loadPage(): Promise<void> {
    const request = ++this.#request;
    this.#more.disabled = true;
    setText(this.#note, this.#tiles.length === 0 ? t("trail.loading") : "");
    let error = "";
    try {
      const page = await fetchUserHistory(this.#user, this.#next);
      if (request !== this.#request) return;
      this.#next = page.next;
      this.#tiles.push(...page.items);
      this.#list.append(...page.items.map((tile) => this.#item(tile)));
    } catch (err) {
      if (request !== this.#request) return;
      error = err instanceof Refused ? err.message : t("error.unreachable");
    }
    setText(this.#note, error !== "" ? error : this.#tiles.length === 0 && this.#next === "" ? t("trail.none") : "");
    this.#more.disabled = false;
    this.#more.hidden = error === "" && (this.#next === "" || this.#tiles.length >= TILES_MAX);
    this.#ring();
  }

  #ring(): void {
    this.#stage.renderer.scene.rings = this.#tiles.map(({ x, y }) => ({ x, y }));
    this.#stage.draw();
  }

  #item(tile: UserTile): HTMLLIElement {
    const text = h("span", {}, hiddenWords(`(${tile.x}, ${tile.y}) ${this.#palette.name(tile.colour)}, ${agoWords(serverNow() - tile.atMs)}`, tile.hidden));
    const click = () => this.#goTo(tile);
    return h("li", {}, h("button", { type: "button", title: timeWords(tile.atMs), click }, this.#palette.chip(tile.colour), text));
  }
}
