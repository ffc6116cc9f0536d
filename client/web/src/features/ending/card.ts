// Draws the card that a player shares: their name, their rank, and a map on which their standing tiles shine.

import { h, numberText, t, userWords } from "../../app.js";
import type { Scene } from "../../engine/scene.ts";
import { css } from "../../page/base/colours.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import { chunkOf, type Point } from "../../protocol/grid.ts";
import { shownArea } from "../../protocol/settings.ts";
import { Loader } from "../my-tiles/loader.ts";
import { extentOf } from "../my-tiles/map.ts";
import { fetchOwnRanks } from "../rankings/server.ts";
import { boardAddress, drawSpot, pngOf, retrying } from "../share/media.ts";
import { spotAround } from "../share/spot.ts";

/** In pixels. Social networks show a picture of 4:5 without cropping it. */
const WIDTH = 1080;
const HEIGHT = 1350;
const MARGIN = 70;
const MAP = { x: MARGIN, y: 250, width: WIDTH - 2 * MARGIN, height: 760 };
const DOT_MIN = 10;
/** The map reaches this many tiles beyond the player's own, so that people recognise the spot. */
const SURROUNDINGS = 8;
const [NIGHT, INK, SOFT, GOLD] = ["#12162b", "#ffffff", "#b8c1d9", "#ffcf33"];

interface Work {
  /** The numbers below the map, each with its label. */
  readonly figures: readonly (readonly [value: string, label: string])[];
  readonly standing: readonly Point[];
}

/** Returns the card as a PNG, and passes its numbers to describe, for screen readers. An error carries a message for the player. */
export async function makeCard(session: RemoteSession, scene: Scene, signal: AbortSignal, describe: (text: string) => void): Promise<Blob> {
  const work = (await rankedWork(session, signal)) ?? (await workFromHistory(session, signal));
  describe(work.figures.map(([value, label]) => `${label}: ${value}`).join(". "));
  const { title, palette } = session.settings!;
  const ctx = h("canvas", { width: WIDTH, height: HEIGHT }).getContext("2d")!;
  const write = (text: string, x: number, y: number, px: number, colour: string, width = MAP.width) => {
    const setFont = (size: number) => (ctx.font = `${px > 50 ? 800 : 600} ${size}px system-ui, sans-serif`);
    setFont(px);
    setFont(Math.max(px / 2, Math.min(px, (px * width) / ctx.measureText(text).width)));
    Object.assign(ctx, { fillStyle: colour, textAlign: "center" }).fillText(text, x, y, width);
  };
  const sky = (ctx.fillStyle = ctx.createLinearGradient(0, 0, WIDTH, HEIGHT));
  ["#2b2f77", NIGHT, "#3a1a55"].forEach((colour, i) => sky.addColorStop(i / 2, colour));
  ctx.fillRect(0, 0, WIDTH, HEIGHT);
  palette.forEach(({ rgb }, i) => {
    ctx.fillStyle = css(rgb);
    ctx.fillRect((i * WIDTH) / palette.length, 0, WIDTH / palette.length + 1, 24);
  });
  write(title || "placed", WIDTH / 2, 105, 44, SOFT);
  write(userWords(session.user), WIDTH / 2, 200, 84, INK);
  drawMap(ctx, session, scene, work.standing);
  const column = MAP.width / work.figures.length;
  work.figures.forEach(([value, label], i) => {
    const x = MARGIN + (i + 0.5) * column;
    write(value, x, 1135, 100, i === 0 ? GOLD : INK, column - 30);
    write(label, x, 1190, 36, SOFT, column - 30);
  });
  write(boardAddress(), WIDTH / 2, 1295, 36, SOFT);
  return pngOf(ctx.canvas);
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
  };
}

/** Counts as "My tiles" does. A plus marks a count that may be higher, because the history was not read or checked to its end. */
async function workFromHistory(session: RemoteSession, signal: AbortSignal): Promise<Work> {
  const loader = new Loader(session);
  let tiles = await retrying(() => loader.load(), signal);
  while (loader.hasMore) tiles = await retrying(() => loader.load(), signal);
  if (tiles.length === 0) throw new Error(t("ending.noTiles"));
  const standing = tiles.filter((tile) => tile.state === "standing");
  const atLeast = (n: number, more: boolean) => numberText(n) + (more ? "+" : "");
  const unchecked = loader.partial || tiles.some((tile) => tile.state === "unchecked");
  return { figures: [[atLeast(standing.length, unchecked), t("ending.standing")], [atLeast(tiles.length, loader.partial), t("ending.placements")]], standing };
}

/** Draws the part of the board around the tiles, dimmed, and the tiles on it. Without tiles, it draws the whole board. */
function drawMap(ctx: CanvasRenderingContext2D, session: RemoteSession, scene: Scene, tiles: readonly Point[]): void {
  const settings = session.settings!;
  const palette = settings.palette.map((e) => e.rgb);
  const shown = shownArea(settings);
  const extent = extentOf(tiles.length > 0 ? tiles : [shown, { x: shown.x + shown.width, y: shown.y + shown.height }]);
  const spot = spotAround({ ...extent, side: extent.side + 2 * SURROUNDINGS }, MAP, shown);
  const scale = Math.min(MAP.width / spot.width, MAP.height / spot.height);
  const size = { width: Math.ceil(spot.width * scale), height: Math.ceil(spot.height * scale) };
  const [left, top] = [MAP.x + ((MAP.width - size.width) >> 1), MAP.y + ((MAP.height - size.height) >> 1)];
  drawSpot(ctx, session.board, scene, spot, { x: left, y: top, ...size }, palette);
  ctx.fillStyle = `${NIGHT}${tiles.length > 0 ? "c4" : "00"}`;
  ctx.fillRect(left, top, size.width, size.height);
  Object.assign(ctx, { strokeStyle: SOFT, lineWidth: 4 }).strokeRect(left, top, size.width, size.height);
  const dot = Math.max(DOT_MIN, Math.ceil(scale));
  const square = ({ x, y }: Point, side: number) =>
    [Math.round(left + (x - spot.x + 0.5) * scale - side / 2), Math.round(top + (y - spot.y + 0.5) * scale - side / 2), side, side] as const;
  const outline = new Path2D();
  for (const tile of tiles) outline.rect(...square(tile, dot + 8));
  ctx.save();
  Object.assign(ctx, { fillStyle: INK, shadowColor: GOLD, shadowBlur: 30 }).fill(outline);
  ctx.restore();
  for (const tile of tiles) {
    ctx.fillStyle = session.knows(chunkOf(tile.x, tile.y)) ? css(palette[session.board.colourAt(tile.x, tile.y)] ?? 0) : GOLD;
    ctx.fillRect(...square(tile, dot));
  }
}
