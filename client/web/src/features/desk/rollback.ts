// Rolling back and undoing. A plain rollback is one job. With a ban, a network or many users it is a removal, which one undo reverses as a whole.

import { h, Refused, t } from "../../app.js";
import type { Job, Painter, Removal, RemovalPlan, RemovalRequest, RollbackPlan } from "../../protocol/api.gen.ts";
import { atlasLosses } from "./atlas-losses.ts";
import { BanFields } from "./bans.ts";
import type { Desk } from "./desk.ts";
import { fetchFinished } from "./finished-event.ts";
import type { Picture } from "./overlay.ts";
import { PeopleCheck } from "./people-check.ts";
import { groupChangesText } from "./player-groups.ts";
import { dryRun, emptyPlan, finish, openPreview, type Plan } from "./preview.ts";
import { BEGINNING_MS, isWholeBoard, scopeText, wholeBoard, type Scope } from "./scope.ts";
import { messageOf } from "./server.ts";
import { check, hint, nameList, names, warning, type Child } from "./widgets.ts";

/** The server refuses a job with more users. */
export const JOB_USERS_MAX = 50;
/** The same for a removal. */
export const REMOVAL_USERS_MAX = 5000;

/** A user's name, with their ID and role if the desk knows them. An ID outlasts a rename. */
type Target = Pick<Painter, "user" | "id" | "role">;

interface RollbackOptions {
  /** The form starts with a ban. */
  readonly ban?: boolean;
  /** The users' network, which the moderator may close. */
  readonly network?: string;
  /** The rollback starts out on the whole board. */
  readonly everywhere?: boolean;
  /** The users may be innocent, because a network is all that they share. */
  readonly risky?: boolean | undefined;
  /** What the preview shows above and below its result. */
  readonly above?: readonly Child[];
  readonly below?: Child;
  /** The picture of the finished event in which the period ends. */
  readonly backdrop?: Picture | undefined;
  onDone?(): void;
}

export const changesText = (tiles: number) => (tiles > 0 ? t("desk.changes", { n: tiles }) : t("desk.noChanges"));
const sentences = (...all: (string | false)[]) => all.filter(Boolean).join(" ");
const outsideText = (desk: Desk, { rect }: Scope) => !isWholeBoard(desk, rect) && t("desk.outsideStays");

/** Says what a rollback would do to the live board and to the public past. */
function effectText(plan: RollbackPlan | RemovalPlan): string {
  const { tiles, hidden = 0 } = plan;
  return isEmpty(plan) ? t("desk.nothing") : sentences(changesText(tiles), hidden > 0 && t("desk.hides", { n: hidden }));
}

/** Names the moderators and hosts whose tiles stay. */
function leftOutLine({ left_out }: RemovalPlan): Child {
  return left_out.length > 0 ? h("p", { class: "desk-banned" }, t("desk.leftOut", { users: nameList(left_out) })) : "";
}

/** Says what a rollback has done. */
function outcomeText(placed: number, { tiles, hidden = 0 }: RollbackPlan | RemovalPlan): string {
  if (placed === 0 && tiles === 0 && hidden > 0) return t("desk.hid", { n: hidden });
  return sentences(t("desk.rolledBack", { n: placed }), placed < tiles && t("desk.kept", { n: tiles - placed }));
}

/** Names what a rollback, a clear or a stamp did. */
export function jobTitle(job: Job): string {
  if (job.ends_event) return t("desk.did.endEvent", { number: job.ends_event });
  if (job.kind === "clear") return t("desk.did.clear");
  if (job.kind === "stamp") return t("desk.did.stamp");
  return job.users?.length ? t("desk.did.rollback", { target: names(job.users) }) : t("desk.did.rollbackAll");
}

export function removalTitle(r: Removal): string {
  const target = names(r.sample, r.names);
  return r.ban_until_ms ? t("desk.did.removal", { target }) : t("desk.did.rollback", { target });
}

