// Shows everything that counts down: the cooldown, the saved turns, a ban, and the time until the board opens or
// closes. The "timer" is the element that shows the cooldown, or why the player cannot place. A "frozen" board is
// closed for placing. If it is also "paused", players are told that this is only a break.

import { unsettledOf } from "../../engine/pending.ts";
import { fetchBanReason } from "../base/api.ts";
import { element, h, setText } from "../base/dom.ts";
import { t } from "../base/i18n.ts";
import type { UI } from "../base/ui.ts";
import {
  bannerWords, knowsPlayerState, mayPlace, showsOutage, timerAnnouncement, timerWords, type Ban, type PlayerState,
  type TimerWords,
} from "../base/words.ts";
import type { RemoteSession } from "./remote.ts";

/** Refresh intervals of countdowns that show seconds, and of those that show minutes. */
const TICK_MS = 250;
const SLOW_TICK_MS = 5000;
/** Below this, a countdown refreshes every TICK_MS, because it will soon show seconds instead of minutes. */
const ENDS_SOON_MS = 70_000;

export interface CountdownEvents {
  /** Time has passed. The page has to call Countdowns.show. */
  tick(): void;
  /** Passes on what the timer now shows. */
  timer(words: TimerWords): void;
  /** The cooldown has ended or, on a board with saved turns, all turns are ready. `text` is the notification. */
  ready(text: string): void;
}

export class Countdowns {
  readonly #session: RemoteSession;
  readonly #ui: UI;
  readonly #events: CountdownEvents;
  readonly #turnCount = h("span", { id: "turns", role: "img", hidden: true });
  #ban: Ban = { untilMs: 0, reason: "" };
  #shownCooldownMs = 0; // the remaining cooldown, as last shown; 0 while a tile is queued
  #earningTurn = false; // at the last call of `show`, the player was still earning another turn
  #interval = 0; // the ID from setInterval
  #intervalMs = 0; // 0 while nothing counts down

