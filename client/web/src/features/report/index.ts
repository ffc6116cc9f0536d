// Lets a player report a spot on the board.

import { t } from "../../app.js";
import type { UI } from "../../page/base/ui.ts";
import type { Point } from "../../protocol/grid.ts";
import { openReportDialog } from "./dialog.ts";

export function openReport({ x, y }: Point, ui: UI): void {
  openReportDialog(t("report.title", { at: `(${x},\u00a0${y})` }), "reports", { x, y }, ui);
}
