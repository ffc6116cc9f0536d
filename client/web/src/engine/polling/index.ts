// A connection that polls over HTTP (docs/protocol.md, section 14). It reads the live feed, in which each "second"
// holds one second's changes. From the feed, the config and /me, it makes the messages that a websocket would deliver.
// For a visitor who is not signed in, a cache can answer almost every request. The exception is the occasional "watcher
// report", which tells the node that this page is watching.
//
// Most pages never poll, so this folder is built as a separate script, which connection.ts loads on first use.

import type { Me } from "../../protocol/api.gen.ts";
import { parseWord, ZERO_WORD } from "../../protocol/hash.ts";
import { Code } from "../../protocol/refusals.ts";
import type * as wire from "../../protocol/wire.ts";
import { AnswerOrder } from "../answer-order.ts";
import type { Refused } from "../http.ts";
import {
  CLOSE_SIGNED_OUT, CLOSE_TRY_LATER, CLOSE_UNKNOWN, type Connection, type ConnectionEvents, type Message, type PollDeps,
} from "../session-deps.ts";
import { Timers } from "../timers.ts";
import type { FeedConfig, FeedSecond } from "./feed-api.ts";
import { FeedSync } from "./feed-sync.ts";
import { busyMs, SecondReader } from "./seconds.ts";

export { createFeed } from "./feed-api.ts";

// Waits, in milliseconds.
const HEARTBEAT_MS = 6000; // announced in Hello; the session drops a connection that is silent for 2.5 heartbeats
const CHARGED_RETRY_MS = 1000; // over HTTP, no "accepted" follows "charged", so the placement is sent again
const REPORT_EVERY_MS = 60_000; // how often the page decides whether to tell the node that it is watching
// The shortest wait between routine checks. A check asks /me for the user's status, and so finds bans, new names and
// tiles from other devices.
const CHECK_MS_MIN = 15_000;
const CHECK_MS_PER_PERSON = 5; // the node gets at most 200 checks a second from up to 360,000 people
// Caps the waits that grow with the crowd, because anybody can inflate the number of watchers.
const CROWD_WAIT_MS_MAX = 1_800_000;
// The shortest wait between new settings and a check. By then, the node that counts the user's turns normally has the
// settings too.
const SETTINGS_CHECK_MS_MIN = 1000;
const SETTINGS_CHECK_MS_PER_PERSON = 0.2;

/** These refusals show that the page's copy of the user's status is outdated, so a check follows at once. */
const CHECKED_REFUSALS: readonly number[] = [Code.banned, Code.signIn, Code.superseded, Code.turn];
const NOBODY: Me = { user: "", anonymous: false, wait_ms: 0 };

/** Joins the settings that affect a user's wait or groups into a text, for comparing. */
function userSettingsKey({ settings }: FeedConfig): string {
  return [settings.cooldown_ms, settings.saved_turns, settings.pinned_group, settings.groups_off].join();
}

export class PollConnection implements Connection {
  readonly #deps: PollDeps;
  readonly #events: ConnectionEvents;
  readonly #timers: Timers;
  readonly #lastUser: string;
  readonly #checks = new AnswerOrder();
  readonly #groupChecks = new AnswerOrder();
  #open = true;
  #config!: FeedConfig;
  #loadingConfig = false;
  #second: FeedSecond | null = null; // the newest second received
  #me: Me | null = null; // the user as announced in Hello; null until then
  #guessedUser = false; // an outage has kept the node from saying who the user is
  #turn = 0; // the highest turn number that the node has sent
  #banned = false; // whether the last status had a ban
  #waitsAsNewcomer = false; // whether the last status had a wait before the first tile

  /**
   * Starts to poll. The connection asks the node who the user is only if somebody may be signed in. lastUser is the
   * user of the previous connection, or "".
   */
  constructor(deps: PollDeps, events: ConnectionEvents, mayBeSignedIn: boolean, lastUser: string) {
    this.#lastUser = lastUser;
    this.#deps = deps;
    this.#events = events;
    this.#timers = new Timers(deps.clock);
    this.#run(mayBeSignedIn).catch((err) => this.#fail(err));
  }

