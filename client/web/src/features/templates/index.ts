// Templates: pictures that players paint from (docs/templates.md). This file connects the list, the guide, the panels and the groups.

import { addTexts, t } from "../../app.js";
import { copyLink } from "../../page/base/copy.ts";
import { linkTo, viewOfLink } from "../../page/board/address.ts";
import type { PageParts, TemplateProgress } from "../../page/features.ts";
import type { Area, Settings } from "../../protocol/settings.ts";
import { FinishWatcher } from "../celebration/finish.ts";
import { GroupCards } from "../groups/cards.ts";
import { Editing } from "../groups/editing.ts";
import type { SharedEntry } from "../groups/entries.ts";
import { Groups } from "../groups/groups.ts";
import { offerShortLink } from "../groups/short-link.ts";
import { AreaCopier } from "./area-copier.ts";
import { Bar } from "./bar.ts";
import { Corrector } from "./corrector.ts";
import type { Draft } from "./draft.ts";
import { TemplateGuide } from "./guide.ts";
import { importImage, type Imported } from "./import-dialog.ts";
import { CHAT_CHARS_MAX, formatFragment, parseLink, readSpec, withoutTemplates } from "./links.ts";
import { TemplateList, TILES_MAX, type Entry } from "./list.ts";
import { ListDialog } from "./list-dialog.ts";
import { Mover } from "./mover.ts";
import { canvasOf, loadImage, render } from "./picture.ts";
import type { Pixels } from "./pixels.ts";
import type { Tool } from "./surface.ts";
import { percentOf, type Template } from "./template.ts";
import texts from "./texts.json";
import { showArea } from "./view.ts";
import { nameOf } from "./widgets.ts";

addTexts(texts);

/** Progress is counted in slices of this many tiles, so that a large template does not stall the page. */
const SLICE_TILES = 20_000;
const SLICE_PAUSE_MS = 30;
const COUNT_PAUSE_MS = 500;
/** A link zooms so that its first template is about this large, which fits a phone. */
const LINKED_PX = 300;
const LINKED_ZOOM_MAX = 24;

/** The feature "ending" sets this attribute while the board holds the final picture. */
const hasEnding = () => "ended" in document.documentElement.dataset;

export class Templates {
  readonly list: TemplateList;
  readonly groups: Groups;
  /** The directory shows them. */
  readonly groupCards: GroupCards;
  readonly #page: PageParts;
  readonly #guide: TemplateGuide;
  readonly #editing: Editing;
  readonly #bar: Bar;
  readonly #dialog: ListDialog;
  readonly #finish = new FinishWatcher();
  #tool: Tool | null = null;
  #drawn = { templates: [] as Template[], only: null as number | null }; // what the painter has
  #timer = 0;
  #counted = 0; // templates that are done in this round of counting
  #stored = true;
  #chosenAfterEnding = false;
  #chosen: Entry | null = null; // the player has asked for it, and it has had no wrong tile since

