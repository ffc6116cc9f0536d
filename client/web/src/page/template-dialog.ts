// The template on the screen: its dialog, how it lies over the tiles, the bar that says how far it is painted.

import { formatHash, restOfHash } from "./address.ts";
import { word } from "./colours.ts";
import { element, setText } from "./dom.ts";
import { chunkOf } from "../protocol/grid.ts";
import { t } from "./i18n.ts";
import type { RemoteSession } from "./remote.ts";
import type { Settings } from "../protocol/settings.ts";
import type { Stage } from "./stage.ts";
import { formatTemplate, matchPixels, mayLoad, NO_COLOUR, parseTemplate, Template, type Painted, type Progress } from "./template.ts";
import type { UI } from "./ui.ts";

const KEY = "placed.template";
/** Tiles compared at a time, and the pauses between and after. */
const COUNT_TILES = 40_000;
const COUNT_PAUSE_MS = 40;
const COUNT_EVERY_MS = 2000;
const LINK_CHARS_MAX = 6000;
const STORED_CHARS_MAX = 400_000;

/** How far a template is painted. What has never been in view may be right or wrong: then it says what it speaks of. "" when nothing was. */
export function progressWords({ right, wrong, unseen }: Progress): string {
  if (unseen > 0 && right + wrong === 0) return "";
  if (unseen === 0 && wrong === 0) return t("template.done");
  const percent = Math.floor((100 * right) / Math.max(1, right + wrong));
  return unseen === 0 ? t("template.progress", { percent: String(percent), n: wrong }) : t("template.partly", { percent: String(percent) });
}

/** What is remembered of a template until the next visit. */
interface Stored {
  src: string;
  x: number;
  y: number;
  opacity: number;
  dots: boolean;
  shown: boolean;
}

export interface TracingEvents {
  /** Goes to a tile and, with a colour, takes that into the hand. */
  goTo(x: number, y: number, colour: number | null): void;
  copy(link: string): void;
}

export class Tracing {
  readonly #session: RemoteSession;
  readonly #stage: Stage;
  readonly #ui: UI;
  readonly #events: TracingEvents;
  readonly #dialog = element("template", HTMLDialogElement);
  readonly #file = element("template-file", HTMLInputElement);
  readonly #error = element("template-error", HTMLElement);
  readonly #options = element("template-options", HTMLFieldSetElement);
  readonly #x = element("template-x", HTMLInputElement);
  readonly #y = element("template-y", HTMLInputElement);
  readonly #opacity = element("template-opacity", HTMLInputElement);
  readonly #dots = element("template-dots", HTMLInputElement);
  readonly #shown = element("template-shown", HTMLInputElement);
  readonly #bar = element("template-bar", HTMLElement);
  readonly #progress = element("template-progress", HTMLElement);
  readonly #picture = document.createElement("canvas");
  #template: Template | null = null;
  #stored: Stored = { src: "", x: 0, y: 0, opacity: 70, dots: true, shown: true };
  #settings: Settings | null = null;
  #pixels: ImageData | null = null; // of the picture as it was read
  #wrong: { x: number; y: number; colour: number | null } | null = null; // the wrong tile that was shown last
  #timer = 0;

