// The view for a projector or a stream, ?view=stream: no controls, and a camera that follows the action.
// sidebar.ts shows how to join.

import { addTexts, h, t } from "../../app.js";
import { randomTile, viewOfLink } from "../../page/board/address.ts";
import type { PageParts } from "../../page/features.ts";
import { shownArea } from "../../protocol/settings.ts";
import { closeUp, closeUpZoom } from "./close-up.ts";
import { Sidebar } from "./sidebar.ts";
import texts from "./texts.json";

addTexts(texts);

const TICK_MS = 250;
/** The mouse and the link that leaves this view disappear after this long. */
const IDLE_MS = 3000;
/** While nobody paints, the camera looks for a busy spot this often. */
const WAIT_MS = 1000;
const SHOT_MS = 8000;
const FLIGHT_MS = 2000;
/** After this many close-ups the camera shows the whole board. */
const CLOSE_UPS = 3;

export function startStream(page: PageParts): void {
  const sidebar = new Sidebar(page.session);
  const leave = h("a", { id: "stream-leave", class: "pill", href: location.pathname, "data-t": "stream.leave" }, t("stream.leave"));
  page.stage.canvas.after(leave);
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
  if (viewOfLink(location.href) === null) void nextShot(page, 0);
}

/** Takes one shot and schedules the next: a close-up of where people paint, or the whole board. */
async function nextShot(page: PageParts, closeUps: number): Promise<void> {
  const { session, stage } = page;
  const { camera, renderer } = stage;
  const settings = renderer.settings!;
  const anywhere = randomTile(settings.width, settings.height, Math.random); // varies which of several busy spots wins
  const zoom = closeUpZoom(camera, camera.fitZoom);
  const spot = closeUps < CLOSE_UPS && zoom !== null ? await session.hottest(anywhere) : null;
  const flightMs = stage.flightMs === 0 ? 0 : FLIGHT_MS;
  const waiting = spot === null && camera.fitted;
  const view = spot !== null && zoom !== null ? closeUp(spot, zoom, shownArea(settings), camera) : null;
  if (view !== null) camera.flyTo(view, performance.now(), flightMs);
  else if (!waiting) camera.flyToFit(performance.now(), flightMs);
  stage.moved();
  setTimeout(() => void nextShot(page, spot === null ? 0 : closeUps + 1), waiting ? WAIT_MS : SHOT_MS);
}
