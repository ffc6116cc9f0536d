// The event that an ending shows. The live settings may be those of the next event already, so nothing that describes
// the event may come from them. Uses no DOM.

import type { ClosedEvent } from "../../protocol/api.gen.ts";
import { sentWhole, shownArea, type Settings } from "../../protocol/settings.ts";

export interface ShownEvent extends ClosedEvent {
  /** The number of its atlas. It is missing until the node has answered. */
  readonly number?: number;
}

/** Returns the event as these settings describe it. That is right for a page that has just seen the board close. */
export function eventOf(settings: Settings): ShownEvent {
  const colours = settings.palette.map((entry) => entry.rgb);
  return { title: settings.title, logo_id: settings.logoId, area: shownArea(settings), colours };
}

/** Reports whether a page can draw the event from the live board. Otherwise only the atlas has its picture. */
export function isOnBoard({ area }: ClosedEvent, live: Settings): boolean {
  if (sentWhole(live)) return area.x + area.width <= live.width && area.y + area.height <= live.height;
  const shown = shownArea(live); // of a huge board, the page has at most this part, or an overview of it
  return area.x === shown.x && area.y === shown.y && area.width === shown.width && area.height === shown.height;
}

/** Reports whether two descriptions of an event lead to the same images. */
export function looksSame(a: ClosedEvent, b: ClosedEvent): boolean {
  const key = ({ title, logo_id: logo = "", area: { x, y, width, height }, colours }: ClosedEvent) =>
    JSON.stringify([title, logo, x, y, width, height, colours]);
  return key(a) === key(b);
}
