// One person's card: a picture of their own tiles on the faded board, their name, and a tick box.

import { h, t, userWords } from "../../app.js";
import { keepDrawn } from "../../engine/canvas.ts";
import type { HistoryItem, PersonPicture, Rect } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { union } from "./scope.ts";

/** A picture shows at least this many tiles across, so that a few tiles have surroundings. */
const FRAME_TILES_MIN = 16;
/** Pictures share one frame if it is at most this many tiles across. In a larger one, a drawing would be a speck. */
const SHARED_FRAME_TILES_MAX = 64;
/** The longer side of a canvas. It has about two pixels for each pixel of the screen. */
const CANVAS_PIXELS = 200;
/** A tile stays visible however large the frame is. */
const TILE_PIXELS_MIN = 4;
const OUTLINE_PIXELS = 2;
/** The faded board is drawn from at most this many samples across. */
const BOARD_SAMPLES_MAX = 64;
const BOARD_OPACITY = 0.2;
/** This shade shows white, grey and black tiles. */
const GROUND = "#a9b6c8";

type Tiles = Pick<PersonPicture, "rect" | "tiles">;

export interface PersonCard {
  readonly id: string;
  readonly box: HTMLInputElement;
  readonly element: HTMLElement;
}

/** Returns a card for each person. notesOf returns the lines below a name. */
export function personCards(
  desk: Desk, people: readonly PersonPicture[], notesOf: (person: PersonPicture) => string[] = () => [],
): PersonCard[] {
  const shared = sharedFrame(people);
  return people.map((person) => {
    const box = h("input", { type: "checkbox" });
    const element = h("label", { class: "desk-person" },
      box,
      personPicture(desk, person, shared),
      h("strong", {}, userWords(person.user)),
      person.differs ? h("mark", {}, t(`desk.person.differs.${person.differs}`)) : "",
      ...notesOf(person).map((note) => h("span", {}, note)),
    );
    return { id: person.id, box, element };
  });
}

/** In one frame, the eye finds at once who has painted elsewhere. */
function sharedFrame(people: readonly PersonPicture[]): Rect | undefined {
  const rects = people.flatMap((person) => person.rect ?? []);
  if (rects.length === 0) return undefined;
  const all = rects.reduce(union);
  return Math.max(all.width, all.height) <= SHARED_FRAME_TILES_MAX ? all : undefined;
}

/** Draws a person's tiles on the faded board. The picture shows at least the area shared, if there is one. */
export function personPicture(desk: Desk, person: Tiles, shared?: Rect): HTMLElement {
  return tilesPicture(desk, person, (ctx, frame) => drawFadedBoard(ctx, desk, frame), shared);
}

/** Draws tiles of a finished event. The live board says nothing about their surroundings. */
export const pastPicture = (desk: Desk, tiles: Tiles) => tilesPicture(desk, tiles, () => {});

function tilesPicture(
  desk: Desk, { rect, tiles }: Tiles, drawGround: (ctx: CanvasRenderingContext2D, frame: Rect) => void, shared?: Rect,
): HTMLElement {
  if (!rect) return h("i", {}, t("desk.person.noTiles"));
  const frame = padded(shared ?? rect);
  const scale = CANVAS_PIXELS / Math.max(frame.width, frame.height);
  const size = Math.max(TILE_PIXELS_MIN, Math.ceil(scale));
  const dots: { left: number; top: number; rgb: number }[] = [];
  for (let i = 0; i < tiles.length; i += 2) {
    const left = Math.floor((rect.x - frame.x + (tiles[i]! % rect.width)) * scale);
    const top = Math.floor((rect.y - frame.y + Math.floor(tiles[i]! / rect.width)) * scale);
    dots.push({ left, top, rgb: rgbOf(desk, tiles[i + 1]!) });
  }
  const [width, height] = [Math.round(frame.width * scale), Math.round(frame.height * scale)];
  return keepDrawn(h("canvas", { width, height, "aria-hidden": "true" }), (ctx) => {
    drawGround(ctx, frame);
    const outlined = size + 2 * OUTLINE_PIXELS;
    for (const { left, top, rgb } of dots) {
      ctx.fillStyle = isDark(rgb) ? "#fff" : "#000";
      ctx.fillRect(left - OUTLINE_PIXELS, top - OUTLINE_PIXELS, outlined, outlined);
    }
    for (const { left, top, rgb } of dots) {
      ctx.fillStyle = `#${rgb.toString(16).padStart(6, "0")}`;
      ctx.fillRect(left, top, size, size);
    }
  });
}

/** Turns placements, the newest first, into the form of a picture. */
export function pictureOfHistory(items: readonly Pick<HistoryItem, "x" | "y" | "colour">[]): Tiles {
  if (items.length === 0) return { tiles: [] };
  const rect = items.map(({ x, y }) => ({ x, y, width: 1, height: 1 })).reduce(union);
  const oldestFirst = [...items].reverse();
  return { rect, tiles: oldestFirst.flatMap(({ x, y, colour }) => [(y - rect.y) * rect.width + x - rect.x, colour]) };
}

/** Adds a margin, and makes a frame that is neither tiny nor a thin strip. */
function padded({ x, y, width, height }: Rect): Rect {
  const longer = Math.max(width, height);
  const margin = Math.ceil(longer / FRAME_TILES_MIN);
  const grown = (side: number) => Math.max(side + 2 * margin, FRAME_TILES_MIN, longer >> 1);
  const [wide, high] = [grown(width), grown(height)];
  return { x: x - ((wide - width) >> 1), y: y - ((high - height) >> 1), width: wide, height: high };
}

/** Fills a canvas with a faint picture of the live board within a frame. */
function drawFadedBoard(ctx: CanvasRenderingContext2D, desk: Desk, frame: Rect): void {
  const step = Math.ceil(Math.max(frame.width, frame.height) / BOARD_SAMPLES_MAX);
  const image = new ImageData(Math.ceil(frame.width / step), Math.ceil(frame.height / step));
  const pixels = new DataView(image.data.buffer);
  const { width, height } = desk.settings;
  for (let i = 0; i < image.width * image.height; i++) {
    const x = frame.x + step * (i % image.width);
    const y = frame.y + step * Math.floor(i / image.width);
    if (x < 0 || y < 0 || x >= width || y >= height) continue;
    pixels.setUint32(4 * i, (rgbOf(desk, desk.page.session.board.colourAt(x, y)) << 8) | 0xff);
  }
  const samples = h("canvas", { width: image.width, height: image.height });
  samples.getContext("2d")!.putImageData(image, 0, 0);
  ctx.fillStyle = GROUND;
  ctx.fillRect(0, 0, ctx.canvas.width, ctx.canvas.height);
  ctx.imageSmoothingEnabled = false;
  ctx.globalAlpha = BOARD_OPACITY;
  ctx.drawImage(samples, 0, 0, ctx.canvas.width, ctx.canvas.height);
  ctx.globalAlpha = 1;
}

function rgbOf(desk: Desk, colour: number): number {
  const { palette } = desk.page.session.settings!;
  return (palette[colour] ?? palette[0]!).rgb;
}

/** Green makes most of a colour's brightness. */
const isDark = (rgb: number) => ((rgb >> 8) & 0xff) < 0x60;
