// Groups: templates that editors keep up to date for their followers (docs/groups.md). This folder is part of the templates feature.
// This file puts the groups' templates into the player's list, and handles links, following and alerts.

import { addTexts, element, h, setText, t, userWords } from "../../app.js";
import { browserClock } from "../../engine/clock.ts";
import { canNotify, notify } from "../../page/base/notification.ts";
import { loadObject, loadPrefs, saveObject } from "../../page/base/prefs.ts";
import { viewOfLink } from "../../page/board/address.ts";
import type { PageParts } from "../../page/features.ts";
import type { Group, Reservation } from "../../protocol/api.gen.ts";
import type { Point } from "../../protocol/grid.ts";
import type { Groups as Announcement, GroupVersion } from "../../protocol/wire.ts";
import type { Entry, TemplateList } from "../templates/list.ts";
import { canvasOf } from "../templates/picture.ts";
import { showArea } from "../templates/view.ts";
import { nameOf } from "../templates/widgets.ts";
import { explain, send, source } from "./api.ts";
import { showBanner } from "./banner.ts";
import { BlockedTiles } from "./candidates.ts";
import { DamageWatch } from "./damage.ts";
import { SharedEntries, type SharedEntry } from "./entries.ts";
import { openAccount } from "./forms.ts";
import texts from "./texts.json";
import { GroupTracker, POLL_MS } from "./tracker.ts";

addTexts(texts);

/** Holds the ID of the pinned group that the player has hidden. */
const HIDDEN_KEY = "placed.hiddenGroup";
/** An alert that the player ignores goes away after this long. */
const ALERT_MS = 30_000;
/** A tile waits this long for its reservation, and is then placed without one. */
const RESERVE_MS_MAX = 700;

/** What groups need of the templates feature. */
export interface GroupsHost {
  /** Makes an entry the current template, and flies to it. */
  paint(entry: Entry): void;
  /** Shows a message where the player is looking. */
  report(message: string): void;
}

export const linkToGroup = (id: string) => new URL(`?group=${id}`, location.href).href;

export class Groups {
  readonly tracker = new GroupTracker(source, browserClock);
  /** Called when the page's groups may have changed. The directory listens. */
  onChange: () => void = () => {};
  readonly #page: PageParts;
  readonly #list: TemplateList;
  readonly #host: GroupsHost;
  readonly #entries = new SharedEntries();
  readonly #blocked = new BlockedTiles();
  readonly #damage = new DamageWatch();
  readonly #offer = { picture: h("span", { class: "template-preview", "aria-hidden": "true" }), name: h("strong"), note: h("span") };
  #offeredPixels: Entry["pixels"] | undefined;
  #hidden = loadObject(HIDDEN_KEY, { id: "" }).id;
  #onArrival: (() => void) | null = null; // runs when the linked group has arrived
  #choosing: Promise<unknown> = Promise.resolve(); // see #choose
  #alerted: Entry["shared"]; // the template of the last alert
  #epoch: string;
  #announcement: Announcement | null = null; // the node's last message
  #wasOff: boolean; // the value of `off` that #applySwitch saw last
  #hasShownGroups = false;

  constructor(page: PageParts, list: TemplateList, host: GroupsHost) {
    this.#page = page;
    this.#list = list;
    this.#host = host;
    this.#epoch = JSON.stringify(page.session.epoch);
    this.#wasOff = this.off;
    this.tracker.onChange = () => this.update();
    this.tracker.onGone = (name) => {
      removeFromAddress();
      host.report(name === "" ? t("group.notFound") : t("group.removed", { name }));
    };
    setInterval(() => {
      const connected = ["loading", "catchingUp", "live"].includes(page.session.state.kind);
      if (!document.hidden && !this.off && this.tracker.all.length > 0) this.tracker.poll(connected, page.session.polling);
    }, POLL_MS);
  }

  get off(): boolean {
    return this.#list.settings.groupsOff;
  }

  /** The number of people on the board. */
  get online(): number {
    return this.#page.session.people;
  }

  get user(): string {
    return this.#page.session.user;
  }

