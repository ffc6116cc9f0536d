// The ending of an event (docs/playing.md). This file keeps it up to date and opens it; finale.ts shows it.
// countdown.ts shows the seconds before it.

import { addTexts, element, h, translate } from "../../app.js";
import { isStream } from "../../page/board/address.ts";
import { loadObject, saveObject } from "../../page/base/prefs.ts";
import type { PageParts } from "../../page/features.ts";
import type { PastSpan } from "../../protocol/api.gen.ts";
import { wordText } from "../../protocol/hash.ts";
import { sentWhole } from "../../protocol/settings.ts";
import { eventOf, isOnBoard, looksSame, type ShownEvent } from "./closed-event.ts";
import { stopCountdown } from "./countdown.ts";
import { Finale } from "./finale.ts";
import { findOutcome, isBlank, survey, type Outcome } from "./outcome.ts";
import { Pace } from "./pace.ts";
import { NodeSources } from "./sources.ts";
import texts from "./texts.json";

export { countDown } from "./countdown.ts";

addTexts(texts);

/** Where the browser keeps the last ending that opened by itself. It does that only once. */
const KEY = "placed.ending";
/** How often the page looks at its own copy of the board. */
const TICK_MS = 1000;

export class Ending {
  readonly #page: PageParts;
  readonly #pace: Pace;
  readonly #sources: NodeSources;
  readonly #stream = isStream(location.href);
  readonly #button = h("button", { type: "button", id: "ending-open", "data-t": "ending.open", "aria-haspopup": "dialog", hidden: true, click: () => this.#open() });
  readonly #timer = setInterval(() => void this.#tick(), TICK_MS);
  #outcome: Outcome | null = null;
  #finale: Finale | null = null;
  #event: ShownEvent;
  #hash: number | null = null; // of the board, at the last tick
  #imagesAreOld = false;
  #asking = false;
  #wasBlank = false;

  /** people is the size of the crowd that saw the board close. */
  constructor(page: PageParts, people: number) {
    this.#page = page;
    this.#event = eventOf(page.session.settings!);
    this.#sources = new NodeSources(page.session);
    this.#pace = new Pace(people, Math.random(), performance.now());
    element("frozen", HTMLElement).append(this.#button);
    translate(this.#button.parentElement!);
    void this.#tick();
  }

  refresh(): void {
    this.#imagesAreOld = true;
    this.#pace.changed(performance.now());
    this.#finale?.update(this.#outcome!, this.#event, false);
  }

  remove(): void {
    clearInterval(this.#timer);
    this.#button.remove();
    document.documentElement.removeAttribute("data-ended");
    this.#finale?.remove();
  }

  /** Notices a rollback or the start of the next event, and asks the node when that is due. */
  async #tick(): Promise<void> {
    const { session } = this.#page;
    if (session.state.kind !== "live" || (this.#dismissed && !this.#shouldAskAgain())) return;
    if (document.hidden || this.#asking) return;
    const settings = session.settings!;
    const { painted, hash } = survey(session.board, settings);
    const whole = sentWhole(settings);
    const viewMayMove = this.#stream || this.#finale === null; // the copy of a larger board changes with the view
    if (this.#hash !== null && hash !== this.#hash && (whole || !viewMayMove)) this.refresh();
    this.#hash = hash;
    const nowMs = performance.now(); // read once, or a request could fall due between two reads and never be sent
    const due = this.#pace.isDue(nowMs);
    const recounts = this.#finale !== null && this.#pace.isRecountDue(nowMs);
    if (!due && !recounts) return;
    this.#pace.asked(nowMs);
    if (due) this.#sources.forgetSpan();
    this.#asking = true;
    const span = await this.#sources.span().catch(() => null); // after a failure, the next recount retries
    if (span !== null) this.#learnEvent(span);
    const isCropped = span?.closed !== undefined && !isOnBoard(span.closed, settings);
    const outcome = await findOutcome(this.#sources, whole && painted === 0 && !isCropped).catch(() => undefined);
    this.#asking = false;
    // A projector keeps asking, so that it notices a change of a huge board's overview.
    if (outcome === undefined || outcome?.complete === false || this.#stream) this.#pace.askAgain(performance.now());
    if (outcome === undefined || !this.#button.isConnected) return;
    this.#setOutcome(this.#orLastComplete(outcome), due && !whole && outcome?.archived === 0);
    stopCountdown();
  }

  /** Keeps the totals and the podium on screen while the node counts again. */
  #orLastComplete(outcome: Outcome | null): Outcome | null {
    const before = this.#outcome;
    return outcome?.complete === false && before?.complete && before.archived === outcome.archived ? before : outcome;
  }

  /** Takes what the node says of the event. An answer from a cache may not know of the closing yet. */
  #learnEvent({ closed, event: number }: PastSpan): void {
    const event = { ...(closed ?? this.#event), number };
    this.#imagesAreOld ||= !looksSame(event, this.#event);
    this.#event = event;
  }

  get #dismissed(): boolean {
    return this.#outcome !== null && this.#finale === null;
  }

  /** Reports whether a dismissed ending should ask the node. New settings make that due, and so does a board that turns blank. */
  #shouldAskAgain(): boolean {
    if (this.#outcome?.archived !== 0) return false; // the page already knows that the next event has begun
    const blank = isBlank(this.#page.session.board);
    if (blank && !this.#wasBlank) this.refresh();
    this.#wasBlank = blank;
    return this.#pace.isDue(performance.now());
  }

  /** The overview, which is the picture of a huge board, may have changed without notice. */
  #setOutcome(outcome: Outcome | null, showsOverview: boolean): void {
    const [before, dismissed] = [this.#outcome, this.#dismissed];
    const imagesAreOld = this.#imagesAreOld || showsOverview || before?.complete !== outcome?.complete;
    this.#imagesAreOld = false;
    this.#outcome = outcome;
    this.#button.hidden = outcome === null;
    document.documentElement.toggleAttribute("data-ended", outcome?.archived === 0); // the board shows the final picture
    if (outcome !== null && outcome.archived === before?.archived) return this.#finale?.update(outcome, this.#event, imagesAreOld);
    this.#finale?.remove();
    this.#finale = null;
    if (outcome !== null && (this.#stream || (!dismissed && this.#claimFirstShowing(outcome)))) this.#open();
  }

  /** Returns true once for each ending, but not while the staff work on the desk. The next ending has other settings. */
  #claimFirstShowing({ archived }: Outcome): boolean {
    const { epoch, settings } = this.#page.session;
    const id = [wordText(epoch!), settings!.version, archived].join();
    if ("desk" in document.documentElement.dataset || loadObject(KEY, { id: "" }).id === id) return false;
    saveObject(KEY, { id });
    return true;
  }

  #open(): void {
    const dismissed = () => (this.#finale = null);
    this.#finale = new Finale(this.#page, this.#outcome!, this.#event, this.#pace, this.#stream, dismissed);
  }
}
