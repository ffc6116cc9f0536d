// What the list of templates knows about a template of a group.

import type { Group, Template as TemplateRecord } from "../../protocol/api.gen.ts";

/** Where an entry of the list comes from. */
export interface Shared {
  /** Names the template among those of all groups. */
  readonly key: string;
  /** Always the newest version. */
  group: Group;
  /** The version that the entry shows. An edit names it, so that the node can detect a conflict. */
  readonly record: TemplateRecord;
  readonly editable: boolean;
  /** The board's palette has changed, so some tiles cannot be painted. */
  readonly outdated: boolean;
}
