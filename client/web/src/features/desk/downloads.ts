// The buttons that download the picture, the film, the history and a backup.

import { h, t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { endedEvent, fetchFromAtlas } from "./finished-event.ts";
import { MINUTE_MS } from "./schedule.ts";
import { hint, row, type Child } from "./widgets.ts";

/** How long a downloaded file stays in memory for the browser to save it. */
const DOWNLOAD_KEEP_MS = 5 * MINUTE_MS;
/** Downloads of a small board are enlarged until their longer side is close to this. */
const PICTURE_PX = 2000;
const FILM_PX = 1000;

type Kind = "picture" | "film" | "table" | "backup";

export function downloads(desk: Desk): Child[] {
  const button = (kind: Kind) => downloadButton(desk, kind);
  return [
    row(button("picture"), button("film")),
    row(button("table"), button("backup")),
    hint(t("desk.filmNote")),
    hint(t("desk.backupNote")),
  ];
}

/** The file is saved only when all of it has arrived, so a broken backup never looks like a good one. */
export function downloadButton(desk: Desk, kind: Kind, onSaved = () => {}): HTMLElement {
  return desk.button(t(`desk.${kind}`), async () => {
    desk.showNotice("busy", t("desk.preparing"));
    const { name, content } = await fetchFile(desk, kind);
    const href = URL.createObjectURL(content);
    h("a", { href, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_KEEP_MS);
    desk.showNotice("good", t("desk.downloaded", { name }));
    onSaved();
  });
}

/** Once an event has ended, its picture and its film are those of its atlas. */
async function fetchFile(desk: Desk, kind: Kind): Promise<{ name: string; content: Blob }> {
  const event = kind === "picture" || kind === "film" ? await endedEvent(desk) : null;
  if (event !== null) {
    const [file, name] = kind === "picture" ? ["board.png", `event-${event}.png`] : ["film.gif", `event-${event}.gif`];
    return { name, content: await fetchFromAtlas(desk, event, file) };
  }
  const r = await desk.server.fetch(pathOf(desk, kind), { method: kind === "backup" ? "POST" : "GET" });
  const name = /filename="?([^";]+)/.exec(r.headers.get("Content-Disposition") ?? "")?.[1] ?? "placed";
  return { name, content: await r.blob() };
}

function pathOf({ settings }: Desk, kind: Kind): string {
  const { width, height } = settings.open_area ?? settings;
  const scale = (px: number) => Math.max(1, Math.floor(px / Math.max(width, height)));
  return {
    picture: `export?format=png&scale=${scale(PICTURE_PX)}`,
    film: `export?format=gif&scale=${scale(FILM_PX)}`,
    table: "export?format=csv",
    backup: "backup",
  }[kind];
}
