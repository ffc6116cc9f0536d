// How the page's proxy of the session handles the engine's reports.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Call, Report, Status } from "../src/engine/worker-messages.ts";
import { RemoteSession } from "../src/page/board/remote.ts";
import { CHUNK_TILES, chunkID } from "../src/protocol/grid.ts";
import { TestClock } from "./support.ts";

const SCOPE = { col: 0, row: 0, cols: 2, rows: 1 };
const STATUS: Status = {
  state: { kind: "live" }, settings: null, epoch: null, user: "ann", bannedUntilMs: 0, hasBoard: true, polling: false, outage: false, divergences: 0, announcedChanges: 0, leftMs: 6000, serverMs: 1_790_000_000_000,
  turns: { count: 0, next_ms: 0 }, pending: [], queue: [], undoLeftMs: 0, unloadedChunks: [],
  mustSignInAgain: false,
};

function remote(): { session: RemoteSession; clock: TestClock; calls: Call[]; receive: (r: Partial<Report>) => void } {
  const clock = new TestClock();
  const calls: Call[] = [];
  const session = new RemoteSession(clock, (c) => calls.push(c));
  return { session, clock, calls, receive: (r) => session.receive({ tiles: [], status: null, events: [], ...r }) };
}

test("reported durations become deadlines on the page's clock", () => {
  const { session, clock, receive } = remote();
  receive({ status: { ...STATUS, state: { kind: "waiting", untilMs: 2500 } }, events: [{ kind: "state" }] });
  assert.deepEqual(session.state, { kind: "waiting", untilMs: clock.now() + 2500 });
  assert.equal(session.cooldown.leftMs(), 6000);
  clock.advance(1500);
  assert.equal(session.cooldown.leftMs(), 4500);
  assert.equal(session.cooldown.serverMs, 1_790_000_001_500);
  clock.advance(4500);
  receive({ status: { ...STATUS, leftMs: 20, serverMs: 1_790_000_006_000 }, events: [{ kind: "online", people: 2 }] });
  assert.equal(session.cooldown.leftMs(), 0, "a late report does not restart the cooldown");
  receive({ status: { ...STATUS, leftMs: null }, events: [{ kind: "me" }] });
  assert.equal(session.cooldown.known, false);
});

test("listeners run after the board and the status are updated", () => {
  const { session, receive } = remote();
  const log: string[] = [];
  const [painted, blank] = [chunkID(0, 0), chunkID(1, 0)];
  session.onChange = (chunk, tiles) => log.push(`${chunk} ${tiles === null ? "replaced" : tiles.length}`);
  session.onEvent = (event) => log.push(`${event.kind} ${session.user} ${session.board.colourAt(3, 0)}`);
  const chunks = { kind: "chunks", scope: SCOPE, ids: [painted], tiles: new Uint8Array(CHUNK_TILES).fill(7), blank: [blank] } as const;
  receive({ tiles: [{ ...chunks, replaced: [painted] }], status: { ...STATUS, unloadedChunks: [blank] }, events: [{ kind: "state" }] });
  assert.deepEqual(log.splice(0), [`${painted} replaced`, `${blank} 0`, "state ann 7"]);
  assert.deepEqual([painted, blank, chunkID(2, 0)].map((c) => session.knows(c)), [true, false, false]);
  receive({ tiles: [{ kind: "runs", runs: Uint32Array.of(painted, 2, (3 << 8) | 5, (4 << 8) | 6) }] });
  assert.deepEqual(log, [`${painted} 2`]);
  assert.deepEqual([session.board.colourAt(3, 0), session.board.colourAt(4, 0), session.board.colourAt(5, 0)], [5, 6, 7]);
});

test("answers are matched to their calls in any order", async () => {
  const { session, calls, receive } = remote();
  const placed = session.place(1, 2, 3);
  const hottest = session.hottest({ x: 5, y: 6 });
  assert.deepEqual(calls, [{ name: "place", id: 1, x: 1, y: 2, colour: 3, undoMs: 0 }, { name: "hottest", id: 2, from: { x: 5, y: 6 } }]);
  receive({ status: STATUS, events: [{ kind: "answer", id: 2, answer: null }, { kind: "answer", id: 1, answer: { ok: true, armed: false } }] });
  assert.deepEqual([await placed, await hottest], [{ ok: true, armed: false }, null]);
});
