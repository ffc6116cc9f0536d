// Leads the player through a template: it rings a wrong tile, selects its colour, places it on request and moves on.

import { t } from "../../app.js";
import { unsettledOf } from "../../engine/pending.ts";
import type { ColouredTile } from "../../engine/scene.ts";
import type { Guide } from "../../page/board/guide.ts";
import { usesTouch } from "../../page/board/input.ts";
import type { PageParts } from "../../page/features.ts";
import { chunkOf, type Point } from "../../protocol/grid.ts";
import { isProtected } from "../../protocol/settings.ts";
import { candidatesOf } from "../groups/candidates.ts";
import type { Groups } from "../groups/groups.ts";
import type { TemplateList, Visible } from "./list.ts";
import { NO_COLOUR } from "./template.ts";
import { isInView, isUnderPanel, showTile } from "./view.ts";

/** The page's copy of the board lags by up to a second. The player's own tiles are skipped for this long. */
const OWN_TILE_MS = 2500;
/** Presses that wait for the answer to the previous tile. Further ones are dropped. */
const PRESSES_MAX = 4;
/** A press waits this long for that answer, and is then refused as usual. */
const ANSWER_MS_MAX = 5000;
const ANSWER_POLL_MS = 15;
/** How many tiles are tried in place of one that is right already. After that, the player keeps the turn. */
const REPLACEMENTS_MAX = 5;

const keyOf = (tile: Point | null) => (tile === null ? "" : `${tile.x},${tile.y}`);

export class TemplateGuide implements Guide {
  /** The ringed tile. */
  target: ColouredTile | null = null;
  onChange: () => void = () => {};
  readonly #page: PageParts;
  readonly #list: TemplateList;
  readonly #groups: Groups;
  readonly #queuedForGroup = new Map<string, number>(); // the colours of the player's tiles that a group wanted
  readonly #queuedForOwn = new Map<string, Visible>(); // the player's own templates that wanted the queued tiles
  readonly #own = new Map<string, number>(); // when each of the player's tiles was last seen on its way
  #presented = false; // the player was led to the target
  #aimed = "";
  #aiming = true; // false while the guide moves the board under a resting mouse
  #presses = 0;
  #redirection = ""; // the last message about a reserved tile

