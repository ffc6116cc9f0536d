// The view for a projector or a stream, ?view=stream: no controls, and a camera that follows the action.
// director.ts moves the camera, and sidebar.ts shows how to join.

import { addTexts, h, t } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import { Director } from "./director.ts";
import { Sidebar } from "./sidebar.ts";
import texts from "./texts.json";

addTexts(texts);

const TICK_MS = 250;
/** The mouse, the link that leaves this view, and the ending's controls disappear after this long. */
const IDLE_MS = 3000;

export function startStream(page: PageParts): void {
  const sidebar = new Sidebar(page.session);
  const leave = h("a", { id: "stream-leave", class: "pill", href: location.pathname, "data-t": "stream.leave" }, t("stream.leave"));
  const curtain = h("p", { id: "stream-curtain", "data-t": "stream.curtain" }, t("stream.curtain"));
  page.stage.canvas.after(curtain, leave);
  document.body.append(sidebar.element);

  // A stray click or key at the projector must not move the view or place a tile.
  page.stage.canvas.inert = true;
  window.addEventListener("keydown", (e) => {
    e.stopPropagation();
    if (e.key === "Escape") leave.click();
  }, true);
  let pointerMs = -Infinity;
  const tick = () => {
    sidebar.tick();
    document.body.classList.toggle("stream-idle", performance.now() - pointerMs > IDLE_MS);
  };
  for (const type of ["pointermove", "click"]) {
    window.addEventListener(type, () => {
      pointerMs = performance.now();
      document.body.classList.remove("stream-idle");
    });
  }
  tick();
  setInterval(tick, TICK_MS);

  const stayAwake = () => void navigator.wakeLock?.request("screen").catch(() => {}); // refused while the tab is hidden
  document.addEventListener("visibilitychange", stayAwake);
  stayAwake();
  page.stage.measure();
  page.stage.moved();
  void new Director(page).run();
}
