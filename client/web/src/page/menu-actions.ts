// Carries out what the menu offers: going to a tile, links, saving a picture, and the preferences, such as the minimap and the ready alert.

import { ZOOM_CLOSE } from "../engine/camera.ts";
import { browserClock } from "../engine/clock.ts";
import { HEAT_CELL } from "../engine/heat.ts";
import { url } from "../engine/http.ts";
import type { Point } from "../protocol/grid.ts";
import { sentWhole, type Settings } from "../protocol/settings.ts";
import { fetchPicture } from "./base/api.ts";
import { copyLink } from "./base/copy.ts";
import { t } from "./base/i18n.ts";
import { loadChosenLanguage } from "./base/language.ts";
import { savePrefs, type Prefs } from "./base/prefs.ts";
import type { UI } from "./base/ui.ts";
import { isStream, linkTo } from "./board/address.ts";
import { Minimap } from "./board/minimap.ts";
import { Overview } from "./board/overview.ts";
import type { Palette } from "./board/palette.ts";
import { download, saveBoard } from "./board/save.ts";
import type { Stage } from "./board/stage.ts";
import { loadFeature, type Features, type PageParts } from "./features.ts";
import { Menu } from "./menu.ts";
import { Offers } from "./offers.ts";
import { ReadyAlert } from "./ready-alert.ts";

export interface MenuEvents {
  /** The language has changed. */
  relabel(): void;
  /** The user has chosen the history view. */
  history(): void;
  /** The user has chosen the templates. */
  templates(): void;
}

export class MenuActions {
  readonly readyAlert = new ReadyAlert();
  readonly menu: Menu;
  readonly offers = new Offers(() => {
    this.#prefs.notify = true;
    this.#prefChanged("notify");
  });
  readonly #stream = isStream(location.href);
  readonly #parts: PageParts;
  readonly #stage: Stage;
  readonly #palette: Palette;
  readonly #ui: UI;
  readonly #prefs: Prefs;
  readonly #events: MenuEvents;
  readonly #minimap: Minimap;
  readonly #overview = this.#poll("overview", "overview.png", () => true);
  readonly #farHeat = this.#poll("farHeat", `heat.png?minutes=1&shrink=${HEAT_CELL}`, () => !this.#stage.closeEnough);
  #snapshotShown = false; // a past or saved board is shown
  #settings: Settings | null = null;

  constructor(parts: PageParts, prefs: Prefs, events: MenuEvents) {
    const { stage, palette, ui } = parts;
    document.documentElement.toggleAttribute("data-stream", this.#stream);
    this.#parts = parts;
    this.#stage = stage;
    this.#palette = palette;
    this.#ui = ui;
    this.#prefs = prefs;
    this.#events = events;
    this.#minimap = new Minimap(stage.renderer.scene, stage.camera, (x, y) => {
      stage.goTo({ x, y, zoom: stage.camera.view.zoom });
    });
    this.menu = new Menu(prefs, {
      size: () => this.#settings,
      goTo: (tile) => this.goTo(tile),
      share: () => this.#use("share", (f) => f.openShare(parts)),
      copyLink: () => void this.copyLink(),
      save: () => void this.#save(),
      template: () => events.templates(),
      history: () => events.history(),
      prefChanged: (name) => this.#prefChanged(name),
    });
    // Browsers count a touch as a user gesture only when it ends.
    for (const gesture of ["pointerup", "keydown"]) window.addEventListener(gesture, () => this.readyAlert.sound && this.readyAlert.prepare(), { once: true });
    this.#apply();
  }

  /** Applies new settings. */
  setSettings(s: Settings): void {
    const first = this.#settings === null;
    this.#settings = s;
    if (first && this.#stream) this.#use("stream", (f) => f.startStream(this.#parts));
    this.#overview.setEnabled(!sentWhole(s));
    this.#applyHeat();
  }

  /** Call this when the stage switches between a snapshot and the live board. */
  setSnapshotShown(shown: boolean): void {
    this.#snapshotShown = shown;
    this.#apply();
  }

  #use<Name extends keyof Features>(name: Name, start: (feature: Features[Name]) => void): void {
    loadFeature(name).then(start, () => this.#ui.toast(t("error.unreachable")));
  }

  /** Returns what keeps a picture of the scene current, while the page is visible. */
  #poll(name: "overview" | "farHeat", path: string, wanted: () => boolean): Overview {
    return new Overview({
      fetch: () => fetchPicture(path),
      after: (ms, fn) => browserClock.after(ms, fn),
      wanted: () => !document.hidden && wanted(),
      show: (picture) => {
        const { renderer } = this.#stage;
        const before = renderer.scene[name];
        renderer.scene[name] = picture;
        renderer.draw(); // the painter must release the old image before it is closed
        before?.close();
      },
    });
  }

  /** Called once per frame. */
  frame(): void {
    this.#minimap.draw();
  }

  goTo(tile: Point): void {
    this.#stage.goTo({ x: tile.x + 0.5, y: tile.y + 0.5, zoom: Math.max(ZOOM_CLOSE, this.#stage.camera.view.zoom) });
    this.#ui.say(this.#palette.describe(this.#stage.renderer.board, tile));
  }

  async copyLink(): Promise<void> {
    if (await copyLink(linkTo(this.#stage.camera.spot, location.href))) this.#ui.toast(t("menu.copied"));
  }

  async #save(): Promise<void> {
    const s = this.#settings;
    if (s === null) return;
    if (!sentWhole(s) && !this.#snapshotShown) return download(url("board.png").href, "board.png");
    try {
      const { board, settings, scene } = this.#stage.renderer;
      await saveBoard(board, settings ?? s, scene.colours.words, `board-${new Date().toISOString().slice(0, 19).replaceAll(":", "")}.png`);
      this.#ui.toast(t("menu.saved"));
    } catch {
      this.#ui.toast(t("menu.notSaved"));
    }
  }

  /** Toggles a preference from its keyboard shortcut. */
  toggle(name: "grid" | "heat"): void {
    this.#prefs[name] = !this.#prefs[name];
    this.#prefChanged(name);
    this.menu.show();
    this.#ui.toast(t(this.#prefs[name] ? "menu.on" : "menu.off", { what: t(`menu.${name}`) }));
  }

  #prefChanged(name: keyof Prefs): void {
    if (name === "sound" && this.#prefs.sound) this.readyAlert.prepare();
    if (name === "notify" && this.#prefs.notify) {
      void this.readyAlert.requestPermission().then((granted) => {
        if (granted) return;
        this.#prefs.notify = false;
        this.menu.show();
        this.#ui.toast(t("menu.notifyDenied"));
        this.#apply();
      });
    }
    if (name === "language") void loadChosenLanguage(this.#prefs.language).then(() => this.#events.relabel());
    this.#apply();
  }

  #applyHeat(): void {
    const on = this.#prefs.heat && !this.#snapshotShown;
    this.#stage.renderer.scene.heat = on;
    this.#farHeat.setEnabled(on && this.#settings !== null && !sentWhole(this.#settings));
  }

  #apply(): void {
    const p = this.#prefs;
    savePrefs(p);
    this.readyAlert.sound = p.sound;
    this.readyAlert.notify = p.notify;
    this.#applyHeat();
    this.#stage.renderer.scene.grid = p.grid && !this.#stream;
    this.#stage.renderer.scene.symbols = p.symbols;
    this.#stage.renderer.setMode(p.colours);
    this.#palette.setMode(p.colours, p.symbols);
    this.#minimap.show(p.minimap);
    this.#stage.draw();
  }
}
