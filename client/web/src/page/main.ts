// Creates the parts of the page, and routes the session's events and the player's input to them.

import { ZOOM_CLOSE } from "../engine/camera.ts";
import { browserClock } from "../engine/clock.ts";
import { startEngine } from "../engine/start-engine.ts";
import type { EngineEvent } from "../engine/worker-messages.ts";
import type { Point } from "../protocol/grid.ts";
import { Code, type Refusal } from "../protocol/refusals.ts";
import type { Settings } from "../protocol/settings.ts";
import { ArmedTile } from "./armed-tile.ts";
import { setCompleteHistories, type Config } from "./base/api.ts";
import { element, translate } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadChosenLanguage } from "./base/language.ts";
import { isErased } from "./base/names.ts";
import { loadPrefs, type Prefs } from "./base/prefs.ts";
import { Presence, watch } from "./base/presence.ts";
import { setServerClock } from "./base/time.ts";
import { UI } from "./base/ui.ts";
import { refusalWords } from "./base/words.ts";
import { isCompact, isStream } from "./board/address.ts";
import { Countdowns } from "./board/countdowns.ts";
import { Palette } from "./board/palette.ts";
import { Placing } from "./board/placing.ts";
import { RemoteSession } from "./board/remote.ts";
import { Renderer } from "./board/renderer.ts";
import { Sender } from "./board/sender.ts";
import { Stage } from "./board/stage.ts";
import { cameByLink, ViewAddress } from "./board/view-address.ts";
import { ConnectionStatus } from "./connection-status.ts";
import { EventInfo } from "./event-info.ts";
import { loadFeature, type PageParts, type UserHistoryCard } from "./features.ts";
import { FirstView } from "./first-view.ts";
import { HistoryLoader } from "./history-loader.ts";
import { deleteSavedBoard, Leaving } from "./leaving.ts";
import { Menu } from "./menu.ts";
import { NextStep } from "./next-step.ts";
import { Offers } from "./offers.ts";
import { OfflineBoard } from "./offline-board.ts";
import { prepareForOutages } from "./outages.ts";
import { Player } from "./player.ts";
import { Preferences } from "./preferences.ts";
import { Results } from "./results.ts";
import { pressKey } from "./shortcuts.ts";
import { TemplateLoader } from "./template-loader.ts";
import { Visits } from "./visits.ts";
import { startSession, tellTabs } from "./watcher.ts";

class Page {
  readonly #parts: PageParts;
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #ui: UI;
  readonly #palette: Palette;
  readonly #placing: Placing;
  readonly #menu: Menu;
  readonly #preferences: Preferences;
  readonly #offers = new Offers(() => void this.#preferences.enableNotifications());
  readonly #address: ViewAddress;
  readonly #templates: TemplateLoader;
  readonly #history: HistoryLoader;
  #userHistory: UserHistoryCard | undefined; // loads on first use
  readonly #leaving: Leaving;
  readonly #player: Player;
  readonly #status: ConnectionStatus;
  readonly #nextStep: NextStep;
  readonly #firstView: FirstView;
  readonly #eventInfo: EventInfo;
  readonly #results: Results;
  readonly #visits: Visits;
  readonly #armedTile: ArmedTile;
  readonly #countdowns: Countdowns;
  readonly #offline: OfflineBoard;
  #viewChosen: boolean; // until the first board: the address decides what the page shows

