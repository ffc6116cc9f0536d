// Loads a player's placements page by page, and the current colours of those tiles.

import { url } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import type { UserTile } from "../../page/base/api.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import { unpackImage } from "../../protocol/bytes.ts";
import { CHUNK_TILES, chunkCol, chunkOf, chunkRow, tileIndex } from "../../protocol/grid.ts";
import { fetchUserHistory } from "../user-history/api.ts";
import { tally, type OwnTile } from "./tally.ts";

/** The node's largest page. Each placement costs it one read. */
const PAGE_SIZE = 100;
/** The list ends after this many placements. */
const PLACEMENTS_MAX = 1000;
/** A huge board is loaded only where the player looks. Each page may fetch this many other chunks; tiles in further ones stay unchecked. */
const CHUNKS_MAX = 16;

export class Loader {
  readonly #session: RemoteSession;
  readonly #placements: UserTile[] = [];
  readonly #chunks = new Map<number, Uint8Array>();
  #next = "";

  constructor(session: RemoteSession) {
    this.#session = session;
  }

  /** Whether the player has older placements than those loaded. */
  get partial(): boolean {
    return this.#next !== "";
  }

  get hasMore(): boolean {
    return this.partial && this.#placements.length < PLACEMENTS_MAX;
  }

  /** Loads the next page, and returns all tiles so far that lie on a board of this size. */
  async load({ width, height }: Size = this.#session.settings!): Promise<OwnTile[]> {
    const session = this.#session;
    const isFirstPage = this.#placements.length === 0;
    const justPlaced = isFirstPage ? session.justPlaced : [];
    const page = await fetchUserHistory(session.user, this.#next, PAGE_SIZE);
    this.#next = page.next;
    this.#placements.push(...justPlaced, ...page.items.filter((p) => !p.hidden)); // tally drops the duplicates
    const placements = this.#placements.filter((p) => p.x < width && p.y < height);
    const missing = [...new Set(placements.filter((p) => this.#isOnBoard(p.x, p.y)).map((p) => chunkOf(p.x, p.y)))]
      .filter((c) => !session.knows(c) && !this.#chunks.has(c));
    await Promise.allSettled(missing.slice(0, CHUNKS_MAX).map((c) => this.#fetchChunk(c)));
    return tally(placements, (x, y) => this.#colourAt(x, y));
  }

  #isOnBoard(x: number, y: number): boolean {
    const { width, height } = this.#session.settings!;
    return x < width && y < height;
  }

  #colourAt(x: number, y: number): number | null {
    if (!this.#isOnBoard(x, y)) return null;
    const pending = this.#session.pending.find((p) => p.x === x && p.y === y);
    if (pending !== undefined) return pending.colour;
    const chunk = chunkOf(x, y);
    return this.#session.knows(chunk) ? this.#session.board.colourAt(x, y) : (this.#chunks.get(chunk)?.[tileIndex(x, y)] ?? null);
  }

  async #fetchChunk(chunk: number): Promise<void> {
    const response = await fetch(url(`chunks/${chunkCol(chunk)}/${chunkRow(chunk)}`));
    const image = new Uint8Array(await response.arrayBuffer());
    if (response.ok) this.#chunks.set(chunk, unpackImage(image, image.length === CHUNK_TILES));
  }
}
