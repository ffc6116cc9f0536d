// The buttons that split, merge and move the selected regions.

import { h } from "../page/base/dom.ts";
import { t } from "../page/base/i18n.ts";
import type { MapAction, Rect } from "../protocol/api.gen.ts";
import { act } from "./dialogs.ts";
import type { ClusterNode } from "./nodes.ts";
import { isMoved, type Layout } from "./regions.ts";
import { merge, split } from "./selection.ts";

/** Returns an action on the regions in an area, or a sentence that says why it is impossible. */
type Tool = (layout: Layout, area: Rect) => MapAction | string;

const moveTo = (node: string): Tool => (_, area) => ({ action: "move", area, node });
const undoMove: Tool = (layout, area) => {
  return layout.regionsIn(area).some(isMoved) ? moveTo("")(layout, area) : t("select.notMoved");
};

/** A button stays enabled if it does not suit the selection, so that it keeps the focus and can explain itself. */
export class RegionTools {
  private readonly undo = this.button({ id: "undo-move" }, t("select.undoMove"), undoMove);
  private readonly moveLabel = h("span", { id: "move-label" }, t("select.moveTo"));
  private readonly targets = h("div", { id: "targets", role: "group", "aria-labelledby": "move-label" });
  readonly element = h("fieldset", { id: "tools", "aria-label": t("select.tools"), disabled: true },
    this.button({ id: "split" }, t("select.split"), split),
    this.button({ id: "merge" }, t("select.merge"), merge),
    this.targets,
    this.undo,
  );

  private readonly explain: (sentence: string) => void;
  private layout: Layout | undefined;
  private area: Rect | undefined;
  /** The numbers of the nodes that have a button. A poll must not take the focus away. */
  private targetsFor = "";

  /** explain gets the reason why a button has done nothing, or "" after an action. */
  constructor(explain: (sentence: string) => void) {
    this.explain = explain;
  }

  show(layout: Layout, area: Rect | undefined, nodes: readonly ClusterNode[], canChange: boolean): void {
    this.layout = layout;
    this.area = area;
    this.element.disabled = !canChange;
    const serving = nodes.filter(({ state }) => state === "serving");
    this.targets.hidden = serving.length < 2;
    this.undo.hidden = serving.length < 2 && !layout.regions.some(isMoved);
    const targetsFor = serving.map(({ number }) => number).join();
    if (targetsFor === this.targetsFor) return;
    this.targetsFor = targetsFor;
    this.targets.replaceChildren(this.moveLabel, ...serving.map((node) => this.targetButton(node)));
  }

  private targetButton({ number, address, colour }: ClusterNode): HTMLElement {
    const button = this.button({ id: `move-to-${number}`, class: "badge" }, String(number), moveTo(address));
    button.style.setProperty("--colour", colour);
    return button;
  }

  private button(attributes: Readonly<Record<string, string>>, label: string, tool: Tool): HTMLElement {
    return h("button", { ...attributes, click: () => this.use(tool) }, label);
  }

  private use(tool: Tool): void {
    const { layout, area } = this;
    const action = layout === undefined || area === undefined ? t("select.first") : tool(layout, area);
    if (typeof action === "string") return this.explain(action);
    this.explain("");
    void act(action);
  }
}
