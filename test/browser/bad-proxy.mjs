// A proxy in front of the test's server that misbehaves on demand, as balancers, filters and sign-in proxies do.

import { createServer, request, ServerResponse } from "node:http";
import { connect } from "node:net";

/** The heading of the proxy's own page. */
export const PORTAL = "Portal";
const HTML = { "Content-Type": "text/html" };
/** The proxy's page names a folder like ours, as other sites do. */
const PAGE = `<!doctype html><h1>${PORTAL}</h1><a href="assets/0123456789abcdef/help">Help</a>`;

/**
 * What the proxy can do to a request. `forward` passes the request on, and may take a function that ends the answer
 * after its first byte. A stalled request never recovers.
 */
const FAULTS = {
  "cut": (res) => res.destroy(),
  "stall": () => {},
  "cut the body": (res, forward) => forward(() => res.destroy()),
  "stall the body": (_, forward) => forward(() => {}),
  "redirect": (res) => res.writeHead(302, { Location: "/portal" }).end(),
  "replace": (res) => res.writeHead(200, { ...HTML, "Cache-Control": "max-age=3600, immutable" }).end(PAGE),
  "fail": (res) => res.writeHead(502, HTML).end(PAGE),
};
export const FAULT_NAMES = Object.keys(FAULTS);

/**
 * Starts a proxy that behaves until `misbehave` is called. Without `websockets`, it refuses those all the time. With
 * `socketMsMax`, it ends each websocket after that time.
 */
export async function startBadProxy({ websockets = true, socketMsMax } = {}) {
  const { hostname: host, port } = new URL(process.env.PLACED_URL);
  const tunnels = new Set(); // each is the pair of sockets of a websocket
  let faultOf = () => undefined;

  const serve = (req, res, forward) => {
    if (req.url === "/portal") return res.writeHead(200, { ...HTML, "Cache-Control": "no-store" }).end(PAGE);
    const fault = FAULTS[faultOf(req)];
    return fault === undefined ? forward() : fault(res, forward);
  };
  const server = createServer((req, res) => serve(req, res, (interrupt) => {
    const out = request({ host, port, method: req.method, path: req.url, headers: req.headers }, (answer) => {
      res.writeHead(answer.statusCode, answer.rawHeaders);
      if (interrupt === undefined) return answer.pipe(res);
      answer.once("data", (bytes) => res.write(bytes.subarray(0, 1), interrupt));
    });
    req.pipe(out.on("error", () => res.destroy()));
  }));
  server.on("upgrade", (req, browser) => {
    const res = new ServerResponse(req).on("finish", () => browser.end());
    res.assignSocket(browser.on("error", () => {}));
    if (!websockets) return res.writeHead(400).end();
    serve(req, res, (interrupt) => {
      const node = connect(port, host).on("error", () => {});
      const headers = Object.entries(req.headers).map(([name, value]) => `${name}: ${value}\r\n`);
      node.write(`GET ${req.url} HTTP/1.1\r\n${headers.join("")}\r\n`);
      browser.on("close", () => node.destroy());
      if (socketMsMax !== undefined) setTimeout(() => browser.destroy(), socketMsMax).unref();
      if (interrupt !== undefined) return node.once("data", (handshake) => browser.write(handshake, interrupt));
      tunnels.add([browser.pipe(node).pipe(browser), node]);
    });
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const sockets = new Set();
  server.on("connection", (socket) => sockets.add(socket));

  return {
    url: `http://127.0.0.1:${server.address().port}`,
    /** Applies a fault to the open websockets, and to the requests for which `hits` returns true. */
    misbehave(fault, hits = () => true) {
      faultOf = (req) => (hits(req) ? fault : undefined);
      for (const [browser, node] of tunnels) {
        browser.unpipe();
        node.unpipe();
        if (!fault.startsWith("stall")) browser.destroy();
      }
      tunnels.clear();
    },
    behave() {
      faultOf = () => undefined;
    },
    stop() {
      server.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}
