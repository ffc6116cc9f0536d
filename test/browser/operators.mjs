// Helpers for the scripts that use the operators' page.

import { open, suite, text, until } from "./harness.mjs";

const { PLACED_ADMIN_URL, PLACED_ADMIN_TOKEN, TEST_DEMO_KEY } = process.env;

/** How many regions the demo starts with, and how many it has once its hot spot is split. */
export const DEMO_REGIONS = { atStart: 97, afterSplit: 100 };

/** The size of the README's picture. */
export const SMALL_DESKTOP = { viewport: { width: 1000, height: 640 } };

/** Opens the page: with the demo's link if there is one, and otherwise with the password. */
export async function openMap(options, prepare) {
  const httpCredentials = { username: "ann", password: PLACED_ADMIN_TOKEN };
  const path = TEST_DEMO_KEY ? `?key=${TEST_DEMO_KEY}` : "admin/v1/regions/map";
  suite.pages.operator = await open({ url: PLACED_ADMIN_URL, httpCredentials, ...options }, "", prepare, path);
  return suite.pages.operator;
}

export function waitMatch(page, selector, pattern) {
  return until(async () => pattern.test(await text(page, selector)), `${selector} to match ${pattern}`);
}

export const waitState = (page, number, state) => page.waitForSelector(`#node-${number}[data-state="${state}"]`);

/** Waits until exactly the nodes with these numbers have regions, and so many in all. */
export function waitOwners(page, numbers, total) {
  return page.waitForFunction(([ids, total]) => {
    const count = (row) => Number(row.querySelector(".regions").textContent.replace(/\D/g, ""));
    const owners = [...document.querySelectorAll("#nodes li")].filter(count);
    return owners.map((row) => row.id).join() === ids && owners.reduce((sum, row) => sum + count(row), 0) === total;
  }, [numbers.map((number) => `node-${number}`).join(), total], { polling: 200 });
}

/** Returns the number of one of the demo's first nodes that does not run the selected region. */
export async function otherNode(page) {
  return /node 1\b/.test(await text(page, "#details")) ? 3 : 1;
}

export async function resize(page, size) {
  await page.selectOption("#size", String(size));
  await page.click("#resize");
}
