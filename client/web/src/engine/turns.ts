// Counts the user's saved turns (board/throttle.go). The websocket says only how long to wait, so the page asks /api/v1/me for the count, and
// then counts by itself. The count is only shown: the node's wait decides when a tile is sent.

import type { Turns } from "../protocol/api.gen.ts";
import type { Settings } from "../protocol/settings.ts";
import type { SessionDeps } from "./session-deps.ts";
import type { Timers } from "./timers.ts";

/** The pause before a failed request is repeated. */
const RETRY_MS = 10_000;

type Rate = Pick<Settings, "cooldownMs" | "savedTurns">;

/** Returns what a user holds passedMs later. */
export function turnsAfter({ count, next_ms }: Turns, passedMs: number, { cooldownMs, savedTurns }: Rate): Turns {
  if (next_ms > passedMs) {
    next_ms -= passedMs;
  } else if (next_ms > 0) {
    count += cooldownMs === 0 ? savedTurns : 1 + Math.floor((passedMs - next_ms) / cooldownMs);
    next_ms = cooldownMs - ((passedMs - next_ms) % cooldownMs);
  }
  return count < savedTurns ? { count, next_ms } : { count: savedTurns, next_ms: 0 };
}

export class TurnCounter {
  readonly #deps: SessionDeps;
  readonly #timers: Timers;
  readonly #changed: () => void;
  #rate: Rate = { cooldownMs: 0, savedTurns: 1 };
  #version = 0; // of the settings
  #turns: Turns = { count: 0, next_ms: 0 };
  #atMs = 0; // when #turns was true
  #turn = 0; // the number of the user's next placement at that time; 0: not known
  #request = 0; // identifies the newest request; answers to older ones are ignored
  #rateChanged = false; // since the last placement. The next one may then lengthen the running cooldown

  constructor(deps: SessionDeps, timers: Timers, changed: () => void) {
    this.#deps = deps;
    this.#timers = timers;
    this.#changed = changed;
  }

  get turns(): Turns {
    return turnsAfter(this.#turns, this.#deps.clock.now() - this.#atMs, this.#rate);
  }

  #set(turn: number, turns: Turns): void {
    [this.#turn, this.#turns, this.#atMs] = [turn, turns, this.#deps.clock.now()];
  }

  /** Forgets the count, because a new connection may have another user or board. */
  reset(): void {
    this.#request++;
    this.#turn = 0;
  }

  /** Follows the settings. If they may have changed the count, it asks after delayMs. */
  setSettings(s: Settings, delayMs: number): void {
    const missedOne = s.version > this.#version + 1; // of two quick changes, the page may get only the second
    this.#version = s.version;
    if (!missedOne && s.cooldownMs === this.#rate.cooldownMs && s.savedTurns === this.#rate.savedTurns) return;
    this.#set(this.#turn, this.turns);
    this.#rate = s;
    this.#rateChanged = this.#turn > 0;
    this.#ask(delayMs);
  }

  /** Follows what the websocket says: the number of the user's next placement, and the wait for it. */
  update(turn: number, waitMs: number): void {
    if (turn < this.#turn) return;
    if (waitMs > 0) return this.#set(turn, { count: 0, next_ms: waitMs });
    const { count, next_ms } = this.turns;
    const used = turn - this.#turn;
    const left = this.#turn === 0 ? 0 : count - used;
    // Without a wait, a turn is left. If the user held all that they can, a placement starts the cooldown.
    this.#set(turn, { count: Math.max(left, 1), next_ms: next_ms || (left > 0 && used > 0 ? this.#rate.cooldownMs : 0) });
    if (used === 0) return;
    if (left < 1 || this.#rateChanged) this.#ask(0);
    this.#rateChanged = false;
  }

  #ask(delayMs: number): void {
    if (this.#rate.savedTurns === 1 || this.#rate.cooldownMs === 0 || this.#turn === 0) return;
    const request = ++this.#request;
    this.#timers.after("turns", delayMs, async () => {
      const me = await this.#deps.fetchMe().catch(() => null);
      if (request !== this.#request) return;
      if (me?.turns === undefined) return this.#ask(RETRY_MS);
      if (me.turn! < this.#turn) return this.#ask(0); // a placement has overtaken the answer
      this.#set(me.turn!, me.turns);
      this.#changed();
    });
  }
}
