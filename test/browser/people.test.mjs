// Keyboards, screen readers, languages, banners, and pages that are suspended or under load. Run by page_test.go.

import assert from "node:assert/strict";
import { buffer } from "node:stream/consumers";
import {
  adminApi, api, assertAccessible, assertNoOverlap, check, COOLDOWN_MS, DESKTOP, dismissEnding, goTo, open, PHONE,
  pickColour, placeAs, RED, settings, shot, text, until, WAIT, waitAddress, waitAsync, waitIdle, waitLive, waitPixel,
  waitReady, WIFI,
} from "./harness.mjs";
import { fromMenu } from "./panels.mjs";
import { injectScript } from "./picture.mjs";
import { tapAndWait, waitText } from "./screens.mjs";

const spoken = (page, pattern) => page.waitForFunction((p) => new RegExp(p).test(document.getElementById("spoken").textContent), pattern, WAIT);

check("the keyboard alone moves, places and inspects, with announcements", async () => {
  const page = await open(DESKTOP, "keys");
  const focused = () => page.evaluate(() => document.activeElement.id);
  for (let i = 0; i < 12 && (await focused()) !== "board"; i++) await page.keyboard.press("Shift+Tab");
  assert.equal(await page.evaluate(() => document.activeElement.id), "board");
  await page.keyboard.press("ArrowRight");
  await page.waitForFunction(() => / 24×$/.test(document.getElementById("coords").textContent), null, WAIT);
  await waitIdle(page);
  const before = /\((\d+), (\d+)\)/.exec(await text(page, "#coords")).slice(1).map(Number);
  await page.keyboard.press("ArrowRight");
  await page.keyboard.press("Shift+ArrowDown");
  const [x, y] = [before[0] + 1, before[1] + 10];
  await spoken(page, `^x ${x}, y ${y}, white$`);
  await page.keyboard.press("6"); // the sixth colour
  assert.equal(await text(page, "#brush"), "red");
  await page.keyboard.press("Enter");
  await spoken(page, `Placed red at ${x}, ${y}`);
  assert.equal((await api(`/api/v1/tiles/${x}/${y}`)).user, "keys");
  await page.waitForSelector('#board[data-pending="0"]', WAIT); // the tile can reach the page's board after the answer
  await page.keyboard.press("i");
  await spoken(page, `^x ${x}, y ${y}, red, placed by keys`);
  await page.click("#past summary");
  await page.waitForFunction(() => /red, placed by keys/.test(document.getElementById("past-list").textContent), null, WAIT);
  await page.keyboard.press("Escape");
  await page.keyboard.press("Escape");
  assert.ok(await page.locator("#tile").isHidden());
  await page.context().close();
});

check("a guest on a Wi-Fi, without TLS, places without signing in", async () => {
  const page = await open({ ...DESKTOP, ...WIFI }, "");
  assert.equal(await page.evaluate(() => isSecureContext), false);
  await waitReady(page);
  await page.focus("#board");
  await page.keyboard.press("ArrowRight"); // the first key brings the board close
  await waitIdle(page);
  await spoken(page, "white$");
  const y = Number(/y (\d+)/.exec(await page.textContent("#spoken"))[1]);
  await page.keyboard.press("ArrowDown");
  await spoken(page, `y ${y + 1}, white$`); // if this came later, it would replace "Placed red"
  await page.keyboard.press("6");
  await page.keyboard.press("Enter");
  await spoken(page, "^Placed red at");
  await page.context().close();
});

