// The requests for past boards. Only features make them, so they stay out of the first load.

import { decodeBoard, Refused, request, REVALIDATE } from "../../app.js";
import type { PastView } from "../../page/base/api.ts";
import { wordText, type Word } from "../../protocol/hash.ts";
import type { BoardBody } from "../../protocol/wire.ts";

/** The times of the first and last placement, Unix milliseconds. */
export interface PastSpan {
  readonly firstMs: number;
  readonly lastMs: number;
}

/** Every board has this corner. */
const FIRST_CORNER: PastView = { query: "rect=0,0,500,500", shrink: 1, scope: { col: 0, row: 0, cols: 10, rows: 10 } };

/** Fetches the times of the first and last placement. Both are 0 if there is none. */
export async function fetchPastSpan(epoch: Word): Promise<PastSpan> {
  const r = await request(`past/${wordText(epoch)}`);
  const s = (await r.json()) as Record<string, unknown>;
  return { firstMs: Number(s["first_ms"] ?? 0), lastMs: Number(s["last_ms"] ?? 0) };
}

/**
 * Fetches the board as it was at atMs, which must be a whole second. A rollback changes past boards, so the browser revalidates its copy.
 * The staff may ask for the complete board, with what was rolled back. A board that is not sent whole needs a view.
 */
export async function fetchPastBoard(epoch: Word, atMs: number, complete = false, view?: PastView): Promise<BoardBody & Partial<PastView>> {
  try {
    const board = `board?at_ms=${atMs}${view ? `&${view.query}` : ""}`;
    const r = complete
      ? await request(`desk/past/${board}`, REVALIDATE, fetch) // the node may draw it for 30 s, which is no stall
      : await request(`past/${wordText(epoch)}/${board}`, REVALIDATE);
    return { ...decodeBoard(new Uint8Array(await r.arrayBuffer())), ...view };
  } catch (err) {
    if (!(err instanceof Refused) || err.code !== "bounds" || view === FIRST_CORNER) throw err;
    return fetchPastBoard(epoch, atMs, complete, FIRST_CORNER); // the board has grown since then, and this tells its size
  }
}
