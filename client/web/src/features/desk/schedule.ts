// Computes changes of the settings, without DOM or network.


import type { PlannedChange, SettingsChange, SettingsPatch, SettingsRecord } from "../../protocol/api.gen.ts";
import { differ } from "./edits.ts";

/** A change of settings without the version that it is based on. The class Server adds that when it sends the change. */
export type Change = Omit<SettingsChange, "base">;

export const MINUTE_MS = 60_000;

export const nextOpening = (s: SettingsRecord) => s.plan?.find((p) => p.patch.frozen === false);
export const nextClosing = (s: SettingsRecord) => s.plan?.find((p) => p.patch.frozen === true);

/** Returns the next planned change that opens or closes the board. A closing changes nothing while the board is closed. */
export function nextChange(s: SettingsRecord): PlannedChange | undefined {
  if (!s.frozen) return nextClosing(s);
  return s.paused ? s.plan?.find((p) => p.patch.frozen !== undefined) : nextOpening(s);
}

/** Cancels planned openings or closings. Whatever else those entries change stays planned. */
export function unplan(entries: readonly PlannedChange[]): Change {
  const rest = entries.map(({ at_ms, patch: { frozen: _, ...patch } }) => ({ at_ms, patch }));
  return { plan_remove: entries.map((p) => p.id), plan_add: rest.filter((p) => Object.keys(p.patch).length > 0) };
}

/** Plans an opening or a closing, in place of the next one. An old entry moves with everything else that it changes. */
export function planAt(s: SettingsRecord, frozen: boolean, atMs: number): Change {
  const old = frozen ? nextClosing(s) : nextOpening(s);
  return { plan_remove: old ? [old.id] : [], plan_add: [{ at_ms: atMs, patch: old?.patch ?? { frozen } }] };
}

/**
 * Plans an opening, a closing or both, and cancels some planned ones. An opening also closes the board until then.
 * Returns null if the times would be in the wrong order.
 */
export function planTimes(
  settings: SettingsRecord, opensMs: number | undefined, closesMs: number | undefined,
  cancelled: readonly PlannedChange[] = [],
): Change | null {
  const s = { ...settings, plan: (settings.plan ?? []).filter((p) => !cancelled.includes(p)) };
  const fromMs = opensMs ?? (s.frozen ? nextOpening(s)?.at_ms : undefined) ?? 0;
  if (fromMs >= (closesMs ?? nextClosing(s)?.at_ms ?? Infinity)) return null;
  const changes = [...(opensMs ? [planAt(s, false, opensMs)] : []), ...(closesMs ? [planAt(s, true, closesMs)] : [])];
  changes.push(unplan(cancelled));
  return {
    ...(opensMs !== undefined && { patch: { frozen: true } }),
    plan_remove: changes.flatMap((c) => c.plan_remove ?? []),
    plan_add: changes.flatMap((c) => c.plan_add ?? []),
  };
}

/** The settings that the section "Schedule" plans. */
const SCHEDULED = new Set(["frozen", "paused", "width", "height", "open_area", "palette"]);

/** Closes the board, and cancels its schedule: no plan opens it again, makes it grow, or adds colours. */
export function closeNow(s: SettingsRecord): Change {
  const entries = (s.plan ?? []).filter((p) => Object.keys(p.patch).some((name) => SCHEDULED.has(name)));
  const rest = entries.map(({ at_ms, patch }) => (
    { at_ms, patch: Object.fromEntries(Object.entries(patch).filter(([name]) => !SCHEDULED.has(name))) }
  ));
  const plan_add = rest.filter((p) => Object.keys(p.patch).length > 0);
  return { patch: { frozen: true }, plan_remove: entries.map((p) => p.id), plan_add };
}

/** Reports whether the board is closed, and no plan opens it. */
export const staysClosed = (s: SettingsRecord) => s.frozen && !s.paused && !nextOpening(s);

/** Opens the board. That replaces a planned opening, unless a planned closing comes before it. */
export function openNow(s: SettingsRecord): Change {
  const next = s.plan?.find((p) => p.patch.frozen !== undefined);
  return { patch: { frozen: false }, ...(next?.patch.frozen === false ? unplan([next]) : {}) };
}

/** Reports whether a change that was made from seen would overwrite what somebody else has changed since. */
export function conflicts(change: Change, seen: SettingsRecord, current: SettingsRecord): boolean {
  if (change.plan_remove !== undefined && differ(seen.plan, current.plan)) return true;
  const patch = change.patch ?? {};
  const resumes = seen.paused && patch.frozen === false;
  if ((patch.paused || resumes) && current.frozen && !current.paused) return true; // a late Pause or Resume leaves a closed board closed
  return (Object.keys(patch) as (keyof SettingsPatch)[]).some((key) => differ(current[key], seen[key]) && differ(current[key], patch[key]));
}
