// Saves the last board in Cache Storage, for visits while the server is unreachable. That works only on HTTPS and localhost.

import { Snapshot, type BoardView } from "../../engine/snapshot.ts";
import type { StoredBoard } from "../../page/features.ts";
import { BOARD_CACHE } from "../../page/leaving.ts";
import { boardChunks, CHUNK_TILES, rectChunks } from "../../protocol/grid.ts";
import { parseSettings, sentWhole, type Settings } from "../../protocol/settings.ts";

const KEY = "last";
const VERSION = 1;

/** Encodes a board: a line of JSON, then 2,500 colours for each chunk that it lists. */
export function packBoard(board: BoardView, s: Settings, atMs: number): Uint8Array<ArrayBuffer> {
  const chunks = [...rectChunks(boardChunks(s.width, s.height))].filter((chunk) => board.tilesOf(chunk) !== null);
  const settings = {
    version: s.version, width: s.width, height: s.height, palette: s.palette, cooldown_ms: s.cooldownMs, frozen: s.frozen,
    open_area: s.openArea,
    protected: s.protected, announcement: s.announcement, title: s.title, logo_id: s.logoId, state: s.loading ? "loading" : "open",
  };
  const head = new TextEncoder().encode(`${JSON.stringify({ version: VERSION, atMs, settings, chunks })}\n`);
  const out = new Uint8Array(head.length + chunks.length * CHUNK_TILES);
  out.set(head);
  chunks.forEach((chunk, i) => out.set(board.tilesOf(chunk)!, head.length + i * CHUNK_TILES));
  return out;
}

/** Decodes the output of packBoard. Returns null for damaged data or another version. */
export function unpackBoard(bytes: Uint8Array): StoredBoard | null {
  try {
    const end = bytes.indexOf(10);
    const head = JSON.parse(new TextDecoder().decode(bytes.subarray(0, end))) as Record<string, unknown>;
    const chunks = head["chunks"] as number[];
    if (head["version"] !== VERSION || bytes.length !== end + 1 + chunks.length * CHUNK_TILES) return null;
    const settings = parseSettings(head["settings"]);
    const board = new Snapshot();
    const image = (i: number) => bytes.slice(end + 1 + i * CHUNK_TILES, end + 1 + (i + 1) * CHUNK_TILES);
    board.replace({ width: settings.width, height: settings.height, chunks: chunks.map((chunk, i) => ({ chunk, sequence: 1, image: image(i) })) });
    return { settings, atMs: Number(head["atMs"]), board };
  } catch {
    return null;
  }
}

/** Saves a board. It does nothing if the board is private or too large, or the cache is full or unavailable. */
export async function storeBoard(board: BoardView, s: Settings, atMs: number): Promise<void> {
  if (s.private || !sentWhole(s) || !("caches" in globalThis)) return;
  try {
    await (await caches.open(BOARD_CACHE)).put(KEY, new Response(packBoard(board, s, atMs)));
  } catch {
    // The cache is full or blocked. The page works without it.
  }
}

/** Loads the saved board, or returns null. */
export async function loadBoard(): Promise<StoredBoard | null> {
  if (!("caches" in globalThis)) return null;
  try {
    const found = await caches.match(KEY, { cacheName: BOARD_CACHE });
    return found === undefined ? null : unpackBoard(new Uint8Array(await found.arrayBuffer()));
  } catch {
    return null;
  }
}
