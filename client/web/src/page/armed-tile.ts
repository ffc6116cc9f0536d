// The tiles that wait to be sent (engine/placements.ts): the Cancel button, and what happens when the page closes.

import { element } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import type { PageParts } from "./features.ts";

const KEY = "placed.unsent";
/** The most time and distance between the two clicks of a double tap. Not every browser counts taps in a click's `detail`. */
const DOUBLE_MS_MAX = 500;
const DOUBLE_PX_MAX = 30;

export class ArmedTile {
  readonly #page: PageParts;

  constructor(page: PageParts) {
    this.#page = page;
    const { session, placing, stage } = page;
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
      if (session.armed === null) return;
      saveObject(KEY, { ...session.queue[0], user: session.user });
      session.disarmAll();
    });
  }

  /** Cancels the waiting tiles, and removes the one that an earlier visit has stored. */
  forget(): void {
    this.#page.session.disarmAll();
    saveObject(KEY, {});
  }

  /** Tells the player of the tile that was still waiting when the page closed. Unless keepView, it selects that tile and returns true. */
  offerUnsent(keepView: boolean): boolean {
    const { session, palette, placing, ui } = this.#page;
    const { user, x, y, colour } = loadObject(KEY, { user: "", x: 0, y: 0, colour: 0 });
    const s = session.settings;
    if (s === null || user === "" || user !== session.user) return false;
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
