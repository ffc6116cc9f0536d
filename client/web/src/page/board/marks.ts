// Keeps the tiles that a player has marked, to place them all with one press. That press hands them to the session's
// queue. Marking exists only on boards where players can save several turns.

import type { ColouredTile } from "../../engine/scene.ts";
import { contains, hasEnded, isProtected, shownArea, type Settings } from "../../protocol/settings.ts";
import { t } from "../base/i18n.ts";
import type { RemoteSession } from "./remote.ts";
import type { Sender } from "./sender.ts";
import { sameTile } from "./tiles.ts";

/**
 * Returns `marks` with `mark` at the end, in place of any mark on the same tile. Returns null if that exceeds `limit`.
 */
export function withMark(
  marks: readonly ColouredTile[], mark: ColouredTile, limit: number,
): readonly ColouredTile[] | null {
  const others = marks.filter((other) => !sameTile(other, mark));
  return others.length < limit ? [...others, mark] : null;
}

export class Marks {
  /** Oldest first. */
  tiles: readonly ColouredTile[] = [];
  readonly #session: RemoteSession;
  readonly #sender: Sender;
  readonly #changed: () => void;

  constructor(session: RemoteSession, sender: Sender, changed: () => void) {
    this.#session = session;
    this.#sender = sender;
    this.#changed = changed;
  }

  /**
   * How many tiles may be marked: the free room in the queue. A full queue allows one mark, which will replace the
   * queue's newest tile.
   */
  get limit(): number {
    return Math.max(1, (this.#session.settings?.savedTurns ?? 1) - this.#session.queue.length);
  }

  /** Replaces the marks, and removes the last message about the queue. */
  set(tiles: readonly ColouredTile[]): void {
    this.#sender.dismiss();
    this.tiles = tiles;
    this.#changed();
  }

  /** Marks or recolours a tile, or says that the limit is reached. */
  add(mark: ColouredTile): void {
    const tiles = withMark(this.tiles, mark, this.limit);
    if (tiles === null) this.#sender.tell(t("place.marksFull", { max: this.tiles.length }));
    else this.set(tiles);
  }

  /** Removes the marks that match. Returns true if it has removed any. */
  remove(matches: (mark: ColouredTile) => boolean): boolean {
    const kept = this.tiles.filter((mark) => !matches(mark));
    if (kept.length === this.tiles.length) return false;
    this.set(kept);
    return true;
  }

  /**
   * Queues the tiles that are marked now. A tile that has its colour already is skipped. If a tile is refused for any
   * other reason, or the queue has filled up, that tile and all later tiles stay marked.
   */
  async place(mayPlace: () => Promise<boolean>): Promise<void> {
    const markedAtPress = this.tiles;
    // mayPlace may show the board's rules first.
    if (!(await mayPlace())) return;
    await this.#session.join(); // signing a guest in can take seconds, in which the player may mark and unmark tiles
    const marks = this.tiles.filter((mark) => markedAtPress.includes(mark));
    this.remove((mark) => marks.includes(mark));
    const placed: ColouredTile[] = []; // the marks that were sent or queued so far
    for (const [i, mark] of marks.entries()) {
      const fits = placed.length === 0 || !this.#session.queueFull; // only the first mark may replace a queued tile
      let sentOrQueued = false;
      if (fits) sentOrQueued = await this.#sender.send(mark);
      if (sentOrQueued) {
        placed.push(mark);
        this.#sender.lastAction = placed; // Escape will cancel the queued tiles of this press
        continue;
      }
      const hasColourAlready = this.#session.board.colourAt(mark.x, mark.y) === mark.colour;
      if (!hasColourAlready) return this.set([...marks.slice(i), ...this.tiles]);
    }
  }

  /** Removes the marks that cannot be placed under these settings. */
  setSettings(s: Settings): void {
    const hasAllowedPosition = (mark: ColouredTile) => contains(shownArea(s), mark) && !isProtected(s, mark);
    const hasAllowedColour = (mark: ColouredTile) => s.palette[mark.colour]?.closed === false;
    this.remove((mark) => hasEnded(s) || !hasAllowedPosition(mark) || !hasAllowedColour(mark));
  }
}
