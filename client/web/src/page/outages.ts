// Prepares the page for a time without the server. offline-board.ts saves the board for it.

import { loadFeature } from "./features.ts";

let prepared = false;

/** Registers the service worker, which keeps the page's files. Only the first call counts, and a page in a frame does nothing. */
export function prepareForOutages(): void {
  if (prepared || window.top !== window) return;
  prepared = true;
  // Plain HTTP has no service worker. There, the open page must still be able to save its board.
  const done = navigator.serviceWorker?.register(new URL("worker.js", document.baseURI)) ?? loadFeature("share");
  done.catch(() => {});
}
