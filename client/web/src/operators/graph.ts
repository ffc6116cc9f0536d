// One graph of the last minutes, with its newest value.

import { h, setText } from "../page/base/dom.ts";
import { numberText, t } from "../page/base/i18n.ts";
import { freshContext } from "./canvas.ts";
import { linesOf, scaleFor, WINDOW_MS, type Figure, type Point, type Sample } from "./traffic.ts";

/** An older value is not shown as the current one. */
const CURRENT_MS = 4000;

export class Graph {
  readonly element: HTMLElement;
  private readonly value = h("strong");
  private readonly scale = h("small", { "aria-hidden": "true" });
  private readonly canvas = h("canvas", { role: "img" });
  private readonly figure: Figure;

  constructor(name: "accepted" | "refused" | "time", figure: Figure) {
    this.figure = figure;
    const unit = name === "time" ? t("graph.mean") : t("graph.rate");
    const caption = h("figcaption", {}, h("div", {}, t(`graph.${name}`)), this.value, ` ${unit}`);
    this.element = h("figure", { id: `graph-${name}` }, caption, h("div", { class: "plot" }, this.canvas, this.scale));
  }

  show(samples: readonly Sample[], nowMs: number): void {
    const lines = linesOf(samples, this.figure);
    const newest = lines.at(-1)?.at(-1);
    const isCurrent = newest !== undefined && nowMs - newest.atMs < CURRENT_MS;
    const highest = Math.max(0, ...lines.flat().map(({ value }) => value));
    setText(this.value, isCurrent ? numberText(Math.round(newest.value)) : "–");
    setText(this.scale, numberText(scaleFor(highest)));
    this.canvas.setAttribute("aria-label", t("graph.highest", { value: Math.round(highest) }));
    this.draw(lines, scaleFor(highest), nowMs);
  }

  private draw(lines: readonly Point[][], top: number, nowMs: number): void {
    const context = freshContext(this.canvas);
    const { clientWidth: width, clientHeight: height } = this.canvas;
    const x = ({ atMs }: Point) => width * (1 - (nowMs - atMs) / WINDOW_MS);
    const y = ({ value }: Point) => 1 + (height - 2) * (1 - value / top);
    context.strokeStyle = context.fillStyle = getComputedStyle(this.canvas).color;
    context.lineWidth = 1.5;
    context.lineJoin = "round";
    for (const line of lines) {
      const left = x(line[0]) - 1; // so that a single point is visible
      context.beginPath();
      context.moveTo(left, y(line[0]));
      for (const point of line) context.lineTo(x(point), y(point));
      context.globalAlpha = 1;
      context.stroke();
      context.lineTo(x(line[line.length - 1]), height);
      context.lineTo(left, height);
      context.globalAlpha = 0.2;
      context.fill();
    }
  }
}
