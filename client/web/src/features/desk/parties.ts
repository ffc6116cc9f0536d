// The step that shows one picture for each party at a spot. The moderator chooses what goes, and whether to ban.
// For a ban, the pictures of the chosen people take the place of those of the parties.

import { h, setText, t } from "../../app.js";
import type { Parties, Party, Rect, Report } from "../../protocol/api.gen.ts";
import { BanFields } from "./bans.ts";
import { dismissButton, reasonsOf, reportersOf, settle } from "./close-report.ts";
import type { Desk } from "./desk.ts";
import { partyCard, type PartyCard } from "./party-card.ts";
import { PeopleCheck } from "./people-check.ts";
import { emptyPlan, openPreview, type Plan } from "./preview.ts";
import { painterPart, type PainterPart } from "./reasons.ts";
import {
  JOB_USERS_MAX, planRemoval, planTilesOnly, REMOVAL_USERS_MAX, type Request, type Sanctions,
} from "./rollback.ts";
import { union, type Period } from "./scope.ts";
import { codeOf, messageOf } from "./server.ts";
import { check, hint, stack, timeText } from "./widgets.ts";

/** The board shows this many tiles around the chosen pictures, so that the moderator sees what is left. */
const MARGIN_TILES = 6;
/** Further pictures wait behind a button. */
const PICTURES_SHOWN = 6;

type Tile = Pick<Rect, "x" | "y">;

/** What a search starts from. A tile is "X,Y". */
type Lead = { readonly report: string } | { readonly removal: string } | { readonly tile: string };

export const findParties = (desk: Desk, lead: Lead) => desk.server.get<Parties>(`parties?${new URLSearchParams(lead)}`);

/** Opens the step for at least one party. A removal settles the report, if there is one. */
export function showParties(desk: Desk, found: Parties, report?: Report, painter?: PainterPart): Promise<void> {
  return new PartiesStep(desk, found, report).open(painter);
}

/** Opens the step for the parties around a reported tile. */
export async function showPartiesOfReport(desk: Desk, report: Report): Promise<void> {
  const painter = await painterPart(desk, report);
  const showFailure = (err: unknown) => {
    // A name or a timing can be judged without the pictures.
    if (painter) desk.openStep({ title: painter.title, body: [painter.element, dismissButton(desk, report)] });
    showSearchFailure(desk, err, report);
  };
  const show = (found: Parties) => showParties(desk, found, report, painter);
  return findParties(desk, { report: report.id }).then(show, showFailure);
}

function listPainters(desk: Desk, rect: Rect, period?: Period): void {
  desk.closeStep();
  desk.showPainters(withMargin(desk, rect), period);
}

/** The server refuses to search a spot that is too busy. The notice then leads to the tab "Area". */
function showSearchFailure(desk: Desk, err: unknown, { x, y }: Tile): void {
  const area = desk.button(`${t("desk.tab.area")}…`, () => listPainters(desk, { x, y, width: 1, height: 1 }));
  desk.showNotice("bad", messageOf(err), codeOf(err) === "refused" ? area : "");
}

class PartiesStep {
  readonly #desk: Desk;
  readonly #report: Report | undefined;
  readonly #unlisted: number;
  readonly #cards: PartyCard[] = [];
  readonly #people: PeopleCheck;
  /** Taps on the board wait for each other, because the server runs only a few searches at a time. */
  #taps = Promise.resolve();

  readonly #advice = h("p", { class: "desk-hint desk-advice", role: "status" });
  readonly #grid = h("div", { class: "desk-parties" });
  readonly #more: HTMLElement;
  /** All that a ban hides. */
  readonly #choice = stack();
  /** Says which tiles a ban removes. */
  readonly #reach = h("p", { class: "desk-reach" });
  readonly #warning = h("p", { class: "desk-warning", role: "alert" });
  /** Says why the ban has lost its tick, until it is ticked again. */
  readonly #banEnded = h("p", { class: "desk-warning", role: "alert" });
  readonly #dismiss: HTMLElement | undefined;
  readonly #ban = h("input", { type: "checkbox" });
  readonly #banLabel = h("span");
  readonly #banFields: BanFields;
  readonly #everywhere = h("input", { type: "checkbox", checked: true });
  /** It stands above the people's pictures, because a crowd would push it far out of view. */
  readonly #everywhereOption = check(this.#everywhere, t("desk.everywhere"));
  readonly #close = h("input", { type: "checkbox" });
  readonly #closeOption = stack(check(this.#close, t("desk.closeNetwork")), hint(t("desk.networkIsBlock")));
  readonly #banOptions: HTMLElement;

