// The map with its controls and its advice.

import { h, setText } from "../page/base/dom.ts";
import { t, textOf } from "../page/base/i18n.ts";
import type { MapRegions } from "../protocol/api.gen.ts";
import { act } from "./dialogs.ts";
import { RegionMap } from "./map.ts";
import { isDown } from "./nodes.ts";
import type { Scene } from "./overlay.ts";
import { sizeChoices } from "./regions.ts";

/** The advice rests on the last ten seconds. For this long, it would blame the regions for the delays of a move. */
const SETTLE_MS = 12_000;

export class MapPanel {
  readonly map = new RegionMap();
  readonly element: HTMLElement;
  private readonly byLoad = h("input", { type: "radio", name: "mode", id: "by-load" });
  private readonly size = h("select", { id: "size" });
  private readonly resize = h("button", { id: "resize", disabled: true }, t("map.resize"));
  private readonly advice = h("p", { id: "advice", class: "from-node" });
  private readonly busiest = h("span");
  private readonly legend = h("p", { id: "legend", hidden: true });
  /** What the list of sizes was made from. A poll must not reset the operator's choice. */
  private sizesFor = "";

  constructor(redraw: () => void) {
    const modes = h("div", { class: "modes", change: redraw },
      h("label", {}, h("input", { type: "radio", name: "mode", checked: true }), h("span", {}, t("map.byOwner"))),
      h("label", {}, this.byLoad, h("span", {}, t("map.byLoad"))),
    );
    this.resize.addEventListener("click", () => act({ action: "resize", size: Number(this.size.value) }));
    this.legend.append(h("i", { class: "ramp" }), this.busiest, h("i", { class: "slow" }), t("map.slow"));
    const sizing = h("div", { class: "bar" }, h("label", { for: "size" }, t("map.size")), this.size, this.resize);
    const controls = h("div", { class: "bar" }, modes, sizing);
    this.element = h("section", { id: "map-panel" }, controls, this.map.element, this.legend, this.advice);
  }

  show(scene: Omit<Scene, "byLoad">, isLive: boolean): void {
    const { regions } = scene;
    this.map.show({ ...scene, byLoad: this.byLoad.checked });
    this.legend.hidden = !this.byLoad.checked;
    this.resize.disabled = !isLive;
    setText(this.busiest, t("map.busiest", { rate: Math.max(...regions.per_second) }));
    setText(this.advice, this.adviceFor(scene, isLive));
    this.showSizes(regions);
  }

  /** The node's advice is about the regions' size. It holds only while all regions run undisturbed. */
  private adviceFor({ regions, nodes }: Omit<Scene, "byLoad">, isLive: boolean): string {
    if (!isLive) return "";
    const hasDarkRegions = regions.addresses.includes("") || nodes.some((node) => node.regions > 0 && isDown(node));
    if (hasDarkRegions) return t("map.waiting");
    const hasJustMoved = performance.now() - this.map.movedAtMs < SETTLE_MS;
    return hasJustMoved ? t("map.moved") : textOf(`advice.${regions.advice}`);
  }

  private showSizes(regions: MapRegions): void {
    const sizesFor = `${regions.size} ${regions.width} ${regions.height}`;
    if (sizesFor === this.sizesFor) return;
    this.sizesFor = sizesFor;
    const option = (size: number) => h("option", { selected: size === regions.size }, String(size));
    this.size.replaceChildren(...sizeChoices(regions).map(option));
  }
}
