// Says when a placement was made, and whether it is public.

import { addTexts, spoken, t } from "../../app.js";
import { dateLocale } from "../../page/base/time.ts";
import texts from "./texts.json";

addTexts(texts);

/** Formats a date and time. */
export function timeWords(unixMs: number): string {
  return new Date(unixMs).toLocaleString(dateLocale(spoken()));
}

/** "3 minutes ago". */
export function agoWords(ms: number): string {
  const s = Math.max(0, ms / 1000);
  const format = new Intl.RelativeTimeFormat(spoken(), { numeric: "auto" });
  if (s < 45) return t("ago.now");
  if (s < 45 * 60) return format.format(-Math.round(s / 60), "minute");
  if (s < 22 * 3600) return format.format(-Math.round(s / 3600), "hour");
  return format.format(-Math.round(s / 86400), "day");
}

/** Marks the description of a placement that only the staff sees. */
export function hiddenWords(what: string, hidden = false): string {
  return hidden ? t("tile.hidden", { what }) : what;
}
