// Reloads a page that has not received its script or its style. During a rolling upgrade, those requests may reach a
// node of another build, which does not have them. Browsers cache the files that did arrive, so each try gets closer.
//
// The server puts this script into the index (transport/page/bundle.go).

/** A tab reloads at most this often in a row. After that, the page stays as it is. */
const RELOADS_MAX = 20;
const PAUSE_STEP_MS = 250;
const KEY = "placed-reloads";

addEventListener("load", () => {
  const root = document.documentElement;
  if (document.getElementById("outdated")?.offsetHeight) return; // this browser is too old to run the script
  const started = root.dataset["ownScript"] && getComputedStyle(root).getPropertyValue("--own-style");
  try {
    if (started) return sessionStorage.removeItem(KEY);
    const reloads = Number(sessionStorage.getItem(KEY)) + 1;
    sessionStorage.setItem(KEY, String(reloads));
    if (reloads <= RELOADS_MAX) setTimeout(() => location.reload(), reloads * PAUSE_STEP_MS);
  } catch {
    // Storage is blocked, so nothing would limit the reloads.
  }
});

export {};
