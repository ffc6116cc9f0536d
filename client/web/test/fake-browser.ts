// Stubs the browser's globals, so that a test can run the timers of a class that also uses the DOM.
// The stubs stay until the test file ends.

import type { TestClock } from "./support.ts";

// Without a document, app.ts starts as an idle worker and opens no page.
Object.assign(globalThis, { self: { postMessage() {} } });

/** Returns an object with these fields. Any other field is another stub, and so is the result of calling it. */
export function stub<T>(fields: object = {}): T {
  const defaults = { [Symbol.toPrimitive]: () => "", [Symbol.iterator]: () => [].values() };
  const values: Record<PropertyKey, unknown> = { ...defaults, ...fields };
  return new Proxy(() => stub(), { get: (_, name) => (name in values ? values[name] : stub()) }) as T;
}

/** Installs a document that ignores all changes, and puts the browser's timers and performance.now on the clock. */
export function installBrowser(clock: TestClock): void {
  const cancels: (() => void)[] = []; // by the timer's ID minus one
  const clear = (id: number) => cancels[id - 1]?.();
  const setTimeout = (fn: () => void, ms = 0) => cancels.push(clock.after(ms, fn));
  const setInterval = (fn: () => void, ms: number) => {
    const tick = () => {
      cancels[id - 1] = clock.after(ms, tick);
      fn();
    };
    const id = setTimeout(tick, ms);
    return id;
  };
  Object.assign(globalThis, {
    window: globalThis,
    document: stub({ hidden: false }),
    location: new URL("http://placed.test/"),
    HTMLElement: Object,
    Text: Object,
    matchMedia: stub(),
    requestAnimationFrame: (fn: () => void) => clock.afterExactly(0, fn),
    setTimeout, setInterval, clearTimeout: clear, clearInterval: clear,
  });
  globalThis.navigator ??= stub();
  performance.now = () => clock.now();
}
