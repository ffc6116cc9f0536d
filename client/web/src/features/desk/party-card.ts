// One party's card: a picture of only their tiles, facts about them, and a tick box.

import { agoWords, h, t, userWords } from "../../app.js";
import type { Party } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";

/** A picture is at least this many tiles wide and high, so that one tile does not look like a large square. */
const PICTURE_TILES_MIN = 12;
/** A card names this many of the pictures that its party has painted over. */
const COVERED_SHOWN = 3;

export interface PartyCard {
  readonly party: Party;
  readonly box: HTMLInputElement;
  readonly element: HTMLElement;
}

/** index is the card's place in the list, from 0. */
export function partyCard(desk: Desk, party: Party, index: number): PartyCard {
  const box = h("input", { type: "checkbox" });
  const covered = (party.covered ?? []).slice(0, COVERED_SHOWN).map((other) => other + 1);
  const element = h("label", { class: "desk-party" },
    box,
    h("b", {}, String(index + 1)),
    picture(desk, party),
    h("strong", {}, party.names === 1 ? userWords(party.sample[0]!) : t("desk.party.people", { n: party.names })),
    party.reported ? h("em", {}, party.names === 1 ? t("desk.party.reported") : t("desk.party.oneReported")) : "",
    h("span", {}, t("desk.party.began", { ago: agoWords(desk.nowMs - party.since_ms) })),
    covered.length > 0 ? h("span", {}, t("desk.party.covered", { numbers: covered.join(", ") })) : "",
  );
  return { party, box, element };
}

/** Draws the party's tiles. All other pixels stay transparent. */
function picture(desk: Desk, { rect, tiles }: Party): HTMLCanvasElement {
  const width = Math.max(PICTURE_TILES_MIN, rect.width);
  const height = Math.max(PICTURE_TILES_MIN, rect.height);
  const canvas = h("canvas", { width, height, "aria-hidden": "true" });
  const ctx = canvas.getContext("2d")!;
  const image = ctx.createImageData(rect.width, rect.height);
  const pixels = new DataView(image.data.buffer);
  const { palette } = desk.page.session.settings!;
  for (let i = 0; i < tiles.length; i += 2) {
    const { rgb } = palette[tiles[i + 1]!] ?? palette[0]!;
    pixels.setUint32(4 * tiles[i]!, (rgb << 8) | 0xff);
  }
  ctx.putImageData(image, (width - rect.width) >> 1, (height - rect.height) >> 1);
  return canvas;
}
