// The step that shows an action's result on the board before anything changes, and the wait for the action's end.

import { h, Refused, setText, t } from "../../app.js";
import { characterOf } from "../../page/board/keys.ts";
import type { EventEffect, Rect, RemovalSize } from "../../protocol/api.gen.ts";
import { followCloseUp } from "./close-up.ts";
import type { Desk } from "./desk.ts";
import type { Marks, Picture } from "./overlay.ts";
import type { PeopleCheck } from "./people-check.ts";
import { isWholeBoard, union, wholeBoard } from "./scope.ts";
import { delay, messageOf } from "./server.ts";
import { question, row, stack, warning, type Child } from "./widgets.ts";

const POLL_MS = 400;
/** After this many polls, the desk stops waiting for an action and refers to the log. */
const POLLS_MAX = 750;
/** A node may go on serving the old past for this long after a job has begun. */
const PAST_LAG_MS = 300;

/** What the server answers to any dry run. */
interface Result {
  /** How many tiles would change. png shows the result within picture. With shrink, it is scaled down. */
  readonly tiles: number;
  readonly picture: Rect;
  readonly png?: string;
  readonly shrink?: number;
  readonly events?: readonly EventEffect[];
  readonly size?: RemovalSize;
}

/** Sends a dry run. Its result can repeat it, for a picture of the area and scale that a query sets. */
export async function dryRun<T extends Result>(desk: Desk, path: string, request: object): Promise<T & Pick<Plan, "repeat">> {
  const send = (query: string) => desk.server.send<T>("POST", path + query, { ...request, dry_run: true }, false);
  return { ...(await send("")), repeat: (query) => send(`?${query}`) };
}

/** The result of a dry run, with what the step needs. */
export interface Plan extends Result {
  repeat(query: string): Promise<Result>;
  readonly area: Rect;
  /** The board shows at least this, besides the tiles that would change. */
  readonly view?: Rect;
  readonly summary: readonly Child[];
  /** The pictures of what finished events would lose. */
  readonly losses?: Child;
  /** Does it. A rollback returns the ID of its job or removal. A plan without run would change nothing. */
  readonly run: (() => Promise<string | void>) | null;
}

/** A plan that shows an area as it is, and changes nothing. */
export function emptyPlan(area: Rect): Plan {
  const result = { tiles: 0, picture: area };
  return { ...result, area, summary: [], run: null, repeat: () => Promise.resolve(result) };
}

interface Preview {
  /** Returns the heading, and the label of the button that confirms. They may depend on the controls. */
  words(): readonly [title: string, label: string];
  /** The heading is a whole question, and not the name of an action. */
  readonly isQuestion?: boolean;
  readonly above?: readonly Child[];
  readonly controls?: readonly Child[];
  /** The picture of the finished event that the action is about. It covers the live board. */
  readonly backdrop?: Picture | undefined;
  /** What stays in sight while a long step scrolls. The warning about the size and the switch then do so too. */
  readonly pinned?: { readonly warnings: readonly Child[]; readonly controls: readonly Child[] };
  /** The pictures of those whom the action hits, somewhere in above. A ban waits until they have been on screen. */
  readonly people?: { readonly check: PeopleCheck; isBan(): boolean };
  /** The step is risky even if its plan is not large. */
  readonly risky?: boolean | undefined;
  /** Returns the values of the controls on which the plan depends. */
  key?(): unknown;
  plan(): Promise<Plan>;
  /** Called when a control has changed, before words and key. */
  onChange?(): void;
  onClose?(): void;
}

