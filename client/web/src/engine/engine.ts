// The engine combines the session (session.ts), which talks to a node, with the painter (painter.ts), which draws the
// board. It runs in a worker where possible (start-engine.ts). The page, which is the code that uses the DOM, sends it
// commands. The engine answers with reports of tiles, events and the session's status (worker-messages.ts).
//
// Read this file first, then session.ts and board.ts. ARCHITECTURE.md defines chunk, frame and turn. docs/protocol.md
// describes the node's messages, such as Hello and Base. The engine adds these words:
//   tick      the number of a frame from the node. The browser's redraws are "animation frames"
//   scope     the rectangle of chunks that the session subscribes to. On a small board, that is the whole board
//   mirror    a copy of a board across the worker's boundary, usually the page's copy of the live board (mirror.ts)
//   snapshot  a past or saved board, shown instead of the live board (snapshot.ts)
//   overview  a scaled-down picture of a large board, shown outside the scope
//   sector    250x250 tiles that the painter caches in one canvas (sectors.ts)
//   scene     everything to draw besides the board's tiles (scene.ts)
//   armed     a placement that waits in the queue, and can still be cancelled (placements.ts)
//   pending   a placement that has left the queue, but is not on the engine's board yet (pending.ts)
//   held      a pending placement that is not sent yet, while the page reserves its tile in the player's group
//   unsettled a pending placement that has no final answer from the node yet
//   second    one second's changes in the live feed, which a page without a websocket polls (polling/)
//   watcher   a person whose page polls
//   feature   a part of the page that loads on first use (../features/)

import { isNear, rectChunks, sameRect } from "../protocol/grid.ts";
import type { AnyCanvas } from "./canvas.ts";
import { browserClock } from "./clock.ts";
import { connect, poll } from "./connection.ts";
import { Connector } from "./connector.ts";
import { fetchBoard, fetchMe, proxyWantsSignIn, setBaseURL } from "./http.ts";
import { ChangeTracker } from "./mirror.ts";
import { Painter } from "./painter.ts";
import { Session } from "./session.ts";
import { chunksToFollow } from "./subscription.ts";
import type { Answer, Call, Command, EngineEvent, Report, Status } from "./worker-messages.ts";

/**
 * Changes within this many tiles of the selected tile or the cursor are reported at once, since the player may aim
 * there. Those two tiles are the "focus", and such changes are "urgent".
 */
const FOCUS_REACH = 3;
/** All other changes reach the mirror within this time. */
const MIRROR_LAG_MS_MAX = 1000;
/** The shortest interval between two changes of the subscription. */
const FOLLOW_PAUSE_MS = 250;

export class Engine {
  readonly #connector = new Connector({ clock: browserClock, random: Math.random, socket: connect, poll });
  readonly #session: Session;
  readonly #painter: Painter;
  readonly #changes: ChangeTracker;
  readonly #report: (r: Report) => void;
  #events: EngineEvent[] = []; // for the next report
  #reportScheduled = false;
  #reportIsFull = false; // the scheduled report includes all changed chunks
  #mirrorUpdateScheduled = false; // true while the MIRROR_LAG_MS_MAX timer runs
  #followScheduled = false; // an update of the subscription is scheduled

