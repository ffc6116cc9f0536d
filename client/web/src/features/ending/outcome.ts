// Works out whether a closed board has an ending to show, and which. Uses no DOM.

import type { Size } from "../../engine/scene.ts";
import type { BoardView } from "../../engine/snapshot.ts";
import type { PastSpan, RankedGroup, RankedPlayer, Rankings } from "../../protocol/api.gen.ts";
import { CHUNK_SIZE, rectChunks, tileOrigin } from "../../protocol/grid.ts";
import { listedStepsOf, stepsOf, type Step } from "../rankings/winners.ts";

export interface Outcome {
  /** The number of the finished event whose atlas has the picture, or 0 while the picture is on the board. */
  readonly archived: number;
  readonly title?: string; // in the atlas
  readonly totals: { readonly placements?: number; readonly players?: number };
  readonly winners: readonly Step<RankedPlayer>[];
  readonly groups?: readonly Step<RankedGroup>[];
  /** False if asking again may bring more. */
  readonly complete: boolean;
}

/** The file totals.json of an event's atlas. */
export interface AtlasTotals {
  readonly title: string;
  readonly placements: number;
  readonly painters: number;
}

/** The requests for an outcome. Caches can serve all of them. */
export interface Sources {
  readonly rankings: (() => Promise<Rankings>) | null; // null if they are off
  span(): Promise<PastSpan>;
  /** Resolves to null if the event has no atlas. It throws while the node builds that, which may take minutes. */
  atlas(event: number): Promise<AtlasTotals | null>;
}

/**
 * Returns null for a closed board on which nobody has painted. blank says that the page sees all of the board, and no
 * tile in colour. It throws if the node does not answer.
 */
export async function findOutcome(sources: Sources, blank: boolean): Promise<Outcome | null> {
  const counted = blank ? undefined : (await sources.rankings?.().catch(() => null))?.event;
  if (counted !== undefined && counted.placements > 0) {
    const { placements, players, standing } = counted;
    const winners = stepsOf(standing.players, standing.more_tied_players);
    const groups = listedStepsOf(standing.groups, standing.more_tied_groups);
    return { archived: 0, totals: { placements, players }, winners, groups, complete: true };
  }
  const span = await sources.span();
  if (span.previous_event) return outcomeOfAtlas(sources, span.previous_event, span.previous_event);
  if (blank || span.first_ms === 0 || counted !== undefined) return null; // at most a host's stamp is on the board
  const outcome = await outcomeOfAtlas(sources, span.event, 0);
  return outcome && { ...outcome, complete: outcome.complete && sources.rankings === null };
}

async function outcomeOfAtlas(sources: Sources, event: number, archived: number): Promise<Outcome | null> {
  const file = await sources.atlas(event).catch(() => undefined);
  if (file === undefined) return { archived, totals: {}, winners: [], complete: false };
  if (file === null || file.placements === 0) return null;
  const totals = { placements: file.placements, players: file.painters };
  return { archived, title: file.title, totals, winners: [], complete: true };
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
