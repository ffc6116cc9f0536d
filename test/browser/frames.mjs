// Takes the screenshots from which animation_test.go makes a GIF.

import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";

let frames = 0;

export async function record(page, seconds, framesPerSecond) {
  for (let i = 0; i < seconds * framesPerSecond; i++) {
    const path = join(process.env.PLACED_ARTIFACTS, `frame-${String(frames++).padStart(4, "0")}.png`);
    await Promise.all([page.screenshot({ path }), sleep(1000 / framesPerSecond)]);
  }
}
