// The page's requests over HTTP.

import { Refused, REVALIDATE, url } from "../../engine/http.ts";
import { fetchWhole } from "../../engine/timeout.ts";
import type { Config as ConfigAnswer } from "../../protocol/api.gen.ts";
import type { ChunkRect } from "../../protocol/grid.ts";
import { t } from "./i18n.ts";
import { problemWords, type ProblemDocument } from "./words.ts";

/** An area of the board at a scale (page/board/past-view.ts). */
export interface PastView {
  readonly query: string; // the parameters rect and shrink
  readonly shrink: number; // the side of a pixel in tiles
  readonly scope: ChunkRect; // the area, in chunks of the scaled-down board
}

/** Turns an error response into a message in the page's language. */
export async function problem(r: Response): Promise<Refused> {
  let p: ProblemDocument = {};
  try {
    p = ((await r.json()) as ProblemDocument | null) ?? {};
  } catch {
    // The body is not JSON, so use the status.
  }
  if (p.upgrading === true) p = { ...p, code: "upgrading" }; // callers give "refused" their own reasons, such as too many groups
  const message = problemWords(p) || t("error.status", { status: String(r.status) });
  return new Refused(message, typeof p.code === "string" ? p.code : "", Number(p.retry_after_ms ?? 0), p.similar === true);
}

/**
 * Sends a request to a route below /api/v1. Throws Refused for a refusal, and an AbortError for a stall. If the server
 * may take longer to answer than a stall may last, pass fetch as `send`.
 */
export async function request(path: string, init?: RequestInit, send = fetchWhole): Promise<Response> {
  const r = await send(url(path), init);
  if (!r.ok) throw await problem(r);
  return r;
}

/** Public server information that is not part of the board's settings. */
export interface Config {
  readonly auth: string; // how people sign in: open, invite, accounts, jwt, proxy
  readonly room: boolean; // newcomers need a room code, a captcha or an invite, which the dialog asks for
  readonly byCard: boolean; // newcomers can only join with a card or an invite's link
  readonly keepsNames: boolean; // a name has one owner, who keeps the tiles that they placed anonymously
  readonly online: number;
}

export async function fetchConfig(): Promise<Config> {
  const r = await request("config", REVALIDATE);
  const c = (await r.json()) as ConfigAnswer;
  return {
    auth: c.auth,
    room: !!(c.room || c.captcha || c.invites_only),
    byCard: c.auth === "invite" || (c.auth === "open" && !!c.invites_only),
    keepsNames: !!c.keep_names,
    online: c.online,
  };
}

/** Fetches the reason for the signed-in user's ban, or "" if the moderators gave none. */
export async function fetchBanReason(): Promise<string> {
  const r = await request("me", { cache: "no-store" });
  return String(((await r.json()) as { reason?: unknown }).reason ?? "");
}

/** A name that the server has shortened still has at least this many bytes. It cuts at 48, but not within a letter. */
const SHORTENED_BYTES_MIN = 32;

/** Returns the whole name of the signed-in user, or the given short form if that fails. Most names need no request. */
export async function fetchWholeName(user: string): Promise<string> {
  if (new Blob([user]).size < SHORTENED_BYTES_MIN) return user;
  const me: { user?: string; display_name?: string } = await request("me", { cache: "no-store" }).then((r) => r.json()).catch(() => ({}));
  return (me.user === user && me.display_name) || user;
}

let completeHistories = false;

/** Switches the histories of tiles and users to the staff's, which also have the hidden placements, or back. */
export function setCompleteHistories(on: boolean): void {
  completeHistories = on;
}

/** Reports what setCompleteHistories has set. */
export const showsCompleteHistories = () => completeHistories;

/** One placement in a user's history. */
export interface UserTile {
  readonly x: number;
  readonly y: number;
  readonly colour: number;
  readonly atMs: number;
  readonly hidden?: boolean; // only the staff sees it
}

/** Signs in anonymously. A user who is already signed in keeps their identity. */
export async function signInAnonymously(): Promise<void> {
  await request("anonymous", { method: "POST" });
}
