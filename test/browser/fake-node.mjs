// A fake node that sends frames of random tiles (docs/protocol.md), so that no real server competes for the CPU. It uses a real
// websocket, because a trace would not count the handlers of Playwright's mock sockets as JavaScript.

import { once } from "node:events";
import { injectScript } from "./picture.mjs";
import { seeded } from "../../client/web/test/seeded.mjs";
import { bundled } from "./packages.mjs";

const WebSocketServer = bundled.wsServer;
const text = new TextEncoder();

class Writer {
  #bytes = [];
  u8(v) {
    this.#bytes.push(v & 255);
    return this;
  }
  u16(v) {
    return this.u8(v).u8(v >> 8);
  }
  u64(lo, hi) {
    for (const half of [lo, hi]) for (let i = 0; i < 4; i++) this.u8(half >>> (8 * i));
    return this;
  }
  varint(v) {
    for (; v >= 128; v = Math.floor(v / 128)) this.u8((v % 128) | 128);
    return this.u8(v);
  }
  text(s) {
    const b = text.encode(s);
    this.varint(b.length);
    for (const v of b) this.u8(v);
    return this;
  }
  done() {
    return Buffer.from(this.#bytes);
  }
}

/** The board body of a board whose every chunk is painted. */
function boardBody(width, height) {
  const random = seeded(1);
  const [cols, rows] = [Math.ceil(width / 50), Math.ceil(height / 50)];
  const body = Buffer.alloc(44 + cols * rows * 1260);
  body.write("PLCD");
  body.writeUInt8(1, 4);
  body.writeUInt8(4, 5);
  body.writeUInt32LE(7, 8);
  body.writeUInt32LE(width, 32);
  body.writeUInt32LE(height, 36);
  body.writeUInt32LE(cols * rows, 40);
  for (let row = 0, at = 44; row < rows; row++) {
    for (let col = 0; col < cols; col++, at += 1260) {
      body.writeUInt16LE((row << 8) | col, at);
      body.writeUInt32LE(2500, at + 2);
      for (let i = 0; i < 1250; i++) body[at + 10 + i] = random() * 256;
    }
  }
  return body;
}

/** Sends `rate` placements a second, spread over the chunks that the page has subscribed to. */
class FakeNode {
  rate = 0;
  #settings;
  #whole;
  #rect = null;
  #tick = 10;
  #random = seeded(2);
  #timer = null;
  #socket = null;
  #ticks = Infinity; // frames left to send
  #onDone = () => {};

  constructor(width, height) {
    const palette = Array.from({ length: 16 }, (_, i) => ({ name: `c${i}`, rgb: (i * 0x111111) & 0xffffff, closed: false }));
    this.#settings = JSON.stringify({ version: 1, width, height, palette, cooldown_ms: 300_000, region_size: 100, frozen: false, protected: [], announcement: "", state: "open" });
    this.#whole = width * height <= 4_000_000;
    this.#rect = [0, 0, Math.ceil(width / 50), Math.ceil(height / 50)];
  }

  attach(socket) {
    const hello = new Writer().u8(0x80).varint(1).u64(7, 0).u64(9, 0); // protocol, epoch, incarnation
    hello.varint(this.#tick).varint(1_790_000_000_000).varint(60_000); // tick, server time, heartbeat interval
    hello.u8(1).varint(1).varint(0); // turn 1, no cooldown
    socket.send(hello.text("ann").text(this.#settings).done());
    socket.on("error", () => {}); // a closing page may reset the connection
    socket.on("message", (m) => {
      if (m[0] !== 1) return;
      if (!this.#whole) this.#rect = rectOf(m);
      const base = new Writer().u8(0x81).varint(this.#tick).u8(0);
      if (this.#whole) {
        const ids = chunks(this.#rect);
        base.varint(ids.length);
        ids.forEach((id, i) => base.varint(id - (ids[i - 1] ?? 0)).varint(2500));
      } else {
        base.varint(0);
      }
      socket.send(base.done());
      this.#socket = socket;
      this.#timer ??= setInterval(() => this.rate > 0 && this.#send(), 100);
    });
  }

  /** Sends `ticks` frames, and resolves after the last one. */
  storm(rate, ticks) {
    this.#ticks = ticks;
    this.rate = rate;
    return new Promise((resolve) => (this.#onDone = resolve));
  }

  #send() {
    this.#socket.send(this.#frame());
    if (--this.#ticks > 0) return;
    this.rate = 0;
    this.#onDone();
  }

  stop() {
    clearInterval(this.#timer);
  }

  #frame() {
    const ids = chunks(this.#rect);
    const tiles = new Map();
    for (let i = 0; i < this.rate / 10 && ids.length > 0; i++) {
      const id = ids[Math.floor(this.#random() * ids.length)];
      if (!tiles.has(id)) tiles.set(id, []);
      tiles.get(id).push((Math.floor(this.#random() * 2500) << 4) | Math.floor(this.#random() * 16));
    }
    const w = new Writer().u8(0x82).varint(++this.#tick);
    let last = 0;
    for (const [id, list] of [...tiles].sort((a, b) => a[0] - b[0])) {
      const single = list.length === 1;
      w.varint(((id - last) << 1) | (single ? 0 : 1));
      last = id;
      if (!single) w.u8(list.length < 32 ? list.length << 3 : 0);
      if (list.length >= 32) w.varint(list.length);
      for (const t of list) w.u16(t);
    }
    return w.done();
  }
}

function chunks([col, row, cols, rows]) {
  const ids = [];
  for (let r = row; r < row + rows; r++) for (let c = col; c < col + cols; c++) ids.push((r << 8) | c);
  return ids;
}

/** The rectangle of a Subscribe without resume. */
function rectOf(m) {
  const out = [];
  for (let at = 2; out.length < 4; ) {
    let [v, shift] = [0, 0];
    for (; m[at] >= 128; at++, shift += 7) v |= (m[at] & 127) << shift;
    out.push(v | (m[at++] << shift));
  }
  return out;
}

/**
 * Connects a page to a new fake node, which stops when the page closes. Call it before opening the page.
 * The board's download waits for the promise `ready`.
 */
export async function startFakeNode(page, side, ready = null) {
  const node = new FakeNode(side, side);
  const body = boardBody(1000, 1000);
  const sockets = new WebSocketServer({ host: "127.0.0.1", port: 0 });
  sockets.on("connection", (socket) => node.attach(socket));
  page.on("close", () => {
    node.stop();
    sockets.close();
  });
  await once(sockets, "listening");
  await injectScript(page, (url) => {
    self.WebSocket = class extends WebSocket {
      constructor(_, protocol) {
        super(url, protocol);
      }
    };
  }, `ws://127.0.0.1:${sockets.address().port}`);
  await page.route(/\/api\/v1\/board$/, async (route) => {
    await ready;
    await route.fulfill({ body, contentType: "application/octet-stream" });
  });
  return node;
}