/** Previews the rollback of everybody in an area. */
export function confirmRollbackAll(desk: Desk, scope: Scope, backdrop?: Picture): Promise<void> {
  const plan = () => planJob(desk, { ...scope, users: [] });
  const above = [warning(scope.until_ms ? t("desk.allEffectPast") : t("desk.allEffect"))];
  return openPreview(desk, { words: () => [t("desk.rollbackAll"), t("desk.rollback")], above, backdrop, plan });
}

/**
 * Previews the rollback of some users, and offers to ban them.
 * A period such as "the last 30 minutes" leaves finished events alone, unless the moderator includes them.
 */
export async function confirmRollback(
  desk: Desk, targets: readonly Target[], scope: Scope, options: RollbackOptions = {},
): Promise<void> {
  const finished = await fetchFinished(desk);
  const eventStartMs = scope.until_ms ? BEGINNING_MS : (finished.at(-1)?.end_ms ?? 0) + 1;
  const earlierEvents = h("input", { type: "checkbox", checked: scope.since_ms === BEGINNING_MS });
  const { network, risky, above = [], below = "", backdrop, onDone } = options;
  const idOf = (target: Target) => target.id ?? target.user;
  const people = new PeopleCheck(desk);
  const chosen = () => targets.filter((target) => !people.leftOut.has(idOf(target)));
  const ban = new BanFields(desk, options.ban ? "proposed" : "optional");
  const everywhere = h("input", { type: "checkbox", checked: options.everywhere === true });
  const close = h("input", { type: "checkbox" });
  const isRemoval = () => network !== undefined || ban.lengthMs > 0 || targets.length > JOB_USERS_MAX;
  const showsPeople = () => isRemoval() || people.leftOut.size > 0;
  const sanctions = (): Sanctions => {
    const { untilMs, reason } = ban.read();
    return { ...(ban.lengthMs > 0 && { ban_until_ms: untilMs, reason }), ...(close.checked && network && { close_network: network }) };
  };
  // The field for a ban lies below the pictures, so the step scrolls back to them.
  let hasNewBan = false;
  ban.length.addEventListener("change", () => (hasNewBan = people.element.hidden === true));
  const plan = async (): Promise<Plan> => {
    const since_ms = earlierEvents.checked ? scope.since_ms : Math.max(scope.since_ms, eventStartMs);
    const where = { ...scope, since_ms, rect: everywhere.checked ? undefined : scope.rect };
    const players = targets.filter((target) => !target.role); // a removal leaves the staff out anyway
    await people.show(showsPeople() ? players.map(idOf) : [], where);
    if (hasNewBan) people.element.scrollIntoView({ block: "start" });
    hasNewBan = false;
    const request = { ...where, users: chosen().map(idOf) };
    if (request.users.length === 0) return emptyPlan(where.rect ?? wholeBoard(desk));
    const planned = await (isRemoval() ? planRemoval(desk, request, sanctions) : planJob(desk, request));
    const affected = isRemoval() ? people.without(players.map(idOf)) : request.users;
    const losses = await atlasLosses(desk, affected, where, finished, planned.events);
    const { run } = planned;
    return { ...planned, losses, run: run && (() => run().then(onDone)) };
  };
  const words = (): [string, string] => {
    const all = chosen().length > 0 ? chosen() : targets;
    const players = all.filter((target) => !target.role);
    const users = names((isRemoval() && players.length > 0 ? players : all).map((target) => target.user));
    if (ban.lengthMs === 0) return [t("desk.rollbackTitle", { users }), t("desk.rollback")];
    return [t("desk.removalTitle", { users, length: ban.lengthText }), t("desk.removal")];
  };
  return openPreview(desk, {
    words,
    backdrop,
    above: [...above, people.element],
    people: { check: people, isBan: () => ban.lengthMs > 0 },
    risky,
    controls: [
      below,
      network === undefined ? "" : check(close, t("desk.closeNetwork")),
      isWholeBoard(desk, scope.rect) ? "" : check(everywhere, t("desk.everywhere")),
      scope.since_ms < eventStartMs ? check(earlierEvents, t("desk.earlierEvents")) : "",
      ban.element,
    ],
    key: () => [everywhere.checked, earlierEvents.checked, isRemoval(), [...people.leftOut]],
    plan,
  });
}

