// The banners that tell players of a larger board and of new colours. page/growth.ts decides when.

import { addTexts, h, translate } from "../../app.js";
import { addBanner } from "../../page/base/banner.ts";
import type { PageParts } from "../../page/features.ts";
import type { Settings } from "../../protocol/settings.ts";
import { showArea } from "../templates/view.ts";
import { newArea, newColours } from "./news.ts";
import texts from "./texts.json";

addTexts(texts);

/** A banner that the player ignores goes away after this long. */
const SHOWN_MS = 60_000;
/** The banner shows at most this many of the new colours. */
const CHIPS_MAX = 4;

/** Shows what the board has gained since before, and removes the banner of what it has lost. */
export function showGrowth({ stage, palette, session }: PageParts, before: Settings, changed: Settings): void {
  const now = session.settings ?? changed; // the host may have undone the change while this feature loaded
  if (newArea(now, before) !== null) document.getElementById("growth-area")?.remove();
  if (newColours(now.palette, before.palette).length > 0) document.getElementById("growth-colours")?.remove();
  const chips = newColours(before.palette, now.palette).slice(0, CHIPS_MAX).map((colour) => palette.chip(colour));
  if (chips.length > 0) showBanner("colours", h("span", { class: "growth-chips" }, ...chips));
  const area = newArea(before, now);
  if (area === null) return;
  const click = () => {
    banner.remove();
    stage.canvas.focus();
    showArea(stage, area);
  };
  const banner = showBanner("area", h("button", { type: "button", class: "primary", "data-t": "growth.go", click }));
}

/** Shows a banner in place of the last one of its kind. */
function showBanner(kind: "area" | "colours", content: HTMLElement): HTMLElement {
  const close = () => banner.remove();
  const banner: HTMLElement = h("div", { id: `growth-${kind}`, class: "banner growth", role: "status" },
    h("span", { "data-t": `growth.${kind}` }),
    content,
    h("button", { type: "button", class: "close", "data-t-label": "growth.close", click: close }, "×"));
  translate(banner);
  addBanner(banner, SHOWN_MS);
  return banner;
}
