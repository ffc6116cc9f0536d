// The tab "Log": who did what and when, with buttons that reverse it.

import { h, t, userWords } from "../../app.js";
import { isolate } from "../../page/base/bidi.ts";
import type { LogEntry, SettingsRecord } from "../../protocol/api.gen.ts";
import { loggedValue } from "../setup/identity.ts";
import { banText, liftButton } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { pages, Search, type Page } from "./lists.ts";
import { isMe } from "./person.ts";
import { restoreGroupButton } from "./player-groups.ts";
import { reasonText } from "./report.ts";
import { jobTitle, removalTitle, undoButton, undoRemovalButton } from "./rollback.ts";
import { periodText, scopeText } from "./scope.ts";
import { plannedText } from "./timetable.ts";
import { confirmUndoModerator, reversedText } from "./undo-moderator.ts";
import { curtainText, projectorNamesText } from "./projector.ts";
import { rankingsText } from "./rankings.ts";
import { playersText } from "./shared-address.ts";
import { byText, duration, item, keyed, nameList, names, openAreaText, quoted, savedTurnsText, stack, timeText, type Child, type Part } from "./widgets.ts";

/** A page of this length may be followed by an older one. */
const PAGE_ENTRIES = 100;
/** The actions that the undo of a moderator reverses. */
const REVERSIBLE: readonly LogEntry["what"][] = [
  "rollback", "stamp", "undo", "removal", "undo_removal", "ban", "unban", "settled", "dismissed",
  "remove_group", "restore_group", "rename_group", "delete_template",
];

export function logTab(desk: Desk): Part {
  const search = new Search(t("desk.findEntry"), (q) => {
    return pages<LogEntry[]>(desk, (before) => `log?${new URLSearchParams({ q, before })}`, (entries, before): Page => ({
      rows: entries.map((e) => logItem(desk, e)),
      next: entries.length >= PAGE_ENTRIES ? String(entries.at(-1)!.at_ms) : "",
      none: before ? t("desk.noMoreMatches") : q ? t("desk.noMatch") : t("desk.emptyLog"),
    }));
  });
  // The field stays in place, so that a change of the settings does not interrupt typing.
  const results = keyed(stack(), () => [desk.revision, desk.settings.version], () => search.run().slice(1));
  return { element: stack(search.input, results.element), update: results.update };
}

function logItem(desk: Desk, e: LogEntry): HTMLElement {
  const by = h("span", { class: "desk-by" }, byText(e));
  if (desk.isHost && REVERSIBLE.includes(e.what) && !isMe(desk, e.by)) {
    by.append(desk.button(`${t("desk.undoModerator")}…`, () => confirmUndoModerator(desk, e.by, e.at_ms), "small"));
  }
  return item(title(e), [...effects(desk, e), quoted(e.template_title), noteText(e), by], control(desk, e));
}

/** The entry's note. That of a scheduled change begins with an ID, which hosts never see. */
function noteText({ what, why }: LogEntry): string {
  return what === "settings" ? why.replace(/^planned as [^:]+/, t("desk.asScheduled")) : why;
}

function control(desk: Desk, e: LogEntry): Child {
  if (e.what === "removal" && e.removal && e.removal.state !== "undone") return undoRemovalButton(desk, e.removal);
  if (e.group && e.in_force) return restoreGroupButton(desk, e.group, e.target);
  if ((e.undoes ?? e.job)?.stamp && !desk.isHost) return "";
  if (e.undo && e.job) return undoButton(desk, e.job, e.job.undoes ? e.undoes : e.job);
  return e.ban && e.in_force ? liftButton(desk, e.ban.user) : "";
}

/** Says what an entry affected. */
function effects(desk: Desk, { what, job, undo, ban, removal, reversed, report }: LogEntry): string[] {
  /** The names that the title has only counted. */
  const counted = (users: readonly string[], count = users.length) => {
    return names(users, count) === nameList(users) ? "" : `${users.map((user) => isolate(userWords(user))).join(", ")}${count > users.length ? ", …" : ""}`;
  };
  // A rollback of tiles that were painted over changes only the past.
  const tiles = (n: number) => (n > 0 ? `${t("desk.tiles", { n })} · ` : "");
  if (job) return [counted(job.users ?? []), tiles(job.placed) + scopeText(desk, job), undo || job.ends_event ? "" : t("desk.wasUndone")];
  if (ban) return [ban.until_ms ? banText(ban.until_ms) : "", quoted(ban.reason)];
  if (reversed) return [reversedText(reversed), periodText(reversed)];
  if (report) return [`${report.group ? quoted(report.group_name) : `(${report.x}, ${report.y})`} · ${reasonText(report.reason)}`];
  if (!removal) return [];
  const placed = what === "removal" && removal.undone_by ? 0 : removal.placed; // after an undo, it counts the tiles of that
  const where = [counted(removal.sample, removal.names), tiles(placed) + scopeText(desk, removal)];
  if (what !== "removal") return where;
  if (removal.undone_by) return [...where, t("desk.undoneBy", { user: userWords(removal.undone_by) })];
  const closed = removal.closed_until_ms ? t("desk.closedUntil", { time: timeText(removal.closed_until_ms) }) : "";
  return [...where, removal.ban_until_ms ? banText(removal.ban_until_ms) : "", quoted(removal.reason), closed];
}

