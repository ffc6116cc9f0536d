// A repeat of a change has the key of its first attempt, and a separate action never has.

import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import { wasApplied } from "../src/features/desk/repeated-settings.ts";
import { fetchChange } from "../src/page/base/changes.ts";
import type { SettingsRecord } from "../src/protocol/api.gen.ts";

const confirmed = () => new Response("{}");
const lost = () => Promise.reject(new TypeError("the answer is lost"));
const failures = {
  "no answer": lost,
  "an answer that breaks off": () => new Response(new ReadableStream({ pull: (stream) => stream.error() })),
  "a proxy's error": () => new Response("", { status: 502 }),
  "a filter's page": () => new Response("Blocked", { headers: { "Content-Type": "text/html" } }),
};

/** Sends a change that gets an answer, and returns its key. */
async function keyOf(t: TestContext, body: string, answer: () => Response | Promise<Response>): Promise<string | null> {
  const { mock } = t.mock.method(globalThis, "fetch", async () => answer());
  await fetchChange(new URL("http://localhost/change"), { method: "POST", body }).catch(() => {});
  const key = new Headers(mock.calls[0]!.arguments[1]!.headers).get("Idempotency-Key");
  mock.restore();
  return key;
}

for (const [name, failure] of Object.entries(failures)) {
  test(`after ${name}, the repeat has the same key, and the next action a new one`, async (t) => {
    const first = await keyOf(t, "remove", failure);
    assert.equal(await keyOf(t, "remove", confirmed), first);
    assert.notEqual(await keyOf(t, "remove", confirmed), first);
  });
}

test("the same request is a new action after another action, or after ten minutes", async (t) => {
  const first = await keyOf(t, "remove", lost);
  assert.notEqual(await keyOf(t, "lift the ban", confirmed), first);
  const second = await keyOf(t, "remove", lost);
  assert.notEqual(second, first);
  const laterMs = Date.now() + 10 * 60_000;
  t.mock.method(Date, "now", () => laterMs);
  assert.notEqual(await keyOf(t, "remove", confirmed), second);
});

test("a change of the settings counts as applied only if all of it has arrived", () => {
  const change = { patch: { frozen: true }, plan_add: [{ at_ms: 100, patch: { frozen: false } }] };
  const sent = { change, base: 1 };
  const after = { version: 2, frozen: true, plan: [{ id: "opens", at_ms: 100 }] } as unknown as SettingsRecord;
  assert.ok(wasApplied(change, sent, after));
  for (const missing of [{ version: 1 }, { frozen: false }, { paused: true }, { plan: [] }]) {
    assert.ok(!wasApplied(change, sent, { ...after, ...missing }), JSON.stringify(missing));
  }
  assert.ok(!wasApplied({ patch: change.patch }, sent, after), "another change");
});
