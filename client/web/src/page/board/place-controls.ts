// The bar's two buttons for the chosen tiles: Place, and the cross that lets go of them.

import type { Point } from "../../protocol/grid.ts";
import { element, setText } from "../base/dom.ts";
import type { ButtonState } from "./place-button.ts";

export class PlaceControls {
  readonly #place = element("place", HTMLButtonElement);
  readonly #unmark = element("unmark", HTMLButtonElement);

  constructor(place: () => void, unmark: () => void) {
    this.#place.addEventListener("click", place);
    this.#unmark.addEventListener("click", unmark);
  }

  /** Shows Place for a tile, or hides it for a null state. The board takes the focus from a button that hides. */
  show(tile: Point | null, state: ButtonState | null, canUnmark: boolean): void {
    const focused = document.activeElement;
    this.#place.hidden = state === null;
    this.#unmark.hidden = !canUnmark;
    if ([this.#place, this.#unmark].some((e) => e === focused && e.hidden)) element("board", HTMLElement).focus();
    if (tile === null || state === null) return;
    setText(this.#place, state.text);
    this.#place.disabled = !state.enabled;
    this.#place.dataset["at"] = `${tile.x},${tile.y}`;
  }
}
