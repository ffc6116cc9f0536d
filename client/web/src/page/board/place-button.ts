// The label of the Place button, which says what a press will do. It uses no DOM.

import { t } from "../base/i18n.ts";
import { isConnected, type TimerWords } from "../base/words.ts";
import type { RemoteSession } from "./remote.ts";

export interface ButtonState {
  readonly text: string;
  readonly enabled: boolean;
}

/** What a press would place. */
interface Choice {
  readonly colour: string; // its name
  readonly marks: number; // 0 for a tile that is only selected
  readonly wasted: boolean; // the tile has this colour already
}

export function buttonState(session: RemoteSession, timer: TimerWords, { colour, marks, wasted }: Choice): ButtonState {
  const { state, text, clock } = timer;
  if (!isConnected(session.state)) return { text: t("timer.unknown"), enabled: false };
  if (wasted) return { text: t("place.same", { colour }), enabled: false };
  if (marks > 1 && ["ready", "waiting", "sending", "signedOut"].includes(state)) {
    return { text: markedWords(marks, (session.turns?.count ?? Infinity) - session.queue.length), enabled: true };
  }
  const queues = state === "waiting" || (state === "sending" && session.turns !== null);
  if (queues && session.queueFull) return { text: t("place.replace"), enabled: true };
  if (queues && session.armed !== null) return { text: t("place.queue", { colour }), enabled: true };
  if (state === "waiting" && session.cooldown.leftMs() > 0) return { text: t("place.arm", { colour, clock }), enabled: true };
  if (state === "ready" || queues || state === "signedOut") return { text: t("place.place", { colour }), enabled: true };
  return { text: state === "sending" ? t("place.sending") : text, enabled: false };
}

/** Labels the button that places n marked tiles. Those beyond the player's free turns wait in the queue. */
export function markedWords(n: number, freeTurns: number): string {
  if (freeTurns >= n) return t("place.several", { n });
  return freeTurns > 0 ? t("place.some", { now: freeTurns, later: n - freeTurns }) : t("place.later", { n });
}
