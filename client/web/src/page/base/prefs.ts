// The user's preferences, kept in localStorage. Without storage, they last until the page closes.

import { COLOUR_MODES, type ColourMode } from "./colours.ts";

export interface Prefs {
  language: string; // "" for the browser's language
  grid: boolean;
  heat: boolean;
  symbols: boolean;
  minimap: boolean;
  colours: ColourMode;
  sound: boolean;
  notify: boolean;
  hints: boolean; // false after the first tile
  hasPlaced: boolean; // a tile from this browser was accepted
  holdS: number; // the time to undo, one of HOLD_CHOICES
}

export const HOLD_AUTOMATIC = -1;
export const HOLD_CHOICES = [HOLD_AUTOMATIC, 0, 3, 5, 10];
const AUTOMATIC_HOLD_MS = 3000;
/** With a shorter cooldown a mistake costs little, and holding tiles would slow players down. */
const AUTOMATIC_COOLDOWN_MS_MIN = 10_000;

/** Returns how long a tile is held before it is sent. A newcomer does not expect a delay, so by default the first tile has none. */
export function undoDelayMs({ holdS, hasPlaced }: Prefs, cooldownMs: number): number {
  if (holdS !== HOLD_AUTOMATIC) return holdS * 1000;
  return hasPlaced && cooldownMs >= AUTOMATIC_COOLDOWN_MS_MIN ? AUTOMATIC_HOLD_MS : 0;
}

export const DEFAULT_PREFS: Readonly<Prefs> = {
  language: "", grid: true, heat: false, symbols: false, minimap: true, colours: "painted", sound: false, notify: false,
  hints: true, hasPlaced: false, holdS: HOLD_AUTOMATIC,
};

const KEY = "placed.prefs";

/** Reads the preferences. Those that are not stored come from `defaults`. */
export function loadPrefs(defaults = DEFAULT_PREFS): Prefs {
  const prefs = loadObject<Prefs>(KEY, defaults);
  if (!COLOUR_MODES.includes(prefs.colours)) prefs.colours = "painted";
  if (!HOLD_CHOICES.includes(prefs.holdS)) prefs.holdS = HOLD_AUTOMATIC;
  return prefs;
}

/** Changes some of this tab's preferences, and stores only those. Another tab may have changed the others. */
export function changePrefs(prefs: Prefs, change: Partial<Prefs>): void {
  Object.assign(prefs, change);
  saveObject(KEY, { ...loadPrefs(), ...change });
}

/** Keeps `prefs` equal to what other tabs store, and calls `changed` after each update. */
export function followPrefs(prefs: Prefs, changed: () => void): void {
  const update = () => {
    Object.assign(prefs, loadPrefs(prefs));
    changed();
  };
  addEventListener("storage", (e) => e.key === KEY && update());
  addEventListener("pageshow", (e) => e.persisted && update()); // the back/forward cache gets no storage events
}

/** Reads a flat object from the browser's storage. A field that is missing or has another type keeps its default. */
export function loadObject<T extends object>(key: string, defaults: T): T {
  const result = { ...defaults };
  try {
    const stored = JSON.parse(localStorage.getItem(key) ?? "{}") as T;
    for (const name in defaults) if (typeof stored[name] === typeof defaults[name]) result[name] = stored[name];
  } catch {
    // Storage is blocked, or the value is damaged.
  }
  return result;
}

export function saveObject(key: string, value: object): void {
  try {
    localStorage.setItem(key, JSON.stringify(value));
  } catch {
    // Storage is blocked or full. The page works without it.
  }
}
