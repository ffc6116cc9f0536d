// Groups of painters who joined from one network. They may be one troll or a whole school, so the moderator decides.

import { t } from "../../app.js";
import type { Painter, PainterGroup } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { confirmRollback } from "./rollback.ts";
import { MINUTE_MS } from "./schedule.ts";
import type { Scope } from "./scope.ts";
import { duration, hint, item, list, timeText, warning, type Child } from "./widgets.ts";

/** A name that joined longer ago is not new. */
const NEW_MS = 30 * MINUTE_MS;
/** A group's newest names are those that joined at most this long before its last one. */
const NEWEST_MS = 10 * MINUTE_MS;
/** A group with this share of the painters may be a school. */
const LARGE_SHARE = 1 / 3;
/** Further groups wait behind a button, so that they do not bury the painters. */
const GROUPS_SHOWN = 2;

/** A group in a list of painters. */
interface Found {
  readonly group: PainterGroup;
  readonly scope: Scope;
  /** How many people have painted within the scope. */
  readonly painters: number;
  fetchMembers(): Promise<readonly Painter[]>;
}

/** Lists the first groups, with a button for the others. */
export function groupList(desk: Desk, all: readonly Found[]): Child[] {
  const items = list(all.slice(0, GROUPS_SHOWN).map((found) => groupItem(desk, found)));
  const more: HTMLElement = desk.button(t("desk.moreGroups", { n: all.length - GROUPS_SHOWN }), () => {
    items.append(...all.slice(GROUPS_SHOWN).map((found) => groupItem(desk, found)));
    items.children[GROUPS_SHOWN]!.querySelector("button")!.focus();
    more.remove();
  }, "small");
  return [items, all.length > GROUPS_SHOWN ? more : ""];
}

function groupItem(desk: Desk, found: Found): HTMLElement {
  const { group } = found;
  const ageMs = desk.nowMs - group.first_arrived_ms;
  const title = ageMs <= NEW_MS
    ? t("desk.groupNew", { n: group.names, time: duration(Math.max(1, Math.ceil(ageMs / MINUTE_MS)) * MINUTE_MS) })
    : t("desk.group", { n: group.names, time: timeText(group.first_arrived_ms) });
  const lines = [
    t("desk.visible", { tiles: group.tiles, all: group.placements }),
    group.closed_until_ms > desk.nowMs ? t("desk.closedUntil", { time: timeText(group.closed_until_ms) }) : "",
    proxyText(group),
  ];
  const remove = async () => {
    const members = await found.fetchMembers();
    if (members.length === 0) return desk.showNotice("busy", t("desk.nobody"));
    await confirmGroup(desk, found, members, members);
  };
  return Object.assign(item(title, lines, desk.button(`${t("desk.remove")}…`, remove)), { className: "desk-group" });
}

/** Warns of a network that is really a proxy, and names the remedy. Returns "" for any other network. */
function proxyText({ proxy }: PainterGroup): string {
  if (!proxy) return "";
  return proxy === "unknown" ? t("desk.viaProxy") : t("desk.viaCdn", { name: proxy });
}

/** Previews the ban and rollback of the chosen members. */
function confirmGroup(desk: Desk, found: Found, members: readonly Painter[], chosen: readonly Painter[]): Promise<void> {
  const { group, scope, painters } = found;
  const arrivedMs = (p: Painter) => p.arrived_ms ?? 0;
  const old = chosen.filter((p) => desk.nowMs - arrivedMs(p) > NEW_MS).length;
  const mayBeSchool = old > 0 || chosen.length >= painters * LARGE_SHARE;
  const doubts = [
    old > 0 && members.length > 1 ? t("desk.notNew", { n: old, time: duration(NEW_MS) }) : "",
    mayBeSchool ? t("desk.school") : "",
  ];
  const newest = chosen.filter((p) => arrivedMs(p) >= group.last_arrived_ms - NEWEST_MS);
  const areSomeNewer = newest.length > 0 && newest.length < chosen.length;
  const takeNewest = () => confirmGroup(desk, found, members, newest);
  const above = [
    warning(proxyText(group)),
    warning(doubts.filter(Boolean).join(" ")),
    areSomeNewer ? desk.button(t("desk.newest", { n: newest.length }), takeNewest) : "",
  ];
  const below = hint(t("desk.networkIsBlock"));
  // A raid seldom keeps to the area in which it was noticed. A part of the past does.
  const options = { ban: true, everywhere: !scope.until_ms, risky: true, above, below, network: group.network };
  return confirmRollback(desk, chosen, scope, options);
}
