// The section "Size and growth", and the steps that plan growth and new colours.

import { colourName, h, Refused, t } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import type { PaletteEntry, Rect } from "../../protocol/api.gen.ts";
import { SIDE_MAX } from "../../protocol/grid.ts";
import { paletteChoice, swatches, withinLimit } from "../setup/colours.ts";
import { extended, missing, PRESETS } from "../setup/palettes.ts";
import { pickArea } from "./area-picker.ts";
import type { Desk } from "./desk.ts";
import { Draft } from "./draft.ts";
import { ALL, changeNow, grown, isGrowth, planArea, planColours, planSize, stateAt } from "./growth-plan.ts";
import { wholeBoard } from "./scope.ts";
import { plannedList } from "./timetable.ts";
import { futureMs, timeInput, zoneHint } from "./times.ts";
import {
  check, field, hint, numberInput, openAreaText, rectText, row, sectionOf, sizeText, timeText, type Child, type Part,
} from "./widgets.ts";

/** The step that plans a larger size proposes sides that are this many times as long. */
const PROPOSED_GROWTH = 1.5;

export function sizeSection(desk: Desk): Part {
  const size = () => sizeText(desk.settings);
  const growth = () => [
    ...openArea(desk),
    plannedList(desk, (desk.settings.plan ?? []).filter(isGrowth)),
    growthButton(desk),
  ];
  return sectionOf(t("desk.sizeAndGrowth"), size, [
    { build: () => [sizeForm(desk)], key: size },
    { build: growth, key: () => [size(), desk.settings.open_area, desk.settings.plan] },
  ]);
}

function sizeForm(desk: Desk): HTMLElement {
  const draft = new Draft(desk);
  const [width, height] = [numberInput(draft.seen.width, 1, SIDE_MAX), numberInput(draft.seen.height, 1, SIDE_MAX)];
  const preview = () => {
    const old = desk.settings;
    const size = { width: width.valueAsNumber, height: height.valueAsNumber };
    checkOpenAreaFits(desk, size);
    const resizes = t("desk.resizeEffect", { from: sizeText(old), to: sizeText(size) });
    const shrinks = size.width < old.width || size.height < old.height;
    const effect = `${resizes} ${shrinks ? t("desk.shrinks") : ""}`;
    const area = { x: 0, y: 0, ...size };
    const change = changeNow(desk.settings, size);
    desk.confirm(t("desk.resize"), t("desk.resizeTitle"), effect, change, { area }, () => {
      draft.end();
      desk.overlay.frame(area);
    });
    desk.overlay.frame(grown(area, wholeBoard(desk)));
  };
  const fields = [field(t("desk.width"), width), field(t("desk.height"), height)];
  return draft.form(h("div", { class: "desk-inline" }, ...fields, desk.submit(t("desk.preview"), preview)));
}

/** Throws if a board of this size could not hold the open area, now or as planned. */
export function checkOpenAreaFits({ settings }: Desk, { width, height }: Size): void {
  const later = (settings.plan ?? []).filter((p) => !p.patch.width && !p.patch.height).map((p) => p.patch.open_area);
  const area = [settings.open_area, ...later].find((r) => r && (r.x + r.width > width || r.y + r.height > height));
  if (area) throw new Refused(t("desk.areaOutside", { area: rectText(area) }), "");
}

function openArea(desk: Desk): Child[] {
  const current = desk.settings.open_area;
  const save = (area: Rect) => desk.save(changeNow(desk.settings, { open_area: area }));
  const choose = () => pickOnWholeBoard(desk, t("desk.showOnlyThis"), save, current);
  const openAll = () => {
    const change = changeNow(desk.settings, { open_area: ALL });
    desk.confirm(t("desk.openAll"), t("desk.openAll"), t("desk.openAllEffect"), change);
  };
  const heading = h("strong", {}, `${t("desk.openArea")}: ${openAreaText(current)}`);
  return [
    h("div", {}, heading, hint(t("desk.openAreaIntro"))),
    row(current ? desk.button(`${t("desk.openAll")}…`, openAll) : "", desk.button(t("desk.choose"), choose)),
  ];
}

/** The open area grows while the board has room for that. Otherwise the board itself does. */
export function growthButton(desk: Desk): HTMLElement {
  return desk.button(`${t("desk.planGrowth")}…`, () => (hasRoom(desk, desk.nowMs) ? askArea(desk) : askSize(desk)));
}

export const coloursButton = (desk: Desk) => desk.button(`${t("desk.planColours")}…`, () => askColours(desk));

/** Reports whether a part of the board will still be hidden at a time. */
function hasRoom(desk: Desk, atMs: number): boolean {
  const { open_area: area, width, height } = stateAt(desk.settings, atMs);
  return area !== undefined && area.width > 0 && (area.width < width || area.height < height);
}

