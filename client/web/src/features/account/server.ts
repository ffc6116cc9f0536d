// The requests of the account dialog.

import { problem, Refused, url } from "../../app.js";
import { fetchChange } from "../../page/base/changes.ts";
import { narrow } from "../../page/base/typed.ts";
import type { Problem } from "../../protocol/api.gen.ts";
import { RETRY_WAIT_MS_MAX } from "../../protocol/refusals.ts";
import { forgetSecret } from "./link-secret.ts";

/** How often a request to a busy server is retried before the player sees the error. */
const BUSY_RETRIES = 5;
const ROOM_KEY = "placed.room";

/** How people sign in to this board, and who is signed in. */
export interface State {
  readonly auth: string;
  readonly accounts?: readonly { readonly id: string; readonly title: string }[];
  readonly sign_in_url?: string;
  readonly room?: boolean;
  readonly captcha?: object;
  readonly keep_names?: boolean;
  readonly invites_only?: boolean;
  readonly user: string; // "" for nobody
  readonly display_name?: string; // the whole name, if user is only its beginning
  readonly anonymous: boolean;
  readonly link: string; // the personal link; "" unless the user owns the name
  readonly name_stays?: boolean; // an erasure would only hide the name
  readonly invited?: boolean; // the link may be on a printed card
}

/** The refusal of the first host's link while it comes without a name. */
export class HostNeedsName extends Refused {}

let room = "";

/** The room code that the player has given. It survives the visit to an account provider. */
export function roomCode(): string {
  try {
    return room || (sessionStorage.getItem(ROOM_KEY) ?? "");
  } catch {
    return room;
  }
}

export function setRoomCode(code: string): void {
  room = narrow(code).replace(/[^a-z0-9]/gi, "");
  try {
    sessionStorage.setItem(ROOM_KEY, room);
  } catch {
    // storage is blocked: the code lasts until the page is left
  }
}

/** captcha is the token of a solved captcha. */
export async function post<Answer>(path: string, body: object = {}, captcha = ""): Promise<Answer> {
  const headers = { "Content-Type": "application/json", "Placed-Room": roomCode(), "Placed-Captcha": captcha };
  const init = { method: "POST", headers, body: JSON.stringify(body) };
  for (let retries = 0; ; retries++) {
    const r = await (path === "link" ? fetch : fetchChange)(url(path), init); // that route only reads
    if (r.ok && !path.startsWith("link")) forgetSecret(); // somebody has signed in or out
    if (r.ok) return (r.status === 204 ? undefined : await r.json()) as Answer;
    const refused = await problem(r.clone());
    if (refused.code === "invite_name" && ((await r.json()) as Problem).role === "host") {
      throw new HostNeedsName(refused.message, refused.code);
    }
    if (refused.code !== "busy" || refused.retryMs > RETRY_WAIT_MS_MAX || retries === BUSY_RETRIES) throw refused;
    await new Promise((resolve) => setTimeout(resolve, refused.retryMs * (1 + Math.random())));
  }
}

/** Fetches how people sign in. Caches keep the config, but a private board refuses it to strangers. */
async function fetchOptions(): Promise<Response> {
  const config = await fetch(url("config"), { cache: "no-cache" });
  return config.status === 401 ? fetch(url("sign-in")) : config;
}

/** Fetches the state each time, because the host can change the rules while the page is open. */
export async function fetchState(): Promise<State> {
  type Who = Pick<State, "user" | "display_name" | "anonymous" | "link" | "name_stays" | "invited">;
  const [config, who] = await Promise.all([fetchOptions(), post<Who>("link")]);
  if (!config.ok) throw await problem(config);
  return { ...((await config.json()) as State), ...who, link: who.link && localLink(who.link) };
}

/** Gives a link this page's address. The server may not know the address by which this browser reaches it. */
export function localLink(link: string): string {
  return new URL(`./${new URL(link).hash}`, document.baseURI).href;
}
