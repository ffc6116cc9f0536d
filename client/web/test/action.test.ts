// Where an overview has changed most.

import assert from "node:assert/strict";
import { test } from "node:test";
import { busiestPixel } from "../src/features/action/search.ts";

test("the busiest pixel is where most have changed; noise and a resize are no change", () => {
  const picture = (width: number, red: number, ...changed: [x: number, y: number][]) => {
    const data = new Uint8ClampedArray(4 * width * 40);
    for (const [x, y] of changed) data[4 * (y * width + x)] = red;
    return { width, height: 40, data };
  };
  const blank = picture(50, 0);
  assert.deepEqual(busiestPixel(blank, picture(50, 200, [1, 1], [33, 17], [34, 18], [2, 39])), { x: 34, y: 18 });
  assert.equal(busiestPixel(blank, blank), null);
  assert.equal(busiestPixel(blank, picture(50, 3, [1, 1])), null);
  assert.equal(busiestPixel(blank, picture(60, 200, [1, 1])), null);
});
