import assert from "node:assert/strict";
import { test } from "node:test";
import { closeNow, conflicts, nextChange, openNow, planAt, planTimes } from "../src/features/desk/schedule.ts";
import type { PlannedChange, SettingsRecord } from "../src/protocol/api.gen.ts";

const board = (...plan: PlannedChange[]): SettingsRecord => ({
  version: 1, width: 10, height: 10, palette: [], cooldown_ms: 0, region_size: 100, frozen: false, protected: [], announcement: "", state: "open",
  by: "", why: "", at_ms: 0, plan,
});
const made = { by: "", why: "", made_ms: 0 };
const opens = { ...made, id: "opens", at_ms: 100, patch: { frozen: false } };
const grows = { ...made, id: "grows", at_ms: 150, patch: { width: 20 } };
const closes = { ...made, id: "closes", at_ms: 200, patch: { frozen: true, announcement: "Goodbye" } };

test("closing cancels planned openings, closings and growth, and nothing else", () => {
  const change = closeNow(board(opens, grows, closes));
  assert.deepEqual(change.plan_remove, ["opens", "grows", "closes"]);
  assert.deepEqual(change.plan_add, [{ at_ms: 200, patch: { announcement: "Goodbye" } }]);
});

test("moving a closing also moves its announcement", () => {
  assert.deepEqual(planAt(board(grows, closes), true, 300), { plan_remove: ["closes"], plan_add: [{ at_ms: 300, patch: closes.patch }] });
});

test("an opening and a closing are planned together, and only in this order", () => {
  assert.deepEqual(planTimes(board(opens, closes), 300, 400), {
    patch: { frozen: true },
    plan_remove: ["opens", "closes"],
    plan_add: [{ at_ms: 300, patch: opens.patch }, { at_ms: 400, patch: closes.patch }],
  });
  assert.deepEqual(planTimes(board(), undefined, 400), planAt(board(), true, 400), "a closing leaves the board open");
  assert.equal(planTimes(board(), 300, 300), null);
  assert.equal(planTimes(board(closes), 300, undefined), null);
  assert.equal(planTimes({ ...board(opens), frozen: true }, undefined, 50), null);
  assert.notEqual(planTimes(board(opens), undefined, 50), null, "an open board may close before it opens again");
});

test("an emptied time is cancelled, and no longer limits the other", () => {
  const rest = { at_ms: 200, patch: { announcement: "Goodbye" } };
  const cancel = (opensMs?: number) => planTimes(board(closes), opensMs, undefined, [closes]);
  assert.deepEqual(cancel(), { plan_remove: ["closes"], plan_add: [rest] });
  assert.deepEqual(cancel(300)?.plan_add, [{ at_ms: 300, patch: opens.patch }, rest]);
});

test("a closed board does not count down to its closing", () => {
  assert.equal(nextChange({ ...board(closes), frozen: true }), undefined);
  assert.equal(nextChange({ ...board(opens, closes), frozen: true }), opens);
  assert.equal(nextChange({ ...board(closes), frozen: true, paused: true }), closes);
  assert.equal(nextChange(board(opens, closes)), closes);
});

test("opening early replaces today's opening, but resuming keeps tomorrow's", () => {
  assert.deepEqual(openNow(board(opens, closes)).plan_remove, ["opens"]);
  assert.deepEqual(openNow(board(closes, { ...opens, at_ms: 900 })), { patch: { frozen: false } });
});

test("a change collides only with other changes of the same settings", () => {
  const seen = board(closes);
  assert.ok(!conflicts({ patch: { frozen: true } }, seen, { ...board(), width: 20 }), "nothing else holds up a pause");
  assert.ok(!conflicts({ patch: { frozen: true, paused: true } }, seen, { ...seen, frozen: true, paused: true }), "two people may pause at once");
  assert.ok(conflicts({ patch: { frozen: true, paused: true } }, seen, { ...seen, frozen: true }), "a closed board stays closed");
  assert.ok(conflicts({ patch: { frozen: false } }, { ...seen, frozen: true, paused: true }, { ...seen, frozen: true }), "also after a late Resume");
  assert.ok(conflicts({ patch: { width: 30 } }, seen, { ...seen, width: 20 }));
  assert.ok(conflicts(planAt(seen, true, 300), seen, board({ ...closes, at_ms: 300 })), "two hosts do not extend twice");
});
