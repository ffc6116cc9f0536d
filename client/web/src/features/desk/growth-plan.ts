// Plans growth and new colours, without DOM or network.
//
// A planned change holds a whole palette, open area or size. If an earlier one changes, the planned one would undo that
// change, and might recolour or hide tiles. So these functions also rewrite the later entries of the plan, to add only
// what they added before.

import type { PaletteEntry, PlannedChange, Rect, SettingsPatch, SettingsRecord } from "../../protocol/api.gen.ts";
import { extended, missing } from "../setup/palettes.ts";
import type { Change } from "./schedule.ts";

/** As an open area, this means the whole board. */
export const ALL: Rect = { x: 0, y: 0, width: 0, height: 0 };

type State = Pick<SettingsRecord, "palette" | "open_area" | "width" | "height">;

/** An entry of the plan, whose patch depends on the settings before it. */
interface Step {
  readonly atMs: number;
  readonly old?: PlannedChange;
  patchAfter(before: State): SettingsPatch;
}

const same = (a: unknown, b: unknown) => JSON.stringify(a) === JSON.stringify(b);

export const isGrowth = ({ patch }: PlannedChange) => Boolean(patch.open_area || patch.width || patch.height);

/** Returns the smallest open area that has both. */
export function grown(a: Rect | undefined, b: Rect): Rect {
  if (!a?.width || !b.width) return ALL;
  const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)];
  return { x, y, width: Math.max(a.x + a.width, b.x + b.width) - x, height: Math.max(a.y + a.height, b.y + b.height) - y };
}

/** Returns the palette, the open area and the size that the board will have at a time. */
export function stateAt(s: SettingsRecord, atMs: number): State {
  return Object.assign({}, s, ...(s.plan ?? []).filter((p) => p.at_ms <= atMs).map((p) => p.patch));
}

/** Changes the palette, the open area or the size now. */
export const changeNow = (s: SettingsRecord, patch: SettingsPatch): Change => ({ patch, ...replan({ ...s, ...patch }, stepsOf(s)) });

/** Plans that the open area grows to include an area. */
export function planArea(s: SettingsRecord, atMs: number, area: Rect): Change {
  return replan(s, [...stepsOf(s), { atMs, patchAfter: (before) => ({ open_area: grown(before.open_area, area) }) }]);
}

/** Plans that the board gets a larger size, and that all of it opens. */
export function planSize(s: SettingsRecord, atMs: number, width: number, height: number): Change {
  const patchAfter = (before: State) => ({ width, height, ...(before.open_area?.width ? { open_area: ALL } : {}) });
  return replan(s, [...stepsOf(s), { atMs, patchAfter }]);
}

export function planColours(s: SettingsRecord, atMs: number, colours: readonly PaletteEntry[]): Change {
  return replan(s, [...stepsOf(s), { atMs, patchAfter: (before) => ({ palette: extended(before.palette, colours) }) }]);
}

/** Cancels the growth and the colours of an entry. Whatever else it changes stays planned. */
export function unplanGrowth(s: SettingsRecord, { id, patch }: PlannedChange): Change {
  const { open_area: _area, palette: _palette, width: _width, height: _height, ...rest } = patch;
  return replan(s, stepsOf(s).map((step) => (step.old?.id === id ? { ...step, patchAfter: () => rest } : step)));
}

function stepsOf(s: SettingsRecord): Step[] {
  let state: State = s;
  return (s.plan ?? []).map((old) => {
    const was = state;
    state = { ...state, ...old.patch };
    return { atMs: old.at_ms, old, patchAfter: (before) => carried(old.patch, was, before) };
  });
}

/** Adapts a patch that was planned to follow `was`, so that it has the same effect after `before`. */
function carried(patch: SettingsPatch, was: State, before: State): SettingsPatch {
  const { palette, open_area: area } = patch;
  const next = { ...patch };
  if (area && same(grown(was.open_area, area), area)) next.open_area = grown(before.open_area, area);
  for (const side of ["width", "height"] as const) {
    const length = patch[side];
    if (length && length >= was[side]) next[side] = Math.max(length, before[side]);
  }
  if (palette && !same(was.palette, before.palette)) {
    const closes = new Set(missing(palette, was.palette).map((e) => e.rgb));
    const kept = before.palette.map((e) => (closes.has(e.rgb) ? { ...e, closed: true } : e));
    next.palette = extended(kept, missing(was.palette, palette));
  }
  return next;
}

/** Returns the change that replaces the entries whose patches differ from the planned ones. */
function replan(now: State, steps: Step[]): Change {
  const change = { plan_remove: [] as string[], plan_add: [] as { at_ms: number; patch: SettingsPatch }[] };
  let state = now;
  for (const { atMs, old, patchAfter } of steps.sort((a, b) => a.atMs - b.atMs)) {
    const patch = patchAfter(state);
    state = { ...state, ...patch };
    if (same(patch, old?.patch)) continue;
    if (old) change.plan_remove.push(old.id);
    if (Object.keys(patch).length > 0) change.plan_add.push({ at_ms: atMs, patch });
  }
  return change;
}
