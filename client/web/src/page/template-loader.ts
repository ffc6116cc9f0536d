// Loads the templates feature for players who have a template or a group, follow a link with one, or ask for it.

import type { Settings } from "../protocol/settings.ts";
import type { Groups, GroupVersion } from "../protocol/wire.ts";
import { t } from "./base/i18n.ts";
import { isStream } from "./board/address.ts";
import { loadFeature, openWhenLoaded, type PageParts, type TemplateProgress, type TemplateTools } from "./features.ts";

export class TemplateLoader {
  readonly #page: PageParts;
  #settings: Settings | null = null;
  #loading: Promise<TemplateTools | null> | null = null;
  #templates: TemplateTools | null = null;
  #following: Promise<unknown> = Promise.resolve(); // settles when the templates of the last link are in the list

  constructor(page: PageParts) {
    this.#page = page;
  }

  setSettings(s: Settings): void {
    const first = this.#settings === null;
    this.#settings = s;
    if (this.#templates !== null) this.#templates.list.settings = s;
    this.#templates?.groups.update();
    if (!first || isStream(location.href)) return;
    window.addEventListener("hashchange", (e) => this.#follow(e.newURL, /[?#&]template=/));
    document.addEventListener("click", (e) => this.#followGroupLink(e));
    this.#follow(location.href, /[?#&](template|group)=/);
    if (hasStoredTemplates()) void this.load();
  }

  /** Handles the node's message about the followed and the pinned group. */
  announce(m: Groups): void {
    if (isStream(location.href) || (m.followed + m.pinned === "" && this.#loading === null)) return;
    void this.load().then((templates) => templates?.groups.announce(m));
  }

  /** Handles the live feed's list of edited groups. */
  announceEdits(groups: readonly GroupVersion[]): void {
    this.#templates?.groups.announceEdits(groups);
  }

  open(): void {
    void openWhenLoaded(this.load(), (templates) => templates?.open());
  }

  next(): void {
    this.#templates?.next();
  }

  /** Call this when the view has changed. */
  update(): void {
    this.#templates?.update();
  }

  /** Returns how far the current template is painted, or null if that is unknown. */
  async progress(): Promise<TemplateProgress | null> {
    await this.#following;
    return (await this.#loading)?.progress() ?? null;
  }

  /** Shows a linked group without a reload, which would drop the marked and the queued tiles. */
  #followGroupLink(e: MouseEvent): void {
    const link = (e.target as Element).closest<HTMLAnchorElement>('a[href^="?group="]');
    if (link === null || e.ctrlKey || e.metaKey || e.shiftKey) return;
    e.preventDefault();
    link.closest<HTMLDialogElement>("dialog:modal")?.close();
    this.#follow(link.href, /group=/);
  }

  #follow(href: string, pattern: RegExp): void {
    if (pattern.test(href)) this.#following = this.load().then((templates) => templates?.followAddress(href));
  }

  /** Returns the templates. If they cannot be loaded, it tells the player and returns null. */
  async load(): Promise<TemplateTools | null> {
    if (this.#settings === null) {
      this.#page.ui.toast(t("refusal.early"));
      return null;
    }
    return (this.#loading ??= loadFeature("templates").then(
      async ({ Templates }) => {
        this.#templates = new Templates(this.#page, this.#settings!);
        await this.#templates.list.restore();
        return this.#templates;
      },
      () => {
        this.#page.ui.toast(t("error.unreachable"));
        return (this.#loading = null);
      },
    ));
  }
}

function hasStoredTemplates(): boolean {
  try {
    return Object.keys(localStorage).some((key) => key.startsWith("placed.template"));
  } catch {
    return false;
  }
}
