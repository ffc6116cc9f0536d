// Applies the player's preferences to the page, and saves them. The feature "settings" has their dialog.

import { sentWhole, type Settings } from "../protocol/settings.ts";
import { asPainted } from "./base/colours.ts";
import { t } from "./base/i18n.ts";
import { loadChosenLanguage } from "./base/language.ts";
import { changePrefs, followPrefs, type Prefs } from "./base/prefs.ts";
import { isStream } from "./board/address.ts";
import { loadFeature, type Features, type MinimapView, type PageParts, type SettingsHost } from "./features.ts";

/** The minimap stays hidden until the view is this many times closer than that of the whole board. */
const MINIMAP_ZOOM_FACTOR = 1.3;
/** The wait after the minimap or the overview has failed to load. */
const RETRY_MS = 3000;

export class Preferences implements SettingsHost {
  readonly prefs: Prefs;
  readonly #page: PageParts;
  readonly #relabel: () => void;
  #minimap: MinimapView | undefined; // loads when the player first zooms in
  #minimapRequested = false;
  #overviews: InstanceType<Features["overview"]["Overviews"]> | undefined; // loads for a huge board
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
    this.#applyPictures();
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
    }, () => setTimeout(() => (this.#minimapRequested = false), RETRY_MS));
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

  /** Shows or hides the heat map. A huge board gets it, and its overview, as pictures from the node. */
  #applyPictures(): void {
    const on = this.prefs.heat && !this.#snapshotShown;
    this.#page.stage.renderer.scene.heat = on;
    this.#overviews?.show(this.#huge, on && this.#huge);
    if (!this.#huge || this.#overviews) return;
    loadFeature("overview").then(({ Overviews }) => {
      this.#overviews ??= new Overviews(this.#page.stage);
      this.#applyPictures();
    }, () => setTimeout(() => this.#applyPictures(), RETRY_MS));
  }

  #apply(): void {
    const { stage, palette } = this.#page;
    const p = this.prefs;
    this.#loadFeature();
    this.#applyPictures();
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