  constructor(session: RemoteSession, ui: UI, events: CountdownEvents) {
    this.#session = session;
    this.#ui = ui;
    this.#events = events;
    element("timer", HTMLElement).prepend(this.#turnCount);
  }

  /** Updates all countdowns, announces the end of a cooldown, and schedules the next update. */
  show(): void {
    if (this.#session.bannedUntilMs !== this.#ban.untilMs) void this.#loadBan(this.#session.bannedUntilMs);
    // All steps use the same time. Otherwise a countdown could end between two steps, and stay on screen unrefreshed.
    const nowMs = this.#nowMs;
    this.#showBanners(nowMs);
    this.#showAndAnnounceTimer(nowMs);
    this.#scheduleTicks(nowMs);
  }

  /** The node's time, because the browser's clock may be wrong. */
  get #nowMs(): number {
    return this.#session.cooldown.serverMs ?? Date.now();
  }

  /** Records the end of the user's ban. If the ban is in force, it fetches and shows the reason. */
  async #loadBan(untilMs: number): Promise<void> {
    const ban = { untilMs, reason: "" }; // a newer ban may replace this.#ban during the fetch
    this.#ban = ban;
    if (untilMs <= this.#nowMs) return;
    ban.reason = await fetchBanReason().catch(() => "");
    this.#showBanners(this.#nowMs);
  }

  #showBanners(nowMs: number): void {
    const { settings } = this.#session;
    if (settings === null) return;
    const inMs = this.#opensOrClosesInMs(nowMs);
    // `text` says why the player cannot place, or when the board opens or closes. `countdown` is inMs in words, or "".
    const { text, left: countdown } = bannerWords(settings, this.#ban, inMs, nowMs);
    const willClose = countdown !== "" && !settings.frozen;
    if (showsOutage(this.#session)) {
      this.#ui.setBanners(settings.announcement, `${t("status.outage")}. ${t("refusal.store")}`, "");
      this.#ui.setClosing(0, "");
    } else if (willClose) {
      // The player can still place, so the countdown goes into the header instead of a banner.
      this.#ui.setBanners(settings.announcement, "", countdown); // "" hides the banner, including its countdown
      this.#ui.setClosing(inMs, /* tooltip */ text);
    } else {
      this.#ui.setBanners(settings.announcement, text, countdown);
      this.#ui.setClosing(0, text); // 0 hides the header's countdown, including its tooltip
    }
  }

  /** The time until a frozen board opens, or until an open board closes; 0 if neither is scheduled. */
  #opensOrClosesInMs(nowMs: number): number {
    const { settings } = this.#session;
    // opensMs is 0 on an open board, and closesMs is 0 on a frozen board.
    const atMs = settings === null ? 0 : settings.opensMs || settings.closesMs;
    return atMs === 0 ? 0 : Math.max(0, atMs - nowMs);
  }

  /** Updates the timer and the number of turns. It also tells screen readers, and calls events.ready when due. */
  #showAndAnnounceTimer(nowMs: number): void {
    // `armed` is the newest queued tile, or null if the queue is empty.
    const { armed, queue, turns, undoLeftMs, cooldown, settings, pending, state, user, bannedUntilMs } = this.#session;
    const unsettled = unsettledOf(pending); // the placement that has no final answer yet, or null
    // "charged" means that the node has recorded the placement, but has not put it on the board yet.
    const unsettledState = unsettled?.state === "charged" ? "charged" : "sent";
    const leftMs = cooldown.leftMs(); // the cooldown alone
    const player: PlayerState = {
      signedIn: user !== "" || this.#session.guest, // a guest is signed in automatically when they place
      // A parked session is disconnected on purpose. It counts as connected here if it knows the cooldown.
      connected: knowsPlayerState(state, user, cooldown.known),
      frozen: settings?.frozen === true || settings?.loading === true, // loading: an import or a restore is running
      paused: settings?.paused === true,
      outage: showsOutage(this.#session),
      opensInMs: this.#opensOrClosesInMs(nowMs), // timerWords ignores this field while the board is open
      bannedUntilMs,
      pending: unsettled === null ? null : unsettledState,
      armed: armed !== null, // whether any tile is queued
      leftMs: Math.max(leftMs, undoLeftMs), // player.leftMs also covers the undo delay
      queued: queue.length,
      hasTurn: leftMs === 0, // the cooldown is over
      nextTurnMs: turns?.next_ms ?? 0,
    };
    const timer = timerWords(player, nowMs);
    const totalMs = Math.max(settings?.cooldownMs ?? 0, leftMs, 1); // at least 1, to avoid dividing by zero
    const fractionLeft = timer.state === "waiting" ? leftMs / totalMs : 0;
    const showCancel = armed !== null;
    this.#ui.setTimer(timer, fractionLeft, showCancel);
    this.#events.timer(timer);
    // Idle: no tile is queued.
    // Allowed (mayPlace): the player is signed in and not banned, and the board is open. A cooldown may be running.
    const allowedAndIdle = armed === null && mayPlace(player, nowMs);
    if (allowedAndIdle) {
      const words = timerAnnouncement(this.#shownCooldownMs, leftMs); // "" except at a few points of the countdown
      if (words !== "") this.#ui.say(words);
      const cooldownJustEnded = this.#shownCooldownMs > 0 && leftMs === 0;
      if (turns === null && cooldownJustEnded) this.#events.ready(t("bell.body")); // a board without saved turns
      const justReachedLimit = this.#earningTurn && turns?.count === settings?.savedTurns;
      if (justReachedLimit) this.#events.ready(t("bell.full"));
    }
    this.#earningTurn = turns !== null && turns.next_ms > 0;
    const usableTurns = allowedAndIdle && leftMs === 0 ? (turns?.count ?? 0) : 0;
    this.#showTurnCount(usableTurns, settings?.savedTurns ?? 1);
    // A queued tile will use the next turn, so the end of this cooldown is not announced.
    this.#shownCooldownMs = armed === null ? leftMs : 0;
  }

  #showTurnCount(count: number, limit: number): void {
    this.#turnCount.hidden = count === 0;
    if (count === 0) return;
    this.#turnCount.classList.toggle("resting", !this.#earningTurn); // this class hides the timer's text
    setText(this.#turnCount, t("timer.count", { n: count }));
    this.#turnCount.title = this.#turnCount.ariaLabel = t("timer.turns", { count, limit });
  }

  /** Starts, changes or stops the interval timer, as the running countdowns need. */
  #scheduleTicks(nowMs: number): void {
    // The time left on the two long countdowns: the board's opening or closing, and the ban.
    const running = [this.#opensOrClosesInMs(nowMs), this.#ban.untilMs - nowMs].filter((ms) => ms > 0);
    const { armed, state } = this.#session;
    const waitsToPlace = this.#shownCooldownMs > 0 || this.#earningTurn || armed !== null; // armed: a tile is queued
    const waitsToReconnect = state.kind === "waiting";
    const endsSoon = running.some((ms) => ms <= ENDS_SOON_MS);
    let everyMs = 0;
    if (waitsToPlace || waitsToReconnect || endsSoon) everyMs = TICK_MS;
    else if (running.length > 0) everyMs = SLOW_TICK_MS;
    if (everyMs === this.#intervalMs) return;
    this.#intervalMs = everyMs;
    clearInterval(this.#interval);
    if (everyMs > 0) this.#interval = window.setInterval(() => this.#events.tick(), everyMs);
  }
}
