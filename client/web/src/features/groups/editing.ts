// What editors do to a group's templates. Each change names the version that the editor saw, so the second of two editors hears of the first.

import { h, Refused, t } from "../../app.js";
import type { Group, Template, TemplateEdit } from "../../protocol/api.gen.ts";
import { clamp, type Point } from "../../protocol/grid.ts";
import { openSheet } from "../sheet/sheet.ts";
import type { Draft } from "../templates/draft.ts";
import type { Imported, Preset } from "../templates/import-dialog.ts";
import { cutName, NAME_CHARS_MAX } from "../templates/links.ts";
import type { Entry, TemplateList } from "../templates/list.ts";
import type { Pixels } from "../templates/pixels.ts";
import { NO_COLOUR } from "../templates/template.ts";
import { button, confirmButton, filePicker } from "../templates/widgets.ts";
import { codeOf, explain, send } from "./api.ts";
import type { SharedEntry } from "./entries.ts";
import { nameForm } from "./forms.ts";
import type { Groups } from "./groups.ts";
import { encodePicture, GROUP_TILES_MAX } from "./picture.ts";

const REFUSALS = { edit_conflict: "group.conflict", template: "group.badTemplate", too_large: "group.badTemplate", refused: "group.full" };

/** What editing needs of the templates feature. */
export interface EditingHost {
  /** Lets the player move an entry. `done` learns whether they have kept the position. */
  move(entry: Entry, done: (kept: boolean) => void): void;
  /** Opens the import dialog. Resolves to null if the player closes it, or the file is no picture. */
  importFile(file: File, preset: Partial<Preset>): Promise<Imported | null>;
  /** Adds a picture to the player's own list, in the middle of the view. */
  addPicture(picture: Imported): Promise<Entry | undefined>;
  toast(text: string): void;
}

/** What an editor changes of a template. */
interface Change extends Partial<Point> {
  readonly title?: string;
  readonly pixels?: Pixels;
  readonly draft?: Draft;
}

export class Editing {
  readonly #groups: Groups;
  readonly #list: TemplateList;
  readonly #host: EditingHost;
  readonly #publishing = new Set<Entry>(); // a second press must not add a template twice

  constructor(groups: Groups, list: TemplateList, host: EditingHost) {
    this.#groups = groups;
    this.#list = list;
    this.#host = host;
  }

  /** Returns what the player may do to an entry as an editor. */
  buttons(entry: Entry): HTMLElement[] {
    const { edited } = this.#groups;
    if (entry.shared === undefined) return edited === undefined ? [] : [button("group-publish", t("group.publish"), () => void this.publish(edited, entry))];
    if (!entry.shared.editable) return [];
    const shared = entry as SharedEntry;
    return [
      button("template-move", t("group.move"), () => this.#move(shared)),
      button("group-rename-template", t("group.rename"), () => this.#rename(shared)),
      filePicker("group-replace", t("group.replace"), (file) => void this.#replace(shared, file)),
      confirmButton("group-delete", t("group.delete"), t("group.confirm"), () => this.#delete(shared)),
    ];
  }

  /** Imports a picture, lets the editor position it, and adds it to a group. Until the node has it, it is one of the editor's own templates. */
  async add(group: Group, file: File): Promise<void> {
    const picture = await this.#host.importFile(file, { tilesMax: GROUP_TILES_MAX });
    const entry = picture && (await this.#host.addPicture(picture));
    if (entry) this.#host.move(entry, (kept) => kept && void this.publish(group, entry));
  }

  /** Saves the corrections of a group's template. */
  correct(entry: SharedEntry, draft: Draft): void {
    void this.#save(entry, { draft });
  }

  /** Moves one of the player's own templates into a group. Returns whether the first attempt has succeeded. */
  async publish(group: Group, entry: Entry): Promise<boolean> {
    if (this.#publishing.has(entry)) return false;
    this.#publishing.add(entry);
    const id = Math.random().toString(36).slice(2, 12);
    await this.#attempt(group, id, 0, async (version) => {
      await this.#put(group, id, { version, title: entry.name, x: entry.x, y: entry.y }, entry.pixels!);
      this.#list.selected = this.#list.entries.find((e) => e.shared?.record.id === id) ?? null;
      this.#list.remove(entry);
    });
    this.#publishing.delete(entry);
    return !this.#list.own.includes(entry);
  }

  #move(entry: SharedEntry): void {
    const release = this.#groups.hold(entry);
    this.#host.move(entry, async () => {
      const { x, y, shared: { record } } = entry;
      if (x !== record.x || y !== record.y) await this.#save(entry, { x, y });
      release();
    });
  }

  #rename(entry: SharedEntry): void {
    const dialog = openSheet("group-rename", t("group.rename"), nameForm("group-title", t("group.templateName"), entry.name, t("group.save"), async (name) => {
      dialog.close();
      await this.#save(entry, { title: cutName(name) });
    }));
    dialog.querySelector("input")!.maxLength = NAME_CHARS_MAX;
  }

