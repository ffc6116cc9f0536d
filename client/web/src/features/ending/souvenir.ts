// Draws the souvenir that a player shares: their name and group, the finished board, their rank, and a map on which their standing tiles shine.

import { h, numberText, t, userWords } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import { css } from "../../page/base/colours.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import type { ClosedEvent } from "../../protocol/api.gen.ts";
import { chunkOf, type Point } from "../../protocol/grid.ts";
import { Loader } from "../my-tiles/loader.ts";
import { extentOf } from "../my-tiles/map.ts";
import type { OwnTile } from "../my-tiles/tally.ts";
import { fetchOwnRanks } from "../rankings/server.ts";
import { boardAddress } from "../share/caption.ts";
import { pngOf, retrying } from "../share/media.ts";
import { spotAround, type Spot } from "../share/spot.ts";
import { isOnBoard } from "./closed-event.ts";

/** In pixels. Social networks show a picture of 4:5 without cropping it. */
const WIDTH = 1080;
const HEIGHT = 1350;
const MARGIN = 70;
const LOGO = { x: MARGIN, y: 60, width: 170, height: 170 };
const PICTURE = { x: MARGIN, y: 280, width: WIDTH - 2 * MARGIN, height: 640 };
const MAP = { x: MARGIN, y: 956, width: 420, height: 290 };
const FIGURES = { ...MAP, x: 530, width: 480 };
const DOT_MIN = 6;
/** The map reaches this many tiles beyond the player's own, so that people recognise the spot. */
const SURROUNDINGS = 8;
const [NIGHT, INK, SOFT, GOLD] = ["#12162b", "#ffffff", "#b8c1d9", "#ffcf33"];

/** Draws a spot of the event's final picture into a box of a canvas. */
export type DrawPicture = (ctx: CanvasRenderingContext2D, spot: Spot, box: Spot) => void;

/** The event that a souvenir is of. */
interface Subject {
  readonly event: ClosedEvent;
  readonly logo: HTMLImageElement | null;
  readonly draw: DrawPicture;
  /** The picture comes from the atlas, because the live board no longer has all of it. */
  readonly isFromAtlas: boolean;
}

interface Work {
  /** The numbers beside the map, each with its label. */
  readonly figures: readonly (readonly [value: string, label: string])[];
  readonly standing: readonly Point[];
  readonly group?: string | undefined; // its name
}

/** Returns the souvenir as a PNG, and passes its numbers to describe, for screen readers. An error carries a message for the player. */
export async function makeSouvenir(
  session: RemoteSession, subject: Subject, signal: AbortSignal, describe: (text: string) => void,
): Promise<Blob> {
  const work = (await rankedWork(session, signal)) ?? (await workFromHistory(session, subject, signal));
  const group = work.group === undefined ? "" : t("ending.withGroup", { name: work.group });
  describe([...work.figures.map(([value, label]) => `${label}: ${value}`), group].filter(Boolean).join(". "));
  const { event, logo, draw } = subject;
  const ctx = h("canvas", { width: WIDTH, height: HEIGHT }).getContext("2d")!;
  const write = (text: string, column: Spot, y: number, px: number, colour: string) => {
    const setFont = (size: number) => (ctx.font = `${px > 50 ? 800 : 600} ${size}px system-ui, sans-serif`);
    setFont(px);
    setFont(Math.max(px / 2, Math.min(px, (px * column.width) / ctx.measureText(text).width)));
    Object.assign(ctx, { fillStyle: colour, textAlign: "center" }).fillText(text, column.x + column.width / 2, y, column.width);
  };
  drawBackdrop(ctx, event.colours);
  if (logo) drawLogo(ctx, logo);
  const indent = logo ? LOGO.width + 30 : 0;
  const heading = { ...PICTURE, x: PICTURE.x + indent, width: PICTURE.width - indent };
  write(event.title || "placed", heading, 95, 44, SOFT);
  write(userWords(session.user), heading, 185, 84, INK);
  write(group, heading, 245, 40, GOLD);
  drawFramed(ctx, draw, event.area, PICTURE);
  const hasMap = work.standing.length > 0;
  if (hasMap) drawMap(ctx, session, subject, work.standing);
  work.figures.forEach(([value, label], i) => {
    const middle = FIGURES.y + ((i + 0.5) * FIGURES.height) / work.figures.length;
    const half = { ...FIGURES, x: hasMap ? FIGURES.x : (WIDTH - FIGURES.width) / 2, width: FIGURES.width / 2 - 10 };
    write(label, half, middle + 12, 34, SOFT);
    write(value, { ...half, x: half.x + FIGURES.width / 2 }, middle + 24, 68, i === 0 ? GOLD : INK);
  });
  write(boardAddress(location.href), PICTURE, 1310, 36, SOFT);
  return pngOf(ctx.canvas);
}

/** Draws a night sky below a stripe of the palette's colours. */
function drawBackdrop(ctx: CanvasRenderingContext2D, palette: readonly number[]): void {
  const sky = (ctx.fillStyle = ctx.createLinearGradient(0, 0, WIDTH, HEIGHT));
  ["#2b2f77", NIGHT, "#3a1a55"].forEach((colour, i) => sky.addColorStop(i / 2, colour));
  ctx.fillRect(0, 0, WIDTH, HEIGHT);
  palette.forEach((rgb, i) => {
    ctx.fillStyle = css(rgb);
    ctx.fillRect((i * WIDTH) / palette.length, 0, WIDTH / palette.length + 1, 24);
  });
}

