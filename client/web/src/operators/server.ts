// The page's requests. All go to paths below the page's own, and all have a time limit.

import { abortAfter } from "../engine/timeout.ts";
import { t } from "../page/base/i18n.ts";
import type { MapAction, Rect } from "../protocol/api.gen.ts";

/** The time between two polls of a route. */
const POLL_MS = 1000;
/** The pause after a refused token. Each request would make the browser ask for the password again. */
const DENIED_PAUSE_MS = 30_000;
/** A poll that takes longer has failed. */
export const POLL_TIMEOUT_MS = 4000;
/** An action that takes longer has an unknown outcome. The picture gets as long, because it may be large. */
export const SLOW_TIMEOUT_MS = 10_000;
/** The same action within this time is a double click, and is dropped. The page cannot show the first one sooner. */
const REPEAT_MS = POLL_MS;

/** One process of placed demo. Its address is "" while it starts. */
export interface DemoNode {
  readonly number: number;
  readonly address: string;
  readonly state: "starting" | "running" | "frozen" | "killed" | "stopped";
}

/** What placed demo says about itself. */
export interface Demo {
  readonly store: "temporary" | "cassandra";
  readonly player_url: string;
  /** Where half of the simulated players paint. */
  readonly hot_spot: Rect;
  readonly nodes_max: number;
  readonly nodes: readonly DemoNode[];
  readonly tiles: Readonly<{ accepted: number; lost: number; extra: number; waiting: number; current: boolean }>;
}

export type DemoAction = { action: "kill" | "freeze" | "resume"; number: number } | { action: "add" };

/** How the newest poll of a route has ended. */
export type Contact = "connecting" | "live" | "lost" | "denied";

/** A relative URL would inherit a password from the page's address, and fetch refuses such a URL. */
const urlOf = (route: string) => `${location.origin}${location.pathname}/${route}`;

/** Fetches a route for ever, while the page is visible. It calls read for a success, and report after each attempt. */
export async function poll(
  route: string,
  timeoutMs: number,
  read: (response: Response) => Promise<void>,
  report?: (contact: Contact) => void,
): Promise<never> {
  for (;;) {
    if (document.hidden) {
      report?.("connecting");
      await new Promise((resolve) => document.addEventListener("visibilitychange", resolve, { once: true }));
    }
    const contact = await fetchOnce(route, timeoutMs, read);
    report?.(contact);
    await new Promise((resolve) => setTimeout(resolve, contact === "denied" ? DENIED_PAUSE_MS : POLL_MS));
  }
}

async function fetchOnce(route: string, timeoutMs: number, read: (r: Response) => Promise<void>): Promise<Contact> {
  try {
    const response = await fetch(urlOf(route), { signal: abortAfter(timeoutMs) });
    if (!response.ok) return response.status === 401 || response.status === 429 ? "denied" : "lost";
    await read(response);
    return "live";
  } catch {
    return "lost";
  }
}

let lastSent = { body: "", atMs: 0 };

/** Sends an action. It returns "" for a success, and otherwise what to tell the operator. */
export async function send(action: MapAction | DemoAction): Promise<string> {
  const [body, atMs] = [JSON.stringify(action), performance.now()];
  if (body === lastSent.body && atMs - lastSent.atMs < REPEAT_MS) return "";
  lastSent = { body, atMs };
  const isForDemo = action.action === "add" || "number" in action;
  try {
    const response = await fetch(urlOf(isForDemo ? "demo" : "actions"), {
      method: "POST",
      headers: { "Content-Type": "application/json", "Placed-Page": "1" },
      body,
      signal: abortAfter(SLOW_TIMEOUT_MS),
    });
    if (response.ok) return "";
    const problem = (await response.json()) as { code?: string; title?: string; detail?: string };
    if (problem.code === "conflict") return t("action.conflict");
    return t("action.failed", { why: problem.detail || problem.title || response.status });
  } catch {
    return t("action.unknown");
  }
}
