// Decides what a tap or a key does on the board: select a tile, inspect it or place on it. Keeps the selection and the keyboard's cursor.

import { ZOOM_AIM, ZOOM_CLOSE } from "../../engine/camera.ts";
import type { Mark } from "../../engine/scene.ts";
import { chunkOf, clamp, type Point } from "../../protocol/grid.ts";
import type { Refusal } from "../../protocol/refusals.ts";
import { contains, isProtected, middleOf, shownArea, type Area } from "../../protocol/settings.ts";
import type { Tiles } from "../../protocol/wire.ts";
import { t } from "../base/i18n.ts";
import { holdMs, type Prefs } from "../base/prefs.ts";
import type { UI } from "../base/ui.ts";
import { isConnected, type TimerWords } from "../base/words.ts";
import { usesTouch, type Tap } from "./input.ts";
import { Loupe } from "./loupe.ts";
import type { Palette } from "./palette.ts";
import type { RemoteSession } from "./remote.ts";
import { ZOOM_INSPECT, type Stage } from "./stage.ts";
import { TileCard, type PlaceButton } from "./tile-card.ts";
import { clickZoom } from "./zoom.ts";

/** Screen readers hear the cursor's position after it rests this long, so holding an arrow key does not flood them. */
const SPEAK_PAUSE_MS = 350;

/** Helps to paint a template (features/templates). */
export interface Guide {
  /** The player tapped a tile with a colour selected. Returns true if the guide handled the tap. */
  tap(tile: Point): boolean;
  /** The player aims at this tile, or at none. The guide may select another colour. */
  aim(tile: Point | null): void;
  /** Places the template's next tile instead of one that is already right. Returns false if it placed nothing. Older features lack it. */
  replace?(tile: Mark): Promise<boolean>;
  /** Reserves a tile that the session holds, and releases it. Only a guide that has called setReserving has this. */
  reserve?(tile: Mark): Promise<void>;
}

export class Placing {
  guide: Guide | null = null;
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #palette: Palette;
  readonly #ui: UI;
  readonly #prefs: Prefs;
  readonly #refused: (code: Refusal) => void;
  readonly #loupe: Loupe;
  readonly #card: TileCard;
  #disabled = false; // a past or saved board is shown
  #selected: Point | null = null;
  #forPlacing = false; // the tile was selected for placing, not only for inspecting
  #touched = false; // it was selected by touch
  #cursor: Point | null = null;
  #queuedToast = ""; // the message about the tile that waits
  #speakTimer = 0;
  #timer: TimerWords = { state: "unknown", text: "", clock: "" };

