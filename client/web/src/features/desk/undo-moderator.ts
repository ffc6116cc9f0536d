// Hosts can reverse everything that one moderator did since a time.

import { h, t, userWords } from "../../app.js";
import type { DeskOverview, ModeratorUndo } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { dryRun, finish, openPreview, type Plan } from "./preview.ts";
import { changesText } from "./rollback.ts";
import { DEFAULT_PERIOD_MS, periodSelect, sinceOf, wholeBoard } from "./scope.ts";
import { codeOf } from "./server.ts";
import { check, field, hint } from "./widgets.ts";

/** Counts what an undo reverses, by kind; "" for nothing. */
export function reversedText(r: ModeratorUndo): string {
  const counts = { jobs: r.jobs + r.removals, bans: r.bans, unbans: r.unbans, reports: r.reports, groups: r.groups ?? 0 };
  return Object.entries(counts).filter(([, n]) => n > 0).map(([kind, n]) => t(`desk.reversed.${kind}`, { n })).join(" · ");
}

/** Succeeds also if the role is gone already. */
async function removeRole(desk: Desk, name: string): Promise<void> {
  try {
    await desk.server.send("POST", "moderators", { name, role: "" });
  } catch (err) {
    if (codeOf(err) !== "refused") throw err;
  }
}

/** Previews the undo. The period that it proposes includes the time atMs. */
export function confirmUndoModerator(desk: Desk, user: string, atMs = desk.nowMs): Promise<void> {
  const { nowMs } = desk;
  const period = periodSelect(Math.max(DEFAULT_PERIOD_MS, nowMs - atMs));
  const demote = h("input", { type: "checkbox" });
  const plan = async (): Promise<Plan> => {
    const request = { user, since_ms: sinceOf(nowMs, period) };
    const plan = await dryRun<ModeratorUndo>(desk, "moderators/undo", request);
    const run = async () => {
      if (demote.checked) await removeRole(desk, user); // first, so that they add nothing meanwhile
      const reversed = await desk.server.send<ModeratorUndo>("POST", "moderators/undo", { ...request, dry_run: false });
      await finish(desk, Infinity, (jobs) => jobs === 0, async () => (await desk.server.get<DeskOverview>("")).jobs_running);
      const demoted = demote.checked ? ` ${t("desk.did.unrole", { target: userWords(user) })}.` : "";
      desk.showNotice("good", `${t("desk.reversedAll", { what: reversedText(reversed) || reversedText(plan) })}${demoted}`);
    };
    const what = reversedText(plan);
    if (!what) {
      const summary = [h("p", {}, t("desk.didNothing", { user: userWords(user) }))];
      return { ...plan, area: wholeBoard(desk), summary, run: null };
    }
    const summary = [h("p", {}, h("strong", {}, what)), hint(changesText(plan.tiles))];
    return { ...plan, area: wholeBoard(desk), summary, run };
  };
  return openPreview(desk, {
    words: () => [t("desk.undoModeratorTitle", { user: userWords(user) }), t("desk.undo")],
    controls: [check(demote, t("desk.alsoUnrole")), field(t("desk.period"), period), hint(t("desk.undoModeratorEffect"))],
    key: () => period.value,
    plan,
  });
}
