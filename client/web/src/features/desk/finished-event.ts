// Gets the files of finished events from their atlases. The live board and its settings may belong to the next event.

import { Refused, t, url } from "../../app.js";
import type { FinishedEvent, PastSpan } from "../../protocol/api.gen.ts";
import { wordText } from "../../protocol/hash.ts";
import type { Desk } from "./desk.ts";
import type { Picture } from "./overlay.ts";
import { delay } from "./server.ts";

/** How often the desk asks for an event's files while the node makes them. Each request waits some seconds. Then the host has to try again. */
const ATTEMPTS_MAX = 60;
const RETRY_MS = 2000;

export const fetchFinished = (desk: Desk) => desk.server.get<FinishedEvent[]>("finished-events");

const head = (href: string | URL) => fetch(href, { method: "HEAD", cache: "no-store" });
/** The desk's route serves hidden events too, and no cache keeps its answers. */
const pathOf = (event: number, file: string) => `finished-events/${event}/${file}`;
const totalsOf = (event: number) => url(`desk/${pathOf(event, "totals.json")}`);

/** Reports whether an event has an atlas. It may not be built yet. */
export const hasAtlas = async (event: number) => (await head(totalsOf(event))).status !== 404;

/** Waits until the node has made a file of an event's atlas. */
export async function awaitFile(href: string | URL): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    if ((await head(href)).ok) return;
    await delay(RETRY_MS);
  }
  throw new Refused(t("desk.eventNotReady"), "");
}

/** Fetches a file of an event's atlas, once that is built. */
export async function fetchFromAtlas(desk: Desk, event: number, file: string): Promise<Blob> {
  await awaitFile(totalsOf(event));
  return (await desk.server.fetch(pathOf(event, file), { method: "GET" })).blob();
}

/** Returns an event's final picture, with the area that it covers. */
export async function finalPicture(desk: Desk, { number, x = 0, y = 0, width, height }: FinishedEvent): Promise<Picture> {
  const image = await createImageBitmap(await fetchFromAtlas(desk, number, "board.png"));
  return { rect: { x, y, width, height }, image };
}

async function fetchSpan(desk: Desk): Promise<PastSpan | null> {
  const answer = await fetch(url(`past/${wordText(desk.page.session.epoch!)}`), { cache: "no-store" });
  return answer.ok ? answer.json() : null;
}

/** Reports whether an event has followed another, and has no tile yet. If in doubt, it says no. */
export async function awaitsFirstTile(desk: Desk, event: number): Promise<boolean> {
  const span = event > 1 ? await fetchSpan(desk).catch(() => null) : null;
  return span !== null && (span.first_ms === 0 || span.event < event); // the answer may be from before the event began
}

/** Returns the number of the event whose result a closed board stands for, or null if there is none. */
export async function endedEvent(desk: Desk): Promise<number | null> {
  if (!desk.settings.frozen) return null;
  const current = (await fetchFinished(desk)).length + 1;
  if (await awaitsFirstTile(desk, current)) return current - 1;
  return !desk.settings.paused && (await hasAtlas(current)) ? current : null;
}

/** Reports whether the live board is an event's final picture. That lasts from the closing until the next event. */
export async function holdsFinalPicture(desk: Desk): Promise<boolean> {
  const { frozen, paused } = desk.settings;
  return frozen && !paused && hasAtlas((await fetchFinished(desk)).length + 1);
}