/** Opens a preview, unless it has neither an effect nor controls that could give it one. It can be confirmed only while it shows its current plan. */
export async function openPreview(desk: Desk, preview: Preview): Promise<void> {
  const { above = [], controls = [], pinned, people, backdrop } = preview;
  const asQuestion = (title: string) => (preview.isQuestion ? title : question(title));
  let plan = await preview.plan();
  if (plan.run === null && controls.length === 0) return desk.showNotice("busy", t("desk.nothing"), ...eventLines(plan));
  const firstImage = await decode(plan);
  const marks: Marks = {};
  const result = h("div", { class: "desk-stack desk-preview" });
  const sizeWarning = h("p", { class: "desk-warning desk-large", role: "alert" });
  const listening = new AbortController();
  const pictureSwitch = beforeAfter(desk, marks, listening.signal);
  let stopCloseUp = () => {};
  listening.signal.addEventListener("abort", () => stopCloseUp());
  let isPlanCurrent = true;
  const updateSubmit = () => {
    people?.check.update(people.isBan());
    const mustWait = people !== undefined && people.isBan() && people.check.hasUnseen;
    submit.disabled = !isPlanCurrent || plan.run === null || mustWait;
  };
  const show = (image: ImageBitmap | undefined) => {
    const area = !backdrop && isWholeBoard(desk, plan.area) ? wholeBoard(desk) : plan.area;
    const isNewArea = JSON.stringify(marks.area) !== JSON.stringify(area); // otherwise the camera stays where the moderator has moved it
    marks.area = area;
    const effect = h("div", {}, ...plan.summary, ...eventLines(plan), plan.losses ?? "");
    result.replaceChildren(effect, pinned ? "" : pictureSwitch.element);
    pictureSwitch.element.hidden = !image;
    const { picture: rect, shrink, repeat } = plan;
    const picture = image && { rect, image };
    pictureSwitch.set(picture ?? backdrop);
    stopCloseUp();
    if (picture && shrink) stopCloseUp = followCloseUp(desk, picture, shrink, (query) => repeat(query).then(pictureOf));
    if (isNewArea) desk.overlay.frame(viewOf(desk, plan, image) ?? area);
    showSize(sizeWarning, plan.size);
    desk.setRisky(Boolean(preview.risky || plan.size?.large));
    isPlanCurrent = true;
    updateSubmit();
  };
  let requests = 0;
  const replan = async () => {
    const request = ++requests;
    const isCurrent = () => request === requests && !listening.signal.aborted;
    isPlanCurrent = false;
    updateSubmit();
    try {
      const next = await preview.plan();
      const image = await decode(next);
      if (!isCurrent()) return;
      plan = next;
      show(image);
    } catch (err) {
      if (isCurrent()) result.replaceChildren(h("p", { role: "alert" }, messageOf(err)), desk.button(t("desk.retry"), replan));
    }
  };
  let key = JSON.stringify(preview.key?.());
  const change = () => {
    preview.onChange?.();
    const [title, label] = preview.words();
    setText(submit.form!.querySelector("h2")!, asQuestion(title));
    setText(submit, label);
    const before = key;
    key = JSON.stringify(preview.key?.());
    if (key !== before) void replan();
    updateSubmit();
  };
  const [title, label] = preview.words();
  desk.page.placing.select(null);
  const submit = desk.openStep({
    title: asQuestion(title),
    body: [pinned ? "" : sizeWarning, ...above, result, stack(...controls)],
    pinned: [
      people?.check.untickNear ?? "",
      ...(pinned ? [sizeWarning, ...pinned.warnings, row(...pinned.controls, pictureSwitch.element)] : []),
      people?.check.reminder ?? "",
    ],
    marks,
    action: { label, variant: "danger", run: () => plan.run?.() },
    onClose: () => listening.abort(),
  });
  listening.signal.addEventListener("abort", () => preview.onClose?.());
  submit.form!.addEventListener("change", change);
  people?.check.watch(listening.signal);
  show(firstImage);
}

/** Returns the part of the board that a plan's preview has to show, if there is one. */
function viewOf(desk: Desk, { picture, shrink, view }: Plan, image: ImageBitmap | undefined): Rect | undefined {
  const changed = image && (shrink ? picture : changedRect(desk, picture, image));
  return changed && view ? union(changed, view) : (changed ?? view);
}

/** Fills the warning about a large removal, and scrolls to it when it appears. It names only the large shares. */
function showSize(box: HTMLElement, size: RemovalSize | undefined): void {
  if (!size?.large) return box.replaceChildren();
  const appears = !box.hasChildNodes();
  const shares = [
    ["desk.largePainters", size.painters, size.active_painters],
    ["desk.largeArt", size.tiles, size.art_tiles],
  ] as const;
  const lines = shares.filter(([, n, all]) => 3 * n > all).map(([key, n, all]) => t(key, { n, all }));
  box.replaceChildren(h("strong", {}, t("desk.large")), " ", lines.join(" "));
  if (appears) box.scrollIntoView({ block: "nearest" });
}

