// Measures the node's CPU time for the one request of "Welcome back". Run by coming_back_cost_test.go.

import { test } from "node:test";
import { seeded } from "./seeded.mjs";
import { api, control, placeAs } from "./server.mjs";

const { PLACED_ADMIN_URL, PLACED_ADMIN_TOKEN } = process.env;
const PLAYERS = 200;
/** A full page: further tiles add nothing to the cost. */
const TILES = 100;

async function cpuMs() {
  const metrics = await fetch(`${PLACED_ADMIN_URL}/metrics`, { headers: { Authorization: `Bearer ${PLACED_ADMIN_TOKEN}` } });
  return 1000 * /^process_cpu_seconds_total (.+)$/m.exec(await metrics.text())[1];
}

test("the cost of coming back", async () => {
  const random = seeded(1);
  const players = Array.from({ length: PLAYERS }, (_, i) => `player${i}`);
  const coordinate = () => Math.floor(random() * 1000);
  for (let i = 0; i < TILES; i++) await Promise.all(players.map((name) => placeAs(name, coordinate(), coordinate(), 5)));
  await control("stop"); // empties the node's caches
  await control("start");
  const before = await cpuMs();
  let [tiles, bytes] = [0, 0];
  for (const name of players) {
    const page = await api(`/api/v1/users/${name}/history?limit=${TILES}`);
    tiles += page.items.length;
    bytes += JSON.stringify(page).length;
  }
  const each = (sum) => (sum / PLAYERS).toFixed(1);
  console.log(`FIGURE for each returning player: ${each(tiles)} tiles, ${each((await cpuMs()) - before)} ms of CPU, ${each(bytes / 1000)} KB`);
});
