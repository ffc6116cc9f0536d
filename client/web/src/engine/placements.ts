// Follows the user's placements to their final answer.
//
// A tile is "armed" while it waits in the queue for the cooldown, or for the undo delay in which the player can cancel
// it. The setting savedTurns is also the capacity of the queue. A tile is "due" when its wait is over. It then leaves
// the queue and becomes "pending" (pending.ts). If `reserving` is set, a pending tile is first "held": it is not sent
// until the page has reserved the tile in the player's group.
//
// One tile at a time is sent. A retry repeats the turn (the placement's number) and the nonce (its random ID), so the
// node counts the tile once. During an outage, armed and pending tiles wait, and new tiles are refused.

import { Code, isTransient, type Refusal } from "../protocol/refusals.ts";
import { isProtected, type Settings } from "../protocol/settings.ts";
import type * as wire from "../protocol/wire.ts";
import { Cooldown } from "./cooldown.ts";
import { ANSWER_MS_MAX, PendingPlacements, type Pending } from "./pending.ts";
import type { ColouredTile } from "./scene.ts";
import type { PlaceResult, SessionDeps, SessionEvents } from "./session-deps.ts";
import type { Timers } from "./timers.ts";
import { TurnCounter } from "./turns.ts";

/** How often a placement is retried after transient refusals, such as "busy". */
const BUSY_RETRIES_MAX = 3;
/** The shortest wait before a retry, even if the node's notice or answer asks for less. */
export const NOTICE_RETRY_MS_MIN = 500;
/**
 * A due tile waits this long for an outdated board to catch up, in case the board has the tile's colour already. After
 * that, the tile is sent anyway.
 */
const CATCH_UP_MS_MAX = 2000;
const CATCH_UP_POLL_MS = 200;
/** The pause between two tiles of the queue, to stay within the node's rate limit. */
const QUEUE_PAUSE_MS = 150;
/** A tile that waits for its address is sent up to this much later, so that the same neighbour is not always first. */
export const ADDRESS_JITTER_MS = 1000;
/** A held tile waits this long for the page to release it. Then it is sent anyway. */
export const HELD_MS_MAX = 1000;

/** What placements need of the session. */
export interface SessionView {
  readonly settings: Settings | null;
  /** The signed-in user, "" for none. */
  readonly user: string;
  /** Whether the session is connected and has received Hello. */
  readonly connected: boolean;
  /** Whether the board is up to date. */
  readonly live: boolean;
  /** Whether an outage interrupts painting. */
  readonly outage: boolean;
  send(m: wire.ClientMessage): void;
  /** The colour of a tile; null if its chunk is not subscribed or is outdated. */
  colourAt(x: number, y: number): number | null;
  /** The last sequence applied to a chunk; Infinity if it is not subscribed. */
  sequenceOf(chunk: number): number;
}

/** Returns the code with which the node would refuse a tile under these settings, or Code.ok. */
function refusalCode(settings: Settings, { x, y, colour }: ColouredTile): number {
  if (settings.loading) return Code.loading;
  if (x < 0 || y < 0 || x >= settings.width || y >= settings.height) return Code.bounds;
  if (settings.palette[colour]?.closed !== false) return Code.colour; // the colour is closed, or not in the palette
  if (settings.frozen) return Code.frozen;
  return isProtected(settings, { x, y }) ? Code.protected : Code.ok;
}

/**
 * Reports whether another tab or device has certainly used the turn of a superseded placement. If several turns have
 * passed, an unanswered copy of the placement may have used that turn itself.
 */
function hasLostTurn({ turn, copies }: Pending, { nextTurn }: wire.Placed): boolean {
  return nextTurn === turn + 1 || (nextTurn > turn && copies === 0);
}

export class Placements {
  readonly pending = new PendingPlacements();
  readonly cooldown: Cooldown;
  readonly turnCounter: TurnCounter;
  /**
   * While this is set, a due tile is held back until `release` is called. Meanwhile the page reserves the tile in the
   * player's group, so that two members do not paint the same tile.
   */
  reserving = false;
  readonly #deps: SessionDeps;
  readonly #events: SessionEvents;
  readonly #timers: Timers;
  readonly #session: SessionView;
  #turn: number | null = null; // the number of the user's next placement; null until the node has sent it
  #queue: { readonly tile: ColouredTile; readonly undoUntilMs: number }[] = [];
  #queuePausesUntilMs = 0;
  #waitsForAddress = false; // `cooldown` counts down to the address's next tile; the player's own cooldown is over

