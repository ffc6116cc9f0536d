// The list that leads a host from the closing to the next event.

import { h, t, url } from "../../app.js";
import type { Desk } from "./desk.ts";
import { downloadButton } from "./downloads.ts";
import { fetchFinished, hasAtlas } from "./finished-event.ts";
import { atlasLink, confirmNextEvent } from "./next-event.ts";
import { nextOpening } from "./schedule.ts";
import { delay } from "./server.ts";
import { item, keyed, row, type Child, type Part } from "./widgets.ts";

/** An edge may learn of the closing this much later than the desk. */
const CLOSING_LAG_MS = 3000;

/** Shows the list while a painted board is closed for good. */
export function afterClosing(desk: Desk): Part {
  const hasEnded = () => desk.settings.frozen && !desk.settings.paused && !nextOpening(desk.settings);
  const build = () => {
    if (!hasEnded()) return [];
    const holder = h("div");
    // Without an answer there is no list. The sections below have the same buttons.
    findAtlas(desk).then((atlas) => atlas !== null && holder.append(...checklist(desk, atlas)), () => {});
    return [holder];
  };
  return keyed(h("div", { class: "desk-after" }), () => [hasEnded(), desk.revision], build);
}

/** Returns the address of the current event's atlas, or null if nobody has painted. It may not be built yet. */
async function findAtlas(desk: Desk): Promise<URL | null> {
  const event = (await fetchFinished(desk)).length + 1;
  const atlas = url(`../../archive/${event}/`);
  if (await hasAtlas(event)) return atlas;
  await delay(CLOSING_LAG_MS);
  return (await hasAtlas(event)) ? atlas : null;
}

function checklist(desk: Desk, atlas: URL): Child[] {
  const download = (kind: "picture" | "film" | "backup") => {
    const button: HTMLElement = downloadButton(desk, kind, () => button.classList.add("desk-done"));
    return button;
  };
  const startNext = async () => confirmNextEvent(desk, (await fetchFinished(desk)).length + 1);
  return [
    h("h2", {}, t("desk.afterTitle")),
    h("ol", { class: "desk-list" },
      item(`1. ${t("desk.afterFilm")}`, [], row(atlasLink(atlas.href), download("picture"), download("film"))),
      item(`2. ${t("desk.afterBackup")}`, [t("desk.backupNote")], download("backup")),
      item(`3. ${t("desk.nextEvent")}`, [t("desk.afterNextHint")], desk.button(`${t("desk.afterNext")}…`, startNext))),
  ];
}
