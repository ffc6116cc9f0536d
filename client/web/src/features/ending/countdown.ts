// Shows the last ten seconds of an event in large digits. Presses go through them to the board.

import { h, leftWords, t } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import { LastSeconds } from "./last-seconds.ts";

const TICK_MS = 100;
/** The ticks stop while the end is further away. The page calls countDown again every few seconds. */
const NEAR_MS = 20_000;

const digits = h("div", { id: "last-seconds", "aria-hidden": "true" });
let timer = 0;
let shown: number | null = null;

/** Follows the planned end while it is near. Further calls meanwhile do nothing. */
export function countDown({ session, ui }: PageParts): void {
  if (timer !== 0) return;
  const lastSeconds = new LastSeconds();
  timer = window.setInterval(() => {
    const settings = session.settings!;
    const knowsPlan = session.state.kind === "live" || session.state.kind === "catchingUp";
    const nowMs = session.cooldown.serverMs ?? 0;
    const seconds = knowsPlan ? lastSeconds.secondsAt(nowMs, settings) : null;
    // Screen readers hear it once. Ten announcements would drown those about the player's last tiles.
    if (shown === null && seconds) ui.say(t("ending.soon", { left: leftWords(seconds * 1000) }));
    show(seconds);
    if (seconds === null && Math.abs(settings.endsMs - nowMs) > NEAR_MS) stopCountdown();
  }, TICK_MS);
}

export function stopCountdown(): void {
  clearInterval(timer);
  timer = 0;
  show(null);
}

function show(seconds: number | null): void {
  if (seconds === shown) return;
  shown = seconds;
  if (seconds === null) return digits.remove();
  digits.dataset["seconds"] = String(seconds);
  digits.replaceChildren(h("span", {}, seconds === 0 ? t("ending.timeUp") : String(seconds)));
  document.querySelector("main")!.append(digits);
}
