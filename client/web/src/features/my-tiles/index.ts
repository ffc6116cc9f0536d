// One card with two views. "Welcome back" sums up what became of the player's tiles. "My tiles" lists and maps them.

import { addTexts, element, h, Refused, serverNow, t } from "../../app.js";
import { AnswerOrder } from "../../engine/answer-order.ts";
import type { MyTilesHost, TemplateProgress } from "../../page/features.ts";
import type { Scores } from "../../protocol/api.gen.ts";
import type { Point } from "../../protocol/grid.ts";
import { watchUser } from "../account/watch-user.ts";
import { fetchOwnRanks } from "../rankings/server.ts";
import { agoWords } from "../placements/words.ts";
import { Loader } from "./loader.ts";
import { drawMap, extentOf } from "./map.ts";
import { markUncounted, type OwnTile, type TileState } from "./tally.ts";
import texts from "./texts.json";

addTexts(texts);

/** The share of the free space that the tiles fill after a press on the map. */
const FILL = 0.7;

export class MyTiles {
  readonly #host: MyTilesHost;
  readonly #card = h("section", { class: "card below-board", id: "mine", "aria-labelledby": "mine-title", tabindex: -1, hidden: true });
  readonly #countRequests = new AnswerOrder();
  #view: "welcome" | "list" = "list";
  #loader: Loader | null = null; // null while the card is closed
  #tiles: readonly OwnTile[] = [];
  #template: TemplateProgress | null = null;
  #scores: Scores | null = null; // null unless the rankings have answered
  #visited: OwnTile | undefined; // the tile that the view flew to last
  #loading = false;
  #error = "";