  close(): void {
    this.#open = false;
    this.#timers.cancel("check", "report");
  }

  #emit(m: Message): void {
    if (this.#open) this.#events.message(m);
  }

  /** Closes the connection, and reports the close code that matches an error of feed-api.ts. */
  #fail(err: unknown): void {
    if (!this.#open) return;
    this.close();
    const signedOut = (err as Refused).message === "status 401";
    if (signedOut) this.#events.closed(CLOSE_SIGNED_OUT);
    else this.#events.closed(busyMs(err) === null ? CLOSE_UNKNOWN : CLOSE_TRY_LATER);
  }

  async #run(mayBeSignedIn: boolean): Promise<void> {
    this.#config = await this.#deps.feed.config();
    const { epoch, auth, poll, server_time_ms } = this.#config;
    this.#emit({ type: "advice", poll: poll === true });
    const reader = new SecondReader(this.#deps, epoch, server_time_ms);
    const externalSignIn = auth === "proxy" || auth === "jwt"; // the page cannot know whether somebody has signed in
    // Hello is emitted only after the feed has answered. The config is no proof that the node is up, since a cache may
    // serve it.
    await reader.read(() => this.#open, (second) => {
      const first = this.#second === null;
      this.#second = second;
      if (first) this.#emitHello(reader, mayBeSignedIn || externalSignIn).catch((err) => this.#fail(err));
      else if (this.#me !== null) this.#onSecond(second, reader);
    });
  }

