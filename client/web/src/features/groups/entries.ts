// Turns the templates of groups into entries of the player's list. It uses no DOM.

import type { PaletteEntry } from "../../protocol/settings.ts";
import type { Visible } from "../templates/list.ts";
import { Template } from "../templates/template.ts";
import { decodePicture } from "./picture.ts";
import type { Shared } from "./shared.ts";
import type { KnownGroup } from "./tracker.ts";

export type SharedEntry = Visible & { readonly shared: Shared };

/** Keeps an entry for as long as its template stays the same. */
export class SharedEntries {
  /** The entry that the player is moving. It stays as it is, even if another editor changes or deletes its template. */
  held: SharedEntry | null = null;
  #entries: SharedEntry[] = [];
  #palette = "";

  /** Returns the entries of these groups, the one that wins an overlap first. */
  update(groups: readonly KnownGroup[], user: string, palette: readonly PaletteEntry[]): SharedEntry[] {
    const samePalette = this.#palette === JSON.stringify(palette);
    this.#palette = JSON.stringify(palette);
    const before = new Map(samePalette ? this.#entries.map((e) => [e.shared.key, e]) : []);
    const { held } = this;
    this.#entries = groups.flatMap(({ record: group, pictures }) => [...group.templates].reverse().map((record) => {
      const key = `${group.id}/${record.id}`;
      if (held?.shared.key === key) return held;
      const old = before.get(key);
      const editable = user !== "" && group.editors.includes(user);
      const { title: name, x, y, width, height, version, picture } = record;
      if (old?.shared.record.version === version && old.shared.editable === editable) {
        old.shared.group = group;
        return Object.assign(old, { x, y }); // this undoes a move that was not saved
      }
      const { original, paintable, outdated } = decodePicture(pictures.get(picture)!, record, palette);
      const samePicture = old?.shared.record.picture === picture && old.width === width && old.template.height === height;
      const template = samePicture ? old.template : new Template(paintable, palette);
      return { name, x, y, width, src: "", from: "", shown: true, pixels: original, template, shared: { key, group, record, editable, outdated } };
    }));
    if (held !== null && !this.#entries.includes(held)) this.#entries.unshift(held);
    return this.#entries;
  }
}