  constructor(page: PageParts, settings: Settings) {
    this.#page = page;
    this.list = new TemplateList(page.session, settings);
    this.groups = new Groups(page, this.list, { paint: (entry) => this.#paint(entry), report: (message) => this.#report(message) });
    const editing = new Editing(this.groups, this.list, {
      move: (entry, done) => this.#move(entry, done),
      importFile: (file, preset) => this.#importFile(file, preset),
      addPicture: (picture) => this.#addPicture(picture),
      toast: (text) => page.ui.toast(text),
    });
    this.#editing = editing;
    this.#guide = page.placing.guide = new TemplateGuide(page, this.list, this.groups);
    this.#bar = new Bar(page, this.list, this.#guide, this.groups, () => this.open());
    this.groupCards = new GroupCards(this.groups, editing, page.ui);
    this.#dialog = new ListDialog(this.list, this.groups, {
      addFile: (file, missing) => void this.#addFile(file, missing),
      addLink: (link) => void this.#addLink(link, true),
      paint: (entry) => this.#paint(entry),
      move: (entry) => this.#move(entry),
      copyArea: () => this.#copyArea(),
      correct: (entry) => this.#correct(entry, (draft) => {
        if (entry.shared) editing.correct(entry as SharedEntry, draft);
        else this.list.correct(entry, draft.pixels);
      }),
      share: (entries) => void this.#share(entries),
      editorButtons: (entry) => editing.buttons(entry),
    });
    this.#guide.onChange = () => this.update();
    this.list.onChange = () => {
      if (this.#stored && !this.list.stored) this.#report(t("template.notStored"));
      this.#stored = this.list.stored;
      this.#counted = 0;
      this.#count();
    };
  }

  open(): void {
    this.#tool?.end();
    this.#dialog.open(this.list.entries.length === 1 ? this.list.entries[0]! : null);
  }

  /** Leads to the next wrong tile. */
  next(): void {
    if (this.list.current === null || !this.#painting) return;
    this.#guide.next();
    this.#bar.focus();
  }

  /** Adds the templates of the page's address. They then leave the address, so that a reload does not undo the player's changes. */
  async followAddress(href: string): Promise<void> {
    const added = await this.#addLink(href, viewOfLink(href) === null);
    if (added && this.list.stored) history.replaceState(history.state, "", withoutTemplates(location.href));
  }

  /** Returns the progress of the current template, or null if there is none or the page has not seen all of it. */
  progress(): TemplateProgress | null {
    const entry = this.list.current;
    if (entry === null) return null;
    // Count twice: the first pass only finishes a count that may have begun before the board arrived.
    for (let i = 0; i < 2; i++) entry.template.count(this.list.boardFor(entry), Infinity);
    const { progress, x, y, width, height } = entry.template;
    if (progress === null || progress.unseen > 0) return null;
    return { name: nameOf(entry), percent: percentOf(progress), left: progress.wrong, x: x + (width >> 1), y: y + (height >> 1) };
  }

  /** Brings the panels, the board and the stored choice up to date. */
  update(): void {
    this.#chosenAfterEnding &&= hasEnding();
    this.list.saveChoice();
    this.#bar.update(this.#painting);
    this.#tool?.update();
    this.#dialog.update(this.#tool !== null);
    this.#draw();
  }

  /** False while a tool is open, or the board's past or its final picture is shown. */
  get #painting(): boolean {
    return this.#tool === null && !this.#showsFinalPicture && this.#page.stage.renderer.board === this.#page.session.board;
  }

  /** After the ending, templates appear only if the player asks for them. */
  get #showsFinalPicture(): boolean {
    return hasEnding() && !this.#dialog.isOpen && !this.#chosenAfterEnding;
  }

  #draw(): void {
    const { stage } = this.#page;
    const { scene } = stage.renderer;
    const { visible, current, only, options, settings } = this.list;
    const { target } = this.#guide;
    // Marking and correcting need to see the board itself.
    const draws = this.#tool === null ? !this.#showsFinalPicture : this.#tool instanceof Mover;
    const shown = draws ? visible.filter((e) => only === null || e === current) : [];
    const templates = shown.map((e) => e.template).reverse();
    const drawn = this.#drawn;
    if (only !== drawn.only || templates.length !== drawn.templates.length || templates.some((template, i) => template !== drawn.templates[i])) {
      this.#drawn = { templates, only };
      scene.templates = templates.map((template) => render(template, settings.palette, only));
      stage.draw();
    }
    const overlay = {
      corners: templates.map(({ x, y }) => ({ x, y })),
      opacity: options.opacity / 100,
      dots: options.dots && this.#tool === null,
      target: this.#painting ? target : null,
    };
    if (JSON.stringify(overlay) === JSON.stringify(scene.overlay)) return;
    scene.overlay = overlay;
    stage.draw();
  }

  /** Counts one slice and schedules the next: of the current and the followed templates, or of all if others matter. */
  #count(): void {
    clearTimeout(this.#timer);
    const { visible, current } = this.list;
    const all = this.#dialog.isOpen || this.#mayMoveOn;
    const isDue = (e: Entry) => this.groups.follows(e.shared?.group.id) || (!document.hidden && (e === current || all));
    const due = this.#tool === null ? visible.filter(isDue) : [];
    const entry = due[this.#counted];
    if (entry?.template.count(this.list.boardFor(entry), SLICE_TILES)) {
      this.#counted++;
      this.groups.counted(entry);
    }
    if (entry !== undefined && this.#finish.hasJustFinished(entry.template)) {
      this.#page.loadFeature("celebration").then((f) => f.celebrate(this.#page, nameOf(entry), entry.template), () => {});
    }
    const finished = this.#counted >= due.length;
    if (finished) this.#endRound();
    if (this.#tool === null && (finished || this.#guide.target !== null)) this.#guide.refresh();
    this.update();
    if (current !== null) this.#timer = window.setTimeout(() => this.#count(), finished ? COUNT_PAUSE_MS : SLICE_PAUSE_MS);
  }

  /** Whether the current template is finished. One that the player has chosen in that state does not count. */
  get #mayMoveOn(): boolean {
    const { current } = this.list;
    const progress = current?.template.progress;
    return this.#tool === null && current !== this.#chosen && progress?.wrong === 0 && progress.unseen === 0;
  }

  /** Ends a round of counting, and moves on from a finished template to one with tiles to go. The view stays. */
  #endRound(): void {
    this.#counted = 0;
    if (this.#chosen?.template?.progress?.wrong) this.#chosen = null;
    const unfinished = this.list.visible.find((e) => e.template.progress?.wrong);
    if (this.#mayMoveOn && unfinished !== undefined) this.list.selected = unfinished;
  }

  /** Returns whether all of the link's templates are in the list now. */
  async #addLink(link: string, fly: boolean): Promise<boolean> {
    const specs = parseLink(link);
    if (this.groups.openLink(link) && specs.length === 0) return false;
    if (specs.length === 0) {
      this.#report(t("template.badLink"));
      return false;
    }
    this.#tool?.end();
    const { entries, error } = await this.list.add(specs);
    const missing = entries.find((e) => e.template === null);
    if (missing !== undefined) {
      this.#dialog.open(missing);
    } else if (entries[0] !== undefined) {
      if (fly) this.#paint(entries[0]);
      this.#page.ui.toast(t("template.added", { n: entries.length }));
    }
    if (error !== "") this.#report(error);
    return error === "";
  }

  async #addFile(file: File, missing: Entry | null): Promise<void> {
    const picture = await this.#importFile(file, { missing, name: missing?.name ?? "" });
    if (picture === null) return;
    if (missing !== null) {
      await this.list.supply(missing, picture.src, picture.name).then(() => this.#paint(missing), (err: Error) => this.#report(err.message));
    } else {
      const entry = await this.#addPicture(picture);
      if (entry === undefined) return;
      this.#move(entry);
    }
    if (!this.list.stored) this.#report(t("template.notStored"));
  }

  /** Opens the import dialog. Resolves to null if the player closes it, or the file is no picture. */
  async #importFile(
    file: File,
    { missing = null as Entry | null, name = "", width = 0, tilesMax = TILES_MAX, replacesCutOut = false },
  ): Promise<Imported | null> {
    const url = URL.createObjectURL(file);
    this.#dialog.showError("");
    try {
      const image = await loadImage(url);
      if (missing !== null) width = missing.width || image.width;
      const { settings } = this.list;
      const leftMs = (settings.closesMs || Infinity) - (this.#page.session.cooldown.serverMs ?? Date.now());
      name ||= file.name.replace(/\.\w+$/, "");
      return await importImage(image, settings, { name, width, tilesMax, leftMs, replacesCutOut });
    } catch (err) {
      this.#report((err as Error).message);
      return null;
    } finally {
      URL.revokeObjectURL(url);
    }
  }

  /** Adds a picture in the middle of the view. If the list refuses it, it says why. */
  async #addPicture(picture: Imported): Promise<Entry | undefined> {
    const { x, y } = this.#page.stage.camera.spot;
    const { settings } = this.list;
    const corner = (middle: number, side: "width" | "height") => Math.max(0, Math.min(settings[side] - picture[side], middle - (picture[side] >> 1)));
    const { entries, error } = await this.list.add(readSpec({ name: picture.name, src: picture.src, x: corner(x, "width"), y: corner(y, "height") }));
    if (error !== "") this.#report(error);
    return entries[0];
  }

  /** Makes an entry the current template and flies to it. It must have its picture. */
  #paint(entry: Entry): void {
    this.#tool?.end();
    this.#dialog.makeRoom(entry);
    this.groupCards.makeRoom();
    document.getElementById("celebration")?.remove(); // the player has moved on
    const { placing, palette } = this.#page;
    placing.select(null);
    if (this.list.options.pick && !placing.marking) palette.drop(); // or the bar would show another colour than Place
    this.#chosenAfterEnding = hasEnding();
    this.list.only = null;
    entry.shown = true;
    this.list.selected = entry;
    this.#chosen = entry;
    this.list.save();
    showArea(this.#page.stage, entry.template!);
    this.#bar.focus();
  }

  #move(entry: Entry, done?: (kept: boolean) => void): void {
    const { stage, palette } = this.#page;
    this.#paint(entry);
    palette.drop(); // a click beside the template must not place a tile
    this.#tool = new Mover(stage, this.list, this.list.current!, (kept) => {
      this.#toolEnded();
      done?.(kept);
    });
    this.update();
    showArea(stage, entry.template!); // the palette has made room
  }

  #correct(entry: Entry, done: (draft: Draft) => void): void {
    this.#paint(entry);
    this.#tool = new Corrector(this.#page, this.list.settings.palette, this.list.current!, (draft) => {
      this.#toolEnded();
      if (draft !== null) done(draft);
    });
    this.update();
    showArea(this.#page.stage, entry.template!);
  }

  #copyArea(): void {
    this.#dialog.makeRoom();
    this.#tool = new AreaCopier(this.#page, (area, pixels) => this.#addCopy(area, pixels), () => this.#toolEnded());
    this.update();
  }

  /** Adds a copy of the board's tiles, and returns to the live board if they come from its history. */
  async #addCopy({ x, y }: Area, pixels: Pixels): Promise<void> {
    const { entries: [entry], error } = await this.list.add(readSpec({ src: canvasOf(pixels).toDataURL(), x, y }));
    if (entry === undefined) return this.#page.ui.toast(error);
    if ("past" in document.documentElement.dataset) document.getElementById("history-live")!.click();
    this.#paint(entry);
    this.#page.ui.toast(t("template.added", { n: 1 }));
  }

  #toolEnded(): void {
    this.#tool = null;
    this.#guide.target = null;
    this.#count();
    this.#bar.focus();
  }

  async #share(entries: readonly Entry[]): Promise<void> {
    const { fragment, omitted } = formatFragment(entries, (e) => e.template?.width ?? e.width);
    const { x, y, width, height } = entries[0]!.template ?? { ...entries[0]!, width: 1, height: 1 };
    const view = { x: Math.max(0, x + width / 2), y: Math.max(0, y + height / 2), zoom: Math.min(LINKED_ZOOM_MAX, LINKED_PX / Math.max(width, height)) };
    const link = linkTo(view, location.href) + fragment;
    const { length } = link;
    const problems: string[] = [];
    if (omitted > 0) problems.push(t("template.tooLong", { n: omitted }));
    if (length > CHAT_CHARS_MAX) problems.push(t("template.tooLongForChat", { length, most: CHAT_CHARS_MAX }));
    if (omitted === 0) this.#dialog.makeRoom();
    if (problems.length > 0) offerShortLink(this.groups, this.#editing, entries, problems.join(" "));
    const copied = await copyLink(link); // if that fails, its dialog opens above the offer
    if (copied && problems.length === 0) this.#page.ui.toast(t("template.copied"));
  }

  #report(message: string): void {
    this.groupCards.makeRoom();
    if (this.#dialog.isOpen) this.#dialog.showError(message);
    else this.#page.ui.toast(message);
  }
}