  constructor(session: RemoteSession, stage: Stage, palette: Palette, ui: UI, prefs: Prefs, refused: (code: Refusal) => void) {
    this.#session = session;
    this.#stage = stage;
    this.#palette = palette;
    this.#ui = ui;
    this.#prefs = prefs;
    this.#refused = refused;
    this.#loupe = new Loupe({
      nudge: (dx, dy) => this.#nudge(dx, dy),
      colour: (tile) => {
        const s = session.settings;
        const within = s !== null && contains(shownArea(s), tile);
        return within ? palette.css(session.board.colourAt(tile.x, tile.y)) : null;
      },
    });
    this.#card = new TileCard(palette, {
      place: () => this.press(),
      close: () => this.select(null),
      openUser: (user) => {
        this.select(null);
        this.onWhose(user);
      },
      loaded: (tile, who) => {
        if (this.#cursor !== null) ui.say(`${this.#describe(tile)}, ${who}`);
      },
    });
    new ResizeObserver(() => {
      // The board must not move under a mouse, whose next click may place.
      if (this.#selected !== null && (this.#touched || this.#forPlacing)) stage.uncover(this.#selected, this.#card.element);
    }).observe(this.#card.element);
    stage.canvas.addEventListener("blur", () => this.#setCursor(null));
  }

  /** Called when the selection has changed, or the selected tile may have another colour. */
  onSelect: () => void = () => {};
  /** Opens the list of a user's tiles. Features use this name, so it has to stay (app.ts). */
  onWhose: (user: string) => void = () => {};
  /** Asked before each placement. After a no, the tile stays selected. */
  mayPlace: () => Promise<boolean> = () => Promise.resolve(true);

  /** Disables selecting and placing. Players can still move the view. */
  set disabled(disabled: boolean) {
    if (disabled && !this.#disabled) this.select(null);
    this.#disabled = disabled;
    this.aim();
  }

  get selected(): Point | null {
    return this.#selected;
  }

  /** The user who placed the selected tile; "" if none is known. */
  get placer(): string {
    return this.#card.placer;
  }

  /** The whole name of that user. */
  get placerName(): string {
    return this.#card.placerName;
  }

  get cursor(): Point | null {
    return this.#cursor;
  }

  /** Handles a tap or click on the board. */
  tap({ px, py, touch, inspect, repeated }: Tap, tile: Point | null): void {
    this.#setCursor(null);
    if (tile === null) return this.select(null);
    const brush = inspect || this.#disabled ? null : this.#palette.colour;
    const { zoom } = this.#stage.camera.view;
    if (zoom < (inspect && !touch ? ZOOM_INSPECT : ZOOM_AIM)) {
      // Too far away to hit one tile: go closer first.
      return this.#stage.zoomAt(px, py, clickZoom(this.#stage.camera.target.zoom));
    }
    if (this.#disabled || (brush !== null && this.guide?.tap(tile))) return;
    if (brush === null || touch) return this.select(tile, brush !== null, touch); // a touch only selects; the card's button places
    if (repeated) return; // the first click has zoomed in or placed, and a second tile would waste the next turn
    void this.place(tile);
  }

  /** Moves the keyboard's cursor by (dx, dy) tiles. */
  moveCursor(dx: number, dy: number): void {
    const s = this.#session.settings;
    if (s === null) return;
    const from = this.#cursor ?? this.#selected ?? this.#stage.middleTile() ?? middleOf(shownArea(s));
    const first = this.#cursor === null;
    this.#setCursor(first ? from : moveWithin(shownArea(s), from, dx, dy));
    this.#stage.show(this.#cursor!, this.#stage.closeEnough ? 0 : ZOOM_CLOSE);
    clearTimeout(this.#speakTimer);
    this.#speakTimer = window.setTimeout(() => this.#speakCursor(), SPEAK_PAUSE_MS);
  }

  #speakCursor(): void {
    if (this.#cursor !== null) this.#ui.say(this.#describe(this.#cursor));
  }

  #describe(tile: Point): string {
    const words = this.#palette.describe(this.#stage.renderer.board, tile);
    return this.#protected(tile) ? `${words}, ${t("place.protected")}` : words;
  }

  #protected(tile: Point | null): boolean {
    const { settings } = this.#session;
    return tile !== null && settings !== null && isProtected(settings, tile);
  }

  /** Handles Enter: places on the cursor's tile or the selected one. Without a colour, it inspects the tile. */
  enter(): void {
    const tile = this.#cursor ?? this.#selected ?? this.#stage.middleTile();
    if (tile === null || this.#disabled) return;
    if (!this.#stage.closeEnough) return this.#stage.show(tile, ZOOM_CLOSE);
    if (this.#palette.colour === null) this.inspect();
    else if (this.#cursor !== null || same(this.#selected, tile)) void this.place(tile);
    else this.select(tile, true);
  }

  /** Opens the card of the cursor's tile, or else of the selected or the middle one. */
  inspect(): void {
    const tile = this.#cursor ?? this.#selected ?? this.#stage.middleTile();
    if (tile !== null && !this.#disabled) this.select(tile);
  }

  /** Escape: cancels the newest waiting tile, or else the selection, or else the colour. */
  escape(): void {
    if (this.#session.armed !== null) this.cancel();
    else if (this.#selected !== null) this.select(null);
    else if (this.#palette.colour !== null) this.#palette.drop();
  }

  /** Cancels the newest tile that waits to be sent. */
  cancel(): void {
    this.#session.disarm();
    this.#toastQueued(t("place.disarmed"));
  }

  /** Places on the selected tile. */
  press(): void {
    if (this.#selected !== null) void this.place(this.#selected);
  }

  /** Places the selected colour on a tile. Returns false if that is refused at once. */
  async place(tile: Point): Promise<boolean> {
    const colour = this.#palette.colour;
    if (colour === null || this.#disabled) return false;
    if (!(await this.mayPlace())) {
      this.select(tile, true, this.#touched);
      return false;
    }
    const selected = this.#selected;
    await this.#session.join();
    const { queue, queueFull, armed, settings } = this.#session;
    const replaced = queueFull && !queue.some((other) => same(other, tile)) ? armed : null;
    const one = settings?.savedTurns === 1;
    const result = await this.#session.place(tile.x, tile.y, colour, holdMs(this.#prefs, settings?.cooldownMs ?? 0));
    if (!result.ok) {
      this.#refused(result.code);
      return false;
    }
    for (const outdated of [t("place.disarmed"), t("refusal.same")]) this.#ui.dismiss(outdated);
    if (replaced !== null) this.#toastQueued(t(one ? "place.replaced" : "place.queueFull", { x: String(replaced.x), y: String(replaced.y) }));
    else if (result.armed && this.#session.cooldown.leftMs() > 0) this.#toastQueued(t(one ? "place.armed" : "place.keepOpen"));
    else if (result.armed) {
      this.#toastQueued(t("place.keepOpen"));
      this.#ui.say(t("place.held"));
    }
    if (selected !== null && this.#selected === selected) this.select(null);
    return true;
  }

  /** Withdraws the messages which promise that a tile will be placed. */
  nothingWaits(): void {
    for (const promise of [t("place.armed"), t("place.keepOpen"), t("place.held")]) this.#ui.dismiss(promise);
  }

  /** Handles a waiting tile that was not sent, because somebody else has painted it. */
  async alreadyRight(tile: Mark): Promise<void> {
    if (!(await this.guide?.replace?.(tile))) this.#toastQueued(t("place.alreadyRight", { x: String(tile.x), y: String(tile.y) }));
  }

  /** Reports whether a tile is known to have the selected colour, so that placing on it would waste a turn. */
  hasColour({ x, y }: Point): boolean {
    return this.#session.knows(chunkOf(x, y)) && this.#session.board.colourAt(x, y) === this.#palette.colour;
  }

  #toastQueued(text: string): void {
    this.#ui.dismiss(this.#queuedToast);
    this.#queuedToast = text;
    this.#ui.toast(text);
  }

  #setCursor(tile: Point | null): void {
    this.#cursor = tile;
    this.#stage.renderer.scene.cursor = tile;
    this.aim();
    this.#stage.moved(); // the coordinates follow the cursor
  }

  /** Shows where the selected colour would go. */
  aim(): void {
    const at = this.#cursor ?? (this.#forPlacing ? this.#selected : this.#stage.hover);
    this.guide?.aim(at);
    const colour = this.#disabled ? null : this.#palette.colour;
    const forbidden = colour !== null && this.#protected(at);
    this.#stage.canvas.classList.toggle("forbidden", forbidden);
    this.#stage.renderer.scene.painting = colour !== null;
    this.#stage.renderer.scene.aim = at === null || colour === null || forbidden ? null : { ...at, colour };
  }

  #nudge(dx: number, dy: number): void {
    const s = this.#session.settings;
    const from = this.#selected;
    if (s === null || from === null) return;
    const tile = moveWithin(shownArea(s), from, dx, dy);
    if (same(tile, from)) return;
    this.select(tile, this.#forPlacing, this.#touched);
    this.#stage.show(tile);
  }

  // ---- the selected tile ----

  select(tile: Point | null, forPlacing = false, touched = false): void {
    this.#selected = tile;
    this.#forPlacing = forPlacing;
    this.#touched = touched;
    this.#stage.renderer.scene.selected = tile;
    if (tile === null && this.#card.element.contains(document.activeElement)) this.#stage.canvas.focus();
    this.#card.setTile(tile);
    this.aim();
    this.show();
    this.onSelect();
    this.#stage.moved();
  }

  /** Flies to a tile and selects it for placing. */
  offer(tile: Point): void {
    this.#stage.goTo({ x: tile.x + 0.5, y: tile.y + 0.5, zoom: Math.max(ZOOM_CLOSE, this.#stage.camera.view.zoom) });
    this.select(tile, true, usesTouch());
  }

  /** Shows the timer's new state on the card. */
  setTimer(timer: TimerWords): void {
    this.#timer = timer;
    this.show();
  }

  /** Updates the card and the loupe. */
  show(): void {
    const tile = this.#selected;
    const withLoupe = tile !== null && this.#forPlacing && this.#touched && this.#palette.colour !== null;
    this.#loupe.show(withLoupe ? tile : null, this.#palette.colour === null ? null : this.#palette.css(this.#palette.colour));
    if (tile !== null) this.#card.show(this.#session.board.colourAt(tile.x, tile.y), this.#button(tile));
  }

  #button(tile: Point): PlaceButton | null {
    if (this.#protected(tile)) return { text: t("place.protected"), enabled: false };
    const brush = this.#palette.colour;
    if (brush === null) return null;
    const { state, text, clock } = this.#timer;
    const colour = this.#palette.name(brush);
    if (!isConnected(this.#session.state)) return { text: t("timer.unknown"), enabled: false };
    if (this.hasColour(tile)) return { text: t("place.same", { colour }), enabled: false };
    const queues = state === "waiting" || (state === "sending" && this.#session.turns !== null);
    if (queues && this.#session.queueFull) return { text: t("place.replace"), enabled: true };
    if (queues && this.#session.armed !== null) return { text: t("place.queue", { colour }), enabled: true };
    if (state === "waiting" && this.#session.cooldown.leftMs() > 0) return { text: t("place.arm", { colour, clock }), enabled: true };
    if (state === "ready" || queues || state === "signedOut") return { text: t("place.place", { colour }), enabled: true };
    return { text: state === "sending" ? t("place.sending") : text, enabled: false };
  }

  /** Follows a change of the board; see RemoteSession.onChange. */
  changed(chunk: number, tiles: Tiles | null): void {
    const tile = this.#selected;
    if (tile === null) return;
    this.#loupe.changed(chunk);
    this.#card.changed(chunk, tiles);
    if (chunkOf(tile.x, tile.y) !== chunk) return;
    this.show();
    this.onSelect();
  }

  /** Clears the selection and the cursor if they are outside the part of the board that is shown. */
  setShownArea(shown: Area): void {
    const outside = (p: Point | null) => p !== null && !contains(shown, p);
    if (outside(this.#selected)) this.select(null);
    if (outside(this.#cursor)) this.#setCursor(null);
  }
}

/** Moves a tile by (dx, dy), and stops at an area's edges. */
function moveWithin(a: Area, { x, y }: Point, dx: number, dy: number): Point {
  return { x: clamp(x + dx, a.x, a.x + a.width - 1), y: clamp(y + dy, a.y, a.y + a.height - 1) };
}

function same(a: Point | null, b: Point | null): boolean {
  return a !== null && b !== null && a.x === b.x && a.y === b.y;
}
