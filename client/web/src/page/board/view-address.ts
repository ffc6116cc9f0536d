// Keeps the page's address and the view in step: a link opens at its spot, and the address bar always has a link to the current view.

import { addressAt, isStream, viewOfLink } from "./address.ts";
import type { Stage } from "./stage.ts";

/** The address is updated once the view has been still for one whole interval of this length. */
const ADDRESS_PAUSE_MS = 250;

/** Reports whether the visitor has followed a link to a spot, a template or a group. After a reload, the address has only their own view. */
export function cameByLink(): boolean {
  const [visit] = performance.getEntriesByType("navigation") as PerformanceNavigationTiming[];
  return /template=|group=/.test(location.href) || (visit?.type !== "reload" && viewOfLink(location.href) !== null);
}

export class ViewAddress {
  /** Whether start has been called. */
  started = false;

  readonly #stage: Stage;
  readonly #stream = isStream(location.href);
  #timer = 0;
  #moved = false; // since the last tick of the timer
  #viewInAddress = false; // a view has been read from or written to the address

  constructor(stage: Stage) {
    this.#stage = stage;
    window.addEventListener("popstate", () => (this.#moved = true)); // delays #write, because hashchange comes a moment later
    window.addEventListener("hashchange", (e) => this.#read(e.newURL, stage.flightMs));
  }

  /** Call this once the board's size is known. It shows the view of the page's address, if that has one. */
  start(): void {
    this.started = true;
    this.#read(location.href, 0);
  }

  /** Call this when the view moves. Once it stops, the address is updated without a new history entry. */
  moved(): void {
    this.#moved = true;
    if (this.#timer === 0 && !this.#stream) this.#timer = window.setInterval(() => this.#write(), ADDRESS_PAUSE_MS);
  }

  #write(): void {
    if (this.#moved) {
      this.#moved = false;
      return;
    }
    clearInterval(this.#timer);
    this.#timer = 0;
    if (!this.started) return; // keep the linked view until it is shown
    if (this.#stage.camera.fitted && !this.#viewInAddress) return;
    this.#viewInAddress = true;
    const address = addressAt(this.#stage.camera.spot, location.href);
    if (address !== location.href) history.replaceState(history.state, "", address);
  }

  #read(address: string, flightMs: number): void {
    const view = viewOfLink(address);
    if (view === null || this.#stream) return; // a projector first asks whether a report is open
    this.#viewInAddress = true;
    this.#stage.camera.flyTo(view, performance.now(), flightMs);
    this.#stage.moved();
  }
}
