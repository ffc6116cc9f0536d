// Works out whether a closed board has an ending to show, and which. Uses no DOM.

import type { Size } from "../../engine/scene.ts";
import type { BoardView } from "../../engine/snapshot.ts";
import type { PastSpan, RankedGroup, RankedPlayer, Rankings } from "../../protocol/api.gen.ts";
import { CHUNK_SIZE, rectChunks, tileOrigin } from "../../protocol/grid.ts";

/** How many players, and how many groups, the ending names. */
const WINNERS = 3;

export interface Outcome {
  /** The number of the finished event whose page has the picture, or 0 while the picture is on the board. */
  readonly archived: number;
  readonly title?: string; // of an archived event
  readonly totals: { readonly placements?: number; readonly players?: number; readonly painted?: number; readonly durationMs?: number };
  readonly winners: readonly RankedPlayer[];
  readonly groups?: readonly RankedGroup[];
  /** False if asking again may bring more. */
  readonly complete: boolean;
}

/** The file totals.json of a finished event's page. */
export interface ArchivedTotals {
  readonly title: string;
  readonly placements: number;
  readonly painters: number;
}

/** The requests for an outcome. Caches can serve all of them. */
export interface Sources {
  readonly rankings: (() => Promise<Rankings>) | null; // null if they are off
  span(): Promise<PastSpan>;
  archive(event: number): Promise<ArchivedTotals>;
}

/**
 * Returns null for a board that is closed because its event has not begun. painted counts the tiles that are not blank, and is
 * undefined for a board that the page sees only in part. It throws if the node does not answer.
 */
export async function findOutcome(sources: Sources, painted: number | undefined): Promise<Outcome | null> {
  const blank = painted === 0;
  const counted = blank ? undefined : (await sources.rankings?.().catch(() => null))?.event;
  if (counted !== undefined && counted.placements > 0) {
    const { placements, players, standing } = counted;
    const [winners, groups] = [standing.players.slice(0, WINNERS), standing.groups.slice(0, WINNERS)];
    return { archived: 0, totals: { placements, players }, winners, groups, complete: true };
  }
  const span = await sources.span();
  if (span.previous_event) return archivedOutcome(sources, span.previous_event);
  if (blank || span.first_ms === 0 || counted !== undefined) return null; // at most a host's stamp is on the board
  const totals = { ...(painted !== undefined && { painted }), durationMs: span.last_ms - span.first_ms };
  return { archived: 0, totals, winners: [], complete: sources.rankings === null };
}

async function archivedOutcome(sources: Sources, archived: number): Promise<Outcome | null> {
  const file = await sources.archive(archived).catch(() => null); // the node may need minutes to make it
  if (file === null) return { archived, totals: {}, winners: [], complete: false };
  const totals = { placements: file.placements, players: file.painters };
  return file.placements === 0 ? null : { archived, title: file.title, totals, winners: [], complete: true };
}

/** Reports whether the page has some of the board's tiles, and all of them are blank. It stops at the first that is not. */
export function isBlank(board: BoardView): boolean {
  const chunks = [...rectChunks(board.scope)];
  return chunks.length > 0 && !chunks.some((chunk) => board.tilesOf(chunk)?.some((colour) => colour !== 0));
}

/** Counts the tiles that are not blank, and returns a hash that changes with them. */
export function survey(board: BoardView, { width, height }: Size): { painted: number; hash: number } {
  let [painted, hash] = [0, 0];
  for (const chunk of rectChunks(board.scope)) {
    const tiles = board.tilesOf(chunk);
    if (tiles === null) continue;
    const { x, y } = tileOrigin(chunk);
    const [columns, rows] = [Math.min(CHUNK_SIZE, width - x), Math.min(CHUNK_SIZE, height - y)];
    for (let row = 0; row < rows; row++) {
      for (let i = row * CHUNK_SIZE; i < row * CHUNK_SIZE + columns; i++) {
        if (tiles[i] === 0) continue;
        painted++;
        hash = (Math.imul(hash, 31) + (i << 8) + tiles[i]!) | 0;
      }
    }
  }
  return { painted, hash };
}
