// The desk's frame: a column beside the board, or a sheet below it on a phone.

import { element, h, setText, t } from "../../app.js";
import { hasEnded } from "../../protocol/settings.ts";
import { isArriving, setArriving } from "../account/arrival.ts";
import { isPainted } from "../setup/colours.ts";
import { SetupGuide } from "../setup/guide.ts";
import { AreaTab, confirmUserRollback } from "./area-tab.ts";
import { confirmBan } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { eventTab } from "./event-tab.ts";
import { logTab } from "./log-tab.ts";
import { overviewTab } from "./overview-tab.ts";
import { pastTools } from "./past.ts";
import { peopleTab } from "./people-tab.ts";
import { openName } from "./person.ts";
import { ReportsTab } from "./reports-tab.ts";
import type { Stragglers } from "./stragglers.ts";
import { strip } from "./strip.ts";
import { welcomeNote } from "./welcome.ts";
import { closeButton, hint, type Part } from "./widgets.ts";

const TABS = ["overview", "area", "reports", "people", "event", "log"] as const;

interface Tab {
  readonly button: HTMLElement;
  readonly part: Part;
}

export class Panel {
  readonly #desk: Desk;
  readonly #stragglers: Stragglers;
  readonly #element: HTMLElement;
  readonly #opener: HTMLElement;
  readonly #cardButtons: HTMLElement[];
  readonly #pastTools: HTMLElement | undefined;
  /** On a phone, the sheet grows by the height of the notices. */
  readonly #noticeSize = new ResizeObserver(() => {
    const height = this.#desk.notice.offsetHeight + this.#stragglers.element.offsetHeight;
    document.documentElement.style.setProperty("--desk-notice", `${height}px`);
  });
  readonly #badges = [h("span", { class: "desk-badge" }), h("span", { class: "desk-badge" })] as const;
  readonly #content = h("div", { class: "desk-scroll", role: "tabpanel", tabindex: 0, input: () => this.#dismissSuccess() });
  readonly #makeRoom = () => this.setOpen(false); // the open desk hides the controls of templates
  readonly #strip: Part;
  readonly #area: AreaTab;
  readonly #guide: SetupGuide | undefined;
  readonly #tabs: Tab[];
  #tab: Tab;
  #welcome: HTMLElement | undefined;

  constructor(desk: Desk, stragglers: Stragglers) {
    this.#desk = desk;
    this.#stragglers = stragglers;
    this.#strip = strip(desk);
    this.#area = new AreaTab(desk);
    this.#guide = desk.isHost ? new SetupGuide(desk, eventTab(desk), () => this.#endWelcome()) : undefined;
    const parts = {
      overview: overviewTab(desk, () => this.#select(TABS.indexOf("reports"))),
      area: this.#area,
      reports: new ReportsTab(desk),
      people: peopleTab(desk),
      event: this.#guide ?? eventTab(desk),
      log: logTab(desk),
    };
    this.#tabs = TABS.map((name, i) => ({
      part: parts[name],
      button: h("button", { type: "button", role: "tab", id: `desk-${name}`, click: () => this.#select(i) },
        t(`desk.tab.${name}`), name === "reports" ? this.#badges[0] : ""),
    }));
    this.#tab = this.#tabs[0]!;
    this.#element = h("aside", { id: "desk", "aria-labelledby": "desk-title", hidden: true, keydown: (e) => this.#key(e as KeyboardEvent) },
      h("h1", { id: "desk-title", class: "unseen" }, t("desk.title")),
      this.#strip.element,
      closeButton(t("desk.hide"), () => this.setOpen(false)),
      stragglers.element, // first, so that it does not move the other notice's Undo
      desk.notice,
      desk.saved,
      h("div", { class: "desk-tabs", role: "tablist" }, ...this.#tabs.map((tab) => tab.button)),
      this.#content,
      desk.stepHolder,
    );
    if (!isSecureContext) parts.people.element.append(hint(t("desk.insecure")));
    const toggle = () => {
      if (!this.isOpen && desk.server.summary.open_reports > 0) this.#select(TABS.indexOf("reports"));
      this.setOpen(!this.isOpen);
    };
    this.#opener = h("button", { type: "button", id: "desk-open", class: "pill", "aria-expanded": "false", click: toggle }, t("desk.title"), this.#badges[1]);
    this.#cardButtons = [
      this.#cardButton(t("desk.rollback"), (user) => confirmUserRollback(desk, user)),
      this.#cardButton(t("desk.ban"), (user) => confirmBan(desk, [user])),
      this.#cardButton(t("desk.rename"), (user, name) => openName(desk, user, name)),
      Object.assign(desk.button(t("desk.whoPainted"), () => this.#showPainters()), { id: "tile-painters" }),
    ];
    element("account", HTMLElement).before(this.#opener);
    element("tile-tools", HTMLElement).append(...this.#cardButtons);
    element("template-open", HTMLElement).addEventListener("click", this.#makeRoom);
    const { history } = desk.page;
    desk.showPainters = (area, period) => {
      this.#area.showArea(area, period);
      this.#select(TABS.indexOf("area"));
    };
    this.#pastTools = history && pastTools(desk, history, () => this.setOpen(true), desk.showPainters);
    element("history", HTMLElement).append(this.#pastTools ?? "");
    desk.page.setCompleteHistories(true);
    document.body.append(this.#element);
    this.#noticeSize.observe(desk.notice);
    this.#noticeSize.observe(stragglers.element);
    desk.onChange = () => this.update();
    void this.#begin();
  }

  /**
   * Shows the first tab. For somebody who has just opened their link, the desk opens with a welcome, at the guide if that is due.
   * After the event, a host's desk stays closed, because an open desk hides the ending.
   */
  async #begin(): Promise<void> {
    const arriving = isArriving();
    this.#show(0);
    await this.#guide?.openIfDue(() => this.#show(TABS.indexOf("event")), arriving);
    const { isHost, page } = this.#desk;
    const ended = arriving && isHost && hasEnded(page.session.settings!) && (await isPainted(this.#desk));
    if (!arriving || !isArriving() || !this.#element.isConnected) return;
    this.#welcome = welcomeNote(this.#desk);
    this.#content.prepend(this.#welcome);
    if (ended) return;
    this.setOpen(true);
    this.#welcome.focus();
  }

  /** Until this is called, a reload repeats the welcome. */
  #endWelcome(): void {
    setArriving(false);
    this.#welcome?.remove();
  }

  get isOpen(): boolean {
    return !this.#element.hidden;
  }

  setOpen(open: boolean): void {
    if (!open) this.#endWelcome();
    this.#display(open);
  }

  #display(open: boolean): void {
    this.#desk.closeStep();
    this.#element.hidden = !open;
    this.#opener.setAttribute("aria-expanded", String(open));
    this.#desk.page.palette.locked = open;
    if (open) this.#tab.part.onShow?.();
    this.#desk.changed();
    (open ? this.#tab.button : this.#opener).focus();
    if (open) void this.#desk.server.refresh();
  }

  remove(): void {
    if (this.isOpen) this.#display(false); // the welcome stays due, because a new panel may follow
    this.#desk.onChange = () => {};
    element("template-open", HTMLElement).removeEventListener("click", this.#makeRoom);
    this.#noticeSize.disconnect();
    document.documentElement.style.removeProperty("--desk-notice");
    this.#desk.page.setCompleteHistories(false);
    this.#desk.page.history.setComplete(false);
    for (const e of [this.#element, this.#opener, this.#pastTools, ...this.#cardButtons]) e?.remove();
  }

  update(): void {
    const { server, step, overlay } = this.#desk;
    for (const badge of this.#badges) setText(badge, String(server.summary.open_reports || ""));
    if (!this.isOpen) {
      delete document.documentElement.dataset["desk"];
      return overlay.show({});
    }
    document.documentElement.dataset["desk"] = step === null ? "tabs" : step.low ? "picking" : "step";
    overlay.show(step?.marks ?? (step === null && this.#tab.part === this.#area ? this.#area.marks : {}));
    this.#strip.update();
    this.#stragglers.update();
    if (step === null) this.#tab.part.update();
    // The focused control may just have been replaced. Keep the keyboard in the desk.
    if (document.activeElement === document.body) this.#content.focus({ preventScroll: true });
  }

  /** Shows the tab that the user has chosen. */
  #select(index: number): void {
    this.#endWelcome();
    this.#show(index);
  }

  #show(index: number): void {
    this.#guide?.close();
    this.#tab = this.#tabs.at(index % this.#tabs.length)!;
    for (const { button } of this.#tabs) {
      button.setAttribute("aria-selected", String(button === this.#tab.button));
      button.tabIndex = button === this.#tab.button ? 0 : -1;
    }
    this.#content.setAttribute("aria-labelledby", this.#tab.button.id);
    this.#content.replaceChildren(this.#tab.part.element);
    this.#content.scrollTop = 0;
    this.#tab.part.onShow?.();
    this.#dismissSuccess();
    this.#desk.changed();
  }

  /** An old "Saved" must not seem to apply to the next edit. */
  #dismissSuccess(): void {
    this.#desk.saved.replaceChildren();
    if (this.#desk.notice.dataset["tone"] === "good") this.#desk.notice.replaceChildren();
  }

  /** A button on a tile's card that acts on the tile's painter. name is the whole name, of which user may be only the beginning. */
  #cardButton(label: string, action: (user: string, name: string) => void): HTMLElement {
    return this.#desk.button(`${label}…`, () => {
      const { placing } = this.#desk.page;
      const { placer: user, placerName } = placing;
      if (user === "") return;
      placing.select(null);
      this.setOpen(true);
      action(user, placerName);
    });
  }

  /** Lists the painters of the selected tile. After a rollback, its card cannot tell whose colour it shows. */
  #showPainters(): void {
    const { placing } = this.#desk.page;
    const tile = placing.selected;
    if (tile === null) return;
    placing.select(null);
    this.setOpen(false); // a closed desk loads nothing, so the list is requested once
    this.#area.showTile(tile);
    this.#select(TABS.indexOf("area"));
    this.setOpen(true);
  }

  #key(e: KeyboardEvent): void {
    e.stopPropagation(); // the board's shortcuts do not apply here
    if (e.key === "Escape") return this.#desk.step === null ? this.setOpen(false) : this.#desk.closeStep();
    const at = this.#tabs.findIndex((tab) => tab.button === e.target);
    const to = { ArrowLeft: at - 1, ArrowRight: at + 1, Home: 0, End: -1 }[e.key];
    if (at < 0 || to === undefined) return;
    this.#select(to);
    this.#tab.button.focus();
  }
}
