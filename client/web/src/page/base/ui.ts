// The panels around the board: connection, people, banners, timer, coordinates and toasts. They know nothing of the session.

import type { Point } from "../../protocol/grid.ts";
import { element, h, setText } from "./dom.ts";
import { t } from "./i18n.ts";
import { leftWords, onlineWords, titleWords, type TimerWords } from "./words.ts";

const TOAST_MS = 4500;
const TOASTS_MAX = 3;
/** The minimum interval between updates of the coordinates, since each causes a layout. */
const COORDS_PAUSE_MS = 100;
/** The countdown stands out for this long before the board closes. */
const LAST_CALL_MS = 5 * 60_000;

export interface UIEvents {
  retry(): void;
  zoom(step: "in" | "out" | "fit"): void;
}

export class UI {
  /** The event's name, for the tab. The server has put it into the page. */
  title = document.title;
  readonly #status = element("status", HTMLElement);
  readonly #statusText = element("status-text", HTMLElement);
  readonly #retry = element("retry", HTMLButtonElement);
  readonly #online = element("online", HTMLElement);
  readonly #onlineText = element("online-text", HTMLElement);
  readonly #frozen = element("frozen", HTMLElement);
  readonly #frozenText = element("frozen-text", HTMLElement);
  readonly #frozenLeft = element("frozen-left", HTMLElement);
  readonly #closing = element("closing", HTMLElement);
  readonly #announcement = element("announcement", HTMLElement);
  readonly #announcementText = element("announcement-text", HTMLElement);
  readonly #coords = element("coords", HTMLElement);
  readonly #timer = element("timer", HTMLElement);
  readonly #timerText = element("timer-text", HTMLElement);
  readonly #timerFill = element("timer-fill", HTMLElement);
  readonly #disarm = element("disarm", HTMLButtonElement);
  readonly #toasts = element("toasts", HTMLElement);
  readonly #spoken = element("spoken", HTMLElement);
  #position: { at: Point | null; zoom: number } | null = null; // not shown yet
  #reloads = false; // the button beside the status reloads the page
  #coordsTimer = 0;
  #actedSinceToast = false;

  constructor(events: UIEvents) {
    for (const type of ["pointerdown", "keydown"]) window.addEventListener(type, () => (this.#actedSinceToast = true), true);
    this.#retry.addEventListener("click", () => (this.#reloads ? location.reload() : events.retry()));
    element("zoom-in", HTMLButtonElement).addEventListener("click", () => events.zoom("in"));
    element("zoom-out", HTMLButtonElement).addEventListener("click", () => events.zoom("out"));
    element("zoom-fit", HTMLButtonElement).addEventListener("click", () => events.zoom("fit"));
    element("announcement-close", HTMLButtonElement).addEventListener("click", () => {
      this.#announcement.hidden = true;
    });
  }

  /** Shows the connection's state. kind sets the dot's colour, and button offers a remedy. */
  setStatus(kind: string, words: string, button?: "retry" | "reload"): void {
    this.#status.dataset["state"] = kind;
    setText(this.#statusText, words);
    this.#retry.hidden = button === undefined;
    this.#reloads = button === "reload";
    setText(this.#retry, this.#reloads ? t("status.reload") : t("status.retry"));
  }

  setOnline(people: number): void {
    this.#online.hidden = people < 1;
    this.#online.title = t("online", { n: people });
    setText(this.#onlineText, onlineWords(people));
  }

  /** left is a countdown beside the frozen banner. Screen readers do not announce its updates. */
  setBanners(announcement: string, frozen: string, left: string): void {
    if (announcement !== this.#announcementText.textContent) {
      this.#announcement.parentElement!.append(this.#announcement); // the last banner covers the others
      this.#announcement.hidden = announcement === "";
      setText(this.#announcementText, announcement);
    }
    this.#frozen.hidden = frozen === "";
    setText(this.#frozenText, frozen);
    setText(this.#frozenLeft, left);
  }

  /** Shows in the header how long the board stays open, or nothing for 0. The label says when it closes. */
  setClosing(leftMs: number, label: string): void {
    this.#closing.hidden = leftMs === 0;
    if (leftMs === 0) return;
    this.#closing.title = label;
    this.#closing.classList.toggle("soon", leftMs < LAST_CALL_MS);
    setText(this.#closing, t("banner.left", { left: leftWords(leftMs) }));
  }

  /** left is the remaining fraction of the cooldown. armed shows the Cancel button of a queued tile. */
  setTimer(words: TimerWords, left: number, armed: boolean): void {
    this.#disarm.hidden = !armed;
    const before = this.#timer.dataset["state"];
    if (before !== words.state) {
      this.#timer.dataset["state"] = words.state;
      this.#timer.classList.toggle("fresh", words.state === "ready" && before === "waiting");
    }
    setText(this.#timerText, words.text);
    this.#timer.dataset["clock"] = words.state === "waiting" ? words.clock : ""; // for a bar without room for the text
    this.#timerFill.style.setProperty("--left", left.toFixed(4));
    const title = titleWords(words, this.title);
    if (document.title !== title) document.title = title;
  }

  setCoords(at: Point | null, zoom: number): void {
    this.#position = { at, zoom };
    if (this.#coordsTimer !== 0 || !this.#writeCoords()) return;
    this.#coordsTimer = window.setInterval(() => {
      if (this.#writeCoords()) return;
      clearInterval(this.#coordsTimer);
      this.#coordsTimer = 0;
    }, COORDS_PAUSE_MS);
  }

  /** Returns false if there was nothing new to show. */
  #writeCoords(): boolean {
    if (this.#position === null) return false;
    const { at, zoom } = this.#position;
    this.#position = null;
    this.#coords.classList.toggle("afar", at === null);
    const times = Number(zoom.toFixed(zoom >= 10 ? 0 : zoom >= 1 ? 1 : 2));
    setText(this.#coords, at === null ? `${t("zoom.label")} ${times}×` : `(${at.x}, ${at.y}) ${times}×`);
    return true;
  }

  /** Shows a sentence until it has been visible for a few seconds. It replaces those from before the last action. */
  toast(text: string): void {
    if (this.#actedSinceToast) this.#toasts.replaceChildren();
    this.#actedSinceToast = false;
    this.dismiss(text);
    while (this.#toasts.children.length >= TOASTS_MAX) this.#toasts.firstElementChild!.remove();
    const toast = h("p", { class: "toast" }, text);
    this.#toasts.append(toast);
    const startTimer = () => setTimeout(() => toast.remove(), TOAST_MS);
    if (document.hidden) document.addEventListener("visibilitychange", startTimer, { once: true });
    else startTimer();
  }

  /** Removes a sentence from the toasts and from what screen readers find, if it is still there. */
  dismiss(text: string): void {
    if (this.#spoken.textContent === text) this.say("");
    for (const old of [...this.#toasts.children]) if (old.textContent === text) old.remove();
  }

  /** Says something to screen readers only. */
  say(text: string): void {
    this.#spoken.textContent = text;
  }
}
