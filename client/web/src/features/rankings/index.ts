// The dialog with the top lists of players and groups, and the player's own rank (docs/playing.md).

import { addTexts, h, numberText, setText, t, userWords } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import type { OwnRanks, Rankings } from "../../protocol/api.gen.ts";
import { watchUser } from "../account/watch-user.ts";
import { choices } from "../share/choices.ts";
import { openPanel } from "../templates/side-panel.ts";
import { hasGroups, ownRow, topRows, type Row, type Who } from "./rows.ts";
import { fetchOwnRanks, fetchRankings } from "./server.ts";
import texts from "./texts.json";

addTexts(texts);

/** The node counts about this often. A hidden tab asks for nothing. */
const REFRESH_MS = 5000;
/** No cache serves the player's own rank, so only one in this many refreshes asks for it. */
const OWN_EVERY = 3;

export function openRankings(page: PageParts): void {
  void new RankingsDialog(page).refresh(0);
}

class RankingsDialog {
  readonly #page: PageParts;
  readonly #dialog: HTMLDialogElement;
  readonly #choices: HTMLElement;
  readonly #list = h("ol", { id: "rankings-list", tabindex: 0, "aria-labelledby": "rankings-title" });
  readonly #note = h("p", { id: "rankings-note", role: "status" });
  readonly #ownRow = h("div", { id: "rankings-own" });
  #who: Who = "players";
  #top: Rankings | null = null;
  #own: OwnRanks | null = null;
  #failed = false;
  #shown = ""; // the rows on screen, as JSON

  constructor(page: PageParts) {
    this.#page = page;
    const choose = (who: Who) => {
      this.#who = who;
      this.#render();
      this.#list.scrollTo(0, 0);
    };
    const kinds = [["players", t("rankings.players")], ["groups", t("rankings.groups")]] as const;
    this.#choices = choices("rankings", t("menu.rankings"), kinds, this.#who, choose);
    const measure = h("p", { id: "rankings-measure" }, t("rankings.measure"));
    const parts = [this.#choices, measure, this.#note, this.#list, this.#ownRow];
    this.#dialog = openPanel("rankings", t("menu.rankings"), ...parts);
    this.#dialog.addEventListener("close", watchUser(() => {
      this.#own = null;
      this.#render();
    }));
    this.#render();
  }

  /** Fetches the rankings until the dialog closes. After a failure, the old ones stay. */
  async refresh(round: number): Promise<void> {
    const { session } = this.#page;
    if (!this.#dialog.open || session.settings?.rankingsOff) return this.#dialog.close();
    if (!document.hidden) {
      const { user } = session;
      const ownIsDue = user !== "" && (round % OWN_EVERY === 0 || this.#own?.loading !== false);
      const [top, own] = await Promise.all([fetchRankings().catch(() => null), ownIsDue ? fetchOwnRanks().catch(() => null) : null]);
      this.#failed = top === null;
      this.#top = top ?? this.#top;
      if (session.user === user) this.#own = own ?? this.#own;
      this.#render();
    }
    setTimeout(() => void this.refresh(round + 1), REFRESH_MS);
  }

  #render(): void {
    const { user } = this.#page.session;
    const rows = topRows(this.#top, this.#own, user, this.#who);
    const own = ownRow(rows, this.#own, user, this.#who);
    this.#choices.hidden = this.#who === "players" && !hasGroups(this.#top);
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
  #row({ name, rank, tiles, placed, group, own }: Row, bestTiles: number): HTMLElement {
    const cells = [
      h("span", { class: "rank", "data-rank": rank }, rank === 0 ? "–" : numberText(rank)),
      h("strong", {}, group ? name : userWords(name)),
      h("span", { class: "rankings-tiles" },
        t("rankings.tiles", { n: tiles }),
        placed ? h("small", {}, t("rankings.placed", { n: placed })) : ""),
    ];
    const attributes = { class: "rankings-row", "aria-current": own && "true" };
    const row = group ? h("a", { ...attributes, href: `?group=${encodeURIComponent(group)}` }, ...cells) : h("div", attributes, ...cells);
    row.style.setProperty("--share", `${(100 * tiles) / bestTiles}%`);
    return row;
  }
}
