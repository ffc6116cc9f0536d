// The engine's requests behind a proxy that misbehaves.

import assert from "node:assert/strict";
import { test } from "node:test";
import { proxyWantsSignIn, setBaseURL } from "../src/engine/http.ts";
import { fetchWhole, STALL_MS_MAX } from "../src/engine/timeout.ts";
import { request } from "../src/page/base/api.ts";
import { installBrowser } from "./fake-browser.ts";
import { flushPromises, TestClock } from "./support.ts";

/** Starts a download whose bytes the test delivers through `body`. `outcome` gets its text or its error's name. */
function download(send = () => fetchWhole(new URL(location.href))) {
  const clock = new TestClock();
  installBrowser(clock);
  let body!: ReadableStreamDefaultController<Uint8Array>;
  const stream = new ReadableStream<Uint8Array>({ start: (controller) => void (body = controller) });
  globalThis.fetch = async (_, init) => {
    init!.signal!.addEventListener("abort", () => body.error(init!.signal!.reason));
    return new Response(stream);
  };
  const outcome = send().then((r) => r.text(), (err: Error) => err.name);
  return { clock, body, outcome };
}

for (const [pauseMs, want] of [[STALL_MS_MAX - 1000, "aaa"], [STALL_MS_MAX + 1000, "AbortError"]] as const) {
  test(`a download whose last pause takes ${pauseMs} ms ends with ${want}`, async () => {
    const { clock, body, outcome } = download();
    for (const ms of [STALL_MS_MAX - 1000, STALL_MS_MAX - 1000, pauseMs]) {
      body.enqueue(new TextEncoder().encode("a"));
      await flushPromises();
      clock.advance(ms);
    }
    if (body.desiredSize !== null) body.close(); // null after an error
    assert.equal(await outcome, want);
  });
}

test("the page's own requests end when they stall", async () => {
  setBaseURL("http://placed.test/");
  const { clock, body, outcome } = download(() => request("stalls"));
  await flushPromises();
  clock.advance(STALL_MS_MAX);
  if (body.desiredSize !== null) body.close();
  assert.equal(await outcome, "AbortError");
});

test("only a proxy's refusal asks for a sign-in", async () => {
  setBaseURL("http://placed.test/");
  for (const [status, type, want] of [
    [401, "text/html", true], [401, "application/json", true], [403, "text/html", true], [511, "text/html", true],
    [401, "application/problem+json", false], [200, "application/json", false], [502, "text/html", false],
  ] as const) {
    globalThis.fetch = async () => new Response("", { status, headers: { "Content-Type": type } });
    assert.equal(await proxyWantsSignIn(), want, `${status} ${type}`);
  }
  globalThis.fetch = () => Promise.reject(new TypeError("failed to fetch"));
  assert.equal(await proxyWantsSignIn(), false);
});

test("only a request after an unanswered one or a proxy's page skips the browser's cache", async () => {
  const modes: (string | undefined)[] = [];
  globalThis.fetch = async (_, init) => {
    modes.push(init!.cache);
    return new Response("", { headers: { "Content-Type": modes.length === 4 ? "text/html" : "application/json" } });
  };
  const address = new URL("http://placed.test/twice");
  await Promise.all([fetchWhole(address), fetchWhole(address)]);
  for (let i = 0; i < 3; i++) await fetchWhole(address);
  assert.deepEqual(modes, [undefined, "no-store", undefined, undefined, "no-store"]);
});
