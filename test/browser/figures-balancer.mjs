// Measures how much of the time pages are live behind a balancer that ends every websocket after 30 s, as Google
// Cloud's does by default (`make web-figures`).

import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { startBadProxy } from "./bad-proxy.mjs";
import { open } from "./harness.mjs";

const PAGES = 3;
const SOCKET_MS_MAX = 30_000;
/** Long enough for eight cuts, so a backoff that kept growing would reach its limit. */
const WATCH_MS = 255_000;
const printRow = (...cells) => console.log(`FIGURE | ${cells.join(" | ")} |`);

/** Runs in the page. It appends the length of each interruption to window.gapsMs_. */
function recordGaps() {
  const status = document.getElementById("status");
  let lostMs = null;
  window.gapsMs_ = [];
  window.endGap_ = () => {
    if (lostMs !== null) window.gapsMs_.push(performance.now() - lostMs);
    lostMs = null;
  };
  new MutationObserver(() => {
    if (status.dataset.state === "live") window.endGap_();
    else lostMs ??= performance.now();
  }).observe(status, { attributeFilter: ["data-state"] });
}

/** Opens a page, and returns the lengths of its interruptions within WATCH_MS. */
async function watch(url) {
  const page = await open({ url, viewport: { width: 400, height: 400 } }, "");
  await page.evaluate(recordGaps);
  await sleep(WATCH_MS);
  return page.evaluate(() => {
    window.endGap_();
    return window.gapsMs_;
  });
}

test("figures behind a balancer", async (t) => {
  const balancer = await startBadProxy({ socketMsMax: SOCKET_MS_MAX });
  t.after(() => balancer.stop());
  const pages = await Promise.all(Array.from({ length: PAGES }, () => watch(balancer.url)));
  console.log("FIGURE ");
  printRow("websockets end after 30 s", "live", "interruptions", "longest");
  printRow("---", "---", "---", "---");
  for (const [i, gapsMs] of pages.entries()) {
    const live = 1 - gapsMs.reduce((sum, ms) => sum + ms, 0) / WATCH_MS;
    const longestS = Math.max(0, ...gapsMs) / 1000;
    printRow(`page ${i + 1}`, `${(100 * live).toFixed(1)} %`, gapsMs.length, `${longestS.toFixed(1)} s`);
  }
});
