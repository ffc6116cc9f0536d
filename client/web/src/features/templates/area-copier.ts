// Lets the player mark an area, and makes a picture of the tiles in it. It copies the board that is shown, which may be a past one.

import { h, setText, t } from "../../app.js";
import { ZOOM_AIM } from "../../engine/camera.ts";
import { usesTouch } from "../../page/board/input.ts";
import type { Key } from "../../page/board/keys.ts";
import type { PageParts } from "../../page/features.ts";
import { CHUNK_SIZE, chunkOf, clamp, rectHas } from "../../protocol/grid.ts";
import { overlap, shownArea, type Area } from "../../protocol/settings.ts";
import { cut } from "../share/spot.ts";
import { fitFrame } from "./frame.ts";
import { TILES_MAX } from "./list.ts";
import type { Pixels } from "./pixels.ts";
import { areaStrokes } from "./strokes.ts";
import { iconButton, openSurface, type Tool } from "./surface.ts";
import { showArea } from "./view.ts";
import { button } from "./widgets.ts";

/** The first area takes this share of the view's shorter side, and has at most this many tiles on a side. */
const FIRST_SHARE = 0.4;
const FIRST_SIDE_MAX = 64;

export class AreaCopier implements Tool {
  readonly #page: PageParts;
  readonly #take: (area: Area, pixels: Pixels) => Promise<unknown>;
  readonly #frame = h("div", { id: "template-area" }, h("i"), h("i"), h("i"), h("i"));
  readonly #status = h("span", { id: "template-area-status", role: "status" });
  readonly end: () => void;
  #area: Area;
  #taking = false; // a second press must not copy the area twice

  /** `take` gets the copy, and ends the tool unless the list has no room for it. */
  constructor(page: PageParts, take: (area: Area, pixels: Pixels) => Promise<unknown>, onEnd: () => void) {
    const { stage } = page;
    const { spot, width, height } = stage.camera;
    const side = clamp(Math.round((FIRST_SHARE * Math.min(width, height)) / spot.zoom), 1, FIRST_SIDE_MAX);
    this.#page = page;
    this.#take = take;
    this.#area = { x: spot.x - (side >> 1), y: spot.y - (side >> 1), width: side, height: side };
    const hint = h("strong", {}, t(usesTouch() ? "template.markTouch" : "template.markMouse"));
    const close = openSurface(page, {
      label: t("template.markKeys"),
      marks: [this.#frame],
      bar: h("div", { id: "template-marker", class: "template-bar template-tool" },
        h("div", { class: "template-summary" }, hint, this.#status),
        button("template-marked", t("template.moved"), () => void this.#confirm(), "primary"),
        iconButton("template-cancel", "×", "place.cancel", () => this.end())),
      begin: (at) => areaStrokes(stage, stage.renderer.settings!, () => this.#area, (area) => this.#set(area!))(at),
      key: (key, e) => this.#key(key, e),
      cancel: () => this.end(),
    });
    this.end = () => {
      close();
      onEnd();
    };
  }

  update(): void {
    this.#set(this.#area);
  }

  /** Keeps the part of an area that is on the board. */
  #set(wanted: Area): void {
    const { stage } = this.#page;
    const shown = shownArea(stage.renderer.settings!);
    const { x, y, width, height } = (this.#area = overlap(wanted, shown) ?? overlap(this.#area, shown) ?? shown);
    fitFrame(this.#frame, stage, this.#area);
    setText(this.#status, `${width} × ${height} · (${x}, ${y})`);
  }

  /** The arrows move the area, and with Shift its bottom right corner. From afar they take larger steps. */
  #key(key: Key | null, e: KeyboardEvent): boolean {
    if (key?.kind === "enter") void this.#confirm();
    if (key?.kind !== "move") return key?.kind === "enter";
    const { stage } = this.#page;
    const step = Math.ceil(ZOOM_AIM / stage.camera.view.zoom);
    const [dx, dy] = [step * Math.sign(key.dx), step * Math.sign(key.dy)];
    const shown = shownArea(stage.renderer.settings!);
    const area = { ...this.#area };
    if (e.shiftKey) {
      area.width = Math.max(1, area.width + dx);
      area.height = Math.max(1, area.height + dy);
    } else {
      area.x = clamp(area.x + dx, shown.x, shown.x + shown.width - area.width);
      area.y = clamp(area.y + dy, shown.y, shown.y + shown.height - area.height);
    }
    this.#set(area);
    stage.show(e.shiftKey ? { x: area.x + area.width - 1, y: area.y + area.height - 1 } : area);
    return true;
  }

  async #confirm(): Promise<void> {
    if (this.#taking) return;
    this.#taking = true;
    await this.#copy(this.#area).finally(() => (this.#taking = false));
  }

  async #copy(area: Area): Promise<void> {
    const { session, stage, ui } = this.#page;
    if (area.width * area.height > TILES_MAX) return ui.toast(t("template.areaTooLarge", { most: TILES_MAX }));
    await session.sync();
    if (!this.#isLoaded(area)) {
      showArea(stage, area); // a large board loads what is in view
      return ui.toast(t("template.notLoaded"));
    }
    const { originals } = stage.renderer.scene.colours;
    const words = Uint32Array.from(cut(stage.renderer.board, area), (colour) => originals[colour] ?? 0);
    await this.#take(area, { width: area.width, height: area.height, data: new Uint8ClampedArray(words.buffer) });
  }

  /** Reports whether the page has each tile of an area. A missing one would be copied as blank. */
  #isLoaded({ x, y, width, height }: Area): boolean {
    const { session, stage: { renderer: { board } } } = this.#page;
    for (let top = y - (y % CHUNK_SIZE); top < y + height; top += CHUNK_SIZE) {
      for (let left = x - (x % CHUNK_SIZE); left < x + width; left += CHUNK_SIZE) {
        const chunk = chunkOf(left, top);
        if (!(board === session.board ? session.knows(chunk) : (board.shrink ?? 1) === 1 && rectHas(board.scope, chunk))) return false;
      }
    }
    return true;
  }
}
