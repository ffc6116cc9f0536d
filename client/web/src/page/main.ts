// The page: puts session, stage, placing and the panels together and shows how the user stands.

import { Account } from "./account.ts";
import { fetchBanReason, fetchConfig } from "./api.ts";
import { browserClock } from "../engine/clock.ts";
import { element, translate } from "./dom.ts";
import { Extras } from "./extras.ts";
import type { Point } from "../protocol/grid.ts";
import { History } from "./history.ts";
import { t } from "./i18n.ts";
import type { Key } from "./keys.ts";
import type { Happening } from "../engine/worker-messages.ts";
import { Palette } from "./palette.ts";
import { Placing } from "./placing.ts";
import { learnChosen } from "./language.ts";
import { unsettledOf } from "../engine/pending.ts";
import { loadPrefs, type Prefs } from "./prefs.ts";
import { Presence, watch } from "./presence.ts";
import { Code } from "../protocol/refusals.ts";
import { RemoteSession } from "./remote.ts";
import { Renderer } from "./renderer.ts";
import { sentWhole, type Settings } from "../protocol/settings.ts";
import { Stage } from "./stage.ts";
import { startEngine } from "../engine/start-engine.ts";
import { Trail } from "./user-history.ts";
import { storeBoard, storedBoard, STORE_EVERY_MS, STORE_FIRST_MS, type StoredBoard } from "./stored.ts";
import { UI } from "./ui.ts";
import { bannerWords, isLinked, knowsStanding, mayPlace, momentWords, refusalWords, stateWords, timerSpoken, timerWords, type Ban, type Standing } from "./words.ts";
import type { SessionState } from "../engine/session-deps.ts";

// How often what counts down is shown anew: seconds and minutes.
const TICK_MS = 250;
const TICK_SELDOM_MS = 5000;
/** Up to here seconds are shown. */
const SECONDS_MS_MAX = 70_000;
/** A board that has not come by then is stood in for by the last one that this browser has seen. */
const STORED_AFTER_MS = 2000;

class Page {
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #ui: UI;
  readonly #palette = new Palette();
  readonly #placing: Placing;
  readonly #extras: Extras;
  readonly #history: History;
  readonly #trail: Trail;
  readonly #account = new Account(() => this.#session.connect(), (user) => this.#ui.toast(t("account.welcome", { user })));
  #tick = 0; // the interval of what counts down
  #tickMs = 0; // its length, 0 for none
  #ban: Ban = { untilMs: 0, reason: "" };
  #liveUntil: Date | null = null; // when the board on show was last live; null while it is, or before it ever was
  #stored: StoredBoard | null = null; // the last board that this browser has seen, on show until there is a newer one
  #storedAsked = false;
  #linked = false; // to the node, and the board is there
  #onlineAsked = 0; // changes whenever an older answer about the people online no longer counts
  #leftMs = 0; // of the cooldown when it was shown last

