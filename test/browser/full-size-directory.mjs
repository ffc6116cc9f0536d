// The directory with 10,000 listed groups. full_size_test.go describes the board.

import assert from "node:assert/strict";
import { api, check, goTo, open, shot, suite } from "./harness.mjs";
import { waitText } from "./screens.mjs";
import { printFigure, SLOW_PHONE, slowDown, timed } from "./slow-phone.mjs";

const GROUPS = 10_000;
const PAGES = Math.ceil(GROUPS / 12);
let page;

check("the pages have each group once, with its progress", async () => {
  const [groups, times] = [[], []];
  for (let n = 1; n <= PAGES; n++) {
    times.push(await timed(async () => groups.push(...(await api(`/api/v1/directory?page=${n}`)).groups)));
  }
  assert.equal(groups.length, GROUPS);
  assert.equal(new Set(groups.map((group) => group.id)).size, GROUPS);
  assert.equal(groups.find((group) => group.percent !== 100), undefined);
  times.sort((a, b) => a - b);
  const [p50, p95] = [0.5, 0.95].map((share) => times[Math.floor(PAGES * share)]);
  printFigure("an uncached page of the directory, p50 and p95", `${p50} ms, ${p95} ms`);
});

check("a visitor turns the page, and finds the last group", async () => {
  page = suite.pages.phone = await open(SLOW_PHONE, "", slowDown);
  const openMs = await timed(async () => {
    await page.tap("#groups-open");
    await page.waitForFunction(() => document.querySelectorAll(".listed canvas").length === 12);
  });
  printFigure("from a tap on Groups to 12 pictures", `${openMs} ms`);
  await shot(page, "directory");
  await page.tap("#directory-next");
  await waitText(page, ".listed:first-child", "Crew 0011");
  await waitText(page, "#directory-pager", `Page 2 of ${PAGES}`);
  await page.fill("#directory-search", "crew 9999");
  await waitText(page, ".listed:only-child", "Crew 9999");
  await page.tap("#directory .close");
});

check("a tile's card names the group that painted it, not the one that copied it", async () => {
  for (const [x, name] of [[2969, "Crew 9998"], [2970, "Crew 9999"]]) {
    await goTo(page, x, 1980);
    await page.press("#board", "i");
    await waitText(page, "#tile-group", name);
    await shot(page, `card-${x}`);
    await page.tap("#tile-close");
  }
});
