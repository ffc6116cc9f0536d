// Opens a link at its spot, and keeps the view for a reload and for the address bar.
//
// Browsers list every new address in their history. So after a move, the view is saved only in sessionStorage. The
// address is updated when the page loses the focus, or the mouse leaves it at the top. The player may then be about to
// copy or share the address.

import type { View } from "../../engine/viewport.ts";
import { addressAt, isStream, viewOfLink } from "./address.ts";
import type { Stage } from "./stage.ts";

/** The view is saved once it has been still for one whole interval of this length. */
const SAVE_PAUSE_MS = 250;

/**
 * The key in sessionStorage. The value is JSON with two fields:
 *
 * - view: the saved view.
 * - linked: a string that identifies the link that was in the address bar when the view was saved.
 */
const STORAGE_KEY = "placed.view";

/** How the page was opened: "navigate", "reload" or "back_forward". */
export const visitType = () =>
  (performance.getEntriesByType("navigation") as PerformanceNavigationTiming[])[0]?.type;

/**
 * Reports whether the visitor has followed a link to a spot, a template or a group. After a reload, a spot in the
 * address does not count, because it is the visitor's own last view.
 */
export function cameByLink(): boolean {
  if (/template=|group=/.test(location.href)) return true;
  return visitType() !== "reload" && viewOfLink(location.href) !== null;
}

/**
 * Returns a text that identifies the link in the address bar, made of its path and its view. Other parts, such as
 * a template, are left out, because features remove those from the address after use.
 */
const currentLinkID = () => location.pathname + JSON.stringify(viewOfLink(location.href));

/** Returns the page's address with the saved view in it. A view that was saved under another link is ignored. */
export function currentAddress(): string {
  try {
    const stored = sessionStorage.getItem(STORAGE_KEY) ?? "{}";
    const { linked, view } = JSON.parse(stored) as { linked?: string; view?: View };
    if (view && linked === currentLinkID()) return addressAt(view, location.href);
  } catch {
    // Storage is blocked. In that case, #save has put the view into the address.
  }
  return location.href;
}

/**
 * Stores the view for this tab. Without an argument, it clears the stored view. Returns false if storage is blocked.
 */
function storeView(view?: View): boolean {
  try {
    sessionStorage.setItem(STORAGE_KEY, JSON.stringify({ linked: currentLinkID(), view }));
    return true;
  } catch {
    return false;
  }
}

export class ViewAddress {
  /** Whether start has been called. */
  started = false;

  readonly #stage: Stage;
  readonly #onProjector = isStream(location.href); // on a projector, features/stream moves the camera
  #timer = 0;
  #moved = false; // the view has moved since the last tick of the timer
  #hasView = false; // a view has been read or saved

  constructor(stage: Stage) {
    this.#stage = stage;
    // Hashchange follows a moment after popstate. Setting #moved postpones the next #save, which would overwrite the
    // new address before it is read.
    window.addEventListener("popstate", () => (this.#moved = true));
    window.addEventListener("hashchange", (e) => this.#showLinkedView(e.newURL, stage.flightMs));
    window.addEventListener("blur", () => this.#save({ inAddress: true }));
    window.addEventListener("pagehide", () => this.#save({ inAddress: false }));
    document.documentElement.addEventListener("mouseleave", (e) => {
      if (e.clientY <= 0) this.#save({ inAddress: true }); // towards the address bar
    });
  }

  /** Shows the saved view, or else the view in the address. Call this once the board's size is known. */
  start(): void {
    this.started = true;
    if (visitType() === "navigate") storeView(); // clears the saved view, so that a link opens at its own spot
    this.#showLinkedView(currentAddress(), /* flightMs */ 0);
  }

  /** Call this when the view moves. The view is saved when it comes to rest. */
  moved(): void {
    this.#moved = true;
    if (this.#timer === 0 && !this.#onProjector) this.#timer = window.setInterval(() => this.#tick(), SAVE_PAUSE_MS);
  }

  #tick(): void {
    if (this.#moved) {
      this.#moved = false;
      return;
    }
    clearInterval(this.#timer);
    this.#timer = 0;
    this.#save({ inAddress: !document.hasFocus() });
  }

  /** Saves the view in storage. It also updates the address if `inAddress` is set, or if storage is blocked. */
  #save({ inAddress }: { inAddress: boolean }): void {
    if (!this.started || this.#onProjector) return; // before `start`, saving would overwrite the link's view
    if (this.#stage.camera.fitted && !this.#hasView) return; // the player has not left the initial view
    this.#hasView = true;
    const { spot } = this.#stage.camera; // the view, rounded to the tile at its centre
    const stored = storeView(spot);
    if (stored && !inAddress) return;
    const address = addressAt(spot, location.href);
    if (address !== location.href) history.replaceState(history.state, "", address);
  }

  #showLinkedView(address: string, flightMs: number): void {
    const view = viewOfLink(address);
    // On a projector, features/stream shows the linked view itself, because it first has to check for reported abuse.
    if (view === null || this.#onProjector) return;
    this.#hasView = true;
    this.#stage.camera.flyTo(view, performance.now(), flightMs);
    this.#stage.moved();
  }
}
