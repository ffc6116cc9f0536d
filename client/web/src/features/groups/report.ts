// Reports a group's name, or one of its templates, to the moderators.

import { h, t } from "../../app.js";
import type { UI } from "../../page/base/ui.ts";
import type { Group } from "../../protocol/api.gen.ts";
import { openReportDialog } from "../report/dialog.ts";

/** Asks which part of the group the player reports, because the report names that part's author. `selectedID` preselects a template. */
export function reportGroup({ id, name, templates }: Pick<Group, "id" | "name" | "templates">, ui: UI, selectedID = ""): void {
  const options = templates.map(({ id: value, title }, i) =>
    h("option", { value, selected: value === selectedID }, t("group.reportTemplate", { number: String(i + 1), title })));
  const choices = options.length === 0 ? [] : [
    h("label", { for: "report-part" }, t("group.reportWhat")),
    h("select", { id: "report-part", name: "template" }, h("option", { value: "" }, t("group.name")), ...options),
  ];
  openReportDialog(t("group.reportTitle", { name }), `groups/${id}/reports`, {}, ui, choices);
}
