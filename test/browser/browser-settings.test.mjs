// The page with different browser settings and limits: alerts, colour modes, reduced motion, lost cookies and missing APIs.
// Run by page_test.go.

import assert from "node:assert/strict";
import { connect, createServer } from "node:net";
import { checkDialog, signedInAs, submit, waitDialogText } from "./account.mjs";
import {
  adminApi, assertAccessible, BLUE, check, DESKTOP, endCooldowns, faults, goTo, ignoreFaults, open, pixel, placeAs, RED,
  shot, text, until, WAIT, waitIdle, waitLive, waitPixel, waitReady, WHITE,
} from "./harness.mjs";
import { chooseSetting } from "./panels.mjs";
import { darkenEverySite, injectScript, shownRow, workerOf } from "./picture.mjs";

const { PLACED_URL } = process.env;

/**
 * For addInitScript: counts in window.decisions_ how often the tab has decided whether to ring. It decides under a Web Lock. The tab
 * then sees the same time as the other tab, and a minute more at each decision, so a stall cannot hide or fake a duplicate alert.
 */
function controlDecisions() {
  window.decisions_ = 0;
  const request = navigator.locks.request.bind(navigator.locks);
  navigator.locks.request = async (name, decide) => {
    await request(name, () => {
      const { now } = Date;
      Date.now = () => 60_000 * (window.decisions_ + 1);
      const decided = decide(); // it reads the time before it first waits
      Date.now = now;
      return decided;
    });
    window.decisions_++;
  };
}

/** Places a tile, ends its cooldown, and waits until every tab has decided whether to ring. */
async function runCooldown(name, x, tabs) {
  const before = await tabs[0].evaluate(() => window.decisions_);
  await placeAs(name, x, 20, 5);
  for (const tab of tabs) await tab.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await endCooldowns(...tabs);
  for (const tab of tabs) await tab.waitForFunction((n) => window.decisions_ > n, before, { ...WAIT, polling: 50 });
}

/** Opens two tabs of one player, and runs script in each before the page's own. Only the first has had a user gesture: it signed in. */
async function openTwoTabs(name, script) {
  const page = await open(DESKTOP, name, async (p) => {
    for (const init of [controlDecisions, script]) await p.context().addInitScript(init);
  });
  const other = await page.context().newPage();
  await other.goto(page.url(), WAIT);
  await waitReady(other);
  return [page, other];
}

