// Sends the ending's requests to the node.

import { Refused, url } from "../../app.js";
import type { RemoteSession } from "../../page/board/remote.ts";
import type { PastSpan } from "../../protocol/api.gen.ts";
import { wordText } from "../../protocol/hash.ts";
import { fetchOK, fetchRankings } from "../rankings/server.ts";
import { archiveURL } from "./images.ts";
import type { AtlasTotals, Sources } from "./outcome.ts";

export class NodeSources implements Sources {
  readonly #session: RemoteSession;
  #span: Promise<PastSpan> | null = null;

  constructor(session: RemoteSession) {
    this.#session = session;
  }

  get rankings(): Sources["rankings"] {
    return this.#session.settings!.rankingsOff ? null : fetchRankings;
  }

  /** Keeps its answer until forgetSpan. The request counts as twenty, and a party's guests share one address. */
  span(): Promise<PastSpan> {
    if (this.#span !== null) return this.#span;
    this.#span = fetchOK(url(`past/${wordText(this.#session.epoch!)}`)).then((answer) => answer.json());
    this.#span.catch(() => this.forgetSpan());
    return this.#span;
  }

  forgetSpan(): void {
    this.#span = null;
  }

  async atlas(event: number): Promise<AtlasTotals | null> {
    try {
      const answer = await fetchOK(archiveURL(event, "totals.json"));
      return await answer.json();
    } catch (err) {
      if (err instanceof Refused && err.code === "not_found") return null;
      throw err;
    }
  }
}
