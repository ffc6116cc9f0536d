// The history: shows past boards on the stage. bar.ts has its controls, and replay.ts fetches the boards.

import { addTexts, Refused, t, url } from "../../app.js";
import { browserClock } from "../../engine/clock.ts";
import { Snapshot, type SnapshotBody } from "../../engine/snapshot.ts";
import type { View } from "../../engine/viewport.ts";
import type { PastView } from "../../page/base/api.ts";
import type { UI } from "../../page/base/ui.ts";
import { viewOnScreen } from "../../page/board/past-view.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import type { Stage } from "../../page/board/stage.ts";
import type { PageParts } from "../../page/features.ts";
import type { FilmTimes } from "../../protocol/api.gen.ts";
import { wordText, ZERO_WORD, type Word } from "../../protocol/hash.ts";
import { sentWhole, shownArea, type Settings } from "../../protocol/settings.ts";
import { fetchOK } from "../rankings/server.ts";
import { showArea } from "../templates/view.ts";
import { Bar } from "./bar.ts";
import { smallPaintedArea } from "./painted-area.ts";
import { Replay, SEEK_PAUSE_MS, type Failure } from "./replay.ts";
import { stopsOf, stopsSince } from "./stops.ts";
import texts from "./texts.json";
import { fetchPastBoard, fetchPastSpan } from "./past.ts";

addTexts(texts);

/** The wait after a busy response without retry_after_ms. A quarter of it is the shortest wait. */
const BUSY_MS = 2000;
/** If the times of the placements take longer than this, the history opens without them, and follows the clock. */
const PACE_WAIT_MS = 4000;

/** Classifies a failed request for a past board. */
function classifyFailure(err: unknown): Failure {
  if (!(err instanceof Refused)) return { kind: "away" };
  if (err.code === "bad_request") return { kind: "loading", retryMs: 1000 }; // the last stop may be up to a second in the future
  if (err.code === "busy" || err.code === "rate" || err.code === "store" || err.code === "draining") {
    return { kind: "busy", retryMs: Math.max(err.retryMs || BUSY_MS, BUSY_MS / 4) };
  }
  return { kind: "missing" };
}

/** Fetches times with about as many placements from each to the next. */
async function fetchPacedTimes(epoch: Word): Promise<readonly number[]> {
  const answer = await fetchOK(url(`past/${wordText(epoch)}/film?fine=1`));
  return ((await answer.json()) as FilmTimes).times_ms;
}

export class History {
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #ui: UI;
  readonly #onToggle: (on: boolean) => void;
  readonly #bar: Bar;
  readonly #snapshot = new Snapshot();
  readonly #replay: Replay;
  #epoch = ZERO_WORD; // of the board that is being replayed
  #isOpen = false;
  #view: PastView | undefined; // of the boards that the replay fetches; undefined for the whole board
  #spot: View | null = null; // the close-up from which the history has zoomed out
  #wideView = ""; // the view to which it has zoomed, as JSON
  #cancelViewChange: () => void = () => {};

