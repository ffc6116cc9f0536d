// What players see while the board cannot save tiles. Run by outage_test.go, which controls the store.

import assert from "node:assert/strict";
import {
  api, assertNoOverlap, check, control, DESKTOP, ignoreFaults, load, open, PHONE, pickColour, placeAs, settings, shot,
  suite, text, until, waitLive, waitReady,
} from "./harness.mjs";
import { injectScript } from "./picture.mjs";
import { waitText } from "./screens.mjs";

const { PLACED_STORE_CONTROL_URL, PLACED_STORE_SLOWS } = process.env;
const { pages } = suite;
const store = (command) => control(command, PLACED_STORE_CONTROL_URL);
const waitInterrupted = (page) => page.waitForSelector('#status[data-state="outage"]');

/** Makes a page poll. */
const blockSockets = (page) => injectScript(page, () => {
  self.WebSocket = function () {
    throw new DOMException("blocked", "SecurityError");
  };
});

/** Makes a page remember whether it has ever shown an outage, and each of its toasts. */
const record = (page) => page.evaluate(() => {
  window.seen_ = new Set();
  const note = () => {
    window.seen_.add(document.getElementById("status").dataset.state);
    for (const toast of document.querySelectorAll(".toast")) window.seen_.add(toast.textContent);
  };
  const changes = { subtree: true, childList: true, attributeFilter: ["data-state"] };
  new MutationObserver(note).observe(document.body, changes);
});

check("pages are live, and a tile waits in the queue", async () => {
  pages.socket = await open(DESKTOP, "ann", undefined, "#10,10,24");
  pages.polling = await open(PHONE, "bob", blockSockets);
  await placeAs("ann", 0, 0, 1);
  await pages.socket.waitForSelector('#timer[data-state="waiting"]');
  await pickColour(pages.socket, "red", "click");
  await pages.socket.mouse.click(640, 400);
  await pages.socket.waitForSelector("#disarm");
  for (const page of Object.values(pages)) await record(page);
  ignoreFaults(/blocked/);
});

if (PLACED_STORE_SLOWS) {
  check("a slow store is no outage", async () => {
    await store("slow");
    for (const name of ["cat", "dan"]) await placeAs(name, 1, 1, 2).catch(() => {}); // each takes several seconds
    await store("start");
    for (const page of Object.values(pages)) assert.ok(!(await page.evaluate(() => window.seen_.has("outage"))));
    ignoreFaults(/blocked|503/);
  });
}

check("idle pages say that painting is interrupted, and so do pages that open meanwhile", async () => {
  await store("kill");
  const killedMs = Date.now();
  await Promise.all(Object.entries(pages).map(async ([name, page]) => {
    await waitInterrupted(page);
    console.log(`the ${name} page said so after ${Date.now() - killedMs} ms`);
  }));
  await pages.polling.reload();
  pages.newcomer = await load({ ...PHONE, viewport: { width: 320, height: 640 }, locale: "de" });
  await waitText(pages.newcomer, "#status", "Das Malen ist unterbrochen");
  for (const page of [pages.socket, pages.polling]) {
    await waitInterrupted(page);
    assert.equal(await text(page, "#status"), "Painting is interrupted");
    assert.match(await text(page, "#frozen"), /^Painting is interrupted/);
    assert.equal(await text(page, "#timer-text"), "Interrupted");
  }
  for (const [name, page] of Object.entries(pages)) {
    await page.waitForSelector("#loading", { state: "detached" }); // the board is on screen
    await assertNoOverlap(page, name);
    await shot(page, `outage-${name}`);
    await record(page);
  }
  ignoreFaults(/blocked|503/);
});

check("when it is over, the pages say so, and the queued tile is placed", async () => {
  await store("start");
  for (const page of [pages.socket, pages.polling]) {
    await page.waitForFunction(() => window.seen_.has("Painting has resumed."));
    await waitLive(page);
    await page.waitForSelector("#frozen", { state: "hidden" });
  }
  await pages.polling.waitForSelector('#account[data-user="bob"]');
  await waitReady(pages.polling);
  await waitReady(pages.newcomer);
  await settings({ cooldown_ms: 0 });
  await until(async () => (await api("/api/v1/tiles/10/10")).user === "ann");
  ignoreFaults(/blocked|503/);
});
