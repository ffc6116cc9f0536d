// The guide's form for size, cooldown and saved turns. Three presets fill it in.

import { h, t } from "../../app.js";
import { SIDE_MAX } from "../../protocol/grid.ts";
import { isPainted } from "../setup/colours.ts";
import type { Desk } from "./desk.ts";
import { checkOpenAreaFits, COOLDOWN_SECONDS, SAVED_TURNS_MAX } from "./event-tab.ts";
import { check, duration, durationSelect, field, hint, numberInput, type Child } from "./widgets.ts";

/** Each cooldown is one of COOLDOWN_SECONDS. */
const PRESETS = {
  party: { width: 50, height: 50, cooldown_ms: 5000, saved_turns: 1 },
  weekend: { width: 200, height: 200, cooldown_ms: 60_000, saved_turns: 10 },
  large: { width: 1000, height: 1000, cooldown_ms: 300_000, saved_turns: 1 },
};

export function sizeAndPace(desk: Desk): Child[] {
  const seen = desk.settings;
  const inputs = {
    width: numberInput(seen.width, 1, SIDE_MAX),
    height: numberInput(seen.height, 1, SIDE_MAX),
    cooldown_ms: durationSelect(COOLDOWN_SECONDS, seen.cooldown_ms),
    saved_turns: numberInput(seen.saved_turns || 1, 1, SAVED_TURNS_MAX),
  };
  const names = Object.keys(inputs) as (keyof typeof inputs)[];
  const presets = Object.entries(PRESETS).map(([key, values]) => {
    const fill = () => names.forEach((name) => (inputs[name].value = String(values[name])));
    const radio = h("input", { type: "radio", name: "preset", input: fill });
    const pace = t("desk.perTile", { time: duration(values.cooldown_ms) });
    const summary = `${t(`desk.preset.${key}.for`)} · ${values.width} × ${values.height} · ${pace}`;
    return { values, radio, label: check(radio, h("span", { class: "desk-text" }, h("strong", {}, t(`desk.preset.${key}`)), hint(summary))) };
  });
  const tickMatching = () => {
    for (const { values, radio } of presets) radio.checked = names.every((name) => Number(inputs[name].value) === values[name]);
  };
  const save = async () => {
    const value = (name: keyof typeof inputs) => Number(inputs[name].value);
    const patch = { width: value("width"), height: value("height"), cooldown_ms: value("cooldown_ms"), saved_turns: value("saved_turns") };
    checkOpenAreaFits(desk, patch);
    const hidesTiles = (patch.width < seen.width || patch.height < seen.height) && (await isPainted(desk));
    if (hidesTiles) desk.confirm(t("desk.resize"), t("desk.resizeTitle"), t("desk.shrinks"), { patch }, { area: { x: 0, y: 0, ...patch } });
    else await desk.save({ patch }, seen);
  };
  tickMatching();
  return [h("form", { class: "desk-stack", input: tickMatching },
    h("div", { role: "radiogroup", "aria-label": t("desk.presets") }, ...presets.map((preset) => preset.label)),
    h("div", { class: "desk-inline" }, field(t("desk.width"), inputs.width), field(t("desk.height"), inputs.height)),
    h("div", { class: "desk-inline" }, field(t("desk.cooldown"), inputs.cooldown_ms), field(t("desk.savedTurns"), inputs.saved_turns)),
    hint(t("desk.savedTurnsIntro")),
    desk.submit(t("desk.save"), save),
  )];
}
