// What the page does for a session that may poll. Without a websocket, the node does not tell it who is signed in or what other tabs do.

import type { Point } from "../protocol/grid.ts";
import { loadObject, saveObject, type Prefs } from "./base/prefs.ts";
import type { RemoteSession } from "./board/remote.ts";

/** Where a tab tells the others about a tile or a sign-in. The page cannot see its session cookie, so the entry also shows that it may have one. */
const KEY = "placed.player";

/** Without a tile, somebody has signed in. */
interface News {
  readonly tile?: Point; // the user has placed it
  readonly named?: boolean; // the same player has chosen a name
}

/** Whether the index asks the page to poll. Such an index sets no cookie. */
export const askedToPoll = () => document.querySelector('meta[name="placed-poll"]') !== null;

/** Connects the session, and lets it follow the other tabs of this browser. */
export function startSession(session: RemoteSession, prefs: Prefs, placedElsewhere: (tile: Point) => void): void {
  // The node sets a readable cookie of the same name beside the session cookie. It remains when Safari deletes the storage.
  session.start(askedToPoll(), !askedToPoll() || document.cookie.includes(KEY) || prefs.hasPlaced || loadObject(KEY, { atMs: 0 }).atMs > 0);
  window.addEventListener("storage", (e) => {
    if (e.key !== KEY || e.newValue === null || session.keptParked) return;
    const { tile, named } = JSON.parse(e.newValue) as News;
    if (named) session.expectRename();
    if (tile === undefined) return session.connect(); // a websocket too would keep its former user
    if (!session.polling) return;
    session.checkUser();
    placedElsewhere(tile);
  });
}

export function tellTabs(news: News = {}): void {
  saveObject(KEY, { ...news, atMs: Date.now() }); // only a new value fires the event
}
