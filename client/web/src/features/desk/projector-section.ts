// The row "Projector": what the projector shows now, and the links that open it.

import { request, t } from "../../app.js";
import type { SignInOptions } from "../../protocol/api.gen.ts";
import { codeWithId } from "../stream/invitation.ts";
import type { Desk } from "./desk.ts";
import type { Room } from "./joining.ts";
import { projectorView } from "./links.ts";
import { section, type Part } from "./widgets.ts";

export function projectorSection(desk: Desk): Part {
  const state = () => {
    if (desk.settings.curtain) return t("desk.projector.curtain");
    return t(desk.settings.projector_names_off ? "desk.projector.withoutNames" : "desk.projector.withNames");
  };
  const read = async () => {
    // The ID comes first. If the code changes between the requests, the projector then distrusts the link's code.
    const { room_id }: SignInOptions = await (await request("sign-in")).json();
    const room = await desk.server.get<Room>("room");
    return { code: codeWithId(room.code, room_id), pass: room.projector_pass ?? "" };
  };
  const build = () => [desk.load(read, ({ code, pass }) => projectorView(desk, code, pass))];
  return section(t("desk.projector"), state, build, () => [desk.revision, desk.server.summary.url]);
}
