// The time of day by the server's clock, and the locale for dates. Devices often have a wrong clock.
// Features import serverNow from app.js, because their own copy of this module would have no clock.

/** serverMs is the server's time in Unix milliseconds, or null until the server has sent it. */
interface ServerClock {
  readonly serverMs: number | null;
}

let serverClock: ServerClock | undefined;

/** Sets the clock that serverNow reads. */
export function setServerClock(clock: ServerClock): void {
  serverClock = clock;
}

/** Returns the server's time in Unix milliseconds. Until that is known, it returns the device's. */
export function serverNow(): number {
  return serverClock?.serverMs ?? Date.now();
}

/**
 * Returns the locale for dates and times on a page in this language: the browser's variant of it, such as de-CH.
 * English is also the fallback for all other languages. It takes the browser's first locale, so that a Dutch
 * player gets no American dates.
 */
export function dateLocale(language: string, wanted: readonly string[] = navigator.languages): string {
  try {
    return Intl.getCanonicalLocales(wanted.find((tag) => language === "en" || tag.startsWith(language)))[0] ?? language;
  } catch {
    return language; // some systems report a malformed tag
  }
}
