// Lays out the page, polls the server, and passes what it learns to each part.

import { h, setText } from "../page/base/dom.ts";
import { spoken, t } from "../page/base/i18n.ts";
import { dateLocale } from "../page/base/time.ts";
import type { MapState } from "../protocol/api.gen.ts";
import { BalancePanel } from "./balance-panel.ts";
import { Changes } from "./changes.ts";
import { DemoPanel } from "./demo-panel.ts";
import { Graph } from "./graph.ts";
import { MapPanel } from "./map-panel.ts";
import { NodeList } from "./node-list.ts";
import { Roster } from "./nodes.ts";
import { Layout } from "./regions.ts";
import { poll, POLL_TIMEOUT_MS, SLOW_TIMEOUT_MS, type Contact, type Demo } from "./server.ts";
import { answerMs, mergeSamples, type Sample } from "./traffic.ts";

/** The log drops its oldest line when it has more. */
const LOG_LINES_MAX = 50;

export class Page {
  private state: MapState | undefined;
  private layout: Layout | undefined;
  private clockOffsetMs = 0; // the node's time minus this device's, to within a second
  private stateAtMs = 0;
  private contact: Contact = "connecting";
  private demo: Demo | undefined;
  private demoContact: Contact = "connecting";
  private samples: Sample[] = [];
  private readonly roster = new Roster();
  private readonly changes = new Changes();

  private readonly about = h("p", {}, t("page.about"));
  private readonly status = h("span", { id: "status" });
  private readonly outage = h("p", { id: "outage", class: "alarm", role: "alert" });
  private readonly log = h("div", { id: "log", class: "scrolls", role: "log", tabindex: 0 });
  private readonly mapPanel = new MapPanel(() => this.show());
  private readonly nodeList = new NodeList(() => this.show());
  private readonly balancePanel = new BalancePanel();
  private readonly demoPanel: DemoPanel | undefined;
  private readonly graphs = [
    new Graph("accepted", (sample) => sample.accepted),
    new Graph("refused", (sample) => sample.refused),
    new Graph("time", answerMs),
  ];

  constructor(isDemo: boolean) {
    const { map } = this.mapPanel;
    this.demoPanel = isDemo ? new DemoPanel((tile) => map.select({ anchor: tile, head: tile })) : undefined;
  }

  start(): void {
    this.layOut();
    this.show();
    window.addEventListener("resize", () => this.show());
    void poll("board.png", SLOW_TIMEOUT_MS, (response) => this.mapPanel.map.readPicture(response));
    void poll("state", POLL_TIMEOUT_MS, (response) => this.readState(response), (contact) => {
      this.contact = contact;
      this.show();
    });
    if (this.demoPanel === undefined) return;
    void poll("demo", POLL_TIMEOUT_MS, (response) => this.readDemo(response), (contact) => {
      this.demoContact = contact;
      this.show();
    });
  }

  private layOut(): void {
    const demo = this.demoPanel;
    const title = h("div", { class: "bar" }, h("h1", {}, t("page.title")), demo?.link ?? "", this.status);
    const nodesTitle = h("div", { class: "bar" }, h("h2", {}, t("page.nodes")), demo?.store ?? "", demo?.add ?? "");
    const graphs = [...this.graphs.map((graph) => graph.element), h("small", {}, t("graph.period"))];
    const side = h("div", { id: "side" },
      h("section", { id: "nodes-card", class: "card" }, nodesTitle, this.nodeList.element, this.balancePanel.element),
      h("section", { id: "log-card", class: "card" }, h("h2", {}, t("page.log")), this.log),
      h("section", { id: "graphs", class: "card from-node" }, ...graphs),
      demo?.counter ?? "",
    );
    document.body.append(
      this.outage,
      h("header", {}, title, demo?.guide ?? this.about),
      h("main", {}, this.mapPanel.element, side),
    );
  }

  private async readState(response: Response): Promise<void> {
    const nowMs = Date.now();
    const state = (await response.json()) as MapState;
    this.layout = new Layout(state.regions);
    this.state = state;
    this.stateAtMs = nowMs;
    this.clockOffsetMs = Date.parse(response.headers.get("Date") ?? "") - nowMs || 0;
    this.samples = mergeSamples(this.samples, state.traffic ?? [], nowMs);
  }

  private async readDemo(response: Response): Promise<void> {
    this.demo = (await response.json()) as Demo;
  }

  private show(): void {
    const { state, layout, demo } = this;
    const nowMs = Date.now();
    const outage = this.outageText();
    const contact = outage === "" ? this.contact : "lost";
    const isStoreDown = state?.cluster.store_down === true;
    const status = contact === "live" && isStoreDown ? "storeDown" : contact;
    document.body.dataset["contact"] = this.status.dataset["state"] = status;
    setText(this.status, t(`contact.${status}`));
    const age = state === undefined ? "" : t("outage.since", { time: this.timeText(this.stateAtMs) });
    const storeOutage = status === "storeDown" ? t("outage.store") : "";
    setText(this.outage, outage === "" ? storeOutage : `${outage} ${age}`);
    for (const graph of this.graphs) graph.show(this.samples, nowMs);
    if (this.demoPanel !== undefined) {
      if (demo === undefined) return; // the nodes' numbers are not known yet
      this.demoPanel.show(demo, this.demoContact === "live");
    }

    const nodes = this.roster.list(state, demo?.nodes, nowMs);
    this.nodeList.show(nodes, state?.cluster, contact === "live");
    if (state === undefined || layout === undefined) return;
    const isCluster = nodes.filter(({ member }) => !member?.edge).length > 1;
    setText(this.about, isCluster ? t("page.about") : t("page.aboutOne"));
    this.mapPanel.show({ layout, nodes, spotlight: this.nodeList.spotlight }, status === "live");
    this.balancePanel.show(status === "live" ? state.balance : undefined, nodes);
    for (const sentence of this.changes.describe(nodes, layout, isStoreDown, nowMs)) this.addToLog(sentence, nowMs);
  }

  /** Returns why the page is out of date, or "" if it is not. */
  private outageText(): string {
    if (this.contact === "denied") return t("outage.denied");
    if (this.demoContact === "lost") return t("outage.demo");
    if (this.demo?.nodes.every(({ state }) => state !== "running")) {
      return this.demo.nodes.some(({ state }) => state === "frozen") ? t("outage.frozen") : t("outage.none");
    }
    return this.contact === "lost" ? t("outage.node") : "";
  }

  /** Formats a time of this device by the node's clock, so that it matches the node's log. */
  private timeText(ms: number): string {
    return new Date(ms + this.clockOffsetMs).toLocaleTimeString(dateLocale(spoken()), { hourCycle: "h23" });
  }

  private addToLog(sentence: string, nowMs: number): void {
    this.log.append(h("p", {}, h("time", {}, this.timeText(nowMs)), h("span", {}, sentence)));
    if (this.log.childElementCount > LOG_LINES_MAX) this.log.firstElementChild!.remove();
    this.log.scrollTop = this.log.scrollHeight;
  }
}
