// The desk's requests, and the summary that it polls.

import { problem, Refused, t, url, userWords } from "../../app.js";
import { abortAfter } from "../../engine/timeout.ts";
import { fetchChange } from "../../page/base/changes.ts";
import type { DeskOverview, SettingsRecord } from "../../protocol/api.gen.ts";
import { wasApplied, type SentChange } from "./repeated-settings.ts";
import type { Change } from "./schedule.ts";
import { conflicts } from "./schedule.ts";

/** A request fails after this long. Downloads have no limit. */
const REQUEST_MS_MAX = 40_000;
/** How often a request is sent while the server is busy with another one. After that, the moderator sees the refusal. */
const ATTEMPTS_MAX = 5;
const RETRY_MS = 500;

export const delay = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
export const codeOf = (err: unknown) => (err instanceof Refused ? err.code : "");
export const messageOf = (err: unknown) => (err instanceof Refused ? err.message : t("error.unreachable"));

export class Server {
  /** The newest summary. The panel exists only after the first one has arrived. */
  summary!: DeskOverview;
  reachable = true;
  onSummary = () => {};
  /** Called with the server's explanation when the user has lost the role or the sign-in. */
  onLockedOut = (_why: string) => {};
  #lastRequest = 0; // counts requests for the summary
  #lastReply = 0; // the newest of them that has been answered
  #unconfirmed: SentChange | undefined; // the last change of the settings, unless it has succeeded

  /** Sends a request to a route below /api/v1/desk. Throws Refused with a sentence for the moderator, which depends on whether it writes. */
  async fetch(path: string, init: RequestInit, writes = init.method !== "GET"): Promise<Response> {
    return this.#check(path, fetch(url(`desk/${path}`), { cache: "no-store", ...init }), writes);
  }

  async #check(path: string, answer: Promise<Response>, writes: boolean): Promise<Response> {
    const r = await answer.catch(() => {
      throw new Refused(writes ? t("desk.unknown") : t("desk.unreachable"), "");
    });
    if (r.ok) return r;
    const refusal = await problem(r);
    if (r.status === 401 || refusal.code === "role") {
      // A single tool may need a higher role. Only a refused summary means that the role is gone.
      if (path === "") this.onLockedOut(refusal.message);
      else await this.refresh();
    }
    if (writes && r.status >= 500) throw new Refused(refusal.code === "outcome_unknown" ? t("desk.unknown") : t("desk.notSaved"), refusal.code);
    throw refusal;
  }

  /** Like fetch, with JSON. If it writes, sending it again after a lost answer gives the first result. */
  async send<T>(method: string, path: string, body?: object, writes = method !== "GET"): Promise<T> {
    const content = body && { headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
    const init = { method, signal: abortAfter(REQUEST_MS_MAX), ...content };
    const r = await (writes ? this.#check(path, fetchChange(url(`desk/${path}`), init), true) : this.fetch(path, init, false));
    return (r.status === 204 ? null : await r.json()) as T;
  }

  get<T>(path: string): Promise<T> {
    return retryOn("running", () => this.send<T>("GET", path));
  }

  /** Fetches the summary. It never throws: reachable tells whether it worked. */
  async refresh(): Promise<void> {
    const request = ++this.#lastRequest;
    const summary = await this.get<DeskOverview>("").catch(() => null);
    if (request < this.#lastReply) return;
    this.#lastReply = request;
    this.reachable = summary !== null;
    this.summary = summary ?? this.summary;
    if (this.summary !== undefined) this.onSummary();
  }

  /** Applies a change that was made from the settings seen. Throws "stale" if somebody else has changed the same settings since. */
  async changeSettings(seen: SettingsRecord, change: Change): Promise<void> {
    try {
      await retryOn("conflict", async () => {
        const current = await this.get<SettingsRecord>("settings");
        if (this.#unconfirmed && wasApplied(change, this.#unconfirmed, current)) return;
        if (conflicts(change, seen, current)) throw new Refused(t("desk.stale", { user: userWords(current.by) }), "stale");
        this.#unconfirmed = { change, base: current.version };
        await this.send("PUT", "settings", { base: current.version, ...change });
      });
      this.#unconfirmed = undefined;
    } finally {
      await this.refresh();
    }
  }
}

/** Repeats a request while the server refuses it with the given code. */
export async function retryOn<T>(code: string, request: () => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await request();
    } catch (err) {
      if (codeOf(err) !== code || attempt === ATTEMPTS_MAX) throw err;
    }
    await delay(attempt * RETRY_MS);
  }
}
