// Closing a report: the moderator dismisses it, or has dealt with its reasons.

import { t } from "../../app.js";
import type { Report } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";

/** The reasons of a report and of those that were merged into it. */
export const reasonsOf = (r: Report) => new Set<string>([r.reason, ...(r.later?.match(/^\w+/gm) ?? [])]);

export const reportersOf = (r: Report) => r.reporters ?? [r.reporter];

/** A button that dismisses a report. Within a step, it also closes the step. */
export function dismissButton(desk: Desk, r: Report, label = t("desk.dismissThisReport")): HTMLElement {
  return desk.button(label, async () => {
    const { step } = desk;
    try {
      await desk.server.send("POST", `reports/${r.id}`, { state: "dismissed" });
      if (desk.step === step) desk.closeStep();
    } finally {
      desk.changed();
      await desk.server.refresh();
    }
  });
}

/**
 * Closes a report after the moderator has handled some reasons, unless it has other reasons by now.
 * rollback is the ID of a job or a removal whose undo reopens the report.
 */
export async function settle(desk: Desk, id: string, handled: readonly string[], rollback?: string): Promise<void> {
  try {
    const report = (await desk.server.get<Report[]>("reports")).find((r) => r.id === id);
    if (report?.state !== "open" || [...reasonsOf(report)].some((reason) => !handled.includes(reason))) return;
    await desk.server.send("POST", `reports/${id}`, { state: "settled", rollback });
    await desk.server.refresh();
  } catch {
    // The moderator's action has worked, and must not look as if it had failed. The report stays in the list.
  }
}
