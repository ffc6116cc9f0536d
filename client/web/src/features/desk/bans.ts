// Banning users and lifting bans.

import { h, Refused, setText, t, userWords } from "../../app.js";
import type { Ban, HistoryPage } from "../../protocol/api.gen.ts";
import { userPath } from "../user-history/api.ts";
import type { Desk } from "./desk.ts";
import { nextOffset, PAGE_ROWS, pages, Search, type Page } from "./lists.ts";
import { PeopleCheck } from "./people-check.ts";
import { personPicture, pictureOfHistory } from "./person-card.ts";
import { MINUTE_MS } from "./schedule.ts";
import type { Scope } from "./scope.ts";
import { messageOf } from "./server.ts";
import {
  byText, check, countText, duration, field, hint, item, keyed, nameList, names, NAMES_MAX, question, quoted, section,
  select, stack, timeText, type Child, type Part,
} from "./widgets.ts";

const LENGTHS_MS = [10, 60, 12 * 60].map((minutes) => minutes * MINUTE_MS);
/** A ban that ends after this time is permanent. */
const PERMANENT_MS = Date.UTC(3000, 0);
/** At three bytes a character, this is the longest reason that the server accepts. */
const REASON_CHARS_MAX = 99;
/** The picture of one player has this many of their latest placements. */
const LATEST_TILES = 100;

export const banText = (untilMs: number) => (untilMs > PERMANENT_MS ? t("desk.bannedForGood") : t("desk.bannedUntil", { time: timeText(untilMs) }));

/**
 * The fields for a ban's length and reason. An optional or a proposed ban also offers "No ban", and an optional one
 * starts as that. A ticked ban has a tick box elsewhere, and starts as long as a proposed one.
 */
export class BanFields {
  readonly element: HTMLElement;
  readonly length: HTMLSelectElement;
  readonly reason = h("input", { maxlength: REASON_CHARS_MAX, autocomplete: "off" });
  readonly #desk: Desk;
  #fromMs: number | undefined; // when the ban was first sent; another try must send the same request

  constructor(desk: Desk, need: "optional" | "proposed" | "required" | "ticked", note: Child = "") {
    this.#desk = desk;
    const lengths = [[0, t("desk.noBan")], ...LENGTHS_MS.map((ms) => [ms, duration(ms)] as const), [Infinity, t("desk.forGood")]] as const;
    const isDecided = need === "required" || need === "ticked";
    const startMs = need === "proposed" || need === "ticked" ? LENGTHS_MS.at(-1) : undefined;
    this.length = select(isDecided ? lengths.slice(1) : lengths, startMs);
    const details = stack(note, field(t("desk.reason"), this.reason));
    details.hidden = this.lengthMs === 0;
    this.length.addEventListener("change", () => {
      this.#fromMs = undefined;
      details.hidden = this.lengthMs === 0;
      details.scrollIntoView({ block: "nearest" });
    });
    this.element = stack(field(isDecided ? t("desk.banLength") : t("desk.alsoBan"), this.length), details);
  }

  /** 0 for no ban, and Infinity for a permanent one. */
  get lengthMs(): number {
    return Number(this.length.value);
  }

  /** The length as a part of a sentence, such as "for 12 hr". */
  get lengthText(): string {
    return this.lengthMs === Infinity ? t("desk.permanently") : t("desk.forTime", { time: duration(this.lengthMs) });
  }

