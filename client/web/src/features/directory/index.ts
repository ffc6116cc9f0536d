// The directory: the panel in which players manage their group, find a listed one, or start one (docs/groups.md).
// It needs the templates feature, which shows and follows groups, and has their texts.

import { addTexts, h, setText, t, translate } from "../../app.js";
import { AnswerOrder } from "../../engine/answer-order.ts";
import type { PageParts } from "../../page/features.ts";
import type { Directory, ListedGroup } from "../../protocol/api.gen.ts";
import { explain, send } from "../groups/api.ts";
import { openFoundDialog } from "../groups/found-dialog.ts";
import { reportGroup } from "../groups/report.ts";
import { openSheet } from "../sheet/sheet.ts";
import type { Templates } from "../templates/index.ts";
import { openPanel } from "../templates/side-panel.ts";
import { ListedCard } from "./card.ts";
import texts from "./texts.json";

addTexts(texts);

/** An open panel polls this often, so a picture that the staff has deleted soon disappears. A hidden tab does not poll. */
const REFRESH_MS = 5000;
/** A search starts when the player has not typed for this long. */
const TYPING_MS = 300;
/** At three bytes a character, the node accepts a search of this length. */
const SEARCH_CHARS_MAX = 64;

export async function openDirectory(page: PageParts): Promise<void> {
  const templates = await page.loadTemplates();
  if (templates) void new DirectoryPanel(page, templates as Templates).refresh();
}

class DirectoryPanel {
  readonly #page: PageParts;
  readonly #templates: Templates;
  readonly #dialog: HTMLDialogElement;
  readonly #search = h("input", { type: "search", id: "directory-search", maxlength: SEARCH_CHARS_MAX, autocomplete: "off" });
  readonly #note = h("p", { id: "directory-note", role: "status" }, t("trail.loading"));
  readonly #list = h("ul", { id: "directory-list" });
  readonly #position = h("span", { role: "status" });
  readonly #previous = this.#pageButton("previous", "‹", -1);
  readonly #next = this.#pageButton("next", "›", 1);
  readonly #pager = h("div", { id: "directory-pager", hidden: true }, this.#previous, this.#position, this.#next);
  readonly #report = h("button", { type: "button", id: "directory-report", class: "link", hidden: true }, t("directory.report"));
  readonly #requests = new AnswerOrder();
  #cards = new Map<string, ListedCard>(); // by the group's ID
  #number = 1; // of the page that the player wants
  #pages = 0;
  #timer = 0;

