// Fetches the history of a tile or a user.

import { Refused, request, REVALIDATE, showsCompleteHistories } from "../../app.js";

/** One page of a history takes at most this many requests. After that, the caller gets an empty page with a cursor, or the refusal. */
const HISTORY_REQUESTS_MAX = 8;

/** Fetches the next page of a history that has placements. It skips pages whose placements are all hidden, and waits for a busy node. */
export async function fetchHistory(
  owner: string, page: string, limit: number,
): Promise<{ items: Record<string, unknown>[]; next: string }> {
  for (let requests = 1; ; requests++) {
    const last = requests === HISTORY_REQUESTS_MAX;
    try {
      const cursor = page === "" ? "" : `&page=${encodeURIComponent(page)}`;
      const r = await request(`${showsCompleteHistories() ? "desk/" : ""}${owner}/history?limit=${limit}${cursor}`, REVALIDATE);
      const body = (await r.json()) as { items?: Record<string, unknown>[]; next?: string };
      const items = body.items ?? [];
      page = body.next ?? "";
      if (items.length > 0 || page === "" || last) return { items, next: page };
    } catch (err) {
      if (!(err instanceof Refused) || err.code !== "busy" || last) throw err;
      await new Promise((resolve) => setTimeout(resolve, err.retryMs));
    }
  }
}
