// What the report of a name or of a bot adds above the pictures. Both are about the painter of the reported tile.

import { h, t } from "../../app.js";
import { isAnonymous, isErased } from "../../page/base/names.ts";
import type { HistoryPage, Report } from "../../protocol/api.gen.ts";
import { confirmBan } from "./bans.ts";
import { reasonsOf, settle } from "./close-report.ts";
import type { Desk } from "./desk.ts";
import { confirmRename } from "./person.ts";
import { timingView } from "./timing.ts";
import { hint, stack } from "./widgets.ts";

/** A part about one player, with the title that the step then has. */
export interface PainterPart {
  readonly title: string;
  readonly element: HTMLElement;
}

/** Returns the part that a report's reasons call for, if any. */
export async function painterPart(desk: Desk, r: Report): Promise<PainterPart | undefined> {
  const reasons = reasonsOf(r);
  // The reason "text" stands for a name or for painted words. Without a name, the words must be on the board.
  if (reasons.has("text") && !isAnonymous(r.user) && !isErased(r.user)) {
    return { title: t("desk.reason.nameTitle"), element: await nameRow(desk, r) };
  }
  if (!reasons.has("bot") || reasons.has("picture")) return undefined;
  const timing = await timingView(desk, r.user, () => settle(desk, r.id, ["bot"]));
  return { title: timing.title, element: stack(...timing.body) };
}

/** It offers no ban, because the tile's painter may be the artist whose work somebody else has twisted. */
async function nameRow(desk: Desk, r: Report): Promise<HTMLElement> {
  const name = await wholeName(desk, r);
  const rename = () => confirmRename(desk, name, "", async (renamed) => {
    await settle(desk, r.id, ["text"]);
    return desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [renamed]));
  });
  return h("div", { class: "desk-name" },
    h("div", { class: "desk-text" }, hint(t("desk.reason.painter")), h("strong", { dir: "auto" }, name)),
    desk.button(`${t("desk.rename")}…`, rename),
  );
}

/** A report has only the beginning of a long name. The tile's history has all of it. */
async function wholeName(desk: Desk, r: Report): Promise<string> {
  const history = await desk.server.get<HistoryPage>(`tiles/${r.x}/${r.y}/history`).catch(() => null);
  return history?.items.find((placement) => placement.user === r.user)?.display_name ?? r.user;
}
