// The step that shows one picture for each party at a spot. The moderator chooses what goes, and whether to ban.

import { h, setText, t } from "../../app.js";
import type { Painter, Painters, Parties, Party, Rect, Report } from "../../protocol/api.gen.ts";
import { BanFields } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { chooseNames } from "./network-groups.ts";
import { partyCard, type PartyCard } from "./party-card.ts";
import { openPreview, type Plan } from "./preview.ts";
import { planRemoval, planTilesOnly, REMOVAL_USERS_MAX, type Sanctions } from "./rollback.ts";
import { union } from "./scope.ts";
import { messageOf } from "./server.ts";
import { check, hint, row, stack } from "./widgets.ts";

/** The board shows this many tiles around the chosen pictures, so that the moderator sees what is left. */
const MARGIN_TILES = 6;
/** Further pictures wait behind a button. */
const PICTURES_SHOWN = 6;

type Tile = Pick<Rect, "x" | "y">;

/** What a search starts from. A tile is "X,Y". */
type Lead = { readonly report: string } | { readonly removal: string } | { readonly tile: string };

export const findParties = (desk: Desk, lead: Lead) => desk.server.get<Parties>(`parties?${new URLSearchParams(lead)}`);

/** Opens the step for at least one party. A removal settles the report, if there is one. */
export function showParties(desk: Desk, found: Parties, report?: Report): Promise<void> {
  return new PartiesStep(desk, found, report).open();
}

class PartiesStep {
  readonly #desk: Desk;
  readonly #report: Report | undefined;
  readonly #leftOut: number;
  readonly #cards: PartyCard[] = [];
  /** The IDs that the moderator has unticked in the list of names. */
  readonly #spared = new Set<string>();

  readonly #advice = h("p", { class: "desk-hint desk-advice", role: "status" });
  readonly #grid = h("div", { class: "desk-parties" });
  readonly #more: HTMLElement;
  readonly #checkNames: HTMLButtonElement;
  readonly #ban = h("input", { type: "checkbox" });
  readonly #banLabel = h("span");
  readonly #banFields: BanFields;
  readonly #everywhere = h("input", { type: "checkbox", checked: true });
  readonly #close = h("input", { type: "checkbox" });
  readonly #closeOption = stack(check(this.#close, t("desk.closeNetwork")), hint(t("desk.networkIsBlock")));
  readonly #banOptions: HTMLElement;

  constructor(desk: Desk, found: Parties, report: Report | undefined) {
    this.#desk = desk;
    this.#report = report;
    this.#leftOut = found.left_out;
    for (const [i, party] of found.parties.entries()) this.#addCard(party).element.hidden = i >= PICTURES_SHOWN;
    this.#more = desk.button(t("desk.party.more"), () => this.#showAll());
    this.#checkNames = desk.button(`${t("desk.chooseNames")}…`, () => this.#chooseNames());
    this.#banFields = new BanFields(desk, "ticked");
    this.#banOptions = stack(this.#banFields.element, check(this.#everywhere, t("desk.everywhere")), this.#closeOption);
  }

