// The tab "Area": who painted in a rectangle, and what to do about them.

import { h, t, userWords } from "../../app.js";
import type { Painter, Rect } from "../../protocol/api.gen.ts";
import type { Point } from "../../protocol/grid.ts";
import { pickArea } from "./area-picker.ts";
import { banText, confirmBan } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { nameButton } from "./person.ts";
import { BEGINNING_MS, confirmRollback } from "./rollback.ts";
import { MINUTE_MS } from "./schedule.ts";
import { duration, field, hint, keyed, list, rectText, row, select, stack, timeText, type Child, type Part } from "./widgets.ts";

/** The server refuses a job with more users. */
const USERS_MAX = 50;

function periodSelect(): HTMLSelectElement {
  const periods = [10, 30, 120].map((minutes) => [minutes * MINUTE_MS, t("desk.last", { time: duration(minutes * MINUTE_MS) })] as const);
  return select([...periods, [Infinity, t("desk.allTime")]], 30 * MINUTE_MS);
}

const sinceOf = (desk: Desk, period: HTMLSelectElement) => Math.max(BEGINNING_MS, desk.nowMs - Number(period.value));

/** Asks how far back to go, then previews the rollback of one user on the whole board. */
export function confirmUserRollback(desk: Desk, user: string): void {
  const period = periodSelect();
  desk.openStep({
    title: t("desk.rollbackTitle", { users: userWords(user) }),
    body: [hint(t("desk.wholeBoard")), field(t("desk.period"), period)],
    action: { label: t("desk.preview"), run: () => confirmRollback(desk, { users: [user], rect: undefined, since_ms: sinceOf(desk, period) }) },
  });
}

export class AreaTab implements Part {
  readonly element = stack();
  area: Rect | undefined;
  readonly #desk: Desk;
  readonly #period = periodSelect();
  readonly #ticked = new Set<string>(); // survives reloads of the list, so that a ban can be followed by a rollback
  readonly #parts: Part[];

  constructor(desk: Desk) {
    this.#desk = desk;
    this.#period.setAttribute("aria-label", t("desk.period"));
    this.#period.addEventListener("change", () => desk.changed());
    this.#parts = [keyed(stack(), () => [this.area], () => this.#heading()), keyed(stack(), () => [this.area, desk.revision], () => this.#results())];
    this.element.append(...this.#parts.map((part) => part.element));
  }

  update(): void {
    for (const part of this.#parts) part.update();
  }

  /** Lists everybody who has ever painted a tile. */
  showTile({ x, y }: Point): void {
    this.#period.value = String(Infinity);
    this.#choose({ x, y, width: 1, height: 1 });
  }

  #choose(area: Rect | undefined): void {
    this.area = area;
    this.#ticked.clear();
    this.#desk.changed();
    if (area) requestAnimationFrame(() => this.#desk.overlay.frame(area)); // by then a phone's sheet has its full height again
  }

  #heading(): Child[] {
    const desk = this.#desk;
    const pick = () => pickArea(desk, t("desk.whoPainted"), (area) => this.#choose(area), this.area);
    if (this.area) {
      const clear = h("button", { type: "button", class: "close", "aria-label": t("desk.deselect"), click: () => this.#choose(undefined) }, "×");
      return [h("div", { class: "desk-area" }, desk.button(rectText(this.area), pick), this.#period, clear)];
    }
    const whole = () => this.#choose({ x: 0, y: 0, width: desk.settings.width, height: desk.settings.height });
    const buttons = row(desk.button(t("desk.choose"), pick, "main"), desk.button(t("desk.wholeBoard"), whole));
    return [h("h2", {}, t("desk.whoPainted")), hint(t("desk.areaIntro")), buttons];
  }

  #results(): Child[] {
    const rect = this.area;
    if (!rect) return [];
    const sinceMs = sinceOf(this.#desk, this.#period); // the rollback uses the same time as the list
    const path = `painters?rect=${[rect.x, rect.y, rect.width, rect.height].join()}&since=${sinceMs}`;
    return [this.#desk.load<{ people: Painter[]; more: boolean }>(path, ({ people, more }) => {
      if (people.length === 0) return [hint(t("desk.nobody"))];
      return [more ? hint(t("desk.morePainters", { n: people.length })) : "", ...painterList(this.#desk, people, this.#ticked, rect, sinceMs)];
    })];
  }
}

/** The painters with their tick boxes, and the buttons for those who are ticked. */
function painterList(desk: Desk, people: readonly Painter[], remembered: Set<string>, rect: Rect, sinceMs: number): Child[] {
  const change = () => actions.update();
  const boxes = people.map((p) => h("input", { type: "checkbox", value: p.user, checked: p.tiles > 0 && remembered.has(p.user), change }));
  const ticked = () => boxes.filter((box) => box.checked).map((box) => box.value);
  const everywhere = h("input", { type: "checkbox" });
  const actions: Part = keyed(h("div", { class: "desk-sticky" }), ticked, () => {
    const users = ticked();
    remembered.clear();
    for (const user of users) remembered.add(user);
    if (users.length > USERS_MAX) return [h("p", { class: "desk-warning", role: "alert" }, t("desk.tooMany", { n: USERS_MAX }))];
    if (users.length === 0) return [row(desk.button(`${t("desk.rollbackAll")}…`, () => confirmRollback(desk, { users, rect, since_ms: sinceMs })))];
    const rollback = () => confirmRollback(desk, { users, rect: everywhere.checked ? undefined : rect, since_ms: sinceMs });
    return [
      h("label", { class: "desk-check" }, everywhere, t("desk.everywhere")),
      row(
        users.length === 1 ? nameButton(desk, users[0]!) : "",
        desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, users)),
        desk.button(`${t("desk.rollback")} (${users.length})…`, rollback, "main"),
      ),
    ];
  });
  actions.update();
  const items = people.map((p, i) => {
    const times = [...new Set([p.first_ms, p.last_ms].map(timeText))].join("–");
    const text = h("span", { class: "desk-text" },
      h("strong", {}, userWords(p.user)),
      h("span", { class: "desk-hint" }, `${t("desk.visible", { tiles: p.tiles, all: p.placements })} · ${times}`),
      p.banned_until_ms > desk.nowMs ? h("span", { class: "desk-banned" }, banText(p.banned_until_ms)) : "",
    );
    return h("li", {}, h("label", { class: "desk-check" }, boxes[i]!, text), desk.button(t("desk.show"), () => desk.page.placing.onWhose(p.user)));
  });
  return [list(items), actions.element];
}
