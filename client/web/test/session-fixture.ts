// The fixture of session.test.ts, placements.test.ts and turns.test.ts.

import assert from "node:assert/strict";
import type { Placements } from "../src/engine/placements.ts";
import type { ConnectionEvents } from "../src/engine/session-deps.ts";
import { Session } from "../src/engine/session.ts";
import type { Me } from "../src/protocol/api.gen.ts";
import { boardChunks, chunkOf, tileIndex, type ChunkRect } from "../src/protocol/grid.ts";
import type { Settings } from "../src/protocol/settings.ts";
import type { BoardBody, ClientMessage, Hello, Placed, ServerMessage } from "../src/protocol/wire.ts";
import { Model } from "./model.ts";
import { flushPromises, seeded, TestClock } from "./support.ts";

export const SETTINGS: Settings = {
  version: 1, width: 200, height: 150, cooldownMs: 60_000, savedTurns: 1, frozen: false, paused: false, opensMs: 0, closesMs: 0, endsMs: 0, protected: [], announcement: "", loading: false,
  openArea: null, title: "", rulesId: "", linksId: "", logoId: "", rankingsOff: false, groupsOff: false, polling: false,
  private: false,
  curtain: false, projectorNamesOff: false,
  palette: Array.from({ length: 16 }, (_, i) => ({ name: `c${i}`, rgb: i, closed: i === 15 })),
};

/** A session with a model node and a test clock. It records the session's messages and events. */
export class Fixture {
  readonly clock = new TestClock();
  readonly model = new Model(seeded(11));
  readonly sent: ClientMessage[] = [];
  readonly log: string[] = [];
  readonly refused: (number | string)[] = [];
  readonly session: Session;
  settings = SETTINGS;
  user = "ann";
  me: Hello["me"] = { turn: 1, waitMs: 0 };
  connections = 0;
  random = 0.5;
  holdDownloads = false; // if set, downloads wait until the test resolves them
  downloads: { fresh: boolean; body: BoardBody; resolve: (body: BoardBody) => void; fail: (err?: Error) => void }[] = [];
  readonly asked: { resolve: (me: Partial<Me>) => void; reject: () => void }[] = []; // requests for the user's status
  readonly proxyChecks: ((wantsSignIn: boolean) => void)[] = []; // each answers one call of proxyWantsSignIn
  #events: ConnectionEvents | null = null;
  #nonce = 0;

  constructor() {
    this.model.placeSome(300, this.scope());
    this.session = new Session(
      {
        clock: this.clock,
        connect: (events) => {
          this.connections++;
          this.#events = events;
          return {
            send: (m) => {
              if (this.#events === events) this.sent.push(m);
            },
            close: () => {
              if (this.#events === events) this.#events = null;
            },
          };
        },
        fetchBoard: (fresh) =>
          new Promise((resolve, reject) => {
            const fetch = { fresh, body: this.model.body(), resolve, fail: (err = new Error("away")) => reject(err) };
            if (this.holdDownloads) this.downloads.push(fetch);
            else resolve(fetch.body);
          }),
        fetchMe: () => new Promise((resolve, reject) => this.asked.push({ resolve, reject })),
        proxyWantsSignIn: () => new Promise((resolve) => this.proxyChecks.push(resolve)),
        random: () => this.random,
        nonce: () => ({ hi: 0, lo: ++this.#nonce }),
      },
      {
        state: (s) => this.log.push(s.kind),
        subscription: () => {},
        settings: () => {},
        me: () => {},
        online: () => {},
        outage: () => this.log.push(this.session.outage ? "outage" : "outage over"),
        groups: () => {},
        groupsEdited: () => {},
        pending: () => {},
        accepted: (p) => this.log.push(`accepted ${p.x},${p.y}`),
        refused: (code) => this.refused.push(code),
        alreadyRight: ({ x, y }) => this.log.push(`already right ${x},${y}`),
        held: ({ x, y }) => this.log.push(`held ${x},${y}`),
        renamed: (former) => this.log.push(`renamed ${former}`),
        placedElsewhere: (m) => this.log.push(`elsewhere ${m.x},${m.y}`),
      },
    );
  }

  scope(): ChunkRect {
    return boardChunks(this.settings.width, this.settings.height);
  }

  get placements(): Placements {
    return this.session.placements;
  }

  get kind(): string {
    return this.session.state.kind;
  }

  get events(): ConnectionEvents {
    return this.#events!;
  }

  get connected(): boolean {
    return this.#events !== null;
  }

  receive(m: ServerMessage): void {
    assert.ok(this.#events !== null, "the session is not connected");
    this.#events.message(m);
  }

  close(code = 1006): void {
    const events = this.#events;
    this.#events = null;
    events!.closed(code);
  }

  hello(): void {
    const { epoch, incarnation, tick } = this.model;
    this.receive({
      type: "hello", epoch, incarnation, tick, serverTimeMs: 1_790_000_000_000 + this.clock.now(), heartbeatMs: 10_000, user: this.user,
      me: this.me, settings: this.settings,
    });
  }

  base(resumed = false): void {
    this.receive({ type: "base", tick: this.model.tick, resumed, chunks: resumed ? [] : this.model.base() });
  }

  frame(): void {
    this.receive(this.model.frame());
  }

  heartbeat(online = 3): void {
    const h = this.model.hashes(this.session.board.scope);
    this.receive({ type: "heartbeat", tick: this.model.tick, serverTimeMs: 1_790_000_000_000 + this.clock.now(), online, ...h });
  }

  last<T extends ClientMessage["type"]>(type: T): Extract<ClientMessage, { type: T }> {
    const m = this.sent.filter((s) => s.type === type).at(-1);
    assert.ok(m !== undefined, `no ${type} was sent`);
    return m as Extract<ClientMessage, { type: T }>;
  }

  count(type: ClientMessage["type"]): number {
    return this.sent.filter((m) => m.type === type).length;
  }

  /** How long the session waits before it connects again. */
  waitMs(): number {
    const s = this.session.state;
    assert.ok(s.kind === "waiting", `state is ${s.kind}, want waiting`);
    return s.untilMs - this.clock.now();
  }

  /** Connects and goes live. */
  async live(): Promise<void> {
    this.session.connect();
    this.hello();
    this.base();
    await flushPromises();
    this.clock.advance(2000); // the hashes of the new board are computed meanwhile
    assert.equal(this.kind, "live");
  }

  assertConverged(): void {
    assert.equal(this.kind, "live");
    assert.deepEqual(this.session.board.hashes(), this.model.hashes(this.session.board.scope));
  }

  answer(place: Extract<ClientMessage, { type: "place" }>, change: Partial<Placed>): void {
    this.receive({
      type: "placed", verdict: "accepted", code: 0, turn: place.turn, nonce: place.nonce, x: place.x, y: place.y, colour: place.colour,
      trueColour: false, chunk: 0, sequence: 0, waitMs: 0, nextTurn: 0, ...change,
    });
  }

  /** Applies a placement to the model and answers "accepted". The test sends the frame separately. */
  accept(place: Extract<ClientMessage, { type: "place" }>): void {
    const chunk = chunkOf(place.x, place.y);
    const sequence = this.model.place(chunk, tileIndex(place.x, place.y), place.colour);
    this.answer(place, { chunk, sequence, waitMs: 60_000, nextTurn: place.turn + 1 });
  }
}

/** Returns a fixture whose session is live. */
export async function liveFixture(): Promise<Fixture> {
  const fixture = new Fixture();
  await fixture.live();
  return fixture;
}
