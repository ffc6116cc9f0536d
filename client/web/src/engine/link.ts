// A websocket as the session sees it: messages in and out, and one end.

import { socketURL } from "./http.ts";
import { decodeServer, encodeClient, OtherVersion, SUBPROTOCOL } from "../protocol/wire.ts";
import type { Link, LinkEvents } from "./session-deps.ts";

const CLOSE_NORMAL = 1000;
const CLOSE_FAULTY = 4002; // the node would close a page like this one with it: out of date

export function connect(events: LinkEvents): Link {
  let over = false;
  let socket: WebSocket;
  try {
    socket = new WebSocket(socketURL(), SUBPROTOCOL);
  } catch (err) {
    // The browser does not allow the address. That is a link that could not be made, like any other.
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
