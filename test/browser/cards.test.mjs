// The tile card, queued placements, camera moves and links. Run by page_test.go.

import assert from "node:assert/strict";
import {
  adminApi, ANIMATED, api, assertNoOverlap, check, COOLDOWN_MS, coords, DESKTOP, goTo, open, PHONE, pickColour,
  placeAs, RED, settings, shot, text, WAIT, waitAddress, waitDelivered, waitPixel, waitReady,
} from "./harness.mjs";
import { assertFits, fromMenu, inEveryLanguage, pixelArt } from "./panels.mjs";
import { assertOneLine, resize, tapAndWait, waitText } from "./screens.mjs";

/** Records all announcements for screen readers from now on. */
const recordAnnouncements = (page) => page.evaluate(() => {
  window.announced_ = [];
  const spoken = document.getElementById("spoken");
  new MutationObserver(() => window.announced_.push(spoken.textContent)).observe(spoken, { childList: true, characterData: true, subtree: true });
});
const focused = (page) => page.evaluate(() => document.activeElement.id);

/** Returns the link parameters of a template of two red tiles. */
const redTemplate = async (page, x, y) => `&template=${encodeURIComponent(await pixelArt(page, "rr"))}&tx=${x}&ty=${y}`;

check("the card shows who placed its tile, and reloads only when that tile changes, even in a busy chunk", async () => {
  await settings({ cooldown_ms: 0 });
  await placeAs("alice", 410, 710, 5);
  const page = await open(DESKTOP, "", (p) => p.clock.install());
  await page.evaluate(() => {
    const { fetch, setTimeout } = window;
    window.setTimeout = (fn, ms) => (ms === 10_000 ? 0 : setTimeout(fn, ms)); // drops the periodic check of names
    window.requests_ = 0;
    window.fetch = (url, init) => {
      if (String(url).endsWith("api/v1/tiles/410/710")) window.requests_++;
      return fetch(url, init);
    };
  });
  const requests = () => page.evaluate(() => window.requests_);
  await goTo(page, 410, 710);
  await page.focus("#board");
  await recordAnnouncements(page);
  await page.keyboard.press("ArrowRight"); // the cursor shows up in the middle
  await page.keyboard.press("i");
  const waitPlacer = (name) => page.waitForFunction((n) => document.getElementById("tile-who").textContent.startsWith(`placed by ${n}`), name, WAIT);
  await waitPlacer("alice");
  await placeAs("carol", 411, 710, 5);
  await waitPixel(page, 640 + 24, 400, RED);
  await waitDelivered(page);
  await page.clock.runFor(1000); // longer than the card's reload delay
  assert.equal(await requests(), 1, "a change of a neighbouring tile causes no request");
  let done = false;
  const busy = ["carol", "dave", "erin", "frank"].map(async (name, n) => {
    for (let i = 0; !done; i++) await placeAs(name, 400 + (i % 50), 701 + n, 1 + (i % 15));
  });
  try {
    await placeAs("bob", 410, 710, 13);
    await Promise.race([waitPlacer("bob"), Promise.all(busy)]);
  } finally {
    done = true;
  }
  const tile = await text(page, "#tile");
  await Promise.all(busy);
  assert.match(tile, /placed by bob/);
  assert.equal(await requests(), 2, "once for each of its placements");
  const announced = await page.evaluate(() => window.announced_.filter((words) => /placed by/.test(words)));
  assert.deepEqual(announced.map((words) => /placed by \w+/.exec(words)[0]), ["placed by alice", "placed by bob"]);
  await settings({ cooldown_ms: COOLDOWN_MS });
  await page.focus("#tile-close");
  await page.keyboard.press("Enter");
  await page.waitForSelector("#tile", { state: "hidden", ...WAIT });
  assert.equal(await focused(page), "board", "the focus returns to the board");
  await page.context().close();
});

