// During an upgrade, the index, the script and the style of a page may come from nodes of different versions. This script then reloads the
// page. Browsers cache only files of the right version, so each try gets closer.
//
// The server puts it into the index (transport/page/bundle.go). It also sends it in place of app.js to the index of another version.

/** A tab reloads at most this often. After that, the page stays as it is. */
const RELOADS_MAX = 20;
const PAUSE_STEP_MS = 250;

const root = document.documentElement; // in the engine's worker this fails, and the engine runs on the main thread

addEventListener("load", () => {
  if (root.dataset["ownScript"] && getComputedStyle(root).getPropertyValue("--own-style")) return;
  if (document.getElementById("outdated")?.offsetHeight) return; // this browser is too old to run the script
  const reloads = Number(sessionStorage.getItem("placed-reloads")) + 1;
  if (reloads > RELOADS_MAX) return;
  sessionStorage.setItem("placed-reloads", String(reloads));
  void self.caches?.delete("placed-page"); // the service worker of 0.2.0 keeps files of the wrong version
  setTimeout(() => location.reload(), reloads * PAUSE_STEP_MS);
});

export {};
