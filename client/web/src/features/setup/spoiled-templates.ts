// Warns the host before a change of the palette takes colours from the groups' templates.

import { h, t } from "../../app.js";
import { isolate } from "../../page/base/bidi.ts";
import type { GroupDetails, GroupSummary } from "../../protocol/api.gen.ts";
import type { Desk } from "../desk/desk.ts";
import { fetchPublic } from "../desk/player-groups.ts";
import { hint, item, list, warning, type Child } from "../desk/widgets.ts";
import { lostColours, spoiledTiles, type Palette } from "./palettes.ts";

/** Only this many groups are checked, those with the most followers. Each template takes a request. */
const GROUPS_MAX = 20;

/** Returns what the host should know before `next` replaces the palette. It is empty if no template is affected. */
export async function spoiledTemplates(desk: Desk, next: Palette): Promise<Child[]> {
  const lost = lostColours(desk.settings.palette, next);
  if (lost.size === 0 || desk.settings.groups_off) return [];
  const groups = (await desk.server.get<GroupSummary[]>("groups")).filter((group) => group.templates > 0);
  const checked = groups.filter((group, i) => i < GROUPS_MAX || group.id === desk.settings.pinned_group);
  const items: HTMLElement[] = [];
  for (const { id, name } of checked) {
    const { templates } = await desk.server.get<GroupDetails>(`groups/${id}`);
    for (const template of templates) {
      const picture = new Uint8Array(await (await fetchPublic(`groups/${id}/pictures/${template.picture}`)).arrayBuffer());
      const tiles = spoiledTiles(picture, template.width * template.height, lost);
      if (tiles > 0) items.push(item([name, template.title].filter(Boolean).map(isolate).join(": "), [t("setup.spoiledTiles", { count: tiles })]));
    }
  }
  const unchecked = checked.length < groups.length ? [hint(t("setup.spoilsUnchecked", { count: checked.length }))] : [];
  if (items.length === 0) return unchecked;
  return [warning(t("setup.spoils")), list(items), ...unchecked, h("p", {}, t("setup.spoilsAdvice"))];
}