  /** Emits Hello, the newest second and the user's status, and starts the periodic requests. */
  async #emitHello(reader: SecondReader, mayBeSignedIn: boolean): Promise<void> {
    // The request for the user needs the store. So during an outage, the previous user stays until it is over.
    this.#guessedUser = mayBeSignedIn && this.#second!.outage;
    let me = NOBODY;
    if (this.#guessedUser) me = { ...NOBODY, user: this.#lastUser };
    else if (mayBeSignedIn) me = await this.#deps.feed.me();
    if (!this.#open) return;
    this.#me = me;
    this.#emit({
      type: "hello", epoch: parseWord(this.#config.epoch), incarnation: ZERO_WORD, tick: 0,
      serverTimeMs: reader.serverMs, heartbeatMs: HEARTBEAT_MS, user: me.user, me: null, settings: this.#config.parsed,
      newFeedSync: (board, host) => new FeedSync(this.#deps, board, host),
    });
    this.#onSecond(this.#second!, reader);
    if (!this.#guessedUser) this.#setStatus(me);
    this.#scheduleWatcherReport(REPORT_EVERY_MS * this.#deps.random());
  }

  #onSecond(second: FeedSecond, { serverMs }: SecondReader): void {
    if (second.settingsVersion > this.#config.settings.version) void this.#loadConfig();
    this.#emit({ type: "advice", poll: second.poll });
    this.#emit({ type: "second", second, serverMs });
    this.#emit({ type: "outage", active: second.outage });
    if (this.#guessedUser && !second.outage) {
      this.#guessedUser = false;
      this.#scheduleCheck(this.#crowdWaitMs(SETTINGS_CHECK_MS_PER_PERSON) * this.#deps.random());
    }
  }

  /**
   * Fetches the config, and emits its settings if they are newer. After a failure or a stale copy, #onSecond tries
   * again.
   */
  async #loadConfig(): Promise<void> {
    if (this.#loadingConfig) return;
    this.#loadingConfig = true;
    const before = this.#config;
    const config = await this.#deps.feed.config().catch(() => before);
    this.#loadingConfig = false;
    if (config.epoch !== before.epoch || config.settings.version <= before.settings.version) return;
    this.#config = config;
    this.#emit({ type: "settingsChanged", tick: 0, settings: config.parsed });
    // The config omits the newcomers' wait, so any new version of the settings may have shortened that wait.
    if (userSettingsKey(config) === userSettingsKey(before) && !this.#waitsAsNewcomer) return;
    if (this.#me!.user === "") {
      void this.#announceGroups();
    } else {
      const jitterMs = this.#crowdWaitMs(SETTINGS_CHECK_MS_PER_PERSON) * this.#deps.random();
      this.#scheduleCheck(SETTINGS_CHECK_MS_MIN + jitterMs);
    }
  }

  /** Returns a wait that grows with the crowd. */
  #crowdWaitMs(msPerPerson: number): number {
    return Math.min(CROWD_WAIT_MS_MAX, (this.#second!.online + this.#second!.watchers) * msPerPerson);
  }

  #scheduleWatcherReport(ms: number): void {
    if (!this.#open) return;
    this.#timers.after("report", ms, () => {
      const oneIn = this.#second!.report;
      // Each page reports with a probability of 1 / oneIn. The node counts each report as `oneIn` watchers.
      if (this.#deps.random() * oneIn < 1) this.#deps.feed.report(oneIn).catch(() => {});
      this.#scheduleWatcherReport(REPORT_EVERY_MS);
    });
  }

  // ---- the user ----

  send(m: wire.ClientMessage): void {
    if (m.type !== "place") return;
    void this.#deps.feed.place(m).then((answer) => {
      this.#turn = Math.max(this.#turn, answer.nextTurn);
      this.#emit(answer);
      // A notice makes the session resend its unsettled placement.
      if (answer.verdict === "charged") this.#emit({ type: "notice", code: 0, retryMs: CHARGED_RETRY_MS, detail: "" });
      const banHasEnded = this.#banned && answer.verdict === "accepted";
      if (CHECKED_REFUSALS.includes(answer.code) || banHasEnded) this.checkUser();
      else this.#scheduleRoutineCheck();
    });
  }

  checkUser(): void {
    if (this.#me !== null) this.#scheduleCheck(0);
  }

  #scheduleRoutineCheck(): void {
    if (this.#timers.has("check")) return;
    const waitMs = Math.max(CHECK_MS_MIN, this.#crowdWaitMs(CHECK_MS_PER_PERSON));
    this.#scheduleCheck(waitMs * (1 + this.#deps.random()));
  }

  #scheduleCheck(ms: number): void {
    if (this.#open) this.#timers.after("check", ms, () => void this.#check());
  }

  /** Fetches the user's status. A new name or role needs a new Hello, so "move" tells the session to reconnect. */
  async #check(): Promise<void> {
    const isNewest = this.#checks.ask();
    const me = await this.#deps.feed.me().catch(() => null);
    if (me === null || !isNewest()) this.#scheduleRoutineCheck();
    else if (me.user !== this.#me!.user || me.role !== this.#me!.role) this.#announceChange(me);
    else this.#setStatus(me);
  }

  #announceChange({ identity }: Me): void {
    const otherAccount = identity !== this.#me!.identity;
    this.#emit({ type: "move", withinMs: 0, otherAccount });
  }

  /** Emits the user's groups, turn and ban, and schedules the next check. */
  #setStatus({ user, anonymous, turn = 0, wait_ms, banned_until_ms = 0 }: Me): void {
    void this.#announceGroups();
    if (user === "") return;
    // A lower turn means that this status is outdated: a placement was answered while it was under way.
    if (turn >= this.#turn) {
      this.#turn = turn;
      this.#banned = banned_until_ms > 0;
      this.#waitsAsNewcomer = turn === 1 && wait_ms > 0;
      this.#emit({ type: "me", turn, waitMs: wait_ms, bannedUntilMs: banned_until_ms });
    }
    // Turn numbers start at 1. An anonymous user who has never placed, and is not banned, gets no routine checks.
    const hasOnlyLooked = anonymous && this.#turn <= 1 && banned_until_ms <= 0;
    if (!hasOnlyLooked) this.#scheduleRoutineCheck();
  }

  /** Emits the IDs of the followed and the pinned group. Their versions are unknown here, and given as 0. */
  async #announceGroups(): Promise<void> {
    const { groups_off, pinned_group = "" } = this.#config.settings;
    const isNewest = this.#groupChecks.ask();
    const canFollow = !groups_off && this.#me!.user !== "";
    const followed = canFollow ? await this.#deps.feed.following().catch(() => null) : "";
    if (followed === null || !isNewest()) return;
    const pinned = groups_off ? "" : pinned_group;
    this.#emit({ type: "groups", followed, followedVersion: 0, pinned, pinnedVersion: 0 });
  }
}
