// Reads the board's pixels. A worker draws the canvas (start-engine.ts), so tests wait for that worker and read from a copy.

/** For addInitScript: window.boardImage_() gives the picture of the board as ImageData, window.colours_() the colours at points of the viewport. */
export function installPixelReader() {
  window.boardImage_ = async () => {
    const picture = await createImageBitmap(document.getElementById("board"));
    const copy = new OffscreenCanvas(picture.width, picture.height).getContext("2d");
    copy.drawImage(picture, 0, 0);
    return copy.getImageData(0, 0, picture.width, picture.height);
  };
  window.colours_ = async (points) => {
    const { data, width } = await window.boardImage_();
    const ratio = width / document.getElementById("board").clientWidth;
    return points.map(([x, y]) => {
      const at = 4 * (Math.floor(y * ratio) * width + Math.floor(x * ratio));
      return data.slice(at, at + 3).join();
    });
  };
}

/** Runs fn(arg) before app.js, both in the page and in its worker, which addInitScript cannot reach. Call it before opening the page. */
export async function injectScript(page, fn, arg) {
  await page.addInitScript(fn, arg);
  await page.route(/\/app\.js$/, async (route) => {
    const response = await route.fetch();
    const first = `if (typeof document === "undefined") (${fn})(${JSON.stringify(arg)});\n`;
    const headers = { ...response.headers() };
    delete headers["content-security-policy"]; // the fake node has another port, and bypassCSP does not cover workers
    await route.fulfill({ response, headers, body: first + (await response.text()) });
  });
}

/** For injectScript: makes every websocket fail, so that the page polls. */
export function blockWebSockets() {
  self.WebSocket = function () {
    throw new DOMException("blocked", "SecurityError");
  };
}

/** Returns the engine's worker, or undefined if the engine runs on the main thread. */
export const workerOf = (page) => page.workers().find((w) => w.url().endsWith("/app.js"));

/** Stops performance.now in a page or a worker. Timers keep running. */
export const stopClock = (scope) => scope.evaluate(() => {
  const nowMs = performance.now();
  performance.now = () => nowMs;
});

/** Waits until the painter is idle. */
export async function waitPainted(page) {
  await workerOf(page)?.evaluate(async () => {
    if (self.frames_ === undefined) {
      self.requestFrame_ = self.requestAnimationFrame.bind(self);
      self.frames_ = 0;
      self.requestAnimationFrame = (fn) => (self.frames_++, self.requestFrame_(fn));
    }
    for (let before = -1; before !== self.frames_; ) {
      before = self.frames_;
      for (let i = 0; i < 2; i++) await new Promise(self.requestFrame_);
    }
  });
}

/** The colour that the board shows at a point of the viewport, when all is drawn. */
export async function pixel(page, x, y) {
  await waitPainted(page);
  return (await page.evaluate((point) => window.colours_([point]), [x, y]))[0];
}

/** Makes Chromium darken the page, as its auto dark mode does on a phone. */
export async function darkenEverySite(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Emulation.setAutoDarkModeOverride", { enabled: true });
}

/** Returns the colours that the screen shows along the middle row of an element, as "r,g,b". */
export async function shownRow(page, selector) {
  const png = await page.locator(selector).screenshot();
  return page.evaluate(async (bytes) => {
    const image = await createImageBitmap(new Blob([new Uint8Array(bytes)]));
    const copy = new OffscreenCanvas(image.width, image.height).getContext("2d");
    copy.drawImage(image, 0, 0);
    const { data } = copy.getImageData(0, image.height >> 1, image.width, 1);
    return Array.from({ length: image.width }, (_, x) => data.slice(4 * x, 4 * x + 3).join());
  }, [...png]);
}
