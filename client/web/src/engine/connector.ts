// Chooses between the two kinds of connection: a websocket and polling. To switch, the connector opens the new kind
// beside the old kind. It closes the old kind when the new kind delivers Hello, the first message of a connection. The
// session sees a single connection, which delivers a second Hello after a switch.

import type { ClientMessage } from "../protocol/wire.ts";
import {
  CLOSE_RESTART, CLOSE_SIGNED_OUT, CLOSE_TRY_LATER, WORKED_MS_MIN, type Connection, type ConnectionEvents, type Message,
  type SessionDeps,
} from "./session-deps.ts";
import { Timers } from "./timers.ts";

/**
 * The page tries polling after this many websockets in a row have failed before Hello, were cut soon after Hello,
 * or were refused as busy.
 */
const FAILURES_MAX = 2;
// Waits, in milliseconds.
const HANG_MS = 6000; // if no Hello arrives in this time, the page opens the other kind too
const BASE_MS_MAX = 12_000; // if a websocket leaves the subscription unanswered this long, the page polls
const SWITCH_MS_MIN = 3000; // the shortest wait before a switch, in which caches pick up the new /api/v1/config
// Each page also waits a random part of the "spread", so that a crowd does not switch at once.
const SWITCH_SPREAD_MS_MIN = 10_000;
const SWITCH_SPREAD_MS_PER_PERSON = 1; // a thousand pages switch in a second
const SWITCH_SPREAD_MS_MAX = 1_800_000; // a cap, because anybody can inflate the number of watchers
const SWITCH_BACKOFF_MS_MAX = 600_000; // the spread doubles up to this while switches fail

/** With these codes, the node itself has closed a websocket, so the network is not to blame. */
const CLOSED_BY_NODE: readonly number[] = [CLOSE_RESTART, CLOSE_TRY_LATER, CLOSE_SIGNED_OUT];

type Kind = "socket" | "poll";

interface ConnectorDeps extends Pick<SessionDeps, "clock" | "random"> {
  socket(events: ConnectionEvents): Connection;
  poll(events: ConnectionEvents, mayBeSignedIn: boolean, lastUser: string): Connection;
}

export class Connector {
  /** Whether the node asks pages to poll. */
  nodeWantsPolling = false;
  /** Whether the browser may have a session cookie. */
  mayBeSignedIn = false;
  readonly #deps: ConnectorDeps;
  readonly #timers: Timers;
  readonly #connections = new Map<Kind, Connection>();
  #events!: ConnectionEvents;
  #currentKind: Kind = "socket"; // the kind that delivered the last Hello, or that connect is to try first
  #hasHello = false; // a Hello has arrived since the last call of connect
  #everHadHello = false; // if true, the page has a board to show while it reconnects
  #triedBoth = false; // #openOtherKind has run since the last call of connect
  #busy = false; // since the last call of connect, the server has refused a connection as busy
  #socketFailures = 0; // websockets in a row that have failed before Hello, not counting refusals
  #socketRefusals = 0; // websockets that the server has refused as busy, since a websocket last worked
  #socketCuts = 0; // websockets that were cut after Hello, since a websocket last worked
  #switchAttempts = 0; // since a websocket last worked, or the page last followed a request to poll
  #user = ""; // of the last Hello
  #people = 0; // how many people are online

  constructor(deps: ConnectorDeps) {
    this.#deps = deps;
    this.#timers = new Timers(deps.clock);
  }

  /** Opens a connection for the session. The caller must have closed the previous connection. */
  connect(events: ConnectionEvents): Connection {
    this.#events = events;
    this.#hasHello = this.#triedBoth = this.#busy = false;
    this.#open(this.nodeWantsPolling ? "poll" : this.#currentKind);
    this.#timers.after("hang", HANG_MS, () => this.#openOtherKind());
    const current = () => this.#connections.get(this.#currentKind);
    return {
      send: (m: ClientMessage) => current()?.send(m),
      checkUser: () => current()?.checkUser?.(),
      close: () => this.#closeAll(),
    };
  }

