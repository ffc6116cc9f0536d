// Makes the files that players share: a picture of a spot, and a film of how it was painted.

import { h, Refused, t, url } from "../../app.js";
import type { Scene, Size } from "../../engine/scene.ts";
import { Snapshot, type BoardView } from "../../engine/snapshot.ts";
import { word } from "../../page/base/colours.ts";
import { viewOfArea } from "../../page/board/past-view.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import type { FilmTimes } from "../../protocol/api.gen.ts";
import { chunkOf, rectHas } from "../../protocol/grid.ts";
import { wordText } from "../../protocol/hash.ts";
import { sentWhole } from "../../protocol/settings.ts";
import { fetchOK } from "../rankings/server.ts";
import { hidesPixels } from "../templates/picture.ts";
import type { Pixels } from "../templates/pixels.ts";
import { Gif, indexColours } from "./gif.ts";
import { encodePNG } from "./png.ts";
import { cut, resize, sizeWithin, timeLapse, type Spot } from "./spot.ts";
import { fetchPastBoard, fetchPastSpan } from "../history/past.ts";

const PICTURE_PX = 1200;
const CAPTION_PX = 64;
const FILM_PX = 600;
/** The film takes ten seconds. It also opens with the finished spot, because messengers use the first frame as the thumbnail. */
const FRAMES = 50;
const FRAME_MS = 160;
const POSTER_MS = 400;
const ENDING_MS = 1600;
/** A busy node is asked this many times for one answer. Then the work fails with the node's message. */
const ATTEMPTS_MAX = 10;

export const pause = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));

/** Returns the size at which to cut a spot for a picture of this size: at most one tile for each pixel. */
const cutSize = (spot: Spot, picture: Size) => (spot.width > picture.width || spot.height > picture.height ? picture : spot);

export interface Caption {
  readonly logo: HTMLImageElement | null;
  readonly lines: readonly string[];
}

function drawCaption(ctx: CanvasRenderingContext2D, { logo, lines }: Caption, width: number, height: number): void {
  const margin = CAPTION_PX / 4;
  ctx.fillStyle = "#14171c";
  ctx.fillRect(0, 0, width, height);
  const scale = logo ? Math.min((height - 2 * margin) / logo.naturalHeight, width / 4 / logo.naturalWidth) : 0;
  const left = logo ? margin + logo.naturalWidth * scale : 0;
  Object.assign(ctx, { fillStyle: "#edf0f5", textAlign: "center", textBaseline: "middle" });
  const room = width - left - CAPTION_PX;
  for (const [i, line] of lines.entries()) {
    ctx.font = `600 ${CAPTION_PX * 0.75}px system-ui, sans-serif`;
    if (ctx.measureText(line).width > room) ctx.font = `600 ${CAPTION_PX / 2}px system-ui, sans-serif`;
    ctx.fillText(line, (left + width) / 2, (i + 0.5) * CAPTION_PX, room);
  }
  Object.assign(ctx, { shadowColor: "#edf0f5", shadowBlur: 2 }); // keeps a black logo visible
  if (logo) ctx.drawImage(logo, margin, (height - logo.naturalHeight * scale) / 2, left - margin, logo.naturalHeight * scale);
}

const hasSpot = ({ scope }: BoardView, { x, y, width, height }: Spot) => rectHas(scope, chunkOf(x, y)) && rectHas(scope, chunkOf(x + width - 1, y + height - 1));

/** Returns the scene's overview if the live board has not loaded a spot, and otherwise null. */
function overviewFor(board: BoardView, scene: Scene, spot: Spot): ImageBitmap | null {
  return board.shrink !== undefined || hasSpot(board, spot) ? null : scene.overview;
}

/** Draws a spot into a box of the canvas. Where the live board is not loaded, it uses the scene's overview. The palette is 0xRRGGBB. */
export function drawSpot(ctx: CanvasRenderingContext2D, board: BoardView, scene: Scene, spot: Spot, box: Spot, palette: readonly number[]): void {
  const overview = overviewFor(board, scene, spot);
  if (!overview) return ctx.putImageData(imageOf(board, spot, box, palette), box.x, box.y);
  const n = scene.board!.width / overview.width;
  ctx.drawImage(overview, spot.x / n, spot.y / n, spot.width / n, spot.height / n, box.x, box.y, box.width, box.height);
}

function imageOf(board: BoardView, spot: Spot, size: Size, palette: readonly number[]): ImageData {
  const image = new ImageData(size.width, size.height);
  const pixels = new Uint32Array(image.data.buffer);
  const words = palette.map(word);
  const grid = cutSize(spot, size);
  resize(cut(board, spot, grid), grid, size).forEach((colour, i) => (pixels[i] = words[colour] ?? 0));
  return image;
}

