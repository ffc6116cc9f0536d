// What a template adds to the page's bar: a line with its progress and the choice of one colour, and the button that paints.

import { element, h, numberText, setText, t, translate } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import type { Groups } from "../groups/groups.ts";
import { openSheet } from "../sheet/sheet.ts";
import type { TemplateGuide } from "./guide.ts";
import type { TemplateList } from "./list.ts";
import { percentOf } from "./template.ts";
import { nameOf, progressWords } from "./widgets.ts";

export class Bar {
  readonly #page: PageParts;
  readonly #list: TemplateList;
  readonly #guide: TemplateGuide;
  readonly #groups: Groups;
  readonly #name = h("strong");
  readonly #group = h("span", { id: "template-group", class: "group-mark" });
  readonly #progress = h("span", { id: "template-progress" });
  readonly #only = h("span", { class: "chip template-swatch" });
  readonly #swatch = h("span", { class: "chip template-swatch", role: "img" });
  readonly #action = h("span");
  readonly #summary: HTMLButtonElement;
  readonly #next: HTMLButtonElement;
  readonly #skip: HTMLButtonElement;
  readonly #root: HTMLElement;

  constructor(page: PageParts, list: TemplateList, guide: TemplateGuide, groups: Groups, openList: () => void) {
    this.#page = page;
    this.#list = list;
    this.#guide = guide;
    this.#groups = groups;
    const skip = (e: Event) => {
      guide.skip();
      if ((e as MouseEvent).detail > 0) this.focus();
    };
    const choose = () => this.#chooseColour();
    this.#next = h("button", { type: "button", id: "template-next", class: "primary", "aria-keyshortcuts": "Space", click: () => void guide.press() },
      this.#action, this.#swatch, h("kbd", { "data-t": "template.space", "aria-hidden": "true" }));
    this.#skip = h("button", { type: "button", id: "template-skip", class: "template-icon template-arrow", "data-t-label": "template.skip", click: skip });
    this.#summary = h("button",
      { type: "button", id: "template-list", class: "template-summary", "aria-haspopup": "dialog", click: openList },
      this.#name, this.#progress, this.#group);
    this.#root = h("div", { id: "template-bar", class: "template-bar", hidden: true },
      this.#summary,
      h("button", { type: "button", id: "template-only", class: "template-icon", "data-t-label": "template.colours", click: choose }, this.#only),
      this.#next,
      this.#skip);
    translate(this.#root);
    this.#next.hidden = true;
    const pageBar = element("palette-fold", HTMLElement).parentElement!;
    pageBar.prepend(this.#root);
    pageBar.append(this.#next);
    document.addEventListener("keydown", (e) => this.#keyDown(e));
  }

  /** Focuses the main button, so that Space and Enter paint. If it is hidden, Skip or the board gets the focus. */
  focus(): void {
    const visible = [this.#next, this.#skip].find((button) => button.offsetParent !== null);
    (visible ?? this.#page.stage.canvas).focus({ preventScroll: true });
  }

  update(shown: boolean): void {
    const { palette, session } = this.#page;
    const { target, ready, batchSize } = this.#guide;
    const { current: entry, only } = this.#list;
    this.#root.hidden = entry === null || !shown;
    const progress = entry?.template.progress ?? null;
    const guiding = !this.#root.hidden && (target !== null || progress === null || progress.wrong > 0);
    const wasGuiding = !this.#next.hidden;
    const hadFocus = document.activeElement === (wasGuiding ? this.#next : this.#skip);
    this.#next.hidden = !guiding;
    if (hadFocus && wasGuiding !== guiding) this.focus();
    this.#root.classList.toggle("guiding", guiding);
    palette.setGuided(guiding && this.#list.options.pick);
    if (entry === null) return;
    setText(this.#name, nameOf(entry));
    const counted = progress !== null && progress.unseen === 0 && progress.right + progress.wrong > 0;
    this.#summary.dataset["percent"] = counted ? `${percentOf(progress)} %` : "";
    const group = entry.shared?.group;
    setText(this.#group, group === undefined ? "" : [this.#groups.peopleWords(group.id), group.name].filter(Boolean).join(" · "));
    if (only === null) setText(this.#progress, progressWords(progress));
    else setText(this.#progress, t("template.colourLeft", { colour: palette.name(only), n: progress?.wrongByColour.get(only) ?? 0 }));
    const place = batchSize > 1 ? t("template.placeSeveral", { n: batchSize }) : t("template.place");
    setText(this.#action, ready ? place : t("template.next"));
    // The button keeps the focus, and a press explains why nothing can be placed.
    const connected = session.state.kind === "live" || session.state.kind === "catchingUp";
    const blocked = !connected || session.settings?.frozen || session.bannedUntilMs > (session.cooldown.serverMs ?? Date.now());
    this.#next.ariaDisabled = ready && blocked ? "true" : null;
    this.#root.style.setProperty("--done", `${progress?.right ? percentOf(progress) : 0}%`);
    this.#root.dataset["at"] = target === null ? "" : `${target.x},${target.y}`;
    this.#only.style.setProperty("--rgb", only === null ? "" : palette.css(only));
    this.#swatch.hidden = !ready || batchSize > 1;
    if (target === null) return;
    this.#swatch.style.setProperty("--rgb", palette.css(target.colour));
    this.#swatch.setAttribute("aria-label", palette.name(target.colour));
  }

  #keyDown(e: KeyboardEvent): void {
    if (e.target === this.#next && e.key === "Enter" && e.repeat) e.preventDefault(); // one tile per press
    if (e.key !== " " || e.repeat || e.ctrlKey || e.metaKey || e.altKey || this.#root.offsetParent === null) return;
    if ((e.target as Element).closest("dialog, button, summary, select, textarea, input:not([name=colour])") !== null) return;
    e.preventDefault();
    void this.#guide.press();
  }

  #chooseColour(): void {
    const { palette } = this.#page;
    const guide = this.#guide;
    const progress = this.#list.current?.template.progress;
    const option = (colour: number | null, left: number) => {
      const swatch = h("span", { class: "chip template-swatch" });
      if (colour !== null) swatch.style.setProperty("--rgb", palette.css(colour));
      const click = () => {
        dialog.close();
        this.#list.only = colour;
        guide.refresh();
        guide.present();
        this.focus();
      };
      const name = colour === null ? t("template.allColours") : palette.name(colour);
      return h("button", { type: "button", "aria-pressed": String(colour === this.#list.only), click }, swatch, h("span", {}, name), h("b", {}, numberText(left)));
    };
    const colours = [...(progress?.wrongByColour ?? [])].sort((a, b) => b[1] - a[1]).map(([colour, left]) => option(colour, left));
    const dialog = openSheet("template-colours", t("template.colours"),
      h("p", {}, t("template.coloursLeft")),
      h("div", { class: "grid" }, option(null, progress?.wrong ?? 0), ...colours));
  }
}
