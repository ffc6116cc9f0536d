// Histories whose pages are empty because of rollbacks, nodes that are busy, and changes that wait for an upgrade.

import assert from "node:assert/strict";
import { test, type TestContext } from "node:test";
import "./fake-browser.ts"; // before a feature imports app.ts
import { setBaseURL } from "../src/engine/http.ts";
import { fetchUserHistory } from "../src/features/user-history/api.ts";
import { problem } from "../src/page/base/api.ts";

setBaseURL("http://board.test/");

const busy = () => Response.json({ code: "busy", retry_after_ms: 1 }, { status: 503 });

/** Answers the nth request with answer(n), and returns the cursors of the requests so far. */
function serve(t: TestContext, answer: (n: number) => Response): (string | null)[] {
  const cursors: (string | null)[] = [];
  t.mock.method(globalThis, "fetch", async (address: URL) => answer(cursors.push(address.searchParams.get("page"))));
  return cursors;
}

test("a history skips empty pages and waits for a busy node", async (t) => {
  const answers = [Response.json({ items: [], next: "a" }), busy(), Response.json({ items: [{ x: 1, y: 2 }], next: "b" })];
  const cursors = serve(t, (n) => answers[n - 1]!);
  const { items, next } = await fetchUserHistory("ann", "");
  assert.deepEqual([items.map(({ x, y }) => [x, y]), next, cursors], [[[1, 2]], "b", [null, "a", "a"]]);
});

test("after many empty pages, a history returns its cursor", async (t) => {
  const cursors = serve(t, (n) => Response.json({ items: [], next: String(n) }));
  assert.deepEqual(await fetchUserHistory("ann", ""), { items: [], next: String(cursors.length) });
});

test("a history gives up on a node that stays busy", async (t) => {
  serve(t, busy);
  await assert.rejects(fetchUserHistory("ann", ""), { code: "busy" });
});

test("a change that waits for an upgrade is not explained as another refusal", async () => {
  const refusal = (upgrading?: boolean) => problem(Response.json({ code: "refused", title: "Wait.", upgrading }, { status: 409 }));
  assert.equal((await refusal(true)).code, "upgrading");
  assert.equal((await refusal()).code, "refused");
});
