// Turns state into text in the current language (i18n.ts). It uses no DOM, so the text of every state can be unit tested.

import { clockText } from "../../engine/cooldown.ts";
import type { SessionState } from "../../engine/session-deps.ts";
import { Code, CODE_NAMES, type Refusal } from "../../protocol/refusals.ts";
import type { Settings } from "../../protocol/settings.ts";
import { numberText, spoken, t, textOf } from "./i18n.ts";
import { ANONYMOUS, ERASED, isAnonymous, isErased } from "./names.ts";
import { dateLocale, serverNow } from "./time.ts";

/** Describes the connection. boardTime is when an outdated board was last live, or "". onLine is navigator.onLine. */
export function stateWords(s: SessionState, nowMs: number, boardTime: string, onLine = true): string {
  const withBoardTime = (state: string) => (boardTime === "" ? state : t("status.asOf", { state, time: boardTime }));
  switch (s.kind) {
    case "connecting":
      return withBoardTime(t(onLine ? "status.connecting" : "status.offline"));
    case "loading":
      return t("status.loading");
    case "catchingUp":
      return t("status.catchingUp", { n: s.chunks });
    case "live":
      return t(s.silent ? "status.silent" : "status.live");
    case "waiting":
      if (!onLine) return withBoardTime(t("status.offline"));
      return withBoardTime(t(s.busy ? "status.busy" : "status.waiting", { s: Math.max(1, Math.ceil((s.untilMs - nowMs) / 1000)) }));
    case "parked":
      return withBoardTime(t("status.parked"));
    case "stopped":
      return t("status.stopped");
  }
}

/** Explains why the page or the node refused a placement. */
export function refusalWords(code: Refusal, leftMs: number): string {
  if (typeof code === "string") return t(`refusal.${code}`);
  if (code === Code.cooldown && leftMs > 0) return t("refusal.wait", { clock: clockText(leftMs) });
  return refusalSentence(code);
}

/** Everything that decides whether the player may place now. */
export interface PlayerState {
  readonly signedIn: boolean;
  readonly connected: boolean; // see knowsPlayerState
  readonly frozen: boolean;
  readonly paused?: boolean;
  readonly outage?: boolean; // see showsOutage
  readonly opensInMs: number; // until a frozen board opens; 0: not known
  readonly bannedUntilMs: number; // Unix milliseconds
  readonly pending: "sent" | "charged" | null;
  readonly armed: boolean; // a placement waits for the cooldown's end
  readonly leftMs: number;
  readonly queued?: number; // how many placements wait
  readonly hasTurn?: boolean; // leftMs is only the time to undo
  readonly nextTurnMs?: number; // until the player has saved another turn; 0: never
}

export interface TimerWords {
  readonly state: "unknown" | "signedOut" | "banned" | "frozen" | "sending" | "waiting" | "ready";
  readonly text: string;
  readonly clock: string; // the remaining time, or ""
}

/** Reports whether the session is connected and past the Hello. */
export function isConnected(s: SessionState): boolean {
  return s.kind === "loading" || s.kind === "catchingUp" || s.kind === "live";
}

/** Reports whether the page says that painting is interrupted. On a frozen board, nobody paints anyway. */
export function showsOutage(session: { outage: boolean; state: SessionState; settings: Settings | null }): boolean {
  return session.outage && isConnected(session.state) && !session.settings?.frozen;
}

/** Reports whether the page knows when the user ("" if signed out) may place. A parked page keeps counting down. */
export function knowsPlayerState(s: SessionState, user: string, cooldownKnown: boolean): boolean {
  return cooldownKnown ? isConnected(s) || s.kind === "parked" : isConnected(s) && user === "";
}

/** Reports whether the user may place once the cooldown ends. Only then is its end announced. */
export function mayPlace(s: PlayerState, wallMs: number): boolean {
  return s.signedIn && !s.frozen && !s.outage && s.bannedUntilMs <= wallMs;
}