check("a queued tile can be replaced and cancelled", async () => {
  const page = await open({ ...PHONE, viewport: { width: 360, height: 740 }, locale: "de-DE" }, "later"); // the longest words on the narrowest screen
  await goTo(page, 220, 720);
  await pickColour(page, "Rot");
  const canQueue = () => /^In \d.* setzen|^Feld ersetzen/.test(document.getElementById("place").textContent);
  const choose = async (x, y) => {
    await tapAndWait(page, x, y, () => !document.getElementById("place").hidden);
    await page.waitForFunction(canQueue, null, WAIT);
    const at = await page.locator("#place").getAttribute("data-at");
    await page.locator("#place").tap();
    await page.waitForSelector("#place", { state: "hidden", ...WAIT });
    return at;
  };
  const startCooldown = async () => {
    await settings({ cooldown_ms: 300_000 }); // it lasts until the test ends it
    await placeAs("later", 230, 730, 5);
    await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  };
  await startCooldown();
  const [first, second] = [await choose(200, 300), await choose(260, 360)];
  assert.notEqual(first, second);
  const [bar, cancel] = [await page.locator(".row").boundingBox(), await page.locator("#disarm").boundingBox()];
  assert.ok(bar.x >= 8 && cancel.x + cancel.width <= bar.x + bar.width, `cut off: ${JSON.stringify([bar, cancel])}`);
  await shot(page, "phone-armed");
  await settings({ cooldown_ms: 0 });
  await page.waitForSelector("#disarm", { state: "hidden", ...WAIT });
  await waitReady(page);
  const user = async (at) => (await api(`/api/v1/tiles/${at.replace(",", "/")}`)).user ?? "";
  assert.deepEqual([await user(first), await user(second)], ["", "later"]);
  await startCooldown();
  const third = await choose(150, 260);
  await page.locator("#disarm:visible").press("Enter"); // so soon after Place, a tap would count as a double tap
  await page.waitForFunction(() => document.getElementById("timer-text").textContent.startsWith("Nächstes Feld in"), null, WAIT);
  await settings({ cooldown_ms: 0 });
  await waitReady(page);
  await settings({ cooldown_ms: COOLDOWN_MS });
  assert.equal(await user(third), "");
  await page.context().close();
});

check("the end of the cooldown is not announced on a frozen board", async () => {
  const page = await open(DESKTOP, "patient", (p) => p.addInitScript(() => {
    // The test runs the countdown's timer at a later time, in one step, so no message can come between. 250 is TICK_MS of countdowns.ts.
    const { setInterval } = window;
    const ticks = [];
    window.setInterval = (fn, ms) => (ms === 250 && ticks.push(fn), setInterval(fn, ms));
    window.tickLater_ = (laterMs) => {
      const at = performance.now() + laterMs;
      performance.now = () => at;
      for (const tick of ticks.slice()) tick();
      delete performance.now;
      return document.getElementById("spoken").textContent;
    };
  }));
  const spokenAfterCooldown = () => page.evaluate((ms) => window.tickLater_(ms), COOLDOWN_MS + 1000);
  await placeAs("patient", 240, 740, 5);
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await settings({ frozen: true });
  await page.waitForSelector('#timer[data-state="frozen"]', WAIT);
  assert.doesNotMatch(await spokenAfterCooldown(), /ready/);
  await settings({ frozen: false });
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  assert.match(await spokenAfterCooldown(), /ready/, "an open board announces it");
  await page.context().close();
});

