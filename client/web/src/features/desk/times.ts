// The fields for times. They use the browser's time zone.

import { h, Refused, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { MINUTE_MS } from "./schedule.ts";
import { hint } from "./widgets.ts";

export function timeInput(savedMs?: number): HTMLInputElement {
  const value = savedMs ? new Date(savedMs - new Date(savedMs).getTimezoneOffset() * MINUTE_MS).toISOString().slice(0, 16) : "";
  return h("input", { type: "datetime-local", value });
}

/** Returns a field's time in Unix milliseconds. Throws if it has passed. */
export function futureMs(desk: Desk, time: HTMLInputElement): number {
  const atMs = new Date(time.value).getTime();
  if (!(atMs > desk.nowMs)) throw new Refused(t("desk.past"), "");
  return atMs;
}

export const zoneHint = () => hint(t("desk.zone", { zone: Intl.DateTimeFormat().resolvedOptions().timeZone }));
