// The section "Open area", and the steps of the schedule that plan growth and new colours.

import { colourName, h, Refused, t } from "../../app.js";
import type { PaletteEntry, Rect } from "../../protocol/api.gen.ts";
import { paletteChoice, swatches, withinLimit } from "../setup/colours.ts";
import { extended, missing, PRESETS } from "../setup/palettes.ts";
import { pickArea } from "./area-picker.ts";
import type { Desk } from "./desk.ts";
import { ALL, changeNow, grown, planArea, planColours, stateAt } from "./growth-plan.ts";
import { wholeBoard } from "./scope.ts";
import { futureMs, timeInput, zoneHint } from "./times.ts";
import { check, field, hint, openAreaText, rectText, row, section, timeText, type Child, type Part } from "./widgets.ts";

export function openAreaSection(desk: Desk): Part {
  const save = (area: Rect) => desk.save(changeNow(desk.settings, { open_area: area }));
  const choose = () => pickOnWholeBoard(desk, t("desk.showOnlyThis"), save, desk.settings.open_area);
  const openAll = () => desk.confirm(t("desk.openAll"), t("desk.openAll"), t("desk.openAllEffect"), changeNow(desk.settings, { open_area: ALL }));
  return section(t("desk.openArea"), () => openAreaText(desk.settings.open_area), () => [
    hint(t("desk.openAreaIntro")),
    row(desk.settings.open_area ? desk.button(`${t("desk.openAll")}…`, openAll) : "", desk.button(t("desk.choose"), choose, "main")),
  ]);
}

export function growthButtons(desk: Desk): Child {
  return row(desk.button(`${t("desk.planGrowth")}…`, () => askGrowth(desk)), desk.button(`${t("desk.planColours")}…`, () => askColours(desk)));
}

function pickOnWholeBoard(desk: Desk, label: string, use: (area: Rect) => Promise<void>, initial: Rect | undefined): void {
  const showResult = () => requestAnimationFrame(() => desk.page.stage.zoom("fit")); // by then the step has closed
  pickArea(desk, label, (area) => use(area).then(showResult), initial);
  requestAnimationFrame(() => desk.overlay.frame(wholeBoard(desk))); // by then a phone's sheet is low
}

/** Asks when the board grows, and then where. */
function askGrowth(desk: Desk): void {
  if (!desk.settings.open_area) throw new Refused(t("desk.noRoomToGrow"), "");
  const time = Object.assign(timeInput(), { required: true });
  const run = () => {
    const atMs = futureMs(desk, time);
    const before = stateAt(desk.settings, atMs).open_area;
    pickOnWholeBoard(desk, t("desk.planGrowth"), async (area) => {
      const after = grown(before, area);
      if (openAreaText(after) === openAreaText(before)) throw new Refused(t("desk.alreadyOpen"), "");
      await desk.server.changeSettings(desk.settings, planArea(desk.settings, atMs, area));
      desk.showNotice("good", t("desk.growthPlanned", { time: timeText(atMs), area: rectText(after) }));
    }, before?.width ? before : undefined);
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
