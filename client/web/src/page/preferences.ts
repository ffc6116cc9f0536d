// Applies the player's preferences to the page, and saves them. The feature "settings" has their dialog.

import { browserClock } from "../engine/clock.ts";
import { HEAT_CELL } from "../engine/heat.ts";
import { sentWhole, type Settings } from "../protocol/settings.ts";
import { fetchPicture } from "./base/api.ts";
import { asPainted } from "./base/colours.ts";
import { t } from "./base/i18n.ts";
import { loadChosenLanguage } from "./base/language.ts";
import { changePrefs, followPrefs, type Prefs } from "./base/prefs.ts";
import { isStream } from "./board/address.ts";
import { Overview } from "./board/overview.ts";
import { loadFeature, type Features, type MinimapView, type PageParts, type SettingsHost } from "./features.ts";

/** The minimap stays hidden until the view is this many times closer than that of the whole board. */
const MINIMAP_ZOOM_FACTOR = 1.3;
/** The wait after the minimap has failed to load. */
const MINIMAP_RETRY_MS = 3000;

export class Preferences implements SettingsHost {
  readonly prefs: Prefs;
  readonly #page: PageParts;
  readonly #relabel: () => void;
  #minimap: MinimapView | undefined; // loads when the player first zooms in
  #minimapRequested = false;
  // A huge board gets its overview and its heat map as pictures from the node.
  readonly #overview = this.#poll("overview", "overview.png", () => true);
  readonly #farHeat = this.#poll("farHeat", `heat.png?minutes=1&shrink=${HEAT_CELL}`, () => !this.#page.stage.closeEnough);
  #feature: Features["settings"] | undefined;
  #huge = false;
  #snapshotShown = false; // a past or saved board is shown

  /** relabel is called when the language has changed. */
  constructor(page: PageParts, prefs: Prefs, relabel: () => void) {
    this.prefs = prefs;
    this.#page = page;
    this.#relabel = relabel;
    this.#apply();
    if (isStream(location.href)) return; // the room must not see what the host tries in another tab
    followPrefs(prefs, () => {
      this.#apply();
      void loadChosenLanguage(prefs.language).then(relabel);
    });
  }

  /** Takes the board's settings. */
  setSettings(s: Settings): void {
    this.#huge = !sentWhole(s);
    this.#overview.setEnabled(this.#huge);
    this.#applyHeat();
  }

  /** Call this when the stage switches between a snapshot and the live board. */
  setSnapshotShown(shown: boolean): void {
    this.#snapshotShown = shown;
    this.#apply();
  }

  /** Called once per frame. */
  frame(): void {
    const { stage } = this.#page;
    const { fitted, view, fitZoom } = stage.camera;
    const zoomedIn = stage.renderer.scene.board !== null && !fitted && view.zoom > fitZoom * MINIMAP_ZOOM_FACTOR;
    const visible = this.prefs.minimap && zoomedIn;
    this.#minimap?.draw(visible);
    if (!visible || this.#minimapRequested) return;
    this.#minimapRequested = true;
    loadFeature("minimap").then(({ Minimap }) => {
      this.#minimap = new Minimap(stage);
      stage.draw();
    }, () => setTimeout(() => (this.#minimapRequested = false), MINIMAP_RETRY_MS));
  }

  /** Toggles a preference from its keyboard shortcut. */
  toggle(name: "grid" | "heat"): void {
    void this.change({ [name]: !this.prefs[name] });
    this.#page.ui.toast(t(this.prefs[name] ? "menu.on" : "menu.off", { what: t(`menu.${name}`) }));
  }

  async change(change: Partial<Prefs>): Promise<void> {
    changePrefs(this.prefs, change);
    this.#apply();
    if (change.language !== undefined) await loadChosenLanguage(change.language).then(this.#relabel);
    if (change.notify && !(await mayNotify())) await this.change({ notify: false });
  }

  /** Turns notifications on, or says that the browser refuses them. Call this during a user gesture. */
  async enableNotifications(): Promise<void> {
    await this.change({ notify: true });
    if (!this.prefs.notify) this.#page.ui.toast(t("menu.notifyDenied"));
  }

  /** Tells the player that their turns are ready, if they have asked for that. text is for the notification. */
  ring(text: string): void {
    this.#feature?.readyAlert(this.prefs).ring(text);
    this.#loadFeature(); // in case it has failed to load
  }

  /** The alerts and the colour modes are in the feature, so it loads if one of them is on. */
  #loadFeature(): void {
    const { sound, notify, colours } = this.prefs;
    if (this.#feature !== undefined || !(sound || notify || colours !== "painted")) return;
    loadFeature("settings").then((feature) => {
      this.#feature = feature;
      feature.readyAlert(this.prefs); // it waits for a gesture that enables its sound
      this.#apply();
    }, () => {});
  }

  /** Returns what keeps a picture of the scene current, while the page is visible. */
  #poll(name: "overview" | "farHeat", path: string, wanted: () => boolean): Overview {
    return new Overview({
      fetch: () => fetchPicture(path),
      after: (ms, fn) => browserClock.after(ms, fn),
      wanted: () => !document.hidden && wanted(),
      show: (picture) => {
        const { renderer } = this.#page.stage;
        const before = renderer.scene[name];
        renderer.scene[name] = picture;
        renderer.draw(); // the painter must release the old image before it is closed
        before?.close();
      },
    });
  }

  #applyHeat(): void {
    const on = this.prefs.heat && !this.#snapshotShown;
    this.#page.stage.renderer.scene.heat = on;
    this.#farHeat.setEnabled(on && this.#huge);
  }

  #apply(): void {
    const { stage, palette } = this.#page;
    const p = this.prefs;
    this.#loadFeature();
    this.#applyHeat();
    stage.renderer.scene.grid = p.grid && !isStream(location.href);
    stage.renderer.scene.symbols = p.symbols;
    const recolour = this.#feature?.recolourings.get(p.colours) ?? asPainted;
    stage.renderer.setMode(recolour);
    palette.setMode(recolour, p.symbols);
    this.frame();
    stage.draw();
  }
}

/** Requests permission for notifications. */
async function mayNotify(): Promise<boolean> {
  try {
    return (await Notification.requestPermission()) === "granted";
  } catch {
    return false; // this browser has no notifications
  }
}
