// The server's addresses, and the HTTP requests that the engine makes. Addresses are relative to the page, so a path
// prefix needs no setting.

import type { Me } from "../protocol/api.gen.ts";
import { decodeBoard, type BoardBody } from "../protocol/wire.ts";
import { fetchWhole } from "./timeout.ts";

/** Unauthorized, Forbidden, and the Network Authentication Required of a captive portal. */
const SIGN_IN_STATUSES = [401, 403, 511];

let base = typeof document === "undefined" ? "" : document.baseURI;

/** Sets the page's base URL, which a worker cannot read itself. */
export function setBaseURL(address: string): void {
  base = address;
}

/** The address of a route below /api/v1. */
export function url(path: string): URL {
  return new URL(`api/v1/${path}`, base);
}

/** The address of the websocket. */
export function socketURL(): URL {
  const u = url("ws?groups=1&outage=1"); // asks for the messages Groups and Outage too
  u.protocol = u.protocol === "https:" ? "wss:" : "ws:";
  return u;
}

/**
 * Options for fetch that make the browser revalidate its own copy, but let a shared cache such as a CDN answer. Without
 * the explicit header, the browser would send max-age=0, which asks the shared cache to revalidate too.
 */
export const REVALIDATE: RequestInit = { cache: "no-cache", headers: { "Cache-Control": "max-age=60" } };

/** A request that the server refused. The message is for the user. The code is the server's error code, or "". */
export class Refused extends Error {
  readonly code: string;
  readonly retryMs: number; // the wait before a retry; 0 if the server gave none
  readonly similar: boolean; // for the code name_taken: the name is not equal to somebody else's, but looks like it

  constructor(message: string, code: string, retryMs = 0, similar = false) {
    super(message);
    this.code = code;
    this.retryMs = retryMs;
    this.similar = similar;
  }
}

/** Fetches the whole board. If `fresh` is set, the request bypasses caches. */
export async function fetchBoard(fresh: boolean): Promise<BoardBody> {
  const r = await fetchWhole(url("board"), { cache: fresh ? "reload" : "default" });
  if (r.ok) return decodeBoard(new Uint8Array(await r.arrayBuffer()));
  const problem = (await r.json().catch(() => null)) as { retry_after_ms?: unknown } | null;
  throw new Refused(`status ${r.status}`, "", Number(problem?.retry_after_ms ?? 0));
}

/** Fetches the status of the signed-in user. */
export async function fetchMe(): Promise<Partial<Me>> {
  return (await fetchWhole(url("me"), { cache: "no-store" })).json();
}

/**
 * Reports whether a proxy in front of the node wants the player to sign in. Such a proxy redirects to its own page, or
 * refuses without the node's JSON. A failed websocket reveals neither.
 */
export async function proxyWantsSignIn(): Promise<boolean> {
  const r = await fetchWhole(url("config"), { ...REVALIDATE, redirect: "manual" }).catch(() => null);
  if (r === null || r.headers.get("Content-Type")?.includes("problem+json")) return false;
  return r.type === "opaqueredirect" || SIGN_IN_STATUSES.includes(r.status);
}
