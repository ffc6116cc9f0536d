// The tab "Reports": what players have reported, newest first.

import { agoWords, t, userWords } from "../../app.js";
import type { Report } from "../../protocol/api.gen.ts";
import { confirmUserRollback } from "./area-tab.ts";
import { confirmBan } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { nameButton } from "./person.ts";
import { hint, item, keyed, list, quoted, row, stack, type Part } from "./widgets.ts";

export function reportsTab(desk: Desk): Part {
  const build = (reports: Report[]) => {
    const open = reports.filter((r) => r.state === "open");
    if (open.length === 0) return [hint(t("desk.noReports"))];
    return [list(open.map((r) => reportItem(desk, r))), desk.button(t("desk.refresh"), () => desk.changed())];
  };
  // Only an empty list reloads by itself. A new report must not slide under a finger that is about to dismiss another one.
  return keyed(stack(), () => [desk.revision, desk.server.summary.open_reports > 0], () => [desk.load("reports", build)]);
}

const reasonText = (reason: string) => (reason === "other" ? t("desk.report.else") : t(`desk.report.${reason}`));

/** What merged reports have added. A line names its reason only if that differs from the first report's. */
function laterLines(r: Report): string[] {
  const notes = [...(r.later ?? "").matchAll(/(\w+): ([^\n]*)/g)];
  return notes.map(([, reason, text]) => [reason === r.reason ? "" : reasonText(reason!), quoted(text)].filter(Boolean).join(" · "));
}

function reportItem(desk: Desk, r: Report): HTMLElement {
  const { x, y } = r;
  const show = () => {
    desk.overlay.frame({ x, y, width: 1, height: 1 });
    desk.page.placing.select({ x, y });
  };
  const settle = async (state: string) => {
    try {
      await desk.server.send("POST", `reports/${r.id}`, { state });
    } finally {
      await desk.server.refresh();
      desk.changed();
    }
  };
  const at = `(${x}, ${y})`;
  const reported = `${t("desk.reported", { n: r.count })} · ${agoWords(desk.nowMs - r.at_ms)}`;
  // The tile may have another painter by now, so these buttons act on the reported one.
  const rollback = desk.button(`${t("desk.rollback")}…`, () => confirmUserRollback(desk, r.user));
  const ban = desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [r.user]));
  return item(
    reasonText(r.reason),
    [t("desk.paintedBy", { at, user: userWords(r.user) }), reported, quoted(r.text), ...laterLines(r)],
    row(desk.button(t("desk.show"), show, "main"), rollback, ban, nameButton(desk, r.user)),
    row(desk.button(t("desk.settle"), () => settle("settled")), desk.button(t("desk.nothingWrong"), () => settle("dismissed"))),
  );
}
