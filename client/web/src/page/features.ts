// Features are the parts of the page that load on first use. Each is a folder in src/features, with index.ts, style.css and texts.json.

import type { ColouredTile } from "../engine/scene.ts";
import { loadFile } from "../engine/scripts.ts";
import type { BoardView, Snapshot } from "../engine/snapshot.ts";
import type { Point } from "../protocol/grid.ts";
import type { Area, Settings } from "../protocol/settings.ts";
import type { Groups, GroupVersion } from "../protocol/wire.ts";
import type { ColourMode, Recolour } from "./base/colours.ts";
import { h } from "./base/dom.ts";
import type { Prefs } from "./base/prefs.ts";
import type { UI } from "./base/ui.ts";
import type { Palette } from "./board/palette.ts";
import type { Placing } from "./board/placing.ts";
import type { RemoteSession } from "./board/remote.ts";
import type { Stage } from "./board/stage.ts";
import type { StoryFeature } from "./board/tile-card.ts";

/** The parts of the running page that features work with. */
export interface PageParts {
  readonly session: RemoteSession;
  readonly stage: Stage;
  readonly palette: Palette;
  readonly ui: UI;
  readonly placing: Placing;
  readonly loadFeature: typeof loadFeature;
  /** Starts the templates feature, or tells the player why it cannot and returns null. */
  readonly loadTemplates: () => Promise<TemplateTools | null>;
}

/** What the page uses of each feature's index.ts. test/feature-exports.ts checks that the features provide it. */
export interface Features {
  about: { prepareAbout(settings: Settings): Promise<(beforeTile: boolean) => Promise<boolean>> };
  account: {
    open(page: AccountPage, hash: string): Promise<void>;
    gate(
      session: { hold(): void; connect(): void },
      account: { open(hash?: string): void },
      dropBoard: () => Promise<void>,
    ): Promise<void>;
  };
  action: { Action: new (page: PageParts) => ActionHandle };
  celebration: { celebrate(page: PageParts, name: string, area: Area): void };
  desk: { addDesk(page: DeskPage): DeskHandle };
  directory: { openDirectory(page: PageParts): Promise<void> };
  ending: {
    Ending: new (page: PageParts, people: number) => EndingHandle;
    countDown(page: PageParts): void;
  };
  "go-to": { openGoTo(page: PageParts, goTo: (tile: Point) => void): void };
  growth: { showGrowth(page: PageParts, before: Settings, now: Settings): void };
  history: { History: new (page: PageParts, onToggle: (on: boolean) => void, complete: () => boolean) => HistoryView };
  minimap: { Minimap: new (stage: Stage) => MinimapView };
  "my-tiles": { MyTiles: new (host: MyTilesHost) => MyTilesCard };
  offers: { makeOffer(occasion: Occasion): void };
  overview: { Overviews: new (stage: Stage) => { show(overview: boolean, heat: boolean): void } };
  rankings: { openRankings(page: PageParts): void };
  report: { openReport(tile: Point, ui: UI): void };
  "saved-board": {
    storeBoard(board: BoardView, settings: Settings, atMs: number): Promise<void>;
    loadBoard(): Promise<StoredBoard | null>;
  };
  settings: {
    openSettings(host: SettingsHost): void;
    /** The sound or notification that says that the player's turns are ready. */
    readyAlert(prefs: Readonly<Prefs>): { ring(text: string): void };
    readonly recolourings: ReadonlyMap<ColourMode, Recolour>;
  };
  share: { openShare(page: PageParts, filmOf?: Area): void };
  stamp: unknown; // only the desk uses it
  stream: { startStream(page: PageParts): void };
  templates: { Templates: new (page: PageParts, settings: Settings) => TemplateTools };
  "tile-story": StoryFeature;
  unsent: { offerTiles(page: PageParts, saved: readonly UnsentTile[], select: boolean): void };
  "user-history": { UserHistory: new (page: PageParts, goTo: (tile: Point) => void) => UserHistoryCard };
}

/** "named": an anonymous player has chosen a name, and keeps their things. */
export type Change = "named";

/** What the account dialog needs of the page. */
export interface AccountPage {
  /** Reconnects after signing in. */
  changed(change?: Change): void;
  /** Runs a request that ends the current cookie, and then reconnects. */
  disconnected<T>(request: () => Promise<T>): Promise<T>;
  /** Ends the player's time in this browser, and reloads all tabs. This one then shows the notice. */
  leave(notice?: string): Promise<never>;
  toast(text: string): void;
}

/** What the desk needs of the history. history-loader.ts describes the members. */
export interface HistoryControls {
  readonly isOpen: boolean;
  readonly atMs: number | undefined;
  setComplete(complete: boolean): void;
  reload(): void;
}

