// The requests about groups, and the sentences for their refusals.

import { problem, Refused, t, url } from "../../app.js";
import { abortAfter } from "../../engine/timeout.ts";
import { fetchChange } from "../../page/base/changes.ts";
import type { Group, GroupActivity, MyGroups } from "../../protocol/api.gen.ts";
import type { GroupSource } from "./tracker.ts";

/** A request fails after this long. */
const REQUEST_MS_MAX = 20_000;

/** The texts of refusals that mean the same for every request. */
const REFUSALS: Readonly<Record<string, string>> = {
  groups_off: "group.off",
  not_found: "group.notFound",
  forbidden: "group.forbidden",
  rate: "group.rate",
  refused: "group.limit",
  name_taken: "group.nameTaken",
  user_name: "group.badName",
  user_reserved: "group.reservedName",
};

async function request(method: string, path: string, body?: object, ms = REQUEST_MS_MAX): Promise<Response> {
  const content = body && { headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) };
  const changes = method !== "GET" && !path.endsWith("/reservations"); // a reservation is only advice
  const r = await (changes ? fetchChange : fetch)(url(path), { method, signal: abortAfter(ms), ...content });
  if (!r.ok) throw await problem(r);
  return r;
}

/** Sends a request to a route below /api/v1, and returns its answer. Throws Refused if the node refuses it. */
export async function send<T>(method: string, path: string, body?: object, ms?: number): Promise<T> {
  const r = await request(method, path, body, ms);
  return (r.status === 204 ? null : await r.json()) as T;
}

export const source: GroupSource = {
  group: (id, version) => send<Group>("GET", `groups/${id}${version > 0 ? `?version=${version}` : ""}`),
  picture: async (id, picture) => new Uint8Array(await (await request("GET", `groups/${id}/pictures/${picture}`)).arrayBuffer()),
  activity: (id) => send<GroupActivity>("GET", `groups/${id}/activity`),
  following: async () => (await send<MyGroups>("GET", "me/group")).following,
};

export const codeOf = (err: unknown) => (err instanceof Refused ? err.code : "");

/** Says why a request failed, and what to do. `texts` has the keys for the codes whose meaning depends on the request. */
export function explain(err: unknown, texts: Readonly<Record<string, string>> = {}): string {
  if (!(err instanceof Refused)) return t("error.unreachable");
  const key = texts[err.code] ?? REFUSALS[err.code];
  return key === undefined ? err.message : t(key);
}