  /** Handles the node's message. */
  announce(m: Announcement): void {
    const epoch = JSON.stringify(this.#page.session.epoch);
    if (epoch !== this.#epoch && this.#epoch !== "null") this.tracker.drop(); // a restored board has older versions
    this.#epoch = epoch;
    this.#announcement = m;
    if (!this.off) this.tracker.announce(m);
  }

  announceEdits(groups: readonly GroupVersion[]): void {
    this.tracker.announceEdits(groups);
  }

  /** Brings the list and the offer up to date with the groups and the settings. */
  update(): void {
    const { tracker } = this;
    this.#hasShownGroups ||= tracker.all.length > 0;
    this.#applySwitch();
    const entries = this.#entries.update(tracker.all.filter(({ record }) => !this.isHidden(record.id)), this.user, this.#list.settings.palette);
    this.#list.setShared(entries);
    this.#page.session.setReserving(entries.length > 0);
    this.#updateOffer();
    if (!this.follows(this.#alerted?.group.id)) document.getElementById("group-alert")?.remove();
    this.onChange();
  }

  /**
   * Drops the groups when the host turns groups off, and brings them back when the host turns groups on.
   * The node's message about groups can arrive before the new settings. So the groups may be gone already, or the message may be waiting.
   */
  #applySwitch(): void {
    if (this.off === this.#wasOff) return;
    this.#wasOff = this.off;
    if (this.off) {
      this.tracker.drop();
      if (this.#hasShownGroups) this.#host.report(t("group.off"));
    } else if (this.#announcement !== null) {
      this.tracker.announce(this.#announcement);
    }
  }

  /** Shows the offer to follow the linked group, until the player follows it. */
  #updateOffer(): void {
    const { tracker } = this;
    const [linked, followed] = [tracker.recordOf("linked"), tracker.recordOf("followed")];
    if (linked !== undefined) {
      const arrived = this.#onArrival;
      this.#onArrival = null;
      const pixels = this.#newestOf(linked.id)?.pixels;
      if (pixels !== this.#offeredPixels) this.#offer.picture.replaceChildren(...(pixels ? [canvasOf(pixels)] : []));
      this.#offeredPixels = pixels;
      setText(this.#offer.name, linked.name);
      setText(this.#offer.note, followed === undefined ? this.#introduce(linked) : t("group.wouldLeave", { name: followed.name }));
      arrived?.();
    }
    if (linked === undefined || linked === followed) document.getElementById("group-offer")?.remove();
    if (linked !== undefined && linked === followed) {
      removeFromAddress();
      void tracker.set("linked", "");
    }
  }

  /** Says who leads a group and how many follow it, as far as that is known. */
  #introduce({ id, editors: [founder] }: Group): string {
    const activity = this.tracker.activityOf(id);
    const facts = [activity && t("group.followers", { n: activity.followers }), founder && t("group.ledBy", { name: userWords(founder) })];
    return facts.filter(Boolean).join(" · ");
  }

  /** Shows the group of a link, and offers to follow it. Returns false if the link has no group. */
  openLink(link: string): boolean {
    const id = /[?&]group=([^&#]*)/.exec(link)?.[1];
    if (id === undefined) return false;
    if (this.off) this.#host.report(t("group.off"));
    else if (!/^[a-z2-7]{8}$/.test(id)) this.#host.report(t("group.notFound"));
    else this.#show(id, viewOfLink(link) === null, removeFromAddress);
    return true;
  }

  /** Shows a group as its link would, but only until the player declines to follow it. */
  visit(id: string): void {
    this.#show(id, true, () => void this.tracker.set("linked", ""));
  }

  #show(id: string, fly: boolean, declined: () => void): void {
    this.#onArrival = () => {
      const { picture, name, note } = this.#offer;
      const accept = () => void this.follow(id).then((done) => done || this.#show(id, fly, declined));
      const text = h("span", { class: "template-summary" }, name, note);
      const banner = showBanner({ id: "group-offer", text, label: t("group.follow"), accept, decline: declined });
      banner.prepend(picture);
      if (fly) this.#paint(id);
    };
    void this.tracker.set("linked", id);
  }

  #newestOf(id: string): Entry | undefined {
    return this.#list.entries.find((e) => e.shared?.group.id === id);
  }

  /** Returns a group's newest template in which the page sees a wrong tile. */
  #unfinishedOf(id: string): Entry | undefined {
    return this.#list.visible.find((entry) => {
      if (entry.shared?.group.id !== id) return false;
      const board = this.#list.boardFor(entry);
      return entry.template.nextWrong(board, 0, ({ x, y }) => board.colourAt(x, y) !== null) !== null;
    });
  }

  /** Flies to a group's newest template with tiles to go, or else to its newest. */
  #paint(id: string): void {
    const entry = this.#unfinishedOf(id) ?? this.#newestOf(id);
    if (entry !== undefined) this.#host.paint(entry);
  }

  /** Makes sure that the player has a user. If that needs their help, it opens the dialog and returns false. */
  async signIn(): Promise<boolean> {
    await this.#page.session.join();
    if (this.user === "") openAccount();
    return this.user !== "";
  }

  /** Sends the player's choices one at a time, so that the last one counts. */
  #choose<T>(path: string, choice: object): Promise<T> {
    const put = () => send<T>("PUT", path, choice);
    const answer = this.#choosing.then(put, put);
    this.#choosing = answer;
    return answer;
  }

  /** Follows a group, or none for "". Returns whether that worked, and says so either way. */
  async follow(id: string): Promise<boolean> {
    if (!(await this.signIn())) return false;
    try {
      await this.#choose("me/group", { group: id });
    } catch (err) {
      this.#host.report(explain(err));
      return false;
    }
    this.#damage.followed(performance.now());
    await this.tracker.follow(id);
    const hasDots = this.#list.options.dots && this.#unfinishedOf(id) !== undefined;
    const joined = hasDots ? `${t("group.joined")} ${t("group.howToPaint")}` : t("group.joined");
    this.#page.ui.toast(id === "" ? t("group.left") : joined);
    // The open palette would push the message onto the dots.
    const dismiss = () => this.#page.ui.dismiss(joined);
    element("palette-fold", HTMLElement).addEventListener("click", dismiss, { once: true });
    return true;
  }

  /** Follows a group, hides the one that the player was only visiting, and flies to the newest template. */
  async followAndPaint(id: string): Promise<void> {
    if (!(await this.follow(id))) return;
    removeFromAddress();
    void this.tracker.set("linked", "");
    this.#paint(id);
  }

  /** Puts the founder's group into the directory, or takes it out. Throws if the node refuses. */
  async setListed(id: string, listed: boolean): Promise<void> {
    await this.tracker.accept(await this.#choose<Group>(`groups/${id}/listed`, { listed }));
  }

  follows(id: string | undefined): boolean {
    return id === this.tracker.idOf("followed");
  }

  /** The group that the player follows, if they may also edit it. */
  get edited(): Group | undefined {
    const group = this.tracker.recordOf("followed");
    return this.user !== "" && group?.editors.includes(this.user) ? group : undefined;
  }

  /** Reports whether the player has hidden a group. That counts only while the page has it for no other reason than the pin. */
  isHidden(id: string): boolean {
    return id === this.#hidden && !this.follows(id) && id !== this.tracker.idOf("linked");
  }

  /** Hides the pinned group, or none for "". */
  hide(id: string): void {
    saveObject(HIDDEN_KEY, { id: (this.#hidden = id) });
    this.update();
  }

  /** Keeps an entry as it is while the player moves it, until the returned function is called. */
  hold(entry: SharedEntry): () => void {
    this.#entries.held = entry;
    return () => {
      if (this.#entries.held === entry) this.#entries.held = null;
      this.update();
    };
  }

  /** Says how many people are helping a group. Returns "" while that is unknown. */
  peopleWords(id: string): string {
    const activity = this.tracker.activityOf(id);
    return activity === undefined ? "" : t("group.helping", { n: activity.helping });
  }

  /** Reserves one of some tiles. Returns its index, or -1 if others have reserved them all. Without an answer, it returns the first. */
  async reserve(id: string, tiles: readonly Point[]): Promise<number> {
    const body = { tiles: tiles.map(({ x, y }) => ({ x, y })) };
    const isNewest = this.tracker.askActivity(id);
    const answer = await send<Reservation>("POST", `groups/${id}/reservations`, body, RESERVE_MS_MAX).catch(() => null);
    if (answer !== null && isNewest()) this.tracker.setActivity(id, { followers: 0, ...this.tracker.activityOf(id), helping: answer.helping });
    return this.#blocked.choose(tiles, answer?.index ?? 0, performance.now());
  }

  /** Call this after a template has been counted. It alerts the followers of a template that is being painted over. */
  counted(entry: Entry): void {
    const template = entry.template!;
    const repaired = entry.shared?.key === this.#alerted?.key && template.progress?.wrong === 0;
    if (repaired) document.getElementById("group-alert")?.remove();
    // Only the staff changes a closed board.
    if (this.#list.settings.frozen || !this.follows(entry.shared?.group.id)) return template.lost.clear();
    const area = this.#damage.check(template, performance.now());
    if (area === null) return;
    this.#alerted = entry.shared;
    const news = t("group.damage", { name: nameOf(entry) });
    const accept = () => {
      const now = this.#list.entries.find((e) => e.shared?.key === entry.shared!.key);
      if (now !== undefined) this.#host.paint(now);
      showArea(this.#page.stage, area);
    };
    showBanner({ id: "group-alert", text: h("span", {}, news), label: t("group.goThere"), shownMs: ALERT_MS, accept });
    if (document.hidden && loadPrefs().notify && canNotify()) void notify(news, "placed-damage");
  }
}

/** Takes the group out of the page's address, so that a reload does not offer it again. */
function removeFromAddress(): void {
  const address = new URL(location.href);
  address.searchParams.delete("group");
  history.replaceState(history.state, "", address);
}