check("axe finds nothing wrong, on a desktop and on a phone, in the dark too", async () => {
  const page = await open({ ...DESKTOP, colorScheme: "dark" }, "");
  await goTo(page, 300, 300);
  await assertAccessible(page, "the board");
  await page.mouse.click(600, 330);
  await page.waitForFunction(() => /Nobody|placed by/.test(document.getElementById("tile").textContent), null, WAIT);
  await page.click("#past summary");
  await assertAccessible(page, "a tile's card");
  await page.click("#account");
  await page.waitForSelector("#account-dialog[open]", WAIT);
  await assertAccessible(page, "signing in");
  await page.keyboard.press("Escape");
  await page.click("#menu-open");
  await assertAccessible(page, "the menu");
  await shot(page, "desktop-menu");
  assert.ok(await page.isHidden("#template-open"), "the tab replaces this entry");
  await page.click("#settings-open");
  await page.waitForSelector("#settings", WAIT);
  await assertAccessible(page, "the settings");
  await page.context().close();
  const phone = await open(PHONE, "");
  await assertAccessible(phone, "a phone");
  await phone.locator("#menu-open").tap();
  await assertAccessible(phone, "the menu on a phone");
  await shot(phone, "phone-menu");
  await phone.context().close();
});

check("only a click outside closes the menu, and a shortcut leaves the focus on the palette", async () => {
  const page = await open(DESKTOP, "");
  await page.click("#menu-open");
  const { x, y } = await page.locator("#menu").boundingBox();
  await page.mouse.click(x + 8, y + 60); // its padding
  assert.ok(await page.isVisible("#menu"));
  await page.mouse.click(x - 8, y + 60);
  await page.waitForSelector("#menu", { state: "hidden", ...WAIT });
  await page.click('label[title="red"]');
  await page.locator("#palette input:checked").focus();
  await page.keyboard.press("g");
  await page.waitForFunction(() => /Grid/i.test(document.getElementById("toasts").textContent), null, WAIT);
  assert.equal(await page.locator("#palette input:focus").count(), 1);
  await page.context().close();
});

check("the page uses the browser's language, and switches without a reload", async () => {
  const page = await open({ ...DESKTOP, locale: "pl-PL" }, "");
  assert.equal(await text(page, "#status-text"), "Na żywo");
  assert.equal(await page.evaluate(() => document.documentElement.lang), "pl");
  await page.evaluate(() => (window.mark_ = "the same page"));
  await fromMenu(page, "#settings-open");
  await page.selectOption("select#language", "de");
  await waitText(page, "#settings-title", "Einstellungen");
  assert.equal(await page.textContent("#menu-title"), "Menü");
  assert.ok((await page.locator('label[title="Rot"]').count()) === 1);
  assert.equal(await page.evaluate(() => window.mark_), "the same page");
  await page.context().close();
});

check("a tap on a small tile zooms in, and a second tap corrects the choice", async () => {
  const page = await open(PHONE, "thumb");
  await goTo(page, 200, 200, 8);
  await pickColour(page, "red");
  await tapAndWait(page, 206, 457, () => !document.getElementById("place").hidden);
  await waitText(page, "#coords", "(200, 200) 24×");
  await tapAndWait(page, 206 + 48, 457 - 24, () => document.getElementById("place").dataset.at === "202,199");
  await page.locator("#place").tap();
  await page.waitForFunction(() => document.getElementById("timer").dataset.state === "waiting", null, WAIT);
  assert.equal((await api("/api/v1/tiles/202/199")).user, "thumb");
  await page.context().close();
});

check("the page reconnects and catches up after suspension and after system sleep", async () => {
  let sockets = 0;
  const page = await open(DESKTOP, "", (p) => p.on("websocket", () => sockets++));
  await goTo(page, 150, 150);
  await page.evaluate(() => window.dispatchEvent(new PageTransitionEvent("pagehide", { persisted: true })));
  await page.waitForSelector('#status[data-state="parked"]', WAIT);
  assert.match(await text(page, "#status-text"), /^Paused · board as of /);
  await placeAs("meanwhile", 150, 150, 5);
  await page.evaluate(() => window.dispatchEvent(new PageTransitionEvent("pageshow", { persisted: true })));
  await waitLive(page);
  await waitPixel(page, 640, 400, RED);
  assert.equal(sockets, 2);
  await page.evaluate(() => {
    const now = Date.now;
    Date.now = () => now() + 600_000; // simulates sleep: the wall clock jumps, and timers do not
  });
  await until(() => sockets >= 3);
  assert.equal(sockets, 3, "the page reconnects");
  await waitLive(page);
  await page.context().close();
});

