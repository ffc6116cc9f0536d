// Draws the regions on transparent canvases that lie over the visible part of the board's picture.

import { numberText } from "../page/base/i18n.ts";
import type { Rect } from "../protocol/api.gen.ts";
import { freshContext } from "./canvas.ts";
import { isDown, type ClusterNode } from "./nodes.ts";
import { isMoved, isOneBlock, overlaps, type Layout, type Region } from "./regions.ts";

/** A smaller region gets no label, and at most a thin frame. Those would hide the picture. */
export const FRAME_PX_MIN = 22;
/** The colours of regions with placements, up to the busiest. The legend in style.css has them too. */
const LOAD_COLOURS = ["#fff3b0", "#ffd95e", "#ffb03b", "#ff8438", "#ff5c5c"];
const NEUTRAL = "#b8c0cc";
const SLOW = "#e6007e";
const INK = "#10141b";
const WHITE = "#fff";

export interface Scene {
  readonly layout: Layout;
  readonly nodes: readonly ClusterNode[];
  readonly byLoad: boolean;
  /** The number of the node whose regions stand out. */
  readonly spotlight: number | undefined;
}

/** One canvas of the map. Creating a layer clears its canvas. */
export class Layer {
  private readonly context: CanvasRenderingContext2D;
  private readonly view: Rect;
  private readonly pxPerTile: number;

  /** view is the part of the board that the canvas shows, in tiles. */
  constructor(canvas: HTMLCanvasElement, view: Rect) {
    this.context = freshContext(canvas);
    this.view = view;
    this.pxPerTile = canvas.clientWidth / view.width;
  }

  /** Draws all regions. It darkens those whose node is down, and those outside the spotlight. */
  drawRegions({ layout, nodes, byLoad, spotlight }: Scene): void {
    const busiest = Math.max(...layout.regions.map(({ perSecond }) => perSecond));
    for (const [region, box] of this.visible(layout.regions)) {
      const owner = ownerOf(region, nodes);
      if (byLoad) this.drawLoad(region, box, busiest);
      else this.drawOwner(region, box, owner);
      if (isMoved(region)) this.markAsMoved(box);
      const isLit = owner !== undefined && !isDown(owner) && (spotlight ?? owner.number) === owner.number;
      if (!isLit) this.fill(box, INK, 0.6);
    }
  }

  /** Fills some regions with their owners' colours. */
  drawHighlights(regions: readonly Region[], nodes: readonly ClusterNode[]): void {
    for (const [region, box] of this.visible(regions)) this.fill(box, ownerOf(region, nodes)?.colour ?? NEUTRAL, 0.75);
  }

  /** Brightens the selected regions. */
  drawSelection(regions: readonly Region[]): void {
    for (const [, box] of this.visible(regions)) this.fill(box, WHITE, 0.35);
  }

  private drawOwner(region: Region, box: Rect, owner: ClusterNode | undefined): void {
    const colour = owner?.colour ?? NEUTRAL;
    this.fill(box, colour, 0.3);
    if (isRoomy(box)) {
      this.frame(box, colour, 2);
      this.label(box, colour, String(owner?.number ?? "?"));
    } else if (!isOneBlock(region)) {
      this.frame(box, colour, 0.5);
    }
  }

  private drawLoad({ perSecond, isSlow }: Region, box: Rect, busiest: number): void {
    const share = perSecond / busiest;
    const colour = LOAD_COLOURS[Math.ceil(share * LOAD_COLOURS.length) - 1] ?? NEUTRAL;
    if (isRoomy(box)) {
      this.fill(box, colour, perSecond > 0 ? 0.4 * share : 0.3);
      if (isSlow) this.frame(box, SLOW, 3);
      else this.frame(box, colour, perSecond > 0 ? 2 : 0.5);
      if (perSecond > 0) this.label(box, colour, numberText(perSecond < 1 ? perSecond : Math.round(perSecond)));
    } else {
      if (perSecond > 0) this.fill(box, colour, 0.3 + 0.6 * share);
      if (isSlow) this.frame(box, SLOW, 1);
    }
  }

  /** Returns the regions that are in view, each with its place on the canvas in whole pixels. */
  private visible(regions: readonly Region[]): [Region, Rect][] {
    const across = (x: number) => Math.round((x - this.view.x) * this.pxPerTile);
    const down = (y: number) => Math.round((y - this.view.y) * this.pxPerTile);
    return regions.filter((region) => overlaps(region, this.view)).map((region) => {
      const [x, y] = [across(region.x), down(region.y)];
      return [region, { x, y, width: across(region.x + region.width) - x, height: down(region.y + region.height) - y }];
    });
  }

  /** Draws a white square into the bottom right corner. The legend in style.css has it too. */
  private markAsMoved(box: Rect): void {
    const [side, margin] = isRoomy(box) ? [11, 3] : [Math.min(5, box.width, box.height), 0];
    const [right, bottom] = [box.x + box.width - margin, box.y + box.height - margin];
    const mark = { x: right - side, y: bottom - side, width: side, height: side };
    this.fill(mark, WHITE, 1);
    this.frame(mark, INK, side / 5);
  }

  private fill(box: Rect, colour: string, opacity: number): void {
    const { context } = this;
    context.globalAlpha = opacity;
    context.fillStyle = colour;
    context.fillRect(box.x, box.y, box.width, box.height);
    context.globalAlpha = 1;
  }

  private frame(box: Rect, colour: string, px: number): void {
    const { context } = this;
    context.strokeStyle = colour;
    context.lineWidth = px;
    context.strokeRect(box.x + px / 2, box.y + px / 2, box.width - px, box.height - px);
  }

  private label(box: Rect, colour: string, text: string): void {
    const { context } = this;
    const px = box.width < 2 * FRAME_PX_MIN ? 9 : 11;
    context.font = `bold ${px}px system-ui, sans-serif`;
    this.fill({ ...box, width: Math.ceil(context.measureText(text).width) + 6, height: px + 3 }, colour, 1);
    context.fillStyle = INK;
    context.fillText(text, box.x + 3, box.y + px);
  }
}

const isRoomy = ({ width, height }: Rect) => Math.min(width, height) >= FRAME_PX_MIN;

function ownerOf({ owner }: Region, nodes: readonly ClusterNode[]): ClusterNode | undefined {
  return nodes.find(({ address }) => address !== "" && address === owner);
}
