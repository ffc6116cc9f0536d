// The tab "Event": schedule, announcement, protected areas, pace, size, colours, title and downloads.
// Moderators get only the areas.

import { h, setText, t } from "../../app.js";
import type { Rect } from "../../protocol/api.gen.ts";
import { coloursSection } from "../setup/colours.ts";
import { identitySection } from "../setup/identity.ts";
import { afterClosing } from "./after-closing.ts";
import { pickArea } from "./area-picker.ts";
import type { Desk } from "./desk.ts";
import { downloads } from "./downloads.ts";
import { Draft } from "./draft.ts";
import { coloursButton, sizeSection } from "./growth.ts";
import { nextEventSection } from "./next-event.ts";
import { rankingsSection } from "./rankings.ts";
import { MINUTE_MS } from "./schedule.ts";
import { paceSection } from "./size-and-pace.ts";
import { stampSection } from "./stamp.ts";
import { hostButtons } from "./strip.ts";
import { scheduleSection } from "./timetable.ts";
import {
  duration, field, group, hint, item, list, rectText, row, section, select, timeText, type Child, type Part,
} from "./widgets.ts";

// The server refuses a longer announcement.
const ANNOUNCEMENT_BYTES_MAX = 500;

export function eventTab(desk: Desk): Part {
  const s = () => desk.settings;
  const areas = section(t("desk.protected"), () => String(s().protected.length || t("desk.none")), () => protectedAreas(desk), () => s().protected);
  if (!desk.isHost) return group(areas);
  return group(
    hostButtons(desk),
    afterClosing(desk),
    scheduleSection(desk),
    section(t("desk.announcement"), () => s().announcement || t("desk.none"), () => announcement(desk), () => [s().announcement, s().announcement_until_ms]),
    stampSection(desk),
    areas,
    paceSection(desk),
    sizeSection(desk),
    coloursSection(desk, () => coloursButton(desk)),
    identitySection(desk),
    rankingsSection(desk),
    section(t("desk.downloads"), () => "", () => downloads(desk)),
    nextEventSection(desk),
  );
}

function announcement(desk: Desk): Child[] {
  const { announcement: current, announcement_until_ms: untilMs } = desk.settings;
  const draft = new Draft(desk);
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
    return draft.save({ announcement: text.value.trim(), announcement_until_ms: endMs });
  };
  const remove = current && desk.button(t("desk.remove"), () => draft.save({ announcement: "" }));
  const buttons = row(remove, desk.submit(t("desk.publish"), publish));
  return [draft.form(field(t("desk.message"), text), banner, field(t("desk.showFor"), length), buttons)];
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
