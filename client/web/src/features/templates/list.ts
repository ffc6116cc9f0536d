// The player's own templates in order, followed by those of groups. The own ones are kept in localStorage and follow changes in other tabs.

import { t } from "../../app.js";
import { loadObject, saveObject } from "../../page/base/prefs.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import { chunkOf, clamp, type Point } from "../../protocol/grid.ts";
import type { Settings } from "../../protocol/settings.ts";
import type { Shared } from "../groups/shared.ts";
import { mayLoad, readSpec, sameTemplate, type Spec } from "./links.ts";
import { canvasOf, loadImage, readImage } from "./picture.ts";
import { gridAt, type Pixels } from "./pixels.ts";
import { NO_COLOUR, Template, type TemplateBoard } from "./template.ts";

const KEY = "placed.templates";
/** A browser may still have a single template stored under this key. It moves into the list. */
const SINGLE_KEY = "placed.template";
/** The template and the colour that the player works on. They are stored apart from the list, so that other tabs keep their own. */
const CHOICE_KEY = "placed.templateChoice";
/** Further templates are refused. */
const TEMPLATES_MAX = 50;
/** Tiles of all templates together. A template that does not fit is refused. */
export const TILES_MAX = 4_000_000;
/** The list remembers this many hidden templates of groups. Older ones show again. */
const HIDDEN_MAX = 100;

export interface Entry extends Spec {
  /** Both are null while the picture is missing. */
  pixels: Pixels | null;
  template: Template | null;
  /** Set if the template is a group's. */
  readonly shared?: Shared;
}

/** The index of the selected entry, and the one colour to work on; -1 for none. */
interface Choice {
  readonly entry: number;
  readonly shared: string; // the key, if the entry is a group's
  readonly colour: number;
}

export type Visible = Entry & { template: Template };

export class TemplateList {
  /** The player's own templates. Call `save` after changing entries or options. */
  own: Entry[] = [];
  readonly options = { opacity: 70, dots: true, pick: true };
  /** The entry that the player chose last. */
  selected: Entry | null = null;
  /** The one colour that the player works on, or null for all. */
  only: number | null = null;
  /** Whether the browser stored the last change. */
  stored = true;
  onChange: () => void = () => {};
  readonly #session: RemoteSession;
  #settings: Settings;
  #shared: readonly Entry[] = [];
  #hidden: readonly unknown[] = []; // the keys of groups' templates that the player has switched off
  #queue: Promise<unknown> = Promise.resolve();
  #choice: Choice | null = null; // as last stored; null until the list is restored

  constructor(session: RemoteSession, settings: Settings) {
    this.#session = session;
    this.#settings = settings;
    window.addEventListener("storage", (e) => e.key === KEY && void this.restore());
    window.addEventListener("pageshow", () => this.stored && void this.restore()); // a cached page gets no storage events
  }

  get settings(): Settings {
    return this.#settings;
  }

