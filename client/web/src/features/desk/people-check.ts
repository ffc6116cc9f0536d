// The pictures of the people whom an action would hit. The moderator can leave anybody out.
// Every step that bans several people has this part, and cannot be confirmed before it has been on screen.

import { h, setText, t } from "../../app.js";
import type { PersonPicture, Rect } from "../../protocol/api.gen.ts";
import { agoWords } from "../placements/words.ts";
import type { Desk } from "./desk.ts";
import { personCards, type PersonCard } from "./person-card.ts";
import type { Scope } from "./scope.ts";
import { hint } from "./widgets.ts";

/** A page has this many people. A phone has no memory for the pictures of thousands. */
const PAGE_PEOPLE = 300;
/** More people than this get smaller cards. */
const LARGE_CARDS_MAX = 24;
/** Up to this many cards also say when a person began. */
const DETAILED_CARDS_MAX = 6;

export class PeopleCheck {
  readonly element = h("div", { class: "desk-check-people", hidden: true });
  /** Says why the ban has to wait. It belongs beside the step's buttons. */
  readonly reminder = h("p", { class: "desk-reminder", role: "status" });
  /** Unticks those who painted where the person last unticked did. It belongs beside the step's buttons too. */
  readonly untickNear: HTMLElement;
  /** The people who keep their accounts and their tiles, by the names or IDs that show was given. */
  readonly leftOut = new Set<string>();

  readonly #desk: Desk;
  readonly #reporters: readonly string[];
  readonly #grid = h("div", { class: "desk-people" });
  readonly #count = h("strong", { role: "status" });
  readonly #tickAll: HTMLElement;
  readonly #more: HTMLElement;
  #request = ""; // the latest one, as JSON
  #loading: Promise<void> = Promise.resolve();
  #people: readonly PersonPicture[] = [];
  /** The cards of the page in view, and the index of the next page's first person. The first page follows the last. */
  #cards: PersonCard[] = [];
  #nextStart = 0;
  #lastUnticked: PersonCard | undefined;
  /** The people whose cards have been on screen. */
  readonly #seen = new Set<string>();

