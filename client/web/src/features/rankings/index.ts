// The dialog with the top lists of players and groups, and the player's own rank (docs/playing.md).

import { addTexts, h, numberText, setText, t, userWords } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import type { OwnRanks, Rankings } from "../../protocol/api.gen.ts";
import { choices } from "../share/choices.ts";
import { openPanel } from "../templates/side-panel.ts";
import { hasGroups, ownRow, topRows, type Choice, type Row } from "./rows.ts";
import { fetchOwnRanks, fetchRankings } from "./server.ts";
import texts from "./texts.json";

addTexts(texts);

/** The node counts about this often. A hidden tab asks for nothing. */
const REFRESH_MS = 5000;
/** No cache serves the player's own rank, so only one in this many refreshes asks for it. */
const OWN_EVERY = 3;

/** It lasts until the page closes. */
const choice: Choice = { who: "players", measure: "standing", period: "event" };

export function openRankings(page: PageParts): void {
  void new RankingsDialog(page).refresh(0);
}

class RankingsDialog {
  readonly #page: PageParts;
  readonly #dialog: HTMLDialogElement;
  readonly #who: HTMLElement;
  readonly #list = h("ol", { id: "rankings-list", tabindex: 0, "aria-labelledby": "rankings-title" });
  readonly #note = h("p", { id: "rankings-note", role: "status" });
  readonly #ownRow = h("div", { id: "rankings-own" });
  #top: Rankings | null = null;
  #own: OwnRanks | null = null;
  #failed = false;
  #shown = ""; // the rows on screen, as JSON

  constructor(page: PageParts) {
    this.#page = page;
    const choose = (change: Partial<Choice>) => {
      Object.assign(choice, change);
      this.#render();
      this.#list.scrollTo(0, 0);
    };
    const select = (name: "measure" | "period", ...values: string[]): HTMLElement => {
      const change = (e: Event) => choose({ [name]: (e.target as HTMLSelectElement).value });
      const options = values.map((value) => h("option", { value, selected: value === choice[name] }, t(`rankings.${value}`)));
      return h("select", { id: `rankings-${name}`, "aria-label": t(`rankings.${name}`), change }, ...options);
    };
    const kinds = [["players", t("rankings.players")], ["groups", t("rankings.groups")]] as const;
    this.#who = choices("rankings", t("menu.rankings"), kinds, choice.who, (who) => choose({ who }));
    const filters = h("div", { class: "rankings-filters" }, this.#who, select("measure", "standing", "placed"), select("period", "event", "hour"));
    this.#dialog = openPanel("rankings", t("menu.rankings"), filters, this.#note, this.#list, this.#ownRow);
    this.#render();
  }

  /** Fetches the rankings until the dialog closes. After a failure, the old ones stay. */
  async refresh(round: number): Promise<void> {
    const { session } = this.#page;
    if (!this.#dialog.open || session.settings?.rankingsOff) return this.#dialog.close();
    if (!document.hidden) {
      const ownIsDue = session.user !== "" && (round % OWN_EVERY === 0 || this.#own?.loading !== false);
      const [top, own] = await Promise.all([fetchRankings().catch(() => null), ownIsDue ? fetchOwnRanks().catch(() => null) : null]);
      this.#failed = top === null;
      this.#top = top ?? this.#top;
      this.#own = own ?? this.#own;
      this.#render();
    }
    setTimeout(() => void this.refresh(round + 1), REFRESH_MS);
  }

  #render(): void {
    const { user } = this.#page.session;
    const rows = topRows(this.#top, this.#own, user, choice);
    const own = ownRow(rows, this.#own, user, choice);
    this.#who.hidden = choice.who === "players" && !hasGroups(this.#top);
    setText(this.#note, this.#noteText(rows));
    const shown = JSON.stringify([rows, own]);
    if (shown === this.#shown) return;
    this.#shown = shown;
    const focused = this.#list.querySelector<HTMLAnchorElement>("a:focus")?.href;
    this.#list.replaceChildren(...rows.map((row) => h("li", {}, this.#row(row, rows[0]!.tiles))));
    if (focused) ([...this.#list.querySelectorAll("a")].find((a) => a.href === focused) ?? this.#list).focus({ preventScroll: true });
    this.#ownRow.replaceChildren(own === null ? "" : this.#row({ ...own, name: own.group ? own.name : t("rankings.you") }, Infinity));
  }

  #noteText(rows: readonly Row[]): string {
    if (this.#failed) return t("rankings.unavailable");
    if (this.#top === null) return t("trail.loading");
    if (this.#top.loading) return t("rankings.counting");
    return rows.length === 0 ? t("rankings.empty") : "";
  }

  /** Builds a row, with a bar that compares it with the best. */
  #row({ name, rank, tiles, group, own }: Row, bestTiles: number): HTMLElement {
    const cells = [
      h("span", { class: "rank", "data-rank": rank }, rank === 0 ? "–" : numberText(rank)),
      h("strong", {}, group ? name : userWords(name)),
      h("span", { class: "rankings-tiles" }, t("rankings.tiles", { n: tiles })),
    ];
    const attributes = { class: "rankings-row", "aria-current": own && "true" };
    const row = group ? h("a", { ...attributes, href: `?group=${encodeURIComponent(group)}` }, ...cells) : h("div", attributes, ...cells);
    row.style.setProperty("--share", `${(100 * tiles) / bestTiles}%`);
    return row;
  }
}
