// Where the engine works: in a worker of its own, so that what the board costs delays nobody's hands; in the page where a browser cannot
// draw into a canvas from there (Safari before 16.4), or where there can be no worker.

import { Engine } from "./engine.ts";
import type { Order, Report } from "./worker-messages.ts";

/** Takes orders. Their tiles are gone afterwards. */
export type Tell = (orders: readonly Order[]) => void;

interface Opening {
  readonly sheets: readonly [board: OffscreenCanvas, map: OffscreenCanvas];
  readonly base: string;
}

/** Gives the canvases of the board and of the small map to an engine. What it is told before it is there waits. */
export function startEngine(board: HTMLCanvasElement, map: HTMLCanvasElement, report: (r: Report) => void): Tell {
  const early: Order[] = [];
  let tell: Tell = (orders) => void early.push(...orders);
  const opened = (engine: Tell) => {
    tell = engine;
    tell(early);
  };
  const here = () => {
    const engine = new Engine(board, map, document.baseURI, report);
    opened((orders) => engine.take(orders));
  };
  const there = () => {
    const worker = new Worker(import.meta.url, { type: "module" });
    worker.onerror = () => {
      worker.terminate();
      here();
    };
    worker.onmessage = () => {
      worker.onerror = null;
      worker.onmessage = (e: MessageEvent<Report>) => report(e.data);
      const sheets = [board.transferControlToOffscreen(), map.transferControlToOffscreen()] as const;
      worker.postMessage({ sheets, base: document.baseURI } satisfies Opening, [...sheets]);
      opened((orders) => worker.postMessage(orders, orders.flatMap(buffers)));
    };
  };
  try {
    if ("transferControlToOffscreen" in board) there();
    else here();
  } catch {
    here(); // not allowed
  }
  return (orders) => tell(orders);
}

/** What of a message is handed over instead of copied. */
function buffers(o: Order | Report["tiles"][number]): Transferable[] {
  return o.kind === "runs" ? [o.runs.buffer as ArrayBuffer] : o.kind === "chunks" ? [o.tiles.buffer as ArrayBuffer] : [];
}

/** What the worker is to itself. */
export interface WorkerScope {
  postMessage(message: Report | null, transfer?: Transferable[]): void;
  onmessage: ((e: MessageEvent<Opening | readonly Order[]>) => void) | null;
}

/** In the worker: says that it is there, is given the canvases, and then takes orders. */
export function runWorker(scope: WorkerScope): void {
  scope.onmessage = ({ data }) => {
    const { sheets, base } = data as Opening;
    const engine = new Engine(...sheets, base, (r) => scope.postMessage(r, r.tiles.flatMap(buffers)));
    scope.onmessage = (e) => engine.take(e.data as readonly Order[]);
  };
  scope.postMessage(null);
}
