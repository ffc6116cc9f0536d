// A page loses its node, and its balancer leads it to another one. Run by other_node_test.go.

import assert from "node:assert/strict";
import { once } from "node:events";
import { connect, createServer } from "node:net";
import { after } from "node:test";
import { BLUE, check, DESKTOP, goTo, open, placeAs, RED, suite, until, waitLive, waitPixel } from "./harness.mjs";
import { injectScript, workerOf } from "./picture.mjs";

const [SUBSCRIBE, REPAIR] = [0x01, 0x03]; // first bytes of a client's messages
/** A node rewinds to a base that is 3 s older than the client asks for, so its frames must reach back further. */
const HISTORY_MS = 4500;

/** Starts a balancer for one node at a time. `leadTo` cuts all connections; after null, it also cuts new ones. */
async function startBalancer(url) {
  const sockets = new Set();
  const server = createServer((client) => {
    if (url === null) return client.destroy();
    const node = connect(new URL(url).port, "127.0.0.1");
    for (const [from, to] of [[client, node], [node, client]]) {
      sockets.add(from);
      from.on("error", () => {}).on("close", () => to.destroy()).pipe(to);
    }
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const leadTo = (next) => {
    url = next;
    for (const socket of sockets) socket.destroy();
  };
  after(() => {
    leadTo(null);
    server.close();
  });
  return { url: `http://127.0.0.1:${server.address().port}`, leadTo };
}

/** For injectScript: records the first byte of each message that the page sends. */
function recordSent() {
  self.sent_ = [];
  const { send } = WebSocket.prototype;
  WebSocket.prototype.send = function (message) {
    self.sent_.push(message[0]);
    send.call(this, message);
  };
}

check("another node sends the missed tiles, without a repair or a new download", async () => {
  const balancer = await startBalancer(process.env.PLACED_URL);
  const page = await open({ ...DESKTOP, url: balancer.url }, "", (p) => injectScript(p, recordSent));
  await goTo(page, 500, 500);
  await placeAs("early", 0, 0, 5);
  const earlyMs = Date.now();
  await until(() => Date.now() > earlyMs + HISTORY_MS);
  await placeAs("seen", 500, 500, 5);
  await waitPixel(page, 640, 400, RED);

  suite.serverDown = true;
  balancer.leadTo(null);
  await page.waitForSelector('#status:not([data-state="live"])');
  await workerOf(page).evaluate(() => (self.sent_ = []));
  const downloads = [];
  page.context().on("request", (r) => /\/board\b/.test(r.url()) && downloads.push(r.url()));
  await placeAs("missed", 500, 500, 13);
  balancer.leadTo(process.env.PLACED_EDGE_URL);

  await waitLive(page);
  await waitPixel(page, 640, 400, BLUE);
  const sent = await workerOf(page).evaluate(() => self.sent_);
  assert.deepEqual(sent.filter((type) => type === SUBSCRIBE || type === REPAIR), [SUBSCRIBE]);
  assert.deepEqual(downloads, []);
});
