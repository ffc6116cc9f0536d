// The staff's tools in the history bar: a switch that shows what was rolled back, and the steps that mark a part of the past.

import { h, setText, t } from "../../app.js";
import type { HistoryControls } from "../../page/features.ts";
import type { Rect } from "../../protocol/api.gen.ts";
import { pickArea } from "./area-picker.ts";
import type { Desk } from "./desk.ts";
import { BEGINNING_MS, DEFAULT_PERIOD_MS, periodText, type Period } from "./scope.ts";
import { check, hint, row } from "./widgets.ts";

/** Returns the row for the history bar. open opens the desk, and use gets what the moderator has marked. */
export function pastTools(desk: Desk, history: HistoryControls, open: () => void, use: (area: Rect, period: Period) => void): HTMLElement {
  const complete = h("input", { type: "checkbox", change: () => history.setComplete(complete.checked) });
  const mark = () => {
    open();
    pickArea(desk, t("desk.next"), (area) => pickPeriod(desk, history, area, (period) => use(area, period)));
  };
  return h("div", { class: "desk-past" }, check(complete, t("desk.showHidden")), desk.button(`${t("desk.removePast")}…`, mark));
}

/** Lets the moderator set both ends of a period with the history's slider. It starts as the time that leads up to the board on screen. */
function pickPeriod(desk: Desk, history: HistoryControls, area: Rect, use: (period: Period) => void): void {
  const sliderMs = () => Math.max(BEGINNING_MS, Math.min(history.atMs ?? Infinity, desk.nowMs));
  const leadingUpTo = (ms: number) => Math.max(BEGINNING_MS, ms - DEFAULT_PERIOD_MS);
  const text = h("strong", { role: "status" });
  let period: Period & { readonly until_ms: number };
  const set = (since_ms: number, until_ms: number) => {
    period = { since_ms, until_ms };
    setText(text, periodText(period));
  };
  // An end that passes the other one moves that too.
  const start = () => set(sliderMs(), sliderMs() < period.until_ms ? period.until_ms : desk.nowMs);
  const end = () => set(period.since_ms < sliderMs() ? period.since_ms : leadingUpTo(sliderMs()), sliderMs());
  set(leadingUpTo(sliderMs()), sliderMs());
  desk.openStep({
    title: t("desk.choosePeriod"),
    body: [h("div", {}, text, hint(t("desk.periodHint"))), row(desk.button(t("desk.startHere"), start), desk.button(t("desk.endHere"), end))],
    marks: { area },
    low: true,
    action: { label: t("desk.whoPainted"), run: () => use(period) },
  });
}
