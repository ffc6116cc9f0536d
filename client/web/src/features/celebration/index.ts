// Celebrates a finished template with confetti, and a banner that offers its film. finish.ts decides when.

import { addTexts, h, t } from "../../app.js";
import { addBanner } from "../../page/base/banner.ts";
import type { PageParts } from "../../page/features.ts";
import type { Area } from "../../protocol/settings.ts";
import { confetti } from "./confetti.ts";
import texts from "./texts.json";

addTexts(texts);

/** A banner that the player ignores goes away after this long. */
const SHOWN_MS = 60_000;

export function celebrate(page: PageParts, name: string, area: Area): void {
  const settings = page.session.settings!;
  const [x, y] = [Math.max(0, area.x), Math.max(0, area.y)];
  const spot = { x, y, width: Math.min(settings.width, area.x + area.width) - x, height: Math.min(settings.height, area.y + area.height) - y };
  const close = () => {
    if (banner.contains(document.activeElement)) page.stage.canvas.focus();
    banner.remove();
  };
  const film = () => page.loadFeature!("share").then((f) => f.openShare(page, spot), () => page.ui.toast(t("error.unreachable")));
  const news = t("celebration.finished", { name });
  const banner: HTMLElement = h("section", { id: "celebration", class: "banner", "aria-label": news },
    h("strong", {}, news),
    h("button", { type: "button", id: "celebration-film", class: "primary", click: () => void film() }, t("celebration.film")),
    h("button", { type: "button", id: "celebration-close", class: "close", "aria-label": t("tile.close"), click: close }, "×"));
  addBanner(banner, SHOWN_MS);
  for (const toast of document.querySelectorAll(".toast")) toast.remove(); // they are about the last tiles, and would hide the picture
  document.body.append(confetti(settings.palette));
  page.ui.say(news);
}
