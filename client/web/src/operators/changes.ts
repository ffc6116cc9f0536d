// Describes what has changed in the cluster, in sentences for the page's log.

import { spoken, t } from "../page/base/i18n.ts";
import type { MapRegions } from "../protocol/api.gen.ts";
import { isDown, isUp, MISSING_MS, type ClusterNode } from "./nodes.ts";
import { movedRegions, ownerOf, sameGrid } from "./regions.ts";

/** Compares each state of the cluster with the last one that it has described. */
export class Changes {
  private nodes: readonly ClusterNode[] = [];
  private regions: MapRegions | undefined;
  /** The numbers of the nodes that have been up, and whether the log last called them so. */
  private readonly up = new Map<number, boolean>();
  private describedAtMs = 0;

  /** Returns the new sentences. It waits a moment for the cause of a move, so that the log names the cause first. */
  describe(nodes: readonly ClusterNode[], regions: MapRegions, nowMs: number): string[] {
    const isKnown = (address: string) => address === "" || nodes.some((node) => node.address === address);
    const isUnclear = !regions.addresses.every(isKnown) || nodes.some(({ state }) => state === "missing");
    if (isUnclear && nowMs - this.describedAtMs < MISSING_MS) return [];

    const left = this.nodes.filter((old) => this.up.get(old.number) && !nodes.some((n) => n.number === old.number));
    for (const { number } of left) this.up.set(number, false);
    let sentences = [
      ...left.map(({ number }) => t("log.left", { number })),
      ...nodes.flatMap((node) => this.describeNode(node)),
    ];
    if (this.regions === undefined) sentences = [describeGrid(regions)];
    else if (!sameGrid(this.regions, regions)) sentences.push(describeGrid(regions));
    else sentences.push(...describeMoves(this.regions, regions, [...nodes, ...this.nodes]));

    this.nodes = nodes;
    this.regions = regions;
    this.describedAtMs = nowMs;
    return sentences;
  }

  private describeNode(node: ClusterNode): string[] {
    const { number, state } = node;
    const wasUp = this.up.get(number);
    const wasFrozen = this.nodes.some((old) => old.number === number && old.state === "frozen");
    if (wasFrozen && node.process?.state === "running") return [t("log.resumed", { number })];
    if (isUp(node) || (node.regions > 0 && !isDown(node) && state !== "excluded")) {
      this.up.set(number, true);
      return wasUp ? [] : [t(wasUp === undefined ? "log.joined" : "log.back", { number })];
    }
    const hasChanged = this.nodes.some((old) => old.number === number && old.state !== state);
    const isCertain = state === "killed" || state === "frozen" || state === "stopped";
    const hasDroppedOut = wasUp && (state === "silent" || state === "passive" || state === "excluded");
    if (!hasChanged || !(isCertain || hasDroppedOut)) return [];
    this.up.set(number, false);
    return [t(`log.${state}`, { number })];
  }
}

const describeGrid = ({ owner, size }: MapRegions) => t("log.grid", { n: owner.length, size });

function describeMoves(before: MapRegions, now: MapRegions, nodes: readonly ClusterNode[]): string[] {
  const moved = movedRegions(before, now);
  if (moved.length === 0) return [];
  const ownersIn = (regions: MapRegions) => {
    const addresses = new Set(moved.map((index) => ownerOf(regions, index)));
    const owners = nodes.filter(({ address }) => address !== "" && addresses.has(address));
    return [...new Set(owners.map(({ number }) => number))].sort((a, b) => a - b);
  };
  const [from, to] = [ownersIn(before), ownersIn(now)];
  if (to.length === 0) return [t("log.orphaned")];
  const values = { n: moved.length, from: nameNodes("log.from", from), to: nameNodes("log.to", to) };
  return [t(from.length === 0 ? "log.assigned" : "log.moved", values)];
}

/** Returns a phrase such as "to nodes 1 and 3". */
function nameNodes(key: string, numbers: readonly number[]): string {
  return t(key, { n: numbers.length, list: new Intl.ListFormat(spoken()).format(numbers.map(String)) });
}