  constructor(page: PageParts, list: TemplateList, groups: Groups) {
    this.#groups = groups;
    this.#page = page;
    this.#list = list;
    for (const type of ["pointermove", "pointerdown", "keydown"]) document.addEventListener(type, () => (this.#aiming = true), true);
  }

  /** Only a ring that the player was led to counts. The board must not move under a mouse, whose click may place. */
  ringToUncover(): Point | null {
    const underMouse = !usesTouch() && this.#page.stage.canvas.matches(":hover");
    return this.#presented && this.ready && !underMouse ? this.target : null;
  }

  /** Whether the player can see the target, so that a press places it. */
  get ready(): boolean {
    const { stage, session } = this.#page;
    if (this.target === null || !session.knows(chunkOf(this.target.x, this.target.y))) return false;
    if (this.#presented && stage.camera.flying) return true;
    const [x, y] = [this.target.x + 0.5, this.target.y + 0.5];
    return stage.closeEnough && isInView(stage, x, y) && (this.#presented || !isUnderPanel(stage, x, y));
  }

  /** How many tiles a press places: one for each saved turn while tiles are wrong, and at least one. */
  get batchSize(): number {
    const { turns, queue, pending } = this.#page.session;
    const { current, only } = this.#list;
    const progress = current?.template.progress;
    const wrong = (only === null ? progress?.wrong : progress?.wrongByColour.get(only)) ?? 0;
    const onTheirWay = queue.length + (unsettledOf(pending) === null ? 0 : 1);
    return Math.max(1, Math.min(turns?.count ?? 0, wrong) - onTheirWay);
  }

  /** Moves the ring if its tile no longer needs painting. */
  refresh(): void {
    const { pending, queue } = this.#page.session;
    const now = performance.now();
    for (const tile of [...pending, ...queue]) {
      this.#own.set(keyOf(tile), now);
      if (this.#groupEntryOf(tile) !== undefined) this.#queuedForGroup.set(keyOf(tile), tile.colour);
    }
    for (const [key, ms] of this.#own) if (now - ms > OWN_TILE_MS) for (const map of [this.#own, this.#queuedForGroup]) map.delete(key);
    this.#cancelOutdated(queue);

    const entry = this.#list.current;
    if (entry === null) return this.#setTarget(null);
    const { template } = entry;
    const { progress } = template;
    if (this.#list.only !== null && progress?.unseen === 0 && !progress.wrongByColour.has(this.#list.only)) this.#list.only = null;
    const { target } = this;
    if (target === null) {
      if (progress !== null && progress.wrong + progress.unseen > 0) this.#setTarget(this.#find(entry, null));
    } else if (template.colourAt(target.x, target.y) !== target.colour) {
      this.#setTarget(this.#find(entry, null));
    } else if (!this.#accepts(target)) {
      this.#setTarget(this.#find(entry, target));
    } else if (!template.needs(this.#list.boardFor(entry), target)) {
      this.#setTarget(this.#find(entry, null)); // somebody else is painting here
    }
  }

  /** Cancels the queued tiles of the player's own template, if a move or a correction has made them wrong. */
  #cancelOutdated(queue: readonly ColouredTile[]): void {
    const { session, ui } = this.#page;
    const idOf = (tile: ColouredTile) => `${keyOf(tile)},${tile.colour}`;
    const wants = (entry: Visible, { x, y, colour }: ColouredTile) => entry.template.colourAt(x, y) === colour;
    const outdated = queue.filter((tile) => {
      const entry = this.#queuedForOwn.get(idOf(tile));
      return entry !== undefined && !wants(entry, tile);
    });
    this.#queuedForOwn.clear();
    for (const tile of queue) {
      const entry = this.#list.entryAt(tile);
      if (entry !== undefined && entry.shared === undefined && wants(entry, tile)) this.#queuedForOwn.set(idOf(tile), entry);
    }
    if (outdated.length === 0) return;
    for (const { x, y } of outdated) session.disarmAt(x, y);
    ui.toast(t("template.unqueued"));
  }

  /** Leads to the ringed tile, or skips it if the player is there already. */
  next(): void {
    this.refresh();
    if (this.target === null || (this.#presented && this.ready)) this.skip();
    else this.present();
  }

  /** Leads to the following tile. */
  skip(): void {
    this.#advance();
    if (this.target !== null) return;
    const progress = this.#list.current?.template.progress;
    const done = progress?.right && progress.wrong + progress.coveredWrong === 0;
    this.#page.ui.toast(t(done ? "template.done" : "template.noneLeft"));
  }

  /** Brings the ringed tile into view and selects its colour. */
  present(): void {
    const { stage, palette, placing, ui } = this.#page;
    const { target } = this;
    if (target === null) return;
    this.#presented = true;
    this.#aiming = false;
    this.#aimed = "";
    if (placing.selected !== null) placing.select(null);
    this.#select(target.colour);
    showTile(stage, target);
    ui.say(t("template.spoken", { x: String(target.x), y: String(target.y), colour: palette.name(target.colour) }));
    this.onChange();
  }

  /** Places the ringed tile and its batch, at most `most` tiles. If the ring is out of sight, it leads there. */
  async press(most = Infinity): Promise<void> {
    if (this.#presses === PRESSES_MAX || ++this.#presses > 1) return;
    const { session } = this.#page;
    do {
      const deadline = performance.now() + ANSWER_MS_MAX;
      while (unsettledOf(session.pending) !== null && performance.now() < deadline) await new Promise((resolve) => setTimeout(resolve, ANSWER_POLL_MS));
    } while ((await this.#place(most)) && --this.#presses > 0);
    this.#presses = 0;
  }

  tap(tile: Point): boolean {
    this.#aiming = false; // the hovered tile lags by a frame, and must not select its colour again
    this.#pickFor(tile);
    if (keyOf(tile) !== keyOf(this.target) || this.#page.palette.colour !== this.target?.colour) return false;
    void this.press(1);
    return true;
  }

  aim(tile: Point | null): void {
    if (this.#aiming) this.#pickFor(tile);
  }

  async replace(tile: ColouredTile): Promise<boolean> {
    const { session, ui } = this.#page;
    if (this.#list.colourAt(tile) !== tile.colour) return false;
    this.#own.set(keyOf(tile), performance.now());
    for (let tries = 0; tries < REPLACEMENTS_MAX; tries++) {
      this.refresh();
      const { target } = this;
      if (target === null || !session.knows(chunkOf(target.x, target.y))) return false;
      const result = await session.place(target.x, target.y, target.colour);
      if (!result.ok && result.code !== "same") return false;
      this.#own.set(keyOf(target), performance.now());
      if (!result.ok) continue;
      ui.toast(t("template.replaced", { x: String(target.x), y: String(target.y) }));
      return true;
    }
    return false;
  }

  /** Places another tile of the group if somebody else has reserved this one, or an editor has changed the template since it was queued. */
  async reserve(tile: ColouredTile): Promise<void> {
    const { session, ui } = this.#page;
    const wantedBy = this.#groupEntryOf(tile);
    const entry = wantedBy ?? (this.#queuedForGroup.get(keyOf(tile)) === tile.colour ? this.#list.current : null);
    if (entry?.shared === undefined) return void session.release(tile, tile);
    const candidates = candidatesOf(entry.template, this.#list.boardFor(entry), wantedBy ? tile : null, Math.random, (other) => this.#accepts(other));
    const granted = candidates.length === 0 ? null : (candidates[await this.#groups.reserve(entry.shared.group.id, candidates)] ?? null);
    if (!(await session.release(tile, granted)) || granted === tile) return;
    ui.dismiss(this.#redirection); // a batch may have several
    const at = granted && { x: String(granted.x), y: String(granted.y) };
    this.#redirection = at === null ? t("template.noFreeTile") : t("template.redirected", at);
    ui.toast(this.#redirection);
    this.refresh();
  }

  /** Returns the group's template that wants this colour on this tile, if any. */
  #groupEntryOf(tile: ColouredTile): Visible | undefined {
    const entry = this.#list.entryAt(tile);
    return entry?.shared !== undefined && this.#list.colourAt(tile) === tile.colour ? entry : undefined;
  }

  /** Selects the colour that the templates want on a tile. */
  #pickFor(tile: Point | null): void {
    if (keyOf(tile) === this.#aimed) return; // a colour chosen by hand stays until the next tile
    this.#aimed = keyOf(tile);
    const { palette, stage } = this.#page;
    if (tile === null || palette.colour === null || !stage.closeEnough || !this.#list.options.pick || this.#list.only !== null) return;
    const colour = this.#list.colourAt(tile);
    if (colour !== NO_COLOUR) this.#select(colour);
  }

  /** Returns whether waiting presses may follow. After a batch, they would queue beyond the turns. */
  async #place(most: number): Promise<boolean> {
    const { session, placing, ui } = this.#page;
    this.refresh();
    const { target } = this;
    if (target === null || !this.ready) {
      this.next();
      return false;
    }
    if (session.queueFull) {
      ui.toast(t(session.queue.length > 1 ? "template.queueFull" : "template.queued"));
      return false;
    }
    this.#aiming = false;
    const placed: ColouredTile[] = [];
    for (const tile of this.#batchFrom(target, Math.min(most, this.batchSize))) {
      this.#select(tile.colour);
      if (!(await placing.place(tile))) break;
      this.#own.set(keyOf(tile), performance.now());
      placed.push(tile);
    }
    if (placed.length === 0) return false;
    placing.sender.lastAction = placed; // one Cancel takes them all back
    if (this.target === target) this.#advance();
    else this.present();
    return placed.length === 1;
  }

  /** Returns a tile of the current template and the wrong ones after it, at most `size` in all. */
  #batchFrom(first: ColouredTile, size: number): ColouredTile[] {
    const entry = this.#list.current!;
    const board = this.#list.boardFor(entry);
    const batch = [first];
    const isNew = (tile: ColouredTile) => !batch.some((other) => keyOf(other) === keyOf(tile));
    const accept = (tile: ColouredTile) =>
      isNew(tile) && board.colourAt(tile.x, tile.y) !== null && this.#accepts(tile);
    while (batch.length < size) {
      const next = entry.template.nextWrong(board, entry.template.indexOf(batch.at(-1)!) + 1, accept);
      if (next === null) break;
      batch.push(next);
    }
    return batch;
  }

  /** Leads to the tile after the target: of the chosen colour, else of any colour, else of another template. */
  #advance(): void {
    const { current, visible } = this.#list;
    let next = current && this.#find(current, this.target);
    if (next === null) this.#list.only = null;
    for (const entry of current === null ? [] : new Set([current, ...visible])) {
      if (next !== null) break;
      next = this.#find(entry, null);
      if (next !== null) this.#list.selected = entry;
    }
    this.#setTarget(next);
    this.present();
  }

  /** Returns the wrong tile after another one. Without that, it returns a random one, so that a group spreads out. */
  #find(entry: Visible, after: Point | null): ColouredTile | null {
    const { template } = entry;
    const board = this.#list.boardFor(entry);
    const accept = (tile: ColouredTile) => this.#accepts(tile);
    return after === null ? template.randomWrong(board, Math.random, accept) : template.nextWrong(board, template.indexOf(after) + 1, accept);
  }

  #accepts(tile: ColouredTile): boolean {
    return (this.#list.only === null || tile.colour === this.#list.only) && !this.#own.has(keyOf(tile)) && !isProtected(this.#list.settings, tile);
  }

  #setTarget(target: ColouredTile | null): void {
    if (target === this.target) return;
    this.target = target;
    this.#presented = false;
    this.onChange();
  }

  #select(colour: number): void {
    if (this.#page.palette.colour !== colour) this.#page.palette.pick(colour);
  }
}
