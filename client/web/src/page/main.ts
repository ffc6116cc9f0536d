// Creates the parts of the page, and routes the session's events and the player's input to them.

import { AnswerOrder } from "../engine/answer-order.ts";
import { browserClock } from "../engine/clock.ts";
import type { SessionState } from "../engine/session-deps.ts";
import { startEngine } from "../engine/start-engine.ts";
import type { EngineEvent } from "../engine/worker-messages.ts";
import type { Point } from "../protocol/grid.ts";
import { Code, type Refusal } from "../protocol/refusals.ts";
import type { Settings } from "../protocol/settings.ts";
import { Account } from "./account.ts";
import { ArmedTile } from "./armed-tile.ts";
import { fetchConfig, setCompleteHistories } from "./base/api.ts";
import { element, translate } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadChosenLanguage } from "./base/language.ts";
import { isErased } from "./base/names.ts";
import { loadPrefs, type Prefs } from "./base/prefs.ts";
import { Presence, watch } from "./base/presence.ts";
import { UI } from "./base/ui.ts";
import { isConnected, momentWords, refusalWords, stateWords } from "./base/words.ts";
import { isStream } from "./board/address.ts";
import { Countdowns } from "./board/countdowns.ts";
import type { Key } from "./board/keys.ts";
import { OfflineBoard } from "./board/offline-board.ts";
import { Palette } from "./board/palette.ts";
import { Placing } from "./board/placing.ts";
import { RemoteSession } from "./board/remote.ts";
import { Renderer } from "./board/renderer.ts";
import { Sender } from "./board/sender.ts";
import { Stage } from "./board/stage.ts";
import { cameByLink, ViewAddress } from "./board/view-address.ts";
import { EventInfo } from "./event-info.ts";
import { loadFeature, type PageParts, type UserHistoryCard } from "./features.ts";
import { FirstView } from "./first-view.ts";
import { HistoryLoader } from "./history-loader.ts";
import { MenuActions } from "./menu-actions.ts";
import { Moderation } from "./moderation.ts";
import { NextStep } from "./next-step.ts";
import { Results } from "./results.ts";
import { TemplateLoader } from "./template-loader.ts";
import { Visits } from "./visits.ts";
import { startSession, tellTabs } from "./watcher.ts";

