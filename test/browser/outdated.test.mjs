// The page of a node that cannot know what is hidden. Run by outdated_test.go.

import assert from "node:assert/strict";
import {
  check, control, DESKTOP, goTo, ignoreFaults, open, placeAs, RED, shot, suite, waitPixel,
} from "./harness.mjs";
import { waitText } from "./screens.mjs";

const url = process.env.PLACED_EDGE_URL;
/** Covers the owner's return, and then the page's longest pause between two attempts. */
const RECOVERY = { timeout: 120_000 };

check("open pages keep their picture, new visitors wait, and both recover by themselves", async () => {
  await placeAs("painter", 600, 600, 5);
  const viewer = await open({ ...DESKTOP, url }, "");
  await goTo(viewer, 600, 600);
  await waitPixel(viewer, 640, 400, RED);
  const visitor = await open({ ...DESKTOP, url, locale: "de" }, "");
  await visitor.goto("about:blank");
  await visitor.context().clearCookies();
  suite.pages = { viewer, visitor };

  suite.serverDown = true;
  await control("kill");
  await waitText(viewer, "#status-text", "board as of");
  await waitPixel(viewer, 640, 400, RED);
  assert.equal((await visitor.goto(url)).status(), 503);
  await waitText(visitor, "#status-text", "Verbinde");
  await shot(visitor, "desktop-outdated-node");

  await control("start");
  for (const page of [viewer, visitor]) await page.waitForSelector('#status[data-state="live"]', RECOVERY);
  await goTo(visitor, 600, 600);
  await waitPixel(visitor, 640, 400, RED);
  ignoreFaults(/503/);
});
