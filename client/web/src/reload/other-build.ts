// Reloads an open page of another build at a quiet moment. A node sends this script in place of every script that
// belongs to another build (transport/page/files.go), so a page never runs a mix of two builds.
//
// This is the only code that meets a page of another build. It knows the page only by the selectors, the events and
// the storage key below. The page itself saves its view (view-address.ts) and its queue (armed-tile.ts) as it closes.

/** The page is quiet after this long without input. */
const QUIET_MS = 3000;
const INPUT_EVENTS = ["pointerdown", "pointermove", "wheel", "keydown", "input"];
/** While one of these selectors matches, a reload would lose something. */
const BUSY = [
  '#board[data-pending]:not([data-pending="0"])', // a placement is under way
  ":active", // a button of the mouse is down
  "#unmark:not([hidden])", // tiles are marked for placing
  ".template-tool", // the player moves or corrects a template
  "dialog:modal",
  "#gate:not([hidden])", // the sign-in form of a private board
  ":root[data-past]", // the history is open
  ":root[data-desk]", // the desk is open
  "[data-draft]", // a form of the closed desk has unsaved input
].join();
const HAS_QUEUED_TILE = "#disarm:not([hidden])";
const DISCONNECTED = '#status:is([data-state="parked"], [data-state="stopped"])';
/** If the page takes longer than this to disconnect, the reload waits for the next quiet moment. */
const DISCONNECT_MS_MAX = 2000;
const DISCONNECT_POLL_MS = 50;

/**
 * The pause between two reloads of a tab. While nodes of two builds run, a reload may bring either page. So each
 * reload doubles the pause, until a tab has gone PAUSE_RESET_MS without one.
 */
const PAUSE_MS_MIN = 15_000;
const PAUSE_RESET_MS = 3_600_000;
const LAST_RELOAD_KEY = "placed.lastReload"; // in sessionStorage

const UNSENT_KEY = "placed.unsent"; // in localStorage
/** If the next page takes longer than this to start, it only offers the queued tiles. */
const REQUEUE_MS_MAX = 60_000;

interface LastReload {
  readonly atMs: number; // Unix milliseconds
  readonly pauseMs: number; // until the next reload
}

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const matches = (selector: string) => document.querySelector(selector) !== null;

let inputAtMs = 0;
const isQuiet = () => performance.now() - inputAtMs >= QUIET_MS && !matches(BUSY);

/** Waits for a quiet moment, and reloads. It throws if storage is blocked, because nothing would limit the reloads. */
async function reloadWhenQuiet(): Promise<never> {
  for (const type of INPUT_EVENTS) addEventListener(type, () => (inputAtMs = performance.now()), true);
  for (;;) {
    await sleep(QUIET_MS);
    const last = JSON.parse(sessionStorage.getItem(LAST_RELOAD_KEY) ?? '{"atMs":0,"pauseMs":0}') as LastReload;
    if (!isQuiet() || Date.now() < last.atMs + last.pauseMs) continue;
    // Without a server, the browser would replace the board by its own error page.
    const index = await fetch(location.pathname, { method: "HEAD" }).catch(() => null);
    if (index?.ok) await reloadIfStillQuiet(last);
    else await sleep(PAUSE_MS_MIN);
  }
}

/**
 * Disconnects the page, so that no tile leaves the queue while the page closes. Each tile is then either answered or
 * saved, and never both. If this function returns, the page has stayed open, and connects again.
 */
async function reloadIfStillQuiet(last: LastReload): Promise<void> {
  document.dispatchEvent(new Event("freeze")); // see page/base/presence.ts
  for (let ms = 0; ms < DISCONNECT_MS_MAX && !matches(DISCONNECTED); ms += DISCONNECT_POLL_MS) {
    await sleep(DISCONNECT_POLL_MS);
  }
  if (matches(DISCONNECTED) && isQuiet()) {
    const pauseMs = Date.now() - last.atMs > PAUSE_RESET_MS ? PAUSE_MS_MIN : 2 * last.pauseMs;
    sessionStorage.setItem(LAST_RELOAD_KEY, JSON.stringify({ atMs: Date.now(), pauseMs } satisfies LastReload));
    if (matches(HAS_QUEUED_TILE)) addEventListener("pagehide", askToRequeue); // runs after the page's own listener
    location.reload();
    await sleep(PAUSE_MS_MIN); // the person may stop the reload
    removeEventListener("pagehide", askToRequeue);
  }
  document.dispatchEvent(new Event("resume"));
}

/** Asks the next page to queue the saved tiles again. */
function askToRequeue(): void {
  const unsent = JSON.parse(localStorage.getItem(UNSENT_KEY) ?? "{}") as object;
  localStorage.setItem(UNSENT_KEY, JSON.stringify({ ...unsent, requeueUntilMs: Date.now() + REQUEUE_MS_MAX }));
}

// The page may ask for several scripts, but only the first copy acts. The engine's worker has no document.
if (typeof document !== "undefined" && !matches(":root[data-other-build]")) {
  document.documentElement.toggleAttribute("data-other-build");
  reloadWhenQuiet().catch(() => {});
}

// The import has to fail, because this script has none of the exports that the page expects.
throw new Error("this node has another build of the page");

export {};
