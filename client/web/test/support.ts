// Shared test helpers: golden files, a manual clock and seeded random numbers.

import { readFileSync } from "node:fs";
import { join } from "node:path";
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

export { seeded } from "../e2e/seeded.mjs";

/** Waits until all pending promise callbacks have run. */
export const flushPromises = () => new Promise<void>((resolve) => setImmediate(resolve));

/** A clock that only the test advances. */
export class TestClock implements Clock {
  #now = 1000;
  #due: { at: number; fn: () => void }[] = [];

  now(): number {
    return this.#now;
  }

  after(ms: number, fn: () => void): () => void {
    const entry = { at: this.#now + ms, fn };
    this.#due.push(entry);
    return () => {
      this.#due = this.#due.filter((e) => e !== entry);
    };
  }

  /** Advances by ms, and runs the timers that fall due, in order. */
  advance(ms: number): void {
    const end = this.#now + ms;
    for (;;) {
      const next = this.#due.reduce<{ at: number; fn: () => void } | null>((a, b) => (a === null || b.at < a.at ? b : a), null);
      if (next === null || next.at > end) break;
      this.#due = this.#due.filter((e) => e !== next);
      this.#now = Math.max(this.#now, next.at);
      next.fn();
    }
    this.#now = end;
  }

  /** Advances without running timers, as during system sleep. */
  sleep(ms: number): void {
    this.#now += ms;
  }
}

/** The refusals of board/refusal.go, as the Go test writes them. */
export function refusals(): { code: number; label: string }[] {
  const list = process.env["PLACED_REFUSALS"];
  if (list === undefined) throw new Error("PLACED_REFUSALS is not set: run these tests by go test -tags integration ./client/web");
  return JSON.parse(list) as { code: number; label: string }[];
}