/** The end time of a permanent ban. */
const PERMANENT_BAN_MS = 2 ** 53 - 1;

/** A user's ban. */
export interface Ban {
  readonly untilMs: number; // Unix milliseconds; 0 for none
  readonly reason: string; // "" when there is none, or it is not known yet
}

/** Returns the banner that says why placing is blocked, or when the board opens or closes. That happens in plannedInMs; left counts it down. */
export function bannerWords(s: Settings, ban: Ban, plannedInMs: number, wallMs: number): { readonly text: string; readonly left: string } {
  if (s.loading) return { text: t("banner.loading"), left: "" };
  if (ban.untilMs > wallMs) {
    const end = ban.untilMs >= PERMANENT_BAN_MS ? t("refusal.banned") : t("banner.banned", { time: momentWords(ban.untilMs, wallMs) });
    return { text: ban.reason === "" ? end : `${end} ${t("banner.reason", { reason: ban.reason })}`, left: "" };
  }
  if (plannedInMs === 0) return { text: s.frozen ? t(s.paused ? "banner.paused" : "banner.frozen") : "", left: "" };
  const time = momentWords(s.frozen ? s.opensMs : s.closesMs, wallMs);
  return { text: t(s.frozen ? "banner.opens" : "banner.closes", { time }), left: t("banner.in", { left: leftWords(plannedInMs) }) };
}

/** What the timer shows. wallMs is the time of day. */
export function timerWords(s: PlayerState, wallMs: number): TimerWords {
  const clock = s.leftMs > 0 ? clockText(s.leftMs) : "";
  if (s.outage) return { state: "frozen", text: t("timer.outage"), clock };
  if (s.pending === "sent") return { state: "sending", text: t("timer.sent"), clock };
  if (s.pending === "charged") return { state: "sending", text: t("timer.charged"), clock };
  if (!s.connected && s.leftMs === 0) return { state: "unknown", text: t("timer.unknown"), clock };
  const ended = s.frozen && !s.paused && s.opensInMs === 0;
  if (!s.signedIn && !ended) return { state: "signedOut", text: t("account.signIn"), clock: "" };
  if (s.bannedUntilMs > wallMs) return { state: "banned", text: t("timer.banned"), clock }; // a banner says more
  if (s.frozen) {
    const text = s.opensInMs > 0 ? t("timer.opens", { left: leftWords(s.opensInMs) }) : t(s.paused ? "timer.paused" : "timer.frozen");
    return { state: "frozen", text, clock };
  }
  const n = s.queued ?? 0;
  const queued = s.hasTurn ? "timer.placing" : "timer.queued";
  if (s.leftMs > 0) return { state: "waiting", text: t(n > 1 ? queued : s.armed ? "timer.armed" : "timer.waiting", { clock, n }), clock };
  if (s.armed) return { state: "sending", text: t("timer.sent"), clock };
  return { state: "ready", text: s.nextTurnMs ? t("timer.nextTurn", { clock: clockText(s.nextTurnMs) }) : t("timer.ready"), clock };
}

/** Seconds left at which the timer is spoken; it stays silent between them. */
const ANNOUNCE_AT_S = [60, 10];

/** Returns what a screen reader announces when the cooldown drops from beforeMs to leftMs, or "". */
export function timerAnnouncement(beforeMs: number, leftMs: number): string {
  if (beforeMs > 0 && leftMs <= 0) return t("timer.spokenReady");
  const passed = ANNOUNCE_AT_S.find((s) => beforeMs > s * 1000 && leftMs <= s * 1000);
  return passed === undefined ? "" : t("timer.spoken", { n: passed });
}

/** Formats a time of day, with the date unless it is today. */
export function momentWords(unixMs: number, nowMs: number): string {
  const today = new Date(unixMs).toDateString() === new Date(nowMs).toDateString();
  const dateStyle = today ? undefined : "medium";
  const text = new Date(unixMs).toLocaleString(dateLocale(spoken()), { dateStyle, timeStyle: "short" });
  return text.replace(/ (?=[AP]M)/, "\u202f"); // Chromium has a space there at which a line may break
}