  #closeAll({ except }: { except?: Kind } = {}): void {
    this.#timers.cancel("hang", "switch", "trial");
    for (const [kind, connection] of this.#connections) {
      if (kind === except) continue;
      connection.close();
      this.#connections.delete(kind);
    }
  }

  /** Opens a connection of this kind, unless one is open. It opens no websocket while the node asks pages to poll. */
  #open(kind: Kind): void {
    if (this.#connections.has(kind) || (kind === "socket" && this.nodeWantsPolling)) return;
    const events: ConnectionEvents = {
      message: (m) => this.#receive(kind, m),
      closed: (code) => this.#onClose(kind, code),
    };
    this.#connections.set(kind, this.#deps[kind](events, this.mayBeSignedIn, this.#user));
  }

  /** Opens the kind that is not open and has not just failed. It does so only once for each call of connect. */
  #openOtherKind(failed?: Kind): void {
    if (this.#triedBoth) return;
    this.#triedBoth = true;
    for (const kind of ["socket", "poll"] as const) if (kind !== failed) this.#open(kind);
  }

  #receive(kind: Kind, m: Message): void {
    if (m.type === "hello") {
      if (kind === "socket") this.#socketFailures = this.#socketRefusals = 0;
      if (kind !== this.#currentKind && this.nodeWantsPolling) this.#switchAttempts = 0;
      this.#currentKind = kind;
      this.#hasHello = this.#everHadHello = true;
      this.#user = m.user;
      this.mayBeSignedIn ||= m.user !== "";
      this.#closeAll({ except: kind });
    }
    if (kind === "socket") this.#judgeSocket(m);
    const current = this.#hasHello && kind === this.#currentKind;
    // A polling connection passes on which kind the node wants, in "advice" messages that it makes itself. Over a
    // websocket, the settings carry that wish.
    if (m.type === "advice" && (current || !this.#hasHello)) this.nodeWantsPolling = m.poll;
    else if (kind === "socket" && "settings" in m) this.nodeWantsPolling = m.settings.polling;
    else if (m.type === "heartbeat") this.#people = m.online;
    else if (m.type === "second") this.#people = m.second.online + m.second.watchers;
    if (!current) return;
    // The wait before a switch depends on #people, which is not known yet at Hello or at the first advice.
    // Each later advice is followed by a "second" message, which plans the switch.
    if (m.type !== "hello" && m.type !== "advice") this.#planSwitch();
    this.#events.message(m);
  }

  /** Finds out whether a websocket works. A firewall may let Hello pass, and then drop or cut what follows. */
  #judgeSocket(m: Message): void {
    if (m.type === "hello") {
      this.#timers.after("trial", BASE_MS_MAX, () => {
        this.#switchAttempts = Infinity; // each further trial stalls the page again, so the next one comes late
        this.#open("poll");
      });
    } else if (m.type === "base") {
      this.#timers.after("trial", WORKED_MS_MIN, () => {
        this.#socketCuts = this.#switchAttempts = 0;
      });
    }
  }

  /** Schedules a switch if the current kind is not the kind that the node wants. Otherwise it cancels the switch. */
  #planSwitch(): void {
    const wanted = this.nodeWantsPolling ? "poll" : "socket";
    if (wanted === this.#currentKind) return this.#timers.cancel("switch");
    if (this.#timers.has("switch") || this.#connections.has(wanted)) return;
    const backoffMs = Math.min(SWITCH_BACKOFF_MS_MAX, SWITCH_SPREAD_MS_MIN * 2 ** this.#switchAttempts);
    const spreadMs = Math.max(backoffMs, Math.min(SWITCH_SPREAD_MS_MAX, this.#people * SWITCH_SPREAD_MS_PER_PERSON));
    this.#timers.after("switch", SWITCH_MS_MIN + spreadMs * this.#deps.random(), () => {
      this.#switchAttempts++;
      this.#open(wanted);
      // If the new kind delivers no Hello, the page abandons the switch.
      this.#timers.after("hang", 2 * HANG_MS, () => this.#closeAll({ except: this.#currentKind }));
    });
  }

  /** Counts a websocket that has ended before Hello, and tries polling if there have been too many. */
  #onSocketFailed(busy: boolean): void {
    if (busy) {
      this.#socketRefusals++;
      // Polling costs a busy node more than a websocket. So a page that has a board waits for a second refusal. A page
      // without a board polls at once.
      if (this.#socketRefusals >= FAILURES_MAX || !this.#everHadHello) this.#openOtherKind("socket");
    } else {
      this.#socketFailures++;
      if (this.#socketFailures >= FAILURES_MAX) this.#openOtherKind("socket");
    }
  }

  #onClose(kind: Kind, code: number): void {
    this.#connections.delete(kind);
    if (this.#hasHello && kind !== this.#currentKind) return this.#timers.cancel("hang"); // a switch has failed
    const busy = code === CLOSE_TRY_LATER;
    this.#busy ||= busy;
    // Before Hello, the other kind may still work. But without a valid sign-in, the node refuses both kinds.
    if (!this.#hasHello && code !== CLOSE_SIGNED_OUT) {
      if (kind === "poll") this.#openOtherKind(kind);
      else this.#onSocketFailed(busy);
      if (this.#connections.size > 0) return; // the other kind is still connecting
    }
    if (this.#timers.has("trial") && !CLOSED_BY_NODE.includes(code)) { // cut before it has worked
      this.#socketCuts++;
      if (this.#socketCuts >= FAILURES_MAX) this.#currentKind = "poll";
    }
    this.#closeAll();
    this.#events.closed(this.#busy && !this.#hasHello ? CLOSE_TRY_LATER : code);
  }
}
