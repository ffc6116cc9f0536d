// The section "Newcomers": how long they wait, whether they must prove that they are people, and who owns a name.

import { h, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { Draft } from "./draft.ts";
import { playersSelect } from "./shared-address.ts";
import { check, duration, durationSelect, field, hint, section, type Child, type Part } from "./widgets.ts";

const WAIT_SECONDS = [0, 60, 120, 300];

export function newcomersSection(desk: Desk): Part {
  const value = () => {
    const { newcomer_wait_ms: waitMs, captcha } = desk.settings;
    return [waitMs && duration(waitMs), captcha && t("desk.captcha")].filter(Boolean).join(" · ") || t("desk.newcomers.noWait");
  };
  const key = () => [value(), desk.settings.keep_names, desk.settings.players_per_address];
  return section(t("desk.newcomersTitle"), value, () => form(desk), key);
}

function form(desk: Desk): Child[] {
  const { newcomer_wait_ms: waitMs = 0, captcha = false, keep_names: keepNames = false } = desk.settings;
  const draft = new Draft(desk);
  const wait = durationSelect(WAIT_SECONDS, waitMs);
  const ask = h("input", { type: "checkbox", checked: captcha });
  const keep = h("input", { type: "checkbox", checked: keepNames });
  const players = playersSelect(desk.settings.players_per_address ?? 0);
  const choosesNames = (desk.settings.sign_in ?? "open") === "open";
  const save = () => {
    const names = choosesNames && { keep_names: keep.checked, players_per_address: Number(players.value) };
    return draft.saveEdited({ newcomer_wait_ms: Number(wait.value), captcha: ask.checked, ...names });
  };
  return [draft.form(
    h("div", {}, field(t("desk.firstTile"), wait), hint(t("desk.newcomersEffect"))),
    h("div", {}, check(ask, t("desk.askCaptcha")), hint(t("desk.captchaEffect"))),
    choosesNames ? h("div", {}, field(t("desk.address.players"), players), hint(t("desk.address.effect"))) : "",
    choosesNames ? check(keep, t("desk.keepNames")) : "",
    desk.submit(t("desk.save"), save),
  )];
}
