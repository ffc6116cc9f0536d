// The tab "Event": schedule, announcement, protected areas, cooldown, size, colours, title and downloads. Moderators get only the areas.

import { h, Refused, setText, t } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import type { PlannedChange, Rect } from "../../protocol/api.gen.ts";
import { SIDE_MAX } from "../../protocol/grid.ts";
import { coloursSection, swatches } from "../setup/colours.ts";
import { identitySection } from "../setup/identity.ts";
import { missing } from "../setup/palettes.ts";
import { afterClosing } from "./after-closing.ts";
import { pickArea } from "./area-picker.ts";
import type { Desk } from "./desk.ts";
import { downloads } from "./downloads.ts";
import { isGrowth, stateAt, unplanGrowth } from "./growth-plan.ts";
import { growthButtons, openAreaSection } from "./growth.ts";
import { plannedText } from "./log-tab.ts";
import { nextEventSection } from "./next-event.ts";
import { rankingsSection } from "./rankings.ts";
import { MINUTE_MS, nextClosing, nextOpening, planTimes, unplan } from "./schedule.ts";
import { stampSection } from "./stamp.ts";
import { hostButtons } from "./strip.ts";
import { futureMs, timeInput, zoneHint } from "./times.ts";
import {
  duration, durationSelect, field, group, hint, item, list, numberInput, openAreaText, rectText, row, savedTurnsText, section, select, timeText,
  type Child, type Part,
} from "./widgets.ts";

// The server refuses a longer announcement.
const ANNOUNCEMENT_BYTES_MAX = 500;
// The server refuses more saved turns.
export const SAVED_TURNS_MAX = 100;
export const COOLDOWN_SECONDS = [0, 1, 3, 5, 10, 15, 20, 30, 45, 60, 120, 180, 300, 600, 1200, 3600];

export function eventTab(desk: Desk): Part {
  const s = () => desk.settings;
  const areas = section(t("desk.protected"), () => String(s().protected.length || t("desk.none")), () => protectedAreas(desk), () => s().protected);
  if (!desk.isHost) return group(areas);
  return group(
    hostButtons(desk),
    afterClosing(desk),
    section(t("desk.schedule"), () => planned(desk).map(plannedText).join(", ") || t("desk.none"), () => schedule(desk), () => [s().plan]),
    section(t("desk.announcement"), () => s().announcement || t("desk.none"), () => announcement(desk), () => [s().announcement, s().announcement_until_ms]),
    stampSection(desk),
    areas,
    section(t("desk.cooldown"), () => duration(s().cooldown_ms), () => cooldown(desk)),
    section(t("desk.savedTurns"), () => savedTurnsText(s().saved_turns), () => savedTurns(desk)),
    section(t("desk.size"), () => `${s().width} × ${s().height}`, () => size(desk)),
    openAreaSection(desk),
    coloursSection(desk),
    identitySection(desk),
    rankingsSection(desk),
    section(t("desk.downloads"), () => "", () => downloads(desk)),
    nextEventSection(desk),
  );
}

const planned = (desk: Desk) => (desk.settings.plan ?? []).filter((p) => p.patch.frozen !== undefined || isGrowth(p));

export function schedule(desk: Desk): Child[] {
  return [list(planned(desk).map((p) => plannedItem(desk, p))), timesForm(desk), growthButtons(desk)];
}

function plannedItem(desk: Desk, p: PlannedChange): HTMLElement {
  const what = plannedText(p);
  const remove = () => {
    const change = p.patch.frozen === undefined ? unplanGrowth(desk.settings, p) : unplan([p]);
    desk.confirm(t("desk.remove"), t("desk.unplanTitle", { what }), t("desk.unplanEffect", { what }), change);
  };
  const { open_area: area, palette } = p.patch;
  const colours = missing(stateAt(desk.settings, p.at_ms - 1).palette, palette ?? []);
  const lines = [...(area ? [openAreaText(area)] : []), ...(colours.length > 0 ? [swatches(colours)] : [])];
  return item(what, lines, desk.button(t("desk.remove"), remove));
}

/** The form that plans the opening and the closing, in the browser's time zone. It applies the times that the host has changed. */
function timesForm(desk: Desk): HTMLElement {
  const [opens, closes] = [timeInput(nextOpening(desk.settings)?.at_ms), timeInput(nextClosing(desk.settings)?.at_ms)];
  const isChanged = (time: HTMLInputElement) => time.value !== "" && time.value !== time.defaultValue;
  const changedMs = (time: HTMLInputElement) => (isChanged(time) ? futureMs(desk, time) : undefined);
  const effect = (key: string, atMs: number | undefined) => {
    if (atMs === undefined) return "";
    return t(key, { time: timeText(atMs), left: duration(Math.ceil((atMs - desk.nowMs) / MINUTE_MS) * MINUTE_MS) });
  };
  const plan = () => {
    const [opensMs, closesMs] = [changedMs(opens), changedMs(closes)];
    const effects = [effect("desk.openingEffect", opensMs), effect("desk.closingEffect", closesMs)].filter(Boolean);
    if (effects.length === 0) throw new Refused(t("desk.noTime"), "");
    const change = planTimes(desk.settings, opensMs, closesMs);
    if (change === null) throw new Refused(t("desk.order"), "");
    desk.confirm(t("desk.plan"), t("desk.planTitle"), `${effects.join(" ")} ${t("desk.countdown")}`, change);
  };
  const unsaved = hint(); // the times stay after Cancel, and must not look saved
  const input = () => setText(unsaved, isChanged(opens) || isChanged(closes) ? t("desk.unsaved") : "");
  const fields = [field(t("desk.opening"), opens), field(t("desk.closing"), closes)];
  return h("form", { class: "desk-stack", input }, ...fields, zoneHint(), unsaved, desk.submit(t("desk.plan"), plan));
}