  /** Returns the ban's end and reason for a request. */
  read(): { readonly untilMs: number; readonly reason: string } {
    this.#fromMs ??= this.#desk.nowMs;
    return { untilMs: Math.min(this.#fromMs + this.lengthMs, Number.MAX_SAFE_INTEGER), reason: this.reason.value.trim() };
  }
}

/** Bans users without a rollback. A longer ban stays unless the moderator ticks its box. */
class BanForm {
  readonly fields: BanFields;
  readonly #desk: Desk;
  readonly #banned = new Set<string>();
  readonly #kept = new Map<string, number>(); // the ends of the longer bans that stayed
  readonly #shorten = new Map<string, HTMLInputElement>(); // a checkbox for each longer ban that the form shows

  constructor(desk: Desk, users: readonly string[]) {
    this.#desk = desk;
    const current = desk.load<Ban[]>(`bans?${new URLSearchParams({ active: "1", q: users.length === 1 ? users[0]! : "" })}`, (bans) => {
      const { length, reason } = this.fields;
      const active = bans.filter((b) => users.includes(b.user));
      if (users.length === 1) reason.value ||= active[0]?.reason ?? ""; // a changed ban keeps its reason
      const lines = keyed(stack(), () => length.value, () => active.map((b) => this.#currentBan(b)));
      length.addEventListener("change", lines.update);
      lines.update();
      return [lines.element];
    });
    this.fields = new BanFields(desk, "required", current);
  }

  /** Says that the new ban replaces a current one, or asks whether it may shorten it. */
  #currentBan(ban: Ban): HTMLElement {
    const values = { user: userWords(ban.user), ban: banText(ban.until_ms) };
    this.#shorten.delete(ban.user);
    if (ban.until_ms <= this.#desk.nowMs + this.fields.lengthMs) return hint(t("desk.replaces", values));
    const box = h("input", { type: "checkbox" });
    this.#shorten.set(ban.user, box);
    return check(box, t("desk.shorten", values));
  }

  /** Says who has been banned so far, and whose longer ban stays; "" for nobody. */
  get outcome(): string {
    const banned = this.#banned.size === 0 ? [] : [t("desk.banned", { users: names([...this.#banned]) })];
    const kept = [...this.#kept].map(([user, untilMs]) => t("desk.banKept", { user: userWords(user), ban: banText(untilMs) }));
    return [...banned, ...kept].join(" ");
  }

  /** Bans some of the form's users. After a failure, the next call bans only those who are left. */
  async run(users: readonly string[]): Promise<void> {
    const { untilMs, reason } = this.fields.read();
    this.#kept.clear();
    const failed: string[] = [];
    let why = "";
    await Promise.all(users.filter((user) => !this.#banned.has(user)).map(async (user) => {
      try {
        const shorten = this.#shorten.get(user)?.checked ? true : undefined;
        const inForce = await this.#desk.server.send<Pick<Ban, "until_ms">>("POST", "bans", { user, until_ms: untilMs, reason, shorten });
        if (inForce.until_ms > untilMs) this.#kept.set(user, inForce.until_ms);
        else this.#banned.add(user);
      } catch (err) {
        failed.push(user);
        why = messageOf(err);
      }
    }));
    if (failed.length > 0) throw new Refused(`${this.outcome} ${t("desk.banFailed", { users: nameList(failed) })} ${why}`, "");
  }
}

interface BanOptions {
  /** Where and when the users have painted. Several users need it, for their pictures. */
  readonly scope?: Scope;
  readonly onDone?: (() => Promise<void>) | undefined;
}

/** Shows the users' own tiles, and asks for the length of their ban. */
export async function confirmBan(desk: Desk, users: readonly string[], options: BanOptions = {}): Promise<void> {
  const people = new PeopleCheck(desk);
  if (users.length > 1) await people.show(users, options.scope);
  const form = new BanForm(desk, users);
  const run = async () => {
    await form.run(people.without(users));
    await options.onDone?.();
    desk.showNotice("good", form.outcome);
  };
  const titleOf = (some: readonly string[]) => question(t("desk.banTitle", { users: names(some) }));
  const closed = new AbortController();
  const pictures = users.length > 1 ? people.element : latestTiles(desk, users[0]!);
  const submit = desk.openStep({
    title: titleOf(users),
    body: [pictures, hint(t("desk.banEffect")), form.fields.element],
    pinned: [people.untickNear, people.reminder],
    risky: users.length > NAMES_MAX,
    action: { label: t("desk.ban"), variant: "danger", run },
    onClose: () => closed.abort(),
  });
  if (users.length === 1) return;
  const update = () => {
    const chosen = people.without(users);
    people.update(true);
    setText(submit.form!.querySelector("h2")!, titleOf(chosen.length > 0 ? chosen : users));
    submit.disabled = chosen.length === 0 || people.hasUnseen;
  };
  submit.form!.addEventListener("change", update);
  people.watch(closed.signal);
  update();
}

/** A picture of one player's latest tiles. The ban does not wait for it, so that it works while the store is slow. */
function latestTiles(desk: Desk, user: string): HTMLElement {
  const frame = h("div", { class: "desk-latest" });
  const show = ({ items }: HistoryPage) => {
    const caption = hint(t("desk.person.latest", { user: userWords(user) }));
    frame.append(personPicture(desk, pictureOfHistory(items)), caption);
  };
  desk.server.get<HistoryPage>(`${userPath(user)}/history?limit=${LATEST_TILES}`)
    .then(show, () => frame.append(hint(t("desk.noPicture"))));
  return frame;
}

export function liftButton(desk: Desk, user: string): HTMLElement {
  const run = async () => {
    // The server drops the trailing space. Without it, the browser would read the name ".." as a path.
    await desk.server.send("DELETE", `bans/${encodeURIComponent(`${user} `)}`);
    desk.showSaved();
  };
  const label = t("desk.lift");
  const who = { user: userWords(user) };
  return desk.button(label, () => desk.openStep({ title: question(t("desk.liftTitle", who)), body: [t("desk.liftEffect", who)], action: { label, run } }));
}

/** Returns the first page of the active bans, or undefined while it loads. */
export const newestBans = (desk: Desk) => desk.latest<Ban[]>(`bans?active=1&limit=${PAGE_ROWS}`);

export function bansSection(desk: Desk): Part {
  const banItem = (b: Ban) => item(userWords(b.user), [banText(b.until_ms), quoted(b.reason), t("desk.by", { who: byText(b) })], liftButton(desk, b.user));
  const search = new Search(t("desk.findBan"), (q) => {
    const path = (offset: string) => `bans?${new URLSearchParams({ active: "1", q, offset: offset || "0", limit: String(PAGE_ROWS) })}`;
    return pages<Ban[]>(desk, path, (bans, offset): Page => ({
      rows: bans.map(banItem),
      next: nextOffset(offset, bans.length === PAGE_ROWS),
      none: offset ? t("desk.noMoreMatches") : q ? t("desk.noMatch") : t("desk.noBans"),
    }));
  });
  const state = () => countText(newestBans(desk), PAGE_ROWS);
  return section(t("desk.bans"), state, () => search.run(), () => desk.revision);
}
