// Combines the cluster's report and the demo's processes into one list of nodes, with stable numbers and colours.

import type { ClusterReport, Fault, MapState, NodeReport } from "../protocol/api.gen.ts";
import type { DemoNode } from "./server.ts";

/** Dark digits are readable on each. The first ones differ also for colour-blind people. */
const COLOURS = ["#4db2ff", "#ffa229", "#3ddba4", "#f58ad0", "#f0e442", "#b39bff", "#ff7d6b", "#9fe8f5", "#c9b08a"];

/** How long a node stays "missing". The cluster needs 3.5 s to say whether a member has died or has shut down. */
export const MISSING_MS = 5000;

/** How long a resumed node may take to find the others again. If it still has faults then, the page shows them. */
export const WAKING_MS = 15_000;

/**
 * A node is "passive" while it joins or drains, and "excluded" if a fault keeps it from owning regions.
 * It is "storeless" if it is not ready because the store is down for all.
 */
export type NodeState =
  | "serving" | "edge" | "unready" | "storeless" | "passive" | "excluded" | "starting" | "waking"
  | "missing" | "silent" | "frozen" | "killed" | "stopped";

export interface ClusterNode {
  readonly number: number;
  readonly colour: string;
  readonly address: string;
  readonly state: NodeState;
  readonly regions: number;
  /** The placements a second in its regions. It is undefined if the node cannot own regions. */
  readonly perSecond: number | undefined;
  readonly runsJobs: boolean;
  readonly faults: readonly Fault[];
  readonly member: NodeReport | undefined;
  readonly process: DemoNode | undefined;
}

export const isUp = ({ state }: ClusterNode) => state === "serving" || state === "edge";
export const isDown = ({ state }: ClusterNode) => ["missing", "silent", "frozen", "killed", "stopped"].includes(state);
/** Reports whether a node is down, and the others have not taken its regions yet. */
export const isDownWithRegions = (node: ClusterNode) => node.regions > 0 && isDown(node);
export const hasEnded = ({ state }: DemoNode) => state === "killed" || state === "stopped";

/** Reports whether no other node could take over the regions of this one. */
export function isLastOwner(node: ClusterNode, all: readonly ClusterNode[]): boolean {
  return !node.member?.edge && !all.some((other) => other.number !== node.number && other.state === "serving");
}

/** Remembers the nodes that the page has seen. */
export class Roster {
  private readonly numbers = new Map<string, number>();
  /** When each address was last a member. */
  private readonly memberAtMs = new Map<string, number>();
  /** When each address was last frozen. */
  private readonly frozenAtMs = new Map<string, number>();
  /** By number, for the listed nodes. */
  private colours = new Map<number, string>();

  /** Returns the nodes by number. In the demo, the processes decide which nodes there are. */
  list(state: MapState | undefined, processes: readonly DemoNode[] | undefined, nowMs: number): ClusterNode[] {
    const cluster = state?.cluster ?? { node: "", members: [] };
    for (const { address } of cluster.members) this.memberAtMs.set(address, nowMs);
    const listed = [...(processes ?? this.numberNodes(cluster, nowMs))].sort((a, b) => a.number - b.number);
    this.assignColours(listed.map(({ number }) => number));
    return listed.map(({ number, address }) => {
      const process = processes?.find((p) => p.number === number);
      const ownerIndex = address === "" ? -1 : state?.regions.addresses.indexOf(address);
      if (process?.state === "frozen") this.frozenAtMs.set(address, nowMs);
      const isWaking = nowMs - (this.frozenAtMs.get(address) ?? -Infinity) < WAKING_MS;
      let reported = this.stateOf(address, cluster);
      if (isWaking && reported !== "serving") reported = "waking";
      return {
        number, address, process,
        colour: this.colours.get(number)!,
        state: process !== undefined && process.state !== "running" ? process.state : reported,
        regions: state?.regions.owner.filter((index) => index === ownerIndex).length ?? 0,
        perSecond: state?.balance.nodes.find((node) => node.address === address)?.per_second,
        runsJobs: address === cluster.jobs_node,
        faults: isWaking ? [] : faultsOf(address, cluster),
        member: cluster.members.find((m) => m.address === address),
      };
    });
  }

  /** Returns the members, and the former members that are still worth a row. */
  private numberNodes(cluster: ClusterReport, nowMs: number): { number: number; address: string }[] {
    const recent = [...this.memberAtMs].filter(([, atMs]) => nowMs - atMs < MISSING_MS).map(([address]) => address);
    const faulty = (cluster.faults ?? []).filter(({ kind, machine }) => kind === "gone" || this.numbers.has(machine));
    const addresses = new Set([...recent, ...faulty.map(({ machine }) => machine), ...(cluster.stopped ?? [])]);
    return [...addresses].sort().map((address) => {
      if (!this.numbers.has(address)) this.numbers.set(address, this.numbers.size + 1);
      return { number: this.numbers.get(address)!, address };
    });
  }

  /** Gives each new node the colour of its number, or a free one if a listed node has that colour. */
  private assignColours(numbers: readonly number[]): void {
    this.colours = new Map([...this.colours].filter(([number]) => numbers.includes(number)));
    for (const number of numbers.filter((n) => !this.colours.has(n))) {
      const used = new Set(this.colours.values());
      const own = COLOURS[(number - 1) % COLOURS.length];
      this.colours.set(number, [own, ...COLOURS].find((colour) => !used.has(colour)) ?? own);
    }
  }

  private stateOf(address: string, cluster: ClusterReport): NodeState {
    const member = cluster.members.find((m) => m.address === address);
    const faults = faultsOf(address, cluster);
    if (faults.some(({ kind }) => kind === "gone")) return "silent";
    if (cluster.stopped?.includes(address)) return "stopped";
    if (faults.length > 0 && !(member?.heard && (member.serving || member.edge))) return "excluded";
    if (member === undefined) return this.memberAtMs.has(address) ? "missing" : "starting";
    if (!member.heard) return "starting";
    if (!member.serving && !member.edge) return "passive";
    if (!member.ready) return cluster.store_down ? "storeless" : "unready";
    return member.edge ? "edge" : "serving";
  }
}

function faultsOf(address: string, cluster: ClusterReport): Fault[] {
  return (cluster.faults ?? []).filter(({ machine }) => machine === address);
}