check("the back-forward cache restores the page, which then catches up", async () => {
  const page = await open(DESKTOP, "");
  await goTo(page, 160, 150);
  await page.evaluate(() => {
    window.states_ = [];
    const { dataset } = document.getElementById("status");
    new MutationObserver(() => window.states_.push(dataset.state)).observe(document.getElementById("status"), { attributeFilter: ["data-state"] });
    window.addEventListener("pageshow", (e) => (window.kept_ = e.persisted));
  });
  await page.goto("about:blank");
  await placeAs("elsewhere", 160, 150, 5);
  await page.goBack({ waitUntil: "commit", ...WAIT });
  await waitLive(page);
  await waitPixel(page, 640, 400, RED);
  const { kept, states } = await page.evaluate(() => ({ kept: window.kept_, states: window.states_ }));
  assert.equal(kept, true, "the page came from the cache");
  assert.deepEqual([states.includes("parked"), states.at(-1)], [true, "live"], "it disconnected, as many browsers require for caching");
  await page.context().close();
});

check("a tab disconnects after being hidden for long, and reconnects when it is shown", async () => {
  const page = await open(DESKTOP, "", (p) => p.clock.install());
  await goTo(page, 170, 150);
  const hide = (hidden) => page.evaluate((h) => {
    Object.defineProperty(document, "hidden", { configurable: true, get: () => h });
    document.dispatchEvent(new Event("visibilitychange"));
  }, hidden);
  await hide(true);
  await page.clock.fastForward(290_000);
  await waitLive(page); // the jump may time the connection out, but the page reconnects
  await page.clock.fastForward(11_000);
  await page.waitForSelector('#status[data-state="parked"]', WAIT);
  await placeAs("unseen", 170, 150, 5);
  await hide(false);
  await waitLive(page);
  await waitPixel(page, 640, 400, RED);
  await page.context().close();
});