/** Returns a PNG of a spot, with a caption below. A browser that hides pixels gets no caption. */
export function makePicture(board: BoardView, scene: Scene, spot: Spot, palette: readonly number[], caption: Caption): Promise<Blob> {
  const bandHeight = caption.lines.length * CAPTION_PX;
  const size = sizeWithin(spot, PICTURE_PX);
  if (hidesPixels() && !overviewFor(board, scene, spot)) return encodePNG(imageOf(board, spot, size, palette));
  const ctx = h("canvas", { width: size.width, height: size.height + bandHeight }).getContext("2d")!;
  drawSpot(ctx, board, scene, spot, { x: 0, y: 0, ...size }, palette);
  ctx.translate(0, size.height);
  drawCaption(ctx, caption, size.width, bandHeight);
  return pngOf(ctx.canvas);
}

/** Returns what a canvas shows. An error carries a message for the player. */
export async function pngOf(canvas: HTMLCanvasElement): Promise<Blob> {
  if (hidesPixels()) throw new Error(t("share.hidden"));
  const blob = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve));
  if (blob === null) throw new Error(t("share.failed"));
  return blob;
}

/** Draws the caption of a film: that of a picture, at the film's scale. It is empty if the browser hides pixels. */
function filmCaption(caption: Caption, width: number): Pixels {
  if (hidesPixels()) return { width, height: 0, data: new Uint8ClampedArray() };
  const scale = FILM_PX / PICTURE_PX;
  const height = caption.lines.length * CAPTION_PX * scale;
  const ctx = h("canvas", { width, height }).getContext("2d")!;
  ctx.scale(scale, scale);
  drawCaption(ctx, caption, width / scale, height / scale);
  return ctx.getImageData(0, 0, width, height);
}

/** Returns a captioned GIF from the board's first tile until now, and reports its progress from 0 to 1. Errors carry a message for the player. */
export async function makeFilm(
  session: RemoteSession, spot: Spot, palette: readonly number[], caption: Caption,
  signal: AbortSignal, progress: (done: number) => void,
): Promise<Blob> {
  // All players get the same times, so the node's cache serves their boards.
  const plan = await retrying(() => fetchOK(url(`past/${wordText(session.epoch!)}/film`)), signal);
  const times = ((await plan.json()) as FilmTimes).times_ms;
  const size = sizeWithin(spot, FILM_PX);
  const grid = cutSize(spot, size);
  const view = sentWhole(session.settings!) ? undefined : viewOfArea(spot, session.settings!, size.width / spot.width);
  const cutAt = async (atMs: number) => {
    const past = new Snapshot();
    past.replace(await retrying(() => fetchPastBoard(session.epoch!, atMs, false, view), signal));
    return cut(past, spot, grid);
  };
  const snapshots: Uint8Array[] = [];
  for (const atMs of times) progress(snapshots.push(await cutAt(atMs)) / times.length / 2);
  const cutLast = async () => {
    const { lastMs } = await retrying(() => fetchPastSpan(session.epoch!), signal);
    await pause(1000); // the next whole second may still be in the future
    return cutAt(Math.ceil(lastMs / 1000) * 1000);
  };
  const now = hasSpot(session.board, spot) || times.length === 0 ? cut(session.board, spot, grid) : await cutLast();
  const band = filmCaption(caption, size.width);
  const { pixels, colours } = indexColours(band.data, palette);
  const gif = new Gif({ width: size.width, height: size.height + band.height }, colours);
  const poster = new Uint8Array(size.width * (size.height + band.height)); // later frames leave the caption in place
  poster.set(resize(now, grid, size));
  poster.set(pixels, size.width * size.height);
  gif.add(poster, POSTER_MS);
  let frames = 0;
  for (const tiles of timeLapse([...snapshots, now], FRAMES)) {
    gif.add(resize(tiles, grid, size), ++frames === FRAMES ? FRAME_MS + ENDING_MS : FRAME_MS);
    progress((1 + frames / FRAMES) / 2);
    await pause(0); // keeps the page responsive
    signal.throwIfAborted();
  }
  if (frames === 0) throw new Error(t("share.unpainted"));
  return gif.finish();
}

/** Repeats a request while the node asks for a retry. An error carries a message for the player. */
export async function retrying<T>(request: () => Promise<T>, signal: AbortSignal): Promise<T> {
  for (let attempt = 1; ; attempt++) {
    signal.throwIfAborted();
    try {
      return await request();
    } catch (err) {
      if (!(err instanceof Refused)) throw new Error(t("error.unreachable"));
      if (err.retryMs <= 0 || attempt === ATTEMPTS_MAX) throw err;
      await pause(err.retryMs * (1 + Math.random() / 2));
    }
  }
}