function drawLogo(ctx: CanvasRenderingContext2D, logo: HTMLImageElement): void {
  const { x, y, width, height } = centredIn(LOGO, logo);
  ctx.save();
  Object.assign(ctx, { shadowColor: INK, shadowBlur: 4 }); // keeps a black logo visible
  ctx.drawImage(logo, x, y, width, height);
  ctx.restore();
}

/** Returns the largest rectangle of a shape that fits into the middle of a box. */
function centredIn(box: Spot, shape: Size): Spot {
  const scale = Math.min(box.width / shape.width, box.height / shape.height);
  const [width, height] = [Math.ceil(shape.width * scale), Math.ceil(shape.height * scale)];
  return { x: box.x + ((box.width - width) >> 1), y: box.y + ((box.height - height) >> 1), width, height };
}

/** Draws a spot of the board into the middle of a box, and returns the pixels that it covers. */
function drawFramed(ctx: CanvasRenderingContext2D, draw: DrawPicture, spot: Spot, box: Spot): Spot {
  const drawn = centredIn(box, spot);
  Object.assign(ctx, { strokeStyle: SOFT, lineWidth: 8 }).strokeRect(drawn.x, drawn.y, drawn.width, drawn.height);
  draw(ctx, spot, drawn);
  return drawn;
}

/** Asks the rankings. Returns null if they are off, still counting or out of order. */
async function rankedWork(session: RemoteSession, signal: AbortSignal): Promise<Work | null> {
  const own = session.settings!.rankingsOff ? null : await retrying(() => fetchOwnRanks(true), signal).catch(() => null);
  if (own === null || own.loading || own.event.placed.tiles === 0) return null; // the counts may lack a tile of the last seconds
  const { standing, placed } = own.event;
  const rank = standing.rank > 0 ? [[t("ending.rankNumber", { rank: standing.rank }), t("ending.rank")] as const] : [];
  return {
    figures: [...rank, [numberText(standing.tiles), t("ending.standing")], [numberText(placed.tiles), t("ending.placements")]],
    standing: (own.tiles ?? []).map(([x, y]) => ({ x: x!, y: y! })),
    group: own.group?.name,
  };
}

/** Counts as "My tiles" does. A plus marks a count that may be higher, because the history was not read or checked to its end. */
async function workFromHistory(session: RemoteSession, subject: Subject, signal: AbortSignal): Promise<Work> {
  const { area } = subject.event;
  const size = { width: area.x + area.width, height: area.y + area.height };
  const loader = new Loader(session);
  let tiles = await retrying(() => loader.load(size), signal);
  while (loader.hasMore) tiles = await retrying(() => loader.load(size), signal);
  if (tiles.length === 0) throw new Error(t("ending.noTiles"));
  if (subject.isFromAtlas) tiles = checkedOnPicture(tiles, subject);
  const standing = tiles.filter((tile) => tile.state === "standing");
  const atLeast = (n: number, more: boolean) => numberText(n) + (more ? "+" : "");
  const unchecked = loader.partial || tiles.some((tile) => tile.state === "unchecked");
  return { figures: [[atLeast(standing.length, unchecked), t("ending.standing")], [atLeast(tiles.length, loader.partial), t("ending.placements")]], standing };
}

/** Returns the tiles with the states that they have on the event's picture. */
function checkedOnPicture(tiles: readonly OwnTile[], { event, draw }: Subject): OwnTile[] {
  const row = h("canvas", { width: tiles.length, height: 1 }).getContext("2d")!;
  const size = { width: 1, height: 1 };
  tiles.forEach(({ x, y }, i) => draw(row, { x, y, ...size }, { x: i, y: 0, ...size }));
  const pixels = new DataView(row.getImageData(0, 0, tiles.length, 1).data.buffer);
  const stands = (tile: OwnTile, i: number) => pixels.getUint32(4 * i) >>> 8 === event.colours[tile.colour];
  return tiles.map((tile, i) => ({ ...tile, state: stands(tile, i) ? "standing" : "lost" }));
}

/** Draws the part of the board around the tiles, dimmed, and the tiles on it. */
function drawMap(ctx: CanvasRenderingContext2D, session: RemoteSession, { event, draw }: Subject, tiles: readonly Point[]): void {
  const extent = extentOf(tiles);
  const spot = spotAround({ ...extent, side: extent.side + 2 * SURROUNDINGS }, MAP, event.area);
  const { x: left, y: top, width, height } = drawFramed(ctx, draw, spot, MAP);
  ctx.fillStyle = `${NIGHT}80`;
  ctx.fillRect(left, top, width, height);
  const scale = width / spot.width;
  const dot = Math.max(DOT_MIN, Math.ceil(scale));
  const square = ({ x, y }: Point, side: number) =>
    [Math.round(left + (x - spot.x + 0.5) * scale - side / 2), Math.round(top + (y - spot.y + 0.5) * scale - side / 2), side, side] as const;
  const outline = new Path2D();
  for (const tile of tiles) outline.rect(...square(tile, dot + 6));
  ctx.save();
  Object.assign(ctx, { fillStyle: INK, shadowColor: GOLD, shadowBlur: 30 }).fill(outline);
  ctx.restore();
  const onBoard = isOnBoard(event, session.settings!);
  for (const tile of tiles) {
    const isKnown = onBoard && session.knows(chunkOf(tile.x, tile.y));
    ctx.fillStyle = isKnown ? css(event.colours[session.board.colourAt(tile.x, tile.y)] ?? 0) : GOLD;
    ctx.fillRect(...square(tile, dot));
  }
}
