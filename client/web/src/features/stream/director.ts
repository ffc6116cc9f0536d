// Moves the projector's camera. The busiest spot may be a raid, so it shows the whole board whenever there is doubt.

import { url } from "../../app.js";
import { abortAfter } from "../../engine/timeout.ts";
import type { View } from "../../engine/viewport.ts";
import { randomTile, viewOfLink } from "../../page/board/address.ts";
import type { PageParts } from "../../page/features.ts";
import type { Config } from "../../protocol/api.gen.ts";
import { shownArea } from "../../protocol/settings.ts";
import { closeUp, closeUpZoom } from "./close-up.ts";

/** How often the director asks whether a report is open, and decides about the next shot. */
const CHECK_MS = 1000;
/** Without an answer in this time, it assumes that a report is open. */
const ANSWER_MS_MAX = 5000;
const SHOT_MS = 8000;
const FLIGHT_MS = 2000;
/** After this many close-ups the camera shows the whole board. */
const CLOSE_UPS = 3;

export class Director {
  readonly #page: PageParts;
  #closeUps = 0; // since the camera last showed the whole board
  #shotEndsMs = 0; // by performance.now

  constructor(page: PageParts) {
    this.#page = page;
  }

  /** Directs the camera until the page closes. */
  async run(): Promise<void> {
    const reported = await mayBeReported();
    const { settings } = this.#page.session;
    const pinned = viewOfLink(location.href);
    if (reported || settings === null || settings.paused || settings.curtain) this.#show(null, 0);
    else if (pinned !== null) this.#show(pinned, 0);
    else if (performance.now() >= this.#shotEndsMs) await this.#nextShot();
    setTimeout(() => void this.run(), CHECK_MS);
  }

  /** Takes a close-up of where people paint, or shows the whole board. */
  async #nextShot(): Promise<void> {
    const { session, stage } = this.#page;
    const { camera, renderer } = stage;
    const settings = renderer.settings!;
    const anywhere = randomTile(settings.width, settings.height, Math.random); // varies which busy spot wins
    const zoom = closeUpZoom(camera, camera.fitZoom);
    const spot = this.#closeUps < CLOSE_UPS && zoom !== null ? await session.hottest(anywhere) : null;
    const view = spot !== null && zoom !== null ? closeUp(spot, zoom, shownArea(settings), camera) : null;
    this.#closeUps = view === null ? 0 : this.#closeUps + 1;
    if (view === null && camera.fitted) return; // nobody paints, so the next check looks again
    this.#show(view, stage.flightMs === 0 ? 0 : FLIGHT_MS);
    this.#shotEndsMs = performance.now() + SHOT_MS;
  }

  /** Moves the camera to a view, or with null to the whole board. */
  #show(view: View | null, flightMs: number): void {
    const { stage } = this.#page;
    if (view === null) stage.camera.flyToFit(performance.now(), flightMs);
    else stage.camera.flyTo(view, performance.now(), flightMs);
    stage.moved();
  }
}

/** Reports whether a report is open, or the node does not answer. */
async function mayBeReported(): Promise<boolean> {
  try {
    const response = await fetch(url("config"), { signal: abortAfter(ANSWER_MS_MAX) });
    const config: Config = await response.json();
    return !response.ok || config.report_open === true;
  } catch {
    return true;
  }
}