  constructor(prefs: Prefs) {
    translate(document);
    document.documentElement.toggleAttribute("data-stream", isStream(location.href));
    document.documentElement.toggleAttribute("data-compact", isCompact(location.href));
    const parts = this.#createParts(prefs);
    this.#parts = parts;
    this.#session = parts.session;
    this.#stage = parts.stage;
    this.#palette = parts.palette;
    this.#ui = parts.ui;
    this.#placing = parts.placing;
    this.#leaving = new Leaving(parts);
    this.#history = new HistoryLoader(parts, (on) => {
      this.#setSnapshotShown(on);
      this.#showState();
    });
    this.#player = new Player({ ...parts, history: this.#history, setCompleteHistories }, this.#leaving, {
      held: () => this.#onUser(),
    });
    this.#viewChosen = cameByLink() || isStream(location.href); // Player has removed a sign-in link from the address
    this.#status = new ConnectionStatus(parts, {
      connected: () => this.#onConnected(),
      configured: (config) => this.#onConfig(config),
    });
    this.#nextStep = new NextStep(parts, prefs, this.#player.account);
    this.#firstView = new FirstView(parts);
    this.#eventInfo = new EventInfo(parts);
    this.#results = new Results(parts);
    this.#visits = this.#createVisits(parts);
    this.#armedTile = new ArmedTile(parts);
    this.#address = new ViewAddress(this.#stage);
    this.#templates = new TemplateLoader(parts);
    this.#preferences = new Preferences(parts, prefs, () => this.relabel());
    this.#menu = new Menu(parts, this.#preferences, {
      goTo: (tile) => this.#goTo(tile),
      history: () => this.#history.open(),
      templates: () => this.#templates.open(),
    });
    this.#listen();
    this.#countdowns = new Countdowns(this.#session, this.#ui, {
      tick: () => this.#showState(),
      timer: (words) => {
        this.#placing.setTimer(words);
        this.#nextStep.show(words.state);
      },
      ready: (text) => this.#preferences.ring(text),
    });
    this.#offline = new OfflineBoard(this.#session, this.#stage, (stored) => {
      if (stored !== null && this.#session.settings === null) this.#applySettings(stored.settings);
      this.#setSnapshotShown(stored !== null);
      this.#showState();
    });
    watch(new Presence(browserClock, () => Date.now(), this.#session));
  }

  /** Starts the engine, and creates the parts that all others work with. */
  #createParts(prefs: Prefs): PageParts {
    const boardCanvas = element("board", HTMLCanvasElement);
    const minimapCanvas = element("minimap-picture", HTMLCanvasElement);
    const send = startEngine(boardCanvas, minimapCanvas, (report) => session.receive(report));
    const session: RemoteSession = new RemoteSession(browserClock, (call) => send([{ kind: "call", call }]));
    setServerClock(session.cooldown);
    startSession(session, prefs, (tile) => this.#onEvent({ kind: "placedElsewhere", tile }));
    const palette = new Palette();
    const stage = new Stage(new Renderer(session.board, send), {
      moved: (hover, middle) => this.#moved(hover, middle),
      tap: (tap, tile) => this.#placing.tap(tap, tile),
      stroke: (from, to) => this.#placing.stroke(from, to),
      key: (key) => pressKey(key, parts, {
        openMenu: () => this.#menu.open(),
        toggle: (name) => this.#preferences.toggle(name),
        nextWrongTile: () => this.#templates.next(),
        closeCard: () => this.#closeCard(),
      }),
    });
    const ui = new UI({
      retry: () => session.retryNow(),
      zoom: (step) => stage.zoom(step),
    });
    const sender = new Sender(session, ui, prefs, (code) => this.#showRefusal(code));
    const placing = new Placing(session, stage, palette, ui, sender, () => loadFeature("tile-story"));
    const loadTemplates = () => this.#templates.load();
    const parts: PageParts = { session, stage, palette, ui, placing, loadFeature, loadTemplates };
    return parts;
  }

  /** Tells each part what happens in the others. */
  #listen(): void {
    this.#session.onEvent = (event) => this.#onEvent(event);
    this.#placing.onWhose = (user) => this.#openUserHistory(user);
    this.#placing.onSelect = () => this.#nextStep.show();
    this.#stage.onFrame = () => {
      this.#preferences.frame();
      this.#placing.beforeFrame();
      this.#nextStep.explainDrag();
      this.#firstView.frame();
    };
    this.#session.onChange = (chunk, tiles) => {
      this.#placing.changed(chunk, tiles);
      this.#firstView.changed(chunk);
    };
    this.#palette.onChange = () => {
      this.#placing.aim();
      this.#placing.validateAndShowSelection();
      this.#nextStep.show();
      this.#stage.draw();
    };
    for (const name of ["online", "offline", "visibilitychange"]) {
      window.addEventListener(name, () => this.#showState(), true);
    }
  }

  #createVisits(parts: PageParts): Visits {
    const host = {
      ...parts,
      goTo: (tile: Point) => this.#goTo(tile),
      replay: (fromMs: number) => this.#history.open(fromMs),
      templateProgress: () => this.#templates.progress(),
    };
    return new Visits(host, () => {
      this.#userHistory?.close();
      this.#history.view?.close();
    });
  }

  #openUserHistory(user: string): void {
    loadFeature("user-history").then(({ UserHistory }) => {
      this.#userHistory ??= new UserHistory(this.#parts, (tile) => this.#goTo(tile));
      this.#userHistory.open(user);
    }, () => this.#ui.toast(t("error.unreachable")));
  }

  // ---- the session's events ----

  #onEvent(event: Exclude<EngineEvent, { kind: "answer" }>): void {
    switch (event.kind) {
      case "state":
        return this.#showState();
      case "outage":
        if (!this.#session.outage && !this.#session.settings?.frozen) this.#ui.toast(t("status.resumed"));
        return this.#showState();
      case "settings":
        return this.#onSettings(event.settings);
      case "me":
        return this.#onUser();
      case "renamed":
        return this.#onRenamed(event.former);
      case "online":
        this.#status.setOnline(event.people);
        document.documentElement.dataset["divergences"] = String(this.#session.divergences);
        return;
      case "groups":
        return this.#templates.announce(event.groups);
      case "groupsEdited":
        return this.#templates.announceEdits(event.groups);
      case "drawn":
        return element("loading", HTMLElement).remove();
      case "pending":
        return this.#showPending();
      case "accepted":
        return this.#onAccepted(event);
      case "refused":
        return this.#showRefusal(event.code);
      case "alreadyRight":
        return void this.#placing.handleAlreadyRight(event.tile);
      case "held":
        return void this.#placing.guide?.reserve(event.tile);
      case "placedElsewhere":
        return this.#ui.toast(t("place.elsewhere", { x: String(event.tile.x), y: String(event.tile.y) }));
    }
  }

  #onAccepted({ tile, turn }: Extract<EngineEvent, { kind: "accepted" }>): void {
    const { x, y, colour } = tile;
    const { account } = this.#player;
    tellTabs({ tile: { x, y } });
    this.#nextStep.placed();
    this.#visits.placed();
    this.#firstView.placed(tile);
    this.#stage.renderer.scene.placed = tile;
    this.#stage.draw();
    const chooseName = account.mayKeepTiles ? () => account.open() : null;
    this.#offers.placed({ cooldownMs: this.#session.settings?.cooldownMs ?? 0, turn, chooseName });
    this.#ui.say(t("place.done", { colour: this.#palette.name(colour), x: String(x), y: String(y) }));
  }

  #showState(): void {
    this.#player.showGateIfDue();
    this.#offline.update();
    this.#status.show(this.#offline.shown?.atMs, this.#history.isOpen);
    this.#visits.update();
    this.#onUser();
  }

  /** The page has connected and has the board. */
  #onConnected(): void {
    const offered = this.#armedTile.offerUnsent(this.#viewChosen);
    this.#firstView.start(this.#viewChosen || offered);
    this.#viewChosen = false;
  }

  #onConfig(config: Config): void {
    this.#player.account.setConfig(config);
    this.#onUser();
    prepareForOutages();
  }

  #onSettings(s: Settings): void {
    // Only the node's settings open a projector's curtain. Those of a saved board may be out of date.
    document.documentElement.toggleAttribute("data-curtain", s.curtain);
    if (s.private) void deleteSavedBoard();
    this.#applySettings(s);
    this.#results.setSettings(s);
    this.#onUser();
  }

  /** Updates the palette, the stage and the tools from the settings. */
  #applySettings(s: Settings): void {
    this.#palette.setEntries(s.palette);
    this.#stage.setSettings(this.#history.stageSettings(s));
    this.#templates.setSettings(s);
    this.#preferences.setSettings(s);
    this.#eventInfo.setSettings(s);
    if (!this.#address.started) this.#followAddress();
    this.#placing.setSettings(s);
    this.#stage.moved();
    this.#stage.flush(); // the painter prepares its canvases while the page lays out its panels
  }

  /** Shows what the page's address asks for: a spot, or the view for a projector. */
  #followAddress(): void {
    this.#address.start();
    if (!isStream(location.href)) return;
    loadFeature("stream").then((f) => f.startStream(this.#parts), () => this.#ui.toast(t("error.unreachable")));
  }

  /** The user may have changed, or what they may do. */
  #onUser(): void {
    this.#player.show();
    this.#player.joinIfDue();
    this.#armedTile.requeueIfDue();
    this.#countdowns.show();
  }

  #onRenamed(former: string): void {
    // A provider or a proxy keeps an erased user signed in.
    if (isErased(this.#session.user)) return void this.#leaving.leave();
    this.#visits.renamed(former);
    void this.#player.account.renamed(former, this.#session.user);
  }

  #showPending(): void {
    const { armed, queue, pending } = this.#session;
    const scene = this.#stage.renderer.scene;
    const live = !this.#history.isOpen && this.#offline.shown === null; // pending tiles belong to the live board
    scene.pending = live ? pending.map(({ x, y, colour }) => ({ x, y, colour })) : [];
    scene.queue = live ? queue : [];
    if (armed === null) this.#placing.sender.dismissWaitingMessages();
    this.#stage.canvas.dataset["pending"] = String(pending.length);
    this.#countdowns.show();
    this.#stage.draw();
  }

  /** Switches between a past or saved board and the live one. */
  #setSnapshotShown(on: boolean): void {
    this.#placing.disabled = on;
    if (on) this.#userHistory?.close();
    this.#preferences.setSnapshotShown(on);
    this.#showPending();
  }

  #showRefusal(refusal: Refusal): void {
    const code = refusal === Code.signIn && this.#session.settings?.frozen ? Code.frozen : refusal; // signing in would not help
    this.#ui.toast(refusalWords(code, this.#session.cooldown.leftMs()));
    if (code === Code.signIn) this.#player.account.open();
  }

  /** Rewrites all texts in the current language. */
  relabel(): void {
    translate(document);
    this.#palette.relabel();
    this.#history.view?.relabel();
    this.#firstView.frame();
    this.#visits.card?.render();
    this.#showState();
    this.#placing.validateAndShowSelection();
  }

  // ---- the player's input ----

  #moved(hover: Point | null, middle: Point): void {
    this.#placing.aim();
    const { zoom } = this.#stage.camera.view;
    this.#ui.setCoords(this.#placing.cursor ?? hover ?? this.#placing.selected ?? (this.#stage.closeEnough ? middle : null), zoom);
    this.#templates.update();
    this.#address.moved();
    this.#history.view?.moved();
  }

  #goTo(tile: Point): void {
    const { camera, renderer } = this.#stage;
    this.#stage.goTo({ x: tile.x + 0.5, y: tile.y + 0.5, zoom: Math.max(ZOOM_CLOSE, camera.view.zoom) });
    this.#ui.say(this.#palette.describe(renderer.board, tile));
  }

  /** Closes the history or a card. Returns whether one was open. */
  #closeCard(): boolean {
    if (!this.#history.isOpen) return Boolean(this.#userHistory?.close() || this.#visits.card?.close());
    this.#history.view?.close();
    return true;
  }
}

/** If a language takes longer than this to load, the page starts in English. */
const LANGUAGE_MS_MAX = 1500;

export async function openPage(): Promise<void> {
  const prefs = loadPrefs();
  const languageLoaded = loadChosenLanguage(prefs.language);
  await Promise.race([languageLoaded, new Promise((resolve) => setTimeout(resolve, LANGUAGE_MS_MAX))]);
  const page = new Page(prefs);
  void languageLoaded.then(() => page.relabel());
}
