// Announces that the player has all their turns, with a sound or, on a hidden page, a notification. Both are opt-in. Tabs coordinate
// through localStorage so that only one rings.

import { canNotify, notify } from "../../page/base/notification.ts";
import type { Prefs } from "../../page/base/prefs.ts";

const KEY = "placed.rang";
/** Alerts within this time of each other are duplicates. */
const DUPLICATE_MS = 4000;
/** The time allowed for a write to localStorage to reach other tabs. */
const STORAGE_SYNC_MS = 100;
const TAG = "placed-ready";

/** Storage that all tabs share. */
export interface SharedStorage {
  getItem(key: string): string | null;
  setItem(key: string, value: string): void;
}

/** Claims the alert for this tab. Returns false if a tab has rung within DUPLICATE_MS. */
export function mayRing(storage: SharedStorage, nowMs: number): boolean {
  try {
    const last = Number(storage.getItem(KEY) ?? "0");
    if (nowMs - last >= 0 && nowMs - last < DUPLICATE_MS) return false;
    storage.setItem(KEY, String(nowMs));
  } catch {
    // without storage every tab rings
  }
  return true;
}

let alert: ReadyAlert | undefined;

/** Returns the page's alert. It follows later changes of prefs. */
export function readyAlert(prefs: Readonly<Prefs>): ReadyAlert {
  alert ??= new ReadyAlert(prefs);
  return alert;
}

class ReadyAlert {
  readonly #prefs: Readonly<Prefs>;
  #audio: AudioContext | null = null;

  constructor(prefs: Readonly<Prefs>) {
    this.#prefs = prefs;
    // Browsers count a touch as a user gesture only when it ends. "change" follows the switch that turns the sound on.
    for (const gesture of ["pointerup", "keydown", "change"]) window.addEventListener(gesture, () => this.#enableAudio());
  }

  /** Browsers allow this only during a user gesture. */
  #enableAudio(): void {
    if (!this.#prefs.sound) return;
    try {
      this.#audio ??= new AudioContext();
      void this.#audio.resume();
    } catch {
      // This browser has no audio.
    }
  }

  /** A tab cannot play sound before a user gesture, so it must not claim the alert for that. */
  get #canChime(): boolean {
    return this.#prefs.sound && this.#audio !== null;
  }

  get #canNotify(): boolean {
    return this.#prefs.notify && canNotify();
  }

  /** Rings after a short delay, which gives visible tabs priority. text is for the notification. */
  ring(text: string): void {
    if (!this.#prefs.sound && !this.#prefs.notify) return;
    setTimeout(() => void this.#inOneTab(() => this.#ring(text)), (document.hidden ? 250 : 0) + Math.random() * 150);
  }

  /** Runs fn in one tab only. It checks the shared timestamp, under a Web Lock where available (not on plain HTTP). */
  async #inOneTab(fn: () => void): Promise<void> {
    const once = () => {
      if ((this.#canChime || this.#canNotify) && mayRing(localStorage, Date.now())) fn();
    };
    if (navigator.locks === undefined) return once();
    await navigator.locks.request(KEY, async () => {
      once();
      await new Promise((resolve) => setTimeout(resolve, STORAGE_SYNC_MS)); // hold the lock until other tabs see the write
    });
  }

  #ring(text: string): void {
    if (this.#canChime) this.#chime();
    if (this.#canNotify) void notify(text, TAG);
  }

  #chime(): void {
    const audio = this.#audio;
    if (audio === null) return;
    const at = audio.currentTime;
    for (const [i, frequency] of [659.25, 880].entries()) {
      const tone = audio.createOscillator();
      const volume = audio.createGain();
      const begin = at + i * 0.14;
      tone.frequency.value = frequency;
      volume.gain.setValueAtTime(0, begin);
      volume.gain.linearRampToValueAtTime(0.18, begin + 0.02);
      volume.gain.exponentialRampToValueAtTime(0.001, begin + 0.5);
      tone.connect(volume).connect(audio.destination);
      tone.start(begin);
      tone.stop(begin + 0.55);
    }
  }
}
