// The gate of a private board lets a visitor back in when the board opens again.

import assert from "node:assert/strict";
import { test } from "node:test";
import { setBaseURL } from "../src/engine/http.ts";
import { installBrowser, stub } from "./fake-browser.ts";
import { flushPromises, TestClock } from "./support.ts";

/** Shows the gate. The node answers with `status`, and `calls` records what happens to the session. */
async function shutOut() {
  await import("../src/app.ts"); // before there is a document, or it would start the whole page
  const clock = new TestClock();
  installBrowser(clock);
  Object.assign(globalThis, { HTMLButtonElement: Object });
  setBaseURL(location.href);
  const { checkGate, hideGate } = await import("../src/features/account/gate.ts");
  const node = { status: 401 };
  const headers = new Headers({ "Content-Type": "application/problem+json" });
  globalThis.fetch = async () => ({ status: node.status, ok: node.status === 200, headers }) as Response;
  const calls: string[] = [];
  void checkGate({ hold: () => calls.push("hold"), connect: () => calls.push("connect") }, stub(), async () => {});
  await flushPromises();
  return { clock, node, calls, hideGate };
}

test("the page connects once the board is open again, and not before", async () => {
  const { clock, node, calls } = await shutOut();
  for (const status of [401, 503]) {
    node.status = status;
    await clock.advancePast(20_000);
    assert.deepEqual(calls, ["hold"]);
  }
  node.status = 200;
  await clock.advancePast(20_000);
  await clock.advancePast(20_000);
  assert.deepEqual(calls, ["hold", "connect"]);
});

test("after a sign-in, the gate leaves the session alone", async () => {
  const { clock, node, calls, hideGate } = await shutOut();
  hideGate();
  node.status = 200;
  await clock.advancePast(20_000);
  assert.deepEqual(calls, ["hold"]);
});