  constructor(desk: Desk, found: Parties, report: Report | undefined) {
    this.#desk = desk;
    this.#report = report;
    this.#unlisted = found.left_out;
    this.#people = new PeopleCheck(desk, report ? reportersOf(report) : []);
    for (const [i, party] of found.parties.entries()) this.#addCard(party).element.hidden = i >= PICTURES_SHOWN;
    this.#more = desk.button(t("desk.party.more"), () => this.#showAll());
    this.#dismiss = report && dismissButton(desk, report);
    this.#ban.addEventListener("change", () => this.#choice.parentElement!.scrollTo(0, 0));
    this.#banFields = new BanFields(desk, "ticked");
    this.#banOptions = stack(this.#banFields.element, this.#closeOption);
  }

  async open(painter: PainterPart | undefined): Promise<void> {
    const desk = this.#desk;
    const { placing } = desk.page;
    const { rect, since_ms } = this.#cards[0]!.party;
    const byHand = desk.button(t("desk.chooseByHand"), () => listPainters(desk, rect, { since_ms }));
    const unlisted = this.#unlisted > 0 ? hint(t("desk.party.leftOut", { n: this.#unlisted })) : "";
    this.#choice.append(painter?.element ?? "", this.#advice, this.#grid, this.#more, unlisted);
    const words = (): [string, string] => (this.#ban.checked
      ? [t("desk.party.banTitle"), t("desk.party.removeAndBan")]
      : [painter?.title ?? t("desk.party.title"), t("desk.party.remove")]);
    this.#update();
    await openPreview(desk, {
      words,
      isQuestion: true,
      above: [this.#choice, this.#reach, this.#everywhereOption, this.#people.element],
      people: { check: this.#people, isBan: () => this.#ban.checked },
      controls: [this.#banOptions, byHand],
      pinned: {
        warnings: [this.#warning, this.#banEnded],
        controls: [check(this.#ban, this.#banLabel), this.#dismiss ?? ""],
      },
      key: () => [this.#users, this.#chosen.length > 0 && this.#scope, this.#ban.checked, this.#everywhere.checked],
      plan: () => this.#plan(),
      onChange: () => this.#update(),
      onClose: () => (placing.onPick = null),
    });
    placing.onPick = (tile) => {
      const seen = this.#request;
      this.#taps = this.#taps.then(() => this.#addPainter(tile, seen)).catch((e) => showSearchFailure(desk, e, tile));
    };
  }

  get #chosen(): Party[] {
    return this.#cards.filter((card) => card.box.checked).map((card) => card.party);
  }

  get #members(): string[] {
    return [...new Set(this.#chosen.flatMap((party) => party.users))].slice(0, REMOVAL_USERS_MAX);
  }

  get #users(): string[] {
    return this.#people.without(this.#members);
  }

  /** The members without moderators and hosts, whom a removal leaves out. */
  get #bannable(): string[] {
    const staff = new Set(this.#chosen.flatMap((party) => party.staff ?? []));
    return this.#members.filter((id) => !staff.has(id));
  }

  get #players(): string[] {
    return this.#people.without(this.#bannable);
  }

  /** The people whose own pictures the step shows. Without a ban, those of a small party are already beside it. */
  get #pictured(): string[] {
    if (this.#ban.checked) return this.#bannable;
    return this.#chosen.some(isLarge) ? this.#members : [];
  }

  /** The area and the period of the chosen pictures. At least one must be chosen. */
  get #scope(): { rect: Rect; since_ms: number } {
    return {
      rect: this.#chosen.map((party) => party.rect).reduce(union),
      since_ms: Math.min(...this.#chosen.map((party) => party.since_ms)),
    };
  }

  /** The rollback for the current choice, unless nobody is chosen. */
  get #request(): Request | undefined {
    const users = this.#users;
    if (users.length === 0) return undefined;
    const { rect, since_ms } = this.#scope;
    return { users, since_ms, rect: this.#ban.checked && this.#everywhere.checked ? undefined : rect };
  }

  get #leavesOutStaff(): boolean {
    return this.#ban.checked || this.#users.length > JOB_USERS_MAX;
  }

  /** The unticked cards that can lose tiles, because a rollback has one area and one period for all its users. */
  get #alsoHit(): PartyCard[] {
    const request = this.#request;
    if (!request) return [];
    const users = new Set(this.#leavesOutStaff ? this.#players : request.users);
    // A tap on the board chooses one person's part of a picture. The moderator wants that part to go.
    const singles = this.#chosen.filter((party) => party.names === 1);
    const isChosen = (id: string, lastMs: number) => singles.some((p) => p.users[0] === id && p.last_ms[0] === lastMs);
    const loses = (id: string, lastMs: number) => users.has(id) && lastMs >= request.since_ms && !isChosen(id, lastMs);
    return this.#cards.filter(({ box, party }) =>
      !box.checked && party.users.some((id, i) => loses(id, party.last_ms[i]!)) && hasTileIn(party, request.rect));
  }

  /** The network from which all chosen people have joined, if they are several. */
  get #network(): string | undefined {
    const networks = new Set(this.#chosen.map((party) => party.network));
    return networks.size === 1 && this.#users.length > 1 ? [...networks][0] : undefined;
  }

  #addCard(party: Party): PartyCard {
    const card = partyCard(this.#desk, party, this.#cards.length);
    const { leftOut } = this.#people;
    card.box.addEventListener("change", () => {
      if (card.box.checked) for (const id of party.users) leftOut.delete(id);
    });
    for (const { id, box } of card.members) {
      box.addEventListener("change", () => {
        // A tap on a member of an unticked party chooses only that person.
        const others = card.box.checked ? [] : party.users.filter((user) => !this.#users.includes(user));
        for (const other of others) leftOut.add(other);
        card.box.checked = true;
        leftOut[box.checked ? "delete" : "add"](id);
      });
    }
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
    for (const card of this.#cards) this.#updateTicks(card);
    const n = this.#players.length;
    const isEmpty = this.#chosen.length === 0;
    setText(this.#advice, isEmpty ? t("desk.party.advice") : t("desk.party.tapRest"));
    const length = this.#banFields.lengthText;
    setText(this.#banLabel, n === 0 ? t("desk.party.banNobody") : t("desk.party.ban", { n, length }));
    this.#ban.disabled = n === 0 && !this.#ban.checked;
    if (this.#ban.checked) setText(this.#banEnded, "");
    this.#choice.hidden = this.#ban.checked;
    this.#banOptions.hidden = !this.#ban.checked;
    this.#everywhereOption.hidden = !this.#ban.checked;
    this.#closeOption.hidden = !this.#network;
    if (this.#dismiss) this.#dismiss.hidden = !isEmpty;
    const alsoHit = this.#alsoHit;
    const numbers = alsoHit.map((card) => this.#cards.indexOf(card) + 1).join(", ");
    // A ban hides the numbered cards.
    const warning = this.#ban.checked ? t("desk.party.alsoHitUnticked") : t("desk.party.alsoHit", { numbers });
    setText(this.#warning, numbers && warning);
    setText(this.#reach, this.#ban.checked && !isEmpty ? this.#reachText() : "");
    for (const card of alsoHit) card.element.hidden = false;
    for (const card of this.#cards) card.referTo(this.#cards);
    this.#more.hidden = this.#cards.every((card) => !card.element.hidden);
  }

  #reachText(): string {
    const time = timeText(this.#scope.since_ms);
    return this.#everywhere.checked ? t("desk.party.goesEverywhere", { time }) : t("desk.party.goesHere", { time });
  }

  /** A card shows who is left out. If that is everybody, it loses its tick, unless their own pictures are open. */
  #updateTicks({ party, box, members }: PartyCard): void {
    const kept = this.#people.without(party.users);
    if (kept.length === 0 && !isLarge(party) && !this.#ban.checked) box.checked = false;
    box.indeterminate = box.checked && kept.length < party.users.length;
    for (const member of members) member.box.checked = box.checked && kept.includes(member.id);
  }

  async #plan(): Promise<Plan> {
    const desk = this.#desk;
    await this.#people.show(this.#pictured, this.#chosen.length > 0 ? this.#scope : undefined);
    const request = this.#request;
    if (!request) return emptyPlan(withMargin(desk, this.#cards[0]!.party.rect));
    const { rect } = this.#scope;
    const plan = this.#ban.checked
      ? await planRemoval(desk, request, () => this.#sanctions())
      : await planTilesOnly(desk, request, this.#players);
    const { run } = plan;
    const cut = this.#members.length === REMOVAL_USERS_MAX ? hint(t("desk.crowdCut", { n: REMOVAL_USERS_MAX })) : "";
    return {
      ...plan,
      view: withMargin(desk, rect),
      summary: [...plan.summary, cut],
      run: run && (() => run().then((rollback) => this.#settleReport(rollback))),
    };
  }

  #sanctions(): Sanctions {
    const { untilMs, reason } = this.#banFields.read();
    const network = this.#close.checked && this.#network;
    return { ban_until_ms: untilMs, reason, ...(network && { close_network: network }) };
  }

  /** By itself, a rollback settles a report only if it hides the reported tile. That tile's painter may be innocent. */
  async #settleReport(rollback: string | void): Promise<void> {
    const report = this.#report;
    if (!report || !rollback) return;
    // The moderator has seen the name above the pictures. So without the reason "picture", "text" means painted words.
    const drawing = reasonsOf(report).has("picture") ? "picture" : "text";
    await settle(this.#desk, report.id, [drawing, "other"], rollback);
  }

  /** Chooses the person whose placement the preview showed on a tile. seen is the rollback at the time of the tap. */
  async #addPainter(tile: Tile, seen: Request | undefined): Promise<void> {
    if (!this.#grid.isConnected) return;
    const { parties } = await findParties(this.#desk, { tile: `${tile.x},${tile.y}` });
    if (!this.#grid.isConnected) return;
    const isLeftOut = (painter: Party) => painter.staff !== undefined && this.#leavesOutStaff;
    const party = parties.find((painter) => isLeftOut(painter) || !seen || !removes(seen, painter, tile));
    if (!party || isLeftOut(party)) {
      const answer = party ? t("desk.party.staffTile") : t("desk.party.noPainter");
      if (this.#ban.checked) return this.#desk.showNotice("busy", answer); // a ban hides the advice
      setText(this.#advice, answer);
      this.#advice.scrollIntoView({ block: "nearest" });
      return;
    }
    // The moderator has to see a new person's picture before a ban.
    if (this.#ban.checked && !this.#users.includes(party.users[0]!)) {
      this.#ban.checked = false;
      setText(this.#banEnded, t("desk.party.banAgain"));
    }
    const keyOf = ({ users, since_ms, rect }: Party) => JSON.stringify([users, since_ms, rect]);
    const card = this.#cards.find((known) => keyOf(known.party) === keyOf(party)) ?? this.#addCard(party);
    card.element.hidden = false;
    card.box.checked = true;
    card.box.dispatchEvent(new Event("change", { bubbles: true }));
    card.element.scrollIntoView({ block: "nearest" });
  }
}

/** A large party comes without the pictures of its people. */
const isLarge = (party: Party) => party.names > 1 && !party.people;

/** Whether a rollback takes one painter's placement from a tile. */
function removes({ users, rect, since_ms }: Request, painter: Party, tile: Tile): boolean {
  return users.includes(painter.users[0]!) && contains(rect, tile) && painter.since_ms >= since_ms;
}

/** No area means the whole board. */
function contains(area: Rect | undefined, { x, y }: Tile): boolean {
  return !area || (x >= area.x && x < area.x + area.width && y >= area.y && y < area.y + area.height);
}

function hasTileIn({ rect, tiles }: Party, area: Rect | undefined): boolean {
  const tileAt = (index: number) => ({ x: rect.x + (index % rect.width), y: rect.y + Math.floor(index / rect.width) });
  return tiles.some((index, i) => i % 2 === 0 && contains(area, tileAt(index)));
}

function withMargin({ settings }: Desk, { x, y, width, height }: Rect): Rect {
  const [left, top] = [Math.max(0, x - MARGIN_TILES), Math.max(0, y - MARGIN_TILES)];
  // The spot may lie outside a board that has shrunk.
  const right = Math.max(x + width, Math.min(settings.width, x + width + MARGIN_TILES));
  const bottom = Math.max(y + height, Math.min(settings.height, y + height + MARGIN_TILES));
  return { x: left, y: top, width: right - left, height: bottom - top };
}