check("only one of two tabs shows a notification", async () => {
  const tabs = await openTwoTabs("ringer", () => {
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
  for (const tab of tabs) await tab.evaluate(() => Object.defineProperty(document, "hidden", { get: () => true }));
  await runCooldown("ringer", 20, tabs);
  const notifications = async () => (await Promise.all(tabs.map((tab) => tab.evaluate(() => window.notifications_)))).flat();
  await until(async () => (await notifications()).length > 0);
  assert.deepEqual(await notifications(), ["placed: Your next tile is ready."]);
  await tabs[0].context().close();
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
  await endCooldowns(page);
  await page.waitForFunction(() => window.notifications_.length > 0, null, { ...WAIT, polling: 50 });
  assert.deepEqual(await page.evaluate(() => window.notifications_), ["placed: Your next tile is ready."]);
  await page.context().close();
});

check("only one of two tabs chimes, and never one that may not play sound", async () => {
  const tabs = await openTwoTabs("chimer", () => {
    localStorage.setItem("placed.prefs", JSON.stringify({ sound: true }));
    window.tones_ = 0;
    const { start } = OscillatorNode.prototype;
    OscillatorNode.prototype.start = function (at) {
      window.tones_++;
      start.call(this, at);
    };
  });
  const [page, other] = tabs;
  const tones = () => Promise.all(tabs.map((tab) => tab.evaluate(() => window.tones_)));
  await page.evaluate(() => Object.defineProperty(document, "hidden", { get: () => true })); // the other one decides first
  await runCooldown("chimer", 21, tabs);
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

check("only a browser that is too old gets a sentence about it", async () => {
  const page = await open(DESKTOP, "");
  assert.ok(await page.isHidden("#outdated"), "a supported browser");

  await page.route(/\/app\.css$/, async (route) => {
    const response = await route.fetch();
    await route.fulfill({ response, body: (await response.text()).replaceAll(":modal", ":unknown") });
  });
  await page.route(/\/app\.js$/, (route) => route.fulfill({ contentType: "text/javascript", body: "not a script" }));
  await page.reload(WAIT);
  assert.match(await text(page, "#outdated"), /This browser is too old/);
  assert.ok(await page.isVisible("#outdated"));
  assert.equal(await page.evaluate(() => sessionStorage.getItem("placed-reloads")), null, "it must not reload");
  await page.click("#outdated summary");
  assert.ok(await page.isHidden("#outdated"));
  await page.context().close();
  ignoreFaults(/SyntaxError/);
});

check("swatches keep their colours and an edge in every dark mode", async () => {
  const page = await open(DESKTOP, "", darkenEverySite);
  // With the light scheme, Chromium darkens the page whatever it says, as Samsung Internet does.
  for (const [colorScheme, forcedColors, edgeMin] of [["light", "none", 60], ["dark", "none", 160], ["dark", "active", 160]]) {
    await page.emulateMedia({ colorScheme, forcedColors });
    for (const [name, colour] of [["white", WHITE], ["black", "34,34,34"], ["red", RED]]) {
      const row = await shownRow(page, `label[title="${name}"] .chip`);
      const what = `${name}, ${colorScheme}, forced colours ${forcedColors}`;
      assert.equal(row[row.length >> 1], colour, what);
      const edge = row.slice(0, 2).map((rgb) => Number(rgb.split(",")[1]));
      assert.ok(Math.max(...edge) >= edgeMin, `the edge of ${what} is too dark: ${edge}`);
    }
  }
  assert.equal(await page.locator('meta[name="darkreader-lock"]').count(), 1, "the extension Dark Reader must leave the page alone");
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
    await chooseSetting(page, "#colour-mode", mode);
    const chip = await page.evaluate(() => getComputedStyle(document.querySelector('label[title="red"] .chip')).backgroundColor.match(/\d+/g).join());
    await waitPixel(page, 640, 400, chip);
    seen.add(chip);
  }
  assert.ok([...seen].some((c) => c !== RED), `they show ${[...seen].join(" ")}`);
  await chooseSetting(page, "#colour-mode", "painted");
  await waitPixel(page, 640, 400, RED);
  assert.equal(await pixel(page, 640, 400), RED);
  assert.match(await text(page, "#status-text"), /^Live/);
  await waitLive(page);
  await page.context().close();
});

check("blocked cookies are explained before an invite is used up", async () => {
  const [invite] = await adminApi("invites", "POST", { count: 1 });
  // A context cannot block cookies. So the script sees none, and the node seems to know nobody.
  const block = async (p) => {
    await p.addInitScript(() => {
      if (!sessionStorage.getItem("allowed")) Object.defineProperty(document, "cookie", { get: () => "", set() {} });
    });
    const json = { user: "", anonymous: false, link: "" };
    await p.route("**/api/v1/link", (route) => route.fulfill({ json }), { times: 1 });
  };
  const page = await open(DESKTOP, "", block, new URL(invite.link).hash);
  await waitDialogText(page, "blocks cookies");
  assert.equal(await page.locator("#name").count(), 0);
  await checkDialog(page, "no-cookies");
  await page.evaluate(() => sessionStorage.setItem("allowed", "1"));
  await page.getByRole("button", { name: "Try again" }).click();
  await waitDialogText(page, "You cannot change it later");
  await submit(page, "#name", "Nora");
  await signedInAs(page, "Nora");
  await page.context().close();
  ignoreFaults(/422/); // the invite has asked for a name
});

check("a tile's time follows the server's clock and the browser's region", async () => {
  await placeAs("punctual", 30, 40, 5);
  const runAhead = (p) => p.addInitScript(() => {
    const { now } = Date;
    Date.now = () => now() + 3 * 3_600_000;
  });
  const page = await open({ ...DESKTOP, locale: "sv-SE" }, "", runAhead, "#30,40,24");
  await waitIdle(page);
  await page.mouse.click(640, 400, { button: "right" });
  await page.locator("#tile-who", { hasText: "punctual" }).waitFor();
  assert.match(await text(page, "#tile-who"), /now|minute/);
  assert.match(await page.getAttribute("#tile-who", "title"), /^\d{4}-\d\d-\d\d \d\d:\d\d:\d\d$/);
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
  await page.click("#account-confirm"); // the link was never saved
  const first = await anonymous();
  await page.waitForFunction(() => navigator.serviceWorker.controller !== null, null, WAIT);
  await page.context().clearCookies();
  const [answer] = await Promise.all([page.waitForResponse((r) => r.request().isNavigationRequest() && r.fromServiceWorker(), WAIT), page.reload(WAIT)]);
  assert.equal(answer.status(), 200);
  assert.notEqual(await anonymous(), first);
  await page.context().addCookies([{ name: (await page.context().cookies()).find((c) => c.httpOnly).name, value: "bad", url: page.url() }]);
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
    await page.waitForSelector("#minimap", WAIT);
    await page.context().close();
  });
}
