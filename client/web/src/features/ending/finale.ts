// Shows the ending: the picture, the film or the player's souvenir, beside the totals and the podium.
// The film also shows what was painted over, so it starts only when somebody chooses it.

import { h, numberText, t, userWords } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import { confetti } from "../celebration/confetti.ts";
import { choices } from "../share/choices.ts";
import { pause } from "../share/media.ts";
import { Preview, type Maker } from "../share/preview.ts";
import { openSheet } from "../sheet/sheet.ts";
import type { ShownEvent } from "./closed-event.ts";
import { archivedMakers, archiveURL, currentMakers, type Kind } from "./images.ts";
import type { Outcome } from "./outcome.ts";
import type { Pace } from "./pace.ts";
import { showWinners, turnPage } from "./podium.ts";

/** A projector shows each page of a long list of winners for this long. */
const PAGE_MS = 6000;
/** The buttons appear where Place was, and a player may still be tapping there. They ignore presses for this long. */
const IGNORE_PRESSES_MS = 1000;

export class Finale {
  readonly #page: PageParts;
  readonly #stream: boolean;
  readonly #root: HTMLElement;
  readonly #preview = new Preview("ending", new URL(location.pathname, location.href).href);
  readonly #makers: Map<Kind, Maker>;
  readonly #made = new Map<Kind, Blob>();
  readonly #thanks = h("p", { id: "ending-thanks" });
  readonly #totals = h("dl", { id: "ending-totals" });
  readonly #podium = h("ol", { id: "ending-podium", "aria-label": t("ending.podium") });
  readonly #groups = h("ol", { "aria-labelledby": "ending-groups-title" });
  readonly #results = h("div", { class: "ending-results" }, this.#totals, this.#podium,
    h("div", { id: "ending-groups" }, h("p", { id: "ending-groups-title" }, t("ending.groups")), this.#groups));
  readonly #rankings = h("button", { type: "button", id: "ending-rankings", click: () => this.#openRankings() }, t("menu.rankings"));
  readonly #atlas = h("a", { id: "ending-atlas", class: "primary" }, t("ending.atlas"));
  #event: ShownEvent;
  #kind: Kind = "picture";
  #souvenirText = "";
  #shown = ""; // the outcome on screen, as JSON

  /** dismissed is called when the player closes the dialog. */
  constructor(page: PageParts, outcome: Outcome, event: ShownEvent, pace: Pace, stream: boolean, dismissed: () => void) {
    this.#page = page;
    this.#stream = stream;
    this.#event = event;
    this.#makers = outcome.archived > 0
      ? archivedMakers(outcome.archived)
      : currentMakers(page, () => this.#event, pace, (text) => (this.#souvenirText = text));
    if (stream) this.#makers.delete("souvenir");
    this.#root = stream ? this.#openOnProjector() : this.#openDialog(dismissed);
    this.#root.append(confetti(page.session.settings!.palette));
    this.update(outcome, event, true);
    if (stream) void this.#turnPages();
  }

  update(outcome: Outcome, event: ShownEvent, imagesAreOld: boolean): void {
    this.#event = event;
    const atlas = outcome.archived || event.number;
    if (atlas) this.#atlas.href = archiveURL(atlas).href;
    const settings = this.#page.session.settings!;
    // The host may have drawn the curtain because of the film, so it must not come back when the curtain opens.
    if (this.#stream && settings.curtain) this.#root.querySelector<HTMLElement>("#ending-picture")!.click();
    const title = outcome.archived > 0 ? outcome.title : event.title;
    const nameless = settings.rankingsOff || (this.#stream && settings.projectorNamesOff);
    const winners = nameless ? [] : outcome.winners;
    const groups = nameless || settings.groupsOff ? [] : (outcome.groups ?? []);
    const shown = JSON.stringify([outcome.totals, winners, groups, title]);
    const old = imagesAreOld ? [...this.#makers.keys()] : shown === this.#shown ? [] : (["souvenir"] as Kind[]); // other counts, another rank
    for (const kind of old) this.#made.delete(kind);
    if (old.includes(this.#kind)) void this.#show(this.#kind, true);
    if (shown === this.#shown) return;
    this.#shown = shown;
    this.#thanks.textContent = title ? t("ending.thanksFor", { title }) : t("ending.thanks");
    this.#totals.replaceChildren(...Object.entries(outcome.totals).map(([name, n]) =>
      h("div", {}, h("dt", {}, t(`ending.${name}`)), h("dd", {}, numberText(n)))));
    this.#podium.hidden = this.#rankings.hidden = winners.length === 0;
    showWinners(this.#podium, winners, (player) => userWords(player.display_name ?? player.user));
    showWinners(this.#groups, groups, (group) => group.name);
  }

  /** Takes the ending away. That does not count as dismissing it. */
  remove(): void {
    this.#preview.clear();
    this.#root.remove();
  }

  /** Builds the image, and the choice of its kind. */
  #images(): HTMLElement {
    const kinds = [...this.#makers.keys()].map((kind) => [kind, t(`ending.${kind}`)] as const);
    const choice = choices("ending", t("ending.show"), kinds, this.#kind, (kind) => void this.#show(kind, false));
    return h("div", { class: "ending-images" }, this.#preview.element, choice);
  }

  #openDialog(dismissed: () => void): HTMLElement {
    const preview = this.#preview;
    const buttons = h("div", { class: "grid" }, preview.send, preview.save, this.#rankings, this.#atlas);
    const dialog = openSheet("ending", t("ending.title"),
      this.#thanks,
      this.#images(),
      this.#results,
      buttons);
    ignoreLatePresses(dialog, buttons);
    // Not the close button: a player who was painting may still press Space.
    Object.assign(dialog.querySelector("h2")!, { tabIndex: -1 }).focus();
    preview.send.classList.remove("primary");
    dialog.addEventListener("close", () => {
      preview.clear();
      this.#page.palette.drop(); // a tap on a tile then shows who painted it
      this.#page.stage.canvas.focus(); // the control that had the focus may be hidden now
      dismissed();
    });
    return dialog;
  }

  #openOnProjector(): HTMLElement {
    const section = h("section", { id: "ending", "aria-labelledby": "ending-title" },
      h("div", { class: "head" }, h("h2", { id: "ending-title" }, t("ending.title"))),
      this.#thanks,
      this.#images(),
      this.#results);
    document.querySelector("main")!.after(section); // below the announcements and the address
    return section;
  }

  async #turnPages(): Promise<void> {
    for (await pause(PAGE_MS); this.#root.isConnected; await pause(PAGE_MS)) {
      turnPage(this.#podium);
      turnPage(this.#groups);
    }
  }

  #show(kind: Kind, keep: boolean): Promise<void> {
    this.#kind = kind;
    return this.#preview.show(`placed-${kind}`, async (signal, progress) => {
      const blob = this.#made.get(kind) ?? (await this.#makers.get(kind)!(signal, progress));
      signal.throwIfAborted();
      this.#made.set(kind, blob);
      this.#preview.image.alt = t(`ending.${kind}Alt`, { figures: this.#souvenirText });
      return blob;
    }, keep);
  }

  #openRankings(): void {
    this.#page.loadFeature!("rankings").then((f) => f.openRankings(this.#page), () => this.#page.ui.toast(t("error.unreachable")));
  }
}

/** A player who was painting may still press. That must neither leave the page nor close the dialog from outside. */
function ignoreLatePresses(dialog: HTMLElement, buttons: HTMLElement): void {
  const hideFromBackdrop = (e: Event) => e.stopImmediatePropagation();
  buttons.style.pointerEvents = "none";
  dialog.addEventListener("pointerdown", hideFromBackdrop, true);
  setTimeout(() => {
    buttons.style.pointerEvents = "";
    dialog.removeEventListener("pointerdown", hideFromBackdrop, true);
  }, IGNORE_PRESSES_MS);
}