  /** onToggle is called when the history view opens or closes. complete says whether boards include what was rolled back. */
  constructor({ session, stage, ui }: PageParts, onToggle: (on: boolean) => void, complete: () => boolean) {
    this.#session = session;
    this.#stage = stage;
    this.#ui = ui;
    this.#onToggle = onToggle;
    this.#replay = new Replay(
      { clock: browserClock, board: (atMs) => fetchPastBoard(this.#epoch, atMs, complete(), this.#view), classify: classifyFailure },
      { changed: () => this.#bar.show(), show: (body) => this.#draw(body) },
    );
    this.#bar = new Bar(this.#replay, () => this.close(), () => this.#showSpot());
  }

  /** Whether the past is shown. */
  get isOpen(): boolean {
    return this.#isOpen;
  }

  /** The time at which the slider stands, in Unix milliseconds; undefined while the view is closed. */
  get atMs(): number | undefined {
    return this.#replay.stops[this.#replay.at];
  }

  /** Shows the effect of a rollback or an undo without delay. */
  reload(): void {
    this.#replay.reload();
  }

  /** Call this when the camera moves. Once it rests on another part of a large board, the replay fetches that. */
  moved(): void {
    if (!this.#isOpen) return;
    this.#bar.offerSpot(this.#isZoomedOut);
    this.#cancelViewChange();
    this.#cancelViewChange = browserClock.after(SEEK_PAUSE_MS, () => this.#chooseView() && this.reload());
  }

  /** Adapts the view to the camera, and reports whether it has changed. */
  #chooseView(): boolean {
    const before = this.#view;
    const s = this.#session.settings;
    this.#view = s === null || sentWhole(s) ? undefined : viewOnScreen(this.#stage.camera.viewport, s);
    return this.#view?.query !== before?.query;
  }

  /** Opens the past at its end. With fromMs, it plays from that time instead. */
  async open(fromMs?: number): Promise<void> {
    const epoch = this.#session.epoch;
    if (epoch === null || this.#isOpen) return;
    try {
      const late = new Promise<number[]>((resolve) => setTimeout(resolve, PACE_WAIT_MS, []));
      const paced = Promise.race([fetchPacedTimes(epoch).catch(() => []), late]); // the node may be busy
      const [span, pacedMs] = await Promise.all([fetchPastSpan(epoch), paced]);
      if (span.lastMs === 0) return this.#ui.toast(t("history.none"));
      if (this.#isOpen) return;
      this.#epoch = epoch;
      this.#isOpen = true;
      document.documentElement.dataset["past"] = "";
      this.#zoomOut();
      this.#chooseView();
      const stops = stopsOf(span, pacedMs);
      if (fromMs === undefined) this.#replay.begin(stops);
      else this.#replay.begin(stopsSince(fromMs, stops), true);
      this.#bar.open();
      this.#onToggle(true);
    } catch (err) {
      this.#ui.toast(err instanceof Refused ? err.message : t("error.unreachable"));
    }
  }

  /** Shows all drawings, since little happens in a close-up. The staff and a template's tool need their spot. */
  #zoomOut(): void {
    const { camera } = this.#stage;
    const s = this.#session.settings;
    const worksOnSpot = document.querySelector("#desk-open, .template-tool") !== null;
    this.#spot = camera.fitted || worksOnSpot ? null : camera.target;
    this.#bar.offerSpot(this.#spot !== null);
    if (this.#spot === null || s === null) return;
    const area = sentWhole(s) ? smallPaintedArea(this.#session.board, shownArea(s)) : null;
    if (area === null) camera.fit(); // without a flight, so that the first request is for the right view
    else showArea(this.#stage, area);
    this.#wideView = JSON.stringify(camera.target);
    this.#stage.moved();
  }

  /** Whether the history has zoomed out, and the player has chosen no other spot since. */
  get #isZoomedOut(): boolean {
    const { camera } = this.#stage;
    return this.#spot !== null && (camera.fitted || JSON.stringify(camera.target) === this.#wideView);
  }

  /** Reverses zoomOut. */
  #showSpot(): void {
    if (this.#isZoomedOut) this.#stage.goTo(this.#spot!);
  }

  /** Returns to the live board. */
  close(): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    this.#replay.end();
    this.#bar.close();
    delete document.documentElement.dataset["past"];
    const s = this.#session.settings;
    if (s !== null) this.#stage.setSettings(s);
    this.#showSpot();
    this.#stage.renderer.showSnapshot(null);
    this.#snapshot.replace({ width: 1, height: 1, chunks: [] });
    this.#stage.canvas.focus();
    this.#onToggle(false);
  }

  /** Returns the settings for the stage, with the size of the past board while one is shown. */
  stageSettings(s: Settings): Settings {
    if (!this.#isOpen || this.#replay.shownMs === null) return s;
    const { width, height, shrink } = this.#snapshot;
    const side = (pixels: number, now: number) => (Math.ceil(now / shrink) === pixels ? now : pixels * shrink); // scaling down has rounded it up
    return { ...s, width: side(width, s.width), height: side(height, s.height) };
  }

  #draw(body: SnapshotBody): void {
    const shrinkBefore = this.#snapshot.shrink;
    const changed = this.#snapshot.replace(body);
    const { renderer } = this.#stage;
    const s = this.#session.settings;
    if (s === null) return;
    const { width, height } = renderer.settings ?? s;
    const past = this.stageSettings(s);
    if (width !== past.width || height !== past.height) this.#stage.setSettings(past);
    if (renderer.board === this.#snapshot && this.#snapshot.shrink === shrinkBefore) return renderer.updateSnapshot(changed);
    renderer.showSnapshot(this.#snapshot);
    this.#onToggle(true);
  }

  relabel(): void {
    this.#bar.show();
  }
}
