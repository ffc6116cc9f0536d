// The list that leads a host from the closing to the next event.

import { fetchPastSpan, h, t, url } from "../../app.js";
import type { FinishedEvent } from "../../protocol/api.gen.ts";
import type { Word } from "../../protocol/hash.ts";
import type { Desk } from "./desk.ts";
import { downloadButton } from "./downloads.ts";
import { atlasLink, confirmNextEvent } from "./next-event.ts";
import { nextOpening } from "./schedule.ts";
import { item, keyed, row, type Child, type Part } from "./widgets.ts";

/** Shows the list while a painted board is closed for good. */
export function afterClosing(desk: Desk): Part {
  const hasEnded = () => desk.settings.frozen && !desk.settings.paused && !nextOpening(desk.settings);
  const build = () => {
    const { epoch } = desk.page.session;
    if (!hasEnded() || epoch === null) return [];
    const holder = h("div");
    // Without an answer there is no list. The sections below have the same buttons.
    paintedEvent(desk, epoch).then((event) => event !== null && holder.append(...checklist(desk, event)), () => {});
    return [holder];
  };
  return keyed(h("div", { class: "desk-after" }), () => [hasEnded(), desk.revision], build);
}

/** Returns the current event's number, or null if it has no placements. A cache may still serve the times of the event before it. */
async function paintedEvent(desk: Desk, epoch: Word): Promise<number | null> {
  const [span, finished] = await Promise.all([fetchPastSpan(epoch), desk.server.get<FinishedEvent[]>("finished-events")]);
  return span.firstMs > (finished.at(-1)?.end_ms ?? 0) ? finished.length + 1 : null;
}

function checklist(desk: Desk, event: number): Child[] {
  const download = (kind: "film" | "backup") => {
    const button: HTMLElement = downloadButton(desk, kind, () => button.classList.add("desk-done"));
    return button;
  };
  const startNext = async () => confirmNextEvent(desk, (await desk.server.get<FinishedEvent[]>("finished-events")).length + 1);
  return [
    h("h2", {}, t("desk.afterTitle")),
    h("ol", { class: "desk-list" },
      item(`1. ${t("desk.afterFilm")}`, [], row(atlasLink(url(`../../archive/${event}/`).href), download("film"))),
      item(`2. ${t("desk.afterBackup")}`, [t("desk.afterBackupHint")], download("backup")),
      item(`3. ${t("desk.nextEvent")}`, [t("desk.afterNextHint")], desk.button(`${t("desk.afterNext")}…`, startNext))),
  ];
}
