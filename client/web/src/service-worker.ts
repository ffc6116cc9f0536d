// The service worker serves a cached page while the server is unreachable, so that the saved board can be shown. It tries the network
// first and never intercepts the API. Phones also need it for notifications (ready-alert.ts).

const CACHE = "placed-page";
/** Matches immutable assets, whose URL contains the hash of the page's files. */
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
  readonly clients: {
    claim(): Promise<void>;
    matchAll(options: { type: "window" }): Promise<readonly Page[]>;
    openWindow(url: string): Promise<unknown>;
  };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install" | "activate", fn: (e: WorkerEvent) => void): void;
  addEventListener(type: "fetch", fn: (e: FetchEvent) => void): void;
  addEventListener(type: "notificationclick", fn: (e: NoticeEvent) => void): void;
}
const worker = self as unknown as Worker;
const { scope } = worker.registration;
let leave = false; // lets the browser load the next page itself

/** Caches the index and its assets, and deletes the assets of older versions. */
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
 * Serves the page from the network, or from the cache if the server is down. On a 401 it redirects to the same URL and lets the browser
 * load that, because Firefox shows no password prompt for a service worker's requests.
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
    return answer.status < 500 ? answer : ((await kept()) ?? answer); // a proxy returns 5xx while the server is down
  } catch (err) {
    const found = await kept();
    if (found !== undefined) return found;
    throw err;
  }
}

/** Serves an immutable asset, from the cache if possible. */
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

/** A click on the notification of ready-alert.ts brings up the board. */
worker.addEventListener("notificationclick", (e) => {
  e.notification.close();
  const focus = (pages: readonly Page[]) => pages.find((p) => p.url.startsWith(scope))?.focus() ?? worker.clients.openWindow(scope);
  e.waitUntil(worker.clients.matchAll({ type: "window" }).then(focus));
});

export {};
