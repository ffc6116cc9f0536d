// The section "Captcha", where a host makes newcomers prove that they are people.

import { h, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { check, hint, section, type Child, type Part } from "./widgets.ts";

export const captchaText = (on = false) => (on ? t("desk.captchaOn") : t("desk.captchaOff"));

export function captchaSection(desk: Desk): Part {
  const build = (): Child[] => {
    const on = h("input", { type: "checkbox", checked: desk.settings.captcha === true });
    const save = () => desk.save({ patch: { captcha: on.checked } });
    return [h("form", { class: "desk-inline" }, check(on, t("desk.askCaptcha")), desk.submit(t("desk.save"), save)), hint(t("desk.captchaEffect"))];
  };
  return section(t("desk.captcha"), () => captchaText(desk.settings.captcha), build);
}
