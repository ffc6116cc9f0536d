// Keeps up to three groups up to date: the one that the player follows, the one whose link they have opened, and the pinned one.
// The node announces new versions of the first and the last over the websocket, or of all in the live feed. Polling covers the rest.
// It uses no DOM.

import { AnswerOrder } from "../../engine/answer-order.ts";
import type { Clock } from "../../engine/clock.ts";
import type { Group, GroupActivity } from "../../protocol/api.gen.ts";
import type { Groups as Announcement, GroupVersion } from "../../protocol/wire.ts";

export const POLL_MS = 30_000;
/** A failed request is repeated after this long, then after twice as long, and so on up to POLL_MS. */
export const RETRY_MS = 1000;

/** The node's routes. A refusal is an error with the node's `code`. */
export interface GroupSource {
  /** Returns at least this version, or for 0 what a cache has. */
  group(id: string, version: number): Promise<Group>;
  picture(id: string, picture: string): Promise<Uint8Array>;
  activity(id: string): Promise<GroupActivity>;
  /** Returns the ID of the group that the player follows, or "". */
  following(): Promise<string>;
}

/** A group with the pictures of all its templates. */
export interface KnownGroup {
  readonly record: Group;
  readonly pictures: ReadonlyMap<string, Uint8Array>;
}

/** Why the page has a group. */
export type Role = "linked" | "followed" | "pinned";

export class GroupTracker {
  onChange: () => void = () => {};
  /** Called when a group turns out not to exist. name is "" if the page never had it. */
  onGone: (name: string) => void = () => {};
  readonly #source: GroupSource;
  readonly #clock: Clock;
  readonly #ids: Record<Role, string> = { linked: "", followed: "", pinned: "" };
  readonly #known = new Map<string, KnownGroup>();
  readonly #activity = new Map<string, GroupActivity>();
  readonly #announced = new Map<string, number>(); // the newest version that the live feed has named
  readonly #retries = new Map<string, () => void>(); // cancels the next attempt to fetch a group
  readonly #counts = new Map<string, AnswerOrder>(); // the requests for each group's activity
  readonly #followed = new AnswerOrder(); // the requests for the followed group
  #unconfirmed = false; // the player has chosen a group, and the node has not announced that one yet
  #pin: GroupVersion = { id: "", version: 0 }; // the host's choice, which outlasts a removal of the group

  constructor(source: GroupSource, clock: Clock) {
    this.#source = source;
    this.#clock = clock;
  }

  /** The groups that have arrived, each once, in the order of Role. */
  get all(): KnownGroup[] {
    return [...new Set(Object.values(this.#ids))].flatMap((id) => this.#known.get(id) ?? []);
  }

  /** Returns the ID of the group in a role, or "". */
  idOf(role: Role): string {
    return this.#ids[role];
  }

  recordOf(role: Role): Group | undefined {
    return this.#known.get(this.#ids[role])?.record;
  }

  activityOf(id: string): GroupActivity | undefined {
    return this.#activity.get(id);
  }

  /** Handles the node's message. */
  announce({ followed, followedVersion, pinned, pinnedVersion }: Announcement): void {
    this.#pin = { id: pinned, version: pinnedVersion };
    if (this.#unconfirmed && followed !== this.#ids.followed) this.#checkFollowed(followed);
    else this.#adopt(followed, followedVersion);
    void this.set("pinned", pinned, pinnedVersion);
  }

  /** Call this when the node has stored the player's choice of a group, or of none for "". The promise is that of `set`. */
  follow(id: string, version = 0): Promise<void> {
    this.#followed.outdate();
    this.#unconfirmed ||= id !== this.#ids.followed;
    return this.set("followed", id, version);
  }

  /** Asks the node again, because its message may be older than the player's choice. The wait lets all nodes learn of that choice. */
  #checkFollowed(announced: string): void {
    const isNewest = this.#followed.ask();
    this.#clock.after(RETRY_MS, async () => {
      const id = await this.#source.following().catch(() => announced);
      if (isNewest()) this.#adopt(id);
    });
  }

  /** Takes the node's word for the followed group. */
  #adopt(followed: string, version = 0): void {
    const former = this.recordOf("followed");
    this.#followed.outdate();
    this.#unconfirmed = false;
    void this.set("followed", followed, version);
    // The node does not say whether the player has left on another device, or the group was removed.
    if (former !== undefined && followed === "") {
      this.#source.group(former.id, former.version + 1).catch((err) => isGone(err) && this.onGone(former.name));
    }
  }

