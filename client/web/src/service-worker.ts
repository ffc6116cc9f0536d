// The service worker serves a cached page while the server is unreachable, so that the saved board can be shown. It tries the network
// first and never intercepts the API. Phones also need it for notifications (notification.ts).

import { fetchUnlessStalled } from "./engine/timeout.ts";

const CACHE = "placed-page";
/** Matches the assets whose URL contains the hash of their build. */
const HASHED = /assets\/[0-9a-f]+\//;
/** Finds the folder of the assets in our index. A proxy's page has no such script. */
const OWN_FOLDER = /(assets\/[0-9a-f]{16,}\/)app\.js"/;
/** The media types of our assets. None of them is a page. */
const ASSET_TYPES = /javascript|css|json|image|font/;
/** If the index takes longer than this to arrive, the browser gets the cached copy. */
const INDEX_MS_MAX = 5000;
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
  const folder = OWN_FOLDER.exec(text)?.[1];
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

/** Returns the cached index, if there is one. */
async function cachedPage(): Promise<Response | undefined> {
  const found = await caches.match(scope, { cacheName: CACHE });
  return found !== undefined && OWN_FOLDER.test(await found.clone().text()) ? found : undefined;
}

/** Fetches the whole index, and updates the cache. */
async function fetchPage(e: FetchEvent): Promise<Response> {
  const response = await fetch(e.request);
  if (!response.ok) return response;
  await response.clone().blob();
  e.waitUntil(cachePage(response.clone()).catch(() => {}));
  return response;
}

/**
 * Serves the page from the network, or from the cache if the server is down or hangs. On a 401 it redirects to the
 * same URL and lets the browser load that, because Firefox shows no password prompt for a service worker's requests.
 */
async function servePage(e: FetchEvent): Promise<Response> {
  const fetched = fetchPage(e);
  const settled = fetched.catch(() => null);
  e.waitUntil(settled); // a late index still updates the cache
  const inTime = await Promise.race([settled, new Promise<null>((resolve) => setTimeout(resolve, INDEX_MS_MAX, null))]);
  const isDown = inTime === null || inTime.status >= 500; // a proxy returns 5xx while the server is down
  const response = (isDown ? await cachedPage() : undefined) ?? (await fetched);
  if (response.status !== 401) return response;
  bypassNext = true;
  return Response.redirect(e.request.url);
}

/** Reports whether a proxy or a filter has answered a request for an asset with something of its own. */
function isForeign(response: Response): boolean {
  return response.redirected || (response.ok && !ASSET_TYPES.test(response.headers.get("Content-Type") ?? ""));
}

/** Serves an asset, from the cache if possible. The answers of a node of another build are not immutable. */
async function serveAsset(request: Request): Promise<Response> {
  const cache = await caches.open(CACHE);
  const found = await cache.match(request, { ignoreSearch: true }); // after any failure, loadFile adds ?retry
  if (found !== undefined && !isForeign(found)) return found;
  if (found !== undefined) await cache.delete(request, { ignoreSearch: true });
  let response = await fetchUnlessStalled(request);
  if (isForeign(response)) response = await fetchUnlessStalled(request, { cache: "reload" }); // the HTTP cache may have kept it
  const isImmutable = response.headers.get("Cache-Control")?.includes("immutable");
  if (response.ok && isImmutable && !isForeign(response)) await cache.put(request, response.clone()).catch(() => {});
  return response;
}

worker.addEventListener("install", (e) => {
  void worker.skipWaiting();
  e.waitUntil(fetchUnlessStalled(new URL(scope)).then((index) => (index.ok ? cachePage(index) : undefined)));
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
