// The list of nodes with their buttons, and the faults of other machines.

import { h, setText } from "../page/base/dom.ts";
import { t, textOf } from "../page/base/i18n.ts";
import type { ClusterReport, Fault } from "../protocol/api.gen.ts";
import { act, DrainDialog } from "./dialogs.ts";
import { hasEnded, isDown, isUp, type ClusterNode } from "./nodes.ts";

/** The address of a single server, which means nothing to people. */
const NO_ADDRESS = "alone";

export class NodeList {
  private readonly list = h("ul", { id: "nodes" });
  private readonly otherFaults = h("p", { id: "faults", class: "fault" });
  private readonly drainDialog = new DrainDialog();
  readonly element = h("div", { class: "scrolls" }, this.otherFaults, this.list, this.drainDialog.element);
  /** The number of the node whose regions the operator has picked out. */
  spotlight: number | undefined;

  /** By number. Rows are updated in place, so that a poll takes neither the focus nor a click away. */
  private readonly rows = new Map<number, Row>();
  private readonly redraw: () => void;

  constructor(redraw: () => void) {
    this.redraw = redraw;
  }

  show(nodes: readonly ClusterNode[], cluster: ClusterReport | undefined, isLive: boolean): void {
    for (const [number, row] of this.rows) {
      if (nodes.some((node) => node.number === number)) continue;
      row.element.remove();
      this.rows.delete(number);
    }
    if (!nodes.some((node) => node.number === this.spotlight && node.regions > 0)) this.spotlight = undefined;
    for (const [position, node] of nodes.entries()) {
      const row = this.rows.get(node.number) ?? this.addRow(node, position);
      row.show(node, isLive, node.number === this.spotlight);
    }
    // A node that is gone lacks a row only if the demo has dropped it from its list.
    const needsLine = ({ machine, kind }: Fault) => kind !== "gone" && !nodes.some((node) => node.address === machine);
    const faults = (cluster?.faults ?? []).filter(needsLine);
    setText(this.otherFaults, faults.map((fault) => `${fault.machine} · ${faultText(fault)}`).join("\n"));
    this.drainDialog.show(nodes, cluster?.node);
  }

  private addRow(node: ClusterNode, position: number): Row {
    const row = new Row(node);
    row.badge.addEventListener("click", () => {
      this.spotlight = this.spotlight === node.number ? undefined : node.number;
      this.redraw();
    });
    row.drain.addEventListener("click", () => {
      this.drainDialog.open(row.node);
      this.redraw();
    });
    this.rows.set(node.number, row);
    this.list.insertBefore(row.element, this.list.children.item(position));
    return row;
  }
}

/** Returns the translated kind of a fault, and the node's own explanation in English. */
const faultText = ({ kind, detail }: Fault) => `${textOf(`fault.${kind}`) || kind} · ${detail}`;

class Row {
  node: ClusterNode;
  readonly element: HTMLElement;
  readonly badge: HTMLButtonElement;
  readonly drain = h("button", { class: "drain" }, t("node.drain"));
  private readonly kill = h("button", { class: "kill danger" }, t("node.kill"));
  private readonly freeze = h("button", { class: "freeze" });
  private readonly state = h("strong", { class: "state" });
  private readonly regions = h("span", { class: "regions from-node" });
  private readonly jobs = h("span", { class: "jobs from-node", title: t("node.jobsHelp") }, t("node.jobs"));
  private readonly facts = h("small", { class: "from-node" });
  private readonly faults = h("small", { class: "fault" });

  constructor(node: ClusterNode) {
    const { number } = node;
    this.node = node;
    const label = t("node.spotlight", { number });
    this.badge = h("button", { class: "badge", title: label, "aria-label": label }, String(number));
    this.badge.style.setProperty("--colour", node.colour);
    this.kill.addEventListener("click", () => act({ action: "kill", number }));
    this.freeze.addEventListener("click", () => {
      void act({ action: this.node.state === "frozen" ? "resume" : "freeze", number });
    });
    const buttons = h("div", { class: "buttons", role: "group", "aria-label": t("node.name", { number }) }, this.drain);
    if (node.process !== undefined) buttons.prepend(this.kill, this.freeze);
    const summary = h("div", { class: "summary" }, this.state, this.regions, this.jobs);
    this.element = h("li", { id: `node-${number}` }, this.badge, summary, buttons, this.facts, this.faults);
  }

  show(node: ClusterNode, isLive: boolean, hasSpotlight: boolean): void {
    const { member, process, state } = node;
    const down = isDown(node);
    this.node = node;
    this.element.dataset["state"] = state;
    this.element.classList.toggle("up", isUp(node));
    this.element.classList.toggle("down", down);
    this.badge.setAttribute("aria-pressed", String(hasSpotlight));
    setText(this.state, t(`state.${state}`));
    setText(this.regions, node.regions > 0 || state === "serving" ? t("node.regions", { n: node.regions }) : "");
    this.jobs.hidden = !node.runsJobs || down;

    const sessions = member?.heard && !down ? t("node.sessions", { n: member.sessions }) : "";
    const load = node.perSecond === undefined || down ? "" : t("node.load", { rate: Math.round(node.perSecond) });
    const facts = [load, sessions, node.address === NO_ADDRESS ? "" : node.address, member?.version];
    setText(this.facts, facts.filter(Boolean).join(" · "));
    const isExplained = state === "killed" || state === "frozen";
    setText(this.faults, isExplained ? "" : node.faults.map(faultText).join("\n"));

    const ended = process === undefined ? member === undefined : hasEnded(process);
    this.kill.hidden = this.freeze.hidden = this.drain.hidden = ended;
    this.drain.disabled = !isLive || down || member === undefined;
    this.freeze.disabled = process?.state === "starting";
    setText(this.freeze, state === "frozen" ? t("node.resume") : t("node.freeze"));
  }
}