/** Asks when the board grows, and to which size. time is the field for that, if the host has filled it in already. */
function askSize(desk: Desk, time = Object.assign(timeInput(), { required: true })): void {
  const last = stateAt(desk.settings, Infinity);
  const proposed = (side: number) => numberInput(Math.min(SIDE_MAX, Math.ceil(side * PROPOSED_GROWTH)), 1, SIDE_MAX);
  const [width, height] = [proposed(last.width), proposed(last.height)];
  const run = async () => {
    const atMs = futureMs(desk, time);
    const before = stateAt(desk.settings, atMs);
    const size = { width: width.valueAsNumber, height: height.valueAsNumber };
    const grows = size.width >= before.width && size.height >= before.height && sizeText(size) !== sizeText(before);
    if (!grows) throw new Refused(t("desk.notLarger", { size: sizeText(before) }), "");
    await desk.server.changeSettings(desk.settings, planSize(desk.settings, atMs, size.width, size.height));
    desk.showNotice("good", t("desk.growthPlanned", { time: timeText(atMs), area: sizeText(size) }));
  };
  desk.openStep({
    title: t("desk.planGrowth"),
    body: [
      hint(t("desk.largerIntro")),
      field(t("desk.growthTime"), time),
      h("div", { class: "desk-inline" }, field(t("desk.width"), width), field(t("desk.height"), height)),
      zoneHint(),
    ],
    action: { label: t("desk.planGrowth"), variant: "main", run },
  });
}

function pickOnWholeBoard(desk: Desk, label: string, use: (area: Rect) => Promise<void>, initial: Rect | undefined): void {
  const showResult = () => requestAnimationFrame(() => desk.page.stage.zoom("fit")); // by then the step has closed
  pickArea(desk, label, (area) => use(area).then(showResult), initial);
  requestAnimationFrame(() => desk.overlay.frame(wholeBoard(desk))); // by then a phone's sheet is low
}

/** Asks when the open area grows, and then where. */
function askArea(desk: Desk): void {
  const time = Object.assign(timeInput(), { required: true });
  const run = () => {
    const atMs = futureMs(desk, time);
    if (!hasRoom(desk, atMs)) return askSize(desk, time);
    const before = stateAt(desk.settings, atMs).open_area;
    pickOnWholeBoard(desk, t("desk.planGrowth"), async (area) => {
      const after = grown(before, area);
      if (openAreaText(after) === openAreaText(before)) throw new Refused(t("desk.alreadyOpen"), "");
      await desk.server.changeSettings(desk.settings, planArea(desk.settings, atMs, area));
      desk.showNotice("good", t("desk.growthPlanned", { time: timeText(atMs), area: rectText(after) }));
    }, before);
  };
  desk.openStep({
    title: t("desk.planGrowth"),
    body: [hint(t("desk.growthIntro")), field(t("desk.growthTime"), time), zoneHint()],
    action: { label: t("desk.choose"), variant: "main", run },
  });
}

/** Asks when to add colours, and which of a palette's. */
function askColours(desk: Desk): void {
  const time = Object.assign(timeInput(), { required: true });
  const ticks = h("div", { class: "setup-ticks" });
  let boxes = new Map<PaletteEntry, HTMLInputElement>();
  const offer = (palette: readonly PaletteEntry[]) => {
    boxes = new Map(missing(desk.settings.palette, palette).map((e) => [e, h("input", { type: "checkbox", checked: true })]));
    ticks.replaceChildren(...[...boxes].map(([e, box]) => {
      box.ariaLabel = colourName(e.name);
      return check(box, swatches([e]));
    }));
  };
  const run = async () => {
    const atMs = futureMs(desk, time);
    await desk.server.refresh(); // another host may have changed the colours meanwhile
    const before = stateAt(desk.settings, atMs).palette;
    const colours = missing(before, [...boxes].filter(([, box]) => box.checked).map(([e]) => e));
    if (colours.length === 0) throw new Refused(t("desk.noNewColours"), "");
    withinLimit(extended(before, colours));
    await desk.server.changeSettings(desk.settings, planColours(desk.settings, atMs, colours));
    desk.showNotice("good", t("desk.coloursPlanned", { time: timeText(atMs), count: colours.length }));
  };
  desk.openStep({
    title: t("desk.planColours"),
    body: [field(t("desk.growthTime"), time), zoneHint(), ...paletteChoice(desk, { rich: PRESETS["rich"]!, ...PRESETS }, offer), ticks],
    action: { label: t("desk.planColours"), variant: "main", run },
  });
}
