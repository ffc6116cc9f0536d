// The tab "Overview": how busy the board is, and how the server is doing. It states facts, and accuses nobody.

import { h, leftWords, numberText, t } from "../../app.js";
import type { Activity, BackupStatus } from "../../protocol/api.gen.ts";
import { accessSentence } from "./access.ts";
import { afterClosing } from "./after-closing.ts";
import type { Desk } from "./desk.ts";
import { messageOf } from "./server.ts";
import { hostButtons } from "./strip.ts";
import { hint, keyed, stack, warning, type Child, type Part } from "./widgets.ts";

/** The tab asks for the activity at most this often. */
const ASK_EVERY_MS = 2000;

export function overviewTab(desk: Desk, showReports: () => void): Part {
  let activity: Activity | undefined;
  let failure = "";
  let [askedAt, askedRevision] = [-Infinity, -1];
  const summary = () => desk.server.summary;
  const parts = [
    keyed(h("div", { class: "desk-figures" }), () => [summary().people, summary().open_reports, newNames(activity)], () => [
      h("p", {}, ...figure(numberText(summary().people), t("desk.online"))),
      h("p", {}, ...figure(newNames(activity), t("desk.newNames"))),
      h("button", { type: "button", class: summary().open_reports > 0 ? "due" : "", click: showReports },
        ...figure(numberText(summary().open_reports), t("desk.openReports"))),
    ]),
    keyed(stack(), () => problems(desk), () => problems(desk).map((text) => warning(text))),
    ...(desk.isHost ? [hostButtons(desk), afterClosing(desk)] : []),
    keyed(stack(), () => summary().access, () => [accessSentence(summary().access)]),
    keyed(stack(), () => [activity?.tiles_per_minute, failure], () => [failure ? hint(failure) : graph(activity)]),
    keyed(h("div"), () => health(desk), () => health(desk).map((line) => hint(line))),
  ];
  const show = () => parts.forEach((part) => part.update());
  const ask = async () => {
    [askedAt, askedRevision] = [Infinity, desk.revision]; // one request at a time
    try {
      [activity, failure] = [await desk.server.get<Activity>("activity"), ""];
    } catch (err) {
      [activity, failure] = [undefined, messageOf(err)];
    }
    askedAt = performance.now();
    show();
  };
  const update = () => {
    const isDue = askedRevision !== desk.revision || performance.now() - askedAt >= ASK_EVERY_MS;
    if (isDue && askedAt !== Infinity) void ask();
    show();
  };
  return { element: stack(...parts.map((part) => part.element)), update };
}

const figure = (value: string, label: string) => [h("strong", {}, value), " ", h("span", {}, label)];

function newNames(activity: Activity | undefined): string {
  return activity ? numberText(activity.new_names) + (activity.incomplete ? "+" : "") : "–";
}

/** One bar for each minute. */
function graph(activity: Activity | undefined): Child {
  if (!activity) return hint(t("desk.loading"));
  const counts = activity.tiles_per_minute;
  const most = Math.max(...counts);
  const bars = counts.map((count) => {
    const bar = h("i");
    bar.style.height = `${(100 * count) / Math.max(most, 1)}%`;
    return bar;
  });
  return h("div", {},
    h("strong", {}, t("desk.perMinute", { n: counts.at(-1) ?? 0 })),
    h("div", { class: "desk-graph", "aria-hidden": "true" }, ...bars),
    hint(t("desk.graphNote", { minutes: counts.length, most: numberText(most) })),
  );
}

/** Why the node is not ready, and for a host its warnings. The strip says if it does not answer. */
function problems({ server, isHost }: Desk): string[] {
  const { reasons, warnings } = server.summary;
  return server.reachable ? [...reasons, ...(isHost ? (warnings ?? []) : [])] : [];
}

function health(desk: Desk): string[] {
  const { backup, jobs_running } = desk.server.summary;
  if (!desk.server.reachable) return [];
  return [
    backup ? backupText(backup) : "",
    backup?.lacks_placements ? t("desk.copyLacksTiles", { n: backup.lacks_placements }) : "",
    backup?.lacks_closing ? t("desk.copyLacksClosing") : "",
    backup?.lacks_decisions ? t("desk.copyLacksDecisions") : "",
    backup?.copied ? t("desk.copyChecked", { age: leftWords(backup.check_age_ms ?? 1) }) : "",
    jobs_running > 0 ? t("desk.jobs", { n: jobs_running }) : "",
  ];
}

/** Describes the continuous backup. The copy of an idle board grows old, but is still complete. */
function backupText(backup: BackupStatus): string {
  if (!backup.copied) return t("desk.copyFirst");
  const age = leftWords(Math.max(backup.age_ms, 1));
  const hasAll = backup.behind_ms === 0 && !backup.error;
  return hasAll ? t("desk.copyCurrent", { age }) : t("desk.copyAge", { age });
}
