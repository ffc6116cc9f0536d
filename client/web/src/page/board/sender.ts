// Hands tiles to the session's queue, cancels them, and shows the toasts about queued tiles.

import type { ColouredTile } from "../../engine/scene.ts";
import type { Point } from "../../protocol/grid.ts";
import type { Refusal } from "../../protocol/refusals.ts";
import { t } from "../base/i18n.ts";
import { undoDelayMs, type Prefs } from "../base/prefs.ts";
import type { UI } from "../base/ui.ts";
import type { RemoteSession } from "./remote.ts";
import { sameTile } from "./tiles.ts";

/** The text for the undo delay: "Your tile will be placed in a moment. Press Escape to cancel." */
const escapeCancelsText = () => t("place.held");

export class Sender {
  /**
   * The tiles of the player's last action: a click, Enter or Place. `send` sets this to its one tile. An action with
   * several tiles sets it after that.
   */
  lastAction: readonly Point[] = [];
  readonly #session: RemoteSession;
  readonly #ui: UI;
  readonly #prefs: Prefs;
  readonly #refused: (code: Refusal) => void;
  #message = ""; // the text of the last toast about the queue

  constructor(session: RemoteSession, ui: UI, prefs: Prefs, refused: (code: Refusal) => void) {
    this.#session = session;
    this.#ui = ui;
    this.#prefs = prefs;
    this.#refused = refused;
  }

  /** Sends or queues a tile, and tells the player if it is queued. Returns false if it is refused at once. */
  async send(tile: ColouredTile): Promise<boolean> {
    const { queue, queueFull, armed: newestQueued, settings } = this.#session;
    // In a full queue, the new tile replaces the newest tile, unless its own position is queued already.
    const replaced = queueFull && !queue.some((other) => sameTile(other, tile)) ? newestQueued : null;
    const singleSlotQueue = settings?.savedTurns === 1;
    const undoMs = undoDelayMs(this.#prefs, settings?.cooldownMs ?? 0);
    const actionBefore = this.lastAction;
    this.lastAction = [tile]; // before the wait, in which the player may press Escape
    const result = await this.#session.place(tile.x, tile.y, tile.colour, undoMs);
    if (!result.ok) {
      this.lastAction = actionBefore;
      this.#refused(result.code);
      return false;
    }
    // Remove earlier toasts that say a tile was cancelled or has its colour already. They would seem to mean this tile.
    for (const outdated of [t("place.disarmed"), t("refusal.same")]) this.#ui.dismiss(outdated);
    if (replaced !== null) {
      const position = { x: String(replaced.x), y: String(replaced.y) };
      // Both texts name the replaced tile. They differ in how they describe the queue's limit.
      this.tell(t(singleSlotQueue ? "place.replaced" : "place.queueFull", position));
    } else if (result.armed && this.#session.cooldown.leftMs() > 0) { // the tile is queued until the cooldown ends
      // Both texts ask to keep the page open. place.armed adds when the tile will be placed.
      this.tell(t(singleSlotQueue ? "place.armed" : "place.keepOpen"));
    } else if (result.armed) { // the tile is queued for the undo delay, or behind earlier tiles
      this.tell(t("place.keepOpen"));
      this.#ui.say(escapeCancelsText()); // for screen readers only
    }
    return true;
  }

  /** Removes the messages which say that a tile is queued. Call this when the queue is empty. */
  dismissWaitingMessages(): void {
    // UI.dismiss removes a text both from the toasts and from what screen readers can read.
    for (const text of [t("place.armed"), t("place.keepOpen"), t("refusal.address"), escapeCancelsText()]) {
      this.#ui.dismiss(text);
    }
  }

  /** Whether a tile of the player's last action still waits in the queue. */
  get lastActionIsQueued(): boolean {
    return this.#session.queue.some((queued) => this.lastAction.some((tile) => sameTile(tile, queued)));
  }

  /** Cancels the queued tiles of the player's last action. If there are none, it cancels the newest queued tile. */
  cancel(): void {
    if (this.lastActionIsQueued) {
      for (const { x, y } of this.lastAction) this.#session.disarmAt(x, y);
    } else {
      this.#session.disarm();
    }
    this.lastAction = [];
    this.tell(t("place.disarmed"));
  }

  /** Shows a toast about the queue in place of the previous toast. */
  tell(text: string): void {
    this.dismiss();
    this.#message = text;
    this.#ui.toast(text);
  }

  /** Removes the toast that `tell` has shown last. */
  dismiss(): void {
    this.#ui.dismiss(this.#message);
  }
}
