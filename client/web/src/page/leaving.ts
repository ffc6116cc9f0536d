// Ends a player's time in this browser, so that its next user finds nothing of theirs. The browser forgets what it has
// stored about the board, and every tab reloads. The node changes the cookies.
//
// Tabs learn of this from a mark in localStorage. Unlike a message, the mark also reaches a tab that is frozen, is in
// the back/forward cache, or shows another site. It works on plain HTTP too.

import { loadObject, saveObject } from "./base/prefs.ts";
import type { PageParts } from "./features.ts";

/** The cache with the saved board (features/saved-board). */
export const BOARD_CACHE = "placed-board";
/** The keys that are forgotten. Templates, preferences and the desk's choices belong to the browser, and stay. */
const FORGOTTEN = /^placed\.(?!template|prefs|offered|desk|left)/;
/** In sessionStorage: the mark that this tab has obeyed, and what it says after the reload. */
const OBEYED_KEY = "placed.obeyed";
const NOTICE_KEY = "placed.notice";

/** Boards at different paths of one host share their storage, but not their players. */
const markKey = () => `placed.left${new URL(".", document.baseURI).pathname}`;
const readMark = () => String(loadObject(markKey(), { atMs: 0 }).atMs);

export class Leaving {
  readonly #page: PageParts;
  #mark = readMark();

  /** Create this before anything reads the tab's storage. */
  constructor(page: PageParts) {
    this.#page = page;
    withStorage(() => {
      if ((sessionStorage.getItem(OBEYED_KEY) ?? "0") !== this.#mark) this.#forgetInTab();
      const notice = sessionStorage.getItem(NOTICE_KEY);
      sessionStorage.removeItem(NOTICE_KEY);
      if (notice) page.ui.toast(notice);
    });
    const follow = () => {
      if (readMark() === this.#mark) return;
      this.#closePage();
      location.reload();
    };
    for (const type of ["storage", "pageshow", "resume", "visibilitychange"]) addEventListener(type, follow, true);
  }

  /** Forgets the board, and reloads all tabs. This one then shows the notice. The promise never settles. */
  async leave(notice = ""): Promise<never> {
    withStorage(() => forget(localStorage));
    saveObject(markKey(), { atMs: Date.now() });
    this.#closePage();
    withStorage(() => sessionStorage.setItem(NOTICE_KEY, notice));
    await deleteSavedBoard();
    location.reload();
    return new Promise(() => {});
  }

  /** The board has turned this visitor away. A page that has shown it reloads, so nothing lies behind the gate. */
  dropBoard(): Promise<void> {
    if (this.#page.stage.renderer.settings !== null) return this.leave();
    this.#dropTitle(); // the browser may have kept the index from an earlier visit
    return deleteSavedBoard();
  }

  #dropTitle(): void {
    document.title = this.#page.ui.title = "placed";
  }

  /** Disconnects and hides the page at once, because a reload may take long. */
  #closePage(): void {
    this.#mark = readMark();
    this.#page.session.hold(); // a held page stores neither its queue nor its board
    this.#dropTitle();
    document.documentElement.hidden = true;
    withStorage(() => this.#forgetInTab());
  }

  #forgetInTab(): void {
    forget(sessionStorage);
    sessionStorage.setItem(OBEYED_KEY, this.#mark);
  }
}

/** Deletes the saved board, if there is one. Plain HTTP has no caches. */
export async function deleteSavedBoard(): Promise<void> {
  if ("caches" in globalThis) await caches.delete(BOARD_CACHE).catch(() => {});
}

function forget(storage: Storage): void {
  for (const key of Object.keys(storage)) if (FORGOTTEN.test(key)) storage.removeItem(key);
}

function withStorage(use: () => void): void {
  try {
    use();
  } catch {
    // Storage is blocked, so it holds nothing.
  }
}
