// The controls that narrow a list of painters: by the age of the name, by colour, and to any period.

import { colourName, h, Refused, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { MINUTE_MS } from "./schedule.ts";
import { BEGINNING_MS, type Period } from "./scope.ts";
import { duration, field, hint, select } from "./widgets.ts";

const AGES_MS = [2, 10, 30, 120].map((minutes) => minutes * MINUTE_MS);

const colourText = (desk: Desk, colour: number) => colourName(desk.settings.palette[colour]?.name ?? String(colour));

/** The filters by the age of the name and by colour. */
export class Filters {
  readonly element: HTMLElement;
  readonly #desk: Desk;
  /** A positive value selects the names that are younger than so many ms, and a negative one those that are older. */
  readonly #age = select([
    ["", t("desk.anyAge")],
    ...AGES_MS.map((ms) => [ms, t("desk.youngerThan", { time: duration(ms) })] as const),
    ...AGES_MS.map((ms) => [-ms, t("desk.olderThan", { time: duration(ms) })] as const),
  ]);
  readonly #colour = select([]);

  constructor(desk: Desk, change: () => void) {
    this.#desk = desk;
    this.#age.setAttribute("aria-label", t("desk.nameAge"));
    this.#colour.setAttribute("aria-label", t("desk.colour"));
    this.element = h("div", { class: "desk-filters", change }, this.#age, this.#colour);
  }

  /** Selects everybody, and offers the current colours. */
  reset(): void {
    this.#age.value = "";
    const colours = this.#desk.settings.palette.map((_, i) => new Option(colourText(this.#desk, i), String(i)));
    this.#colour.replaceChildren(new Option(t("desk.anyColour"), ""), ...colours);
  }

  /** Returns the parameters for the route "painters". */
  query(): Record<string, string> {
    const [ageMs, colour] = [Number(this.#age.value), this.#colour.value];
    const joinedMs = String(this.#desk.nowMs - Math.abs(ageMs));
    return { ...(ageMs !== 0 && { [ageMs > 0 ? "joined_since" : "joined_until"]: joinedMs }), ...(colour !== "" && { colour }) };
  }
}

/** Asks for a period, exact to the second. Without an end, it lasts until now. */
export function askPeriod(desk: Desk, initial: Period, use: (period: Period) => void): void {
  const input = (ms: number | undefined, required: boolean) => {
    const local = ms && ms !== BEGINNING_MS ? new Date(ms - new Date(ms).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 19) : "";
    return h("input", { type: "datetime-local", step: 1, value: local, required });
  };
  const [from, to] = [input(initial.since_ms, true), input(initial.until_ms, false)];
  const run = () => {
    const since_ms = Math.max(1, new Date(from.value).getTime());
    const endMs = to.value ? new Date(to.value).getTime() + 999 : Infinity; // the whole last second
    if (since_ms > Math.min(endMs, desk.nowMs)) throw new Refused(t("desk.badPeriod"), "");
    use({ since_ms, until_ms: endMs < desk.nowMs ? endMs : undefined });
  };
  desk.openStep({
    title: t("desk.choosePeriod"),
    body: [field(t("desk.from"), from), field(t("desk.to"), to), hint(t("desk.openEnd"))],
    action: { label: t("desk.whoPainted"), run },
  });
}
