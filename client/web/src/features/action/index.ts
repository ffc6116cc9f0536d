// Leads from a distant view to where something happens: a button flies to where people paint.
// It uses what the page has anyway, so it costs the node nothing.

import { addTexts, element, h, t } from "../../app.js";
import { randomTile } from "../../page/board/address.ts";
import type { PageParts } from "../../page/features.ts";
import type { Point } from "../../protocol/grid.ts";
import { Overviews } from "./overviews.ts";
import texts from "./texts.json";

addTexts(texts);

/** How often the page looks for the busiest spot. */
const SEARCH_MS = 1000;
/** From this zoom on, players see new tiles by themselves, and get no button. */
const ZOOM_LEGIBLE = 2;
/** The button's zoom. It is below ZOOM_AIM, so that the second half of a double click cannot place a tile. */
const ZOOM_WATCH = 6;

export class Action {
  readonly #page: PageParts;
  readonly #overviews = new Overviews();
  readonly #button = h("button",
    { type: "button", id: "action", class: "pill", "data-t": "action.go", hidden: true, click: () => this.#go() },
    t("action.go"));
  #spot: Point | null = null; // where people paint

  constructor(page: PageParts) {
    this.#page = page;
    element("hints", HTMLElement).before(this.#button);
    void this.#keepSearching();
  }

  /** Shows or hides the button. Call this before each frame. */
  frame(): void {
    const hidden = this.#spot === null || !this.#isUseful;
    if (hidden === this.#button.hidden) return;
    if (document.activeElement === this.#button) this.#page.stage.canvas.focus();
    this.#button.hidden = hidden;
  }

  /** Whether people can paint, and the player is too far away to see where. */
  get #isUseful(): boolean {
    const { session, stage } = this.#page;
    const isOpen = session.state.kind === "live" && session.settings?.frozen === false;
    return isOpen && stage.camera.target.zoom < ZOOM_LEGIBLE;
  }

  async #keepSearching(): Promise<void> {
    this.#spot = this.#isUseful && !document.hidden ? await this.#findSpot() : null;
    this.frame();
    setTimeout(() => void this.#keepSearching(), SEARCH_MS);
  }

  async #findSpot(): Promise<Point | null> {
    const { session, stage } = this.#page;
    const settings = session.settings!;
    this.#overviews.read(stage.renderer.scene.overview, settings);
    const anywhere = randomTile(settings.width, settings.height, Math.random); // varies which busy spot wins
    return this.#overviews.busiest ?? session.hottest(anywhere);
  }

  #go(): void {
    const { session, stage, palette, ui } = this.#page;
    if (this.#spot === null) return;
    stage.goTo({ ...this.#spot, zoom: ZOOM_WATCH });
    ui.say(palette.describe(session.board, this.#spot));
  }
}
