// A host opens a part of the board from a phone, and plans growth and new colours. A player is told when they come.

import assert from "node:assert/strict";
import { checkDesk, confirmStep, fetchSettings, lookAt, openWithRole, press, section, tab, waitVisible } from "./desk.mjs";
import {
  adminApi, assertAccessible, check, DESKTOP, open, PHONE, pixel, placeAs, RED, shot, suite, waitAddress, waitPixel,
} from "./harness.mjs";

const START = { x: 40, y: 30, width: 20, height: 20 };
let host, player, hiddenTile;

const field = (label) => host.locator(".desk-step").getByLabel(label, { exact: true });
const inHours = (hours) => host.evaluate((ms) => new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 16), Date.now() + hours * 3_600_000);

async function enterArea({ x, y, width, height }) {
  for (const [label, value] of Object.entries({ X: x, Y: y, Width: width, Height: height })) await field(label).fill(String(value));
}

check("players see only the open area", async () => {
  await placeAs("ann", 38, 40, 5);
  await placeAs("bob", 40, 40, 5);
  host = await openWithRole({ ...PHONE, viewport: { width: 390, height: 664 } }, "Hedy", "host");
  await tab(host, "event");
  await section(host, "Size and growth");
  await press(host, "Choose an area");
  await enterArea(START);
  await confirmStep(host);
  assert.deepEqual((await fetchSettings()).open_area, START);

  player = suite.pages.player = await open(DESKTOP, "");
  const screen = await lookAt(player, 41, 40, 24);
  hiddenTile = screen(38, 40);
  await waitPixel(player, screen(40, 40).x, screen(40, 40).y, RED);
  assert.equal(await pixel(player, hiddenTile.x, hiddenTile.y), await pixel(player, 5, 400), "the backdrop");
  await shot(player, "open-area");
});

check("the host plans growth to the left, and new colours", async () => {
  await press(host, "Plan growth…");
  await waitVisible(host, "time zone", ".desk-step");
  await field("When").fill(await inHours(1));
  await press(host, "Choose an area");
  await press(host, "Plan growth");
  await waitVisible(host, "will be open by then");
  await enterArea({ x: 10, y: 35, width: 5, height: 5 });
  await shot(host, "plan-growth");
  await confirmStep(host);
  await waitVisible(host, "50 × 20", "#desk li");
  await section(host, "Colours");
  await press(host, "Plan new colours…");
  await field("When").fill(await inHours(2));
  await host.locator(".desk-step select").selectOption("greys");
  await host.getByRole("checkbox", { name: "black" }).uncheck();
  await checkDesk(host, "plan-colours");
  await confirmStep(host);
  await section(host, "Schedule");
  for (const planned of ["50 × 20", "New colours"]) await waitVisible(host, planned, "#desk li");
  await checkDesk(host, "planned-growth");
});

check("the player is told, and goes there", async () => {
  const { version, plan } = await fetchSettings();
  const patch = Object.assign({}, ...plan.map((p) => p.patch));
  assert.deepEqual([patch.open_area, patch.palette.length], [{ ...START, x: 10, width: 50 }, 16 + 2]);
  await adminApi("settings", "PUT", { base: version, patch, plan_remove: plan.map((p) => p.id) });
  await player.getByText("The board has grown!").waitFor();
  assert.ok(await player.isHidden("#growth-colours"), "one message at a time");
  await waitPixel(player, hiddenTile.x, hiddenTile.y, RED);
  await shot(player, "grown");
  await assertAccessible(player, "grown");
  await press(player, "Go there");
  await waitAddress(player, /^#2[45],/);
  await player.getByText("New colours!").waitFor();
});