  constructor(session: RemoteSession, stage: Stage, ui: UI, events: TracingEvents) {
    this.#session = session;
    this.#stage = stage;
    this.#ui = ui;
    this.#events = events;
    element("template-close", HTMLButtonElement).addEventListener("click", () => this.#dialog.close());
    this.#dialog.addEventListener("click", (e) => {
      if (e.target === this.#dialog) this.#dialog.close();
    });
    this.#file.addEventListener("change", () => void this.#chooseFile());
    for (const input of [this.#x, this.#y, this.#opacity, this.#dots, this.#shown]) input.addEventListener("input", () => this.#changed());
    element("template-here", HTMLButtonElement).addEventListener("click", () => this.#moveHere());
    element("template-show", HTMLButtonElement).addEventListener("click", () => this.#goTo());
    element("template-share", HTMLButtonElement).addEventListener("click", () => this.#share());
    element("template-remove", HTMLButtonElement).addEventListener("click", () => this.#remove());
    element("template-next", HTMLButtonElement).addEventListener("click", () => this.next());
  }

  open(): void {
    this.#error.textContent = "";
    this.#fill();
    if (!this.#dialog.open) this.#dialog.showModal();
  }

  /** Takes settings; the first ones load the template of the link, or the one of the last visit. */
  setSettings(s: Settings): void {
    const first = this.#settings === null;
    const palette = JSON.stringify(this.#settings?.palette) !== JSON.stringify(s.palette);
    this.#settings = s;
    if (first) void this.#begin();
    else if (palette && this.#pixels !== null) this.#take(this.#pixels);
  }

  async #begin(): Promise<void> {
    if (await this.followLink()) return;
    try {
      const kept = JSON.parse(localStorage.getItem(KEY) ?? "null") as Partial<Stored> | null;
      if (kept !== null && typeof kept.src === "string") await this.#show({ ...this.#stored, ...kept });
    } catch {
      // nothing was kept
    }
  }

  /** Shows the template of the address; false when that has none. */
  async followLink(): Promise<boolean> {
    const link = parseTemplate(restOfHash(location.hash));
    if (link === null) return false;
    await this.#show({ ...this.#stored, ...link, shown: true });
    return true;
  }

  /** Shows another template in place of this one, which stays when there is something wrong with the other. */
  async #show(next: Stored): Promise<void> {
    if (!mayLoad(next.src, document.baseURI)) return this.#ui.toast(t("template.foreign"));
    const before = this.#stored;
    this.#stored = next;
    try {
      await this.#load(next.src);
    } catch (err) {
      if (this.#stored === next) this.#stored = before;
      this.#ui.toast((err as Error).message);
    }
  }

  async #chooseFile(): Promise<void> {
    const file = this.#file.files?.[0];
    if (file === undefined) return;
    const { x, y } = this.#stage.camera.view;
    const src = URL.createObjectURL(file);
    this.#error.textContent = "";
    try {
      await this.#load(src);
      const small = this.#dataURL();
      const { width, height } = this.#template!;
      this.#stored = { ...this.#stored, src: small, x: Math.max(0, Math.floor(x - width / 2)), y: Math.max(0, Math.floor(y - height / 2)), shown: true };
      this.#fill();
      this.#apply();
    } catch (err) {
      this.#error.textContent = (err as Error).message;
    } finally {
      URL.revokeObjectURL(src);
    }
  }

  /** Reads a picture's pixels; throws what to tell the person. */
  async #load(src: string): Promise<void> {
    const s = this.#settings;
    if (s === null) return;
    const image = new Image();
    image.src = src;
    try {
      await image.decode();
    } catch {
      throw new Error(t("template.broken"));
    }
    if (image.naturalWidth > s.width || image.naturalHeight > s.height) throw new Error(t("template.tooBig"));
    const canvas = document.createElement("canvas");
    canvas.width = image.naturalWidth;
    canvas.height = image.naturalHeight + 1; // one row more, to see whether the browser tells pixels as they are
    const ctx = canvas.getContext("2d", { willReadFrequently: true });
    if (ctx === null) throw new Error(t("template.broken"));
    ctx.drawImage(image, 0, 0);
    ctx.fillStyle = "#123456";
    ctx.fillRect(0, image.naturalHeight, canvas.width, 1);
    const probe = ctx.getImageData(0, image.naturalHeight, 1, 1).data;
    if (probe[0] !== 0x12 || probe[1] !== 0x34 || probe[2] !== 0x56) throw new Error(t("template.hidden"));
    this.#take(ctx.getImageData(0, 0, image.naturalWidth, image.naturalHeight));
  }

  #take(pixels: ImageData): void {
    const s = this.#settings!;
    this.#pixels = pixels;
    const exact = matchPixels(pixels.data, s.palette, true);
    this.#template = new Template(pixels.width, pixels.height, matchPixels(pixels.data, s.palette), this.#stored.x, this.#stored.y, exact);
    const image = new ImageData(pixels.width, pixels.height);
    const words = new Uint32Array(image.data.buffer);
    exact.forEach((colour, i) => {
      if (colour !== NO_COLOUR) words[i] = word(s.palette[colour]!.rgb);
    });
    this.#picture.width = pixels.width;
    this.#picture.height = pixels.height;
    this.#picture.getContext("2d")!.putImageData(image, 0, 0);
    this.#stage.renderer.scene.template = image;
    this.#fill();
    this.#apply();
  }

  #fill(): void {
    const s = this.#stored;
    this.#options.disabled = this.#template === null;
    this.#x.value = String(s.x);
    this.#y.value = String(s.y);
    this.#opacity.value = String(s.opacity);
    this.#dots.checked = s.dots;
    this.#shown.checked = s.shown;
  }

  #changed(): void {
    const whole = (input: HTMLInputElement, old: number) => (/^\d{1,4}$/.test(input.value) ? Number(input.value) : old);
    const s = this.#stored;
    this.#stored = {
      ...s, x: whole(this.#x, s.x), y: whole(this.#y, s.y), opacity: Number(this.#opacity.value), dots: this.#dots.checked, shown: this.#shown.checked,
    };
    this.#apply();
  }

  #apply(): void {
    const template = this.#template;
    this.#bar.hidden = template === null || !this.#stored.shown;
    if (template !== null) {
      template.moveTo(this.#stored.x, this.#stored.y);
      try {
        if (this.#stored.src.length <= STORED_CHARS_MAX) localStorage.setItem(KEY, JSON.stringify(this.#stored));
      } catch {
        // it lasts until the page is closed
      }
      this.#count();
    }
    const { x, y, opacity, dots, shown } = this.#stored;
    this.#stage.renderer.scene.laid = template !== null && shown ? { x, y, opacity: opacity / 100, dots } : null;
    this.#stage.draw();
  }

  /** Counts what is right, a slice at a time, and again and again while the template is shown. */
  #count(): void {
    clearTimeout(this.#timer);
    const template = this.#template;
    if (template === null || !this.#stored.shown) return;
    const progress = document.hidden ? null : template.count(this.#painted(), COUNT_TILES);
    if (progress !== null) setText(this.#progress, progressWords(progress));
    this.#timer = window.setTimeout(() => this.#count(), progress === null ? COUNT_PAUSE_MS : COUNT_EVERY_MS);
  }

  /** The board as far as it is known. */
  #painted(): Painted {
    const session = this.#session;
    const { board } = session;
    const { width, height } = this.#settings!;
    let [last, known] = [-1, false]; // neighbours lie in the same chunk
    return {
      width,
      height,
      colourAt(x, y) {
        const chunk = chunkOf(x, y);
        if (chunk !== last) [last, known] = [chunk, session.knows(chunk)];
        return known ? board.colourAt(x, y) : null;
      },
    };
  }

  #moveHere(): void {
    if (this.#template === null) return;
    const { x, y } = this.#stage.camera.view;
    this.#stored.x = Math.max(0, Math.floor(x - this.#template.width / 2));
    this.#stored.y = Math.max(0, Math.floor(y - this.#template.height / 2));
    this.#fill();
    this.#apply();
  }

  #goTo(): void {
    const template = this.#template;
    if (template === null) return;
    this.#dialog.close();
    this.#events.goTo(template.x + Math.floor(template.width / 2), template.y + Math.floor(template.height / 2), null);
  }

  /** Goes to the next tile that is not as the template wants it, with its colour in hand. */
  next(): void {
    if (this.#template === null) return;
    this.#wrong = this.#template.nextWrong(this.#painted(), this.#wrong);
    if (this.#wrong === null) this.#ui.toast(t("template.done"));
    else this.#events.goTo(this.#wrong.x, this.#wrong.y, this.#wrong.colour);
  }

  /** The picture in the colours of the palette as a small PNG. */
  #dataURL(): string {
    return this.#picture.toDataURL("image/png");
  }

  #share(): void {
    const { x, y, src } = this.#stored;
    const own = src.startsWith("data:") || src.startsWith("blob:") ? this.#dataURL() : src;
    const rest = formatTemplate({ src: own, x, y });
    if (rest.length > LINK_CHARS_MAX) return this.#ui.toast(t("template.tooLong", { x: String(x), y: String(y) }));
    this.#dialog.close();
    this.#events.copy(new URL(formatHash(this.#stage.camera.spot, rest), location.href).href);
  }

  #remove(): void {
    this.#template = null;
    this.#pixels = null;
    this.#file.value = "";
    this.#picture.width = this.#picture.height = 0;
    this.#stage.renderer.scene.template = null;
    try {
      localStorage.removeItem(KEY);
    } catch {
      // nothing was kept
    }
    if (restOfHash(location.hash) !== "") history.replaceState(history.state, "", formatHash(this.#stage.camera.spot));
    this.#dialog.close();
    this.#fill();
    this.#apply();
  }
}