function announcement(desk: Desk): Child[] {
  const { announcement: current, announcement_until_ms: untilMs } = desk.settings;
  const banner = h("p", { class: "desk-banner" }, current);
  const text = h("input", { value: current, required: true, pattern: ".*\\S.*", autocomplete: "off" });
  text.addEventListener("input", () => {
    setText(banner, text.value);
    text.setCustomValidity(new Blob([text.value]).size > ANNOUNCEMENT_BYTES_MAX ? t("desk.tooLong") : "");
  });
  const length = select([
    ...(untilMs ? [["same", t("desk.until", { time: timeText(untilMs) })] as const] : []),
    [0, t("desk.untilRemoved")],
    ...[2, 10, 60].map((minutes) => [minutes * MINUTE_MS, duration(minutes * MINUTE_MS)] as const),
  ]);
  const publish = () => {
    const endMs = length.value === "same" ? untilMs! : length.value === "0" ? 0 : desk.nowMs + Number(length.value);
    return desk.save({ patch: { announcement: text.value.trim(), announcement_until_ms: endMs } });
  };
  const remove = current && desk.button(t("desk.remove"), () => desk.save({ patch: { announcement: "" } }));
  const buttons = row(remove, desk.submit(t("desk.publish"), publish));
  return [h("form", { class: "desk-stack" }, field(t("desk.message"), text), banner, field(t("desk.showFor"), length), buttons)];
}

function protectedAreas(desk: Desk): Child[] {
  const areas = desk.settings.protected;
  const add = async (area: Rect) => {
    await desk.server.refresh(); // another host may have added an area while this one was drawn
    await desk.save({ patch: { protected: [...desk.settings.protected.filter((r) => rectText(r) !== rectText(area)), area] } });
  };
  const remove = (area: Rect) => {
    const patch = { protected: areas.filter((r) => r !== area) };
    desk.confirm(t("desk.unprotect"), t("desk.unprotectTitle", { area: rectText(area) }), t("desk.unprotectEffect", { area: rectText(area) }), { patch }, { area });
    desk.overlay.frame(area);
  };
  return [
    hint(t("desk.protectedIntro")),
    list(areas.map((area) => item(rectText(area), [], desk.button(`${t("desk.remove")}…`, () => remove(area))))),
    desk.button(t("desk.choose"), () => pickArea(desk, t("desk.protect"), add), "main"),
  ];
}

function cooldown(desk: Desk): Child[] {
  const length = durationSelect(COOLDOWN_SECONDS, desk.settings.cooldown_ms);
  const save = () => desk.save({ patch: { cooldown_ms: Number(length.value) } });
  return [h("form", { class: "desk-inline" }, field(t("desk.cooldownLabel"), length), desk.submit(t("desk.save"), save))];
}

function savedTurns(desk: Desk): Child[] {
  const count = numberInput(desk.settings.saved_turns || 1, 1, SAVED_TURNS_MAX);
  const save = () => desk.save({ patch: { saved_turns: count.valueAsNumber } });
  return [hint(t("desk.savedTurnsIntro")), h("form", { class: "desk-inline" }, field(t("desk.savedTurnsLabel"), count), desk.submit(t("desk.save"), save))];
}

function size(desk: Desk): Child[] {
  const old = desk.settings;
  const [width, height] = [numberInput(old.width, 1, SIDE_MAX), numberInput(old.height, 1, SIDE_MAX)];
  const preview = () => {
    const patch = { width: width.valueAsNumber, height: height.valueAsNumber };
    checkOpenAreaFits(desk, patch);
    const effect = t("desk.resizeEffect", { from: `${old.width} × ${old.height}`, to: `${patch.width} × ${patch.height}` });
    const shrinks = patch.width < old.width || patch.height < old.height;
    const area = { x: 0, y: 0, ...patch };
    desk.confirm(t("desk.resize"), t("desk.resizeTitle"), `${effect} ${shrinks ? t("desk.shrinks") : ""}`, { patch }, { area }, () => desk.overlay.frame(area));
    desk.overlay.frame({ x: 0, y: 0, width: Math.max(old.width, patch.width), height: Math.max(old.height, patch.height) });
  };
  return [h("form", { class: "desk-inline" }, field(t("desk.width"), width), field(t("desk.height"), height), desk.submit(t("desk.preview"), preview))];
}

/** Throws if a board of this size could not hold the open area, now or as planned. */
export function checkOpenAreaFits({ settings }: Desk, { width, height }: Size): void {
  const later = (settings.plan ?? []).filter((p) => !p.patch.width && !p.patch.height).map((p) => p.patch.open_area);
  const area = [settings.open_area, ...later].find((r) => r && (r.x + r.width > width || r.y + r.height > height));
  if (area) throw new Refused(t("desk.areaOutside", { area: rectText(area) }), "");
}
