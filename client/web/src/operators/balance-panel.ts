// The advice to balance the cluster, and the dialog that shows the plan before it is carried out.

import { h, setText } from "../page/base/dom.ts";
import { t } from "../page/base/i18n.ts";
import type { BalancePlan } from "../protocol/api.gen.ts";
import { adviceFor, effectsOf, stepsOf } from "./balance.ts";
import { confirmAction } from "./dialogs.ts";
import { isDownWithRegions, type ClusterNode } from "./nodes.ts";

export class BalancePanel {
  private readonly advice = h("small", { id: "advice" });
  private readonly button = h("button", { id: "balance", click: () => this.ask() }, t("balance.open"));
  readonly element = h("div", { id: "balance-panel", class: "bar", hidden: true }, this.advice, this.button);
  private plan: BalancePlan | undefined;
  private nodes: readonly ClusterNode[] = [];

  /** plan is undefined if the cluster cannot be changed now. */
  show(plan: BalancePlan | undefined, nodes: readonly ClusterNode[]): void {
    this.plan = plan;
    this.nodes = nodes;
    // A plan that still counts on a dead node is no advice.
    this.element.hidden = plan === undefined || plan.nodes.length < 2 || nodes.some(isDownWithRegions);
    if (plan === undefined) return;
    const advice = adviceFor(plan);
    setText(this.advice, advice || t("balance.even"));
    this.button.disabled = advice === "";
  }

  /** The dialog keeps the plan with which it has opened, so the operator confirms exactly what it shows. */
  private ask(): void {
    const { plan, nodes } = this;
    if (plan === undefined) return;
    const row = (tag: "th" | "td", cells: string[]) => h("tr", {}, ...cells.map((text) => h(tag, {}, text)));
    const head = row("th", [t("page.nodes"), t("balance.rateColumn"), t("balance.sessionsColumn")]);
    const effects = h("table", {}, head, ...effectsOf(plan, nodes).map((cells) => row("td", cells)));
    const steps = h("ol", {}, ...stepsOf(plan, nodes).map((step) => h("li", {}, step)));
    confirmAction({ action: "balance", plan }, t("balance.title"), t("balance.confirm"), effects, steps);
  }
}