/** What the desk needs of the page. */
export interface DeskPage extends PageParts {
  readonly history: HistoryControls;
  /** Switches the histories of tiles and users to the staff's, or back. */
  setCompleteHistories(on: boolean): void;
}

/** The moderators' desk, once it is on the page. */
export interface DeskHandle {
  /** Fetches the role and the summary now. If the role is gone, the desk says so and removes itself. */
  refresh(): void;
  remove(): void;
}

/** Leads from a distant view to where people paint. */
export interface ActionHandle {
  frame(): void;
}

/** The ending of a closed board. */
export interface EndingHandle {
  /** The settings have changed, and the board is still closed. */
  refresh(): void;
  remove(): void;
}

/** The bar that shows the board's past. */
export interface HistoryView {
  readonly isOpen: boolean;
  readonly atMs: number | undefined;
  open(fromMs?: number): Promise<void>;
  close(): void;
  reload(): void;
  moved(): void;
  relabel(): void;
  stageSettings(s: Settings): Settings;
}

/** The minimap's box, and its frame around the view. */
export interface MinimapView {
  draw(visible: boolean): void;
}

/** What the card with the player's own tiles needs of the page. */
export interface MyTilesHost extends PageParts {
  goTo(tile: Point): void;
  /** Plays the board's past from this time on, in Unix milliseconds. */
  replay(fromMs: number): void;
  templateProgress(): Promise<TemplateProgress | null>;
}

/** The card with the player's own tiles. */
export interface MyTilesCard {
  open(): void;
  welcome(): Promise<void>;
  /** Returns whether it was open. */
  close(): boolean;
  render(): void;
}

/** The card with one user's placements. */
export interface UserHistoryCard {
  open(user: string): void;
  /** Returns whether it was open. */
  close(): boolean;
}

/** A tile that was still waiting when its page closed. If it was `sent`, the node may have placed it. */
export interface UnsentTile extends ColouredTile {
  readonly sent?: boolean;
}

/** The board that the browser has saved. */
export interface StoredBoard {
  readonly settings: Settings;
  readonly atMs: number; // when it was live last, Unix milliseconds
  readonly board: Snapshot;
}

/** What the dialog with the settings needs of the page. */
export interface SettingsHost {
  readonly prefs: Readonly<Prefs>;
  /** Applies and saves preferences. If the browser refuses notifications, they are off again when it resolves. */
  change(change: Partial<Prefs>): Promise<void>;
}

/** The browser's event that lets the page ask to be installed. */
export interface InstallPrompt extends Event {
  prompt(): Promise<unknown>;
}

/** What decides which offer suits a player who has just placed a tile. */
export interface Occasion {
  readonly cooldownMs: number;
  readonly turn: number; // counts the player's tiles from 1
  readonly tiles: number; // of this visit
  readonly touch: boolean;
  readonly chooseName: (() => void) | null; // null unless a name would keep the player's tiles
  readonly install: InstallPrompt | null;
  readonly notify: () => void; // turns notifications on
}

/** The templates of a player, and their panels. */
export interface TemplateTools {
  readonly list: { settings: Settings; restore(): Promise<unknown> };
  readonly groups: { announce(m: Groups): void; announceEdits(groups: readonly GroupVersion[]): void; update(): void };
  open(): void;
  next(): void;
  update(): void;
  followAddress(href: string): Promise<void>;
  progress(): TemplateProgress | null;
}

/** How far a template is painted; x and y are its middle. */
export interface TemplateProgress extends Point {
  readonly name: string;
  readonly percent: number;
  readonly left: number;
}

const loading = new Map<string, Promise<unknown>>();

/** Loads a feature's script and style once, and returns the exports of its index.ts. After a failure, the next call tries again. */
export function loadFeature<Name extends keyof Features>(name: Name): Promise<Features[Name]> {
  if (!loading.has(name)) loading.set(name, fetchFeature(name));
  return loading.get(name) as Promise<Features[Name]>;
}

/** The code of the panel that the player has asked for last. */
let wantedPanel: Promise<unknown>;

/** Opens a panel when its code has loaded, unless the player has asked for another one meanwhile. */
export function openWhenLoaded<Code>(code: Promise<Code>, open: (code: Code) => unknown): Promise<unknown> {
  wantedPanel = code;
  return code.then((loaded) => wantedPanel === code && open(loaded));
}

async function fetchFeature(name: string): Promise<unknown> {
  try {
    const script = loadFile(`features/${name}/index.js`, (address) => import(address));
    const [exports] = await Promise.all([script, loadFile(`features/${name}/style.css`, addStyle)]);
    return exports;
  } catch (err) {
    loading.delete(name);
    throw err;
  }
}

/** Adds a style sheet to the page, and waits until it has loaded. */
function addStyle(href: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const error = (e: Event) => {
      style.remove();
      reject(e);
    };
    const style = h("link", { rel: "stylesheet", href, load: resolve, error });
    document.head.append(style);
  });
}
