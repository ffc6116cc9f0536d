// Keeps the pictures of a huge board current: its overview, and its heat map. Smaller boards never load this.

import { request, REVALIDATE } from "../../app.js";
import { browserClock } from "../../engine/clock.ts";
import { HEAT_CELL } from "../../engine/heat.ts";
import type { Stage } from "../../page/board/stage.ts";
import { Overview } from "./overview.ts";

export class Overviews {
  readonly #overview: Overview;
  readonly #heat: Overview;

  constructor(stage: Stage) {
    this.#overview = poll(stage, "overview", "overview.png", () => true);
    this.#heat = poll(stage, "farHeat", `heat.png?minutes=1&shrink=${HEAT_CELL}`, () => !stage.closeEnough);
  }

  /** Says which pictures the page needs. */
  show(overview: boolean, heat: boolean): void {
    this.#overview.setEnabled(overview);
    this.#heat.setEnabled(heat);
  }
}

/** Returns what keeps a picture of the scene current, while the page is visible. */
function poll({ renderer }: Stage, name: "overview" | "farHeat", path: string, wanted: () => boolean): Overview {
  return new Overview({
    fetch: async () => createImageBitmap(await (await request(path, REVALIDATE)).blob()),
    after: (ms, fn) => browserClock.after(ms, fn),
    wanted: () => !document.hidden && wanted(),
    show: (picture) => {
      const before = renderer.scene[name];
      renderer.scene[name] = picture;
      renderer.draw(); // the painter must release the old image before it is closed
      before?.close();
    },
  });
}
