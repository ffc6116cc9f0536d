// The service worker: it gives out the page itself when the server cannot be reached, so that there is something to show the last
// board in. While the server answers, what it says counts: a new version of the page is there at once. It never touches the API. Phones show notifications only through it (ready-alert.ts).

const CACHE = "placed-page";
/** An answer of the server that never changes: its address has the hash of all files of the page. */
const HASHED = /\/assets\/[0-9a-f]{16}\//;

interface WorkerEvent extends Event {
  waitUntil(done: Promise<unknown>): void;
}
interface FetchEvent extends WorkerEvent {
  readonly request: Request;
  respondWith(answer: Promise<Response>): void;
}
interface NoticeEvent extends WorkerEvent {
  readonly notification: { close(): void };
}
interface Page {
  readonly url: string;
  focus(): Promise<unknown>;
}
interface Worker {
  readonly registration: { readonly scope: string };
  readonly clients: { claim(): Promise<void>; matchAll(of: { type: "window" }): Promise<readonly Page[]>; openWindow(url: string): Promise<unknown> };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install" | "activate", fn: (e: WorkerEvent) => void): void;
  addEventListener(type: "fetch", fn: (e: FetchEvent) => void): void;
  addEventListener(type: "notificationclick", fn: (e: NoticeEvent) => void): void;
}
const worker = self as unknown as Worker;
const { scope } = worker.registration;
let leave = false; // lets the browser load the next page itself

/** Keeps the index and the files that it names, and lets go of those of older versions. */
async function keep(index: Response): Promise<void> {
  const cache = await caches.open(CACHE);
  const text = await index.clone().text();
  await cache.put(scope, index);
  const files = [...text.matchAll(/"(assets\/[0-9a-f]{16}\/[^"]+)"/g)].map((m) => new URL(m[1]!, scope).href);
  const folder = files[0] === undefined ? "" : HASHED.exec(files[0])![0];
  for (const kept of await cache.keys()) if (HASHED.test(kept.url) && !kept.url.includes(folder)) await cache.delete(kept);
  for (const file of files) if ((await cache.match(file)) === undefined) await cache.add(file);
}

/**
 * The page: as the server has it, as it was when the server is away. When a proxy asks for a password, the page is sent to its own address and
 * the browser loads it from there: Firefox does not ask people for what a service worker loads.
 */
async function page(e: FetchEvent): Promise<Response> {
  const kept = () => caches.open(CACHE).then((c) => c.match(scope));
  try {
    const answer = await fetch(e.request);
    if (answer.status === 401) {
      leave = true;
      return Response.redirect(e.request.url);
    }
    if (answer.ok) e.waitUntil(keep(answer.clone()).catch(() => {}));
    return answer.status < 500 ? answer : ((await kept()) ?? answer); // a proxy answers for a server that is away
  } catch (err) {
    const found = await kept();
    if (found !== undefined) return found;
    throw err;
  }
}

/** A file that never changes. */
async function file(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  const found = await cache.match(request);
  if (found !== undefined) return found;
  const answer = await fetch(request);
  if (answer.ok) await cache.put(request, answer.clone()).catch(() => {});
  return answer;
}

worker.addEventListener("install", (e) => {
  void worker.skipWaiting();
  e.waitUntil(fetch(scope).then((index) => (index.ok ? keep(index) : undefined)));
});
worker.addEventListener("activate", (e) => e.waitUntil(worker.clients.claim()));
worker.addEventListener("fetch", (e) => {
  const { request } = e;
  if (request.method !== "GET") return;
  if (request.mode === "navigate" && request.url.split(/[?#]/)[0] === scope) {
    if (!leave) e.respondWith(page(e));
    leave = false;
  } else if (request.url.startsWith(scope) && HASHED.test(request.url)) e.respondWith(file(request));
});

/** Somebody pressed the notification that ready-alert.ts shows: back to the board. */
worker.addEventListener("notificationclick", (e) => {
  e.notification.close();
  e.waitUntil(worker.clients.matchAll({ type: "window" }).then((pages) => (pages.find((p) => p.url.startsWith(scope))?.focus() ?? worker.clients.openWindow(scope))));
});

export {};