/** No users means everybody. */
export type Request = Scope & { readonly users: readonly string[] };
export type Sanctions = Pick<RemovalRequest, "ban_until_ms" | "reason" | "close_network">;

const isEmpty = ({ tiles, hidden, events = [] }: RollbackPlan | RemovalPlan) => tiles === 0 && !hidden && events.every((event) => event.left_out);

async function planJob(desk: Desk, request: Request): Promise<Plan> {
  const plan = await dryRun<RollbackPlan>(desk, "rollback", request);
  const outside = request.users.length > 0 && outsideText(desk, request);
  const run = async () => {
    const job = await runJob(desk, request, plan.job);
    if (job === null) return desk.showNotice("busy", t("desk.nothing"));
    desk.showNotice("good", sentences(outcomeText(job.placed, plan), outside), undoButton(desk, job, job));
    return job.id;
  };
  const summary = [h("p", {}, sentences(effectText(plan), outside)), hint(scopeText(desk, plan.job))];
  return { ...plan, area: plan.job.rect, summary, run: isEmpty(plan) ? null : run };
}

/**
 * Plans a rollback that changes nothing but tiles. Many users take several jobs, because a removal would also hide
 * their groups and reports. These jobs name only the players, who are the request's users without the staff.
 */
export async function planTilesOnly(desk: Desk, request: Request, players: readonly string[]): Promise<Plan> {
  if (request.users.length <= JOB_USERS_MAX) return planJob(desk, request);
  const plan = await dryRun<RemovalPlan>(desk, "removals", request);
  const outside = outsideText(desk, request);
  const start = async (part: Parameters<typeof runJob>[1]) => {
    return runJob(desk, part, (await dryRun<RollbackPlan>(desk, "rollback", part)).job);
  };
  const jobs: Job[] = [];
  const undo = async () => {
    for (const job of jobs) await start({ undo: job.id });
    desk.showNotice("good", t("desk.undone", { n: plan.tiles }));
    desk.changed();
  };
  const run = async () => {
    for (let i = 0; i < players.length; i += JOB_USERS_MAX) {
      const job = await start({ ...request, users: players.slice(i, i + JOB_USERS_MAX) });
      if (job) jobs.push(job);
    }
    const placed = Math.min(plan.tiles, jobs.reduce((sum, job) => sum + job.placed, 0)); // jobs may share tiles
    desk.showNotice("good", sentences(outcomeText(placed, plan), outside), desk.button(t("desk.undo"), undo));
    return jobs[0]?.id;
  };
  const effect = h("p", {}, sentences(effectText(plan), outside));
  const summary = [effect, hint(scopeText(desk, plan.removal)), leftOutLine(plan)];
  return { ...plan, area: plan.removal.rect, summary, run: isEmpty(plan) ? null : run };
}

/** A button that undoes a job. subject is the rollback, clear or stamp that the job concerns, which is the job itself unless that is an undo. */
export function undoButton(desk: Desk, job: Job, subject: Job | undefined): HTMLElement {
  const what = subject ? jobTitle(subject) : scopeText(desk, job);
  const request = { undo: job.id };
  const plan = async (): Promise<Plan> => {
    const plan = await dryRun<RollbackPlan>(desk, "rollback", request);
    const run = async () => {
      const undo = (await runJob(desk, request, plan.job))!;
      desk.showNotice("good", t("desk.undone", { n: undo.placed }), undoButton(desk, undo, subject));
    };
    const n = plan.hidden ?? 0;
    const past = n > 0 && (job.undoes ? t("desk.pastChanges", { n }) : t("desk.returns", { n }));
    const effect = sentences(changesText(plan.tiles), past, Boolean(plan.stays_protected) && t("desk.staysProtected"));
    const summary = [h("p", {}, effect), hint(scopeText(desk, plan.job)), subject?.stamp ? "" : hint(t("desk.undoEffect"))];
    // An undo matters even if nothing changes now: two rollbacks may cover the same tiles, and both have to be undone.
    return { ...plan, area: plan.job.rect, summary, run };
  };
  const title = job.undoes ? t("desk.redoTitle", { what }) : t("desk.undoTitle", { what });
  return desk.button(t("desk.undo"), () => openPreview(desk, { words: () => [title, t("desk.undo")], plan }));
}