  /** reporters are the names of those who have sent the report, if there is one. */
  constructor(desk: Desk, reporters: readonly string[] = []) {
    this.#desk = desk;
    this.#reporters = reporters;
    this.#tickAll = desk.button("", () => this.#toggleAll(), "small");
    this.untickNear = desk.button("", () => this.#untickNeighbours());
    this.untickNear.classList.add("desk-untick-near");
    this.untickNear.hidden = true;
    this.#more = desk.button("", () => this.#turnPage());
    const heading = h("div", { class: "desk-people-count" }, this.#count, this.#tickAll);
    this.element.append(hint(t("desk.person.advice")), heading, this.#grid, this.#more);
  }

  /** Whether a ban has to wait, because the moderator has not scrolled to the last picture yet. */
  get hasUnseen(): boolean {
    return this.#people.some(({ id }) => !this.#seen.has(id) && !this.leftOut.has(id));
  }

  /** Returns the users who are not left out. */
  without(users: readonly string[]): string[] {
    return users.filter((user) => !this.leftOut.has(user));
  }

  /** Loads the pictures of some users, unless it has them already. Without users, it hides. */
  show(users: readonly string[], scope: Scope | undefined): Promise<void> {
    const body = { ...scope, users };
    const request = JSON.stringify(body);
    if (request === this.#request) return this.#loading;
    this.#request = request;
    const ask = () => this.#desk.server.send<PersonPicture[]>("POST", "pictures", body, false);
    const load = async () => {
      const people = users.length > 0 ? await ask() : [];
      if (request === this.#request) this.#fill(people);
    };
    this.#loading = load().catch((err) => {
      if (request === this.#request) this.#request = ""; // so that another try asks again
      throw err;
    });
    return this.#loading;
  }

  /** Notes what the moderator sees, until the signal ends that. Call it once the step is open. */
  watch(signal: AbortSignal): void {
    const check = () => this.#noteSeen();
    const sizes = new ResizeObserver(check);
    sizes.observe(this.#grid);
    sizes.observe(this.element.closest(".desk-scroll")!);
    document.addEventListener("scroll", check, { capture: true, signal });
    signal.addEventListener("abort", () => sizes.disconnect());
  }

  /** Brings the ticks and the texts up to date. */
  update(isBan: boolean): void {
    for (const { id, box } of this.#cards) box.checked = !this.leftOut.has(id);
    const all = this.#people.length;
    const n = this.#people.filter(({ id }) => !this.leftOut.has(id)).length;
    setText(this.#count, t("desk.ticked", { n, all }));
    setText(this.#tickAll, n > 0 ? t("desk.person.untickAll") : t("desk.person.tickAll"));
    this.#tickAll.hidden = all < 2;
    const near = this.#neighbours().length;
    setText(this.untickNear, t("desk.person.untickNear", { n: near }));
    this.untickNear.hidden = near < 2;
    this.element.toggleAttribute("data-ban", isBan);
    setText(this.reminder, isBan && this.hasUnseen ? t("desk.person.scroll") : "");
  }

  #fill(people: readonly PersonPicture[]): void {
    this.#people = people;
    this.#grid.classList.toggle("desk-crowd", people.length > LARGE_CARDS_MAX);
    this.element.hidden = people.length === 0;
    this.#more.hidden = people.length <= PAGE_PEOPLE;
    this.#showPage(0);
  }

  #turnPage(): void {
    this.#showPage(this.#nextStart);
    this.#cards[0]!.box.focus();
    this.#noteSeen(); // a short page may cause no scrolling
  }

  #showPage(start: number): void {
    const end = start + PAGE_PEOPLE;
    this.#cards = personCards(this.#desk, this.#people.slice(start, end), (person) => this.#notes(person));
    this.#lastUnticked = undefined;
    for (const card of this.#cards) {
      const { id, box, element } = card;
      box.checked = !this.leftOut.has(id);
      box.addEventListener("change", () => {
        this.leftOut[box.checked ? "delete" : "add"](id);
        this.#lastUnticked = box.checked ? undefined : card;
      });
      element.append(h("b", {}, t("desk.person.leftOut")));
    }
    this.#grid.replaceChildren(...this.#cards.map((card) => card.element));
    const all = this.#people.length;
    this.#nextStart = end < all ? end : 0;
    const last = Math.min(all, this.#nextStart + PAGE_PEOPLE);
    setText(this.#more, t("desk.person.more", { first: this.#nextStart + 1, last, all }));
  }

  #notes({ user, tiles, since_ms }: PersonPicture): string[] {
    const notes = this.#reporters.includes(user) ? [t("desk.party.reported")] : [];
    if (!since_ms) return notes;
    notes.push(t("desk.person.tiles", { n: tiles.length / 2 }));
    if (this.#people.length > DETAILED_CARDS_MAX) return notes;
    return [...notes, t("desk.party.began", { ago: agoWords(this.#desk.nowMs - since_ms) })];
  }

  /** The ticked people who painted in the same place as the one last unticked. Nobody, if most people painted there. */
  #neighbours(): PersonPicture[] {
    const place = this.#people.find(({ id }) => id === this.#lastUnticked?.id && this.leftOut.has(id))?.rect;
    if (!place) return [];
    const near = this.#people.filter(({ rect }) => rect && hasMiddleIn(rect, place) && hasMiddleIn(place, rect));
    return 2 * near.length > this.#people.length ? [] : near.filter(({ id }) => !this.leftOut.has(id));
  }

  #untickNeighbours(): void {
    for (const { id } of this.#neighbours()) this.leftOut.add(id);
    this.#lastUnticked?.box.focus({ preventScroll: true }); // the button disappears
    this.#announce();
  }

  #toggleAll(): void {
    const isAnyTicked = this.#people.some(({ id }) => !this.leftOut.has(id));
    this.#lastUnticked = undefined;
    for (const { id } of this.#people) this.leftOut[isAnyTicked ? "add" : "delete"](id);
    this.#announce();
  }

  /** A card counts as seen once its name has come up above the step's buttons. */
  #noteSeen(): void {
    if (this.#grid.offsetParent === null || !this.hasUnseen) return;
    const bottom = Math.min(innerHeight, this.element.closest(".desk-scroll")!.getBoundingClientRect().bottom);
    for (const { id, element } of this.#cards) {
      if (this.#seen.has(id)) continue;
      if (element.querySelector("strong")!.getBoundingClientRect().top > bottom) break;
      this.#seen.add(id);
    }
    if (!this.hasUnseen) this.#announce();
  }

  /** The step listens to the changes of its form. */
  #announce(): void {
    this.element.dispatchEvent(new Event("change", { bubbles: true }));
  }
}

/** Whether the middle of a rectangle lies within an area. */
function hasMiddleIn(rect: Rect, area: Rect): boolean {
  const x = rect.x + rect.width / 2 - area.x;
  const y = rect.y + rect.height / 2 - area.y;
  return x >= 0 && x <= area.width && y >= 0 && y <= area.height;
}
