// One report: a picture of the reported thing, the players' words, and the buttons that deal with it.

import { h, t, url, userWords } from "../../app.js";
import type { GroupDetails, Report } from "../../protocol/api.gen.ts";
import { clamp } from "../../protocol/grid.ts";
import { agoWords } from "../placements/words.ts";
import { confirmUserRollback } from "./area-tab.ts";
import { confirmBan } from "./bans.ts";
import { dismissButton, reportersOf } from "./close-report.ts";
import type { Desk } from "./desk.ts";
import { showPartiesOfReport } from "./parties.ts";
import { nameButton } from "./person.ts";
import {
  authorText, confirmDeleteTemplate, confirmRemoveGroup, openGroup, removeGroupButton, templatePicture,
} from "./player-groups.ts";
import { confirmRollback } from "./rollback.ts";
import { BEGINNING_MS, DEFAULT_PERIOD_MS, periodSelect, sinceOf } from "./scope.ts";
import { timingButton } from "./timing.ts";
import { field, hint, item, list, nameList, quoted, row, tickItem, type Child } from "./widgets.ts";

/** A report's picture is this many tiles wide and high. */
const PICTURE_TILES = 25;
/** A busy server refuses pictures. One is requested this many times, and then left out. */
const PICTURE_ATTEMPTS_MAX = 4;
const PICTURE_RETRY_MS = 1000;
/** A report in the list names this many reporters. */
const REPORTERS_SHOWN = 3;
/** A removal of reporters starts out with a period that begins at least this long before the report. */
const PERIOD_MARGIN_MS = 10 * 60_000;

export function reportItem(desk: Desk, r: Report): HTMLElement {
  const element = r.group ? groupReportItem(desk, r, r.group) : tileReportItem(desk, r);
  element.classList.add("desk-report");
  return element;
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

/** The reported template, or else the group's newest one. It loads when it comes into view. */
function groupPicture(desk: Desk, r: Report, id: string): HTMLElement {
  const frame = h("div", { class: "desk-thumbnail" });
  const load = async () => {
    const { templates } = await desk.server.get<GroupDetails>(`groups/${id}`);
    const template = r.template ? templates.find((each) => each.id === r.template) : templates.at(-1);
    frame.append(template ? await templatePicture(id, template) : hint(t("desk.noPicture")));
  };
  const sight = new IntersectionObserver((entries) => {
    if (!entries.some((entry) => entry.isIntersecting)) return;
    sight.disconnect();
    load().catch(() => frame.append(hint(t("desk.noPicture"))));
  });
  sight.observe(frame);
  return frame;
}

/** The lines of a report that say how often it was made, when, and by whom. */
function reportLines(desk: Desk, r: Report): Child[] {
  const users = nameList(reportersOf(r).slice(0, REPORTERS_SHOWN)) + (r.count > REPORTERS_SHOWN ? " …" : "");
  const sent = `${t("desk.reported", { n: r.count })} · ${agoWords(desk.nowMs - r.at_ms)}`;
  return [sent, t("desk.reportedBy", { users })];
}

/** The reporters' own words. */
function quotes(r: Report): Child[] {
  return [quoted(r.text), ...laterLines(r)].filter(Boolean).map((text) => h("p", { class: "desk-hint desk-quote" }, text));
}

/** Asks which reporters to remove, and previews that. The period must include their reports, or these would stay. */
function chooseReporters(desk: Desk, r: Report): void {
  const reporters = reportersOf(r);
  const chosen = new Set<string>();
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
  submit.disabled = true;
}

/** The report's three buttons. More opens a step with the rarer actions, about the given subject. */
function buttons(desk: Desk, r: Report, remove: () => unknown, subject: string, rare: () => Child[]): HTMLElement {
  const label = r.group ? t("desk.remove") : t("desk.reason.check");
  const more = () => {
    const reporters = desk.button(`${t("desk.reporters")}…`, () => chooseReporters(desk, r));
    desk.openStep({ title: subject, body: [...rare(), reporters] });
  };
  return row(
    desk.button(`${label}…`, remove, "main"),
    dismissButton(desk, r, t("desk.dismissReport")),
    desk.button(`${t("desk.more")}…`, more),
  );
}

function tileReportItem(desk: Desk, r: Report): HTMLElement {
  const { x, y } = r;
  const tile = { x, y, width: 1, height: 1 };
  const subject = t("desk.paintedBy", { at: `(${x}, ${y})`, user: userWords(r.user) });
  const show = () => {
    desk.closeStep();
    desk.overlay.frame(tile);
    desk.page.placing.select({ x, y });
  };
  // The tile may have another painter by now, so these buttons act on the reported one.
  const rare = () => [
    desk.button(t("desk.show"), show),
    desk.button(`${t("desk.rollback")}…`, () => confirmUserRollback(desk, r.user)),
    desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [r.user])),
    nameButton(desk, r.user),
    timingButton(desk, r.user),
  ];
  const remove = () => showPartiesOfReport(desk, r);
  const lines = [subject, ...reportLines(desk, r)];
  const element = item(reasonText(r.reason), lines, ...quotes(r), buttons(desk, r, remove, subject, rare));
  element.prepend(picture(desk, r));
  return element;
}

/** Remove takes away only what was reported, and bans nobody. */
function groupReportItem(desk: Desk, r: Report, id: string): HTMLElement {
  const name = r.group_name ?? id;
  const title = r.template_title ?? "";
  const subject = r.template ? t("desk.ofTemplate", { name, title }) : t("desk.ofGroup", { name });
  const remove = () => {
    if (!r.template) return confirmRemoveGroup(desk, id, name);
    confirmDeleteTemplate(desk, { id, name }, { id: r.template, title }, groupPicture(desk, r, id));
  };
  const removeAuthor = () => {
    return confirmRollback(desk, [{ user: r.user }], { rect: undefined, since_ms: BEGINNING_MS }, { ban: true });
  };
  const author = authorText("desk.madeBy", r.user);
  const rare = () => [
    desk.button(t("desk.show"), () => openGroup(desk, id, name, r.template)),
    r.template ? removeGroupButton(desk, id, name) : "",
    hint(author),
    author && desk.button(`${t("desk.removal")}…`, removeAuthor),
    author && desk.button(`${t("desk.ban")}…`, () => confirmBan(desk, [r.user])),
  ];
  const lines = [subject, author, ...reportLines(desk, r)];
  const element = item(reasonText(r.reason), lines, ...quotes(r), buttons(desk, r, remove, subject, rare));
  element.prepend(groupPicture(desk, r, id));
  return element;
}