  /** Handles the live feed's list of edited groups. Several seconds name the same version. */
  announceEdits(groups: readonly GroupVersion[]): void {
    for (const { id, version } of groups) {
      if (id === this.#pin.id && version > this.#pin.version) {
        this.#pin = { id, version };
        this.#ids.pinned = id; // the group may have come back
      }
      if (!this.#wants(id) || version <= (this.#announced.get(id) ?? 0)) continue;
      this.#announced.set(id, version);
      void this.fetch(id, version);
    }
  }

  /** Puts a group into a role, or none for "", and fetches it. The promise settles after the first attempt. */
  set(role: Role, id: string, version = 0): Promise<void> {
    const former = this.#ids[role];
    this.#ids[role] = id;
    if (id !== former) {
      if (!this.#wants(former)) this.#forget(former);
      if (role !== "pinned") void this.countPeople(id); // a whole crowd has the pinned group
      this.onChange();
    }
    return this.fetch(id, version);
  }

  /** Takes a version of a group, such as the answer to an edit, and fetches its new pictures. An older version is ignored. */
  async accept(record: Group): Promise<void> {
    const had = this.#known.get(record.id)?.pictures;
    const ids = [...new Set(record.templates.map((template) => template.picture))];
    const pictures = new Map(await Promise.all(ids.map(async (id) => [id, had?.get(id) ?? (await this.#source.picture(record.id, id))] as const)));
    if (!this.#wants(record.id) || record.version < (this.#known.get(record.id)?.record.version ?? 0)) return;
    this.#known.set(record.id, { record, pictures });
    this.onChange();
  }

  /**
   * Call this every POLL_MS. It fetches what the websocket does not announce, which is everything while that is down.
   * The live feed may leave edits out, so a page that polls fetches all its groups too.
   */
  poll(connected: boolean, polling = false): void {
    const { linked, followed, pinned } = this.#ids;
    for (const id of new Set(connected && !polling ? [linked] : [linked, followed, pinned])) void this.fetch(id, 0);
    for (const id of new Set([linked, followed])) void this.countPeople(id);
    if (connected) return;
    const isNewest = this.#followed.ask();
    this.#source.following().then((id) => isNewest() && id !== this.#ids.followed && this.#adopt(id), () => {});
  }

  async countPeople(id: string): Promise<void> {
    if (id === "") return;
    const isNewest = this.askActivity(id);
    const activity = await this.#source.activity(id).catch(() => null);
    if (activity !== null && isNewest()) this.setActivity(id, activity);
  }

  /** Call this before a request whose answer says how many people help a group. See AnswerOrder.ask. */
  askActivity(id: string): () => boolean {
    if (!this.#counts.has(id)) this.#counts.set(id, new AnswerOrder());
    return this.#counts.get(id)!.ask();
  }

  setActivity(id: string, activity: GroupActivity): void {
    if (!this.#wants(id)) return;
    this.#activity.set(id, activity);
    this.onChange();
  }

  /** Forgets a group in all its roles, or without an ID all groups. */
  drop(id?: string): void {
    for (const role of ["linked", "followed", "pinned"] as const) if (id === undefined || id === this.#ids[role]) void this.set(role, "");
  }

  #wants(id: string): boolean {
    return id !== "" && Object.values(this.#ids).includes(id);
  }

  #forget(id: string): void {
    this.#retries.get(id)?.();
    for (const map of [this.#known, this.#activity, this.#counts, this.#announced, this.#retries]) map.delete(id);
  }

  /** Fetches at least this version of a group, and repeats that until it arrives. The promise settles after the first attempt. */
  async fetch(id: string, version: number, retryMs = RETRY_MS): Promise<void> {
    if (!this.#wants(id)) return;
    const had = this.#known.get(id)?.record.version;
    let found = false; // a picture that is not found was only replaced
    try {
      const record = await this.#source.group(id, version);
      found = true;
      await this.accept(record);
      if (record.version >= version) return; // otherwise the node or a cache is behind
    } catch (err) {
      if (!this.#wants(id)) return;
      const overtaken = this.#known.get(id)?.record.version !== had; // the group may be back, so ask again
      if (!found && !overtaken && isGone(err)) {
        const name = this.#known.get(id)?.record.name ?? "";
        const asked = id === this.#ids.linked || id === this.#ids.followed;
        this.drop(id);
        if (asked || name !== "") this.onGone(name); // nobody misses a pinned group that they never saw
        return;
      }
    }
    this.#retries.get(id)?.();
    this.#retries.set(id, this.#clock.after(retryMs, () => void this.fetch(id, version, Math.min(POLL_MS, 2 * retryMs))));
  }
}

const isGone = (err: unknown) => (err as { code?: unknown }).code === "not_found";
