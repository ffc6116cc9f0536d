// Recognises a change of the settings whose answer was lost. The server refuses its repeat, because the version that it
// names is outdated by then. Sending it for the new version would log it twice, or plan it twice.

import type { SettingsPatch, SettingsRecord } from "../../protocol/api.gen.ts";
import { differ } from "./edits.ts";
import type { Change } from "./schedule.ts";

/** A change, and the version of the settings for which it was sent. */
export interface SentChange {
  readonly change: Change;
  readonly base: number;
}

/** Reports whether a change repeats one that was sent before, and the settings have got all of it since. */
export function wasApplied(change: Change, sent: SentChange, current: SettingsRecord): boolean {
  if (current.version <= sent.base || JSON.stringify(change) !== JSON.stringify(sent.change)) return false;
  const { patch = {}, plan_add = [], plan_remove = [] } = change;
  const plan = current.plan ?? [];
  const endsPause = patch.frozen !== undefined && !patch.paused;
  return !(endsPause && current.paused) &&
    (Object.keys(patch) as (keyof SettingsPatch)[]).every((key) => !differ(current[key], patch[key])) &&
    plan_add.every(({ at_ms }) => plan.some((planned) => planned.at_ms === at_ms)) &&
    plan_remove.every((id) => !plan.some((planned) => planned.id === id));
}
