// The groups that players have founded to share templates (docs/groups.md). network-groups.ts is about painters from one network.

import { h, problem, t, url, userWords } from "../../app.js";
import type { GroupChanges, GroupDetails, GroupSummary, Template, TemplateAuthors } from "../../protocol/api.gen.ts";
import { decodePicture } from "../groups/picture.ts";
import { canvasOf } from "../templates/picture.ts";
import type { Desk } from "./desk.ts";
import { Search } from "./lists.ts";
import { nameInput } from "./person.ts";
import { countText, field, hint, item, list, nameList, question, rectText, row, section, type Child, type Part } from "./widgets.ts";

/** At three bytes a character, this is the longest note that the server accepts. */
const WHY_CHARS_MAX = 99;
/** The server lists at most this many groups. */
const GROUPS_LISTED_MAX = 200;

export function playerGroupsSection(desk: Desk): Part {
  const rows = (groups: GroupSummary[]) => [groups.length === 0 ? hint(t("desk.noGroups")) : list(groups.map((group) => groupItem(desk, group)))];
  const finder = new Search(t("desk.findGroup"), (search) => desk.load(`groups?${new URLSearchParams({ search })}`, rows));
  const state = () => {
    if (desk.settings.groups_off) return t("desk.groupsAreOff");
    return countText(desk.latest<GroupSummary[]>("groups"), GROUPS_LISTED_MAX);
  };
  const key = () => [desk.revision, desk.settings.groups_off, desk.settings.pinned_group];
  return section(t("desk.playerGroups"), state, () => [hostButtons(desk), ...finder.run()], key);
}

function hostButtons(desk: Desk): Child {
  if (!desk.isHost) return "";
  const { groups_off: off = false, pinned_group: pinned } = desk.settings;
  const label = off ? t("desk.groupsOn") : t("desk.groupsOff");
  const toggle = () => desk.confirm(label, label, off ? t("desk.groupsOnEffect") : t("desk.groupsOffEffect"), { patch: { groups_off: !off } });
  return row(pinned ? desk.button(t("desk.unpin"), () => desk.save({ patch: { pinned_group: "" } })) : "", desk.button(`${label}…`, toggle));
}

/** The first editor is "" while the group has no founder. */
function editedBy(editors: readonly string[]): string {
  const users = editors.filter(Boolean);
  return users.length > 0 ? t("desk.editedBy", { users: nameList(users) }) : t("desk.noEditors");
}

/** Names an author, unless they are unknown. */
export const authorText = (key: string, user = "") => user && t(key, { user: userWords(user) });

/** Says what a removal, or its undo, would change in groups. */
export function groupChangesText(changes: GroupChanges | undefined, isUndo: boolean): string {
  const counts = [
    [isUndo ? "desk.groupsReturn" : "desk.groupsVanish", changes?.groups],
    ["desk.groupNamesChange", changes?.names],
    ["desk.templatesChange", changes?.templates],
  ] as const;
  return counts.flatMap(([key, count]) => (count ? t(key, { count: String(count) }) : [])).join(" ");
}

function groupItem(desk: Desk, { id, name, named_by, editors, followers }: GroupSummary): HTMLElement {
  const lines = [id === desk.settings.pinned_group ? t("desk.pinned") : "", t("desk.followers", { n: followers }), editedBy(editors), authorText("desk.namedBy", named_by)];
  return item(name, lines, desk.button(`${t("desk.manage")}…`, () => openGroup(desk, id, name)));
}

/** Shows a group's templates, and what the staff can do about the group. The template with the ID `reported` comes first. */
export function openGroup(desk: Desk, id: string, name: string, reported = ""): void {
  const pin = () => desk.confirm(t("desk.pin"), t("desk.pinTitle", { name }), t("desk.pinEffect"), { patch: { pinned_group: id } });
  const mayPin = desk.isHost && id !== desk.settings.pinned_group;
  const load = async () => {
    const group = await desk.server.get<GroupDetails>(`groups/${id}`);
    const items = await Promise.all(group.templates.map((template, i) => templateItem(desk, group, template, group.authors[i]!)));
    const first = items[group.templates.findIndex((template) => template.id === reported)];
    const others = list(items.filter((element) => element !== first));
    return [first ? list([first]) : "", hint(editedBy(group.editors)), hint(authorText("desk.namedBy", group.named_by)), others];
  };
  const buttons = row(
    mayPin ? desk.button(`${t("desk.pin")}…`, pin) : "",
    renameButton(desk, id, name),
    desk.isHost ? handOverButton(desk, id, name) : "",
    removeGroupButton(desk, id, name),
  );
  const details = desk.load(load, (parts) => parts);
  desk.openStep({ title: name, body: reported === "" ? [buttons, details] : [details, buttons] });
}

/** A decision about a group. */
interface Decision {
  readonly label: string;
  readonly title: string;
  readonly body: readonly Child[];
  readonly variant?: "danger";
  /** Carries it out with a note for the log, and returns what to tell the moderator. */
  send(why: string): Promise<string>;
}

