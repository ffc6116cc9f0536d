// What taps, Escape and Cancel do to the marked and the queued tiles.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { ColouredTile } from "../src/engine/scene.ts";
import { Placing } from "../src/page/board/placing.ts";
import { Sender } from "../src/page/board/sender.ts";
import { installBrowser, stub } from "./fake-browser.ts";
import { SETTINGS } from "./session-fixture.ts";
import { flushPromises, TestClock } from "./support.ts";

class ResizeObserver {
  observe(): void {}
}

/** A player with a colour, on a blank board with six saved turns. All tiles lie in row 0, and have to wait. */
class Player {
  readonly placing: Placing;
  readonly sender: Sender;
  readonly view = { zoom: 24 };
  readonly #scene = { marked: [] as ColouredTile[] };
  readonly #queue: ColouredTile[] = [];
  zooms = 0;

  constructor() {
    installBrowser(new TestClock());
    Object.assign(globalThis, { HTMLButtonElement: Object, HTMLDetailsElement: Object, ResizeObserver });
    const session = stub<never>({
      settings: { ...SETTINGS, savedTurns: 6 },
      queue: this.#queue,
      queueFull: false,
      join: async () => {},
      place: async (x: number, y: number, colour: number) => {
        this.#queue.push({ x, y, colour });
        return { ok: true, armed: true };
      },
      disarm: () => this.#queue.pop(),
      disarmAt: (x: number) => this.dropQueued(x),
    });
    const { view } = this;
    const stage = stub<never>({
      camera: { view, target: view, flying: false },
      renderer: stub({ scene: this.#scene }),
      hover: null,
      closeEnough: true,
      zoomBy: () => this.zooms++,
    });
    this.sender = new Sender(session, stub(), stub(), () => {});
    this.placing = new Placing(session, stage, stub({ colour: 5 }), stub(), this.sender, stub());
  }

  get marked(): number[] {
    return this.#scene.marked.map(({ x }) => x);
  }

  get queued(): number[] {
    return this.#queue.map(({ x }) => x);
  }

  tap(x: number, repeated = false): void {
    this.placing.tap({ px: x, py: 0, touch: true, inspect: false, repeated, shift: false }, { x, y: 0 });
  }

  /** Marks tiles, and presses Place. */
  async queue(...columns: number[]): Promise<void> {
    for (const x of columns) this.tap(x);
    this.placing.press();
    await flushPromises();
  }

  /** Takes a tile out of the queue, as the session does when the host protects it. */
  dropQueued(x: number): void {
    const index = this.queued.indexOf(x);
    if (index >= 0) this.#queue.splice(index, 1);
  }
}

test("a double tap zooms, and leaves the marks as they were", () => {
  const cases = [
    { name: "on a free tile", marks: [1, 2, 3], taps: [9, 9], zoom: 24 },
    { name: "on the only mark", marks: [1], taps: [1, 1], zoom: 24 },
    { name: "on an older mark", marks: [1, 2, 3], taps: [2, 2], zoom: 24 },
    { name: "without room for a mark", marks: [1, 2, 3, 4, 5, 6], taps: [9, 9], zoom: 24 },
    { name: "from afar", marks: [1, 2, 3], taps: [9, 12], zoom: 2 },
  ];
  for (const { name, marks, taps, zoom } of cases) {
    const player = new Player();
    for (const x of marks) player.tap(x);
    player.view.zoom = zoom;
    player.tap(taps[0]!);
    player.view.zoom = 24;
    player.zooms = 0;
    player.tap(taps[1]!, true);
    assert.deepEqual([player.marked, player.zooms], [marks, 1], name);
  }
});

test("quick taps on two tiles mark both, and do not zoom", () => {
  const player = new Player();
  player.tap(1);
  player.tap(2, true);
  assert.deepEqual([player.marked, player.zooms], [[1, 2], 0]);
});

test("Escape cancels what is left of the last press, and no older tile", async () => {
  const player = new Player();
  await player.queue(1, 2);
  await player.queue(3, 4, 5);
  player.dropQueued(4);
  player.placing.escape();
  assert.deepEqual(player.queued, [1, 2]);
  player.placing.escape();
  assert.deepEqual(player.queued, [1, 2]);
});

test("Escape drops a selection before it cancels a tile", async () => {
  const player = new Player();
  await player.queue(1);
  player.placing.select({ x: 2, y: 0 }, { forPlacing: true });
  player.placing.escape();
  assert.deepEqual([player.placing.selected, player.queued], [null, [1]]);
  player.placing.escape();
  assert.deepEqual(player.queued, []);
});

test("Cancel takes back the last press, and then one tile at a time", async () => {
  const player = new Player();
  await player.queue(1, 2);
  await player.queue(3, 4);
  player.sender.cancel();
  assert.deepEqual(player.queued, [1, 2]);
  player.sender.cancel();
  assert.deepEqual(player.queued, [1]);
});
