// Computes changes of the settings, without DOM or network.

import type { Patch, Planned, Settings, SettingsChange } from "./types.ts";

export const MINUTE_MS = 60_000;

export const nextOpening = (s: Settings) => s.plan?.find((p) => p.patch.frozen === false);
export const nextClosing = (s: Settings) => s.plan?.find((p) => p.patch.frozen === true);

/** Cancels planned openings or closings. Whatever else those entries change stays planned. */
export function unplan(entries: readonly Planned[]): SettingsChange {
  const rest = entries.map(({ at_ms, patch: { frozen: _, ...patch } }) => ({ at_ms, patch }));
  return { plan_remove: entries.map((p) => p.id), plan_add: rest.filter((p) => Object.keys(p.patch).length > 0) };
}

/** Plans an opening or a closing, in place of the next one. An old entry moves with everything else that it changes. */
export function planAt(s: Settings, frozen: boolean, atMs: number): SettingsChange {
  const old = frozen ? nextClosing(s) : nextOpening(s);
  return { plan_remove: old ? [old.id] : [], plan_add: [{ at_ms: atMs, patch: old?.patch ?? { frozen } }] };
}

/** Closes the board so that no plan opens it again. */
export function closeNow(s: Settings): SettingsChange {
  return { patch: { frozen: true }, ...unplan((s.plan ?? []).filter((p) => p.patch.frozen !== undefined)) };
}

/** Opens the board. That replaces a planned opening, unless a planned closing comes before it. */
export function openNow(s: Settings): SettingsChange {
  const next = s.plan?.find((p) => p.patch.frozen !== undefined);
  return { patch: { frozen: false }, ...(next?.patch.frozen === false ? unplan([next]) : {}) };
}

/** Reports whether a change that was made from seen would overwrite what somebody else has changed since. */
export function conflicts(change: SettingsChange, seen: Settings, current: Settings): boolean {
  const differ = (a: unknown, b: unknown) => JSON.stringify(a || null) !== JSON.stringify(b || null); // the server omits zero values
  if (change.plan_remove !== undefined && differ(seen.plan, current.plan)) return true;
  const patch = change.patch ?? {};
  const resumes = seen.paused && patch.frozen === false;
  if ((patch.paused || resumes) && current.frozen && !current.paused) return true; // a late Pause or Resume leaves a closed board closed
  return (Object.keys(patch) as (keyof Patch)[]).some((key) => differ(current[key], seen[key]) && differ(current[key], patch[key]));
}
