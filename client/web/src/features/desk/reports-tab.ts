// The tab "Reports": what players have reported. It opens with the newest report first.
//
// A row must not move under a finger. So reports that arrive later go to the end, and one that somebody else closes
// keeps its place until the moderator's next action.

import { h, t } from "../../app.js";
import type { Report } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { reportItem } from "./report.ts";
import { messageOf } from "./server.ts";
import { hint, list, stack, type Part } from "./widgets.ts";

/** The list reloads when the number of reports changes, and otherwise after this long. */
const RELOAD_MS = 30_000;

interface Row {
  /** The report that the row shows, as JSON; "" once it is closed. */
  shown: string;
  readonly element: HTMLElement;
}

export class ReportsTab implements Part {
  readonly element = Object.assign(stack(), { tabIndex: -1 });
  readonly #desk: Desk;
  readonly #list = list([]);
  readonly #status = stack();
  readonly #rows = new Map<string, Row>(); // by the report's ID
  #requests = 0;
  #asked = { count: -1, revision: -1, atMs: -Infinity }; // atMs is by performance.now
  #shownRevision = -1;

  constructor(desk: Desk) {
    this.#desk = desk;
    this.element.append(this.#list, this.#status);
  }

  onShow(): void {
    this.#requests++;
    this.#rows.clear();
    this.#list.replaceChildren();
    this.#status.replaceChildren(hint(t("desk.loading")));
  }

  update(): void {
    const { count, revision, atMs } = this.#asked;
    const hasChanged = count !== this.#desk.server.summary.open_reports || revision !== this.#desk.revision;
    if (hasChanged || performance.now() - atMs >= RELOAD_MS) void this.#load();
  }

  async #load(): Promise<void> {
    const desk = this.#desk;
    const { revision } = desk;
    const request = ++this.#requests;
    this.#asked = { count: desk.server.summary.open_reports, revision, atMs: performance.now() };
    try {
      const reports = await desk.server.get<Report[]>("reports");
      if (request !== this.#requests) return;
      const open = reports.filter((r) => r.state === "open");
      this.#show(open, revision !== this.#shownRevision || open.length === 0);
      this.#shownRevision = revision;
    } catch (err) {
      if (request !== this.#requests) return;
      const retry = desk.button(t("desk.retry"), () => this.#load());
      this.#status.replaceChildren(h("p", { role: "alert" }, messageOf(err)), retry);
    }
  }

  /** Brings the rows up to date. Unless mayMove is set, each one keeps its place and its height. */
  #show(open: readonly Report[], mayMove: boolean): void {
    const hadFocus = this.element.contains(document.activeElement);
    const openIds = new Set(open.map((r) => r.id));
    for (const [id, row] of this.#rows) {
      if (openIds.has(id)) continue;
      if (mayMove) {
        row.element.remove();
        this.#rows.delete(id);
      } else {
        row.shown = "";
        row.element.querySelector(".desk-row")!.replaceChildren(hint(t("desk.reportClosed")));
      }
    }
    for (const report of open) this.#showReport(report, mayMove);
    this.#status.replaceChildren(open.length === 0 ? hint(t("desk.noReports")) : "");
    if (hadFocus && !this.element.contains(document.activeElement)) this.element.focus({ preventScroll: true });
  }

  #showReport(report: Report, mayMove: boolean): void {
    const old = this.#rows.get(report.id);
    const shown = JSON.stringify(report);
    if (old?.shown === shown || (old?.shown && !mayMove)) return;
    const element = reportItem(this.#desk, report);
    if (old) old.element.replaceWith(element);
    else this.#list.append(element);
    this.#rows.set(report.id, { shown, element });
  }
}
