// A toast may be the only word of a tile that was not placed, so the player must get time to read it.

import assert from "node:assert/strict";
import { test } from "node:test";
import { UI } from "../src/page/base/ui.ts";
import { installBrowser, stub } from "./fake-browser.ts";
import { TestClock } from "./support.ts";

/** Shows a toast in a tab that is hidden or not. */
function showToast(hidden: boolean) {
  const clock = new TestClock();
  installBrowser(clock);
  const toast = stub<{ isShown(): boolean }>({ remove: () => (isShown = false), isShown: () => isShown });
  let isShown = true;
  const tab = Object.assign(new EventTarget(), {
    hidden, createElement: () => toast, getElementById: () => stub({ children: [] }),
  });
  Object.assign(globalThis, { document: tab, HTMLButtonElement: Object, addEventListener() {} });
  new UI(stub()).toast("Not placed.");
  return { clock, tab, toast };
}

test("a toast in a visible tab goes after a few seconds", () => {
  const { clock, toast } = showToast(false);
  clock.advance(5000);
  assert.equal(toast.isShown(), false);
});

test("a toast in a hidden tab stays until it has been visible for a few seconds", () => {
  const { clock, tab, toast } = showToast(true);
  clock.advance(3_600_000);
  tab.hidden = false;
  tab.dispatchEvent(new Event("visibilitychange"));
  clock.advance(4000);
  assert.equal(toast.isShown(), true);
  clock.advance(1000);
  assert.equal(toast.isShown(), false);
});
