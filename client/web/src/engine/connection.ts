// Opens the two kinds of connection: a websocket, or polling over HTTP. A connection calls events.closed at most once.

import { unpackImage } from "../protocol/bytes.ts";
import { parseSettings } from "../protocol/settings.ts";
import { decodeBoard, decodeServer, encodeClient, SUBPROTOCOL, VersionMismatch } from "../protocol/wire.ts";
import { browserClock } from "./clock.ts";
import { socketURL, url } from "./http.ts";
import { withScript } from "./scripts.ts";
import { CLOSE_UNKNOWN, type Connection, type ConnectionEvents } from "./session-deps.ts";

const CLOSE_NORMAL = 1000;
const CLOSE_PROTOCOL_ERROR = 4002; // the node's code for a malformed message; also used here for a version mismatch

/** Wraps a websocket. It encodes and decodes messages. */
export function connect(events: ConnectionEvents): Connection {
  let closed = false;
  let socket: WebSocket;
  try {
    socket = new WebSocket(socketURL(), SUBPROTOCOL);
  } catch (err) {
    // The browser blocked the URL. Report it as an ordinary connection failure.
    console.warn("placed:", err);
    setTimeout(() => {
      if (!closed) events.closed(CLOSE_UNKNOWN);
    });
    return {
      send() {},
      close() {
        closed = true;
      },
    };
  }
  socket.binaryType = "arraybuffer";
  const end = (code: number) => {
    if (closed) return;
    closed = true;
    socket.close(CLOSE_NORMAL);
    events.closed(code);
  };
  socket.onmessage = (e) => {
    if (closed) return;
    let message;
    try {
      message = decodeServer(new Uint8Array(e.data as ArrayBuffer));
    } catch (err) {
      console.warn("placed:", err);
      end(err instanceof VersionMismatch ? CLOSE_PROTOCOL_ERROR : CLOSE_UNKNOWN);
      return;
    }
    events.message(message);
  };
  socket.onclose = (e) => end(e.code);
  return {
    send(m) {
      if (!closed && socket.readyState === WebSocket.OPEN) socket.send(encodeClient(m));
    },
    close() {
      closed = true;
      socket.close(CLOSE_NORMAL);
    },
  };
}

/** The estimate of the node's clock, which all polling connections share (PollDeps.nodeTime). */
const nodeTime = { offsetMs: -Infinity };

/** Loads the script that polls (polling/index.ts), and opens its connection. */
export function poll(events: ConnectionEvents, mayBeSignedIn: boolean, lastUser: string): Connection {
  let closed = false;
  let connection: Connection | undefined;
  const failed = () => {
    if (!closed) events.closed(CLOSE_UNKNOWN);
  };
  withScript("polling", ({ createFeed, PollConnection }) => {
    const feed = createFeed({ url, parseSettings, decodeBoard, unpackImage });
    const deps = { clock: browserClock, feed, nodeTime, random: Math.random };
    if (!closed) connection = new PollConnection(deps, events, mayBeSignedIn, lastUser);
  }, failed);
  return {
    send: (m) => connection?.send(m),
    checkUser: () => connection?.checkUser?.(),
    close() {
      closed = true;
      connection?.close();
    },
  };
}