  async open(): Promise<void> {
    const desk = this.#desk;
    const { placing } = desk.page;
    const listPainters = () => {
      const { rect, since_ms } = this.#cards[0]!.party;
      desk.closeStep();
      desk.showPainters(withMargin(desk, rect), { since_ms });
    };
    const leftOut = this.#leftOut > 0 ? hint(t("desk.party.leftOut", { n: this.#leftOut })) : "";
    this.#update();
    await openPreview(desk, {
      words: () => [t("desk.party.title"), this.#ban.checked ? t("desk.party.removeAndBan") : t("desk.party.remove")],
      isQuestion: true,
      above: [this.#advice, this.#grid, this.#more, leftOut],
      controls: [this.#banOptions, row(this.#checkNames, desk.button(t("desk.chooseByHand"), listPainters))],
      pinned: check(this.#ban, this.#banLabel),
      key: () => [this.#users, this.#chosen.length > 0 && this.#scope, this.#ban.checked, this.#everywhere.checked],
      plan: () => this.#plan(),
      onChange: () => this.#update(),
      onClose: () => (placing.onPick = null),
    });
    placing.onPick = (tile) => void this.#addPainter(tile).catch((err) => desk.showNotice("bad", messageOf(err)));
  }

  get #chosen(): Party[] {
    return this.#cards.filter((card) => card.box.checked).map((card) => card.party);
  }

  get #members(): string[] {
    return [...new Set(this.#chosen.flatMap((party) => party.users))];
  }

  get #users(): string[] {
    return this.#members.filter((id) => !this.#spared.has(id)).slice(0, REMOVAL_USERS_MAX);
  }

  /** The users without moderators and hosts, whom a removal leaves out. */
  get #players(): string[] {
    const staff = new Set(this.#chosen.flatMap((party) => party.staff ?? []));
    return this.#users.filter((id) => !staff.has(id));
  }

  /** The area and the period of the chosen pictures. At least one must be chosen. */
  get #scope(): { rect: Rect; since_ms: number } {
    return {
      rect: this.#chosen.map((party) => party.rect).reduce(union),
      since_ms: Math.min(...this.#chosen.map((party) => party.since_ms)),
    };
  }

  /** The network from which all chosen people have joined, if they are several. */
  get #network(): string | undefined {
    const networks = new Set(this.#chosen.map((party) => party.network));
    return networks.size === 1 && this.#users.length > 1 ? [...networks][0] : undefined;
  }

  #addCard(party: Party): PartyCard {
    const card = partyCard(this.#desk, party, this.#cards.length);
    this.#cards.push(card);
    this.#grid.append(card.element);
    return card;
  }

  #showAll(): void {
    for (const card of this.#cards) card.element.hidden = false;
    this.#cards[PICTURES_SHOWN]!.box.focus();
    this.#update();
  }

  /** Adapts the controls to what is chosen. */
  #update(): void {
    const n = this.#players.length;
    const isEmpty = this.#chosen.length === 0;
    setText(this.#advice, isEmpty ? t("desk.party.advice") : t("desk.party.tapRest"));
    setText(this.#banLabel, n === 0 ? t("desk.party.banNobody") : t("desk.party.ban", { n }));
    this.#ban.disabled = n === 0;
    this.#ban.checked &&= n > 0;
    this.#banOptions.hidden = !this.#ban.checked;
    this.#closeOption.hidden = !this.#network;
    this.#checkNames.hidden = isEmpty;
    this.#more.hidden = this.#cards.every((card) => !card.element.hidden);
  }

  async #plan(): Promise<Plan> {
    const desk = this.#desk;
    const users = this.#users;
    if (users.length === 0) return this.#emptyPlan();
    const { rect, since_ms } = this.#scope;
    const isEverywhere = this.#ban.checked && this.#everywhere.checked;
    const request = { users, since_ms, rect: isEverywhere ? undefined : rect };
    const plan = this.#ban.checked
      ? await planRemoval(desk, request, () => this.#sanctions())
      : await planTilesOnly(desk, request, this.#players);
    const { run } = plan;
    const cut = users.length === REMOVAL_USERS_MAX ? hint(t("desk.crowdCut", { n: REMOVAL_USERS_MAX })) : "";
    return {
      ...plan,
      view: withMargin(desk, rect),
      summary: [...plan.summary, cut],
      run: run && (() => run().then(() => this.#settleReport())),
    };
  }

  /** Shows the spot as it is, and changes nothing. */
  #emptyPlan(): Plan {
    const area = withMargin(this.#desk, this.#cards[0]!.party.rect);
    const result = { tiles: 0, picture: area };
    return { ...result, area, summary: [], run: null, repeat: () => Promise.resolve(result) };
  }

  #sanctions(): Sanctions {
    const { untilMs, reason } = this.#banFields.read();
    const network = this.#close.checked && this.#network;
    return { ban_until_ms: untilMs, reason, ...(network && { close_network: network }) };
  }

  /** A rollback settles a report only if it hides the reported tile. That tile may belong to an innocent party. */
  async #settleReport(): Promise<void> {
    const { server } = this.#desk;
    const id = this.#report?.id;
    if (!id || this.#cards[0]!.box.checked) return;
    // After a failure, the report stays in the list. The notice of the removal, with its Undo, matters more.
    await server.send("POST", `reports/${id}`, { state: "settled" }).catch(() => {});
    await server.refresh();
  }

  /** Chooses the person whose placement the preview shows on a tile. */
  async #addPainter(tile: Tile): Promise<void> {
    const { parties } = await findParties(this.#desk, { tile: `${tile.x},${tile.y}` });
    if (!this.#grid.isConnected) return;
    const party = parties.find((painter) => !this.#removes(painter, tile));
    if (!party) return setText(this.#advice, t("desk.party.noPainter"));
    const keyOf = ({ users, since_ms, rect }: Party) => JSON.stringify([users, since_ms, rect]);
    const card = this.#cards.find((known) => keyOf(known.party) === keyOf(party)) ?? this.#addCard(party);
    this.#spared.delete(party.users[0]!);
    card.element.hidden = false;
    card.box.checked = true;
    card.box.dispatchEvent(new Event("change", { bubbles: true }));
    card.element.scrollIntoView({ block: "nearest" });
  }

  /** Whether the choice already takes one painter's placement from a tile. */
  #removes(painter: Party, { x, y }: Tile): boolean {
    if (!this.#users.includes(painter.users[0]!)) return false;
    const { rect, since_ms } = this.#scope;
    const isInside = x >= rect.x && x < rect.x + rect.width && y >= rect.y && y < rect.y + rect.height;
    return isInside && painter.since_ms >= since_ms;
  }

  /** Lists the chosen people, so that the moderator can spare some. */
  async #chooseNames(): Promise<void> {
    const { rect: { x, y, width, height }, since_ms } = this.#scope;
    const query = `rect=${[x, y, width, height].join()}&since_ms=${since_ms}&limit=${REMOVAL_USERS_MAX}`;
    const { people } = await this.#desk.server.get<Painters>(`painters?${query}`);
    const idOf = (p: Painter) => p.id ?? p.user;
    const ids = new Set(this.#members);
    const members = people.filter((p) => ids.has(idOf(p)));
    chooseNames(this.#desk, members, members.filter((p) => !this.#spared.has(idOf(p))), (ticked) => {
      for (const p of members) this.#spared.add(idOf(p));
      for (const p of ticked) this.#spared.delete(idOf(p));
      return this.open();
    });
  }
}

function withMargin({ settings }: Desk, { x, y, width, height }: Rect): Rect {
  const [left, top] = [Math.max(0, x - MARGIN_TILES), Math.max(0, y - MARGIN_TILES)];
  // The spot may lie outside a board that has shrunk.
  const right = Math.max(x + width, Math.min(settings.width, x + width + MARGIN_TILES));
  const bottom = Math.max(y + height, Math.min(settings.height, y + height + MARGIN_TILES));
  return { x: left, y: top, width: right - left, height: bottom - top };
}
