// One group in the directory: its picture, its progress, and the button that follows it.

import { h, setText, t } from "../../app.js";
import type { ListedGroup } from "../../protocol/api.gen.ts";
import { source } from "../groups/api.ts";
import { decodePicture } from "../groups/picture.ts";
import { canvasOf } from "../templates/picture.ts";

/** What the player can do with a group. Each action gets the card's latest data. */
export type CardActions = Readonly<Record<"look" | "follow", (group: ListedGroup) => void>>;

export class ListedCard {
  readonly element: HTMLElement;
  readonly #picture = h("span", { class: "listed-picture" });
  readonly #name = h("strong");
  readonly #progress = h("span", { class: "listed-progress" });
  readonly #followers = h("span");
  readonly #follow: HTMLElement;
  readonly #yours = h("span", { class: "listed-yours", "data-t": "group.followed" });
  #group: ListedGroup;
  #drawn = ""; // the ID of the picture that is shown or loading

  constructor(group: ListedGroup, actions: CardActions) {
    this.#group = group;
    this.#name.id = `listed-${group.id}`;
    const button = (action: keyof CardActions, attributes: Record<string, string>, ...children: Node[]) =>
      h("button", { type: "button", class: `listed-${action}`, click: () => actions[action](this.#group), ...attributes }, ...children);
    this.#follow = button("follow", { "aria-describedby": this.#name.id, "data-t": "directory.follow" });
    this.element = h("li", { class: "listed" },
      button("look", {}, this.#picture, this.#name, this.#progress, this.#followers),
      this.#follow,
      this.#yours);
  }

  get group(): ListedGroup {
    return this.#group;
  }

  update(group: ListedGroup): void {
    const { name, followers, percent, template } = (this.#group = group);
    setText(this.#name, name);
    setText(this.#progress, template ? t("directory.painted", { percent }) : t("directory.noTemplate"));
    setText(this.#followers, t("directory.followers", { n: followers }));
    this.element.style.setProperty("--done", `${percent}%`);
    if (this.#drawn !== (template?.picture ?? "")) void this.#draw();
  }

  setFollowed(followed: boolean): void {
    this.element.classList.toggle("followed", followed);
    const hadFocus = document.activeElement === this.#follow;
    this.#follow.hidden = followed;
    this.#yours.hidden = !followed;
    if (followed && hadFocus) this.element.querySelector("button")!.focus();
  }

  /** Removes the old picture at once, because the staff may have deleted it. After a failure, the next update tries again. */
  async #draw(): Promise<void> {
    const { id, template } = this.#group;
    this.#drawn = template?.picture ?? "";
    this.#picture.replaceChildren();
    if (template === undefined) return;
    const bytes = await source.picture(id, template.picture).catch(() => null);
    if (this.#drawn !== template.picture) return;
    if (bytes === null) this.#drawn = "";
    else this.#picture.replaceChildren(canvasOf(decodePicture(bytes, template, []).original));
  }
}
