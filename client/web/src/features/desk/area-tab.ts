// The tab "Area": who painted in a rectangle, and what to do about them.

import { h, t, userWords } from "../../app.js";
import type { Painter, Painters, Rect } from "../../protocol/api.gen.ts";
import type { Point } from "../../protocol/grid.ts";
import { pickArea } from "./area-picker.ts";
import { banText, confirmBan } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { askPeriod, Filters } from "./filters.ts";
import { fetchFinished, finalPicture } from "./finished-event.ts";
import { groupList } from "./network-groups.ts";
import { nextOffset, PAGE_ROWS, pages, Search, type Page } from "./lists.ts";
import type { Marks, Picture } from "./overlay.ts";
import { nameButton } from "./person.ts";
import { confirmRollback, confirmRollbackAll, JOB_USERS_MAX, REMOVAL_USERS_MAX } from "./rollback.ts";
import { periodSelect, periodText, sinceOf, wholeBoard, withHiddenTiles, type Period, type Scope } from "./scope.ts";
import { messageOf } from "./server.ts";
import { closeButton, field, hint, keyed, rectText, row, stack, tickItem, timeText, warning, type Child, type Part } from "./widgets.ts";

/** Asks how far back to go, then previews the rollback of one user on the whole board. */
export function confirmUserRollback(desk: Desk, user: string): void {
  const period = periodSelect();
  desk.openStep({
    title: t("desk.rollbackTitle", { users: userWords(user) }),
    body: [hint(t("desk.wholeBoard")), field(t("desk.period"), period)],
    action: { label: t("desk.preview"), run: () => confirmRollback(desk, [{ user }], { rect: undefined, since_ms: sinceOf(desk.nowMs, period) }) },
  });
}

type AreaScope = Scope & { readonly rect: Rect };

/** The list reloads by itself after this long, or after ten times as long as its last request took. */
const RELOAD_MS = 4000;

const keyOf = (p: Painter) => p.id ?? p.user;

export class AreaTab implements Part {
  readonly element = stack();
  area: Rect | undefined;
  readonly #desk: Desk;
  readonly #period = periodSelect();
  readonly #pastOption = h("option", { value: "past" }, t("desk.pastPeriod"));
  #past: Period | undefined; // a period that was typed, or marked in the history view
  #backdrop: Picture | undefined; // the final picture of the finished event in which #past ends
  #listedPeriod = ""; // the value of #period for the list
  readonly #filters: Filters;
  #narrowing: Record<string, string> = {}; // of the list
  #shown = ""; // the answer for the list's first page
  #reloadAt = Infinity; // by performance.now
  #scope!: AreaScope; // of the list; an action uses the same times
  readonly #ticked = new Map<string, Painter>(); // survives searches and reloads, so that a ban can be followed by a rollback
  readonly #search: Search;
  readonly #actions: Part;
  readonly #parts: Part[];

