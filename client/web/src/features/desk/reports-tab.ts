// The tab "Reports": what players have reported, newest first.

import { agoWords, h, t, url, userWords } from "../../app.js";
import type { Report } from "../../protocol/api.gen.ts";
import { clamp } from "../../protocol/grid.ts";
import { confirmUserRollback } from "./area-tab.ts";
import { confirmBan } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { nameButton } from "./person.ts";
import { authorText, openGroup, removeGroupButton } from "./player-groups.ts";
import { openRaid } from "./raid.ts";
import { confirmRollback } from "./rollback.ts";
import { DEFAULT_PERIOD_MS, periodSelect, sinceOf } from "./scope.ts";
import { field, hint, item, keyed, list, nameList, quoted, row, stack, tickItem, type Child, type Part } from "./widgets.ts";

/** A report's picture is this many tiles wide and high. */
const PICTURE_TILES = 25;
/** A busy server refuses pictures. One is requested this many times, and then left out. */
const PICTURE_ATTEMPTS_MAX = 4;
const PICTURE_RETRY_MS = 1000;
/** A report in the list names this many reporters. */
const REPORTERS_SHOWN = 3;
/** A removal of reporters starts out with a period that begins at least this long before the report. */
const PERIOD_MARGIN_MS = 10 * 60_000;

export function reportsTab(desk: Desk): Part {
  const build = (reports: Report[]) => {
    const open = reports.filter((r) => r.state === "open");
    if (open.length === 0) return [hint(t("desk.noReports"))];
    return [list(open.map((r) => (r.group ? groupReportItem(desk, r, r.group) : tileReportItem(desk, r)))), desk.button(t("desk.refresh"), () => desk.changed())];
  };
  // Only an empty list reloads by itself. A new report must not slide under a finger that is about to dismiss another one.
  return keyed(stack(), () => [desk.revision, desk.server.summary.open_reports > 0], () => [desk.load("reports", build)]);
}

export const reasonText = (reason: string) => (reason === "other" ? t("desk.report.else") : t(`desk.report.${reason}`));

/** What merged reports have added. A line names its reason only if that differs from the first report's. */
function laterLines(r: Report): string[] {
  const notes = [...(r.later ?? "").matchAll(/(\w+): ([^\n]*)/g)];
  return notes.map(([, reason, text]) => [reason === r.reason ? "" : reasonText(reason!), quoted(text)].filter(Boolean).join(" · "));
}

/** The spot as it was when it was reported, with a frame around the tile. */
function picture(desk: Desk, r: Report): HTMLElement {
  const span = (at: number, side: number) => {
    const length = Math.min(PICTURE_TILES, side);
    return [clamp(at - (length >> 1), 0, side - length), length] as const;
  };
  const [[x, width], [y, height]] = [span(r.x, desk.settings.width), span(r.y, desk.settings.height)];
  const src = url(`desk/past/board.png?at_ms=${r.at_ms}&rect=${[x, y, width, height].join()}`).href;
  let attempts = 1;
  const error = () => (attempts < PICTURE_ATTEMPTS_MAX ? setTimeout(() => (image.src = src), attempts++ * PICTURE_RETRY_MS) : frame.remove());
  const image = h("img", { loading: "lazy", src, alt: t("desk.reportPicture"), error });
  const frame = h("div", { class: "desk-spot" }, image);
  for (const [name, tiles] of Object.entries({ width, height, x: r.x - x, y: r.y - y })) frame.style.setProperty(`--${name}`, String(tiles));
  return frame;
}

const reportersOf = (r: Report) => r.reporters ?? [r.reporter];

/** The lines of a report that say how often it was made, when, by whom, and in what words. */
function reportLines(desk: Desk, r: Report): Child[] {
  const users = nameList(reportersOf(r).slice(0, REPORTERS_SHOWN)) + (r.count > REPORTERS_SHOWN ? " …" : "");
  const sent = `${t("desk.reported", { n: r.count })} · ${agoWords(desk.nowMs - r.at_ms)}`;
  const quotes = [quoted(r.text), ...laterLines(r)].filter(Boolean).map((text) => h("span", { class: "desk-quote" }, text));
  return [sent, t("desk.reportedBy", { users }), ...quotes];
}

/** Asks which reporters to remove, and previews that. The period must include their reports, or these would stay. */
function chooseReporters(desk: Desk, r: Report): void {
  const reporters = reportersOf(r);
  const chosen = new Set(reporters.length === 1 ? reporters : []);
  const tick = (user: string) => tickItem(userWords(user), [], chosen.has(user), (on) => {
    if (on) chosen.add(user);
    else chosen.delete(user);
    submit.disabled = chosen.size === 0;
  });
  const period = periodSelect(Math.max(DEFAULT_PERIOD_MS, desk.nowMs - r.at_ms + PERIOD_MARGIN_MS));
  const run = () => {
    const scope = { rect: undefined, since_ms: sinceOf(desk.nowMs, period) };
    return confirmRollback(desk, [...chosen].map((user) => ({ user })), scope, { ban: true });
  };
  const submit = desk.openStep({
    title: t("desk.reporters"),
    body: [hint(t("desk.reportersEffect")), list(reporters.map(tick)), field(t("desk.period"), period)],
    action: { label: t("desk.preview"), run },
  });
  submit.disabled = chosen.size === 0;
}

function settleButtons(desk: Desk, r: Report): HTMLElement {
  const settle = async (state: string) => {
    try {
      await desk.server.send("POST", `reports/${r.id}`, { state });
    } finally {
      await desk.server.refresh();
      desk.changed();
    }
  };
  return row(
    desk.button(t("desk.settle"), () => settle("settled")),
    desk.button(t("desk.nothingWrong"), () => settle("dismissed")),
    desk.button(`${t("desk.reporters")}…`, () => chooseReporters(desk, r)),
  );
}

function tileReportItem(desk: Desk, r: Report): HTMLElement {
  const { x, y } = r;
  const show = () => {
    desk.overlay.frame({ x, y, width: 1, height: 1 });
    desk.page.placing.select({ x, y });
  };
  // The tile may have another painter by now, so these buttons act on the reported one.
  const rollback = desk.button(`${t("desk.rollback")}…`, () => confirmUserRollback(desk, r.user));
  const ban = desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [r.user]));
  const element = item(
    reasonText(r.reason),
    reportLines(desk, r),
    row(desk.button(`${t("desk.findRaid")}…`, () => openRaid(desk, { report: r.id }, { x, y, width: 1, height: 1 }), "main")),
    row(hint(t("desk.paintedBy", { at: `(${x}, ${y})`, user: userWords(r.user) }))),
    row(desk.button(t("desk.show"), show), rollback, ban, nameButton(desk, r.user)),
    settleButtons(desk, r),
  );
  element.prepend(picture(desk, r));
  return element;
}

function groupReportItem(desk: Desk, r: Report, id: string): HTMLElement {
  const name = r.group_name ?? id;
  const subject = r.template ? t("desk.ofTemplate", { name, title: r.template_title ?? "" }) : t("desk.ofGroup", { name });
  const sanctions = r.user === "" ? [] : [
    desk.button(`${t("desk.removal")}…`, () => confirmRollback(desk, [{ user: r.user }], { rect: undefined, since_ms: 1 }, { ban: true })),
    desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [r.user])),
  ];
  return item(
    reasonText(r.reason),
    [subject, authorText("desk.madeBy", r.user), ...reportLines(desk, r)],
    row(desk.button(t("desk.show"), () => openGroup(desk, id, name, r.template), "main"), removeGroupButton(desk, id, name), ...sanctions),
    settleButtons(desk, r),
  );
}
