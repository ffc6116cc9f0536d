// Decides what a tap or a key does on the board. While a colour is selected:
//
//   - A click places the tile at once.
//     It marks the tile instead if some tiles are marked already, or with Shift on a board that saves turns.
//   - A finger only chooses the tile, and the player then presses the Place button.
//     The tile is marked if the queue has room for several tiles. Otherwise it is selected for placing.
//   - On a template's next tile, a finger places at once too (guide.ts).
//
// A tile can be:
//
//   selected for inspecting  its card is open, and says who placed it (tile-card.ts)
//   selected for placing     it has no card, and shows a preview of the selected colour
//   marked                   it is one of several tiles that one press will place (marks.ts)
//   queued                   the player has placed it, and it waits in the session's queue (engine/placements.ts)
//
// At most one tile is selected. Marking a tile also selects it for placing. Changing the selection keeps the marks.
// The "cursor" is the tile that the arrow keys move (cursor.ts). The player "aims" at the tile that shows the preview.
//
// There are three ways to tell the player something:
//
//   ui.toast     shows a toast
//   sender.tell  shows a toast about the queue, in place of the previous toast about the queue
//   ui.say       speaks to screen readers only

import { ZOOM_AIM, ZOOM_CLOSE } from "../../engine/camera.ts";
import type { ColouredTile } from "../../engine/scene.ts";
import { chunkOf, type Point } from "../../protocol/grid.ts";
import { contains, isProtected, shownArea, type Settings } from "../../protocol/settings.ts";
import type { Tiles } from "../../protocol/wire.ts";
import { t } from "../base/i18n.ts";
import type { UI } from "../base/ui.ts";
import type { TimerWords } from "../base/words.ts";
import { Clearance } from "./clearance.ts";
import { Cursor } from "./cursor.ts";
import type { Guide } from "./guide.ts";
import { usesTouch, type Tap } from "./input.ts";
import { Marks } from "./marks.ts";
import type { Palette } from "./palette.ts";
import { buttonState, type ButtonState } from "./place-button.ts";
import { PlaceControls } from "./place-controls.ts";
import type { RemoteSession } from "./remote.ts";
import type { Sender } from "./sender.ts";
import { ZOOM_INSPECT, type Stage } from "./stage.ts";
import { TileCard, type StoryFeature } from "./tile-card.ts";
import { sameTile, tilesOfLine } from "./tiles.ts";
import { clickZoom } from "./zoom.ts";

/** Below this zoom (px per tile), a finger often misses its tile. So a tap that selects for placing also zooms in. */
const ZOOM_FINGER = 16;

interface SelectOptions {
  /** Selects the tile for placing. Otherwise the tile is selected for inspecting, and its card opens. */
  forPlacing?: boolean;
  /**
   * With `forPlacing`: set this if a finger has chosen the tile. The deselect button (a cross) then appears if the
   * Place button hides the controls of the queue or of a template. A selection by key leaves this option false.
   *
   * Without `forPlacing`: set this if a finger or a key has chosen the tile. The view then pans if a panel covers
   * the tile.
   *
   * Marks do not need this option, because they always show the deselect button.
   */
  withoutMouse?: boolean;
}

/** What a double tap needs to know of its first tap. */
interface EarlierTap {
  /** Null if the tap was outside the board, or the view was zoomed out too far to aim. */
  readonly aimedAt: Point | null;
  readonly marksBefore: readonly ColouredTile[];
}

export class Placing {
  /** Helps to paint a template; null until the templates feature sets it. */
  guide: Guide | null = null;
  readonly sender: Sender;
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #palette: Palette;
  readonly #ui: UI;
  readonly #card: TileCard;
  readonly #clearance: Clearance;
  readonly #cursor: Cursor;
  readonly #marks: Marks;
  readonly #controls = new PlaceControls(() => this.press(), () => this.#clearMarksAndSelection());
  #disabled = false; // true while a past or saved board is shown
  // The next three fields hold the selected tile and its SelectOptions.
  #selected: Point | null = null;
  #forPlacing = false;
  #withoutMouse = false;
  #lastTap: EarlierTap = { aimedAt: null, marksBefore: [] };
  #timerWords: TimerWords = { state: "unknown", text: "", clock: "" };

