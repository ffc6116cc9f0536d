// Takes the frames of docs/cluster.gif: an operator splits the demo's hot spot and moves a part.
// Then a node dies, and a new node joins. Run by animation_test.go.

import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { record } from "./frames.mjs";
import { text } from "./harness.mjs";
import { DEMO_REGIONS, openMap, otherNode, SMALL_DESKTOP, waitOwners } from "./operators.mjs";

/** How long the players paint before the film begins. That also fills the graphs. */
const WARM_UP_MS = 185_000;
const FRAMES_PER_SECOND = 2;

/** Presses a button, and records until the log has shown a text for a while. */
async function press(page, button, logged) {
  await page.focus(button);
  await record(page, 1, FRAMES_PER_SECOND);
  await page.keyboard.press("Enter");
  while (!(await text(page, "#log")).includes(logged)) await record(page, 1, FRAMES_PER_SECOND);
  await page.evaluate(() => document.activeElement.blur());
  await record(page, 4, FRAMES_PER_SECOND);
}

test("the demo of a cluster", async () => {
  await sleep(WARM_UP_MS);
  const page = await openMap(SMALL_DESKTOP);
  await waitOwners(page, [1, 2, 3], DEMO_REGIONS.atStart);
  await page.waitForSelector("#picture[width]");
  await record(page, 2, FRAMES_PER_SECOND);
  await page.press("#hot-spot", "Enter");
  await record(page, 2, FRAMES_PER_SECOND);
  await press(page, "#split", "was split");
  await press(page, `#move-to-${await otherNode(page)}`, "An operator moved");
  await page.press("#map", "Escape");
  await press(page, "#node-2 .kill", "Node 2 was killed");
  await press(page, "#add", "to node 4");
});
