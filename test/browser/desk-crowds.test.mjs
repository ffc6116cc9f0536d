// A host bans two large raids on a phone. desk_test.go has imported them.

import assert from "node:assert/strict";
import {
  confirmStep, countTaps, openWithRole, picture, pollFor, press, seeEverybody, touch, waitVisible,
} from "./desk.mjs";
import { adminApi, api, check, PHONE, sendAs } from "./harness.mjs";

let host;

const countBans = async () => (await adminApi("bans?active=1", "GET")).length;

/** Reports a tile, and goes from the report's badge to the pictures before a ban. */
async function proposeBan(x, y, title) {
  const { token } = await api("/api/login/Ada", { method: "POST" });
  await sendAs(token, "POST", "reports", { x, y, reason: "picture" });
  await pollFor(host, host.locator("#desk-open .desk-badge"));
  await touch(host, host.locator("#desk-open"));
  await press(host, "Check…", host.locator(".desk-report"));
  await touch(host, picture(host, title));
  await touch(host, host.getByLabel("Also ban"));
  await waitVisible(host, "Scroll through all pictures");
}

check("a raid of 300 is banned in at most 6 taps", async () => {
  host = await openWithRole({ ...PHONE, viewport: { width: 390, height: 664 } }, "Hedy", "host");
  await press(host, "Hide the desk");
  const taps = await countTaps(host, async () => {
    await proposeBan(20, 15, "300 people");
    assert.ok(await host.getByRole("button", { name: "Show pictures" }).isHidden());
    await seeEverybody(host);
    await confirmStep(host);
  });
  assert.ok(taps <= 6, `${taps} taps`);
  assert.equal(await countBans(), 300);
  await waitVisible(host, "No open reports");
  await press(host, "Hide the desk");
});

check("the ban of a larger raid waits for every page of pictures", async () => {
  await proposeBan(220, 15, "330 people");
  const people = host.locator(".desk-people .desk-person");
  await touch(host, people.last());
  assert.ok(await host.locator(".desk-foot button").last().isDisabled());
  await host.getByRole("button", { name: "Show pictures" }).press("Enter");
  assert.equal(await people.count(), 30);
  await seeEverybody(host);
  await waitVisible(host, "Ticked: 329 of 330");
  await confirmStep(host);
  assert.equal(await countBans(), 300 + 329);
});