/** Says which finished events a plan changes, and which it leaves out. */
function eventLines({ events = [] }: Result): Child[] {
  const placements = events.reduce((sum, event) => sum + event.placements, 0);
  const count = placements > 0 ? t("desk.eventsPlacements", { n: placements }) : "";
  const numbersOf = (leftOut: boolean) =>
    events.filter((event) => Boolean(event.left_out) === leftOut).map((event) => event.number).join(", ");
  const [changed, leftOut] = [numbersOf(false), numbersOf(true)];
  return [
    changed && warning(`${t("desk.eventsChange", { numbers: changed })} ${count}`),
    leftOut && h("p", {}, t("desk.eventsLeftOut", { numbers: leftOut })),
  ];
}

async function decode({ png, tiles }: Result): Promise<ImageBitmap | undefined> {
  return png && tiles > 0 ? createImageBitmap(new Blob([Uint8Array.from(atob(png), (c) => c.charCodeAt(0))])) : undefined;
}

async function pictureOf(result: Result): Promise<Picture | undefined> {
  const image = await decode(result);
  return image && { rect: result.picture, image };
}

/** Polls an action until it has ended, and then updates what shows its effect. The server finishes it even if this page goes away. */
export async function finish<T>(desk: Desk, state: T, hasEnded: (state: T) => boolean, poll: () => Promise<T | undefined>, meanwhile = t("desk.running")): Promise<T> {
  desk.showNotice("busy", meanwhile);
  for (let polls = 0; !hasEnded(state); polls++) {
    await delay(POLL_MS);
    const next = polls < POLLS_MAX ? await poll().catch(() => undefined) : undefined;
    if (next === undefined) throw new Refused(t("desk.lostJob"), "stale");
    state = next;
  }
  desk.page.history.reload();
  setTimeout(() => desk.page.history.reload(), PAST_LAG_MS);
  void desk.server.refresh(); // reports may have closed or opened
  return state;
}

/** The switch between the board and the preview's picture. The key B flips it. */
function beforeAfter(desk: Desk, marks: Marks, signal: AbortSignal): { element: HTMLElement; set(picture: Marks["picture"]): void } {
  let picture: Marks["picture"];
  const show = (on: boolean) => {
    marks.picture = on ? picture : undefined;
    before.setAttribute("aria-pressed", String(!on));
    after.setAttribute("aria-pressed", String(on));
    desk.overlay.show(marks);
  };
  const inPast = desk.page.history.isOpen; // the picture is always one of the live board
  const before = h("button", { type: "button", "aria-keyshortcuts": "B", title: "B", click: () => show(false) }, inPast ? t("desk.then") : t("desk.before"));
  const after = h("button", { type: "button", click: () => show(true) }, inPast ? t("desk.liveAfter") : t("desk.after"));
  window.addEventListener("keydown", (e) => {
    if (characterOf(e) === "b" && !(e.target as Element).matches("input:not([type=checkbox]), select, textarea")) show(!marks.picture);
  }, { signal, capture: true });
  const set = (next: Marks["picture"]) => {
    picture = next;
    show(true);
  };
  return { element: h("div", { class: "desk-switch" }, before, after), set };
}

/** Returns the smallest rectangle around the tiles in which the preview differs from the live board. */
function changedRect(desk: Desk, rect: Rect, image: ImageBitmap): Rect | undefined {
  const { board, settings } = desk.page.session;
  const ctx = h("canvas", { width: rect.width, height: rect.height }).getContext("2d")!;
  ctx.drawImage(image, 0, 0);
  const pixels = new DataView(ctx.getImageData(0, 0, rect.width, rect.height).data.buffer);
  let [left, top, right, bottom] = [Infinity, Infinity, -1, -1];
  for (let y = rect.y, offset = 0; y < rect.y + rect.height; y++) {
    for (let x = rect.x; x < rect.x + rect.width; x++, offset += 4) {
      if (pixels.getUint32(offset) >>> 8 === settings?.palette[board.colourAt(x, y)]?.rgb) continue;
      [left, top, right, bottom] = [Math.min(left, x), Math.min(top, y), Math.max(right, x), y];
    }
  }
  return right < 0 ? undefined : { x: left, y: top, width: right - left + 1, height: bottom - top + 1 };
}
