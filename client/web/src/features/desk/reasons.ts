// Where the report of a name or of a bot leads. Both are about one player, and not about the drawing around the tile.

import { h, t } from "../../app.js";
import { isAnonymous, isErased } from "../../page/base/names.ts";
import type { HistoryPage, Report } from "../../protocol/api.gen.ts";
import { confirmBan } from "./bans.ts";
import { dismissButton, reasonsOf, settle } from "./close-report.ts";
import type { Desk } from "./desk.ts";
import { confirmRename } from "./person.ts";
import { openTiming } from "./timing.ts";
import { hint, row } from "./widgets.ts";

/**
 * Returns the main button for a report about a tile's painter. It returns null if the report is about a group,
 * or if somebody has reported the picture. openDrawing opens the screen for an offensive picture.
 */
export function painterButton(desk: Desk, r: Report, openDrawing: () => unknown): HTMLElement | null {
  const reasons = reasonsOf(r);
  if (r.group || reasons.has("picture")) return null;
  const drawing = () => desk.button(`${t("desk.reason.drawing")}…`, openDrawing);
  if (reasons.has("text")) {
    if (isAnonymous(r.user) || isErased(r.user)) return null; // without a name, the words must be on the board
    return desk.button(`${t("desk.reason.check")}…`, () => openReportedName(desk, r, drawing()), "main");
  }
  if (!reasons.has("bot")) return null;
  const open = () => openTiming(desk, r.user, [drawing(), dismissButton(desk, r)], () => settle(desk, r.id, ["bot"]));
  return desk.button(`${t("desk.reason.check")}…`, open, "main");
}

/** The reason "text" stands for a name or for painted words, so the step also leads to the drawing. */
async function openReportedName(desk: Desk, r: Report, drawing: HTMLElement): Promise<void> {
  const name = await wholeName(desk, r);
  const banButton = (user: string) => desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [user]));
  const rename = () => confirmRename(desk, name, "", async (renamed) => {
    await settle(desk, r.id, ["text"]);
    return banButton(renamed);
  });
  desk.openStep({
    title: t("desk.reason.nameTitle"),
    body: [
      h("p", { class: "desk-name", dir: "auto" }, name),
      row(desk.button(`${t("desk.rename")}…`, rename), banButton(r.user)),
      hint(t("desk.reason.nameEffect")),
      h("p", {}, t("desk.reason.painted")),
      row(drawing, dismissButton(desk, r)),
    ],
  });
}

/** A report has only the beginning of a long name. The tile's history has all of it. */
async function wholeName(desk: Desk, r: Report): Promise<string> {
  const history = await desk.server.get<HistoryPage>(`tiles/${r.x}/${r.y}/history`).catch(() => null);
  return history?.items.find((placement) => placement.user === r.user)?.display_name ?? r.user;
}