/** Formats a duration in its two largest units, such as "2 hr 5 min". Below a minute it uses seconds. */
export function leftWords(ms: number): string {
  const s = Math.ceil(ms / 1000);
  const of = (n: number, unit: string) => t(`duration.${unit}`, { n }); // the first call of Intl.NumberFormat would delay the board's first picture
  if (s < 60) return of(s, "second");
  const minutes = Math.ceil(s / 60);
  const parts = [[Math.floor(minutes / 1440), "day"], [Math.floor(minutes / 60) % 24, "hour"], [minutes % 60, "minute"]] as const;
  const first = parts.findIndex(([n]) => n > 0);
  return parts.slice(first, first + 2).filter(([n]) => n > 0).map(([n, unit]) => of(n, unit)).join(" ");
}

/** Returns a name as people read it: the names that the server gives are translated. Requests need the original. */
export function userWords(user: string): string {
  if (isErased(user)) return t("account.former", { part: user.slice(ERASED.length) });
  return isAnonymous(user) ? t("account.anon", { part: user.slice(ANONYMOUS.length, ANONYMOUS.length + 4) }) : user;
}

/** Whether the user has chosen a name. */
export function isNamed(user: string): boolean {
  return user !== "" && !isAnonymous(user);
}

/** The body of an error response (RFC 9457). */
export interface ProblemDocument {
  readonly title?: unknown; // a sentence for people
  readonly detail?: unknown;
  readonly code?: unknown;
  readonly retry_after_ms?: unknown;
  readonly closed_until_ms?: unknown;
  readonly similar?: unknown;
  readonly upgrading?: unknown;
}

/**
 * Returns the message for a failed request, or "". Outside English, it translates the code if it can. Otherwise it joins the server's
 * title and detail, leaving out a one-word detail, which is meant for programs.
 */
export function problemWords({ title, detail, code, similar, closed_until_ms }: ProblemDocument): string {
  // The server's own sentence has this time in UTC.
  if (closed_until_ms) return t("network.closed", { time: momentWords(Number(closed_until_ms), serverNow()) });
  const translated = spoken() === "en" || typeof code !== "string" ? "" : textOf(`problem.${similar ? "similar" : code}`) || refusalOf(code);
  if (translated !== "") return translated;
  const parts = [title, detail].filter((s): s is string => typeof s === "string" && s !== "");
  if (typeof detail === "string" && parts.length === 2 && !detail.trim().includes(" ")) parts.pop();
  return parts.map((s) => s[0]!.toUpperCase() + s.slice(1)).map((s) => (/[.!?:]$/.test(s) ? s : `${s}.`)).join(" ");
}

/** The title of the tab. */
export function titleWords(w: TimerWords, title: string): string {
  if (w.state === "waiting") return t("title.waiting", { clock: w.clock, title });
  if (w.state === "ready") return t("title.ready", { title });
  return title;
}

/** "1,234", or "12.3k" from ten thousand on. */
export function onlineWords(people: number): string {
  if (people < 10_000) return numberText(people);
  const digits = people < 100_000 ? 1 : 0;
  return (people / 1000).toLocaleString(spoken(), { minimumFractionDigits: digits, maximumFractionDigits: digits }) + "k";
}

/** The sentence for a refusal. */
export function refusalSentence(code: number): string {
  return t(`refusal.${CODE_NAMES[code] ?? "unknown"}`);
}

/** Returns the sentence for a refusal's HTTP label, such as "sign_in", or "" if the label is unknown. */
function refusalOf(label: string): string {
  const key = label.replace(/_(.)/g, (_, c: string) => c.toUpperCase());
  return CODE_NAMES.includes(key) ? t(`refusal.${key}`) : "";
}
