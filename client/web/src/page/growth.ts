// Notices when the board grows or gets more colours. The feature "growth" tells the player.

import { hasEnded, shownArea, type Settings } from "../protocol/settings.ts";
import { loadFeature, type PageParts } from "./features.ts";

/** What a change of the settings must touch to be worth loading the feature. */
const keyOf = (s: Settings) => JSON.stringify([shownArea(s), s.palette]);

/** All open pages see the change at the same moment, so each waits a while before it loads the feature. */
export function noticeGrowth(page: PageParts, before: Settings | null, now: Settings, waitMs: number): void {
  if (before === null || hasEnded(now) || keyOf(before) === keyOf(now)) return;
  setTimeout(() => loadFeature("growth").then((f) => f.showGrowth(page, before, now), () => {}), waitMs);
}
