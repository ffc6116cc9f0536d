// Shared test helpers: golden files, a manual clock and seeded random numbers.

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { Clock } from "../src/engine/clock.ts";
import type { Word } from "../src/protocol/hash.ts";

/** Reads a file of wire/testdata. */
export function testdata<T>(name: string): T {
  const dir = process.env["PLACED_WIRE_TESTDATA"];
  if (dir === undefined) throw new Error("PLACED_WIRE_TESTDATA is not set: run these tests by go test -tags integration ./client/web");
  return JSON.parse(readFileSync(join(dir, name), "utf8")) as T;
}

export function bytesOf(hex: string): Uint8Array {
  return Uint8Array.from(Buffer.from(hex, "hex"));
}

/** Parses a decimal 64-bit number. */
export function wordOf(decimal: string): Word {
  const v = BigInt(decimal);
  return { hi: Number(v >> 32n), lo: Number(v & 0xffffffffn) };
}

export { seeded } from "./seeded.mjs";

/** Waits until all pending promise callbacks have run. */
export const flushPromises = () => new Promise<void>((resolve) => setImmediate(resolve));

/** How a test clock differs from an exact clock. */
export interface ClockFaults {
  /** Timers fire this much too early. Timers with a shorter delay fire on time. */
  readonly earlyMs?: number;
  /** Timers fire this much too late. */
  readonly lateMs?: number;
  /** This much time passes after each read of the clock. */
  readonly readMs?: number;
}

/** One call of advance runs at most this many timers. Then it throws, because the code under test spins. */
const TIMERS_MAX = 100_000;

/** A clock that the test advances. It is exact unless it has faults. */
export class TestClock implements Clock {
  faults: ClockFaults;
  #now = 1000;
  #due: { at: number; fn: () => void }[] = [];

  constructor(faults: ClockFaults = {}) {
    this.faults = faults;
  }

  now(): number {
    const now = this.#now;
    this.#now += this.faults.readMs ?? 0;
    return now;
  }

  after(ms: number, fn: () => void): () => void {
    const { earlyMs = 0, lateMs = 0 } = this.faults;
    const delayMs = ms > earlyMs ? ms - earlyMs : Math.max(0, ms);
    return this.afterExactly(delayMs + lateMs, fn);
  }

  /** Sets a timer without faults, for a model of the node or the network. */
  afterExactly(ms: number, fn: () => void): () => void {
    const entry = { at: this.#now + ms, fn };
    this.#due.push(entry);
    return () => {
      this.#due = this.#due.filter((e) => e !== entry);
    };
  }

  /** Advances by ms, and runs the timers that fall due, in order. */
  advance(ms: number): void {
    const end = this.#now + ms;
    for (let fired = 0; ; fired++) {
      const next = this.#due.reduce<{ at: number; fn: () => void } | null>((a, b) => (a === null || b.at < a.at ? b : a), null);
      if (next === null || next.at > end) break;
      if (fired === TIMERS_MAX) throw new Error(`${fired} timers have fired within ${ms} ms`);
      this.#due = this.#due.filter((e) => e !== next);
      this.#now = Math.max(this.#now, next.at);
      next.fn();
    }
    this.#now = Math.max(this.#now, end);
  }

  /** Advances by ms, and then until a timer with that delay has fired despite the faults. Promise callbacks run too. */
  async advancePast(ms: number): Promise<void> {
    const marginMs = 10;
    this.advance(ms + (this.faults.lateMs ?? 0) + marginMs);
    await flushPromises();
  }

  /** Advances without running timers, as during system sleep. */
  sleep(ms: number): void {
    this.#now += ms;
  }
}

const CLOCK_FAULTS: readonly ClockFaults[] = [
  { earlyMs: 1 },
  // The deadline passes between two of the callback's reads of the clock: a different pair in each case.
  ...[0.05, 0.15, 0.25, 0.35, 0.45].map((earlyMs) => ({ earlyMs, readMs: 0.1 })),
  { lateMs: 1000, readMs: 0.1 }, // a hidden tab
  { lateMs: 60_000, readMs: 0.1 }, // a tab that has been hidden for minutes
];

/** Declares one test for each way in which a browser's timers are early or late. */
export function testWithClockFaults(name: string, fn: (faults: ClockFaults) => void | Promise<void>): void {
  for (const faults of CLOCK_FAULTS) test(`${name} ${JSON.stringify(faults)}`, () => fn(faults));
}

/** The refusals of board/refusal.go, as the Go test writes them. */
export function refusals(): { code: number; label: string }[] {
  const list = process.env["PLACED_REFUSALS"];
  if (list === undefined) throw new Error("PLACED_REFUSALS is not set: run these tests by go test -tags integration ./client/web");
  return JSON.parse(list) as { code: number; label: string }[];
}
