// The step that leads from one placement to the people who may belong to its painter. The server suggests, and the moderator decides.

import { t, userWords } from "../../app.js";
import type { Crowd, Painter, Raid, Rect } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { colourText } from "./filters.ts";
import { confirmGroup, proxyText } from "./network-groups.ts";
import { REMOVAL_USERS_MAX } from "./rollback.ts";
import { isWholeBoard, periodText, wholeBoard } from "./scope.ts";
import { hint, item, list, warning } from "./widgets.ts";

/** The step shows this many tiles around the spot, and the list of painters includes them. */
const MARGIN_TILES = 8;

/** What a search starts from. */
type Lead = { readonly report: string } | { readonly removal: string };

export const findRaid = (desk: Desk, lead: Lead) => desk.server.get<Raid>(`raid?${new URLSearchParams(lead)}`);

/** Opens the step. It shows the crowd's spot, or else the area around. */
export function showRaid(desk: Desk, raid: Raid, around: Rect): void {
  const atSpot = raid.crowds.find((crowd) => crowd.kind !== "network");
  const rect = atSpot?.rect ?? around;
  const area = isWholeBoard(desk, rect) ? wholeBoard(desk) : withMargin(desk, rect);
  const chooseByHand = () => {
    desk.closeStep();
    desk.showPainters(area, atSpot && { since_ms: atSpot.since_ms });
  };
  const back = () => showRaid(desk, raid, around);
  const isAlone = raid.crowds.length === 0 || raid.crowds[0]!.kind === "painter";
  desk.page.placing.select(null);
  desk.openStep({
    title: t("desk.raidTitle"),
    body: [
      list(raid.crowds.map((crowd) => crowdItem(desk, raid, crowd, back))),
      raid.incomplete ? warning(t("desk.networkIncomplete")) : "",
      hint(isAlone ? t("desk.alone", { user: userWords(raid.user) }) : t("desk.raidDoubt")),
      desk.button(t("desk.chooseByHand"), chooseByHand),
    ],
    marks: { area },
  });
  desk.overlay.frame(area);
}

function withMargin({ settings }: Desk, rect: Rect): Rect {
  const [x, y] = [Math.max(0, rect.x - MARGIN_TILES), Math.max(0, rect.y - MARGIN_TILES)];
  // The spot may lie outside a board that has shrunk.
  const length = (from: number, end: number, side: number) => Math.max(end, Math.min(side, end + MARGIN_TILES)) - from;
  return { x, y, width: length(x, rect.x + rect.width, settings.width), height: length(y, rect.y + rect.height, settings.height) };
}

/** A network that does not come first is often everybody at a party. */
const mayBeParty = (raid: Raid, crowd: Crowd) => crowd.kind === "network" && crowd !== raid.crowds[0];

function crowdItem(desk: Desk, raid: Raid, crowd: Crowd, back: () => void): HTMLElement {
  const { group, people, rect, since_ms, painters, spared } = crowd;
  const risky = mayBeParty(raid, crowd);
  const title = t(`desk.crowd.${crowd.kind}`, { n: people.length, colour: colourText(desk, raid.colour), user: userWords(raid.user) });
  const lines = [
    periodText({ since_ms }),
    risky ? t("desk.mayBeParty") : "",
    spared ? t("desk.spared", { n: spared }) : "",
    group ? proxyText(group) : "",
  ];
  const found = { group, scope: { rect, since_ms }, painters, risky, notes: notesOn(raid, crowd), back };
  const remove = () => confirmGroup(desk, found, people, people);
  return item(title, lines, desk.button(t("desk.preview"), remove, crowd === raid.crowds[0] ? "main" : ""));
}

/** What the preview of a crowd's removal must say: who would stay, and whether the crowd may be a school class. */
function notesOn(raid: Raid, crowd: Crowd): string[] {
  const members = new Set(crowd.people.map((p) => p.id));
  const suspects = raid.crowds.filter((other) => !mayBeParty(raid, other)).flatMap((other) => other.people);
  const staying = new Set(suspects.filter((p) => !p.role && !members.has(p.id)).map((p) => p.id)).size;
  const neighbours = crowd.group ? 0 : largestNetwork(crowd.people);
  return [
    staying > 0 ? t("desk.othersStay", { n: staying }) : "",
    crowd.more ? t("desk.crowdCut", { n: REMOVAL_USERS_MAX }) : "",
    neighbours > Math.max(2, crowd.people.length / 2) ? `${t("desk.sameNetwork", { n: neighbours })} ${t("desk.school")}` : "",
  ];
}

/** Counts the people of the most common network. */
function largestNetwork(people: readonly Painter[]): number {
  const counts = new Map<string, number>();
  for (const { network } of people) if (network) counts.set(network, (counts.get(network) ?? 0) + 1);
  return Math.max(0, ...counts.values());
}
