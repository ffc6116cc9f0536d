// The history's bar: the time, a slider, play and pause, and a button back to the live board.

import { element, h, serverNow, setText, spoken, t, translate } from "../../app.js";
import { dateLocale } from "../../page/base/time.ts";
import type { Replay } from "./replay.ts";

export class Bar {
  readonly #replay: Replay;
  readonly #root = element("history", HTMLElement);
  readonly #time = h("strong", { id: "history-time" });
  /** The desk's style shows it to the staff, in place of the time. */
  readonly #moment = h("input", {
    id: "history-moment", type: "datetime-local", step: 1, "data-t-label": "history.moment",
  });
  readonly #note = h("span", { id: "history-note", role: "status" });
  readonly #slider = h("input", { id: "history-at", type: "range", "data-t-label": "history.at" });
  readonly #ends = [h("span"), h("span")] as const;
  readonly #play = h("button", { id: "history-play", type: "button", class: "pill icon" });
  readonly #spot = h("button", { id: "history-spot", type: "button", class: "link", "data-t": "history.spot" });

  /** showSpot returns to the view from which the player has opened the history. */
  constructor(replay: Replay, close: () => void, showSpot: () => void) {
    this.#replay = replay;
    this.#spot.addEventListener("click", showSpot);
    this.#slider.addEventListener("input", () => replay.seek(Number(this.#slider.value)));
    this.#moment.addEventListener("focus", () => replay.pause());
    this.#moment.addEventListener("input", () => this.#seekTypedTime());
    this.#moment.addEventListener("blur", () => this.show());
    this.#play.addEventListener("click", () => (replay.playing ? replay.pause() : replay.play()));
    this.#root.addEventListener("keydown", (e) => {
      if (e.key !== "Escape") return;
      e.preventDefault(); // or the page would close something else too
      close();
    });
    this.#root.prepend( // the desk may have added its row
      h("div", { class: "what" }, this.#time, this.#moment, this.#note),
      h("button", { id: "history-live", type: "button", class: "primary", "data-t": "history.live", click: close }),
      this.#play,
      this.#slider,
      h("div", { id: "history-ends" }, ...this.#ends),
      this.#spot);
    translate(this.#root);
  }

  open(): void {
    this.#root.hidden = false;
    this.show();
    this.#slider.focus();
  }

  close(): void {
    this.#root.hidden = true;
  }

  /** Shows or hides the button that calls showSpot. */
  offerSpot(offered: boolean): void {
    if (!offered && document.activeElement === this.#spot) this.#slider.focus();
    this.#spot.hidden = !offered;
  }

  /** Updates the bar from the replay's state. */
  show(): void {
    const { stops, at, playing, shownMs, failure } = this.#replay;
    const time = stops[at];
    if (time === undefined) return;
    const locale = dateLocale(spoken());
    const beganToday = new Date(stops[0]!).toDateString() === new Date(serverNow()).toDateString();
    const dateStyle = beganToday ? undefined : "medium";
    const text = new Date(time).toLocaleString(locale, { dateStyle, timeStyle: "medium" });
    setText(this.#time, text);
    const short = { dateStyle: beganToday ? undefined : "short", timeStyle: "short" } as const;
    setText(this.#ends[0], new Date(stops[0]!).toLocaleString(locale, short));
    setText(this.#ends[1], new Date(stops.at(-1)!).toLocaleString(locale, short));
    if (document.activeElement !== this.#moment) this.#moment.value = localTime(time);
    this.#slider.max = String(stops.length - 1);
    this.#slider.value = String(at);
    this.#slider.setAttribute("aria-valuetext", text);
    const label = t(playing ? "history.pause" : "history.play");
    this.#play.setAttribute("aria-label", label);
    this.#play.title = label;
    this.#play.classList.toggle("playing", playing);
    this.#root.dataset["shown"] = shownMs === time ? String(time) : "";
    const loading = playing ? shownMs === null : shownMs !== time; // between frames, the note would flicker
    setText(this.#note, failure !== null ? t(`history.${failure.kind}`) : loading ? t("history.loading") : "");
  }

  #seekTypedTime(): void {
    const atMs = new Date(this.#moment.value).getTime();
    if (!Number.isNaN(atMs)) this.#replay.seekTime(atMs);
  }
}

/** Formats a time for an input of the type datetime-local. */
function localTime(ms: number): string {
  const offsetMs = new Date(ms).getTimezoneOffset() * 60_000;
  return new Date(ms - offsetMs).toISOString().replace(/\..*/, "");
}
