// Saves the live board in the browser (features/saved-board), and shows that copy while no node can be reached.

import { serverNow } from "./base/time.ts";
import type { RemoteSession } from "./board/remote.ts";
import type { Stage } from "./board/stage.ts";
import { loadFeature, type StoredBoard } from "./features.ts";

/** The save interval while the page is visible. Hiding the page also saves the board. */
const STORE_EVERY_MS = 5 * 60_000;
/** The delay from opening the page to the first save. */
const STORE_FIRST_MS = 10_000;
/** The page shows the saved board if the live one takes longer than this to load. */
const SHOW_AFTER_MS = 2000;

/** Loads the feature from the service worker's cache. Without that worker, no page opens during an outage anyway. */
const loadStore = async () => navigator.serviceWorker?.controller && loadFeature("saved-board").catch(() => null);

export class OfflineBoard {
  /** The saved board while it is on screen. */
  shown: StoredBoard | null = null;

  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #changed: (shown: StoredBoard | null) => void;
  #tried = false; // the saved board is loaded at most once

  constructor(session: RemoteSession, stage: Stage, changed: (shown: StoredBoard | null) => void) {
    this.#session = session;
    this.#stage = stage;
    this.#changed = changed;
    const save = () => {
      if (session.state.kind !== "live" || session.keptParked) return;
      void loadStore().then((store) => store?.storeBoard(session.board, session.settings!, serverNow()));
    };
    setTimeout(save, STORE_FIRST_MS);
    setInterval(() => {
      if (!document.hidden) save();
    }, STORE_EVERY_MS);
    document.addEventListener("visibilitychange", () => {
      if (document.hidden) save();
    });
    window.addEventListener("pagehide", save);
    setTimeout(() => void this.#loadAndShow(), SHOW_AFTER_MS);
  }

  /** Shows or removes the saved board. Call this when the session's state changes. */
  update(): void {
    if (this.#session.hasBoard) this.#show(null);
    else if (this.#session.state.kind === "waiting") void this.#loadAndShow(); // waiting to reconnect
  }

  async #loadAndShow(): Promise<void> {
    if (this.#tried || this.#session.hasBoard) return;
    this.#tried = true;
    const stored = (await (await loadStore())?.loadBoard()) ?? null;
    const { hasBoard, state, keptParked } = this.#session;
    const shutOut = "signedOut" in state || keptParked;
    if (!hasBoard && !shutOut) this.#show(stored);
  }

  #show(stored: StoredBoard | null): void {
    if (stored === this.shown) return;
    this.shown = stored;
    this.#stage.renderer.showSnapshot(stored?.board ?? null);
    this.#stage.canvas.classList.toggle("old", stored !== null); // the feature's style fades the colours
    this.#changed(stored);
  }
}
