// The page's requests over HTTP.

import { Refused, url } from "../../engine/http.ts";
import { wordText, type Word } from "../../protocol/hash.ts";
import { decodeBoard, type BoardBody } from "../../protocol/wire.ts";
import { t } from "./i18n.ts";
import { problemWords, type ProblemDocument } from "./words.ts";

/** The times of the first and last placement, Unix milliseconds. */
export interface PastSpan {
  readonly firstMs: number;
  readonly lastMs: number;
}

/** Who placed a tile, and when. */
export interface TileDetails {
  readonly placed: boolean; // false: nobody has
  readonly colour: number;
  readonly user: string;
  readonly displayName?: string; // the whole name, if user is only its beginning
  readonly atMs: number;
  readonly kind: string; // user, clear, rollback, restore, import
}

/** Turns an error response into a message in the page's language. */
export async function problem(r: Response): Promise<Refused> {
  let p: ProblemDocument = {};
  try {
    p = ((await r.json()) as ProblemDocument | null) ?? {};
  } catch {
    // The body is not JSON, so use the status.
  }
  const message = problemWords(p) || t("error.status", { status: String(r.status) });
  return new Refused(message, typeof p.code === "string" ? p.code : "", Number(p.retry_after_ms ?? 0), p.similar === true);
}

/** Sends a request to a route below /api/v1. Throws Refused unless it succeeds. */
async function request(path: string, init?: RequestInit): Promise<Response> {
  const r = await fetch(url(path), init);
  if (!r.ok) throw await problem(r);
  return r;
}

/** Fetches the times of the first and last placement. Both are 0 if there is none. */
export async function fetchPastSpan(epoch: Word): Promise<PastSpan> {
  const r = await request(`past/${wordText(epoch)}`);
  const s = (await r.json()) as Record<string, unknown>;
  return { firstMs: Number(s["first_ms"] ?? 0), lastMs: Number(s["last_ms"] ?? 0) };
}

/** Fetches the board as it was at atMs, which must be a whole second. The browser caches immutable responses. */
export async function fetchPastBoard(epoch: Word, atMs: number): Promise<BoardBody> {
  const r = await request(`past/${wordText(epoch)}/board?at_ms=${atMs}`);
  return decodeBoard(new Uint8Array(await r.arrayBuffer()));
}

export async function fetchTile(x: number, y: number): Promise<TileDetails> {
  const r = await request(`tiles/${x}/${y}`, { cache: "no-store" });
  return parseTileDetails((await r.json()) as Record<string, unknown>);
}

function parseTileDetails(json: Record<string, unknown>): TileDetails {
  return {
    placed: json["placed"] === true,
    colour: Number(json["colour"] ?? 0),
    user: String(json["user"] ?? ""),
    ...(typeof json["display_name"] === "string" && { displayName: json["display_name"] }),
    atMs: Number(json["at_ms"] ?? 0),
    kind: String(json["kind"] ?? "user"),
  };
}

/** Fetches the scaled-down board, revalidating any cached copy. */
export async function fetchOverview(): Promise<ImageBitmap> {
  const r = await request("overview.png", { cache: "no-cache" });
  return createImageBitmap(await r.blob());
}

/** Public server information that is not part of the board's settings. */
export interface Config {
  readonly auth: string; // how people sign in: open, invite, accounts, jwt, proxy
  readonly room: boolean; // newcomers need a room code
  readonly keepsNames: boolean; // a name has one owner, who keeps the tiles that they placed anonymously
  readonly online: number;
}

export async function fetchConfig(): Promise<Config> {
  const r = await request("config", { cache: "no-cache" });
  const c = (await r.json()) as Record<string, unknown>;
  return { auth: String(c["auth"] ?? "open"), room: c["room"] === true, keepsNames: c["keep_names"] === true, online: Number(c["online"] ?? 0) };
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

/** Fetches a tile's latest placements, newest first. */
export async function fetchTileHistory(x: number, y: number, limit: number): Promise<TileDetails[]> {
  const r = await request(`tiles/${x}/${y}/history?limit=${limit}`, { cache: "no-store" });
  const page = (await r.json()) as { items?: Record<string, unknown>[] };
  return (page.items ?? []).map((item) => parseTileDetails({ ...item, placed: true }));
}

/** One placement in a user's history. */
export interface UserTile {
  readonly x: number;
  readonly y: number;
  readonly colour: number;
  readonly atMs: number;
}

/** One page of a user's placements, newest first. next is the cursor of the next page, or "". */
export interface UserPage {
  readonly items: readonly UserTile[];
  readonly next: string;
}

export async function fetchUserHistory(user: string, page: string, limit = 50): Promise<UserPage> {
  const cursor = page === "" ? "" : `&page=${encodeURIComponent(page)}`;
  const r = await request(`users/${encodeURIComponent(user)}/history?limit=${limit}${cursor}`);
  const body = (await r.json()) as { items?: Record<string, unknown>[]; next?: unknown };
  const items = (body.items ?? []).map((json) => ({
    x: Number(json["x"]), y: Number(json["y"]), colour: Number(json["colour"] ?? 0), atMs: Number(json["at_ms"] ?? 0),
  }));
  return { items, next: typeof body.next === "string" ? body.next : "" };
}

/** Signs in anonymously. A user who is already signed in keeps their identity. */
export async function signInAnonymously(): Promise<void> {
  await request("anonymous", { method: "POST" });
}
