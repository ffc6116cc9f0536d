// Drawing, placing, groups and the atlas in Firefox. Run by page_test.go.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { after, before, test } from "node:test";
import { startFirefox } from "./firefox.mjs";
import { installPixelReader } from "./picture.mjs";
import { adminApi, api, paintWork, placeAs, settings, until } from "./server.mjs";

const { PLACED_URL, PLACED_FIREFOX } = process.env;
const [RED, BLUE] = ["229,0,0", "0,0,234"];
const [WIDTH, HEIGHT] = [1280, 800];
let tab;

before(async () => {
  tab = await startFirefox(PLACED_FIREFOX);
});
after(() => tab?.stop());

const waitData = (id, name, value) => tab.until((i, n, v) => document.getElementById(i)?.dataset[n] === v, id, name, value);
/** Waits until a colour is seen at a point, or beside it where the grid's line runs through the point. */
const waitColour = (x, y, colour) => tab.until(async (px, py, want) => (await window.colours_([[px, py], [px + 5, py + 5]])).includes(want), x, y, colour);

test("Firefox shows the board live, the right tile after each jump, and places where it is clicked", async () => {
  await placeAs("ann", 300, 300, 5);
  await placeAs("ben", 700, 650, 5);
  await tab.resize(WIDTH, HEIGHT);
  await tab.prepare(installPixelReader);
  await tab.prepare(() => {
    // Errors of the page's worker reach its page, but not the browser's log.
    window.Worker = class extends Worker {
      constructor(...args) {
        super(...args);
        this.addEventListener("error", (e) => console.error(`in the worker: ${e.message}`));
      }
    };
  });
  await tab.open(`${PLACED_URL}/#300,300,24`);
  await waitData("status", "state", "live");
  await waitData("timer", "state", "ready");
  const [x, y] = [WIDTH / 2, HEIGHT / 2];
  for (const [at, wanted] of [["#300,300,24", RED], ["#500,500,24", "255,255,255"], ["#700,650,24", RED]]) {
    await tab.run(() => document.getElementById("zoom-fit").click());
    await tab.until((hash) => window.dispatchEvent(new Event("blur")) && location.hash !== hash, at);
    await tab.run((hash) => void (location.hash = hash), at);
    await tab.until((hash) => document.getElementById("coords").textContent === `(${hash.slice(1).split(",").slice(0, 2).join(", ")}) 24×`, at);
    await waitColour(x, y, wanted);
  }
  await tab.run(() => document.querySelector('label[title="blue"]').click());
  await tab.click(x, y); // on the red tile
  await waitData("timer", "state", "waiting");
  const tile = await api("/api/v1/tiles/700/650");
  assert.equal(tile.colour, 13, "the tile that was seen there is the one that is placed");
  await tab.click(x + 240, y); // moves the colour preview off the tile
  await waitColour(x, y, BLUE);
  assert.deepEqual(tab.faults, []);
});

test("a drag with Shift marks tiles in Firefox, and one press places them", async () => {
  await settings({ cooldown_ms: 0, saved_turns: 6 });
  await waitData("timer", "state", "ready");
  await tab.shiftDrag(WIDTH / 2 + 24, HEIGHT / 2, 48);
  await tab.until(() => document.getElementById("place").textContent === "Place 3 tiles");
  await tab.run(() => document.getElementById("place").click());
  for (const x of [701, 702, 703]) await until(async () => (await api(`/api/v1/tiles/${x}/650`)).colour === 13);
  assert.deepEqual(tab.faults, []);
});

/** Waits until an element is visible, and clicks its middle with the mouse. */
async function press(selector) {
  await tab.until((s) => document.querySelector(s)?.checkVisibility(), selector);
  const { x, y, width, height } = await tab.run((s) => document.querySelector(s).getBoundingClientRect(), selector);
  await tab.click(Math.round(x + width / 2), Math.round(y + height / 2));
}

test("in Firefox, a player finds a group and repairs its work, and the atlas leads to that work", async () => {
  await paintWork({ x: 20, y: 30 });
  await placeAs("troll", 21, 31, 3);
  await press("#groups-open");
  await tab.until(() => document.querySelector(".listed canvas") !== null);
  await press(".listed-follow");
  await tab.until(() => document.getElementById("template-progress")?.textContent === "75 % · 1 to go");
  await waitData("template-bar", "at", "21,31");
  await tab.until(() => document.querySelector("#template-next span")?.textContent === "Place");
  await press("#template-next");
  await until(async () => (await api("/api/v1/tiles/21/31")).colour === 5);

  await tab.open("about:blank");
  await adminApi("next-event", "POST", { ends: 1 });
  await until(async () => (await fetch(`${PLACED_URL}/archive/1/totals.json`)).ok, "the finished event's files");
  await tab.open(`${PLACED_URL}/archive/1/`);
  await press("#works a");
  await tab.until((want) => {
    const canvas = document.querySelector("canvas");
    return canvas.getContext("2d").getImageData(canvas.width / 2, canvas.height / 2, 1, 1).data.slice(0, 3).join() === want;
  }, RED);
  assert.deepEqual(tab.faults, []);
});

// Firefox prompts for a password only if it loads the page itself. A test cannot fill in that prompt, so this one checks who sends the request.
test("where a proxy asks for a password, Firefox loads the page itself, not by the service worker", async () => {
  const worker = readFileSync(new URL("../../client/web/dist/assets/worker.js", import.meta.url));
  let refuses = false;
  const loads = [];
  const proxy = createServer((request, response) => {
    if (request.url === "/worker.js") return response.writeHead(200, { "Content-Type": "text/javascript" }).end(worker);
    if (request.url === "/favicon.ico") return response.writeHead(204).end(); // Firefox may ask for it at any time
    loads.push(request.headers["sec-fetch-dest"]);
    const status = refuses ? 401 : 200;
    refuses = false;
    response.writeHead(status, { "Content-Type": "text/html" }).end(`<p>${status}</p><script>navigator.serviceWorker.register("worker.js")</script>`);
  });
  await new Promise((resolve) => proxy.listen(0, "127.0.0.1", resolve));
  const url = `http://127.0.0.1:${proxy.address().port}/`;
  try {
    await tab.open(url);
    await tab.until(() => navigator.serviceWorker.controller !== null);
    refuses = true;
    await tab.open(`${url}?again`);
    assert.equal(await tab.run(() => document.querySelector("p").textContent), "200");
    assert.equal(loads.at(-1), "document");
  } finally {
    proxy.closeAllConnections();
    proxy.close();
  }
});
