// The notice for an atlas that is not ready. Its Refresh header reloads only an address without a fragment.

import assert from "node:assert/strict";
import { test } from "node:test";
import { installBrowser, stub } from "./fake-browser.ts";
import { TestClock } from "./support.ts";

test("only a waiting atlas whose address has a fragment reloads by script", async () => {
  const clock = new TestClock();
  installBrowser(clock);
  const page = { href: "", isWaiting: false, reloads: 0, reload: () => page.reloads++ };
  const querySelector = (selector: string) => (page.isWaiting && selector.includes("archive.wait") ? {} : null);
  const document = stub({ querySelector, documentElement: {} });
  Object.assign(globalThis, { location: page, document });
  await import("../src/features/archive/index.ts");
  for (const [fragment, isWaiting, want] of [["#10,20,8", true, 1], ["", true, 0], ["#10,20,8", false, 0]] as const) {
    Object.assign(page, { href: `http://placed.test/archive/1/${fragment}`, isWaiting, reloads: 0 });
    clock.advance(10_000);
    assert.equal(page.reloads, want, `fragment "${fragment}", waiting ${isWaiting}`);
  }
});
