// Guides players to their next tile. A button names the next step and performs it, until the Place button takes over.
// Until the first tile, a hint says what the board is.

import type { Point } from "../protocol/grid.ts";
import { isProtected, middleOf, shownArea, type Settings } from "../protocol/settings.ts";
import type { Account } from "./account.ts";
import { element, isStaff, setText } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { changePrefs, type Prefs } from "./base/prefs.ts";
import { leftWords, type TimerWords } from "./base/words.ts";
import { usesTouch } from "./board/input.ts";
import { suggestedColour, suggestedTile } from "./board/suggestions.ts";
import type { PageParts } from "./features.ts";

interface Step {
  readonly text: string; // "" if the Place button is the step
  perform?(): void;
}

export class NextStep {
  readonly #page: PageParts;
  readonly #prefs: Prefs;
  readonly #account: Account;
  readonly #button = element("step", HTMLButtonElement);
  readonly #hints = element("hints", HTMLElement);
  #state: TimerWords["state"] = "unknown";
  #hadColour = false; // in this visit
  #dragExplained = false;

  constructor(page: PageParts, prefs: Prefs, account: Account) {
    this.#page = page;
    this.#prefs = prefs;
    this.#account = account;
    page.placing.suggestColour = () => this.#suggestColour();
    this.#button.addEventListener("click", () => this.#step()?.perform?.());
    element("hints-close", HTMLButtonElement).addEventListener("click", () => {
      this.#endHints();
      this.#button.focus();
    });
  }

  /** Call this when a tile was accepted. */
  placed(): void {
    if (this.#prefs.hasPlaced) return;
    changePrefs(this.#prefs, { hasPlaced: true });
    this.#endHints();
  }

  /** Removes the hint from this browser for good. */
  #endHints(): void {
    changePrefs(this.#prefs, { hints: false });
    this.show();
  }

  /** Call this when the timer, the colour or the selected tile has changed. */
  show(state = this.#state): void {
    this.#state = state;
    this.#hadColour ||= this.#page.palette.colour !== null;
    this.explainDrag();
    const step = this.#step();
    const hidden = !step?.perform;
    if (hidden && document.activeElement === this.#button) (step === null ? this.#page.stage.canvas : element("place", HTMLElement)).focus();
    this.#button.hidden = hidden;
    this.#hints.hidden = !this.#prefs.hints || state !== "ready";
    if (step === null) return;
    setText(this.#button, step.text);
    if (this.#hints.hidden) return;
    const cooldownMs = this.#page.session.settings?.cooldownMs ?? 0;
    const pace = cooldownMs > 0 ? t("hint.place", { time: leftWords(cooldownMs) }) : t("hint.placeFreely");
    setText(this.#hints.firstElementChild!, t("hint.welcome", { pace }));
  }

  /** Tells a player who paints by hand with a mouse, once in a visit, how to spend several turns at once. */
  explainDrag(): void {
    const { session, stage, placing, ui } = this.#page;
    if (this.#dragExplained || !placing.canMark || stage.renderer.scene.overlay?.target) return;
    if ((session.turns?.count ?? 0) < 2) return;
    this.#dragExplained = true;
    if (!usesTouch()) ui.toast(t("place.drag"));
  }

  /** Picks a colour for a newcomer, once. Those who close the hint or put the colour away only want to look. */
  #suggestColour(): boolean {
    const { settings } = this.#page.session;
    const isNewcomer = this.#prefs.hints && !this.#hadColour && !isStaff();
    if (settings === null || this.#state !== "ready" || !isNewcomer) return false;
    this.#offerColour(settings);
    return true;
  }

  #step(): Step | null {
    const { session: { settings }, palette, placing } = this.#page;
    if (this.#state === "signedOut") {
      return { text: t(this.#account.byCard ? "step.card" : "account.signIn"), perform: () => this.#account.open() };
    }
    if (this.#state !== "ready" || settings === null) return null;
    if (palette.colour === null) return { text: t("step.colour"), perform: () => this.#offerColour(settings) };
    if (placing.marking) return { text: "" };
    if (placing.selected === null || isProtected(settings, placing.selected)
      || placing.hasSelectedColour(placing.selected)) {
      return { text: usesTouch() ? t("step.tap") : t("step.click"), perform: () => this.#offerTile(settings) };
    }
    return { text: "" };
  }

  /** The tile in the middle of the view, or of the board while all of it is shown. */
  #middle(): Point {
    const { stage: { camera }, session: { settings } } = this.#page;
    return camera.fitted && settings !== null ? middleOf(shownArea(settings)) : camera.spot;
  }

  /** Selects a colour, and shows the others. */
  #offerColour(settings: Settings): void {
    const { palette } = this.#page;
    palette.pick(suggestedColour(settings.palette));
    palette.setFolded(false);
  }

  /** Selects a tile near the middle that lacks the selected colour. */
  #offerTile(settings: Settings): void {
    const { placing, ui } = this.#page;
    const tile = suggestedTile(settings, this.#middle(), (p) => !placing.hasSelectedColour(p));
    if (tile === null) return ui.toast(t("refusal.protected"));
    placing.offer(tile);
  }
}