function title(e: LogEntry): string {
  const target = e.group ? e.target : userWords(e.target ?? "");
  switch (e.what) {
    case "settings":
      return changesText(e) || t("desk.did.settings");
    case "rollback":
    case "clear":
    case "stamp":
      return jobTitle(e.job!);
    case "undo":
      if (!e.undoes) return t("desk.did.undo");
      return t(e.job?.undoes === e.undoes.id ? "desk.did.undoOf" : "desk.did.redoOf", { what: jobTitle(e.undoes) });
    case "removal":
      return removalTitle(e.removal!);
    case "undo_removal":
      return t("desk.did.undoOf", { what: removalTitle(e.removal!) });
    case "role":
      return e.role ? `${t(`desk.role.${e.role}`)}: ${isolate(target)}` : t("desk.did.unrole", { target });
    case "invite":
    case "revoke": // of several people, the entry names only the first
      return t(`desk.did.${e.what}`, { target: (e.count === 1 && target) || (e.count ?? "") });
    default:
      return t(`desk.did.${e.what}`, { target: target || (e.count ?? "") });
  }
}

function changesText(e: LogEntry): string {
  const { paused, ...others } = e.changes ?? {};
  // A change between paused and closed logs only `paused`. Add `frozen`, so that the change gets a text.
  const changes = { ...(paused !== undefined && { frozen: true }), ...others };
  return Object.keys(changes).map((key) => settingText(key, changes, paused as boolean | undefined)).filter(Boolean).join(" · ");
}

/** Describes the new value of one setting. Those that only operators can change appear under their JSON names. */
function settingText(key: string, s: Partial<SettingsRecord>, paused: boolean | undefined): string {
  const labelled = (label: string, value: string | number | undefined) => `${label}: ${isolate(String(value || t("desk.none")))}`;
  switch (key) {
    case "frozen":
      if (s.frozen) return paused ? t("desk.did.pause") : t("desk.did.close");
      return paused === undefined ? t("desk.did.open") : t("desk.did.resume"); // undefined: paused has not changed
    case "plan":
      return labelled(t("desk.schedule"), s.plan?.map(plannedText).join(", "));
    case "open_area":
      return labelled(t("desk.openArea"), openAreaText(s.open_area));
    case "protected":
      return labelled(t("desk.protected"), s.protected?.length);
    case "announcement":
    case "width":
    case "height":
      return labelled(t(`desk.${key}`), s[key]);
    case "title":
    case "palette":
    case "rules_id":
    case "links_id":
    case "logo_id":
      return labelled(t(`setup.${key}`), loggedValue(key, s));
    case "announcement_until_ms":
      return s[key] ? t("desk.until", { time: timeText(s[key]) }) : "";
    case "cooldown_ms":
      return labelled(t("desk.cooldown"), duration(s[key] ?? 0));
    case "saved_turns":
      return labelled(t("desk.savedTurns"), savedTurnsText(s[key]));
    case "newcomer_wait_ms":
      return labelled(t("desk.newcomers"), duration(s[key] ?? 0));
    case "players_per_address":
      return labelled(t("desk.address.players"), playersText(s[key]));
    case "captcha":
      return labelled(t("desk.captcha"), s[key] ? t("desk.captchaOn") : t("desk.captchaOff"));
    case "invites_only":
      return s[key] ? t("desk.joining.listOn") : t("desk.joining.listOff");
    case "private":
      return s[key] ? t("desk.privacy.on") : t("desk.privacy.off");
    case "private_by_host":
      return "";
    case "blocked_words_id":
      return labelled(t("desk.blockedWords"), s[key] && t("desk.blockedWords.changed"));
    case "groups_off":
      return s[key] ? t("desk.did.groupsOff") : t("desk.did.groupsOn");
    case "pinned_group":
      return s[key] ? t("desk.did.pin") : t("desk.did.unpin");
    case "keep_names":
      return labelled(t("desk.names"), s[key] ? t("desk.namesKept") : t("desk.namesShared"));
    case "curtain":
      return curtainText(s[key]);
    case "projector_names_off":
      return projectorNamesText(s[key]);
    case "rankings_off":
      return labelled(t("menu.rankings"), rankingsText(s[key]));
    default:
      return key;
  }
}
