// After a removal, the desk says if somebody still paints like the removed people.

import { h, t } from "../../app.js";
import type { Painter, Raid } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { findParties, showParties } from "./parties.ts";
import { closeButton, names } from "./widgets.ts";

/** The desk asks about a removal for this long. What it has found by then stays in the notice. */
const WATCH_MS = 5 * 60_000;
/** It asks at most this often. */
const ASK_EVERY_MS = 3000;
/** It asks about this many removals. A further one replaces the oldest. */
const WATCHES_MAX = 3;

interface Watch {
  readonly removal: string;
  readonly untilMs: number; // by performance.now
  /** Those who still paint like its users. */
  people: readonly Painter[];
  /** The people whose notice the moderator has closed. Only somebody else brings it back. */
  readonly dismissed: Set<string>;
}

const peopleOf = (raid: Raid) => raid.crowds[0]?.people ?? [];
const keyOf = (p: Painter) => p.id ?? p.user;

export class Stragglers {
  /** A second notice. It stays until the moderator has answered it. */
  readonly element = h("div", { id: "desk-stragglers", class: "desk-notice", "data-tone": "warn", role: "alert" });
  readonly #desk: Desk;
  #watches: Watch[] = []; // the newest first
  #askedAt = -Infinity;
  #isAsking = false;
  #shown = "";

  constructor(desk: Desk) {
    this.#desk = desk;
    desk.onRemoved = (removal) => this.#watch(removal);
    desk.onRemovalUndone = (removal) => this.#forget(removal);
  }

  /** Begins to ask about a removal that has just finished. */
  #watch(removal: string): void {
    const now = performance.now();
    const running = this.#watches.filter((watch) => watch.untilMs > now && watch.removal !== removal);
    const added: Watch = { removal, untilMs: now + WATCH_MS, people: [], dismissed: new Set() };
    this.#watches = [added, ...running].slice(0, WATCHES_MAX);
    for (const watch of running) watch.people = []; // this removal may have taken them
    this.#askedAt = -Infinity;
    this.update();
  }

  #forget(removal: string): void {
    this.#watches = this.#watches.filter((watch) => watch.removal !== removal);
    this.#show();
  }

  /** The open desk calls this after every summary. */
  update(): void {
    if (!this.#isAsking && performance.now() - this.#askedAt >= ASK_EVERY_MS) void this.#ask();
    this.#show();
  }

  async #ask(): Promise<void> {
    this.#isAsking = true;
    this.#askedAt = performance.now();
    for (const watch of this.#watches.filter(({ untilMs }) => untilMs > this.#askedAt)) {
      // Nobody has asked for this, so a failure is not worth a message.
      const raid = this.#desk.server.get<Raid>(`raid?removal=${watch.removal}`);
      watch.people = await raid.then(peopleOf, () => watch.people);
    }
    this.#isAsking = false;
    this.#show();
  }

  #show(): void {
    const watch = this.#watches.find(({ people, dismissed }) => people.some((p) => !dismissed.has(keyOf(p))));
    const text = watch && t("desk.stillPainting", { users: names(watch.people.map((p) => p.user)) });
    const shown = JSON.stringify([watch?.removal, text]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    if (!watch || !text) return this.element.replaceChildren();
    const dismiss = () => {
      for (const p of watch.people) watch.dismissed.add(keyOf(p));
      this.#show();
    };
    const look = this.#desk.button(`${t("desk.look")}…`, () => this.#look(watch));
    this.element.replaceChildren(h("p", {}, text), look, closeButton(t("desk.dismiss"), dismiss));
  }

  async #look(watch: Watch): Promise<void> {
    const desk = this.#desk;
    const found = await findParties(desk, { removal: watch.removal });
    if (found.parties.length > 0) return showParties(desk, found);
    watch.people = [];
    this.#show();
    desk.showNotice("good", t("desk.nobodyLeft"));
  }
}
