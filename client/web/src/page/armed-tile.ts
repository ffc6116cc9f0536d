// The tiles that wait to be sent (engine/placements.ts): the Cancel button, and what happens when the page closes.

import { element } from "./base/dom.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import { sameTile } from "./board/tiles.ts";
import type { PageParts, UnsentTile } from "./features.ts";

const KEY = "placed.unsent";

/**
 * Returns the tiles that this user's pages have saved as they closed. The storage has the first tile, and the `rest`.
 * If a page has reloaded for another build, reload/other-build.ts has set requeueUntilMs, in Unix milliseconds.
 */
function loadUnsent(user: string): { tiles: UnsentTile[]; requeueUntilMs: number } {
  const empty = { user: "", x: 0, y: 0, colour: 0, sent: false, rest: [] as UnsentTile[], requeueUntilMs: 0 };
  const { user: owner, rest, requeueUntilMs, ...first } = loadObject(KEY, empty);
  return { tiles: user !== "" && user === owner ? [first, ...rest] : [], requeueUntilMs };
}

/** The most time and distance between the two clicks of a double tap. Not every browser counts taps in a click's `detail`. */
const DOUBLE_MS_MAX = 500;
const DOUBLE_PX_MAX = 30;

export class ArmedTile {
  readonly #page: PageParts;
  #mustRequeue: boolean;

  constructor(page: PageParts) {
    this.#page = page;
    const { session, placing, stage } = page;
    const { requeueUntilMs } = loadUnsent(session.user);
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
    // Sending tiles on a later visit would surprise the player, so that visit only offers them.
    window.addEventListener("pagehide", () => {
      const unanswered = session.pending.filter(({ state }) => state === "held" || state === "sent");
      const own = [...unanswered.map(({ x, y, colour }) => ({ x, y, colour, sent: true })), ...session.queue];
      if (own.length === 0 || session.keptParked) return; // a held page's player may have left
      const ofOtherTabs = loadUnsent(session.user).tiles.filter((tile) => !own.some((other) => sameTile(tile, other)));
      const [first, ...rest] = [...ofOtherTabs, ...own];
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
    const { tiles } = loadUnsent(session.user);
    if (tiles.length === 0) return; // another tab has taken them
    saveObject(KEY, {});
    for (const { x, y, colour } of tiles) void placing.sender.send({ x, y, colour });
  }

  /**
   * Tells the player of the tiles that were still waiting when a page closed. Unless keepView, it selects or marks
   * them and returns true.
   */
  offerUnsent(keepView: boolean): boolean {
    const { user, settings } = this.#page.session;
    const { tiles, requeueUntilMs } = loadUnsent(user);
    if (settings === null || tiles.length === 0) return false;
    if (Date.now() < requeueUntilMs) return false; // this tab or another will queue them again
    const select = !keepView && tiles.every(({ x, y }) => x < settings.width && y < settings.height);
    this.#page.loadFeature("unsent").then(({ offerTiles }) => {
      const saved = loadUnsent(user).tiles; // another tab may have taken them
      saveObject(KEY, {});
      offerTiles(this.#page, saved, select);
    }, () => {}); // the next connection tries again
    return select;
  }
}

/** Reports whether two clicks are one double tap or double click. A key's click has a `detail` of 0, and never counts. */
function isDoubleTap(first: MouseEvent, second: MouseEvent): boolean {
  return second.detail > 0 && second.timeStamp - first.timeStamp <= DOUBLE_MS_MAX && Math.hypot(second.x - first.x, second.y - first.y) <= DOUBLE_PX_MAX;
}
