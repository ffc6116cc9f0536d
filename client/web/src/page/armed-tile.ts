// The tiles that wait to be sent (engine/placements.ts): the Cancel button, and what happens when the page closes.

import type { ColouredTile } from "../engine/scene.ts";
import { element } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import type { PageParts } from "./features.ts";

const KEY = "placed.unsent";
/**
 * Returns the queue that a page has saved as it closed: its first tile, and the `rest`. If the page has reloaded for
 * another build, reload/other-build.ts has set requeueUntilMs, in Unix milliseconds.
 */
const loadUnsent = () =>
  loadObject(KEY, { user: "", x: 0, y: 0, colour: 0, rest: [] as ColouredTile[], requeueUntilMs: 0 });

/** The most time and distance between the two clicks of a double tap. Not every browser counts taps in a click's `detail`. */
const DOUBLE_MS_MAX = 500;
const DOUBLE_PX_MAX = 30;

export class ArmedTile {
  readonly #page: PageParts;
  #mustRequeue: boolean;

  constructor(page: PageParts) {
    this.#page = page;
    const { session, placing, stage } = page;
    const { requeueUntilMs } = loadUnsent();
    this.#mustRequeue = Date.now() < requeueUntilMs;
    const cancel = element("disarm", HTMLElement);
    let before: MouseEvent | null = null; // the last click elsewhere
    document.addEventListener("click", (e) => {
      if (e.target !== cancel) before = e;
    }, true);
    cancel.addEventListener("click", (e) => {
      if (before !== null && isDoubleTap(before, e)) return; // Cancel has appeared under the finger that pressed Place
      placing.sender.cancel();
      stage.canvas.focus(); // the button disappears
    });
    // Sending tiles on a later visit would surprise the player, so that visit only offers the first.
    window.addEventListener("pagehide", () => {
      if (session.armed === null || session.keptParked) return; // a held page's player may have left
      const [first, ...rest] = session.queue;
      // The deadline is passed on, because a page that started without its style reloads once more.
      saveObject(KEY, { ...first, rest, user: session.user, requeueUntilMs });
      session.disarmAll();
    });
  }

  /** After a reload for another build, queues the saved tiles again as soon as the session can take them. */
  requeueIfDue(): void {
    const { session, placing } = this.#page;
    if (!this.#mustRequeue || session.state.kind !== "live" || !session.cooldown.known || session.outage) return;
    this.#mustRequeue = false;
    const { user, x, y, colour, rest } = loadUnsent(); // another tab may have taken them
    if (user !== session.user) return;
    saveObject(KEY, {});
    for (const tile of [{ x, y, colour }, ...rest]) void placing.sender.send(tile);
  }

  /** Tells the player of the tile that was still waiting when the page closed. Unless keepView, it selects that tile and returns true. */
  offerUnsent(keepView: boolean): boolean {
    const { session, palette, placing, ui } = this.#page;
    const { user, x, y, colour, requeueUntilMs } = loadUnsent();
    const s = session.settings;
    if (s === null || user === "" || user !== session.user) return false;
    if (Date.now() < requeueUntilMs) return false; // this tab or another will queue it again
    saveObject(KEY, {});
    ui.toast(t("place.unsent", { x: String(x), y: String(y) }));
    if (keepView || x >= s.width || y >= s.height) return false;
    if (palette.colour !== colour) palette.pick(colour);
    placing.offer({ x, y });
    return true;
  }
}

/** Reports whether two clicks are one double tap or double click. A key's click has a `detail` of 0, and never counts. */
function isDoubleTap(first: MouseEvent, second: MouseEvent): boolean {
  return second.detail > 0 && second.timeStamp - first.timeStamp <= DOUBLE_MS_MAX && Math.hypot(second.x - first.x, second.y - first.y) <= DOUBLE_PX_MAX;
}
