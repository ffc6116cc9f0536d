// Describes what has changed in the cluster, in sentences for the page's log.

import { spoken, t } from "../page/base/i18n.ts";
import { isDown, isUp, MISSING_MS, type ClusterNode } from "./nodes.ts";
import { covers, isMoved, sameRect, type Layout, type Region } from "./regions.ts";

/** Compares each state of the cluster with the last one that it has described. */
export class Changes {
  private nodes: readonly ClusterNode[] = [];
  private layout: Layout | undefined;
  private isStoreDown = false;
  /** The numbers of the nodes that have been up, and whether the log last called them so. */
  private readonly up = new Map<number, boolean>();
  private describedAtMs = 0;

  /** Returns the new sentences. */
  describe(nodes: readonly ClusterNode[], layout: Layout, isStoreDown: boolean, nowMs: number): string[] {
    const store = isStoreDown === this.isStoreDown ? [] : [t(isStoreDown ? "log.storeDown" : "log.storeBack")];
    this.isStoreDown = isStoreDown;
    return [...store, ...this.describeCluster(nodes, layout, nowMs)];
  }

  /** It waits a moment for the cause of a move, so that the log names the cause first. */
  private describeCluster(nodes: readonly ClusterNode[], layout: Layout, nowMs: number): string[] {
    const isKnown = ({ owner }: Region) => owner === "" || nodes.some((node) => node.address === owner);
    const isUnclear = !layout.regions.every(isKnown) || nodes.some(({ state }) => state === "missing");
    if (isUnclear && nowMs - this.describedAtMs < MISSING_MS) return [];

    const left = this.nodes.filter((old) => this.up.get(old.number) && !nodes.some((n) => n.number === old.number));
    for (const { number } of left) this.up.set(number, false);
    let sentences = [
      ...left.map(({ number }) => t("log.left", { number })),
      ...nodes.flatMap((node) => this.describeNode(node)),
    ];
    if (this.layout === undefined) sentences = [describeLayout(layout)];
    else sentences.push(...describeRegions(this.layout, layout, [...nodes, ...this.nodes]));

    this.nodes = nodes;
    this.layout = layout;
    this.describedAtMs = nowMs;
    return sentences;
  }

  private describeNode(node: ClusterNode): string[] {
    const { number, state } = node;
    const wasUp = this.up.get(number);
    const wasFrozen = this.nodes.some((old) => old.number === number && old.state === "frozen");
    if (wasFrozen && node.process?.state === "running") return [t("log.resumed", { number })];
    if (isUp(node) || (node.regions > 0 && !isDown(node) && state !== "excluded" && state !== "waking")) {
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

function describeLayout(layout: Layout): string {
  const n = layout.regions.length;
  return layout.isGrid() ? t("log.grid", { n, size: layout.size }) : t("log.mixed", { count: n });
}

/** Describes splits and merges, and then moves. Any other change of the shapes gets one sentence on the result. */
function describeRegions(before: Layout, now: Layout, nodes: readonly ClusterNode[]): string[] {
  const reshaped = now.regions.filter((region) => !sameRect(region, before.regionAt(region)));
  const parts = reshaped.filter((region) => covers(before.regionAt(region), region));
  const wholes = reshaped.filter((region) => covers(region, before.regionAt(region)));
  const isResized = now.size !== before.size || now.width !== before.width || now.height !== before.height;
  if (isResized || parts.length + wholes.length < reshaped.length) return [describeLayout(now)];

  const sentences = [];
  const split = new Set(parts.map((part) => before.regionAt(part)));
  if (parts.length > 0) sentences.push(t("log.split", { n: split.size, parts: parts.length }));
  const merged = before.regions.filter((old) => !covers(old, now.regionAt(old)));
  if (wholes.length > 0) sentences.push(t("log.merged", { count: merged.length, wholes: wholes.length }));
  return [...sentences, ...describeMoves(before, now, nodes)];
}

/** Describes what operators have moved or returned to the hash, and then what the cluster has moved by itself. */
function describeMoves(before: Layout, now: Layout, nodes: readonly ClusterNode[]): string[] {
  const numbersOf = (addresses: readonly (string | undefined)[]) => {
    const wanted = new Set(addresses);
    const found = nodes.filter(({ address }) => address !== "" && wanted.has(address));
    return [...new Set(found.map(({ number }) => number))].sort((a, b) => a - b);
  };
  const sentences = [];
  const isOrdered = (region: Region) => isMoved(region) && region.movedTo !== before.regionAt(region).movedTo;
  const ordered = now.regions.filter(isOrdered);
  if (ordered.length > 0) {
    const to = nameNodes("log.to", numbersOf(ordered.map(({ movedTo }) => movedTo)));
    sentences.push(t("log.ordered", { n: ordered.length, to }));
  }
  const returned = before.regions.filter((old) => isMoved(old) && !isMoved(now.regionAt(old)));
  if (returned.length > 0) sentences.push(t("log.returned", { n: returned.length }));

  const moved = now.regions.filter((r) => r.owner !== before.regionAt(r).owner && !isOrdered(r));
  if (moved.length === 0) return sentences;
  const from = numbersOf(moved.map((region) => before.regionAt(region).owner));
  const to = numbersOf(moved.map(({ owner }) => owner));
  if (to.length === 0) return [...sentences, t("log.orphaned")];
  const values = { n: moved.length, from: nameNodes("log.from", from), to: nameNodes("log.to", to) };
  return [...sentences, t(from.length === 0 ? "log.assigned" : "log.moved", values)];
}

/** Returns a phrase such as "to nodes 1 and 3". */
function nameNodes(key: string, numbers: readonly number[]): string {
  return t(key, { n: numbers.length, list: new Intl.ListFormat(spoken()).format(numbers.map(String)) });
}
