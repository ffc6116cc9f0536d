// More players at one address than it counts as. Run by shared_address_test.go.

import assert from "node:assert/strict";
import { checkDesk, fetchSettings, openWithRole, pollFor, press, section, tab, waitVisible } from "./desk.mjs";
import { api, check, goTo, open, PHONE, pickColour, settings, shot, until, waitReady } from "./harness.mjs";

const SCHOOL_URL = process.env.PLACED_SCHOOL_URL;
const SMALL_PHONE = { ...PHONE, viewport: { width: 390, height: 664 } };
let host;

/** Places a tile under a new name from the school's address, and returns the status. */
async function placeAsNewcomer(name) {
  const { token } = await (await fetch(`${SCHOOL_URL}/api/login/${name}`, { method: "POST" })).json();
  const headers = { Authorization: `Bearer ${token}`, "Content-Type": "application/json" };
  const body = JSON.stringify({ x: 1, y: 1, colour: 3 });
  return (await fetch(`${SCHOOL_URL}/api/v1/placements`, { method: "POST", headers, body })).status;
}

check("the eleventh player's tile waits and says why, until the host allows more with one tap", async () => {
  await settings({ cooldown_ms: 3_600_000 });
  const pupil = await open({ ...SMALL_PHONE, url: SCHOOL_URL }, "");
  await until(async () => (await (await fetch(`${SCHOOL_URL}/api/v1/config`)).json()).settings.cooldown_ms > 0);
  for (let i = 0; i < 10; i++) assert.ok((await placeAsNewcomer(`pupil${i}`)) < 300);
  await waitReady(pupil);
  await goTo(pupil, 30, 30);
  await pickColour(pupil, "red");
  await pupil.touchscreen.tap(195, 332);
  await pupil.locator('#place[data-at="30,30"]').tap();
  await waitVisible(pupil, "Many people share your connection", "body");
  await shot(pupil, "tile-waits");

  host = await openWithRole(SMALL_PHONE, "Hanna", "host");
  if (await host.isVisible("#setup")) await press(host, "Skip the guide");
  await tab(host, "overview");
  await pollFor(host, host.getByText("one address counts as at most 10 players"));
  await checkDesk(host, "tiles-wait");
  assert.doesNotMatch(await host.innerText("#desk"), /placed ctl/);
  await press(host, "Allow 50 players");
  await until(async () => (await api("/api/v1/tiles/30/30")).colour === 5);
  await host.getByText("Tiles have to wait").waitFor({ state: "hidden" });
});

check("the host can go back to the default", async () => {
  await tab(host, "people");
  await section(host, "Who may join");
  await section(host, "Newcomers");
  await host.getByLabel("Players at one address").selectOption("Automatic");
  await checkDesk(host, "players-per-address");
  await press(host, "Save");
  await until(async () => (await fetchSettings()).players_per_address === undefined);
});
