// No single click or swipe may zoom so far that players lose their place.

import assert from "node:assert/strict";
import { test } from "node:test";
import { clickZoom, wheelZoom } from "../src/page/zoom.ts";

test("clicks reach the close view in a few moderate steps", () => {
  for (const [from, clicks] of [[0.03, 4], [0.3, 3], [0.6, 2], [4, 1]] as const) {
    let zoom: number = from;
    for (let i = 0; i < clicks; i++) {
      assert.ok(clickZoom(zoom) <= 8);
      zoom *= clickZoom(zoom);
    }
    assert.equal(Math.round(zoom), 24);
  }
});

test("a quick swipe zooms by time, a notch by a step, and a pinch by its size", () => {
  const swipe = wheelZoom(-120, 16, false).factor ** 25;
  assert.ok(swipe > 2 && swipe < 4, `a swipe of 0.4 s zooms ${swipe} times`);
  assert.deepEqual(wheelZoom(120, 300, false), { factor: 1 / 1.5, notch: true });
  assert.equal(wheelZoom(-10, 8, true).factor, Math.exp(0.1));
});