check("a phone says in full why a tile cannot be placed", async () => {
  const page = await open({ ...PHONE, locale: "fr-FR" }, "tôt");
  await goTo(page, 260, 720);
  await pickColour(page, "rouge");
  await tapAndWait(page, 200, 300, () => !document.getElementById("place").hidden);
  const waitDisabledButton = (words) => page.waitForFunction((w) => new RegExp(w).test(document.getElementById("place").textContent) && document.getElementById("place").disabled, words, WAIT);
  await settings({ frozen: true });
  await waitDisabledButton("^Fermé");
  await settings({ frozen: false });
  const reason = "Vous avez recouvert le drapeau.";
  await adminApi("bans", "POST", { user: "tôt", until_ms: Date.now() + 40 * 86_400_000, by: "e2e", why: "a note", reason });
  await page.waitForSelector('#timer[data-state="banned"]', WAIT);
  await waitDisabledButton("suspendu");
  for (const id of ["#timer", "#place"]) {
    const box = await page.locator(id).boundingBox();
    assert.ok(box.x >= 8 && box.x + box.width <= PHONE.viewport.width - 8, `${id} is cut off: ${JSON.stringify(box)}`);
  }
  const waitBanner = () => page.waitForFunction((r) => new RegExp(`^Vous ne pouvez pas peindre avant .*20\\d\\d.* Motif : ${r}$`).test(document.getElementById("frozen-text").textContent), reason, WAIT);
  await waitBanner();
  await shot(page, "phone-banned");
  await page.reload(WAIT);
  await waitBanner();
  await assertOneLine(page, "banned", "#timer-text");
  await page.context().close();
});

check("a link interrupts a glide", async () => {
  const page = await open({ ...DESKTOP, ...ANIMATED }, "");
  await goTo(page, 300, 300, 16);
  await page.mouse.move(500, 300);
  await page.mouse.down();
  await page.mouse.move(800, 300, { steps: 4 });
  await page.mouse.up();
  await goTo(page, 500, 500);
  await page.mouse.move(640, 400);
  assert.deepEqual(await coords(page), { x: 500, y: 500 });
  await page.context().close();
});