  constructor(deps: SessionDeps, events: SessionEvents, timers: Timers, session: SessionView) {
    this.#deps = deps;
    this.#events = events;
    this.#timers = timers;
    this.#session = session;
    this.cooldown = new Cooldown(deps.clock);
    this.turnCounter = new TurnCounter(deps, timers, () => events.me());
  }

  /** Resets all state when the user changes or signs out. */
  reset(): void {
    this.#turn = null;
    this.#waitsForAddress = false;
    this.cooldown.reset();
    this.drop();
  }

  /** Drops the pending and armed placements when the user or the board changes. It reports armed ones. */
  drop(): void {
    if (this.pending.all.length === 0 && this.#queue.length === 0) return;
    const hadArmed = this.#queue.length > 0;
    this.pending.clear();
    this.#queue = [];
    this.#scheduleArmed();
    this.#events.pending();
    if (hadArmed) this.#events.refused(Code.turn); // "Your tile was not placed. Please try again."
  }

  /** Removes the pending placements that the engine's board now includes. */
  removeApplied(): void {
    const removed = this.pending.removeApplied((chunk) => this.#session.sequenceOf(chunk));
    if (removed) this.#events.pending();
  }

  /** Updates the user's turn and cooldown, and reschedules the armed tiles. */
  setTurn(turn: number, waitMs: number): void {
    this.#turn = turn;
    this.#waitsForAddress = false;
    this.cooldown.set(waitMs);
    this.turnCounter.update(turn, waitMs);
    this.#events.me();
    this.#scheduleArmed();
  }

  /** The armed placements, oldest first. */
  get queue(): readonly ColouredTile[] {
    return this.#queue.map(({ tile }) => tile);
  }

  /** The newest placement in the queue, or null. All queued placements are armed, and the oldest is sent first. */
  get armed(): ColouredTile | null {
    return this.#queue.at(-1)?.tile ?? null;
  }

  /** Cancels the newest `count` armed placements. */
  disarm(count = 1): void {
    const cancelled = this.#queue.splice(-count);
    if (cancelled.length === 0) return;
    this.#scheduleArmed();
    this.#events.pending();
  }

  /** Cancels the armed placement on one tile, if there is one. */
  disarmAt(x: number, y: number): void {
    this.#queue = this.#queue.filter((other) => other.tile.x !== x || other.tile.y !== y);
    this.#scheduleArmed();
    this.#events.pending();
  }

  /** The remaining undo delay of the first armed tile. */
  get undoLeftMs(): number {
    return Math.max(0, (this.#queue[0]?.undoUntilMs ?? 0) - this.#deps.clock.now());
  }

  /**
   * Drops the armed tiles that new settings forbid, and reports the first refusal. The player can then choose again.
   * A tile that waits for its address is tried again, because the host may have allowed more players.
   */
  recheck(settings: Settings): void {
    if (this.#waitsForAddress) this.#waitForAddress(0);
    const code = this.queue.map((tile) => refusalCode(settings, tile)).find((c) => c !== Code.ok);
    if (code === undefined) return;
    this.#queue = this.#queue.filter(({ tile }) => refusalCode(settings, tile) === Code.ok);
    this.#scheduleArmed();
    this.#events.pending();
    this.#events.refused(code);
  }

  /** Shows the wait for the address's next tile as a cooldown, which also holds the queue back. */
  #waitForAddress(waitMs: number): void {
    this.#waitsForAddress = true;
    this.cooldown.set(waitMs + ADDRESS_JITTER_MS * this.#deps.random());
    this.#scheduleArmed();
    this.#events.me();
  }

  /** How long the first armed tile still has to wait. */
  get #waitMs(): number {
    return Math.max(this.cooldown.leftMs(), this.undoLeftMs, this.#queuePausesUntilMs - this.#deps.clock.now());
  }

  get #canSend(): boolean {
    return this.#session.connected && !this.#session.outage;
  }

  #scheduleArmed(): void {
    if (this.#queue.length === 0) this.#timers.cancel("armed");
    else this.#timers.after("armed", this.#waitMs, () => this.#sendArmed(CATCH_UP_MS_MAX));
  }

  /**
   * Sends the first armed tile if its wait is over and the node can be reached. It waits up to catchUpMs for an
   * outdated board.
   */
  #sendArmed(catchUpMs: number): void {
    // These cases need no timer, because setTurn, receive or resumeIn schedules the queue again.
    if (!this.#canSend || this.#turn === null || this.pending.unsettled !== null) return;
    if (this.#waitMs > 0) return this.#scheduleArmed();
    if (!this.#session.live && catchUpMs > 0) {
      return this.#timers.after("armed", CATCH_UP_POLL_MS, () => this.#sendArmed(catchUpMs - CATCH_UP_POLL_MS));
    }
    const { tile } = this.#queue.shift()!;
    const refusal = this.#refusal(tile);
    if (refusal === null) this.#sendOrHold(tile);
    this.#queuePausesUntilMs = this.#queue.length > 0 ? this.#deps.clock.now() + QUEUE_PAUSE_MS : 0;
    this.#scheduleArmed();
    this.#events.pending();
    if (refusal === "same") this.#events.alreadyRight(tile);
    else if (refusal !== null) this.#events.refused(refusal);
  }

  /**
   * Returns why a tile can be neither sent nor armed, or null. Besides the node's codes, there are three reasons.
   * "early": the session is not ready. "unsettled": the previous tile has no final answer. "same": the tile has this
   * colour already.
   */
  #refusal(tile: ColouredTile): Refusal | null {
    const settings = this.#session.settings;
    if (settings === null || !this.#session.connected) return "early";
    if (this.#session.outage) return Code.store;
    if (this.#session.user === "") return Code.signIn;
    if (this.#turn === null) return "early";
    // If savedTurns is 1, a new tile is refused until the previous tile is settled. With more turns, it queues.
    if (this.pending.unsettled !== null && settings.savedTurns === 1) return "unsettled";
    const code = refusalCode(settings, tile);
    if (code !== Code.ok) return code;
    const currentColour = this.pending.colourAt(tile.x, tile.y) ?? this.#session.colourAt(tile.x, tile.y);
    return currentColour === tile.colour ? "same" : null;
  }

  /**
   * Refuses, sends or arms a placement. It is armed if it has to wait for the undo delay, the cooldown or earlier
   * tiles. It replaces an armed placement on the same tile. If the queue is still full, it replaces the newest entry.
   */
  place(x: number, y: number, colour: number, undoMs = 0): PlaceResult {
    const tile = { x, y, colour };
    const code = this.#refusal(tile);
    if (code !== null) return { ok: false, code };
    this.#queue = this.#queue.filter((other) => other.tile.x !== x || other.tile.y !== y);
    if (this.#queue.length >= this.#session.settings!.savedTurns) this.#queue.pop();
    const behindOthers = this.#queue.length > 0 || this.pending.unsettled !== null;
    const armed = undoMs > 0 || this.cooldown.leftMs() > 0 || behindOthers;
    if (armed) this.#queue.push({ tile, undoUntilMs: this.#deps.clock.now() + undoMs });
    else this.#sendOrHold(tile);
    this.#scheduleArmed();
    this.#events.pending();
    return { ok: true, armed };
  }

  #sendOrHold({ x, y, colour }: ColouredTile): void {
    const placement = this.pending.add(this.#turn!, this.#deps.nonce(), x, y, colour, this.#deps.clock.now());
    if (this.reserving) this.#hold(placement);
    else this.#send(placement);
  }

  /** Offers a placement to the page. The retry timer sends it if the page does not call `release` in time. */
  #hold(placement: Pending): void {
    placement.state = "held";
    placement.retryAtMs = this.#deps.clock.now() + HELD_MS_MAX;
    this.#scheduleRetry();
    this.#events.held(placement);
  }

  /**
   * Sends `to` in place of the held tile `from`. If `to` is null or has its colour already, nothing is sent and the
   * player keeps the turn. Returns false if `from` is no longer held.
   */
  release(from: ColouredTile, to: ColouredTile | null): boolean {
    const placement = this.pending.unsettled;
    if (placement?.state !== "held" || placement.x !== from.x || placement.y !== from.y) return false;
    if (to !== null && this.#session.colourAt(to.x, to.y) !== to.colour) {
      Object.assign(placement, { x: to.x, y: to.y, colour: to.colour });
      this.#send(placement);
    } else {
      this.pending.remove(placement);
      if (to !== null) this.#events.alreadyRight(to);
      this.#scheduleArmed();
    }
    this.#events.pending();
    return true;
  }

  /** Resends the unsettled placement after a reconnect. */
  resend(): void {
    const placement = this.pending.unsettled;
    if (placement !== null) this.#send(placement);
  }

  /** Sends the tiles that an outage has kept back, in ms. */
  resumeIn(ms: number): void {
    this.#queuePausesUntilMs = this.#deps.clock.now() + ms;
    const placement = this.pending.unsettled;
    if (placement !== null) placement.retryAtMs = this.#queuePausesUntilMs;
    this.#scheduleRetry();
    this.#scheduleArmed();
  }

  /** Retries the unsettled placement in at most ms. */
  retryIn(ms: number): void {
    const placement = this.pending.unsettled;
    if (placement === null) return;
    placement.retryAtMs = Math.min(placement.retryAtMs, this.#deps.clock.now() + ms);
    this.#scheduleRetry();
  }

  #send(placement: Pending): void {
    if (placement.state === "held") placement.state = "sent";
    placement.copies++;
    placement.retryAtMs = this.#deps.clock.now() + ANSWER_MS_MAX;
    const { turn, nonce, x, y, colour } = placement;
    this.#session.send({ type: "place", turn, nonce, x, y, colour });
    this.#scheduleRetry();
  }

  #scheduleRetry(): void {
    const placement = this.pending.unsettled;
    if (placement === null) return this.#timers.cancel("place");
    this.#timers.after("place", Math.max(0, placement.retryAtMs - this.#deps.clock.now()), () => {
      const unsettled = this.pending.unsettled;
      if (unsettled !== null && this.#canSend) this.#send(unsettled);
    });
  }

  /** Handles the node's answer to a placement. */
  receive(m: wire.Placed): void {
    if (m.nextTurn > 0) this.#turn = m.nextTurn; // 0 means that the answer names no turn
    const recorded = m.verdict === "accepted" || m.verdict === "charged";
    if (recorded || (m.verdict === "refused" && m.code === Code.cooldown)) {
      this.#waitsForAddress = false;
      this.cooldown.set(m.waitMs);
      this.turnCounter.update(this.#turn!, m.waitMs);
    }
    const placement = this.pending.find(m);
    if (placement === null) {
      if (m.verdict === "accepted") this.#events.placedElsewhere(m);
    } else if (placement.state !== "accepted") {
      this.#onAnswer(placement, m);
    }
    this.#scheduleArmed();
    this.#events.me();
  }

  #onAnswer(placement: Pending, m: wire.Placed): void {
    const now = this.#deps.clock.now();
    switch (m.verdict) {
      case "accepted":
        placement.state = "accepted";
        placement.chunk = m.chunk;
        placement.sequence = m.sequence;
        this.#events.accepted(placement);
        this.removeApplied();
        break;
      case "charged":
        placement.state = "charged";
        placement.retryAtMs = now + ANSWER_MS_MAX;
        break;
      case "unknown":
        placement.retryAtMs = now + Math.max(NOTICE_RETRY_MS_MIN, m.waitMs);
        break;
      case "refused":
        this.#onRefusal(placement, m);
    }
    this.#scheduleRetry();
    this.#events.pending();
  }

  #onRefusal(placement: Pending, m: wire.Placed): void {
    placement.copies--;
    if (placement.state === "charged" && m.code === Code.superseded) {
      // The user has placed a newer tile. This placement was recorded, so it has reached the board before that tile.
      return this.pending.remove(placement);
    }
    // A recorded placement always reaches the board. If the node refuses a retry, only that retry has failed.
    // "Busy" does not say whether an earlier, unanswered copy was recorded.
    const mayBeRecorded = placement.state === "charged" || (placement.copies > 0 && m.code === Code.busy);
    // The store's refusals begin some seconds before the node reports an outage. The tile outlasts both.
    let retry = mayBeRecorded || m.code === Code.store;
    if (!retry && isTransient(m.code, m.waitMs)) {
      placement.retries++;
      retry = placement.retries <= BUSY_RETRIES_MAX;
    }
    if (retry) {
      const waitMs = Math.max(NOTICE_RETRY_MS_MIN, m.waitMs) * (1 + this.#deps.random());
      placement.retryAtMs = this.#deps.clock.now() + waitMs;
      return;
    }
    this.pending.remove(placement);
    if (m.code === Code.superseded && hasLostTurn(placement, m)) {
      this.#requeue(placement);
      this.cooldown.set(m.waitMs);
      return this.turnCounter.update(m.nextTurn, m.waitMs);
    }
    if (m.code === Code.address) {
      this.#requeue(placement);
      this.#waitForAddress(m.waitMs);
    }
    if (m.code === Code.banned || m.code === Code.signIn) this.#queue = []; // the armed tiles would be refused too
    this.#events.refused(m.code);
  }

  /** Puts a tile back at the head of the queue, unless the player has queued another colour for it. */
  #requeue({ x, y, colour }: ColouredTile): void {
    const isReplaced = this.queue.some((tile) => tile.x === x && tile.y === y);
    if (!isReplaced) this.#queue.unshift({ tile: { x, y, colour }, undoUntilMs: 0 });
  }
}
