// The row "Projector": what the projector shows now, and the links that open it.

import { t } from "../../app.js";
import type { Desk } from "./desk.ts";
import type { Room } from "./joining.ts";
import { projectorView } from "./links.ts";
import { section, type Part } from "./widgets.ts";

export function projectorSection(desk: Desk): Part {
  const state = () => {
    if (desk.settings.curtain) return t("desk.projector.curtain");
    return t(desk.settings.projector_names_off ? "desk.projector.withoutNames" : "desk.projector.withNames");
  };
  const build = () => [desk.load<Room>("room", (room) => projectorView(desk, room.code, room.projector_pass ?? ""))];
  return section(t("desk.projector"), state, build, () => [desk.revision, desk.server.summary.url]);
}
