// The page with different browser settings and limits: alerts, colour modes, reduced motion, lost cookies and missing APIs.
// Run by page_test.go.

import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import {
  assertAccessible, BLUE, check, COOLDOWN_MS, DESKTOP, faults, goTo, open, pixel, placeAs, RED, settings, shot, text, until, WAIT,
  waitIdle, waitLive, waitPixel, waitReady,
} from "./harness.mjs";
import { injectScript, workerOf } from "./picture.mjs";

const { PLACED_URL } = process.env;

/** Ends all running cooldowns, and waits until the tabs have noticed. */
async function skipCooldown(tabs) {
  await settings({ cooldown_ms: 0 });
  for (const tab of tabs) await waitReady(tab);
  await settings({ cooldown_ms: COOLDOWN_MS });
}

/** Places a tile, and waits until the cooldown has ended in all tabs and one has rung. With skip, it ends early. */
async function runCooldown(name, x, tabs, { skip = false } = {}) {
  const before = await tabs[0].evaluate(() => localStorage.getItem("placed.rang"));
  await placeAs(name, x, 20, 5);
  for (const tab of tabs) await tab.waitForSelector('#timer[data-state="waiting"]', WAIT);
  if (skip) await skipCooldown(tabs);
  for (const tab of tabs) await waitReady(tab);
  await tabs[0].waitForFunction((b) => localStorage.getItem("placed.rang") !== b, before, { ...WAIT, polling: 50 });
  // The other tab decides within half a second, so it has decided when its own one-second timer fires.
  await Promise.all(tabs.map((tab) => tab.evaluate(() => new Promise((resolve) => setTimeout(resolve, 1000)))));
}

check("only one of two tabs shows a notification", async () => {
  const prepare = (page) => page.addInitScript(() => {
    localStorage.setItem("placed.prefs", JSON.stringify({ notify: true }));
    window.notifications_ = [];
    window.Notification = class {
      static permission = "granted";
      static requestPermission = async () => "granted";
      constructor(title, { body }) {
        window.notifications_.push(`${title}: ${body}`);
      }
      close() {}
    };
  });
  const page = await open(DESKTOP, "ringer", prepare);
  const other = await page.context().newPage();
  await prepare(other);
  await other.goto(page.url(), WAIT);
  await waitReady(other);
  const tabs = [page, other];
  for (const tab of tabs) await tab.evaluate(() => Object.defineProperty(document, "hidden", { get: () => true }));
  await runCooldown("ringer", 20, tabs, { skip: true });
  const notifications = async () => (await Promise.all(tabs.map((tab) => tab.evaluate(() => window.notifications_)))).flat();
  assert.deepEqual(await notifications(), ["placed: Your next tile is ready."]);
  await page.context().close();
});

check("notifications go through the service worker, as phones require", async () => {
  const prepare = (page) => page.addInitScript(() => {
    localStorage.setItem("placed.prefs", JSON.stringify({ notify: true }));
    window.notifications_ = [];
    window.Notification = class {
      static permission = "granted";
      constructor() {
        throw new TypeError("Illegal constructor");
      }
    };
    ServiceWorkerRegistration.prototype.showNotification = async (title, { body }) => void window.notifications_.push(`${title}: ${body}`);
  });
  const page = await open({ ...DESKTOP, serviceWorkers: "allow" }, "phoner", prepare);
  await page.evaluate(() => navigator.serviceWorker.ready.then(() => undefined));
  await page.evaluate(() => Object.defineProperty(document, "hidden", { get: () => true }));
  await placeAs("phoner", 23, 20, 5);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await skipCooldown([page]);
  await page.waitForFunction(() => window.notifications_.length > 0, null, { ...WAIT, polling: 50 });
  assert.deepEqual(await page.evaluate(() => window.notifications_), ["placed: Your next tile is ready."]);
  await page.context().close();
});

check("only one of two tabs chimes, and never one that may not play sound", async () => {
  const prepare = (page) => page.addInitScript(() => {
    localStorage.setItem("placed.prefs", JSON.stringify({ sound: true }));
    window.tones_ = 0;
    const { start } = OscillatorNode.prototype;
    OscillatorNode.prototype.start = function (at) {
      window.tones_++;
      start.call(this, at);
    };
  });
  const page = await open(DESKTOP, "chimer", prepare); // signing in counts as a user gesture
  const other = await page.context().newPage();
  await prepare(other);
  await other.goto(page.url(), WAIT);
  await waitReady(other);
  const tabs = [page, other];
  const tones = () => Promise.all(tabs.map((tab) => tab.evaluate(() => window.tones_)));
  await page.evaluate(() => Object.defineProperty(document, "hidden", { get: () => true })); // the other one decides first
  await runCooldown("chimer", 21, tabs, { skip: true });
  assert.deepEqual(await tones(), [2, 0], "the other tab has had no user gesture");
  await other.keyboard.press("ArrowRight");
  await runCooldown("chimer", 22, tabs);
  const [hidden, visible] = await tones();
  assert.equal(hidden + visible, 4, "both tabs may play sound now, and whichever is first plays two more tones");
  await page.context().close();
});

check("a blocked websocket is logged and retried", async () => {
  const page = await open(DESKTOP, "", (p) =>
    injectScript(p, () => {
      let allowed = false;
      self.WebSocket = class extends WebSocket {
        constructor(...args) {
          if (!allowed) {
            allowed = true;
            throw new DOMException("The operation is insecure.", "SecurityError"); // as in Safari 15
          }
          super(...args);
        }
      };
    }),
  );
  await waitReady(page);
  assert.deepEqual(faults.splice(0).map((f) => /insecure/.test(f)), [true]);
  await page.context().close();
});

