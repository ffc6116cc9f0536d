// The preview of a large area is scaled down. When the moderator zooms in, the desk fetches the area on screen in more detail.

import { viewOnScreen } from "../../page/board/past-view.ts";
import type { Desk } from "./desk.ts";
import type { Picture } from "./overlay.ts";

/** The view must rest this long before its close-up is fetched. */
const REST_MS = 300;

/** Keeps picture.closeUp current until the returned function is called. One request runs at a time. If it fails, the coarse picture stays. */
export function followCloseUp(desk: Desk, picture: Picture, shrink: number, fetchPicture: (query: string) => Promise<Picture | undefined>): () => void {
  const { stage, session } = desk.page;
  let [seen, asked, busy] = ["", "", false];
  const timer = setInterval(async () => {
    const view = viewOnScreen(stage.camera.viewport, session.settings!);
    const rested = view.query === seen;
    seen = view.query;
    if (!rested || busy || seen === asked || view.shrink >= shrink) return;
    [asked, busy] = [seen, true];
    picture.closeUp = await fetchPicture(asked).catch(() => undefined);
    busy = false;
    stage.draw();
  }, REST_MS);
  return () => clearInterval(timer);
}
