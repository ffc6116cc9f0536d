// The tab "Log": who did what and when, with a button to undo a job or lift a ban.

import { t, userWords } from "../../app.js";
import { isolate } from "../../page/base/bidi.ts";
import type { LogEntry, PlannedChange, SettingsRecord } from "../../protocol/api.gen.ts";
import { banText, liftButton } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { scopeText, undoButton } from "./rollback.ts";
import { duration, item, keyed, list, names, quoted, stack, timeText, type Child, type Part } from "./widgets.ts";

/** A page of this length may be followed by an older one. */
const PAGE_ENTRIES = 100;

export function logTab(desk: Desk): Part {
  const page = (query: string): HTMLElement => desk.load<LogEntry[]>(`log${query}`, (entries) => {
    const older: HTMLElement = desk.button(t("desk.older"), () => older.replaceWith(page(`?before=${entries.at(-1)!.at_ms}`)));
    return [list(entries.map((e) => logItem(desk, e))), entries.length >= PAGE_ENTRIES ? older : ""];
  });
  return keyed(stack(), () => [desk.revision, desk.settings.version], () => [page("")]);
}

function logItem(desk: Desk, e: LogEntry): HTMLElement {
  const control: Child = e.undo ? undoButton(desk, e.undo) : e.ban && e.in_force ? liftButton(desk, e.ban.user) : "";
  const lines = [
    e.job ? `${t("desk.tiles", { n: e.job.placed })} · ${scopeText(desk, e.job)}` : "",
    e.ban?.until_ms ? banText(e.ban.until_ms) : "",
    quoted(e.ban?.reason),
    e.why ?? "",
    `${isolate(userWords(e.by))} · ${timeText(e.at_ms)}`,
  ];
  return item(title(e), lines, control);
}

function title(e: LogEntry): string {
  const target = userWords(e.target ?? "");
  switch (e.what) {
    case "settings":
      return changesText(e) || t("desk.did.settings");
    case "rollback":
      return e.job?.users?.length ? t("desk.did.rollback", { target: names(e.job.users) }) : t("desk.did.rollbackAll");
    case "role":
      return e.role ? `${t(`desk.role.${e.role}`)}: ${isolate(target)}` : t("desk.did.unrole", { target });
    default:
      return t(`desk.did.${e.what}`, { target: target || (e.count ?? "") });
  }
}

function changesText(e: LogEntry): string {
  const { paused, ...others } = e.changes ?? {};
  // A change between paused and closed logs only `paused`. Add `frozen`, so that the change gets a text.
  const changes = { ...(paused !== undefined && { frozen: true }), ...others };
  return Object.keys(changes).map((key) => settingText(key, changes, paused)).filter(Boolean).join(" · ");
}

export const plannedText = (p: PlannedChange) => `${p.patch.frozen ? t("desk.closing") : t("desk.opening")} ${timeText(p.at_ms)}`;

/** Describes the new value of one setting. Those that only operators can change appear under their JSON names. */
function settingText(key: string, s: Partial<SettingsRecord>, paused: boolean | undefined): string {
  const labelled = (label: string, value: string | number | undefined) => `${label}: ${isolate(String(value || t("desk.none")))}`;
  switch (key) {
    case "frozen":
      if (s.frozen) return paused ? t("desk.did.pause") : t("desk.did.close");
      return paused === undefined ? t("desk.did.open") : t("desk.did.resume"); // undefined: paused has not changed
    case "plan":
      return labelled(t("desk.schedule"), s.plan?.map((p) => (p.patch.frozen === undefined ? timeText(p.at_ms) : plannedText(p))).join(", "));
    case "protected":
      return labelled(t("desk.protected"), s.protected?.length);
    case "announcement":
    case "width":
    case "height":
      return labelled(t(`desk.${key}`), s[key]);
    case "announcement_until_ms":
      return s[key] ? t("desk.until", { time: timeText(s[key]) }) : "";
    case "cooldown_ms":
      return labelled(t("desk.cooldown"), duration(s[key] ?? 0));
    case "newcomer_wait_ms":
      return labelled(t("desk.newcomers"), duration(s[key] ?? 0));
    case "keep_names":
      return labelled(t("desk.names"), s[key] ? t("desk.namesKept") : t("desk.namesShared"));
    default:
      return key;
  }
}
