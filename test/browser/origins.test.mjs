// Pages of other origins that call the API. Run by origins_test.go.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { connectBrowser } from "./chromium.mjs";
import { WAIT } from "./server.mjs";

const { PLACED_URL, PLACED_ALLOWED_URL, PLACED_FOREIGN_URL } = process.env;
let browser, page;
before(async () => {
  browser = await connectBrowser();
  page = await browser.newPage();
});
after(() => browser?.close());

/** Fetches from the open page. Returns what its script can see of the answer, which is nothing if the browser blocks it. */
const call = (path, options) =>
  page.evaluate(
    ([url, options]) =>
      fetch(url, options).then(
        async (answer) => ({ status: answer.status, headers: Object.fromEntries(answer.headers), body: await answer.text() }),
        () => ({ status: "blocked" }),
      ),
    [PLACED_URL + path, options],
  );

const place = (headers, credentials) =>
  call("/api/v1/placements", { method: "POST", credentials, headers: { "Content-Type": "application/json", ...headers }, body: '{"x":1,"y":2,"colour":5}' });

test("a page of an allowed origin reads the board and places a tile", async () => {
  await page.goto(PLACED_ALLOWED_URL, WAIT);
  const board = await call("/api/v1/board");
  assert.equal(board.status, 200);
  assert.equal((await call("/api/v1/board", { headers: { "If-None-Match": board.headers.etag } })).status, 304);
  assert.equal((await call("/api/v1/events", { headers: { "Last-Event-ID": "wrong" } })).status, 400);

  const { token } = JSON.parse((await call("/api/login/ada", { method: "POST" })).body);
  assert.ok([200, 202].includes((await place({ Authorization: `Bearer ${token}` })).status));
  const refused = await place({ Authorization: `Bearer ${token}`, "Idempotency-Key": "second" });
  assert.ok(refused.status >= 429 && refused.headers["retry-after"] > 0, JSON.stringify(refused));
});

test("only the allowed page places with the visitor's cookie, and no page gets the token", async () => {
  await page.request.post(`${PLACED_URL}/api/login/bob`);
  await page.goto(PLACED_FOREIGN_URL, WAIT);
  assert.equal((await call("/api/v1/board")).status, "blocked");
  assert.equal((await place({}, "include")).status, "blocked");

  await page.goto(PLACED_ALLOWED_URL, WAIT);
  assert.ok([200, 202].includes((await place({}, "include")).status)); // so the foreign page has not started the cooldown
  assert.equal((await call("/api/login/bob", { method: "POST", credentials: "include" })).status, "blocked");
});
