// The data of the graphs. Each poll may reach another node, so the page keeps its own history and only adds to it.

import type { TrafficSample } from "../protocol/api.gen.ts";

/** The width of a graph. */
export const WINDOW_MS = 180_000;
/** A sample that is this close to a known one shows the same second. */
const SAME_SECOND_MS = 700;
/** No line joins samples that are further apart. */
const GAP_MS = 2500;

/** A sample with its time by the browser's clock. */
export type Sample = TrafficSample & { readonly atMs: number };
/** Reads one figure of a sample. It is undefined if that second has none. */
export type Figure = (sample: Sample) => number | undefined;
export type Point = { readonly atMs: number; readonly value: number };

export const answerMs: Figure = ({ timed, waited_ms }) => (timed > 0 ? waited_ms / timed : undefined);

/** Returns the known samples within the window, with the received ones for the seconds that they lack. */
export function mergeSamples(known: readonly Sample[], received: readonly TrafficSample[], nowMs: number): Sample[] {
  const added = received
    .map((sample) => ({ ...sample, atMs: nowMs - sample.age_ms }))
    .filter(({ atMs }) => !known.some((sample) => Math.abs(sample.atMs - atMs) < SAME_SECOND_MS));
  const isInWindow = ({ atMs }: Sample) => atMs <= nowMs && nowMs - atMs <= WINDOW_MS;
  return [...known, ...added].filter(isInWindow).sort((a, b) => a.atMs - b.atMs);
}

/** Returns the unbroken lines of a graph. */
export function linesOf(samples: readonly Sample[], figure: Figure): Point[][] {
  const lines: Point[][] = [];
  let lastMs = -Infinity;
  for (const sample of samples) {
    const value = figure(sample);
    if (value === undefined) continue;
    if (sample.atMs - lastMs > GAP_MS) lines.push([]);
    lines[lines.length - 1].push({ atMs: sample.atMs, value });
    lastMs = sample.atMs;
  }
  return lines;
}

/** Returns the top of a graph's scale: the first of 10, 20, 50, 100, ... that has room for a value. */
export function scaleFor(value: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(10, value)));
  return [1, 2, 5].map((factor) => factor * power).find((top) => top >= value) ?? 10 * power;
}