check("the menu saves a PNG, copies a link and goes to coordinates", async () => {
  const page = await open({ ...DESKTOP, permissions: ["clipboard-read", "clipboard-write"] }, "");
  await goTo(page, 321, 654);
  await fromMenu(page, "#share-open");
  const [download] = await Promise.all([page.waitForEvent("download", WAIT), page.click("#save-png")]);
  assert.match(download.suggestedFilename(), /^board-.*\.png$/);
  const png = await buffer(await download.createReadStream());
  assert.deepEqual([png.readUInt32BE(16), png.readUInt32BE(20)], [1000, 1000]);
  await fromMenu(page, "#share-open");
  await page.click("#share-copy");
  await page.waitForFunction(() => /copied/.test(document.getElementById("toasts").textContent), null, WAIT);
  assert.match(await page.evaluate(() => navigator.clipboard.readText()), /\?at=321,654,24$/);
  assert.equal(await page.evaluate(() => history.length), 3, "moving the view adds no history entries");
  await fromMenu(page, "#goto-open");
  await page.fill("#goto-text", "99999, 1");
  await page.keyboard.press("Enter");
  assert.equal(await text(page, "#goto-error"), "The last tile of this board is 999, 999.");
  await page.fill("#goto-text", "(10, 20)");
  await page.keyboard.press("Enter");
  await waitAddress(page, /^#10,20,24$/);
  await fromMenu(page, "#goto-open");
  await page.fill("#goto-text", page.url().replace("10,20", "30,40"));
  await page.keyboard.press("Enter");
  await waitAddress(page, /^#30,40,24$/);
  await page.context().close();
});

check("a frozen board shows its opening time and a countdown", async () => {
  const page = await open({ ...DESKTOP, locale: "de-DE" }, "");
  const patch = { frozen: false };
  await settings({ frozen: true }, { plan_add: [{ at_ms: Date.now() + 7_490_000, patch }] });
  await page.waitForSelector("#frozen", { state: "visible", ...WAIT });
  assert.match(await text(page, "#frozen"), /^Schau dich um: Das Brett öffnet um .*\d\d:\d\d\.\s*In 2 Std\. 5 Min\.$/);
  assert.equal(await text(page, "#timer-text"), "Öffnet in 2 Std. 5 Min.");
  await shot(page, "desktop-opens");
  await settings({}, { plan_add: [{ at_ms: Date.now() + WAIT.timeout - 1000, patch }] });
  await page.waitForFunction(() => /^Öffnet in \d+ Sek\.$/.test(document.getElementById("timer-text").textContent), null, WAIT);
  await settings(patch); // as the plan would
  await page.waitForSelector("#frozen", { state: "hidden", ...WAIT });
  await waitReady(page);
  const { plan } = await adminApi("settings", "GET");
  await settings({}, { plan_remove: plan.map(({ id }) => id) });
  await page.context().close();
});

check("an open board shows its closing time and a countdown", async () => {
  const page = await open({ ...DESKTOP, locale: "fr-FR" }, "");
  await settings({}, { plan_add: [{ at_ms: Date.now() + 7_490_000, patch: { frozen: true } }] });
  await waitText(page, ".top #closing", /^encore 2\sh 5\smin$/);
  assert.match(await page.getAttribute("#closing", "title"), /^Le tableau ferme à .*\d\d:\d\d\.$/);
  assert.ok(await page.isHidden("#frozen"), "no banner covers the board");
  await waitReady(page); // placing is still allowed
  await shot(page, "desktop-closes");
  const { plan } = await adminApi("settings", "GET");
  await settings({}, { plan_remove: plan.map(({ id }) => id) });
  await page.waitForSelector("#closing", { state: "hidden", ...WAIT });
  await page.context().close();
});

check("a tile's card leads to the list of its user's tiles", async () => {
  const page = await open(DESKTOP, "");
  await settings({ cooldown_ms: 0 });
  for (let i = 0; i < 60; i++) await placeAs("wanderer", 700 + (i % 8), 100 + Math.floor(i / 8), 1 + (i % 3));
  await settings({ cooldown_ms: COOLDOWN_MS });
  // The newest placement reaches a user's history about a second late.
  await waitAsync(page, async () => (await (await fetch("api/v1/users/wanderer/history?limit=100", { cache: "no-store" })).json()).items?.length === 60);
  await goTo(page, 703, 103);
  await page.mouse.click(640, 400);
  await page.waitForSelector("#tile-whose", { state: "visible", ...WAIT });
  await shot(page, "desktop-whose");
  await page.click("#tile-whose");
  const listed = (n) => page.waitForFunction((want) => document.querySelectorAll("#trail-list li").length === want, n, WAIT);
  await listed(50);
  assert.equal(await text(page, "#trail-title"), "Tiles by wanderer");
  await assertAccessible(page, "somebody's tiles");
  await waitIdle(page);
  await shot(page, "desktop-trail");
  await page.click("#trail-more");
  await listed(60);
  assert.ok(await page.locator("#trail-more").isHidden(), "there is no further page");
  await page.locator("#trail-list button").last().click();
  await waitAddress(page, /^#700,100,/);
  await page.setViewportSize({ width: 360, height: 740 });
  await page.waitForFunction(() => innerWidth === 360, null, WAIT);
  await assertNoOverlap(page, "somebody's tiles, 360 px wide");
  await shot(page, "phone-trail");
  await page.click("#trail-close");
  await page.waitForSelector("#trail", { state: "hidden", ...WAIT });
  await page.context().close();
});

check("two pages converge under load", async () => {
  const pages = [await open(DESKTOP, ""), await open(DESKTOP, "")];
  await settings({ cooldown_ms: 0 });
  const people = await Promise.all(Array.from({ length: 12 }, (_, i) => placeAs(`storm${i}`, 400 + i, 400, 1).then(() => `storm${i}`)));
  await Promise.all(people.map(async (name, n) => {
    for (let i = 0; i < 40; i++) await placeAs(name, 380 + ((i * 7 + n) % 40), 380 + ((i * 3 + n * 5) % 40), (i + n) % 16);
  }));
  await settings({ cooldown_ms: COOLDOWN_MS });
  for (const page of pages) {
    await page.bringToFront(); // pages that are not in front are not drawn
    await goTo(page, 400, 400);
  }
  const seen = async (page) => {
    await page.bringToFront();
    await waitIdle(page);
    return page.evaluate(() => document.getElementById("board").toDataURL());
  };
  await until(async () => (await seen(pages[0])) === (await seen(pages[1])), "both pages show the same");
  for (const page of pages) {
    await page.waitForFunction(() => document.documentElement.dataset.divergences !== undefined, null, WAIT);
    assert.equal(await page.evaluate(() => document.documentElement.dataset.divergences), "0");
    await page.context().close();
  }
});

check("panels do not overlap at any width, even with two banners", async () => {
  const page = await open(PHONE, "");
  await settings({ announcement: "Tonight at nine we all paint stars in the upper left corner: come and help!" });
  await page.waitForSelector("#announcement:not([hidden])", WAIT);
  const lines = await page.$eval("#announcement-text", (e) => Math.round(e.offsetHeight / parseFloat(getComputedStyle(e).lineHeight)));
  assert.ok(lines >= 2, `the announcement takes ${lines} lines`);
  for (const frozen of [false, true]) {
    await settings({ frozen });
    if (frozen) await dismissEnding(page);
    await page.waitForSelector("#frozen", { state: frozen ? "visible" : "hidden", ...WAIT });
    for (const zoom of ["far", "close"]) {
      if (zoom === "close") await goTo(page, 300, 300);
      else await page.click("#zoom-fit");
      await waitIdle(page);
      for (const [width, height] of [[360, 640], [412, 915], [1280, 800]]) {
        await page.setViewportSize({ width, height });
        await page.waitForFunction((w) => innerWidth === w, width, WAIT);
        await assertNoOverlap(page, `${width}x${height}, frozen: ${frozen}, ${zoom}`);
        const [tabs, banner] = [await page.locator("#tabs").boundingBox(), await page.locator("#announcement").boundingBox()];
        assert.ok(tabs.y < banner.y, `${width}x${height}: the banners push the tabs down`);
        await shot(page, `banners-${width}-${frozen ? "frozen" : "open"}-${zoom}`);
      }
    }
  }
  await page.setViewportSize(PHONE.viewport);
  await page.waitForSelector("#minimap", WAIT);
  await settings({ announcement: "مرحبا! Pixel Night يبدأ الآن." });
  const [first, later] = await page.locator("#announcement-text", { hasText: "Pixel" }).evaluate(({ firstChild }) => [0, 8].map((i) => {
    const letter = new Range();
    letter.setStart(firstChild, i);
    letter.setEnd(firstChild, i + 1);
    return letter.getBoundingClientRect().x;
  }));
  assert.ok(first > later, "an Arabic announcement runs from right to left");
  await shot(page, "banners-right-to-left");
  await page.locator("#announcement-close").tap();
  await page.waitForSelector("#announcement", { state: "hidden", ...WAIT });
  await settings({ announcement: "", frozen: false });
  await page.context().close();
});

check("the online count appears before the first heartbeat", async () => {
  const HEARTBEAT = 0x84;
  const page = await open(DESKTOP, "", (p) =>
    injectScript(p, (heartbeat) => {
      self.WebSocket = class extends WebSocket {
        set onmessage(fn) {
          super.onmessage = (e) => new Uint8Array(e.data)[0] !== heartbeat && fn(e);
        }
      };
    }, HEARTBEAT),
  );
  await page.waitForSelector("#online:not([hidden])", WAIT);
  assert.match(await text(page, "#online-text"), /^\d+$/);
  await page.context().close();
});