  constructor(desk: Desk) {
    this.#desk = desk;
    this.#period.setAttribute("aria-label", t("desk.period"));
    this.#period.append(new Option(`${t("desk.otherPeriod")}…`, "other"));
    this.#period.addEventListener("change", () => {
      if (this.#period.value !== "other") return this.#choose(this.area);
      this.#period.value = this.#listedPeriod; // until the step is confirmed
      askPeriod(desk, this.#scope, (period) => this.showArea(this.area!, period));
    });
    this.#filters = new Filters(desk, () => {
      this.#ticked.clear(); // or an action would include people whom the list no longer shows
      desk.changed();
    });
    this.#search = new Search(t("desk.findPainter"), (text) => this.#painters(text));
    this.#actions = keyed(h("div", { class: "desk-sticky" }), () => [this.area, this.#narrowing, [...this.#ticked.keys()]], () => this.#buttons());
    this.#parts = [
      keyed(stack(), () => [this.area], () => this.#heading()),
      keyed(h("p", { class: "desk-hint" }), () => [this.#past], () => [this.#past ? periodText(this.#past) : ""]),
      keyed(stack(), () => [this.area, desk.revision], () => this.#results()),
      this.#actions,
    ];
    this.element.append(...this.#parts.map((part) => part.element));
  }

  /** What the board shows while the tab is open. */
  get marks(): Marks {
    return { area: this.area, picture: this.#backdrop };
  }

  update(): void {
    for (const part of this.#parts) part.update();
    this.#reloadIfIdle();
  }

  /** Shows new painters, unless the moderator is working with the list. Rows must not move under a finger. */
  #reloadIfIdle(): void {
    const { input, results } = this.#search;
    const old = results.firstChild;
    const isIdle = () => this.#ticked.size === 0 && this.element.parentElement?.scrollTop === 0 &&
      !results.contains(document.activeElement) && !results.querySelector("[aria-disabled]") && results.firstChild === old;
    if (!this.area || this.#scope.until_ms || performance.now() < this.#reloadAt || !isIdle()) return;
    const before = this.#shown;
    const fresh = this.#painters(input.value.trim(), () => {
      if (this.#shown !== before && isIdle()) results.replaceChildren(fresh);
      else if (results.firstChild === old) this.#shown = before;
    });
  }

  /** Lists everybody who has ever painted a tile. */
  showTile({ x, y }: Point): void {
    this.#period.value = String(Infinity);
    this.#choose({ x, y, width: 1, height: 1 });
  }

  /** Lists who painted in an area during a period, or else lately. */
  showArea(area: Rect, period?: Period): void {
    this.#past = period;
    this.#dropBackdrop();
    if (period) this.#period.append(this.#pastOption);
    this.#period.value = period ? this.#pastOption.value : periodSelect().value;
    this.#choose(area);
  }

  #choose(area: Rect | undefined): void {
    if (!area || !this.#pastOption.selected) {
      this.#past = undefined;
      this.#dropBackdrop();
      if (this.#pastOption.selected) this.#period.value = periodSelect().value;
      this.#pastOption.remove();
      this.#pastOption.selected = false;
    }
    if (area !== this.area) this.#filters.reset();
    this.area = area;
    this.#ticked.clear();
    this.#search.input.value = "";
    this.#desk.changed();
    if (area) requestAnimationFrame(() => this.#desk.overlay.frame(area)); // by then a phone's sheet has its full height again
  }

  /** Covers the live board with the picture of the finished event that the list is about, if it is about one. */
  async #loadBackdrop(): Promise<void> {
    const [desk, scope] = [this.#desk, this.#scope];
    const untilMs = scope.until_ms;
    if (!untilMs || desk.page.history.isOpen) return; // the history shows the past itself
    const event = (await fetchFinished(desk)).find(({ end_ms }) => untilMs < end_ms);
    const picture = event && (await finalPicture(desk, event));
    if (!picture || scope !== this.#scope || !this.area) return;
    if (!this.#backdrop) {
      const { x, y, width, height } = picture.rect;
      desk.page.stage.camera.setBoard(width, height, x, y); // the live board may be smaller
      desk.overlay.frame(this.area);
    }
    this.#backdrop = picture;
    desk.onChange();
  }

  #dropBackdrop(): void {
    const { stage } = this.#desk.page;
    if (this.#backdrop) stage.setSettings(stage.renderer.settings!); // the camera keeps to the live board again
    this.#backdrop = undefined;
  }

  #heading(): Child[] {
    const desk = this.#desk;
    const pick = () => pickArea(desk, t("desk.whoPainted"), (area) => this.#choose(area), this.area, this.#backdrop);
    if (this.area) {
      const clear = closeButton(t("desk.deselect"), () => this.#choose(undefined));
      return [h("div", { class: "desk-area" }, desk.button(rectText(this.area), pick), this.#period, clear)];
    }
    const buttons = row(desk.button(t("desk.choose"), pick, "main"), desk.button(t("desk.wholeBoard"), () => this.#choose(wholeBoard(desk))));
    return [h("h2", {}, t("desk.whoPainted")), hint(t("desk.areaIntro")), buttons];
  }

  #results(): Child[] {
    if (!this.area) return [];
    this.#scope = { rect: withHiddenTiles(this.#desk, this.area), ...(this.#past ?? { since_ms: sinceOf(this.#desk.nowMs, this.#period) }) };
    [this.#listedPeriod, this.#narrowing] = [this.#period.value, this.#filters.query()];
    this.#loadBackdrop().catch((err: unknown) => this.#desk.showNotice("bad", messageOf(err)));
    return [this.#filters.element, ...this.#search.run()];
  }

  /** The list of painters whose names contain a text. Its first page begins with the groups. onLoad is called when that has arrived. */
  #painters(q: string, onLoad = () => {}): HTMLElement {
    const [desk, scope, narrowing] = [this.#desk, this.#scope, this.#narrowing];
    const narrowed = q !== "" || Object.keys(narrowing).length > 0;
    const askedAt = performance.now();
    this.#reloadAt = askedAt + 10 * RELOAD_MS; // in case the request fails
    const path = (query: Record<string, string | number>) => {
      const { x, y, width, height } = scope.rect;
      const all = Object.entries({ rect: [x, y, width, height].join(), since: scope.since_ms, until: scope.until_ms, q, ...narrowing, ...query });
      return `painters?${new URLSearchParams(all.filter(([, value]) => value).map(([name, value]) => [name, String(value)]))}`;
    };
    const fetchAll = async (network = "") => (await desk.server.get<Painters>(path({ network, limit: REMOVAL_USERS_MAX }))).people;
    const tickAll = async () => {
      for (const p of await fetchAll()) this.#ticked.set(keyOf(p), p);
      desk.changed();
    };
    return pages<Painters>(desk, (offset) => path({ offset, limit: PAGE_ROWS }), (answer, offset): Page => {
      const { people, more, groups = [], total = 0, painters = 0, examined = painters } = answer;
      if (!offset) {
        this.#shown = JSON.stringify(answer);
        this.#reloadAt = performance.now() + Math.max(RELOAD_MS, 10 * (performance.now() - askedAt));
        onLoad();
      }
      const above = [
        ...groupList(desk, groups.map((group) => ({ group, scope, painters, fetchMembers: () => fetchAll(group.network) }))),
        examined < painters && (narrowed || groups.length > 0) ? hint(t("desk.examined", { n: examined, all: painters })) : "",
        total > 1 && (narrowed || this.#past) ? desk.button(t("desk.tickAll", { n: Math.min(total, REMOVAL_USERS_MAX) }), tickAll) : "",
      ];
      const none = narrowed || offset ? t("desk.noMatch") : t("desk.nobody");
      return { above: offset ? [] : above, rows: people.map((p) => this.#painterItem(p)), next: nextOffset(offset, more), none };
    });
  }

  #painterItem(p: Painter): HTMLElement {
    const desk = this.#desk;
    const tick = (on: boolean) => {
      if (on) this.#ticked.set(keyOf(p), p);
      else this.#ticked.delete(keyOf(p));
      this.#actions.update();
    };
    const times = [...new Set([p.first_ms, p.last_ms].map(timeText))].join("–");
    const lines = [
      hint(`${p.role ? `${t(`desk.role.${p.role}`)} · ` : ""}${t("desk.visible", { tiles: p.tiles, all: p.placements })} · ${times}`),
      p.banned_until_ms > desk.nowMs ? h("span", { class: "desk-banned" }, banText(p.banned_until_ms)) : "",
    ];
    return tickItem(userWords(p.user), lines, this.#ticked.has(keyOf(p)), tick, desk.button(t("desk.show"), () => desk.page.placing.onWhose(p.user)));
  }

  /** The buttons for those who are ticked. */
  #buttons(): Child[] {
    if (!this.area) return [];
    const desk = this.#desk;
    const ticked = [...this.#ticked.values()];
    if (ticked.length === 0) {
      if (Object.keys(this.#narrowing).length > 0) return []; // "everybody" would include those whom the filters hide
      return [row(desk.button(`${t("desk.rollbackAll")}…`, () => confirmRollbackAll(desk, this.#scope, this.#backdrop)))];
    }
    const untick = () => {
      this.#ticked.clear();
      desk.changed();
    };
    const clear = closeButton(t("desk.untick"), untick);
    if (ticked.length > REMOVAL_USERS_MAX) return [row(warning(t("desk.tooMany", { n: REMOVAL_USERS_MAX })), clear)];
    const onDone = () => this.#ticked.clear();
    const rollback = (ban = false) => confirmRollback(desk, ticked, this.#scope, { ban, backdrop: this.#backdrop, onDone });
    // Bans without a rollback take a request and an entry of the log each.
    const banOnly = () => confirmBan(desk, ticked.map((p) => p.user), { scope: this.#scope });
    const ban = () => (ticked.length > JOB_USERS_MAX ? rollback(true) : banOnly());
    return [row(
      ticked.length === 1 ? nameButton(desk, ticked[0]!.user) : "",
      desk.button(`${t("desk.ban")}…`, ban),
      desk.button(`${t("desk.rollback")} (${ticked.length})…`, () => rollback(), "main"),
      clear,
    )];
  }
}