/** Starts a job, or finds the one that an attempt without an answer has started, and waits for it. Returns null if nothing is left to do. */
async function runJob(desk: Desk, request: Request | { readonly undo: string }, planned: Job): Promise<Job | null> {
  const key = (j: Job) => JSON.stringify([j.users, j.rect, j.since_ms, j.until_ms, j.undoes]);
  const start = async () => {
    const jobs = await desk.server.get<Job[]>("jobs");
    const started = jobs.find((j) => j.at_ms >= planned.at_ms && key(j) === key(planned) && !jobs.some((other) => other.undoes === j.id));
    if (started) return started;
    if (!("undo" in request) && isEmpty(await dryRun<RollbackPlan>(desk, "rollback", request))) return null;
    return desk.server.send<Job>("POST", "rollback", { ...request, dry_run: false });
  };
  const job = await start().catch((err) => {
    throw new Refused(`${t("desk.rollbackFailed")} ${messageOf(err)}`, "");
  });
  return job && finish(desk, job, (j) => j.done, async () => (await desk.server.get<Job[]>("jobs")).find((j) => j.id === job.id));
}

/** sanctions is called when the moderator confirms. What it returns does not change the plan. */
export async function planRemoval(desk: Desk, request: Request, sanctions: () => Sanctions): Promise<Plan> {
  const plan = await dryRun<RemovalPlan>(desk, "removals", request);
  const outside = outsideText(desk, request);
  const run = async () => {
    if (isEmpty(plan) && !plan.groups && Object.keys(sanctions()).length === 0) return desk.showNotice("busy", t("desk.nothing"));
    const removal = await runRemoval(desk, "removals", { ...request, ...sanctions() });
    if (removal.state === "undone") return desk.showNotice("busy", t("desk.alreadyUndone"));
    const banned = Boolean(removal.ban_until_ms) && t("desk.banned", { users: names(removal.sample, removal.names) });
    const outcome = sentences(outcomeText(removal.placed, plan), outside, banned, Boolean(removal.network) && t("desk.networkClosed"));
    desk.showNotice("good", outcome, undoRemovalButton(desk, removal));
    desk.onRemoved(removal.id);
    return removal.id;
  };
  const summary = [
    h("p", {}, sentences(isEmpty(plan) ? changesText(0) : effectText(plan), outside, groupChangesText(plan.groups, false))),
    hint(scopeText(desk, plan.removal)),
    leftOutLine(plan),
  ];
  return { ...plan, area: plan.removal.rect, summary, run: plan.removal.names > 0 ? run : null };
}

export function undoRemovalButton(desk: Desk, removal: Removal): HTMLElement {
  const path = `removals/${removal.id}/undo`;
  const run = async () => {
    const undone = await runRemoval(desk, path, {});
    desk.onRemovalUndone(removal.id);
    desk.showNotice("good", t("desk.undone", { n: undone.placed }));
  };
  const plan = async (): Promise<Plan> => {
    const plan = await dryRun<RemovalPlan>(desk, path, {});
    const effect = sentences(
      changesText(plan.tiles),
      plan.hidden > 0 && t("desk.returns", { n: plan.hidden }),
      groupChangesText(plan.groups, true),
      Boolean(removal.ban_until_ms) && t("desk.bansEnd"),
      Boolean(removal.network) && t("desk.networkOpens"),
    );
    return { ...plan, area: removal.rect, summary: [h("p", {}, effect), hint(scopeText(desk, removal))], run };
  };
  const title = t("desk.undoTitle", { what: removalTitle(removal) });
  return desk.button(t("desk.undo"), () => openPreview(desk, { words: () => [title, t("desk.undo")], plan }));
}

/** Starts a removal or its undo, and waits for it. The server recognises a request that is sent again. */
async function runRemoval(desk: Desk, path: string, request: object): Promise<Removal> {
  const started = await desk.server.send<Removal>("POST", path, { ...request, dry_run: false });
  return finish(desk, started, ({ state }) => state === "done" || state === "undone", () => desk.server.get<Removal>(`removals/${started.id}`));
}
