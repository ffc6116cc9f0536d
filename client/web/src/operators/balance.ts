// Puts the plan that would balance the cluster into words.

import { numberText, t } from "../page/base/i18n.ts";
import type { BalancePlan } from "../protocol/api.gen.ts";
import type { ClusterNode } from "./nodes.ts";
import { placeOf } from "./selection.ts";

/** Returns what a plan would gain, or "" if it would change nothing. */
export function adviceFor({ changes, nodes }: BalancePlan): string {
  const highest = (figure: "per_second" | "per_second_after" | "sessions" | "sessions_after") => {
    return Math.round(Math.max(...nodes.map((node) => node[figure])));
  };
  if (changes.length > 0) return t("balance.load", { now: highest("per_second"), after: highest("per_second_after") });
  if (nodes.every((node) => node.sessions === node.sessions_after)) return "";
  return t("balance.sessions", { now: highest("sessions"), after: highest("sessions_after") });
}

/** Returns a row for each node of a plan: its name, its placements a second, and its sessions. */
export function effectsOf(plan: BalancePlan, nodes: readonly ClusterNode[]): [string, string, string][] {
  const change = (now: number, after: number) => `${numberText(Math.round(now))} → ${numberText(Math.round(after))}`;
  const position = (address: string) => nodes.findIndex((node) => node.address === address);
  return [...plan.nodes].sort((a, b) => position(a.address) - position(b.address)).map((node) => [
    t("node.name", { number: numberOf(node.address, nodes) }),
    change(node.per_second, node.per_second_after),
    change(node.sessions, node.sessions_after),
  ]);
}

/** Returns a sentence for each step of a plan. */
export function stepsOf(plan: BalancePlan, nodes: readonly ClusterNode[]): string[] {
  const steps = plan.changes.map(({ action, area, node }) => {
    const at = placeOf(area);
    return action === "split" ? t("balance.split", { at }) : t("balance.move", { at, number: numberOf(node, nodes) });
  });
  const reconnects = plan.nodes.reduce((sum, node) => sum + Math.max(0, node.sessions - node.sessions_after), 0);
  return reconnects > 0 ? [...steps, t("balance.reconnect", { count: reconnects })] : steps;
}

/** Returns the number of the node at an address, or the address if the page does not list that node yet. */
function numberOf(address: string | undefined, nodes: readonly ClusterNode[]): number | string {
  return nodes.find((node) => node.address === address)?.number ?? address ?? "";
}
