// Offers the tiles that were still waiting when a page closed. page/armed-tile.ts has saved them.

import { addTexts, t } from "../../app.js";
import type { PageParts, UnsentTile } from "../../page/features.ts";
import { chunkOf } from "../../protocol/grid.ts";
import texts from "./texts.json";

addTexts(texts);

/** The message names at most this many tiles. */
const NAMED_TILES_MAX = 5;

/** Tells the player of the tiles that are not on the board. If `select` is set, it also selects or marks them. */
export function offerTiles(page: PageParts, saved: readonly UnsentTile[], select: boolean): void {
  const { session, palette, placing, ui } = page;
  const isPlaced = ({ x, y, colour, sent }: UnsentTile) =>
    sent && session.knows(chunkOf(x, y)) && session.board.colourAt(x, y) === colour;
  const tiles = saved.filter((tile) => !isPlaced(tile));
  const first = tiles[0];
  if (first === undefined) return;
  ui.toast(messageFor(tiles));
  if (!select) return;
  if (palette.colour !== first.colour) palette.pick(first.colour);
  placing.offer({ x: first.x, y: first.y });
  if (tiles.length > 1) placing.markAgain(tiles.map(({ x, y, colour }) => ({ x, y, colour })));
}

function messageFor(tiles: readonly UnsentTile[]): string {
  const named = tiles.slice(0, NAMED_TILES_MAX).map(({ x, y }) => `(${x}, ${y})`);
  const list = named.join(", ") + (tiles.length > named.length ? ", …" : "");
  if (tiles.some(({ sent }) => sent)) return t("place.unconfirmed", { list });
  if (tiles.length > 1) return t("place.unsentSeveral", { list });
  return t("place.unsent", { x: String(tiles[0]!.x), y: String(tiles[0]!.y) });
}
