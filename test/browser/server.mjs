// Requests that tests send directly to the server, and a way to poll it. runScript (page_test.go) passes its addresses in the environment.

import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const { PLACED_URL, PLACED_ADMIN_URL, PLACED_ADMIN_TOKEN, PLACED_CONTROL_URL } = process.env;

/** The limit of every wait. It only ends a test that hangs, so it allows for a very slow machine. */
export const WAIT = { timeout: 60_000 };

/** Polls until an async condition holds. */
export async function until(condition, what = String(condition)) {
  for (const end = Date.now() + WAIT.timeout; !(await condition()); await sleep(30)) assert.ok(Date.now() < end, `timed out: ${what}`);
}

export async function api(path, init = {}) {
  const r = await fetch(PLACED_URL + path, init);
  assert.ok(r.ok, `${path}: ${r.status}`);
  return r.status === 204 ? null : r.json();
}

/** The tokens of names that browsers have taken. Nobody else can sign in under them. */
export const tokens = new Map();

/** Places a tile over HTTP as somebody. */
export async function placeAs(name, x, y, colour) {
  const token = tokens.get(name) ?? (await api(`/api/login/${name}`, { method: "POST" })).token;
  return api("/api/v1/placements", {
    method: "POST",
    headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json", "Idempotency-Key": randomBytes(8).toString("hex") },
    body: JSON.stringify({ x, y, colour }),
  });
}

/** Sends a request to /api/v1/ with a player's token. */
export function sendAs(token, method, path, body) {
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
  return api(`/api/v1/${path}`, { method, headers, body: JSON.stringify(body) });
}

/** Lets ann paint a red square of 2x2 tiles for the listed group "Night owls", and returns its ID. The board must have no cooldown. */
export async function paintWork({ x, y }) {
  for (let i = 0; i < 5; i++) await placeAs("ann", x + (i & 1), y + (i >> 1 & 1), 5); // a founder needs five tiles
  const { token } = await api("/api/login/ann", { method: "POST" });
  const { id } = await sendAs(token, "POST", "groups", { name: "Night owls" });
  const picture = { width: 2, height: 2, tiles: btoa("\x05".repeat(4)), palette: Array(6).fill(0xe50000) };
  await sendAs(token, "PUT", `groups/${id}/templates/square`, { version: 0, title: "", x, y, picture });
  await sendAs(token, "PUT", `groups/${id}/listed`, { listed: true });
  return id;
}

/** Sends a request to the admin API. */
export async function adminApi(path, method, body = undefined) {
  const headers = { Authorization: `Bearer ${PLACED_ADMIN_TOKEN}`, "Content-Type": "application/json" };
  const r = await fetch(`${PLACED_ADMIN_URL}/admin/v1/${path}`, { method, headers, body: JSON.stringify(body) });
  const answer = await r.text();
  assert.ok(r.ok, answer);
  return JSON.parse(answer);
}

/** Changes the board's settings as an operator. plan may have plan_add and plan_remove. */
export async function settings(patch, plan = {}) {
  const { version } = await adminApi("settings", "GET");
  await adminApi("settings", "PUT", { base: version, patch, ...plan, by: "e2e", why: "test" });
}

/** How far ahead a test plans a step that it waits for. The node refuses a step whose time has passed when the request arrives. */
export const SOON_MS = 8000;

/** Replaces the plan by a closing in this many milliseconds. */
export async function planClosing(inMs) {
  const { plan } = await adminApi("settings", "GET");
  const closing = { at_ms: Date.now() + inMs, patch: { frozen: true } };
  await settings({}, { plan_remove: plan?.map(({ id }) => id), plan_add: [closing] });
}

/** Stops, kills or starts the server, or the node whose control URL is given. */
export async function control(what, url = PLACED_CONTROL_URL) {
  assert.ok((await fetch(`${url}/${what}`, { method: "POST" })).ok, what);
}
