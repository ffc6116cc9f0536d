// The section "Next event": ends the event, and lists those that have finished. Hosts can rename, clean and hide them.

import { h, t, url } from "../../app.js";
import { isolate } from "../../page/base/bidi.ts";
import type { FinishedEvent, Job } from "../../protocol/api.gen.ts";
import { TITLE_CHARS_MAX } from "../setup/identity.ts";
import { pickArea } from "./area-picker.ts";
import type { Desk } from "./desk.ts";
import { awaitFile, awaitsFirstTile, fetchFinished, finalPicture } from "./finished-event.ts";
import { finish } from "./preview.ts";
import { field, hint, item, list, question, row, section, timeText, warning, type Child, type Part } from "./widgets.ts";

/** A file of an event's page. Only the desk's route serves a hidden event. */
function fileOf(event: FinishedEvent, name = ""): string {
  return url(event.hidden ? `desk/finished-events/${event.number}/${name || "index.html"}` : `../../${event.path}${name}`).href;
}

const titleOf = (event: FinishedEvent) => (event.title ? isolate(event.title) : t("desk.eventNumber", { number: event.number }));
export const atlasLink = (href: string) =>
  h("a", { class: "desk-button", href, target: "_blank", rel: "noopener" }, t("desk.viewEvent"));

export function nextEventSection(desk: Desk): Part {
  const build = (events: FinishedEvent[]): Child[] => [
    hint(t("desk.nextEventIntro")),
    desk.button(`${t("desk.startNext")}…`, () => confirmNextEvent(desk, events.length + 1)),
    list(events.map((event) => eventItem(desk, event)).reverse()),
  ];
  return section(t("desk.nextEvent"), () => "", () => [desk.load("finished-events", build)], () => desk.revision);
}

function eventItem(desk: Desk, event: FinishedEvent): HTMLElement {
  const download = desk.button(t("desk.downloadEvent"), async () => {
    desk.showNotice("busy", t("desk.preparing"));
    const href = fileOf(event, "event.zip");
    await awaitFile(href);
    const name = `event-${event.number}.zip`;
    h("a", { href, download: name }).click();
    desk.showNotice("good", t("desk.downloaded", { name }));
  });
  const title = titleOf(event);
  const path = `finished-events/${event.number}`;
  const manage = desk.menu(title, [
    desk.button(`${t("desk.rename")}…`, () => rename(desk, event, path)),
    desk.button(`${t("desk.cleanEvent")}…`, () => clean(desk, event)),
    event.hidden
      ? desk.confirmButton(t("desk.showEvent"), t("desk.showEventTitle", { title }), t("desk.showEventEffect"), path, { hidden: false })
      : desk.confirmButton(t("desk.hideEvent"), t("desk.hideEventTitle", { title }), t("desk.hideEventEffect"), path, { hidden: true }),
  ]);
  const state = `${t("desk.eventEnded", { time: timeText(event.end_ms) })}${event.hidden ? ` · ${t("desk.eventHidden")}` : ""}`;
  return item(title, [state], row(atlasLink(fileOf(event)), download, manage));
}

function rename(desk: Desk, event: FinishedEvent, path: string): void {
  const title = h("input", { value: event.title, maxlength: TITLE_CHARS_MAX, autocomplete: "off" });
  const run = async () => {
    await desk.server.send("POST", path, { title: title.value.trim() });
    desk.showSaved();
  };
  desk.openStep({ title: titleOf(event), body: [field(t("desk.eventTitle"), title)], action: { label: t("desk.save"), run } });
}

/** Lets the host choose an area of the event's picture. The tab "Area" then lists who painted there, and rolls them back. */
async function clean(desk: Desk, event: FinishedEvent): Promise<void> {
  const { step } = desk;
  desk.showNotice("busy", t("desk.preparing"));
  const picture = await finalPicture(desk, event);
  desk.notice.replaceChildren();
  if (desk.step !== step) return; // the host has left meanwhile
  const period = { since_ms: event.start_ms + 1, until_ms: event.end_ms - 1 };
  pickArea(desk, t("desk.whoPainted"), (area) => desk.showPainters(area, period), undefined, picture);
}

/** Asks before it ends the event with this number. An event without tiles would only get a blank atlas. */
export async function confirmNextEvent(desk: Desk, ends: number): Promise<void> {
  if (await awaitsFirstTile(desk, ends)) {
    const advice = desk.settings.frozen && !desk.settings.paused ? t("desk.staysClosed") : "";
    return desk.showNotice("busy", `${t("desk.nextIsEmpty")} ${advice}`);
  }
  const run = async () => {
    const job = await desk.server.send<Job>("POST", "next-event", { ends });
    const poll = async () => (await desk.server.get<Job[]>("jobs")).find((j) => j.id === job.id);
    await finish(desk, job, (j) => j.done, poll, t("desk.clearing"));
    const event = (await fetchFinished(desk))[ends - 1]!;
    void awaitFile(fileOf(event)).catch(() => {}); // the node makes the page now, so that its first visitor need not wait
    desk.showNotice("good", t("desk.nextStarted"), atlasLink(fileOf(event)));
  };
  const { open_reports: n } = desk.server.summary;
  const loses = desk.settings.rankings_off ? t("desk.endLosesSouvenirs") : t("desk.endLosesWinners");
  desk.openStep({
    title: question(t("desk.endEvent")),
    body: [
      n > 0 ? warning(t("desk.endWithReports", { n })) : "",
      warning(`${loses} ${t("desk.endIsFinal")}`),
      h("p", {}, t("desk.endEffect")),
    ],
    action: { label: t("desk.startNext"), variant: "danger", run },
  });
}