  constructor(
    session: RemoteSession, stage: Stage, palette: Palette, ui: UI, sender: Sender,
    loadStory: () => Promise<StoryFeature>,
  ) {
    this.#session = session;
    this.#stage = stage;
    this.#palette = palette;
    this.#ui = ui;
    this.sender = sender;
    this.#card = new TileCard(palette, loadStory, {
      close: () => this.select(null),
      selectColour: () => {
        this.selectTileColour(this.#selected);
        this.select(null);
      },
      user: () => session.user,
      people: () => session.people,
      openUser: (user) => {
        this.select(null);
        this.onWhose(user); // opens the list of this user's tiles
      },
      loaded: (tile, who) => {
        const usesKeyboard = this.cursor !== null;
        if (usesKeyboard) ui.say(`${this.#describe(tile)}, ${who}`);
      },
    });
    this.#clearance = new Clearance(stage, () => this.#tileToUncover());
    this.#cursor = new Cursor(stage, { changed: () => this.aim(), rested: (tile) => ui.say(this.#describe(tile)) });
    this.#marks = new Marks(session, sender, () => this.#onMarksChanged());
  }

  /** Called when the selection has changed, or the selected tile may have changed its colour. */
  onSelect: () => void = () => {};
  /**
   * While this is set, a tap or Enter passes its tile here, instead of selecting or placing. A moderator's tool sets
   * it to ask for a tile.
   */
  onPick: ((tile: Point) => void) | null = null;
  /** Opens the list of a user's tiles. */
  onWhose: (user: string) => void = () => {};
  /** Called before placing, to show the board's rules first. If it resolves to false, nothing is placed. */
  mayPlace: () => Promise<boolean> = () => Promise.resolve(true);
  /**
   * Called when a finger taps a blank tile, or taps while the view is zoomed out too far to aim.
   * It may select a newcomer's first colour, and returns true if it has done so.
   */
  suggestColour: () => boolean = () => false;

  /** Disables selecting and placing. Players can still move the view. */
  set disabled(disabled: boolean) {
    if (disabled && !this.#disabled) this.select(null);
    this.#disabled = disabled;
    this.aim();
    this.validateAndShowSelection(); // also clears the marks if placing is disabled
  }

  get selected(): Point | null {
    return this.#selected;
  }

  /** The name by which the API knows the user who placed the selected tile; "" if none is known. */
  get placer(): string {
    return this.#card.story?.placer ?? "";
  }

  /** That user's whole name. `placer` is the same name, cut after 48 bytes. */
  get placerName(): string {
    return this.#card.story?.placerName ?? "";
  }

  /** Whether at least one tile is marked now. Marking is not a mode that the player turns on. */
  get marking(): boolean {
    return this.#marks.tiles.length > 0;
  }

  /**
   * Whether a click with Shift marks a tile instead of placing it.
   * This ignores the room in the queue, so that a full queue cannot turn a Shift-click into a placement.
   */
  get canMark(): boolean {
    return this.#colour !== null && this.#stage.closeEnough && (this.#session.settings?.savedTurns ?? 1) > 1;
  }

  /** The selected colour; null if there is none, or if placing is disabled. */
  get #colour(): number | null {
    return this.#disabled ? null : this.#palette.colour;
  }

  get cursor(): Point | null {
    return this.#cursor.tile;
  }

  /** The next tile of the template that the player paints, or null. */
  get #nextTemplateTile(): ColouredTile | null {
    return this.#stage.renderer.scene.overlay?.target ?? null;
  }

  /**
   * Returns the tile to keep clear of the panels by panning, or null for no panning. The first case that applies wins:
   *
   * - A tile is inspected by mouse: null. After a pan, the next click would hit the wrong tile.
   * - Any other tile is selected, such as the newest mark: that tile.
   * - A template has a next tile: the guide decides.
   * - A touch screen is zoomed in enough to aim: the newest queued tile.
   */
  #tileToUncover(): Point | null {
    if (this.#selected !== null) {
      const inspectedByMouse = !this.#withoutMouse && !this.#forPlacing;
      return inspectedByMouse ? null : this.#selected;
    }
    // The "ring" is the template's next tile, which is drawn with a ring around it.
    if (this.#nextTemplateTile !== null) return this.guide?.ringToUncover() ?? null;
    return usesTouch() && this.#stage.closeEnough ? this.#session.armed : null; // the newest queued tile
  }

  /** Keeps toasts and the hint off the tiles that the player works on. Call this before drawing. */
  beforeFrame(): void {
    const selectedOrNext = this.#selected ?? this.#nextTemplateTile;
    this.#clearance.beforeFrame([
      ...this.#marks.tiles, ...this.#session.queue, ...(selectedOrNext ? [selectedOrNext] : []),
    ]);
  }

  /** Handles a tap or a click. `tile` is null outside the board. */
  tap({ px, py, touch, inspect, eyedropper, repeated, shift }: Tap, tile: Point | null): void {
    if (touch && repeated && !this.#marksAnotherTile(tile)) {
      // Two quick taps only zoom in. The first may have made or removed a mark, so take that back.
      const { marksBefore } = this.#lastTap;
      if (this.#marks.tiles !== marksBefore) this.#marks.set(marksBefore);
      return this.#stage.zoomBy(px, py, 2);
    }
    const canAim = this.#stage.camera.view.zoom >= ZOOM_AIM;
    this.#lastTap = { aimedAt: canAim ? tile : null, marksBefore: this.#marks.tiles };
    this.#cursor.set(null);
    if (tile === null) return this.select(null);
    if (this.onPick) return this.onPick(tile); // a moderator's tool takes the tile
    if (eyedropper) return this.selectTileColour(tile);
    if (touch && !inspect) {
      const handled = this.#zoomAndSelect(tile, px, py);
      if (handled) return;
    }
    const zoomNeeded = inspect && !touch ? ZOOM_INSPECT : ZOOM_AIM;
    if (this.#stage.camera.view.zoom < zoomNeeded) {
      // Too far away to hit one tile: go closer first.
      return this.#stage.zoomBy(px, py, clickZoom(this.#stage.camera.target.zoom));
    }
    if (this.#disabled) return;
    if (inspect || this.#colour === null) return this.select(tile, { withoutMouse: touch }); // opens the card
    // While any tile is marked, every tap or click toggles a mark. A click with Shift can make the first mark.
    if (this.marking || (shift && this.canMark)) return this.#toggleMark(tile);
    const handledByGuide = this.guide?.tap(tile); // true if this is the template's next tile, which the guide places
    if (handledByGuide) return;
    if (!touch) {
      // Ignore the second click of a double click. The player meant only to zoom in, or to place one tile.
      if (!repeated) void this.place(tile);
      return;
    }
    // A finger marks the tile if the queue has room for several tiles, and the colour can go there.
    // Otherwise it selects the tile, and the Place button shows any refusal.
    this.#zoomForFinger(px, py);
    const canMarkSeveral = this.#marks.limit > 1;
    if (canMarkSeveral && this.#refusalText(tile) === "") this.#mark(tile);
    else this.select(tile, { forPlacing: true, withoutMouse: true });
  }

  /** Reports whether the second of two quick taps is meant to mark its tile, and not to zoom in. */
  #marksAnotherTile(tile: Point | null): boolean {
    const { aimedAt } = this.#lastTap;
    if (aimedAt === null || this.#stage.camera.flying) return false; // the board may have moved between the taps
    return this.marking && !sameTile(tile, aimedAt);
  }

  /**
   * Lets one tap of a finger both zoom in and select a tile for placing. It does so, and returns true, in two cases:
   *
   * - The player has a colour, and the view is zoomed out too far to aim.
   * - The player is a newcomer, and suggestColour selects their first colour.
   */
  #zoomAndSelect(tile: Point, px: number, py: number): boolean {
    if (this.#disabled || this.marking || this.#nextTemplateTile !== null) return false;
    const far = !this.#stage.closeEnough;
    const nothingToInspect = far || this.#session.board.colourAt(tile.x, tile.y) === 0; // colour 0 is blank
    let suggested = false;
    if (nothingToInspect) suggested = this.suggestColour();
    const aimsFromAfar = far && this.#colour !== null;
    if (!suggested && !aimsFromAfar) return false;
    this.#zoomForFinger(px, py);
    // Select the tile instead of marking it: if the finger has missed, the next tap replaces the selection.
    this.select(tile, { forPlacing: true, withoutMouse: true });
    if (suggested) this.#palette.setFolded(false); // shows the newcomer the other colours
    return true;
  }

  /** Zooms in around (px, py) if the tiles are too small for a finger. */
  #zoomForFinger(px: number, py: number): void {
    const { zoom } = this.#stage.camera.target;
    if (zoom < ZOOM_FINGER) this.#stage.zoomBy(px, py, ZOOM_CLOSE / zoom);
  }

  // ---- marked tiles ----

  /**
   * Marks the tiles under one step of a drag. `from` and `to` are null outside the board. Returns false if the player
   * cannot mark, so that the drag pans.
   */
  stroke(from: Point | null, to: Point | null): boolean {
    if (!this.canMark) return false;
    if (from === null || to === null) return true;
    if (this.marking && sameTile(from, to)) return true; // the pointer is still on the same tile
    for (const tile of tilesOfLine(from, to)) this.#mark(tile);
    return true;
  }

  /** Marks a tile with the selected colour, or says why that is not possible. */
  #mark(tile: Point): void {
    this.guide?.aim(tile); // the guide may select the template's colour for this tile
    const colour = this.#colour;
    if (colour === null) return;
    const refusal = this.#refusalText(tile);
    if (refusal === "") this.#marks.add({ ...tile, colour });
    else this.#ui.toast(refusal);
  }

  /** Marks a tile, or unmarks it if its mark has the selected colour. */
  #toggleMark(tile: Point): void {
    this.guide?.aim(tile); // may select another colour, which the comparison below needs
    const unmarked = this.#marks.remove((mark) => sameTile(mark, tile) && mark.colour === this.#colour);
    if (!unmarked) this.#mark(tile);
  }

  /** Returns why the selected colour cannot go on a tile, or "". */
  #refusalText(tile: Point): string {
    if (this.#isProtected(tile)) return t("refusal.protected");
    return this.hasSelectedColour(tile) ? t("refusal.same") : "";
  }

  /** Leaves no tile marked or selected, and so hides the card and the buttons. */
  #clearMarksAndSelection(): void {
    this.#marks.set([]); // calls #onMarksChanged, which clears the selection
  }

  /** Draws the marks, selects the newest mark, and announces their number. Without marks, it clears the selection. */
  #onMarksChanged(): void {
    const marks = this.#marks.tiles;
    this.#stage.renderer.scene.marked = marks;
    const newest = marks.at(-1);
    this.select(newest ? { x: newest.x, y: newest.y } : null, { forPlacing: true });
    this.#ui.say(this.marking ? t("place.marked", { n: marks.length }) : "");
  }

  // ---- the keyboard ----

  /** Moves the keyboard's cursor by (dx, dy) tiles. */
  moveCursor(dx: number, dy: number): void {
    const s = this.#session.settings;
    if (s !== null) this.#cursor.move(dx, dy, shownArea(s), this.#keyboardTarget);
  }

  /**
   * The tile that a key acts on: the cursor's tile, or else the selected tile, or else the tile in the middle of the
   * view.
   */
  get #keyboardTarget(): Point | null {
    return this.cursor ?? this.#selected ?? this.#stage.middleTile();
  }

  /** Describes a tile for screen readers. */
  #describe(tile: Point): string {
    const words = this.#palette.describe(this.#stage.renderer.board, tile);
    return this.#isProtected(tile) ? `${words}, ${t("place.protected")}` : words;
  }

  #isProtected(tile: Point | null): boolean {
    const { settings } = this.#session;
    return tile !== null && settings !== null && isProtected(settings, tile);
  }

  /**
   * Handles Enter. The first case that applies decides:
   *
   *   tiles are marked, no Shift      place the marked tiles
   *   onPick is set                   pass the tile (#keyboardTarget) to onPick
   *   zoomed out too far to aim       zoom to the tile
   *   no colour is selected           inspect the tile
   *   Shift, and marking is possible  mark or unmark the tile
   *   there is a cursor or selection  place the tile
   *   otherwise                       select the tile, so that the next Enter places it
   */
  enter(shift: boolean): void {
    if (this.marking && !shift) return this.press();
    const tile = this.#keyboardTarget;
    if (tile === null || this.#disabled) return;
    if (this.onPick) return this.onPick(tile); // a moderator's tool takes the tile
    if (!this.#stage.closeEnough) return this.#stage.show(tile, ZOOM_CLOSE);
    if (this.#palette.colour === null) this.inspect();
    else if (shift && (this.marking || this.canMark)) this.#toggleMark(tile);
    else if (this.cursor !== null || sameTile(this.#selected, tile)) void this.place(tile);
    else this.select(tile, { forPlacing: true });
  }

  /** Opens the card of #keyboardTarget. */
  inspect(): void {
    const tile = this.#keyboardTarget;
    if (tile !== null && !this.#disabled) this.select(tile, { withoutMouse: true });
  }

  /** Selects a tile's colour, like an eyedropper. If the tile is not loaded, it zooms to the tile instead. */
  selectTileColour(tile = this.cursor ?? this.#stage.hover ?? this.#keyboardTarget): void {
    if (tile === null || this.#disabled || this.#palette.locked) return;
    if (!this.#session.knows(chunkOf(tile.x, tile.y))) return this.#stage.show(tile, ZOOM_CLOSE);
    const colour = this.#session.board.colourAt(tile.x, tile.y);
    const placeable = this.#session.settings?.palette[colour]?.closed === false; // false for an unknown colour too
    if (!placeable) return this.#ui.toast(t("refusal.colour"));
    if (colour !== this.#palette.colour) this.#palette.pick(colour); // picking the selected colour would deselect it
    this.#ui.say(this.#palette.name(colour));
  }

  /** Handles Escape. Each press undoes one thing. Only the Cancel button reaches tiles of earlier actions. */
  escape(): void {
    if (this.marking) this.#clearMarksAndSelection();
    else if (this.#selected !== null) this.select(null);
    else if (this.sender.lastActionIsQueued) this.sender.cancel();
    else if (this.#palette.colour !== null) this.#palette.drop(); // deselects the colour
  }

  // ---- placing ----

  /** Handles the Place button. It places the marked tiles, or else the selected tile. */
  press(): void {
    if (this.marking) void this.#marks.place(this.mayPlace);
    else if (this.#selected !== null) void this.place(this.#selected);
  }

  /** Places the selected colour on a tile. Returns true if the tile was sent or queued. */
  async place(tile: Point): Promise<boolean> {
    const colour = this.#colour;
    if (colour === null) return false;
    if (!(await this.mayPlace())) {
      // Select the tile, so that the player can still place it with the Place button.
      this.select(tile, { forPlacing: true, withoutMouse: this.#withoutMouse });
      return false;
    }
    const selectedBefore = this.#selected;
    await this.#session.join(); // gives a visitor an anonymous identity, if they need one
    const sentOrQueued = await this.sender.send({ ...tile, colour });
    if (!sentOrQueued) return false;
    // If the player has selected another tile during the waits above, that selection stays.
    if (selectedBefore !== null && this.#selected === selectedBefore) this.select(null);
    return true;
  }

  /** Handles a queued tile that was not sent, because somebody else has given it the same colour. */
  async handleAlreadyRight(tile: ColouredTile): Promise<void> {
    const replaced = await this.guide?.replace(tile); // places the template's next tile instead
    if (!replaced) this.sender.tell(t("place.alreadyRight", { x: String(tile.x), y: String(tile.y) }));
  }

  /** Reports whether a tile is known to have the selected colour, so that placing on it would waste a turn. */
  hasSelectedColour({ x, y }: Point): boolean {
    return this.#session.knows(chunkOf(x, y)) && this.#session.board.colourAt(x, y) === this.#palette.colour;
  }

  /** Previews the selected colour on the tile that the player aims at. The guide may select another colour first. */
  aim(): void {
    const aimsAtSelection = this.#forPlacing && !this.marking;
    const at = this.cursor ?? (aimsAtSelection ? this.#selected : this.#stage.hover);
    this.guide?.aim(at);
    const colour = this.#colour;
    const forbidden = colour !== null && this.#isProtected(at);
    this.#stage.canvas.classList.toggle("forbidden", forbidden);
    this.#stage.renderer.scene.painting = colour !== null;
    this.#stage.renderer.scene.aim = at === null || colour === null || forbidden ? null : { ...at, colour };
  }

  // ---- the selected tile ----

  /**
   * Selects a tile. Null clears the selection. There are side effects:
   *
   * - On a small screen, selecting a tile folds the palette.
   * - Clearing the selection moves the focus from the card to the board.
   * - The guide may select another colour.
   * - If no colour is selected, a selection for placing is cleared again at once.
   */
  select(tile: Point | null, { forPlacing = false, withoutMouse = false }: SelectOptions = {}): void {
    this.#selected = tile;
    this.#forPlacing = forPlacing && tile !== null;
    this.#withoutMouse = withoutMouse;
    this.#stage.renderer.scene.selected = tile;
    if (tile === null && this.#card.element.contains(document.activeElement)) this.#stage.canvas.focus();
    this.#card.setTile(forPlacing ? null : tile);
    if (tile !== null) this.#palette.foldOnSmallScreen();
    this.aim();
    this.validateAndShowSelection();
    this.onSelect();
    this.#stage.moved(); // redraws, and updates the coordinates on screen
  }

  /** Flies to a tile and selects it for placing. */
  offer(tile: Point): void {
    this.#stage.goTo({ x: tile.x + 0.5, y: tile.y + 0.5, zoom: Math.max(ZOOM_CLOSE, this.#stage.camera.view.zoom) });
    this.select(tile, { forPlacing: true, withoutMouse: usesTouch() });
  }

  /** Marks as many of these tiles as the queue has room for, if that is more than one. */
  markAgain(tiles: readonly ColouredTile[]): void {
    if (this.#marks.limit === 1) return;
    this.#marks.set(tiles.slice(0, this.#marks.limit));
    this.#marks.setSettings(this.#session.settings!);
  }

  /** Shows the new state of the cooldown timer on the Place button. */
  setTimer(timer: TimerWords): void {
    this.#timerWords = timer;
    this.validateAndShowSelection();
  }

  /**
   * Updates the card and the buttons. If no colour is selected, it first drops the marks and any selection for
   * placing, because both need a colour.
   */
  validateAndShowSelection(): void {
    const needsColour = this.marking || this.#forPlacing;
    if (this.#colour === null && needsColour) this.#clearMarksAndSelection(); // also updates the card and the buttons
    else this.#showCardAndButtons();
  }

  #showCardAndButtons(): void {
    const tile = this.#selected;
    if (tile !== null) this.#card.show(this.#session.board.colourAt(tile.x, tile.y));
    const target = this.#marks.tiles.at(-1) ?? tile;
    // On a phone, the Place button hides the controls of a template and of the queue. To get those controls back, the
    // player needs the deselect button.
    const hasOtherControls = this.#nextTemplateTile !== null || this.#session.armed !== null;
    const hidesOtherControls = hasOtherControls && this.#withoutMouse && this.#forPlacing;
    const state = target === null ? null : this.#buttonState(target);
    const canDeselect = this.marking || hidesOtherControls;
    this.#controls.show(target, state, canDeselect);
  }

  /**
   * Returns the state of the Place button, or null to hide it. `tile` is the newest mark, or else the selected tile.
   */
  #buttonState(tile: Point): ButtonState | null {
    const colour = this.#marks.tiles.at(-1)?.colour ?? this.#colour;
    if (!this.marking && this.#isProtected(tile)) return { text: t("place.protected"), enabled: false };
    if (colour === null) return null;
    const wasted = !this.marking && this.hasSelectedColour(tile);
    const choice = { colour: this.#palette.name(colour), marks: this.#marks.tiles.length, wasted };
    return buttonState(this.#session, this.#timerWords, choice);
  }

  /** Updates the card and the buttons after a chunk has changed. `tiles` lists the placed tiles, if they are known. */
  changed(chunk: number, tiles: Tiles | null): void {
    const tile = this.#selected;
    if (tile === null) return;
    this.#card.story?.changed(chunk, tiles); // the part of the card that says who placed the tile
    if (chunkOf(tile.x, tile.y) !== chunk) return;
    this.validateAndShowSelection();
    this.onSelect();
  }

  /** Drops a selection or cursor outside the shown area, and the marks that can no longer be placed. */
  setSettings(s: Settings): void {
    const outside = (p: Point | null) => p !== null && !contains(shownArea(s), p);
    if (outside(this.#selected)) this.select(null);
    this.#marks.setSettings(s);
    if (outside(this.cursor)) this.#cursor.set(null);
  }
}