function confirmDecision(desk: Desk, { label, title, body, variant, send }: Decision): void {
  const why = h("input", { maxlength: WHY_CHARS_MAX, autocomplete: "off" });
  const run = async () => {
    const outcome = await send(why.value.trim());
    await desk.server.refresh(); // reports may be settled now
    desk.showNotice("good", outcome);
  };
  desk.openStep({ title: question(title), body: [...body, field(t("desk.logNote"), why)], action: { label, run, ...(variant && { variant }) } });
}

export function removeGroupButton(desk: Desk, id: string, name: string): HTMLElement {
  return desk.button(`${t("desk.removeGroup")}…`, () => confirmRemoveGroup(desk, id, name));
}

export function confirmRemoveGroup(desk: Desk, id: string, name: string): void {
  confirmDecision(desk, {
    label: t("desk.removeGroup"),
    title: t("desk.removeGroupTitle", { name }),
    body: [h("p", {}, t("desk.removeGroupEffect"))],
    variant: "danger",
    async send(why) {
      await desk.server.send("DELETE", `groups/${id}?${new URLSearchParams({ why })}`);
      return t("desk.did.remove_group", { target: name });
    },
  });
}

export function restoreGroupButton(desk: Desk, id: string, name: string): HTMLElement {
  return desk.button(t("desk.undo"), () => confirmDecision(desk, {
    label: t("desk.undo"),
    title: t("desk.undoTitle", { what: t("desk.did.remove_group", { target: name }) }),
    body: [h("p", {}, t("desk.restoreGroupEffect"))],
    async send(why) {
      await desk.server.send("POST", `groups/${id}/restore`, { why });
      return t("desk.did.restore_group", { target: name });
    },
  }));
}

function renameButton(desk: Desk, id: string, name: string): HTMLElement {
  return desk.button(`${t("desk.rename")}…`, () => {
    const input = nameInput();
    confirmDecision(desk, {
      label: t("desk.rename"),
      title: t("desk.renameGroupTitle", { name }),
      body: [field(t("desk.newName"), input), hint(t("desk.renameGroupEffect"))],
      async send(why) {
        await desk.server.send("PUT", `groups/${id}/name`, { name: input.value.trim(), why });
        return t("desk.did.rename_group", { target: input.value.trim() });
      },
    });
  });
}

function handOverButton(desk: Desk, id: string, name: string): HTMLElement {
  return desk.button(`${t("desk.handOver")}…`, () => {
    const input = nameInput();
    confirmDecision(desk, {
      label: t("desk.handOver"),
      title: t("desk.handOverTitle", { name }),
      body: [field(t("desk.newFounder"), input), hint(t("desk.handOverEffect"))],
      async send(why) {
        await desk.server.send("PUT", `groups/${id}/founder`, { user: input.value.trim(), why });
        return t("desk.did.hand_over_group", { target: name });
      },
    });
  });
}

export function confirmDeleteTemplate(
  desk: Desk, group: Pick<GroupDetails, "id" | "name">, { id, title }: Pick<Template, "id" | "title">, picture: Child,
): void {
  confirmDecision(desk, {
    label: t("desk.deleteTemplate"),
    title: t("desk.deleteTemplateTitle", { title }),
    body: [picture, h("p", {}, t("desk.deleteTemplateEffect"))],
    variant: "danger",
    async send(why) {
      await desk.server.send("DELETE", `groups/${group.id}/templates/${id}?${new URLSearchParams({ why })}`);
      return t("desk.did.delete_template", { target: group.name });
    },
  });
}

export async function templatePicture(groupId: string, template: Template): Promise<HTMLElement> {
  const answer = await fetchPublic(`groups/${groupId}/pictures/${template.picture}`);
  const canvas = canvasOf(decodePicture(new Uint8Array(await answer.arrayBuffer()), template, []).original);
  return h("div", { class: "desk-template", role: "img", "aria-label": t("desk.templatePicture") }, canvas);
}

async function templateItem(desk: Desk, group: GroupDetails, template: Template, by: TemplateAuthors): Promise<HTMLElement> {
  const picture = await templatePicture(group.id, template);
  const lines = [rectText(template), authorText("desk.madeBy", by.picture), by.title === by.picture ? "" : authorText("desk.titleBy", by.title)];
  const element = item(template.title, lines, row(
    desk.button(t("desk.show"), () => desk.overlay.frame(template)),
    desk.button(`${t("desk.deleteTemplate")}…`, () => confirmDeleteTemplate(desk, group, template, picture)),
  ));
  element.prepend(picture);
  return element;
}

/** Reads one of the players' routes. */
export async function fetchPublic(path: string): Promise<Response> {
  const r = await fetch(url(path), { cache: "no-cache" });
  if (!r.ok) throw await problem(r);
  return r;
}
