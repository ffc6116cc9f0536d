// The section "Pace", and the guide's form for size and pace, which three presets fill in.

import { h, t } from "../../app.js";
import type { SettingsRecord } from "../../protocol/api.gen.ts";
import { SIDE_MAX } from "../../protocol/grid.ts";
import { isPainted } from "../setup/colours.ts";
import type { Desk } from "./desk.ts";
import { Draft } from "./draft.ts";
import { changeNow } from "./growth-plan.ts";
import { checkOpenAreaFits } from "./growth.ts";
import {
  check, duration, durationSelect, field, hint, numberInput, section, sizeText, type Child, type Part,
} from "./widgets.ts";

/** The server refuses more saved turns. */
const SAVED_TURNS_MAX = 100;
const COOLDOWN_SECONDS = [0, 1, 3, 5, 10, 15, 20, 30, 45, 60, 120, 180, 300, 600, 1200, 3600];

/** Each cooldown is one of COOLDOWN_SECONDS. */
const PRESETS = {
  party: { width: 50, height: 50, cooldown_ms: 5000, saved_turns: 1 },
  weekend: { width: 200, height: 200, cooldown_ms: 60_000, saved_turns: 10 },
  large: { width: 1000, height: 1000, cooldown_ms: 300_000, saved_turns: 1 },
};

export function paceSection(desk: Desk): Part {
  const build = () => {
    const { cooldown, turns, elements } = paceFields(desk.settings);
    const draft = new Draft(desk);
    const save = () => {
      const editedTurns = turns.value !== turns.defaultValue && { saved_turns: turns.valueAsNumber }; // 0 shows as 1
      return draft.saveEdited({ cooldown_ms: Number(cooldown.value), ...editedTurns });
    };
    return [draft.form(...elements, desk.submit(t("desk.save"), save))];
  };
  const key = () => [desk.settings.cooldown_ms, desk.settings.saved_turns];
  return section(t("desk.pace"), () => paceText(desk.settings.cooldown_ms), build, key);
}

const paceText = (cooldownMs: number) => (cooldownMs > 0 ? t("desk.perTile", { time: duration(cooldownMs) }) : "");

function paceFields(settings: SettingsRecord) {
  const cooldown = durationSelect(COOLDOWN_SECONDS, settings.cooldown_ms);
  const turns = numberInput(settings.saved_turns || 1, 1, SAVED_TURNS_MAX);
  const fields = [field(t("desk.cooldown"), cooldown), field(t("desk.savedTurns"), turns)];
  const elements = [h("div", { class: "desk-inline" }, ...fields), hint(t("desk.savedTurnsIntro"))];
  return { cooldown, turns, elements };
}

export function sizeAndPace(desk: Desk): Child[] {
  const draft = new Draft(desk);
  const { seen } = draft;
  const pace = paceFields(seen);
  const inputs = {
    width: numberInput(seen.width, 1, SIDE_MAX),
    height: numberInput(seen.height, 1, SIDE_MAX),
    cooldown_ms: pace.cooldown,
    saved_turns: pace.turns,
  };
  const names = Object.keys(inputs) as (keyof typeof inputs)[];
  const presets = Object.entries(PRESETS).map(([key, values]) => {
    const fill = () => names.forEach((name) => (inputs[name].value = String(values[name])));
    const radio = h("input", { type: "radio", name: "preset", input: fill });
    const summary = `${t(`desk.preset.${key}.for`)} · ${sizeText(values)} · ${paceText(values.cooldown_ms)}`;
    return { values, radio, label: check(radio, h("span", { class: "desk-text" }, h("strong", {}, t(`desk.preset.${key}`)), hint(summary))) };
  });
  const tickMatching = () => {
    for (const { values, radio } of presets) radio.checked = names.every((name) => Number(inputs[name].value) === values[name]);
  };
  const save = async () => {
    const value = (name: keyof typeof inputs) => Number(inputs[name].value);
    const patch = { width: value("width"), height: value("height"), cooldown_ms: value("cooldown_ms"), saved_turns: value("saved_turns") };
    checkOpenAreaFits(desk, patch);
    const shrinks = patch.width < desk.settings.width || patch.height < desk.settings.height;
    const hidesTiles = shrinks && (await isPainted(desk));
    const change = changeNow(desk.settings, patch);
    const area = { x: 0, y: 0, ...patch };
    if (!hidesTiles) return draft.apply(change);
    desk.confirm(t("desk.resize"), t("desk.resizeTitle"), t("desk.shrinks"), change, { area }, () => draft.end());
  };
  tickMatching();
  const form = draft.form(
    h("div", { role: "radiogroup", "aria-label": t("desk.presets") }, ...presets.map((preset) => preset.label)),
    h("div", { class: "desk-inline" }, field(t("desk.width"), inputs.width), field(t("desk.height"), inputs.height)),
    ...pace.elements,
    desk.submit(t("desk.save"), save),
  );
  form.addEventListener("input", tickMatching);
  return [form];
}