  set settings(s: Settings) {
    const samePalette = JSON.stringify(s.palette) === JSON.stringify(this.#settings.palette);
    this.#settings = s;
    if (samePalette) return;
    for (const e of this.own) e.template = e.pixels && new Template(e.pixels, s.palette);
    this.changed();
  }

  /** All templates. Where they overlap, the earlier one wins. */
  get entries(): readonly Entry[] {
    return [...this.own, ...this.#shared];
  }

  /** Replaces the templates of groups. A new version of the selected one stays selected. */
  setShared(entries: readonly Entry[]): void {
    const key = this.selected === null ? this.#choice?.shared : this.selected.shared?.key;
    this.#shared = entries;
    this.selected = entries.find((e) => e.shared!.key === key) ?? this.selected;
    this.#applyHidden();
    this.changed();
  }

  #applyHidden(): void {
    for (const e of this.#shared) e.shown = !this.#hidden.includes(e.shared!.key);
  }

  get visible(): Visible[] {
    return this.entries.filter((e): e is Visible => e.shown && e.template !== null);
  }

  /** The template that is being painted. */
  get current(): Visible | null {
    const { visible } = this;
    return visible.find((e) => e === this.selected) ?? visible[0] ?? null;
  }

  /** Returns the visible template that decides a tile, if any. */
  entryAt({ x, y }: Point): Visible | undefined {
    return this.visible.find((e) => e.template.colourAt(x, y) !== NO_COLOUR);
  }

  /** Returns the colour that the visible templates want on a tile, or NO_COLOUR. */
  colourAt(tile: Point): number {
    return this.entryAt(tile)?.template.colourAt(tile.x, tile.y) ?? NO_COLOUR;
  }

  /** Returns the templates that overlap one, and take precedence over it. */
  above(entry: Visible): Visible[] {
    return this.visible.slice(0, this.visible.indexOf(entry)).filter((e) => e.template.overlaps(entry.template));
  }

  /** Returns the live board as one template sees it right now. */
  boardFor(entry: Visible): TemplateBoard {
    const session = this.#session;
    const above = this.above(entry);
    let [lastChunk, known] = [-1, false];
    return {
      width: this.#settings.width,
      height: this.#settings.height,
      covered: (x, y) => above.length > 0 && above.some((e) => e.template.colourAt(x, y) !== NO_COLOUR),
      colourAt(x, y) {
        const chunk = chunkOf(x, y);
        if (chunk !== lastChunk) [lastChunk, known] = [chunk, session.knows(chunk)];
        return known ? session.board.colourAt(x, y) : null;
      },
    };
  }

  /** Loads the stored list. An entry whose picture fails to load stays in it, and asks for the picture. */
  restore(): Promise<void> {
    return this.#serially(async () => {
      const single = readStorage(SINGLE_KEY);
      const { templates, hidden, opacity, dots, pick } = { ...single, ...readStorage(KEY) };
      const entries: Entry[] = [];
      for (const spec of [templates, single].flat().flatMap(readSpec).slice(0, TEMPLATES_MAX)) {
        const loaded = this.own.find((e) => e.src === spec.src && e.width === spec.width && !entries.includes(e));
        entries.push(loaded ? Object.assign(loaded, spec) : await this.#load(spec, entries).catch(() => withoutPicture(spec)));
      }
      this.own = entries;
      this.#hidden = Array.isArray(hidden) ? hidden : [];
      this.#applyHidden();
      this.options.opacity = clamp(Number(opacity) || this.options.opacity, 10, 100);
      this.options.dots = dots !== false;
      this.options.pick = pick !== false;
      if (this.#choice === null) this.#restoreChoice();
      this.changed();
    });
  }

  /**
   * Adds templates at the top, and selects the first. One that is in the list already is only switched on.
   * Returns their entries, and a message if some were refused.
   */
  add(specs: readonly Spec[]): Promise<{ entries: Entry[]; error: string }> {
    return this.#serially(async () => {
      const entries: Entry[] = [];
      let error = "";
      for (const spec of specs.slice(0, TEMPLATES_MAX + 1)) {
        const all = [...new Set([...entries, ...this.own])];
        try {
          const entry = all.find((e) => sameTemplate(e, spec)) ?? (await this.#load(spec, all));
          entry.shown = true;
          if (!entries.includes(entry)) entries.push(entry);
        } catch (err) {
          error = (err as Error).message;
        }
      }
      this.own.unshift(...entries.filter((e) => !this.own.includes(e)));
      this.selected = entries[0] ?? this.selected;
      this.save();
      return { entries, error };
    });
  }

  /** Gives an entry its missing picture. Throws a message for the player if there is no room for it. */
  async supply(entry: Entry, src: string, name: string): Promise<void> {
    const spec = { ...entry, name, src, from: entry.src, width: 0, shown: true };
    Object.assign(entry, await this.#load(spec, this.own.filter((e) => e !== entry)));
    this.save();
  }

  /** Replaces an entry's picture by one of the same size. If another tab has removed the entry, it comes back. */
  correct(entry: Entry, pixels: Pixels): void {
    Object.assign(entry, { src: canvasOf(pixels).toDataURL(), width: 0, pixels, template: new Template(pixels, this.#settings.palette) });
    if (!this.own.includes(entry)) this.own.unshift(entry);
    this.save();
  }

  remove(entry: Entry): void {
    this.own = this.own.filter((e) => e !== entry);
    this.save();
  }

  /** Moves an entry up (-1) or down (1). */
  reorder(entry: Entry, by: number): void {
    const from = this.own.indexOf(entry);
    this.own.splice(Math.max(0, from + by), 0, ...this.own.splice(from, 1));
    this.save();
  }

  save(): void {
    const absent = this.#hidden.filter((key) => !this.#shared.some((e) => e.shared!.key === key));
    this.#hidden = [...absent, ...this.#shared.filter((e) => !e.shown).map((e) => e.shared!.key)].slice(-HIDDEN_MAX);
    try {
      localStorage.setItem(KEY, JSON.stringify({ ...this.options, templates: this.own.flatMap(readSpec), hidden: this.#hidden }));
      localStorage.removeItem(SINGLE_KEY);
      this.stored = true;
    } catch {
      this.stored = false;
    }
    this.changed();
  }

  /** Stores the selected entry and the one colour, if they have changed. */
  saveChoice(): void {
    if (this.#choice === null) return;
    const shared = this.selected === null ? this.#choice.shared : (this.selected.shared?.key ?? ""); // the group may not have arrived yet
    const choice = { entry: this.own.findIndex((e) => e === this.selected), shared, colour: this.only ?? -1 };
    if (JSON.stringify(choice) !== JSON.stringify(this.#choice)) saveObject(CHOICE_KEY, (this.#choice = choice));
  }

  #restoreChoice(): void {
    const { entry, colour } = (this.#choice = loadObject<Choice>(CHOICE_KEY, { entry: -1, shared: "", colour: -1 }));
    this.selected = this.own[entry] ?? null;
    this.only = colour in this.#settings.palette ? colour : null;
  }

  /** Shows a change without storing it. */
  changed(): void {
    for (const e of this.entries) e.template?.moveTo(e);
    this.onChange();
  }

  /** Loading pictures takes time. Links and other tabs must not change the list meanwhile. */
  #serially<T>(task: () => Promise<T>): Promise<T> {
    return (this.#queue = this.#queue.then(task, task));
  }

  async #load(spec: Spec, others: readonly Entry[]): Promise<Entry> {
    if (others.length >= TEMPLATES_MAX) throw new Error(t("template.full", { most: TEMPLATES_MAX }));
    if (!mayLoad(spec.src, document.baseURI)) return withoutPicture(spec);
    const image = await loadImage(spec.src);
    const width = spec.width || image.width;
    const tiles = others.reduce((sum, e) => sum + (e.template?.tiles.length ?? 0), width * gridAt(image, width).height);
    if (tiles > TILES_MAX) throw new Error(t("template.noRoom", { most: TILES_MAX }));
    const pixels = (await readImage(image, this.#settings.palette)).tiles(width);
    return { ...spec, pixels, template: new Template(pixels, this.#settings.palette) };
  }
}

function withoutPicture(spec: Spec): Entry {
  return { ...spec, pixels: null, template: null };
}

function readStorage(key: string): Record<string, unknown> {
  try {
    return { ...JSON.parse(localStorage.getItem(key) ?? "{}") };
  } catch {
    return {}; // blocked or damaged
  }
}