check("on a huge board, tiles that are not loaded get no colour and keep their template progress", async () => {
  await settings({ width: 3000, height: 3000, cooldown_ms: 0 });
  for (const x of [300, 301]) await placeAs("tracer", x, 780, 5);
  const page = await open(DESKTOP, "");
  const link = `${process.env.PLACED_URL}/#300,780,24${await redTemplate(page, 300, 780)}`;
  await page.goto("about:blank"); // otherwise only the fragment would change
  await page.goto(link, WAIT);
  const done = "100 % · all tiles are right";
  await page.waitForFunction((w) => document.getElementById("template-progress")?.textContent === w, done, WAIT);
  await recordAnnouncements(page);
  await fromMenu(page, "#goto-open");
  await page.fill("#goto-text", "2500, 2500");
  await page.keyboard.press("Enter");
  await waitAddress(page, /^#2500,2500,/);
  assert.deepEqual(await page.evaluate(() => window.announced_), ["x 2500, y 2500"]);
  await page.keyboard.press("n");
  await page.waitForFunction((w) => document.getElementById("toasts").textContent.includes(w), done, WAIT);
  assert.equal(await text(page, "#template-progress"), done);
  assert.equal(await page.locator("#celebration").count(), 0, "tiles that were not loaded yet must not have counted as wrong");
  await page.context().close();
  await settings({ width: 1000, height: 1000, cooldown_ms: COOLDOWN_MS });
});

check("without the Clipboard API, a link is still copied, or else shown", async () => {
  const page = await open({ ...DESKTOP, permissions: ["clipboard-read", "clipboard-write"] }, "", (p) =>
    p.addInitScript(() => {
      const { clipboard } = navigator;
      window.copied_ = () => clipboard.readText();
      Object.defineProperty(navigator, "clipboard", { value: undefined }); // as on plain HTTP in a LAN
    }),
  );
  await goTo(page, 333, 444);
  const copy = async () => {
    await fromMenu(page, "#share-open");
    await page.click("#share-copy");
  };
  await copy();
  await page.waitForFunction(() => /copied/.test(document.getElementById("toasts").textContent), null, WAIT);
  assert.match(await page.evaluate(() => window.copied_()), /\?at=333,444,24$/);
  assert.ok(await page.locator("#link").isHidden());
  await page.evaluate(() => (document.execCommand = () => false));
  await copy();
  await page.waitForSelector("#link", { state: "visible", ...WAIT });
  assert.match(await page.evaluate(() => getSelection().toString()), /\?at=333,444,24$/);
  await shot(page, "desktop-link");
  await page.context().close();
});

check("all touch targets are at least 44 px wide and high", async () => {
  await placeAs("thumbs", 250, 750, 5);
  const page = await open(PHONE, "");
  await goTo(page, 250, 750);
  const [x, y] = await page.evaluate(() => [innerWidth / 2, document.getElementById("board").clientHeight / 2]);
  await tapAndWait(page, x, y, () => !document.getElementById("tile-whose").hidden && !document.getElementById("tile").hidden);
  await page.tap("#palette-fold");
  for (const width of [360, 412]) {
    await page.setViewportSize({ width, height: 740 });
    await page.waitForFunction((w) => innerWidth === w, width, WAIT);
    const small = await page.evaluate(() => {
      const targets = [...document.querySelectorAll("button, #palette label, summary")].filter((e) => e.checkVisibility());
      const sizes = targets.map((e) => ({ name: e.id || e.title || e.tagName, ...e.getBoundingClientRect().toJSON() }));
      if (sizes.length < 20) throw new Error(`only ${sizes.length} targets`);
      return sizes.filter((b) => b.width < 44 || b.height < 44).map((b) => `${b.name}: ${b.width}x${b.height}`);
    });
    assert.deepEqual(small, [], `${width} px`);
    await assertNoOverlap(page, `a tile's card, ${width} px wide`);
    await shot(page, `phone-card-${width}`);
  }
  await page.context().close();
});

check("on the smallest phone, no controls overlap in any language", async () => {
  await settings({ cooldown_ms: 0 });
  await placeAs("painter", 270, 770, 5);
  await placeAs("vandal", 271, 770, 5);
  await adminApi("rollback", "POST", { user: "vandal", since_ms: 1, dry_run: false });
  await settings({ cooldown_ms: COOLDOWN_MS });
  const page = await open({ viewport: { width: 320, height: 568 }, hasTouch: true }, "small");
  const checkPanels = async (what) => {
    await inEveryLanguage(page, (language) => assertNoOverlap(page, `${what} in ${language}`));
    await shot(page, `smallest-${what}`);
  };
  const inspect = async (x, who) => {
    await goTo(page, x, 770);
    await page.mouse.click(160, 284, { button: "right" });
    await waitText(page, "#tile-who", who);
  };
  await goTo(page, 271, 770); // from afar, a bubble may replace the hint
  await page.click("#hints-close");
  await inspect(271, "rolled back");
  await checkPanels("rolled-back");
  await resize(page, 390, 844);
  await checkPanels("rolled-back-390");
  await resize(page, 320, 568);
  await inEveryLanguage(page, async () => {
    for (const [button, dialog] of [["#tile-report", "#report"], ["#account", "#account-dialog"]]) {
      await page.click(button);
      await page.waitForSelector(dialog, WAIT);
      await assertFits(page, dialog);
      await page.keyboard.press("Escape");
      await page.waitForSelector(dialog, { state: "hidden", ...WAIT });
    }
  });
  await page.click("#tile-close");
  await inspect(270, "painter");
  await checkPanels("painted");
  await page.click("#tile-whose");
  await waitText(page, "#trail", "painter");
  await checkPanels("trail");
  await page.click("#trail-close");
  await fromMenu(page, "#history-open");
  await page.waitForSelector("#history", WAIT);
  await checkPanels("history");
  await page.click("#history-live");

  await placeAs("small", 272, 770, 5); // the next tile has to wait
  await page.waitForSelector('#timer[data-state="waiting"]', WAIT);
  await goTo(page, 280, 770);
  await pickColour(page, "red");
  await page.mouse.click(160, 284);
  await page.waitForSelector("#disarm", WAIT);
  await checkPanels("queued");
  await page.context().close();
});