  constructor(prefs: Prefs) {
    translate(document);
    const tell = startEngine(element("board", HTMLCanvasElement), element("minimap-picture", HTMLCanvasElement), (r) => this.#session.take(r));
    this.#session = new RemoteSession(browserClock, (call) => tell([{ kind: "call", call }]));
    this.#session.connect();
    this.#session.onHappening = (h) => this.#happened(h);
    this.#stage = new Stage(new Renderer(this.#session.board, tell), {
      moved: (hover, middle) => this.#moved(hover, middle),
      tap: (tap, tile) => {
        this.#extras.follow(false);
        this.#placing.tap(tap, tile);
      },
      key: (key) => this.#key(key),
      follow: (chunks) => this.#session.follow(chunks),
    });
    this.#ui = new UI({
      retry: () => this.#session.retryNow(),
      zoom: (step) => this.#zoom(step),
      place: () => this.#placing.press(),
      closeTile: () => this.#placing.select(null),
      disarm: () => {
        this.#placing.cancel();
        this.#stage.canvas.focus(); // the button is gone
      },
    });
    this.#placing = new Placing(this.#session, this.#stage, this.#palette, this.#ui, (code) => this.#refuse(code));
    this.#history = new History(this.#session, this.#stage, this.#ui, (on) => this.#still(on));
    this.#trail = new Trail(this.#stage, this.#palette, (tile) => this.#extras.goTo(tile));
    this.#placing.onWhose = (user) => this.#trail.open(user);
    this.#extras = new Extras({ session: this.#session, stage: this.#stage, palette: this.#palette, ui: this.#ui, placing: this.#placing }, prefs, {
      relabel: () => this.relabel(),
      history: () => void this.#history.open(),
    });
    this.#stage.onFrame = () => this.#extras.frame();
    this.#session.onChange = (chunk, tiles) => this.#placing.changed(chunk, tiles);
    this.#palette.onChange = () => {
      this.#placing.aim();
      this.#placing.show();
      this.#stage.draw();
    };
    this.#keepBoard(); // before the page is parked
    watch(new Presence(browserClock, () => Date.now(), this.#session));
    for (const name of ["online", "offline", "visibilitychange"]) {
      window.addEventListener(name, () => this.#showState(this.#session.state), true);
    }
  }

  // ---- what the session tells ----

  #happened(h: Exclude<Happening, { kind: "answer" }>): void {
    switch (h.kind) {
      case "state":
        return this.#showState(this.#session.state);
      case "settings":
        return this.#takeSettings(h.settings);
      case "me":
        return this.#showMe();
      case "online":
        this.#onlineAsked++; // an answer that is still under way is older
        this.#ui.setOnline(h.people);
        document.documentElement.dataset["divergences"] = String(this.#session.divergences);
        return;
      case "pending":
        return this.#showPending();
      case "accepted": {
        const { x, y, colour } = h.tile;
        return this.#ui.say(t("place.done", { colour: this.#palette.name(colour), x: String(x), y: String(y) }));
      }
      case "refused":
        return this.#refuse(h.code);
      case "placedElsewhere":
        return this.#ui.toast(t("place.elsewhere", { x: String(h.tile.x), y: String(h.tile.y) }));
    }
  }

  #showState(s: SessionState): void {
    if (s.kind === "live" || s.kind === "catchingUp") this.#liveUntil = null;
    else if (this.#session.hasBoard) this.#liveUntil ??= new Date();
    if (this.#session.hasBoard) this.#dropStored();
    const old = this.#session.hasBoard ? this.#liveUntil?.getTime() : this.#stored?.atMs;
    const boardTime = old === undefined ? "" : momentWords(old, Date.now());
    if (s.kind === "waiting") void this.#showStored();
    this.#ui.setStatus(s.kind, stateWords(s, browserClock.now(), boardTime, navigator.onLine), s.kind === "waiting");
    this.#askConfig(isLinked(s) && s.kind !== "loading");
    const scene = this.#stage.renderer.scene;
    const ready = this.#session.hasBoard || this.#stored !== null;
    if (scene.ready !== ready) {
      scene.ready = ready;
      this.#stage.draw();
    }
    this.#showMe();
  }

  /**
   * Asks how people sign in, and how many are here: a heartbeat tells that too, but the first one only after an interval. Once the board is there,
   * so that the browser needs no further connection for it.
   */
  #askConfig(linked: boolean): void {
    if (linked === this.#linked) return;
    this.#linked = linked;
    const asked = ++this.#onlineAsked;
    this.#ui.setOnline(0);
    if (!linked) return;
    fetchConfig().then(
      (c) => {
        this.#account.setConfig(c);
        if (asked === this.#onlineAsked) this.#ui.setOnline(c.online);
        this.#showMe();
        keepPage();
      },
      () => {}, // the heartbeat will tell
    );
  }

  // ---- the last board, for when the server is away ----

  /** Stores the board now and then while it is live, and when nobody looks any more. */
  #keepBoard(): void {
    const store = () => {
      const s = this.#session.settings;
      if (s !== null && this.#session.state.kind === "live") void storeBoard(this.#session.board, s, Date.now());
    };
    setTimeout(store, STORE_FIRST_MS);
    setInterval(() => document.hidden || store(), STORE_EVERY_MS);
    document.addEventListener("visibilitychange", () => document.hidden && store());
    window.addEventListener("pagehide", store);
    setTimeout(() => void this.#showStored(), STORED_AFTER_MS);
  }

  /** Shows the last board, if no newer one has come yet. */
  async #showStored(): Promise<void> {
    if (this.#stored !== null || this.#session.hasBoard || this.#storedAsked) return;
    this.#storedAsked = true;
    const stored = await storedBoard();
    if (stored === null || this.#session.hasBoard) return;
    this.#stored = stored;
    this.#stage.renderer.look(stored.board);
    this.#stage.canvas.classList.add("old");
    if (this.#session.settings === null) this.#show(stored.settings);
    this.#still(true);
    this.#showState(this.#session.state);
  }

  #dropStored(): void {
    if (this.#stored === null) return;
    this.#stored = null;
    this.#stage.canvas.classList.remove("old");
    this.#stage.renderer.look(null);
    this.#still(false);
  }

  #takeSettings(s: Settings): void {
    this.#showBanners();
    if (!sentWhole(s)) this.#history.close(); // it cannot be asked for
    this.#show(s);
    this.#showMe();
  }

  /** Shows a board of these settings. */
  #show(s: Settings): void {
    this.#palette.setEntries(s.palette);
    this.#stage.setSettings(this.#history.shaped(s));
    this.#extras.setSettings(s);
    this.#placing.within(s.width, s.height);
    this.#stage.moved();
  }

  #showBanners(): void {
    const { settings } = this.#session;
    if (settings === null) return;
    const { text, left } = bannerWords(settings, this.#ban, this.#turnInMs(), Date.now());
    this.#ui.setBanners(settings.announcement, text, left);
  }

  /** Until the board opens or closes, by the node's clock; 0: nobody has planned that. */
  #turnInMs(): number {
    const { settings, cooldown } = this.#session;
    const atMs = settings === null ? 0 : settings.opensMs || settings.closesMs;
    return atMs === 0 ? 0 : Math.max(0, atMs - (cooldown.serverMs ?? Date.now()));
  }

  /** Takes note of a ban, or of its end, and asks for the reason. */
  #takeBan(untilMs: number): void {
    if (untilMs === this.#ban.untilMs) return;
    const ban = (this.#ban = { untilMs, reason: "" });
    this.#showBanners();
    if (untilMs <= Date.now()) return;
    fetchBanReason().then(
      (reason) => {
        if (this.#ban !== ban) return;
        this.#ban = { untilMs, reason };
        this.#showBanners();
      },
      () => {}, // the end alone says enough
    );
  }

  #showMe(): void {
    const { state, user, bannedUntilMs } = this.#session;
    this.#account.show(user);
    if (user === "" && isLinked(state)) void this.#account.join();
    this.#takeBan(bannedUntilMs);
    this.#showTimer();
    this.#keepTicking();
  }

  #showTimer(): void {
    const { armed, cooldown, settings, pending, user, bannedUntilMs } = this.#session;
    const unsettled = unsettledOf(pending);
    const leftMs = cooldown.leftMs();
    const standing: Standing = {
      signedIn: user !== "",
      connected: knowsStanding(this.#session.state, user, cooldown.known),
      frozen: settings?.frozen === true || settings?.loading === true,
      opensInMs: this.#turnInMs(), // counts on a frozen board only
      bannedUntilMs,
      pending: unsettled === null ? null : unsettled.state === "charged" ? "charged" : "sent",
      armed: armed !== null,
      leftMs,
    };
    const timer = timerWords(standing, Date.now());
    const whole = Math.max(settings?.cooldownMs ?? 0, leftMs, 1);
    this.#ui.setTimer(timer, timer.state === "waiting" ? leftMs / whole : 0, armed !== null);
    this.#placing.setTimer(timer);
    if (mayPlace(standing, Date.now())) {
      const words = timerSpoken(this.#leftMs, leftMs);
      if (words !== "") this.#ui.say(words);
      if (this.#leftMs > 0 && leftMs === 0) this.#extras.bell.ring();
    }
    this.#leftMs = leftMs;
  }

  /** Counts down while there is something to count: seconds often, minutes seldom. */
  #keepTicking(): void {
    const changes = [this.#turnInMs(), this.#ban.untilMs - Date.now()].filter((ms) => ms > 0);
    const seconds = this.#session.cooldown.leftMs() > 0 || this.#session.state.kind === "waiting" || changes.some((ms) => ms <= SECONDS_MS_MAX);
    const everyMs = seconds ? TICK_MS : changes.length > 0 ? TICK_SELDOM_MS : 0;
    if (everyMs === this.#tickMs) return;
    this.#tickMs = everyMs;
    clearInterval(this.#tick);
    if (everyMs === 0) return;
    this.#tick = window.setInterval(() => {
      this.#showState(this.#session.state);
      this.#showBanners();
    }, everyMs);
  }

  #showPending(): void {
    const { armed, pending } = this.#session;
    const scene = this.#stage.renderer.scene;
    const seen = !this.#history.on && this.#stored === null; // tiles on their way belong to the live board
    scene.pending = seen ? pending.map(({ x, y, colour }) => ({ x, y, colour })) : [];
    scene.armed = seen && armed !== null ? { x: armed.x, y: armed.y, colour: armed.colour } : null;
    this.#stage.canvas.dataset["pending"] = String(pending.length);
    this.#showTimer();
    this.#stage.draw();
  }

  /** A board that stands still is shown, or the live one again. */
  #still(on: boolean): void {
    this.#placing.off = on;
    if (on) this.#trail.close();
    this.#extras.look(on);
    this.#showPending();
  }

  #refuse(code: number | "early" | "unsettled"): void {
    this.#ui.toast(refusalWords(code, this.#session.cooldown.leftMs()));
    if (code === Code.signIn) this.#account.open();
  }

  /** Says everything anew, in the language spoken. */
  relabel(): void {
    translate(document);
    this.#palette.relabel();
    this.#extras.menu.relabel();
    this.#history.relabel();
    this.#showBanners();
    this.#showState(this.#session.state);
    this.#placing.show();
  }

  // ---- what hands do ----

  #moved(hover: Point | null, middle: Point): void {
    this.#placing.aim();
    const { zoom } = this.#stage.camera.view;
    this.#ui.setCoords(this.#placing.cursor ?? hover ?? this.#placing.selected ?? (this.#stage.closeEnough ? middle : null), zoom);
    this.#extras.moved();
  }

  #zoom(step: "in" | "out" | "fit"): void {
    this.#extras.follow(false);
    this.#stage.zoom(step);
  }

  #key(key: Key): void {
    switch (key.kind) {
      case "zoomIn":
        return this.#zoom("in");
      case "zoomOut":
        return this.#zoom("out");
      case "move":
        this.#extras.follow(false);
        return this.#placing.steer(key.dx, key.dy);
      case "colour":
        return this.#palette.pick(key.index);
      case "enter":
        return this.#placing.act();
      case "inspect":
        return this.#placing.inspect();
      case "escape":
        this.#extras.follow(false);
        if (!this.#placing.unwind() && !this.#trail.close()) this.#history.close();
        return;
      case "menu":
        return this.#extras.menu.open();
      case "grid":
      case "heat":
        return this.#extras.toggle(key.kind);
      case "nextWrong":
        return this.#extras.templates.next();
      case "pan": // the input does that itself
    }
  }
}

/** A language that takes longer to come than this is spoken later. */
const LANGUAGE_MS_MAX = 1500;

export async function openPage(): Promise<void> {
  const prefs = loadPrefs();
  const learnt = learnChosen(prefs.language);
  await Promise.race([learnt, new Promise((resolve) => setTimeout(resolve, LANGUAGE_MS_MAX))]);
  const page = new Page(prefs);
  void learnt.then(() => page.relabel());
}

let kept = false;

/** Has the browser keep the page for when the server is away. Secure pages only; in a frame there is nothing to open without a server. */
function keepPage(): void {
  if (!kept && window.top === window) navigator.serviceWorker?.register(new URL("worker.js", document.baseURI)).catch(() => {});
  kept = true;
}