check("forced colours keep the palette, and reduced motion turns off animations", async () => {
  const page = await open({ ...DESKTOP, forcedColors: "active", reducedMotion: "reduce" }, "");
  const chip = (name) => page.evaluate((n) => getComputedStyle(document.querySelector(`label[title="${n}"] .chip`)).backgroundColor, name);
  assert.equal(await chip("red"), "rgb(229, 0, 0)");
  await page.click('label[title="red"]');
  assert.notEqual(await page.evaluate(() => getComputedStyle(document.querySelector("#palette :checked + .chip")).outlineStyle), "none", "the selected colour is outlined");
  await assertAccessible(page, "forced colours");
  await shot(page, "desktop-forced");
  await page.evaluate(() => document.activeElement.blur());
  await waitIdle(page);
  const frames = await page.evaluate(() => window.frames_);
  await page.keyboard.press("+");
  await waitIdle(page);
  assert.ok((await page.evaluate(() => window.frames_)) - frames <= 3, "zooming is not animated");
  await page.context().close();
});

check("colour modes apply equally to the board and the palette", async () => {
  await placeAs("painter", 30, 30, 5);
  const page = await open(DESKTOP, "");
  await goTo(page, 30, 30);
  await waitPixel(page, 640, 400, RED);
  const seen = new Set();
  for (const mode of ["protan", "deutan", "tritan", "contrast"]) {
    await page.click("#menu-open");
    await page.selectOption("#colour-mode", mode);
    await page.keyboard.press("Escape");
    const chip = await page.evaluate(() => getComputedStyle(document.querySelector('label[title="red"] .chip')).backgroundColor.match(/\d+/g).join());
    await waitPixel(page, 640, 400, chip);
    seen.add(chip);
  }
  assert.ok([...seen].some((c) => c !== RED), `they show ${[...seen].join(" ")}`);
  await page.click("#menu-open");
  await page.selectOption("#colour-mode", "painted");
  await page.keyboard.press("Escape");
  await waitPixel(page, 640, 400, RED);
  assert.equal(await pixel(page, 640, 400), RED);
  assert.match(await text(page, "#status-text"), /^Live/);
  await waitLive(page);
  await page.context().close();
});

check("signing out or losing the cookie gives a new anonymous name, also under the service worker", async () => {
  const page = await open({ ...DESKTOP, serviceWorkers: "allow" }, "leaver");
  const name = () => text(page, "#account");
  const anonymous = async () => {
    await page.waitForFunction(() => document.getElementById("account").textContent.startsWith("anon "), null, WAIT);
    await waitReady(page);
    return name();
  };
  await page.click("#account");
  await page.click("#sign-out");
  const first = await anonymous();
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, WAIT);
  await page.context().clearCookies();
  const [answer] = await Promise.all([page.waitForResponse((r) => r.request().isNavigationRequest() && r.fromServiceWorker(), WAIT), page.reload(WAIT)]);
  assert.equal(answer.status(), 200);
  assert.notEqual(await anonymous(), first);
  await page.context().addCookies([{ name: (await page.context().cookies())[0].name, value: "bad", url: page.url() }]);
  await page.reload(WAIT);
  await anonymous();
  await page.context().close();
});

/** Starts a TCP proxy to the server that adds ms of latency each way. Its field `open` counts connections. */
async function startSlowProxy(ms) {
  const net = { open: 0, url: "" };
  const { hostname, port } = new URL(PLACED_URL);
  const listener = createServer((page) => {
    net.open++;
    page.on("close", () => net.open--);
    const server = connect(port, hostname);
    for (const [from, to] of [[page, server], [server, page]]) {
      from.on("data", (bytes) => setTimeout(() => to.write(bytes), ms));
      from.on("close", () => setTimeout(() => to.destroy(), ms));
      from.on("error", () => {});
    }
  });
  await new Promise((resolve) => listener.listen(0, "127.0.0.1", resolve));
  net.url = `http://127.0.0.1:${listener.address().port}`;
  listener.unref(); // it must not keep Node.js running
  return net;
}

check("a page keeps two connections: the websocket and one for HTTP", async () => {
  const net = await startSlowProxy(50);
  const page = await open({ ...DESKTOP, url: net.url, serviceWorkers: "allow" }, "");
  await waitReady(page);
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, WAIT); // the service worker makes the last requests
  await until(() => net.open <= 2);
  assert.equal(net.open, 2);
  await page.context().close();
});

const WITHOUT_WORKER = {
  "a browser that cannot draw in a worker": () => delete HTMLCanvasElement.prototype.transferControlToOffscreen,
  "a page whose worker fails to load": () => {
    window.Worker = class {
      constructor() {
        setTimeout(() => this.onerror());
      }

      terminate() {}
    };
  },
};
for (const [what, script] of Object.entries(WITHOUT_WORKER)) {
  check(`${what} draws the board in the page`, async () => {
    await placeAs(`first, ${what.slice(0, 20)}`, 40, 40, 5);
    const page = await open(DESKTOP, "", (p) => p.addInitScript(script));
    assert.equal(workerOf(page), undefined, "there is no worker");
    await goTo(page, 40, 40);
    await waitPixel(page, 640, 400, RED);
    await placeAs(`then, ${what.slice(0, 20)}`, 40, 40, 13);
    await waitPixel(page, 640, 400, BLUE);
    assert.ok(await page.locator("#minimap").isVisible());
    await page.context().close();
  });
}
