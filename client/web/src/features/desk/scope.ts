// Where and when an action applies, and the words for that.

import { serverNow, spoken, t } from "../../app.js";
import { dateLocale } from "../../page/base/time.ts";
import type { Rect, SettingsRecord } from "../../protocol/api.gen.ts";
import { SIDE_MAX } from "../../protocol/grid.ts";
import { MINUTE_MS } from "./schedule.ts";
import { duration, rectText, select, timeText } from "./widgets.ts";

/** The earliest time that the server accepts. */
export const BEGINNING_MS = 1;
export const DEFAULT_PERIOD_MS = 30 * MINUTE_MS;
const PERIODS_MS = [10 * MINUTE_MS, DEFAULT_PERIOD_MS, 120 * MINUTE_MS, 12 * 60 * MINUTE_MS, Infinity];

/** What this file needs of the desk. */
interface Board {
  readonly settings: SettingsRecord;
}

/** In Unix milliseconds. Without an end, it lasts until now. */
export interface Period {
  readonly since_ms: number;
  readonly until_ms?: number | undefined;
}

/** No rectangle means the whole board. */
export interface Scope extends Period {
  readonly rect: Rect | undefined;
}

/** A drop-down list of periods that end now. It starts with the shortest one of at least a length. */
export function periodSelect(lengthMs = DEFAULT_PERIOD_MS): HTMLSelectElement {
  const label = (ms: number) => (ms === Infinity ? t("desk.allTime") : t("desk.last", { time: duration(ms) }));
  return select(PERIODS_MS.map((ms) => [ms, label(ms)]), PERIODS_MS.find((ms) => ms >= lengthMs));
}

export const sinceOf = (nowMs: number, period: HTMLSelectElement) => Math.max(BEGINNING_MS, nowMs - Number(period.value));

export const wholeBoard = ({ settings }: Board): Rect => ({ x: 0, y: 0, width: settings.width, height: settings.height });

/** The smallest rectangle around two others. */
export function union(a: Rect, b: Rect): Rect {
  const [x, y] = [Math.min(a.x, b.x), Math.min(a.y, b.y)];
  const [right, bottom] = [Math.max(a.x + a.width, b.x + b.width), Math.max(a.y + a.height, b.y + b.height)];
  return { x, y, width: right - x, height: bottom - y };
}

/** Whether an area covers the board. It may be larger, because a board that has shrunk keeps its hidden tiles. */
export function isWholeBoard({ settings }: Board, rect: Rect | undefined): boolean {
  return !rect || (rect.x === 0 && rect.y === 0 && rect.width >= settings.width && rect.height >= settings.height);
}

/** The area for a request. Whoever chooses exactly the board means its hidden tiles too. */
export function withHiddenTiles({ settings }: Board, rect: Rect): Rect {
  const isBoard = rect.x === 0 && rect.y === 0 && rect.width === settings.width && rect.height === settings.height;
  return isBoard ? { ...rect, width: SIDE_MAX, height: SIDE_MAX } : rect;
}

export function periodText({ since_ms, until_ms }: Period): string {
  if (!until_ms) return since_ms === BEGINNING_MS ? t("desk.allTime") : t("desk.since", { time: timeText(since_ms) });
  if (since_ms === BEGINNING_MS) return t("desk.upTo", { time: timeText(until_ms) });
  const today = new Date(since_ms).toDateString() === new Date(serverNow()).toDateString();
  const style = { dateStyle: today ? undefined : "medium", timeStyle: "medium" } as const;
  return new Intl.DateTimeFormat(dateLocale(spoken()), style).formatRange(since_ms, until_ms);
}

/** Says where a job or a removal applies, and to which period. A clear has no period, and that of an undo means nothing to people. */
export function scopeText(desk: Board, { rect, since_ms, until_ms, undoes }: Partial<Period> & { rect: Rect; undoes?: string }): string {
  const where = isWholeBoard(desk, rect) ? t("desk.wholeBoard") : rectText(rect);
  return since_ms && !undoes ? `${where} · ${periodText({ since_ms, until_ms })}` : where;
}
