// Loads the rankings when the player asks for them, the news when the board has grown, and the ending before it closes.

import { hasEnded, type Settings } from "../protocol/settings.ts";
import { element } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadFeature, openWhenLoaded, type EndingHandle, type PageParts } from "./features.ts";
import { noticeGrowth } from "./growth.ts";

/** All open pages see the board close at the same moment. They spread out, so that this many load the ending in a millisecond. */
const PAGES_PER_MS = 10;
/** The wait after the ending has failed to load. */
const RETRY_MS = 15_000;
/** This page loads the ending and its countdown this long before a planned end. */
const LEAD_MS = 30_000 + Math.random() * 60_000;
/** It checks this often, because a long timer would be late after a phone has slept. */
const CHECK_MS = 5000;

export class Results {
  readonly #page: PageParts;
  readonly #button = element("rankings-open", HTMLButtonElement);
  #settings: Settings | null = null;
  #ended = false;
  #ending: EndingHandle | null = null;
  #timer = 0;
  #endTimer = 0;

  constructor(page: PageParts) {
    this.#page = page;
    const reportFailure = () => page.ui.toast(t("error.unreachable"));
    this.#button.addEventListener("click", () => {
      openWhenLoaded(loadFeature("rankings"), (f) => f.openRankings(page)).catch(reportFailure);
    });
    element("groups-open", HTMLElement).addEventListener("click", () => {
      const code = Promise.all([loadFeature("directory"), page.loadTemplates()]);
      openWhenLoaded(code, ([f, templates]) => templates && f.openDirectory(page)).catch(reportFailure);
    });
  }

  /** Takes the node's settings. Those of a saved board do not tell a pause from an ending. */
  setSettings(s: Settings): void {
    const waitMs = (Math.random() * this.#page.session.people) / PAGES_PER_MS;
    noticeGrowth(this.#page, this.#settings, s, waitMs);
    clearTimeout(this.#endTimer);
    if (s.endsMs > 0) this.#awaitEnd(s.endsMs, waitMs);
    this.#settings = s;
    this.#button.hidden = s.rankingsOff;
    if (hasEnded(s) === this.#ended) return this.#ending?.refresh();
    this.#ended = !this.#ended;
    this.#ending?.remove();
    this.#ending = null;
    clearTimeout(this.#timer);
    if (this.#ended) this.#loadEnding(0);
  }

  #awaitEnd(endsMs: number, afterMs: number): void {
    this.#endTimer = window.setTimeout(() => {
      this.#awaitEnd(endsMs, CHECK_MS);
      if (endsMs - (this.#page.session.cooldown.serverMs ?? 0) > LEAD_MS) return;
      loadFeature("ending").then((f) => f.countDown(this.#page), () => {});
    }, afterMs);
  }

  #loadEnding(afterMs: number): void {
    const { people } = this.#page.session;
    this.#timer = window.setTimeout(() => loadFeature("ending").then(
      ({ Ending }) => this.#ended && (this.#ending ??= new Ending(this.#page, people)),
      () => this.#ended && this.#loadEnding(RETRY_MS),
    ), afterMs + (Math.random() * people) / PAGES_PER_MS);
  }
}
