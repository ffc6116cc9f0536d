// Wraps a websocket for the session. It encodes and decodes messages, and reports closing at most once.

import { socketURL } from "./http.ts";
import { decodeServer, encodeClient, OtherVersion, SUBPROTOCOL } from "../protocol/wire.ts";
import type { Link, LinkEvents } from "./session-deps.ts";

const CLOSE_NORMAL = 1000;
const CLOSE_FAULTY = 4002; // the node's code for a malformed message; also used here for a version mismatch

export function connect(events: LinkEvents): Link {
  let over = false;
  let socket: WebSocket;
  try {
    socket = new WebSocket(socketURL(), SUBPROTOCOL);
  } catch (err) {
    // The browser blocked the URL. Report it as an ordinary connection failure.
    console.warn("placed:", err);
    setTimeout(() => over || events.closed(0));
    return { send() {}, close: () => void (over = true) };
  }
  socket.binaryType = "arraybuffer";
  const end = (code: number) => {
    if (over) return;
    over = true;
    socket.close(CLOSE_NORMAL);
    events.closed(code);
  };
  socket.onmessage = (e) => {
    if (over) return;
    let message;
    try {
      message = decodeServer(new Uint8Array(e.data as ArrayBuffer));
    } catch (err) {
      console.warn("placed:", err);
      end(err instanceof OtherVersion ? CLOSE_FAULTY : 0);
      return;
    }
    events.message(message);
  };
  socket.onclose = (e) => end(e.code);
  return {
    send(m) {
      if (!over && socket.readyState === WebSocket.OPEN) socket.send(encodeClient(m));
    },
    close() {
      over = true;
      socket.close(CLOSE_NORMAL);
    },
  };
}
