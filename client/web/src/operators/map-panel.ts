// The map with its controls, its legend, and the details of the selected regions.

import { h, setText } from "../page/base/dom.ts";
import { t } from "../page/base/i18n.ts";
import { act, confirmAction } from "./dialogs.ts";
import { RegionMap } from "./map.ts";
import { isDownWithRegions } from "./nodes.ts";
import type { Scene } from "./overlay.ts";
import { RegionTools } from "./region-tools.ts";
import { isMoved, type Layout } from "./regions.ts";
import { areaOf, describeArea } from "./selection.ts";

export class MapPanel {
  readonly map = new RegionMap((what) => (what === "selection" ? this.onSelect() : this.showSelection()));
  readonly element: HTMLElement;
  private readonly byLoad = h("input", { type: "radio", name: "mode", id: "by-load" });
  private readonly zoom = h("button", { id: "zoom", hidden: true });
  private readonly size = h("select", { id: "size" });
  private readonly resize = h("button", { id: "resize", disabled: true }, t("map.resize"));
  private readonly busiest = h("span");
  private readonly loadLegend = h("span", { hidden: true }, h("i", { class: "ramp" }), this.busiest);
  private readonly slowLegend = h("span", { hidden: true }, h("i", { class: "slow" }), t("map.slow"));
  private readonly movedLegend = h("span", { hidden: true }, h("i", { class: "moved" }), t("map.moved"));
  private readonly waiting = h("span", { id: "waiting-regions", hidden: true }, t("map.waiting"));
  private readonly tools = new RegionTools((sentence) => setText(this.objection, sentence));
  private readonly objection = h("p", { id: "objection", role: "alert" });
  private readonly details = h("p", { id: "details", class: "from-node" });
  /** Repeats the details for screen readers after a selection, but not at each poll. */
  private readonly spokenDetails = h("p", { class: "unseen", "aria-live": "polite" });

  private scene: Scene | undefined;
  private canChange = false;
  /** What the list of sizes was made from. A poll must not reset the operator's choice. */
  private sizesFor = "";

  constructor(redraw: () => void) {
    const modes = h("div", { class: "modes", change: redraw },
      h("label", {}, h("input", { type: "radio", name: "mode", checked: true }), h("span", {}, t("map.byOwner"))),
      h("label", {}, this.byLoad, h("span", {}, t("map.byLoad"))),
    );
    this.zoom.addEventListener("click", () => {
      this.map.toggleZoom();
      redraw();
    });
    this.resize.addEventListener("click", () => this.onResize());
    const sizing = h("div", { class: "bar" }, h("label", { for: "size" }, t("map.size")), this.size, this.resize);
    this.element = h("section", { id: "map-panel" },
      h("div", { class: "bar" }, modes, this.zoom, sizing),
      h("div", { id: "stage", class: "from-node" }, this.map.element),
      this.tools.element,
      h("div", { id: "notes" }, this.objection, this.details, this.spokenDetails),
      h("div", { id: "legend" }, this.loadLegend, this.slowLegend, this.movedLegend, this.waiting),
    );
  }

  /** canChange is false while the page is out of date or the store is down. */
  show(scene: Omit<Scene, "byLoad">, canChange: boolean): void {
    const { layout, nodes } = scene;
    const { map } = this;
    this.scene = { ...scene, byLoad: this.byLoad.checked };
    this.canChange = canChange;
    map.show(this.scene);
    this.zoom.hidden = !map.isZoomed && !map.needsZoom(layout);
    setText(this.zoom, map.isZoomed ? t("map.zoomOut") : t("map.zoomIn"));
    this.resize.disabled = !canChange;
    this.showSizes(layout);
    this.showSelection();

    this.loadLegend.hidden = this.slowLegend.hidden = !this.byLoad.checked;
    setText(this.busiest, t("map.busiest", { rate: Math.max(...layout.regions.map(({ perSecond }) => perSecond)) }));
    this.movedLegend.hidden = !layout.regions.some(isMoved);
    const hasOrphans = layout.regions.some(({ owner }) => owner === "");
    this.waiting.hidden = !hasOrphans && !nodes.some(isDownWithRegions);
  }

  private onSelect(): void {
    setText(this.objection, "");
    this.showSelection();
    setText(this.spokenDetails, this.details.textContent);
  }

  /** Updates the buttons and the details. An unselected region below the mouse takes over the details. */
  private showSelection(): void {
    if (this.scene === undefined) return;
    const { layout, nodes } = this.scene;
    const { selection, pointedAt } = this.map;
    const area = selection && areaOf(selection);
    this.tools.show(layout, area, nodes, this.canChange);
    const pointed = pointedAt && layout.regionAt(pointedAt);
    const isSelected = area !== undefined && pointed !== undefined && layout.regionsIn(area).includes(pointed);
    const described = isSelected ? area : (pointed ?? area);
    setText(this.details, described === undefined ? t("select.hint") : describeArea(layout, nodes, described));
  }

  private onResize(): void {
    const { layout } = this.scene!;
    const size = Number(this.size.value);
    const action = { action: "resize", size } as const;
    if (layout.isGrid() && !layout.regions.some(isMoved)) void act(action);
    else confirmAction(action, t("resize.title", { size }), t("map.resize"), h("p", {}, t("resize.effect")));
  }

  private showSizes(layout: Layout): void {
    const sizesFor = `${layout.size} ${layout.width} ${layout.height}`;
    if (sizesFor === this.sizesFor) return;
    this.sizesFor = sizesFor;
    const option = (size: number) => h("option", { selected: size === layout.size }, String(size));
    this.size.replaceChildren(...layout.sizeChoices().map(option));
  }
}
