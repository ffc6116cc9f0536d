// Chooses the times at which the history's slider stops. All viewers get the same ones, so caches can serve their
// boards. Times are whole seconds in Unix milliseconds, and ascend. Uses no DOM.

import type { PastSpan } from "./past.ts";

const SECOND_MS = 1000;
const MINUTE_MS = 60_000;
/** A stop moves to the next whole minute if it is this far from the next stop. Nodes keep such boards longer. */
const COARSE_GAP_MS = 5 * MINUTE_MS;
/** The most stops that follow the clock. */
const CLOCK_STOPS_MAX = 16;
/** The recent past follows the clock if the placements give it fewer stops than this. */
const RECENT_STOPS_MIN = 8;

const roundUp = (ms: number, stepMs: number) => Math.ceil(ms / stepMs) * stepMs;

/**
 * Returns stops from the empty board to the last placement, with about as many placements from each to the next.
 * pacedMs has the node's times for a film. If there are none, the stops follow the clock.
 */
export function stopsOf(span: PastSpan, pacedMs: readonly number[]): number[] {
  const lastMs = roundUp(span.lastMs, SECOND_MS); // may be ahead of the node's clock for a moment
  const paced = pacedMs.filter((ms) => ms < lastMs); // a cache may have an older span
  if (paced.length === 0) return byClock(roundUp(span.firstMs, SECOND_MS) - SECOND_MS, lastMs);
  const stops = [...paced, lastMs];
  const isCoarse = (i: number) => i > 0 && i < paced.length && stops[i + 1]! - stops[i]! >= COARSE_GAP_MS;
  return stops.map((ms, i) => (isCoarse(i) ? roundUp(ms, MINUTE_MS) : ms));
}

/** Returns the stops from the board just after fromMs on. */
export function stopsSince(fromMs: number, stops: readonly number[]): number[] {
  const firstMs = roundUp(fromMs, SECOND_MS);
  const later = stops.filter((ms) => ms > firstMs);
  return later.length >= RECENT_STOPS_MIN ? [firstMs, ...later] : byClock(firstMs, later.at(-1) ?? firstMs);
}

/** Returns both ends, and the multiples of a power of two seconds between them. */
function byClock(firstMs: number, lastMs: number): number[] {
  let stepMs = SECOND_MS;
  while ((lastMs - firstMs) / stepMs > CLOCK_STOPS_MAX) stepMs *= 2;
  const stops = [firstMs];
  for (let ms = roundUp(firstMs + 1, stepMs); ms < lastMs; ms += stepMs) stops.push(ms);
  return lastMs > firstMs ? [...stops, lastMs] : stops;
}
