// States of the operators' page, drawn as text.

import type { ClusterReport, MapState, NodeReport } from "../src/protocol/api.gen.ts";

export const member = (address: string, more: Partial<NodeReport> = {}) =>
  ({ address, serving: true, heard: true, ready: true, ...more }) as NodeReport;

/**
 * Returns the state of a board. The picture has a character for each block, and a space between two rows.
 * A letter begins a region, and is the address of its owner. A capital means that an operator has moved it there.
 * "-" begins a region without an owner. "<" and "^" continue the region to the left and the region above.
 */
export function boardOf(picture: string, cluster: Partial<ClusterReport> = {}): MapState {
  const rows = picture.split(" ").map((row) => row.split(""));
  const regions = rows.flatMap((row, y) => row.flatMap((letter, x) => {
    if ("<^".includes(letter)) return [];
    let [width, height] = [1, 1];
    while (row[x + width] === "<") width++;
    while (rows[y + height]?.[x] === "^") height++;
    const owner = letter.toLowerCase().replace("-", "");
    return [{ owner, isMoved: /[A-Z]/.test(letter), rect: [x, y, width, height].map((blocks) => 100 * blocks) }];
  }));
  const addresses = [...new Set(regions.map(({ owner }) => owner))];
  return {
    cluster: { node: "a", members: addresses.filter(Boolean).map((address) => member(address)), ...cluster },
    regions: {
      width: 100 * rows[0].length, height: 100 * rows.length, size: 100, addresses,
      rect: regions.map(({ rect }) => rect),
      owner: regions.map(({ owner }) => addresses.indexOf(owner)),
      moved: Object.fromEntries(regions.flatMap(({ owner, isMoved }, index) => (isMoved ? [[index, owner]] : []))),
      per_second: regions.map(() => 0.1), wait_ms: regions.map(() => 2), refused_per_second: regions.map(() => 0),
    },
    balance: { settings_version: 1, changes: [], nodes: [] },
  };
}
