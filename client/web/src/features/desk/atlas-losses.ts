// Draws the tiles that a rollback of some users would take out of atlases. Its preview shows only the live board.

import { h, t } from "../../app.js";
import type { EventEffect, FinishedEvent, PersonPicture } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { pastPicture, pictureOfHistory } from "./person-card.ts";
import type { Scope } from "./scope.ts";

/**
 * Returns a picture for each finished event that loses placements.
 * A picture that fails to load is left out, because a busy node must not keep a moderator from removing a troll.
 */
export async function atlasLosses(
  desk: Desk, users: readonly string[], scope: Scope,
  finished: readonly FinishedEvent[], effects: readonly EventEffect[] = [],
): Promise<HTMLElement> {
  const pictures = h("div", { class: "desk-losses" });
  const loses = (event: FinishedEvent) => effects.some((e) => e.number === event.number && e.placements > 0);
  for (const { number, end_ms } of finished.filter(loses)) { // one by one, because a node runs few searches at a time
    const until_ms = Math.min(scope.until_ms ?? Infinity, end_ms - 1); // the node keeps to the event of this time
    const request = desk.server.send<PersonPicture[]>("POST", "pictures", { ...scope, users, until_ms }, false);
    const tiles = (await request.catch(() => [])).flatMap(tilesOf);
    if (tiles.length === 0) continue;
    const caption = h("figcaption", {}, t("desk.eventNumber", { number }));
    pictures.append(h("figure", {}, pastPicture(desk, pictureOfHistory(tiles)), caption));
  }
  return pictures;
}

function tilesOf({ rect, tiles }: PersonPicture): { x: number; y: number; colour: number }[] {
  if (!rect) return [];
  return Array.from({ length: tiles.length / 2 }, (_, i) => {
    const [index, colour] = [tiles[2 * i]!, tiles[2 * i + 1]!];
    return { x: rect.x + (index % rect.width), y: rect.y + Math.floor(index / rect.width), colour };
  });
}
