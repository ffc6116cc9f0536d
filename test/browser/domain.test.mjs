// The page under its own name: plain HTTP leads to HTTPS, and a player keeps the session while the certificate is renewed. Run by domain_test.go.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:tls";
import { BLUE, check, DESKTOP, goTo, open, RED, until, WAIT, waitLive, waitPixel, waitReady } from "./harness.mjs";

const { PLACED_URL, PLACED_PLAIN_URL } = process.env;

/** Returns the certificate that a new connection gets. */
async function certificate() {
  const socket = connect({ host: "127.0.0.1", port: Number(new URL(PLACED_URL).port), servername: "board.test", rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const served = socket.getPeerCertificate();
  socket.destroy();
  return served;
}

/** Places a tile in the middle of the viewport, and waits until the node has it. */
async function place(page, x, colour, rgb) {
  await goTo(page, x, 10);
  await page.locator(`#palette label:has(input[value="${colour}"])`).click();
  await page.mouse.click(640, 400);
  await waitPixel(page, 640, 400, rgb);
  await until(() => page.evaluate(async (at) => (await (await fetch(`api/v1/tiles/${at}/10`)).text()).includes('"ada"'), x));
  await waitReady(page);
}

check("a player places tiles before and after a renewal, in one session", async () => {
  const sockets = [];
  // Chromium does not know the test authority's root.
  const page = await open({ ...DESKTOP, ignoreHTTPSErrors: true }, "ada", (p) => p.on("websocket", (socket) => sockets.push(socket)));
  assert.ok((await page.context().cookies()).every((cookie) => cookie.secure));
  const protocol = await page.evaluate(() => performance.getEntriesByType("navigation")[0].nextHopProtocol);
  assert.equal(protocol, "h2", "with HTTP/1.1, six event streams block the page");
  await place(page, 10, 5, RED);
  const [opened, before] = [sockets.length, await certificate()];
  assert.equal(before.subjectaltname, "DNS:board.test");
  assert.match(before.issuer.CN, /^Pebble/);

  await until(async () => (await certificate()).serialNumber !== before.serialNumber);
  await place(page, 20, 13, BLUE);
  assert.equal(sockets.length, opened, "the page has reconnected");
  assert.equal(sockets.at(-1).isClosed(), false);

  const second = await page.context().newPage();
  await second.goto(PLACED_PLAIN_URL, WAIT);
  await waitLive(second);
  assert.equal(new URL(second.url()).origin, PLACED_URL);
  await second.waitForFunction(() => document.getElementById("account").textContent === "ada", null, WAIT);
});
