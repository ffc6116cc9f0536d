// The page without a websocket. Run by polling_test.go.

import assert from "node:assert/strict";
import {
  api, BLUE, check, DESKTOP, ignoreFaults, open, PHONE, placeAs, settings, shot, suite, until, WAIT,
  waitPixel, waitReady,
} from "./harness.mjs";
import { injectScript } from "./picture.mjs";
import { waitText } from "./screens.mjs";

const BLUE_INDEX = 13;
const HOUR_MS = 3_600_000;

/** Places the suggested tile with the main button. */
async function placeFirstTile(page) {
  await waitReady(page);
  for (const step of ["Pick a colour", "the board", "Place red"]) {
    await waitText(page, "#step:visible, #place:visible", step);
    await page.click("#step:visible, #place:visible");
  }
  await waitText(page, "#spoken", "Placed red");
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await page.waitForSelector('#board[data-pending="0"]', WAIT); // the live feed has brought the tile
}

check("where websockets are blocked and the clock is an hour off, the page polls, shows tiles and places", async () => {
  const block = (hourMs) => {
    const now = Date.now;
    Date.now = () => now() + hourMs;
    self.WebSocket = function () {
      throw new DOMException("blocked", "SecurityError");
    };
  };
  const page = (suite.pages.desktop = await open(DESKTOP, "", (p) => injectScript(p, block, HOUR_MS), "#10,10,24"));
  await placeAs("bob", 10, 10, BLUE_INDEX);
  await waitPixel(page, 640, 400, BLUE);
  await placeFirstTile(page);
  await shot(page, "polling-desktop");
  await page.context().close();
  delete suite.pages.desktop;
  ignoreFaults(/blocked/);
});

check("when the operator says so, a cache can answer every request until the first tile", async () => {
  await settings({ polling: true });
  const answers = [];
  let sockets = 0;
  const record = (p) => {
    p.on("websocket", () => sockets++);
    p.context().on("response", (r) => answers.push(r));
  };
  const page = (suite.pages.phone = await open(PHONE, "", record, "#20,20,24"));
  await placeAs("cat", 20, 20, BLUE_INDEX);
  await waitPixel(page, 206, 457, BLUE);
  await waitReady(page);
  await until(() => answers.some((answer) => answer.url().endsWith("/layers/index.js")), "the minimap loads");
  await shot(page, "polling-phone");

  const seen = new Set();
  for (const answer of answers.slice()) {
    const request = answer.request();
    const name = `${request.method()} ${new URL(request.url()).pathname}`.replace(/[0-9a-f]{16,}/, "*").replace(/\d{10}/, "N");
    if (name === "POST /api/v1/watchers") continue; // the sampled report
    const [sent, got] = [await request.allHeaders(), await answer.allHeaders()];
    assert.match(got["cache-control"], /^public, max-age=[1-9]/, name);
    assert.doesNotMatch(`${sent["cache-control"]} ${sent["pragma"]}`, /no-|max-age=0/, name);
    assert.equal(got["set-cookie"], undefined, name);
    seen.add(name);
  }
  seen.delete("GET /assets/*/icon.svg"); // browsers fetch it when they like
  assert.deepEqual([...seen].sort(), [
    "GET /", "GET /api/v1/board", "GET /api/v1/config", "GET /api/v1/live/*/N",
    "GET /assets/*/app.css", "GET /assets/*/app.js",
    "GET /assets/*/features/minimap/index.js", "GET /assets/*/features/minimap/style.css",
    "GET /assets/*/layers/index.js", "GET /assets/*/polling/index.js",
  ]);
  assert.deepEqual(await page.context().cookies(), []);

  await placeFirstTile(page);
  const { user } = await api("/api/v1/tiles/20/20");
  await page.reload(WAIT);
  await page.waitForSelector(`#account[data-user="${user}"]`, WAIT);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  assert.equal(sockets, 0);
});
