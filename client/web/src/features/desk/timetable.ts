// The section "Schedule": what will happen by itself, and the times at which the board opens and closes.

import { Refused, setText, t } from "../../app.js";
import type { PlannedChange } from "../../protocol/api.gen.ts";
import { swatches } from "../setup/colours.ts";
import { missing } from "../setup/palettes.ts";
import type { Desk } from "./desk.ts";
import { Draft } from "./draft.ts";
import { isGrowth, stateAt, unplanGrowth } from "./growth-plan.ts";
import { MINUTE_MS, nextClosing, nextOpening, planTimes, staysClosed, unplan } from "./schedule.ts";
import { futureMs, timeInput, zoneHint } from "./times.ts";
import { duration, field, hint, item, list, openAreaText, sectionOf, sizeText, timeText, warning, type Part } from "./widgets.ts";

export function scheduleSection(desk: Desk): Part {
  const value = () => planned(desk).map(plannedText).join(", ") || t("desk.none");
  const key = () => [desk.settings.plan];
  return sectionOf(t("desk.schedule"), value, [
    { build: () => [plannedList(desk)], key },
    { build: () => [timesForm(desk)], key },
  ]);
}

/** The planned changes that the desk can describe. */
function planned({ settings }: Desk): PlannedChange[] {
  return (settings.plan ?? []).filter((p) => p.patch.frozen !== undefined || p.patch.palette || isGrowth(p));
}

export function plannedText({ patch, at_ms }: PlannedChange): string {
  const growth = patch.width || patch.height ? t("desk.newSize") : patch.open_area && t("desk.growth");
  const additions = [growth, patch.palette && t("desk.newColours")].filter(Boolean).join(", ");
  const what = patch.frozen === undefined ? additions : patch.frozen ? t("desk.closing") : t("desk.opening");
  return `${what} ${timeText(at_ms)}`.trim();
}

/** Says how to open the board, if no plan opens it. */
export const closedWarning = ({ settings }: Desk) => warning(staysClosed(settings) ? t("desk.staysClosed") : "");

export const plannedList = (desk: Desk, entries = planned(desk)) => list(entries.map((p) => plannedItem(desk, p)));

function plannedItem(desk: Desk, p: PlannedChange): HTMLElement {
  const what = plannedText(p);
  const remove = () => {
    const change = p.patch.frozen === undefined ? unplanGrowth(desk.settings, p) : unplan([p]);
    desk.confirm(t("desk.remove"), t("desk.unplanTitle", { what }), t("desk.unplanEffect", { what }), change);
  };
  const { open_area: area, palette, width, height } = p.patch;
  const colours = missing(stateAt(desk.settings, p.at_ms - 1).palette, palette ?? []);
  const lines = [
    width || height ? sizeText(stateAt(desk.settings, p.at_ms)) : "",
    area ? openAreaText(area) : "",
    colours.length > 0 ? swatches(colours) : "",
  ];
  return item(what, lines, desk.button(t("desk.remove"), remove));
}

/** The form that plans the opening and the closing. It applies changed times, and cancels emptied ones. */
export function timesForm(desk: Desk): HTMLElement {
  const draft = new Draft(desk);
  const [opens, closes] = [timeInput(nextOpening(desk.settings)?.at_ms), timeInput(nextClosing(desk.settings)?.at_ms)];
  const isChanged = (time: HTMLInputElement) => time.value !== time.defaultValue;
  const changedMs = (time: HTMLInputElement) => (isChanged(time) && time.value ? futureMs(desk, time) : undefined);
  const emptied = (time: HTMLInputElement, entry?: PlannedChange) =>
    (entry && isChanged(time) && time.value === "" ? [entry] : []);
  const effect = (key: string, atMs: number | undefined) => {
    if (atMs === undefined) return "";
    return t(key, { time: timeText(atMs), left: duration(Math.ceil((atMs - desk.nowMs) / MINUTE_MS) * MINUTE_MS) });
  };
  const plan = () => {
    const [opensMs, closesMs] = [changedMs(opens), changedMs(closes)];
    const effects = [effect("desk.openingEffect", opensMs), effect("desk.closingEffect", closesMs)].filter(Boolean);
    const remainsClosed = opensMs === undefined && staysClosed(desk.settings);
    if (effects.length > 0) effects.push(t(remainsClosed ? "desk.staysClosed" : "desk.countdown"));
    const cancelled = [...emptied(opens, nextOpening(desk.settings)), ...emptied(closes, nextClosing(desk.settings))];
    effects.push(...cancelled.map((p) => t("desk.unplanEffect", { what: plannedText(p) })));
    if (effects.length === 0) throw new Refused(t("desk.noTime"), "");
    const change = planTimes(desk.settings, opensMs, closesMs, cancelled);
    if (change === null) throw new Refused(t("desk.order"), "");
    desk.confirm(t("desk.plan"), t("desk.planTitle"), effects.join(" "), change, {}, () => draft.end());
  };
  const unsaved = hint(); // the times stay after Cancel, and must not look saved
  const input = () => setText(unsaved, isChanged(opens) || isChanged(closes) ? t("desk.unsaved") : "");
  const fields = [field(t("desk.opening"), opens), field(t("desk.closing"), closes)];
  const form = draft.form(...fields, zoneHint(), unsaved, desk.submit(t("desk.plan"), plan));
  form.addEventListener("input", input);
  return form;
}
