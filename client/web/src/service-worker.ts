// The service worker serves a cached page while the server is unreachable, so that the saved board can be shown. It tries the network
// first and never intercepts the API. Phones also need it for notifications (notification.ts).

const CACHE = "placed-page";
/** Matches the assets whose URL contains the hash of their build. */
const HASHED = /assets\/[0-9a-f]+\//;
/** The features that work without the server. They are cached with the page; the others on first use. */
const OFFLINE_FEATURES = ["saved-board", "share", "settings", "go-to", "minimap"];

interface WorkerEvent extends Event {
  waitUntil(done: Promise<unknown>): void;
}
interface FetchEvent extends WorkerEvent {
  readonly request: Request;
  respondWith(response: Promise<Response>): void;
}
interface NotificationEvent extends WorkerEvent {
  readonly notification: { close(): void };
}
interface WindowClient {
  readonly url: string;
  focus(): Promise<unknown>;
}
interface Worker {
  readonly registration: { readonly scope: string };
  readonly clients: {
    claim(): Promise<void>;
    matchAll(options: { type: "window" }): Promise<readonly WindowClient[]>;
    openWindow(url: string): Promise<unknown>;
  };
  skipWaiting(): Promise<void>;
  addEventListener(type: "install" | "activate", fn: (e: WorkerEvent) => void): void;
  addEventListener(type: "fetch", fn: (e: FetchEvent) => void): void;
  addEventListener(type: "notificationclick", fn: (e: NotificationEvent) => void): void;
}
const worker = self as unknown as Worker;
const { scope } = worker.registration;
let bypassNext = false; // lets the browser load the next page itself

/**
 * Removes the event's title, link preview and icon from the index (transport/page/event.go). The next user of the
 * browser may have no right to see them. A public board's title comes back with the saved board.
 */
function withoutEvent(index: string, folder: string): string {
  return index
    .replace(/<title>.*<\/title>/, "<title>placed</title>")
    .replace(/<meta property="og:[^>]*>/g, "")
    .replace(/api\/v1\/attachments\/icon\/[^"]*/g, `${folder}icon-192.png`);
}

/** Caches the index and its assets, and deletes the assets of other builds. */
async function cachePage(index: Response): Promise<void> {
  const cache = await caches.open(CACHE);
  const text = await index.text();
  const folder = HASHED.exec(text)?.[0];
  if (folder === undefined) return; // this is not the board's page
  const headers = new Headers(index.headers);
  for (const name of ["Content-Length", "Content-Encoding", "ETag"]) headers.delete(name); // they describe the original
  await cache.put(scope, new Response(withoutEvent(text, folder), { headers }));
  for (const cached of await cache.keys()) {
    if (HASHED.test(cached.url) && !cached.url.includes(folder)) await cache.delete(cached);
  }
  const store = (file: string) => serveAsset(new Request(scope + folder + file));
  for (const [, file] of text.matchAll(/"assets\/[0-9a-f]+\/([^"]+)"/g)) await store(file!);
  await store("layers/index.js"); // draws the minimap
  for (const feature of OFFLINE_FEATURES) {
    for (const file of ["style.css", "index.js"]) await store(`features/${feature}/${file}`);
  }
}

/**
 * Serves the page from the network, or from the cache if the server is down. On a 401 it redirects to the same URL and lets the browser
 * load that, because Firefox shows no password prompt for a service worker's requests.
 */
async function servePage(e: FetchEvent): Promise<Response> {
  const cached = () => caches.open(CACHE).then((c) => c.match(scope));
  try {
    const response = await fetch(e.request);
    if (response.status === 401) {
      bypassNext = true;
      return Response.redirect(e.request.url);
    }
    if (response.ok) e.waitUntil(cachePage(response.clone()).catch(() => {}));
    return response.status < 500 ? response : ((await cached()) ?? response); // a proxy returns 5xx while the server is down
  } catch (err) {
    const found = await cached();
    if (found !== undefined) return found;
    throw err;
  }
}

/** Serves an asset, from the cache if possible. The answers of a node of another build are not immutable. */
async function serveAsset(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  const found = await cache.match(request, { ignoreSearch: true }); // after any failure, loadFile adds ?retry
  if (found !== undefined) return found;
  const response = await fetch(request);
  const isImmutable = response.headers.get("Cache-Control")?.includes("immutable");
  if (response.ok && isImmutable) await cache.put(request, response.clone()).catch(() => {});
  return response;
}

worker.addEventListener("install", (e) => {
  void worker.skipWaiting();
  e.waitUntil(fetch(scope).then((index) => (index.ok ? cachePage(index) : undefined)));
});
worker.addEventListener("activate", (e) => e.waitUntil(worker.clients.claim()));
worker.addEventListener("fetch", (e) => {
  const { request } = e;
  if (request.method !== "GET") return;
  if (request.mode === "navigate" && request.url.split(/[?#]/)[0] === scope) {
    if (!bypassNext) e.respondWith(servePage(e));
    bypassNext = false;
  } else if (request.url.startsWith(scope) && HASHED.test(request.url)) e.respondWith(serveAsset(request));
});

/** A click on a notification brings up the board. */
worker.addEventListener("notificationclick", (e) => {
  e.notification.close();
  const focus = (pages: readonly WindowClient[]) => pages.find((p) => p.url.startsWith(scope))?.focus() ?? worker.clients.openWindow(scope);
  e.waitUntil(worker.clients.matchAll({ type: "window" }).then(focus));
});

export {};