  /** Takes the canvases of the board and the minimap. base is the page's URL. */
  constructor(canvas: AnyCanvas, map: AnyCanvas, base: string, report: (r: Report) => void) {
    setBaseURL(base);
    this.#report = report;
    const emit = (event: EngineEvent) => {
      this.#events.push(event);
      this.#scheduleReport();
    };
    this.#session = new Session(
      {
        clock: browserClock,
        connect: (events) => this.#connector.connect(events),
        fetchBoard,
        fetchMe,
        proxyWantsSignIn,
        random: Math.random,
        nonce() {
          const [hi, lo] = crypto.getRandomValues(new Uint32Array(2));
          return { hi: hi!, lo: lo! };
        },
      },
      {
        state: () => {
          emit({ kind: "state" });
          // An empty board reports no changes, but the page needs its scope.
          if (this.#session.state.kind === "live") this.#scheduleFullReport();
        },
        // The status's `unloadedChunks` has changed. Any event will do, because the status is sent with every event.
        subscription: () => emit({ kind: "state" }),
        settings: (settings) => {
          emit({ kind: "settings", settings });
          this.#scheduleFullReport(); // a board that grows has a new scope, although no tile changes
        },
        me: () => emit({ kind: "me" }),
        renamed: (former) => emit({ kind: "renamed", former }),
        online: (people) => emit({ kind: "online", people }),
        outage: () => emit({ kind: "outage" }),
        groups: (groups) => emit({ kind: "groups", groups }),
        groupsEdited: (groups) => emit({ kind: "groupsEdited", groups }),
        pending: () => emit({ kind: "pending" }),
        accepted: ({ x, y, colour, turn }) => emit({ kind: "accepted", tile: { x, y, colour }, turn }),
        refused: (code) => emit({ kind: "refused", code }),
        alreadyRight: (tile) => emit({ kind: "alreadyRight", tile }),
        held: ({ x, y, colour }) => emit({ kind: "held", tile: { x, y, colour } }),
        placedElsewhere: ({ x, y }) => emit({ kind: "placedElsewhere", tile: { x, y } }),
      },
    );
    const { board } = this.#session;
    this.#painter = new Painter(canvas, map, board);
    this.#painter.onFirstDraw = () => emit({ kind: "drawn" });
    this.#changes = new ChangeTracker(board);
    board.onChange = (chunk, tiles) => {
      this.#painter.changed(chunk, tiles);
      const urgent = this.#isNearFocus(chunk);
      if (urgent && tiles !== null) {
        this.#changes.queueUrgentTiles(chunk, tiles);
        return this.#scheduleReport();
      }
      const replaced = tiles === null;
      this.#changes.markChanged(chunk, replaced);
      if (urgent || this.#session.state.kind === "loading") this.#scheduleFullReport();
      else this.#scheduleMirrorUpdate();
    };
  }

  handle(commands: readonly Command[]): void {
    for (const command of commands) {
      if (command.kind === "call") this.#call(command.call);
      else this.#painter.handle(command);
      if (command.kind !== "scene") continue;
      const { viewport, overview, selected, cursor } = command.change;
      if (viewport !== undefined || overview !== undefined) this.#followView();
      const focusMoved = selected !== undefined || cursor !== undefined;
      if (focusMoved && this.#changes.dirty) this.#scheduleFullReport();
    }
  }

  /** Schedules a subscription to the chunks in view. */
  #followView(): void {
    if (this.#followScheduled) return;
    this.#followScheduled = true;
    browserClock.after(FOLLOW_PAUSE_MS, () => {
      this.#followScheduled = false;
      const before = this.#session.board.scope;
      this.#session.follow(chunksToFollow(this.#painter.scene));
      if (!sameRect(before, this.#session.board.scope)) this.#scheduleFullReport();
    });
  }

  /** Reports whether a chunk is near the selected tile or the cursor. */
  #isNearFocus(chunk: number): boolean {
    const { selected, cursor } = this.#painter.scene;
    return [selected, cursor].some((at) => at !== null && isNear(chunk, at, FOCUS_REACH));
  }

  /** Makes sure that the changed chunks reach the mirror within MIRROR_LAG_MS_MAX. */
  #scheduleMirrorUpdate(): void {
    if (this.#mirrorUpdateScheduled) return;
    this.#mirrorUpdateScheduled = true;
    browserClock.after(MIRROR_LAG_MS_MAX, () => {
      this.#mirrorUpdateScheduled = false;
      if (this.#changes.dirty) this.#scheduleFullReport();
    });
  }

  #call(call: Call): void {
    const session = this.#session;
    switch (call.name) {
      case "start":
        this.#connector.nodeWantsPolling = call.poll;
        this.#connector.mayBeSignedIn = call.mayBeSignedIn;
        return session.connect();
      case "connect":
        this.#connector.mayBeSignedIn = true;
        return session.connect();
      case "checkUser":
        this.#connector.mayBeSignedIn = true;
        return session.checkUser();
      case "expectRename":
        return session.expectRename();
      case "reconnect":
        return session.reconnect();
      case "retryNow":
        return session.retryNow();
      case "park":
        return session.park();
      case "wake":
        return session.wake(call.sleptMs);
      case "disarm":
        return session.placements.disarm();
      case "setReserving":
        session.placements.reserving = call.on;
        return;
      case "release":
        return this.#answer(call.id, session.placements.release(call.from, call.to));
      case "disarmAt":
        return session.placements.disarmAt(call.x, call.y);
      case "disarmAll":
        return session.placements.disarm(Infinity);
      case "sync":
        this.#scheduleFullReport();
        return this.#answer(call.id, true); // the value means nothing: the page only waits for the report
      case "hottest":
        return this.#answer(call.id, this.#painter.heat.hottest(call.from, browserClock.now()));
      case "place":
        return this.#answer(call.id, session.placements.place(call.x, call.y, call.colour, call.undoMs));
    }
  }

  #answer(id: number, answer: Answer): void {
    this.#events.push({ kind: "answer", id, answer });
    this.#scheduleReport();
  }

  /** Like #scheduleReport, but the report also includes every changed chunk. */
  #scheduleFullReport(): void {
    this.#reportIsFull = true;
    this.#scheduleReport();
  }

  /** Schedules a report of the events and the urgent tiles, for the end of the current task. */
  #scheduleReport(): void {
    if (this.#reportScheduled) return;
    this.#reportScheduled = true;
    queueMicrotask(() => {
      this.#reportScheduled = false;
      this.#painter.setLoaded(this.#session.hasBoard);
      const events = this.#events;
      // A full report delivers the chunks that the mirror lacks, which changes the status's unloadedChunks.
      const statusChanged = events.length > 0 || (this.#reportIsFull && this.#changes.missing.length > 0);
      const tiles = this.#changes.take(this.#reportIsFull);
      this.#events = [];
      this.#reportIsFull = false;
      this.#report({ tiles, status: statusChanged ? this.#status() : null, events });
    });
  }

  #status(): Status {
    const { state, settings, epoch, user, bannedUntilMs, hasBoard, polling, divergences, board } = this.#session;
    const { cooldown, turnCounter, pending, queue, undoLeftMs } = this.#session.placements;
    const now = browserClock.now();
    const knowsAll = state.kind === "live" && this.#session.subscribed;
    const incomplete = knowsAll ? [] : [...rectChunks(board.scope)].filter((chunk) => !board.knows(chunk));
    return {
      // The page has another monotonic clock, so the deadline travels as a duration.
      state: state.kind === "waiting" ? { ...state, untilMs: state.untilMs - now } : state,
      settings, epoch, user, bannedUntilMs, hasBoard, polling, divergences, announcedChanges: this.#session.announcedChanges,
      leftMs: cooldown.known ? cooldown.leftMs() : null, serverMs: cooldown.serverMs,
      turns: turnCounter.turns, pending: pending.all, queue, undoLeftMs,
      outage: this.#session.outage,
      mustSignInAgain: this.#session.mustSignInAgain,
      unloadedChunks: [...this.#changes.missing, ...incomplete],
    };
  }
}
