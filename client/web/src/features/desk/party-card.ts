// One party's card: a picture of only their tiles, facts about them, and a tick box.
// A small party also has a card for each of its people.

import { h, setText, t, userWords } from "../../app.js";
import { keepDrawn } from "../../engine/canvas.ts";
import type { Party } from "../../protocol/api.gen.ts";
import { agoWords } from "../placements/words.ts";
import type { Desk } from "./desk.ts";
import { personCards, type PersonCard } from "./person-card.ts";

/** A picture is at least this many tiles wide and high, so that one tile does not look like a large square. */
const PICTURE_TILES_MIN = 12;
/** A card names this many of the pictures that its party has painted over. */
const COVERED_SHOWN = 3;

export interface PartyCard {
  readonly party: Party;
  readonly box: HTMLInputElement;
  /** Empty unless the party is small. */
  readonly members: readonly PersonCard[];
  readonly element: HTMLElement;
  /** Updates the lines that name other cards. They leave out hidden cards. */
  referTo(cards: readonly PartyCard[]): void;
}

/** index is the card's place in the list, from 0. */
export function partyCard(desk: Desk, party: Party, index: number): PartyCard {
  const box = h("input", { type: "checkbox" });
  const [samePeople, paintedOver] = [h("span"), h("span")];
  const users = new Set(party.users);
  const hasSamePeople = (other: Party) => other.names === party.names && other.users.every((id) => users.has(id));
  const referTo = (cards: readonly PartyCard[]) => {
    const twin = cards.findIndex((other, i) => i !== index && !other.element.hidden && hasSamePeople(other.party));
    setText(samePeople, twin >= 0 && party.names > 1 ? t("desk.party.samePeople", { number: twin + 1 }) : "");
    const covered = (party.covered ?? []).filter((i) => !cards[i]!.element.hidden);
    const numbers = covered.slice(0, COVERED_SHOWN).map((i) => i + 1).join(", ");
    setText(paintedOver, numbers && t("desk.party.covered", { numbers }));
  };
  const card = h("label", { class: "desk-party" },
    box,
    h("b", {}, String(index + 1)),
    picture(desk, party),
    h("strong", {}, party.names === 1 ? userWords(party.sample[0]!) : t("desk.peopleCount", { n: party.names })),
    samePeople,
    party.reported ? h("em", {}, party.names === 1 ? t("desk.party.reported") : t("desk.party.oneReported")) : "",
    h("span", {}, t("desk.party.began", { ago: agoWords(desk.nowMs - party.since_ms) })),
    paintedOver,
  );
  const members = personCards(desk, party.people ?? []);
  const people = h("div", { class: "desk-members" }, ...members.map((member) => member.element));
  const element = members.length > 0 ? h("div", { class: "desk-small-party" }, card, people) : card;
  return { party, box, members, element, referTo };
}

/** Draws the party's tiles. All other pixels stay transparent. */
function picture(desk: Desk, { rect, tiles }: Party): HTMLCanvasElement {
  const width = Math.max(PICTURE_TILES_MIN, rect.width);
  const height = Math.max(PICTURE_TILES_MIN, rect.height);
  const canvas = h("canvas", { width, height, "aria-hidden": "true" });
  const image = new ImageData(rect.width, rect.height);
  const pixels = new DataView(image.data.buffer);
  const { palette } = desk.page.session.settings!;
  for (let i = 0; i < tiles.length; i += 2) {
    const { rgb } = palette[tiles[i + 1]!] ?? palette[0]!;
    pixels.setUint32(4 * tiles[i]!, (rgb << 8) | 0xff);
  }
  return keepDrawn(canvas, (ctx) => ctx.putImageData(image, (width - rect.width) >> 1, (height - rect.height) >> 1));
}