  constructor(host: MyTilesHost) {
    this.#host = host;
    element("tile", HTMLElement).before(this.#card);
    watchUser(() => this.close());
  }

  /** Shows the summary if there is something to say. The player did not ask for it, so it reports no errors and leaves the focus alone. */
  async welcome(): Promise<void> {
    if (this.#loader !== null) return;
    this.#reset("welcome");
    const loader = this.#loader;
    await this.#load();
    const template = await this.#host.templateProgress();
    if (loader !== this.#loader) return;
    this.#template = template;
    if (this.#tiles.length === 0 && template === null) return void this.close();
    this.#show();
    this.#host.ui.say(`${t("mine.welcome")}. ${this.#summaryLines().map((line) => line.textContent).join(". ")}`);
  }

  open(): void {
    this.#reset("list");
    void this.#load();
    this.#showList();
  }

  /** Returns false if the card was not on screen. */
  close(): boolean {
    this.#loader = null;
    if (this.#card.hidden) return false;
    if (this.#card.contains(document.activeElement)) this.#host.stage.canvas.focus();
    this.#card.hidden = true;
    this.#ring([]);
    return true;
  }

  /** Rebuilds the card in the current language. */
  render(): void {
    if (this.#card.hidden) return;
    const focused = this.#card.contains(document.activeElement);
    const scrolled = this.#card.querySelector("ol")?.scrollTop ?? 0;
    const welcome = this.#view === "welcome";
    this.#card.dataset["view"] = this.#view;
    this.#card.replaceChildren(
      h("h2", { id: "mine-title" }, welcome ? t("mine.welcome") : t("menu.mine")),
      h("button", { type: "button", class: "close", "aria-label": t("tile.close"), click: () => this.close() }, "×"),
      ...(welcome ? this.#summaryLines() : this.#list()),
      h("div", { class: "actions" }, ...this.#actions()),
    );
    this.#card.querySelector("ol")?.scrollTo(0, scrolled);
    if (focused) this.#card.focus();
    this.#ring(this.#with("lost"));
  }

  #reset(view: "welcome" | "list"): void {
    this.#view = view;
    this.#loader = new Loader(this.#host.session);
    this.#tiles = [];
    this.#scores = null;
    this.#visited = undefined;
  }

  #show(): void {
    this.#card.hidden = false;
    this.render();
  }

  #showList(): void {
    this.#view = "list";
    this.#host.placing.select(null);
    this.#show();
    this.#card.focus();
    void this.#loadScores();
  }

  /** The list is complete without a rank, so a failure goes unreported. */
  async #loadScores(): Promise<void> {
    const { session } = this.#host;
    if (session.settings?.rankingsOff) return;
    const loader = this.#loader;
    const own = await fetchOwnRanks().catch(() => null);
    if (loader !== this.#loader || own === null || own.loading) return;
    this.#scores = own.event;
    this.render();
    void this.#findUncounted();
  }

  /** Asks which tiles count. That costs the node more, so it asks only if the list has more standing tiles than the rank. */
  async #findUncounted(): Promise<void> {
    if (this.#scores === null || this.#with("standing").length <= this.#scores.standing.tiles) return;
    const loader = this.#loader;
    const isNewest = this.#countRequests.ask();
    const own = await fetchOwnRanks(true).catch(() => null);
    if (loader !== this.#loader || own === null || !isNewest()) return;
    this.#tiles = markUncounted(this.#tiles, own);
    this.render();
  }

  async #load(): Promise<void> {
    const loader = this.#loader!;
    this.#loading = true;
    this.#error = "";
    this.render();
    const result = await loader.load().catch((err: unknown) => (err instanceof Refused ? err.message : t("error.unreachable")));
    if (loader !== this.#loader) return;
    this.#loading = false;
    if (typeof result === "string") this.#error = result;
    else this.#tiles = result;
    this.render();
    void this.#findUncounted();
  }

  #with(state: TileState): OwnTile[] {
    return this.#tiles.filter((tile) => tile.state === state);
  }

  #summaryLines(): HTMLElement[] {
    const [lost, standing, template] = [this.#with("lost"), this.#with("standing"), this.#template];
    const line = (id: string, text: string, click: () => void) => h("button", { type: "button", id, class: "news", click }, text);
    const lines = [];
    if (lost.length > 0) {
      const counts = { n: lost.length, total: this.#tiles.length };
      const text = counts.total === 1 ? t("mine.lostOnly") : this.#loader?.partial ? t("mine.lostOfLast", counts) : t("mine.lostOf", counts);
      lines.push(line("mine-news", text, () => this.#visitNext(lost)));
    } else if (standing.length > 0) {
      lines.push(line("mine-news", t("mine.intact", { n: standing.length }), () => this.#visitNext(standing)));
    }
    if (template !== null) lines.push(line("mine-template", t("mine.template", { percent: template.percent }), () => this.#goTo(template)));
    return lines;
  }

  #list(): HTMLElement[] {
    const note = this.#error || (this.#tiles.length > 0 ? "" : this.#loading ? t("trail.loading") : t("mine.none"));
    const status = h("p", { role: "status" }, note);
    if (this.#tiles.length === 0) return [status];
    const picture = drawMap(this.#tiles, (colour) => this.#host.palette.css(colour));
    const map = h("button", { type: "button", id: "mine-map", "aria-label": t("mine.map"), title: t("mine.map"), click: () => this.#showAll() }, picture);
    const counts = h("dl", {}, h("dt", {}, this.#loader?.partial ? t("mine.recent") : t("mine.spots")), h("dd", {}, String(this.#tiles.length)));
    for (const state of ["standing", "uncounted", "lost", "unchecked"] as const) {
      const { length } = this.#with(state);
      if (length > 0 || state === "standing" || state === "lost") counts.append(h("dt", {}, t(`mine.${state}`)), h("dd", { class: state }, String(length)));
    }
    return [h("div", { class: "overview" }, map, counts), ...this.#rankLine(), h("ol", {}, ...this.#tiles.map((tile) => this.#item(tile))), status];
  }

  /** The rank by standing tiles, or by placed ones if none is standing. It leads to the rankings. */
  #rankLine(): HTMLElement[] {
    const host = this.#host;
    if (!this.#scores?.placed.rank || host.session.settings?.rankingsOff) return [];
    const { standing, placed } = this.#scores;
    const text = standing.rank > 0 ? t("mine.rank", { rank: standing.rank, n: standing.tiles }) : t("mine.rankPlaced", { rank: placed.rank, n: placed.tiles });
    const click = () => void host.loadFeature!("rankings").then((f) => f.openRankings(host), () => host.ui.toast(t("error.unreachable")));
    return [h("button", { type: "button", id: "mine-rank", class: "news", "aria-haspopup": "dialog", click }, text)];
  }

  #item(tile: OwnTile): HTMLElement {
    const { palette } = this.#host;
    const what = h("span", { class: "what" }, `(${tile.x}, ${tile.y}) ${palette.name(tile.colour)}`, h("span", {}, agoWords(serverNow() - tile.atMs)));
    const state = h("small", { class: tile.state }, t(`mine.${tile.state}`));
    return h("li", {}, h("button", { type: "button", click: () => this.#visit(tile) }, palette.chip(tile.colour), what, state));
  }

  #actions(): HTMLElement[] {
    const button = (id: string, text: string, click: () => void) => h("button", { type: "button", id, class: "link", disabled: this.#loading, click }, text);
    const actions = [];
    if (this.#tiles.length > 0) actions.push(button("mine-replay", t("mine.replay"), () => this.#replay()));
    if (this.#view === "welcome") actions.push(button("mine-list", t("menu.mine"), () => this.#showList()));
    else if (this.#error !== "") actions.push(button("mine-more", t("status.retry"), () => void this.#load()));
    else if (this.#loader?.hasMore) actions.push(button("mine-more", t("trail.more"), () => void this.#load()));
    return actions;
  }

  #visitNext(tiles: readonly OwnTile[]): void {
    this.#visit(tiles[(tiles.findIndex((tile) => tile === this.#visited) + 1) % tiles.length]!);
  }

  #visit(tile: OwnTile): void {
    this.#visited = tile;
    this.#ring([tile]);
    this.#goTo(tile);
  }

  #goTo(tile: Point): void {
    this.#host.goTo(tile);
    this.#host.stage.uncover(tile, this.#card);
  }

  /** Fits all tiles into the space above the card, or beside it if that is larger. */
  #showAll(): void {
    const { stage } = this.#host;
    const { x, y, side } = extentOf(this.#tiles);
    const { top, right } = this.#card.getBoundingClientRect();
    const { width, height } = stage.camera;
    const above = Math.min(width, top) >= Math.min(width - right, height);
    const zoom = (FILL * (above ? Math.min(width, top) : Math.min(width - right, height))) / side;
    stage.goTo(above ? { x, y: y + (height - top) / 2 / zoom, zoom } : { x: x - right / 2 / zoom, y, zoom });
    this.#ring(this.#tiles);
  }

  /** Replays a spot from the moment the player painted it. */
  #replay(): void {
    const tile = this.#visited ?? this.#with("lost")[0] ?? this.#tiles[0]!;
    this.#host.goTo(tile);
    this.#host.replay(tile.atMs);
  }

  #ring(tiles: readonly Point[]): void {
    this.#host.stage.renderer.scene.rings = tiles;
    this.#host.stage.draw();
  }
}
