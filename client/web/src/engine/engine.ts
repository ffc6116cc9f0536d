// The engine combines the session with the painter that draws its board. It runs in a worker where possible (start-engine.ts). The page
// sends it commands and receives reports of tiles, events and session status.

import { fetchBoard, serveFrom } from "./http.ts";
import { browserClock } from "./clock.ts";
import { isNear, rectChunks, sameRect } from "../protocol/grid.ts";
import { connect } from "./link.ts";
import { LOUPE_REACH } from "./scene.ts";
import { ChangeTracker } from "./mirror.ts";
import type { Answer, Call, EngineEvent, Command, Report, Status } from "./worker-messages.ts";
import { Painter } from "./painter.ts";
import { Session } from "./session.ts";
import { chunksToFollow } from "./subscription.ts";
import type { AnyCanvas } from "./canvas.ts";

/** The longest delay of the page's copy of the board. Changes near the selected tile or the cursor are sent at once. */
const COPY_MS = 1000;
/** The shortest interval between two changes of the subscription. */
const FOLLOW_PAUSE_MS = 250;

export class Engine {
  readonly #session: Session;
  readonly #painter: Painter;
  readonly #changes: ChangeTracker;
  readonly #report: (r: Report) => void;
  #happened: EngineEvent[] = [];
  #due = false; // a report is scheduled
  #all = false; // that report includes all changed chunks
  #copied = true; // false while the COPY_MS timer runs
  #followDue = false; // an update of the subscription is scheduled

  /** Takes the canvases of the board and the minimap. base is the page's URL. */
  constructor(canvas: AnyCanvas, map: AnyCanvas, base: string, report: (r: Report) => void) {
    serveFrom(base);
    this.#report = report;
    const happened = (h: EngineEvent) => {
      this.#happened.push(h);
      this.#soon();
    };
    this.#session = new Session(
      {
        clock: browserClock,
        connect,
        fetchBoard,
        random: Math.random,
        nonce() {
          const [hi, lo] = crypto.getRandomValues(new Uint32Array(2));
          return { hi: hi!, lo: lo! };
        },
      },
      {
        state: () => {
          happened({ kind: "state" });
          // An empty board reports no changes, but the page needs its scope.
          if (this.#session.state.kind === "live") this.#soon(true);
        },
        settings: (settings) => happened({ kind: "settings", settings }),
        me: () => happened({ kind: "me" }),
        online: (people) => happened({ kind: "online", people }),
        pending: () => happened({ kind: "pending" }),
        accepted: ({ x, y, colour }) => happened({ kind: "accepted", tile: { x, y, colour } }),
        refused: (code) => happened({ kind: "refused", code }),
        placedElsewhere: ({ x, y }) => happened({ kind: "placedElsewhere", tile: { x, y } }),
      },
    );
    const { board } = this.#session;
    this.#painter = new Painter(canvas, map, board);
    this.#painter.onFirstDraw = () => happened({ kind: "drawn" });
    this.#changes = new ChangeTracker(board);
    board.onChange = (chunk, tiles) => {
      this.#painter.changed(chunk, tiles);
      const close = this.#close(chunk);
      if (close && tiles !== null) {
        this.#changes.place(chunk, tiles);
        return this.#soon();
      }
      this.#changes.note(chunk, tiles === null);
      if (close || this.#session.state.kind === "loading") this.#soon(true);
      else this.#later();
    };
  }

  take(commands: readonly Command[]): void {
    for (const o of commands) {
      if (o.kind === "call") this.#call(o.call);
      else this.#painter.take(o);
      if (o.kind !== "scene") continue;
      const { sight, overview, selected, cursor } = o.change;
      if (sight !== undefined || overview !== undefined) this.#followView();
      if ((selected !== undefined || cursor !== undefined) && this.#changes.waits) this.#soon(true);
    }
  }

  /** Schedules a subscription to the chunks in view. */
  #followView(): void {
    if (this.#followDue) return;
    this.#followDue = true;
    browserClock.after(FOLLOW_PAUSE_MS, () => {
      this.#followDue = false;
      const before = this.#session.board.scope;
      this.#session.follow(chunksToFollow(this.#painter.scene));
      if (!sameRect(before, this.#session.board.scope)) this.#soon(true);
    });
  }

  /** Reports whether a chunk is near the selected tile or the cursor. */
  #close(chunk: number): boolean {
    const { selected, cursor } = this.#painter.scene;
    return [selected, cursor].some((at) => at !== null && isNear(chunk, at, LOUPE_REACH));
  }

  #later(): void {
    if (!this.#copied) return;
    this.#copied = false;
    browserClock.after(COPY_MS, () => {
      this.#copied = true;
      if (this.#changes.waits) this.#soon(true);
    });
  }

  #call(c: Call): void {
    const s = this.#session;
    switch (c.name) {
      case "connect":
        return s.connect();
      case "relink":
        return s.relink();
      case "retryNow":
        return s.retryNow();
      case "park":
        return s.park();
      case "wake":
        return s.wake(c.sleptMs);
      case "disarm":
        return s.placements.disarm();
      case "hottest":
        return this.#answer(c.ask, this.#painter.heat.hottest(c.from, browserClock.now()));
      case "place":
        return this.#answer(c.ask, s.placements.place(c.x, c.y, c.colour, c.holdMs));
    }
  }

  #answer(ask: number, answer: Answer): void {
    this.#happened.push({ kind: "answer", ask, answer });
    this.#soon();
  }

  /** Schedules a report for the end of this task. With all, it includes every changed chunk. */
  #soon(all = false): void {
    this.#all ||= all;
    if (this.#due) return;
    this.#due = true;
    queueMicrotask(() => {
      this.#due = false;
      this.#painter.follow(this.#session.hasBoard);
      const happened = this.#happened;
      const news = happened.length > 0 || (this.#all && this.#changes.lacking.length > 0);
      const tiles = this.#changes.take(this.#all);
      this.#happened = [];
      this.#all = false;
      this.#report({ tiles, status: news ? this.#status() : null, happened });
    });
  }

  #status(): Status {
    const { state, settings, epoch, user, bannedUntilMs, hasBoard, divergences, board } = this.#session;
    const { cooldown, pending, armed, heldMs } = this.#session.placements;
    const now = browserClock.now();
    const incomplete = state.kind === "live" ? [] : [...rectChunks(board.scope)].filter((c) => !board.knows(c));
    return {
      state: state.kind === "waiting" ? { kind: "waiting", untilMs: state.untilMs - now } : state,
      settings, epoch, user, bannedUntilMs, hasBoard, divergences,
      leftMs: cooldown.known ? cooldown.leftMs() : null, serverMs: cooldown.serverMs,
      pending: pending.all, armed, heldMs,
      unknown: [...this.#changes.lacking, ...incomplete],
    };
  }
}