  constructor(page: PageParts, templates: Templates) {
    this.#page = page;
    this.#templates = templates;
    const found = h("button", { type: "button", id: "group-found-open", "data-t": "group.found", click: () => this.#found() });
    this.#search.addEventListener("input", () => this.#ask(1, TYPING_MS));
    this.#report.addEventListener("click", () => this.#askWhichToReport());
    const body = h("div", { id: "directory-body" }, templates.groupCards.cards, this.#note, this.#list, this.#pager, this.#report);
    this.#dialog = openPanel("directory", t("tabs.groups"), h("div", { id: "directory-tools" }, this.#search, found), body);
    this.#search.placeholder = this.#search.ariaLabel = t("directory.search");
    translate(this.#dialog);
    templates.groups.onChange = () => this.#showOwnGroups();
    templates.groupCards.opened();
    this.#showOwnGroups();
  }

  /** Fetches the wanted page until the panel closes. After a failure, the old cards stay. */
  async refresh(): Promise<void> {
    if (!this.#dialog.open) return;
    if (!document.hidden) {
      const isNewest = this.#requests.ask();
      const [search, number] = [this.#search.value.trim().toLowerCase(), this.#number];
      try {
        const directory = await send<Directory>("GET", `directory?${new URLSearchParams({ search, page: String(number) })}`);
        if (!isNewest()) return;
        if (number > 1 && number > directory.pages) return this.#ask(Math.max(directory.pages, 1), 0); // groups have left
        this.#show(directory, directory.pages > 0 ? "" : this.#emptyText(search));
      } catch (err) {
        if (!isNewest()) return;
        if (this.#templates.groups.off) this.#show({ groups: [], pages: 0 }, "");
        setText(this.#note, explain(err));
      }
    }
    this.#refreshIn(REFRESH_MS);
  }

  /** The directory lags behind a group that was just listed, whose card stands above this text. */
  #emptyText(search: string): string {
    if (search !== "") return t("directory.noMatch");
    return this.#templates.groups.tracker.all.some(({ record }) => record.listed) ? "" : t("directory.empty");
  }

  #refreshIn(ms: number): void {
    clearTimeout(this.#timer);
    this.#timer = window.setTimeout(() => void this.refresh(), ms);
  }

  /** Requests a page of the current search. Answers to earlier requests are ignored. */
  #ask(number: number, afterMs: number): void {
    this.#number = number;
    this.#requests.outdate();
    this.#list.parentElement!.scrollTo(0, 0);
    this.#refreshIn(afterMs);
  }

  #pageButton(name: string, sign: string, step: number): HTMLElement {
    const click = () => {
      const number = this.#number + step;
      if (number >= 1 && number <= this.#pages) this.#ask(number, 0);
    };
    return h("button", { type: "button", id: `directory-${name}`, "data-t-label": `directory.${name}`, click }, sign);
  }

  /** Shows a page. While it has the same groups, they keep their order, so that no card moves away under a finger. */
  #show({ groups, pages }: Directory, note: string): void {
    this.#cards = new Map(groups.map((group) => [group.id, this.#cards.get(group.id) ?? this.#newCard(group)]));
    for (const group of groups) this.#cards.get(group.id)!.update(group);
    const elements = [...this.#cards.values()].map((card) => card.element);
    if (elements.length !== this.#list.children.length || elements.some((e) => !e.isConnected)) {
      const focused = this.#list.querySelector<HTMLElement>(":focus");
      this.#list.replaceChildren(...elements);
      if (focused !== null) (focused.isConnected ? focused : this.#dialog).focus({ preventScroll: true });
    }
    this.#pages = pages;
    this.#pager.hidden = pages < 2;
    this.#previous.ariaDisabled = String(this.#number === 1);
    this.#next.ariaDisabled = String(this.#number === pages);
    setText(this.#position, t("directory.page", { page: this.#number, pages }));
    setText(this.#note, note);
    this.#report.hidden = groups.length === 0;
    this.#showOwnGroups();
    translate(this.#list);
  }

  #showOwnGroups(): void {
    if (!this.#dialog.open) return;
    this.#templates.groupCards.update((id) => this.#cards.has(id));
    for (const [id, card] of this.#cards) card.setFollowed(this.#templates.groups.follows(id));
  }

  #newCard(group: ListedGroup): ListedCard {
    const { groups } = this.#templates;
    return new ListedCard(group, {
      look: ({ id }) => {
        this.#makeRoom();
        groups.visit(id);
      },
      follow: ({ id }) => {
        this.#makeRoom();
        if (groups.follows("")) void groups.followAndPaint(id);
        else groups.visit(id); // its offer says which group the player would leave
      },
    });
  }

  /** Lets the player choose one of the groups on this page, and report it. */
  #askWhichToReport(): void {
    const report = async ({ id, name, template }: ListedGroup) => {
      dialog.close();
      this.#makeRoom();
      if (!(await this.#templates.groups.signIn())) return;
      // The directory has only the newest template. The page knows all those of a group that the player has looked at.
      const visited = this.#templates.groups.tracker.all.find(({ record }) => record.id === id);
      const templates = visited?.record.templates ?? (template ? [template] : []);
      reportGroup({ id, name, templates }, this.#page.ui, template?.id);
    };
    const choice = ({ group }: ListedCard) => h("button", { type: "button", click: () => void report(group) }, group.name);
    const dialog = openSheet("directory-which", t("directory.which"), h("div", { class: "grid" }, ...[...this.#cards.values()].map(choice)));
  }

  /** Closes the panel if it covers the board and the toasts. */
  #makeRoom(): void {
    if (this.#dialog.matches(":modal")) this.#dialog.close();
  }

  #found(): void {
    const founded = async (message: string) => {
      if (message !== "") return this.#page.ui.toast(message);
      if (!this.#dialog.open) await openDirectory(this.#page);
      this.#search.value = ""; // a search hides the new group's card
      this.#ask(1, 0);
      document.getElementById("group-add")?.focus();
    };
    openFoundDialog(this.#templates.groups, founded).then(() => this.#makeRoom(), (err) => setText(this.#note, explain(err)));
  }
}
