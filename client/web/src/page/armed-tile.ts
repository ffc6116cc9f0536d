// The tiles that wait to be sent (engine/placements.ts): the Cancel button, and what happens when the page closes.

import type { ColouredTile } from "../engine/scene.ts";
import { chunkOf } from "../protocol/grid.ts";
import { element } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import { sameTile } from "./board/tiles.ts";
import type { PageParts } from "./features.ts";

const KEY = "placed.unsent";

/** A tile that was still waiting when its page closed. If it was `sent`, the node may have placed it. */
interface Unsent extends ColouredTile {
  readonly sent?: boolean;
}

/**
 * Returns the tiles that this user's pages have saved as they closed. The storage has the first tile, and the `rest`.
 * If a page has reloaded for another build, reload/other-build.ts has set requeueUntilMs, in Unix milliseconds.
 */
function loadUnsent(user: string): { tiles: Unsent[]; requeueUntilMs: number } {
  const empty = { user: "", x: 0, y: 0, colour: 0, sent: false, rest: [] as Unsent[], requeueUntilMs: 0 };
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
    const { session, palette, placing, ui } = this.#page;
    const { tiles: saved, requeueUntilMs } = loadUnsent(session.user);
    const s = session.settings;
    if (s === null || saved.length === 0) return false;
    if (Date.now() < requeueUntilMs) return false; // this tab or another will queue them again
    saveObject(KEY, {});
    const isPlaced = ({ x, y, colour, sent }: Unsent) =>
      sent && session.knows(chunkOf(x, y)) && session.board.colourAt(x, y) === colour;
    const tiles = saved.filter((tile) => !isPlaced(tile));
    const first = tiles[0];
    if (first === undefined) return false;
    ui.toast(unsentWords(tiles));
    if (keepView || first.x >= s.width || first.y >= s.height) return false;
    if (palette.colour !== first.colour) palette.pick(first.colour);
    placing.offer({ x: first.x, y: first.y });
    if (tiles.length > 1) placing.markAgain(tiles.map(({ x, y, colour }) => ({ x, y, colour })));
    return true;
  }
}

/** The message names at most this many tiles. */
const NAMED_TILES_MAX = 5;

function unsentWords(tiles: readonly Unsent[]): string {
  const named = tiles.slice(0, NAMED_TILES_MAX).map(({ x, y }) => `(${x}, ${y})`);
  const list = named.join(", ") + (tiles.length > named.length ? ", …" : "");
  if (tiles.some(({ sent }) => sent)) return t("place.unconfirmed", { list });
  if (tiles.length > 1) return t("place.unsentSeveral", { list });
  return t("place.unsent", { x: String(tiles[0]!.x), y: String(tiles[0]!.y) });
}

/** Reports whether two clicks are one double tap or double click. A key's click has a `detail` of 0, and never counts. */
function isDoubleTap(first: MouseEvent, second: MouseEvent): boolean {
  return second.detail > 0 && second.timeStamp - first.timeStamp <= DOUBLE_MS_MAX && Math.hypot(second.x - first.x, second.y - first.y) <= DOUBLE_PX_MAX;
}