class Page {
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #ui: UI;
  readonly #palette = new Palette();
  readonly #placing: Placing;
  readonly #actions: MenuActions;
  readonly #address: ViewAddress;
  readonly #templates: TemplateLoader;
  readonly #history: HistoryLoader;
  #userHistory: UserHistoryCard | undefined; // loads on first use
  readonly #moderation: Moderation;
  readonly #account = new Account({
    changed: (change) => {
      if (change === "named") this.#session.expectRename();
      if (change === "erased") this.#forgetUser();
      this.#moderation.show(""); // the role may change while the name stays
      this.#session.connect();
    },
    opening: () => this.#session.checkUser(),
    hold: () => {
      this.#session.hold();
      this.#showUser();
    },
    toast: (text) => this.#ui.toast(text),
  });
  readonly #nextStep: NextStep;
  readonly #firstView: FirstView;
  readonly #eventInfo: EventInfo;
  readonly #results: Results;
  readonly #visits: Visits;
  readonly #armedTile: ArmedTile;
  readonly #countdowns: Countdowns;
  readonly #offline: OfflineBoard;
  readonly #configRequests = new AnswerOrder();
  #viewChosen = cameByLink() || isStream(location.href); // until the first board: the address decides what the page shows
  #liveUntil: Date | null = null; // when the connection was lost; null while it is live, and before the first board
  #connected = false; // connected, with the board loaded
  #onlineRequest = 0; // answers to earlier requests for the number of people are ignored

  constructor(prefs: Prefs) {
    translate(document);
    const send = startEngine(element("board", HTMLCanvasElement), element("minimap-picture", HTMLCanvasElement), (r) => this.#session.receive(r));
    this.#session = new RemoteSession(browserClock, (call) => send([{ kind: "call", call }]));
    startSession(this.#session, prefs, (tile) => this.#onEvent({ kind: "placedElsewhere", tile }));
    this.#session.join = async () => (this.#account.guest ? this.#account.join() : undefined);
    this.#session.onEvent = (event) => this.#onEvent(event);
    this.#stage = new Stage(new Renderer(this.#session.board, send), {
      moved: (hover, middle) => this.#moved(hover, middle),
      tap: (tap, tile) => this.#placing.tap(tap, tile),
      stroke: (from, to) => this.#placing.stroke(from, to),
      key: (key) => this.#key(key),
    });
    this.#ui = new UI({
      retry: () => this.#session.retryNow(),
      zoom: (step) => this.#stage.zoom(step),
    });
    const sender = new Sender(this.#session, this.#ui, prefs, (code) => this.#showRefusal(code));
    this.#placing = new Placing(this.#session, this.#stage, this.#palette, this.#ui, sender);
    this.#placing.onWhose = (user) => this.#openUserHistory(user);
    const loadTemplates = () => this.#templates.load();
    const parts = { session: this.#session, stage: this.#stage, palette: this.#palette, ui: this.#ui, placing: this.#placing, loadFeature, loadTemplates };
    this.#history = new HistoryLoader(parts, (on) => {
      this.#setSnapshotShown(on);
      this.#showState(this.#session.state);
    });
    this.#nextStep = new NextStep(parts, prefs, () => this.#account.open());
    this.#placing.onSelect = () => this.#nextStep.show();
    this.#firstView = new FirstView(parts);
    this.#eventInfo = new EventInfo(parts);
    this.#results = new Results(parts);
    this.#visits = this.#createVisits(parts);
    this.#armedTile = new ArmedTile(parts);
    this.#address = new ViewAddress(this.#stage);
    this.#templates = new TemplateLoader(parts);
    this.#actions = new MenuActions(parts, prefs, {
      relabel: () => this.relabel(),
      history: () => this.#history.open(),
      templates: () => this.#templates.open(),
    });
    this.#moderation = new Moderation({ ...parts, history: this.#history, setCompleteHistories });
    this.#stage.onFrame = () => {
      this.#actions.frame();
      this.#armedTile.frame();
      this.#placing.frame(); // it needs the position of the armed tile's Cancel
      this.#firstView.frame();
    };
    this.#session.onChange = (chunk, tiles) => {
      this.#placing.changed(chunk, tiles);
      this.#firstView.changed(chunk);
    };
    this.#palette.onChange = () => {
      this.#placing.aim();
      this.#placing.show();
      this.#nextStep.show();
      this.#stage.draw();
    };
    this.#countdowns = new Countdowns(this.#session, this.#ui, {
      tick: () => this.#showState(this.#session.state),
      timer: (words) => {
        this.#placing.setTimer(words);
        this.#nextStep.show(words.state);
      },
      ready: (text) => this.#actions.readyAlert.ring(text),
    });
    // Created before Presence, so that it saves the board before the connection closes.
    this.#offline = new OfflineBoard(this.#session, this.#stage, (stored) => {
      if (stored !== null && this.#session.settings === null) this.#applySettings(stored.settings);
      this.#setSnapshotShown(stored !== null);
      this.#showState(this.#session.state);
    });
    watch(new Presence(browserClock, () => Date.now(), this.#session));
    for (const name of ["online", "offline", "visibilitychange"]) {
      window.addEventListener(name, () => this.#showState(this.#session.state), true);
    }
  }

  #createVisits(parts: PageParts): Visits {
    const host = {
      ...parts,
      goTo: (tile: Point) => this.#actions.goTo(tile),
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
      this.#userHistory ??= new UserHistory(this.#stage, this.#palette, (tile) => this.#actions.goTo(tile));
      this.#userHistory.open(user);
    }, () => this.#ui.toast(t("error.unreachable")));
  }

  // ---- the session's events ----

  #onEvent(event: Exclude<EngineEvent, { kind: "answer" }>): void {
    switch (event.kind) {
      case "state":
        return this.#showState(this.#session.state);
      case "settings":
        return this.#onSettings(event.settings);
      case "me":
        return this.#showUser();
      case "renamed":
        return this.#onRenamed(event.former);
      case "online":
        this.#onlineRequest++; // the reply to a pending config request is now stale
        this.#ui.setOnline(event.people);
        this.#results.people = event.people;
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
      case "accepted": {
        const { x, y, colour } = event.tile;
        tellTabs({ tile: { x, y } });
        this.#nextStep.placed();
        this.#visits.placed();
        this.#firstView.placed(event.tile);
        this.#stage.renderer.scene.placed = event.tile;
        this.#stage.draw();
        this.#actions.offers.placed(this.#session.settings?.cooldownMs ?? 0, event.turn, this.#account.mayKeepTiles ? () => this.#account.open() : null);
        return this.#ui.say(t("place.done", { colour: this.#palette.name(colour), x: String(x), y: String(y) }));
      }
      case "refused":
        return this.#showRefusal(event.code);
      case "alreadyRight":
        return void this.#placing.alreadyRight(event.tile);
      case "held":
        return void this.#placing.guide?.reserve?.(event.tile);
      case "placedElsewhere":
        return this.#ui.toast(t("place.elsewhere", { x: String(event.tile.x), y: String(event.tile.y) }));
    }
  }

  #showState(s: SessionState): void {
    if ("signedOut" in s) loadFeature("account").then((feature) => feature.gate(this.#session, this.#account)).catch(() => {});
    if (s.kind === "live" || s.kind === "catchingUp") this.#liveUntil = null;
    else if (this.#session.hasBoard) this.#liveUntil ??= new Date();
    this.#offline.update();
    const lastLiveMs = this.#session.hasBoard ? this.#liveUntil?.getTime() : this.#offline.shown?.atMs;
    const boardTime = lastLiveMs === undefined ? "" : momentWords(lastLiveMs, Date.now());
    if (this.#history.isOpen && isConnected(s)) this.#ui.setStatus("past", t("status.past"), false);
    else this.#ui.setStatus(s.kind, stateWords(s, browserClock.now(), boardTime, navigator.onLine), s.kind === "waiting");
    const connected = isConnected(s) && s.kind !== "loading";
    if (connected && !this.#connected) this.#onConnected();
    this.#setConnected(connected);
    this.#visits.update();
    this.#showUser();
  }

  /** The page has connected and has the board. */
  #onConnected(): void {
    const offered = this.#armedTile.offerUnsent(this.#viewChosen);
    this.#firstView.start(this.#viewChosen || offered);
    this.#viewChosen = false;
  }

  /** Once connected, fetches the sign-in method and the number of people. That follows the board, so the browser reuses its connection. */
  #setConnected(connected: boolean): void {
    if (connected === this.#connected) return;
    this.#connected = connected;
    const request = ++this.#onlineRequest;
    this.#ui.setOnline(0);
    if (!connected) return;
    const isNewest = this.#configRequests.ask();
    fetchConfig().then(
      (c) => {
        if (!isNewest()) return;
        this.#account.setConfig(c);
        if (request === this.#onlineRequest && !this.#session.polling) this.#ui.setOnline(c.online);
        this.#showUser();
        registerServiceWorker();
      },
      () => {}, // the next heartbeat also carries the number
    );
  }

  #onSettings(s: Settings): void {
    this.#applySettings(s);
    this.#results.setSettings(s);
    this.#showUser();
  }

  /** Updates the palette, the stage and the tools from the settings. */
  #applySettings(s: Settings): void {
    this.#palette.setEntries(s.palette);
    this.#stage.setSettings(this.#history.stageSettings(s));
    this.#templates.setSettings(s);
    this.#actions.setSettings(s);
    this.#eventInfo.setSettings(s);
    if (!this.#address.started) this.#address.start();
    this.#placing.setSettings(s);
    this.#stage.moved();
    this.#stage.flush(); // the painter prepares its canvases while the page lays out its panels
  }

  #showUser(): void {
    const { state, user, held, polling, cooldown } = this.#session;
    this.#account.lazy ||= polling;
    this.#account.show(user);
    if (cooldown.known) this.#account.joined();
    this.#session.guest = this.#account.guest;
    this.#moderation.show(held ? "" : user); // the desk's requests would carry the cookie that is ending
    if (user === "" && isConnected(state) && !this.#account.lazy) void this.#account.join();
    this.#countdowns.show();
  }

  #onRenamed(former: string): void {
    if (isErased(this.#session.user)) return this.#forgetUser(); // a provider or a proxy keeps an erased user signed in
    this.#visits.renamed(former);
    void this.#account.renamed(former, this.#session.user);
  }

  /** The user was erased. Their name leaves the browser's storage and the open cards. */
  #forgetUser(): void {
    this.#visits.forget();
    this.#armedTile.forget();
    this.#firstView.forget();
    this.#userHistory?.close();
    this.#placing.select(null);
  }

  #showPending(): void {
    const { armed, queue, pending } = this.#session;
    const scene = this.#stage.renderer.scene;
    const live = !this.#history.isOpen && this.#offline.shown === null; // pending tiles belong to the live board
    scene.pending = live ? pending.map(({ x, y, colour }) => ({ x, y, colour })) : [];
    scene.queue = live ? queue : [];
    if (armed === null) this.#placing.sender.nothingWaits();
    this.#stage.canvas.dataset["pending"] = String(pending.length);
    this.#countdowns.show();
    this.#stage.draw();
  }

  /** Switches between a past or saved board and the live one. */
  #setSnapshotShown(on: boolean): void {
    this.#placing.disabled = on;
    if (on) this.#userHistory?.close();
    this.#actions.setSnapshotShown(on);
    this.#showPending();
  }

  #showRefusal(refusal: Refusal): void {
    const code = refusal === Code.signIn && this.#session.settings?.frozen ? Code.frozen : refusal; // signing in would not help
    this.#ui.toast(refusalWords(code, this.#session.cooldown.leftMs()));
    if (code === Code.signIn) this.#account.open();
  }

  /** Rewrites all texts in the current language. */
  relabel(): void {
    translate(document);
    this.#palette.relabel();
    this.#actions.menu.relabel();
    this.#history.view?.relabel();
    this.#firstView.frame();
    this.#visits.card?.render();
    this.#showState(this.#session.state);
    this.#placing.show();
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

  /** Cancels or closes one thing, the most urgent first. */
  #escape(): void {
    const busy = this.#session.armed !== null || this.#placing.selected !== null || this.#placing.marking;
    if (!busy && this.#history.isOpen) this.#history.view?.close();
    else if (busy || !(this.#userHistory?.close() || this.#visits.card?.close())) this.#placing.escape();
  }

  #key(key: Key): void {
    switch (key.kind) {
      case "zoomIn":
        return this.#stage.zoom("in");
      case "zoomOut":
        return this.#stage.zoom("out");
      case "move":
        return this.#placing.moveCursor(key.dx, key.dy);
      case "colour":
        return this.#palette.pick(key.index);
      case "palette":
        return this.#palette.toggle();
      case "enter":
      case "mark":
        return this.#placing.enter(key.kind === "mark");
      case "inspect":
        return this.#placing.inspect();
      case "escape":
        return this.#escape();
      case "menu":
        return this.#actions.menu.open();
      case "grid":
      case "heat":
        return this.#actions.toggle(key.kind);
      case "nextWrong":
        return this.#templates.next();
      case "pan": // handled by Input
    }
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

let registered = false;

/** Registers the service worker, which serves the page while the server is down. It needs a secure page outside a frame. */
function registerServiceWorker(): void {
  if (!registered && window.top === window) navigator.serviceWorker?.register(new URL("worker.js", document.baseURI)).catch(() => {});
  registered = true;
}
