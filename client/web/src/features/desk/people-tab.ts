// The tab "People": players, their bans and groups, and for hosts who gets in and who moderates.

import { bansSection } from "./bans.ts";
import { blockedWordsSection } from "./blocked-words.ts";
import type { Desk } from "./desk.ts";
import { joiningSection } from "./joining-section.ts";
import { moderatorsSection } from "./moderators.ts";
import { playerGroupsSection } from "./player-groups.ts";
import { playersSection } from "./players.ts";
import { projectorSection } from "./projector-section.ts";
import { group, type Part } from "./widgets.ts";

export function peopleTab(desk: Desk): Part {
  const bans = bansSection(desk);
  const players = [playersSection(desk), bans, playerGroupsSection(desk)];
  if (!desk.isHost) {
    bans.element.setAttribute("open", "");
    return group(...players);
  }
  const hostsRows = [blockedWordsSection(desk), moderatorsSection(desk), projectorSection(desk)];
  return group(joiningSection(desk), ...players, ...hostsRows);
}