  async #replace(entry: SharedEntry, file: File): Promise<void> {
    const replacesCutOut = entry.template.tiles.includes(NO_COLOUR);
    const preset = { name: entry.name, width: entry.shared.record.width, tilesMax: GROUP_TILES_MAX, replacesCutOut };
    const picture = await this.#host.importFile(file, preset);
    if (picture !== null) await this.#save(entry, { pixels: picture.pixels, ...(picture.name !== entry.name && { title: picture.name }) });
  }

  #delete({ shared: { group, record } }: SharedEntry): void {
    void this.#attempt(group, record.id, record.version, async (version) => {
      await this.#groups.tracker.accept(await send<Group>("DELETE", `groups/${group.id}/templates/${record.id}?version=${version}`));
    }, true);
  }

  /** Saves a change. After a conflict it applies to the other editor's version, so what only they have changed stays. */
  #save(entry: SharedEntry, change: Change): Promise<void> {
    const { group, record: seen } = entry.shared;
    return this.#attempt(group, seen.id, seen.version, (version) => {
      const base = (version !== seen.version && this.#newest(group, seen.id)) || seen;
      const corrected = change.draft?.onto(this.#list.entries.find((e) => e.shared?.key === entry.shared.key)?.pixels);
      const pixels = corrected ?? change.pixels ?? (version === 0 ? entry.pixels! : undefined); // a deleted template needs its picture again
      const { title, x, y } = { ...base, ...change };
      return this.#put(group, seen.id, { version, title, x, y }, pixels);
    });
  }

  /** Sends an edit. A new picture that sticks out of the board is moved onto it. */
  async #put(group: Group, id: string, edit: TemplateEdit, pixels?: Pixels): Promise<void> {
    if (pixels !== undefined && pixels.width * pixels.height > GROUP_TILES_MAX) throw new Refused("", "too_large"); // it may be megabytes
    const { width, height, palette } = this.#list.settings;
    const onBoard = (at: number, room: number) => clamp(at, 0, Math.max(0, room));
    const picture = pixels && { x: onBoard(edit.x, width - pixels.width), y: onBoard(edit.y, height - pixels.height), picture: encodePicture(pixels, palette) };
    await this.#groups.tracker.accept(await send<Group>("PUT", `groups/${group.id}/templates/${id}`, { ...edit, ...picture }));
  }

  #newest(group: Group, id: string): Template | undefined {
    return this.#groups.tracker.all.find(({ record }) => record.id === group.id)?.record.templates.find((template) => template.id === id);
  }

  /** Sends a change of a template's version. If that fails, a dialog says why and offers to send it again. */
  async #attempt(group: Group, id: string, version: number, change: (version: number) => Promise<void>, deletes = false): Promise<void> {
    try {
      await change(version);
      this.#host.toast(t("group.saved"));
    } catch (err) {
      const conflict = codeOf(err) === "edit_conflict";
      if (conflict) await this.#groups.tracker.fetch(group.id, version + 1);
      const next = conflict ? (this.#newest(group, id)?.version ?? 0) : version;
      if (deletes && next === 0) return; // somebody else has deleted it
      const again = () => {
        dialog.close();
        void this.#attempt(group, id, next, change, deletes);
      };
      const dialog = openSheet("group-unsaved", t("group.unsaved"),
        h("p", { role: "alert" }, conflict && next === 0 ? t("group.conflictDeleted") : explain(err, REFUSALS)),
        h("div", { class: "actions" },
          button("group-give-up", conflict ? t("group.keepTheirs") : t("group.cancel"), () => dialog.close()),
          button("group-again", conflict ? t("group.applyMine") : t("group.retry"), again, "primary")));
    }
  }
}
