// Measures a report's pictures, and the placements that arrive meanwhile. Run by pictures_cost_test.go.

import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { adminApi, api, placeAs, sendAs, tokens } from "./server.mjs";

const RUNS = 3;
const PAUSE_MS = 20;

/** Places tiles at the spot until a promise resolves, and describes how long they took. */
async function placeDuring(promise) {
  const ended = promise.then(() => true);
  const times = [];
  do {
    const start = performance.now();
    await placeAs("Rita", 101, 101, 1 + (times.length % 15));
    times.push(Math.round(performance.now() - start));
  } while (!(await Promise.race([ended, sleep(PAUSE_MS, false)])));
  times.sort((a, b) => a - b);
  return `${times.length} placements, median ${times[times.length >> 1]} ms, slowest ${times.at(-1)} ms`;
}

test("the pictures of a report", async () => {
  tokens.set("Rita", (await api("/api/login/Rita", { method: "POST" })).token);
  await sendAs(tokens.get("Rita"), "POST", "reports", { x: 100, y: 100, reason: "picture" });
  const [{ id }] = await adminApi("reports", "GET");
  await placeAs("Rita", 101, 101, 0); // loads the region
  console.log(`at rest: ${await placeDuring(sleep(2000))}`);
  for (let run = 0; run < RUNS; run++) {
    const start = performance.now();
    const answer = adminApi(`parties?report=${id}`, "GET").then(({ parties, left_out }) => {
      return `${parties.length + left_out} parties in ${Math.round(performance.now() - start)} ms`;
    });
    const meanwhile = await placeDuring(answer);
    console.log(`${await answer}; meanwhile ${meanwhile}`);
  }
});
