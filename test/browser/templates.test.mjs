// Templates, on a board without a cooldown. All checks share one page, which has a mouse, a keyboard and a touch screen.

import assert from "node:assert/strict";
import { crc32, deflateSync } from "node:zlib";
import { drag, lookAt } from "./desk.mjs";
import {
  api, assertNoOverlap, BLUE, check, DESKTOP, open, pickColour, placeAs, RED, settings, shot, suite, until, WAIT, waitIdle, waitLive, waitPixel,
  waitReady, WHITE,
} from "./harness.mjs";
import { assertFits, checkPanel, checkPanelOnEveryScreen, CLIPBOARD, fromMenu, photo, pixelArt, setLanguage, TOUCH, waitExactText } from "./panels.mjs";
import { waitPainted, workerOf } from "./picture.mjs";
import { assertOneLine, boardShare, quickTap, waitText } from "./screens.mjs";

const BLACK = "34,34,34";
const DONE = "100 % · all tiles are right";
const FACE = ["bbbyyyybbb", "byyyyyyyyb", "byyyyyyyyb", "yyykyykyyy", "yyykyykyyy", "yyyyyyyyyy", "yyryyyyryy", "byyrrrryyb", "byyyyyyyyb", "bbbyyyybbb"];
/** The main button. Playwright refuses to press it if there are two. */
const MAIN = ":is(#step, #place, #template-next):visible";
/** The least percentage of the screen that shows the board while a player paints a template, by the screen's width. */
const BOARD_SHARE_MIN = { 1440: 85, 1280: 85, 844: 75, 390: 75, 320: 70 };
let page;

/** With equal random numbers, a player starts at a template's first wrong tile. */
const inOrder = (p) => p.addInitScript(() => (Math.random = () => 0.5));

/** Reloads the page, with nothing in localStorage but `stored`. */
async function visit({ viewport }, address = "", stored = {}) {
  page = suite.pages.page ??= await open({ ...TOUCH, ...CLIPBOARD }, "", inOrder);
  await page.setViewportSize(viewport);
  await page.evaluate((items) => (localStorage.clear(), Object.assign(localStorage, items)), stored);
  await page.goto("about:blank", WAIT); // or a new fragment would not load the page
  await page.goto(new URL(address, process.env.PLACED_URL).href, WAIT);
  await waitLive(page);
  await waitReady(page);
}

const param = (src, x, y, title = "") => `&${new URLSearchParams({ template: src, tx: x, ty: y, title })}`;
const follow = (hash) => page.evaluate((h) => (location.hash = h), hash);
const file = (name, dataURL) => ({ name, mimeType: "image/png", buffer: Buffer.from(dataURL.split(",")[1], "base64") });
const progress = (want) => waitExactText(page, "#template-progress", want);
const waitTarget = (x, y) => page.waitForSelector(`#template-bar[data-at="${x},${y}"]`, WAIT);
const waitColour = (colour) => page.getByRole("radio", { name: colour, exact: true, checked: true, includeHidden: true }).waitFor({ state: "attached", ...WAIT });
const names = () => page.locator("#template-rows strong").allTextContents();

for (const [input, screen, x] of [["keys", DESKTOP, 100], ["taps", TOUCH, 200]]) {
  check(`30 tiles take 30 ${input}`, async () => {
    await visit(screen);
    await follow(`#${x + 5},105,24${param(await pixelArt(page, ...FACE.slice(5, 8)), x, 100, "Smile")}`);
    await progress("0 % · 30 to go");
    await waitExactText(page, "#template-next span", "Place");
    const button = await page.locator("#template-next").boundingBox();
    for (let i = 0; i < 30; i++) {
      await page.waitForFunction((at) => document.getElementById("template-bar").dataset.at === at, `${x + (i % 10)},${100 + Math.floor(i / 10)}`, WAIT);
      if (i === 22) await shot(page, `template-${input}`);
      await (input === "keys" ? page.keyboard.press("Space") : page.touchscreen.tap(button.x + 30, button.y + 22));
    }
    await progress(DONE);
    assert.equal((await api(`/api/v1/tiles/${x + 2}/101`)).colour, 5);
  });
}

check("Next, hovering, one colour at a time, and tiles that others paint", async () => {
  await visit(DESKTOP);
  await follow(`#300,300,24${param(await pixelArt(page, "rrbrbb"), 300, 300)}`);
  await waitTarget(300, 300);
  await page.mouse.click(640, 400);
  await page.waitForSelector('#tile[data-at="300,300"]', WAIT); // without a colour, a click only inspects
  await placeAs("friend", 300, 300, 5);
  await progress("16 % · 5 to go");
  await page.keyboard.press("n");
  await waitTarget(301, 300);
  await waitColour("red");
  await page.mouse.move(640 + 48, 400);
  await waitColour("blue");
  const mouse = await page.context().newCDPSession(page); // a click so quick that the blue tile still counts as hovered
  for (const type of ["mousePressed", "mouseReleased"]) await mouse.send("Input.dispatchMouseEvent", { type, x: 640 + 24, y: 400, button: "left" });
  await waitTarget(302, 300);
  await page.click("#template-skip");
  await waitTarget(303, 300);
  await progress("33 % · 4 to go");

  await page.click("#template-only");
  assert.deepEqual(await page.locator("#template-colours .grid button").allTextContents(), ["All colours4", "blue3", "red1"]);
  await page.getByRole("button", { name: "blue 3" }).click();
  await progress("blue · 3 to go");
  for (let i = 0; i < 3; i++) await page.keyboard.press("Space"); // without waiting for the server
  await progress("83 % · 1 to go");
  await waitTarget(303, 300);

  await follow("#800,800,2");
  await waitExactText(page, "#template-next span", "Next tile");
  await page.tap("#template-next");
  await waitExactText(page, "#template-next span", "Place");
  assert.equal((await api("/api/v1/tiles/303/300")).placed, false, "a tile out of sight is not placed");
});

check("the palette folds while a template picks the colours, which are the nearest ones in the palette", async () => {
  await visit(DESKTOP);
  await follow(`#800,800,2${param(await pixelArt(page, "nn"), 350, 350)}`);
  await waitTarget(350, 350);
  assert.ok(await page.isHidden("#palette"));
  await page.tap("#palette-fold");
  await page.click('label[title="Look at tiles"]');
  await page.keyboard.press("c");
  assert.ok(await page.isHidden("#palette"));
  assert.equal(await page.evaluate(() => document.activeElement.id), "palette-fold");
  for (const step of ["Next tile", "Place"]) {
    await waitExactText(page, "#template-next span", step);
    await page.locator(MAIN).tap();
  }
  await waitExactText(page, "#spoken", "Placed blue at 350, 350.");
  await page.mouse.click(100, 300, { button: "right" });
  await page.waitForSelector("#tile", WAIT);
  assert.equal(await page.locator(MAIN).innerText(), "Place blue", "the chosen tile's button replaces the template's");
  await page.click("#tile-close");
  await page.locator(MAIN).tap();
  await page.waitForSelector("#palette", WAIT); // the template is finished
});

check("a player who has tapped a right tile can return to the template", async () => {
  await visit(TOUCH);
  await placeAs("red", 340, 340, 5);
  await follow(`#340,340,24${param(await pixelArt(page, "r.r"), 340, 340)}`);
  await progress("50 % · 1 to go");
  await pickColour(page, "red");
  const at = await lookAt(page, 340, 340, 24);
  await quickTap(page, at(340, 340).x, at(340, 340).y);
  await waitText(page, "#place:disabled", "Already red");
  await page.tap("#unmark");
  await waitExactText(page, "#template-next span", "Place");
});

check("dots are opaque and outlined, and leave right tiles alone", async () => {
  await visit(DESKTOP);
  await Promise.all([placeAs("dark", 371, 370, 3), placeAs("red", 372, 370, 5)]);
  await follow(`#370,370,48${param(await pixelArt(page, "k.kbrry"), 368, 370)}`); // the first tile gets the ring
  await progress("16 % · 5 to go");
  const dotAndOutline = (x) => [0, 9].map((dx) => [640 + 48 * (x - 370) + dx, 400]);
  await waitPixel(page, 640 + 48 + 18, 400, BLACK); // the board is drawn
  await waitPixel(page, 640 + 48, 400, BLUE); // and so is the template
  const colours = await page.evaluate((points) => window.colours_(points), [370, 371, 372, 374].flatMap(dotAndOutline));
  assert.deepEqual(colours, [BLACK, WHITE, BLUE, WHITE, RED, RED, "229,217,0", "172,163,0"]);
});

check("a placed tile is marked for a moment, and then the painter rests", async () => {
  await visit(DESKTOP, "#380,380,24");
  const worker = workerOf(page);
  await worker.evaluate(() => (performance.now = ((now) => () => now)(performance.now()))); // the moment lasts until the test ends it
  const ripple = [640 + 22, 400 - 6];
  const flash = (x) => [640 + 24 * (x - 380) + 13, 400];
  const colourAt = async (point) => (await page.evaluate((p) => window.colours_([p]), point))[0];
  await page.click('label[title="red"]');
  await page.mouse.click(640, 400);
  await until(async () => (await colourAt(ripple)) === RED);
  for (const [x, reducedMotion] of [[384, "reduce"], [386, "no-preference"]]) {
    await page.emulateMedia({ reducedMotion });
    await page.mouse.move(640 + 24 * (x - 380), 200); // the next frame tells the painter
    await waitText(page, "#coords", `(${x}, `);
    await placeAs("other", x, 380, 13);
    await waitPixel(page, 640 + 24 * (x - 380), 400, BLUE);
    assert.equal((await colourAt(flash(x))) === WHITE, reducedMotion === "reduce", `another player's tile with ${reducedMotion}`);
  }
  await worker.evaluate(() => delete performance.now);
  await until(async () => (await colourAt(flash(386))) === WHITE && (await colourAt(ripple)) === WHITE);
  await waitPainted(page);
  await until(() => worker.evaluate(async () => {
    const before = self.frames_;
    await new Promise((resolve) => setTimeout(resolve, 250)); // longer than a step of fading
    return self.frames_ === before;
  }));
  await page.emulateMedia({ reducedMotion: "reduce" });
});

check("a photo is scaled, estimated, and positioned by mouse, finger and keys", async () => {
  await settings({ cooldown_ms: 300_000 });
  await page.context().clearCookies(); // a new player has no cooldown to wait for
  await visit(TOUCH, "?at=500,500,8");
  await fromMenu(page, "#template-open");
  await page.setInputFiles("#template-file", file("Sunset.jpg", await photo(page)));
  await page.fill("#import-width", "");
  await page.keyboard.insertText("４０");
  assert.equal(await page.inputValue("#import-width"), "40");
  await page.keyboard.press("Backspace");
  await page.keyboard.type("e"); // stands for a composed digit that an older browser keeps, but cannot read
  await page.$eval("#import-width", (e) => e.dispatchEvent(new CompositionEvent("compositionend", { data: "０" })));
  await page.waitForFunction(() => document.getElementById("import-width").value === "40");
  await waitExactText(page, "#import-estimate", "1,200 tiles: about 4 days if you paint alone.");
  assert.ok(await page.isHidden("#import-background"), "a photo has no plain background");
  await checkPanelOnEveryScreen(page, "#template-import");
  await settings({ cooldown_ms: 0 });
  await page.click("#import-add");
  await waitExactText(page, "#template-position", "(480, 485)");
  await checkPanelOnEveryScreen(page, "#template-mover");
  await waitIdle(page);
  const frame = await page.locator("#template-frame").boundingBox();
  const at = (dx, dy) => ({ x: frame.x + ((20 + dx) * frame.width) / 40, y: frame.y + ((20 + dy) * frame.height) / 30 });
  await page.mouse.move(at(0, 0).x, at(0, 0).y);
  await page.mouse.down();
  await page.mouse.move(at(5, 0).x, at(5, 0).y);
  await page.mouse.up();
  await waitExactText(page, "#template-position", "(485, 485)");
  const finger = await page.context().newCDPSession(page);
  for (const [type, ...touchPoints] of [["touchStart", at(0, 0)], ["touchMove", at(0, 8)], ["touchEnd"]]) await finger.send("Input.dispatchTouchEvent", { type, touchPoints });
  await waitExactText(page, "#template-position", "(485, 493)");
  for (const key of ["ArrowLeft", "Shift+ArrowUp", "Enter"]) await page.keyboard.press(key);
  await page.reload(WAIT);
  await progress("0 % · 1,200 to go");
  await page.click("#template-list");
  await page.click("#template-move");
  await waitExactText(page, "#template-position", "(484, 483)");
  for (const key of ["ArrowLeft", "Escape"]) await page.keyboard.press(key);
  await page.click("#template-list");
  assert.equal(await page.inputValue("#template-x"), "484", "Escape moves it back");
  await page.click("#template-move");
  await lookAt(page, 900, 900, 24);
  await page.tap("#template-here");
  await waitExactText(page, "#template-position", "(881, 886)");
  await page.tap("#template-cancel");
  await page.click("#template-list");
  assert.equal(await page.inputValue("#template-x"), "484", "a finger can cancel too");
});

check("a JPEG loses its white background and its specks, unless the player wants them", async () => {
  const jpeg = await page.evaluate(() => {
    const ctx = Object.assign(document.createElement("canvas"), { width: 53, height: 47 }).getContext("2d");
    for (const [colour, ...area] of [["#fff", 0, 0, 53, 47], ["#222", 13, 11, 30, 20], ["#fff", 18, 17, 7, 5]]) {
      ctx.fillStyle = colour;
      ctx.fillRect(...area);
    }
    return ctx.canvas.toDataURL("image/jpeg", 0.5);
  });
  await page.setInputFiles("#template-file", file("Logo.jpg", jpeg));
  await page.fill("#import-width", "53");
  await waitExactText(page, "#import-estimate", /^600 tiles/);
  await checkPanel(page, "#template-import");
  await page.uncheck("#import-background");
  await waitExactText(page, "#import-estimate", /^2,491 tiles/);
  await page.press("#import-background", "Space");
  for (const button of ["#import-add", "#template-moved"]) await page.click(button);
  await progress(/· 5\d\d to go/);
});

for (const [input, screen, x] of [["a mouse", DESKTOP, 120], ["a finger", TOUCH, 140]]) {
  check(`${input} copies an area of the board, and corrects the copy`, async () => {
    await visit(screen, "#600,700,24"); // the first area is far away, so no drag grabs its corner
    await placeAs("artist", x + 1, 200, 5);
    await fromMenu(page, "#template-open");
    await page.click("#template-mark");
    const at = await lookAt(page, x, 200, 24);
    await waitPixel(page, at(x + 1, 200).x, at(x + 1, 200).y, RED);
    await drag(page, [at(x, 200), at(x + 3, 201)]);
    await waitExactText(page, "#template-area-status", `4 × 2 · (${x}, 200)`);
    if (screen === TOUCH) await checkPanel(page, "#template-marker");
    await page.click("#template-marked");
    await progress(DONE);
    await placeAs("troll", x + 1, 200, 3);
    await progress("87 % · 1 to go");

    if (screen === TOUCH) await page.click("#template-list"); // the side panel has stayed open
    await page.click("#template-correct");
    await lookAt(page, x, 200, 24);
    await drag(page, [at(x, 201), at(x + 3, 201)]); // with the eraser
    await page.check('#template-brushes [aria-label="blue"]');
    await drag(page, [at(x + 3, 200), at(x + 4, 200)]);
    await drag(page, [at(x, 200), at(x, 199)]);
    await page.click("#template-undo");
    if (screen === TOUCH) await checkPanel(page, "#template-corrector");
    await page.click("#template-corrected");
    if (screen === DESKTOP) await page.reload(WAIT);
    await progress("50 % · 2 to go");
    assert.equal((await api(`/api/v1/tiles/${x + 3}/200`)).placed, false, "correcting places nothing");
  });
}

check("keys copy and correct an area, and neither Escape nor the eraser loses it", async () => {
  const keys = async (...all) => {
    await page.waitForSelector("#template-surface:focus", WAIT);
    for (const key of all) await page.keyboard.press(key);
  };
  await visit(TOUCH, "#160,200,64");
  await fromMenu(page, "#template-open");
  await page.click("#template-mark");
  await keys("ArrowRight", "Shift+ArrowUp");
  await waitExactText(page, "#template-area-status", "2 × 1 · (160, 199)");
  await keys("Enter");
  for (const button of ["#template-list", "#template-correct"]) await page.click(button);
  await keys("Delete", "ArrowLeft", "Delete", "Escape");
  await waitExactText(page, ".toast", /Cancel once more/);
  await page.click("#template-corrected");
  await waitExactText(page, ".toast", /at least one tile/);
  await page.focus("#template-surface");
  await keys("Control+z", "6", "Enter");
  await page.press("#template-corrected", "Enter");
  await progress("0 % · 1 to go");
  await waitTarget(160, 199);
});

check("the panels fit every screen and language, with the longest name", async () => {
  await visit(TOUCH);
  const sunset = await photo(page);
  await follow(`#500,500,8${param(sunset, 480, 485, "W".repeat(99))}&tw=40${param(await pixelArt(page, ...FACE), 100, 100, "<b>Smile</b>")}`);
  await progress("0 % · 1,200 to go");
  await page.tap("#palette-fold"); // on a phone, the funnel and Skip unfold with the palette
  await page.tap("#template-only");
  await checkPanelOnEveryScreen(page, "#template-colours");
  await page.keyboard.press("Escape");
  await page.tap("#template-list");
  await page.tap("#template-row-0");
  assert.deepEqual(await names(), ["W".repeat(40), "<b>Smile</b>"]);
  await checkPanelOnEveryScreen(page, "#template");
  await page.keyboard.press("Escape");
  await page.evaluate(() => document.getElementById("toasts").replaceChildren());
  if (await page.isVisible("#palette")) await page.tap("#palette-fold");
  await checkPanelOnEveryScreen(page, "#template-bar", async () => {
    await page.press("#board", "n");
    const { width } = page.viewportSize();
    await assertNoOverlap(page, `the template bar at ${width}`);
    assert.equal(await page.locator(".dock > :not(#toasts):visible").count(), 1, "one bar holds the template, the turns and Place");
    const share = await boardShare(page);
    assert.ok(share >= BOARD_SHARE_MIN[width], `the board has ${share} % of a screen that is ${width} px wide`);
  });
  const press = (selector) => page.dispatchEvent(selector, "click");
  for (const [language, place] of [["de", "Setzen"], ["es", "Colocar"], ["fr", "Poser"], ["pl", "Postaw"]]) {
    await setLanguage(page, language);
    await press("#template-skip");
    await waitExactText(page, "#template-next span", place);
    await assertFits(page, "#template-bar");
    await press("#template-only");
    await assertFits(page, "#template-colours");
    for (const button of ["#template-colours-close", "#template-list", "#template-row-0"]) await press(button);
    await assertFits(page, "#template");
    await page.setInputFiles("#template-file", file("a.jpg", sunset));
    await assertFits(page, "#template-import");
    for (const button of ["#template-import-close", "#template-move"]) await press(button);
    await assertFits(page, "#template-mover");
    await press("#template-moved");
    for (const [button, bar] of [["#template-mark", "#template-marker"], ["#template-correct", "#template-corrector"]]) {
      for (const step of ["#template-list", "#template-row-0", button]) await press(step);
      await assertFits(page, bar);
      await press("#template-cancel");
    }
  }
});

check("a friend's link adds to the template that an older version stored, and one link carries both", async () => {
  const old = JSON.stringify({ src: await pixelArt(page, "rrr"), x: 600, y: 600, opacity: 100, dots: false, shown: true });
  const link = `#600,600,24&template=${encodeURIComponent(await pixelArt(page, "bb"))}&tx=599&ty=600`;
  await visit(DESKTOP, link, { "placed.template": old });
  await waitPixel(page, 646, 400, BLUE);
  await page.waitForFunction(() => location.hash === "#600,600,24", null, WAIT);
  await follow(link);
  await page.reload(WAIT);
  await page.click("#template-list");
  assert.deepEqual(await names(), ["Template at 599, 600", "Template at 600, 600"], "the same link adds nothing twice");
  await waitExactText(page, "#template-row-1 span", "0 % · 2 to go · another template overlaps it"); // it has three tiles
  await page.press("#template-row-1", "Enter");
  await page.fill("#template-name", "Mine");
  await page.press("#template-up", "Enter");
  await waitExactText(page, "#template-row-0 span", "0 % · 3 to go");
  await waitPixel(page, 446, 400, RED); // the side panel has moved the middle of the view
  await page.uncheck("#template-shown-0");
  await waitPixel(page, 446, 400, BLUE);
  await page.check("#template-shown-0");
  await page.click("#template-share-all");
  await waitExactText(page, ".toast", /^Link copied/);
  assert.equal(await page.locator("#long-link").count(), 0, "a chat takes this link");

  await visit(DESKTOP, await page.evaluate(() => navigator.clipboard.readText()));
  await page.click("#template-list");
  assert.deepEqual(await names(), ["Mine", "Template at 599, 600"]);
  const tab = await page.context().newPage();
  await tab.goto(`${process.env.PLACED_URL}/#1,1${param(await pixelArt(page, "k"), 1, 1, "Other tab")}`, WAIT);
  await waitExactText(page, "#template-row-0 strong", "Other tab");
  await tab.close();
  for (const button of ["#template-row-2", "#template-remove", "#template-remove"]) await page.click(button);
  assert.deepEqual(await names(), ["Other tab", "Mine"]);
});

check("a reload keeps the chosen template and colour, and a template follows a board that grows", async () => {
  await visit(DESKTOP, `#998,20,24${param(await pixelArt(page, "k"), 990, 20, "First")}${param(await pixelArt(page, "rbbb"), 998, 20, "Edge")}`);
  for (const button of ["#template-list", "#template-row-1", "#template-show"]) await page.click(button);
  await progress("0 % · 2 to go");
  await page.click("#template-only");
  await page.getByRole("button", { name: "blue 1" }).click();
  await page.reload(WAIT);
  await waitExactText(page, "#template-list strong", "Edge");
  await progress("blue · 1 to go");
  await settings({ width: 1050 });
  await progress("blue · 3 to go");
});

check("a player starts at a random tile of a small template", async () => {
  await visit(DESKTOP);
  await page.evaluate(() => (Math.random = ((n) => () => 1 / ++n)(1))); // each number is lower, so the last tile wins
  await follow(`#450,450,24${param(await pixelArt(page, "rrr"), 450, 450)}`);
  await waitTarget(452, 450);
});

check("a Pxls link sets position and size, and asks for the picture", async () => {
  await visit(TOUCH);
  await fromMenu(page, "#template-open");
  await page.fill("#template-link", "https://pxls.example/#x=701&y=710&scale=20&template=https%3A%2F%2Fpictures.example%2Fa.png&ox=700&oy=710&tw=2&title=Flag");
  await page.keyboard.press("Enter");
  await waitExactText(page, "#template a", "Open the picture at pictures.example");
  await shot(page, "template-pxls");
  await page.setInputFiles("#template-supply", file("dotted.png", await pixelArt(page, "......", ".r..b.", "......")));
  await page.tap("#import-add");
  await progress("0 % · 2 to go");
  await waitTarget(700, 710);
});

/** Returns a transparent PNG with one dot in its last tile of 3x3 pixels. The dot has the palette's grey, which the file's gamma lightens. */
function greyDot(side) {
  const uint32 = (n) => Buffer.from([n >>> 24, n >>> 16, n >>> 8, n]);
  const chunk = (type, ...parts) => {
    const body = Buffer.concat([Buffer.from(type), ...parts]);
    return Buffer.concat([uint32(body.length - 4), body, uint32(crc32(body))]);
  };
  const rowBytes = 1 + 4 * side; // a filter type, then RGBA
  const rows = Buffer.alloc(side * rowBytes);
  rows.set([0x88, 0x88, 0x88, 0xff], (side - 2) * rowBytes + 1 + 4 * (side - 2));
  const header = chunk("IHDR", uint32(side), uint32(side), Buffer.from([8, 6, 0, 0, 0]));
  const png = [Buffer.from("\x89PNG\r\n\x1a\n", "latin1"), header, chunk("gAMA", uint32(100_000)), chunk("IDAT", deflateSync(rows)), chunk("IEND")];
  return `data:image/png;base64,${Buffer.concat(png).toString("base64")}`;
}

check("a large dotted picture keeps its exact colour, despite a gamma and noise against fingerprinting", async () => {
  await page.evaluate(() => {
    const { getImageData } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.getImageData = function (...args) {
      const image = getImageData.apply(this, args);
      image.data[0] ^= 1;
      return image;
    };
  });
  await follow(`#699,699,24${param(greyDot(2100), 0, 0)}&tw=700`);
  await waitTarget(699, 699);
  await page.getByRole("img", { name: "grey", exact: true }).waitFor(WAIT);
});

check("huge, broken and animated pictures, damaged storage, and a link with 500 templates", async () => {
  await visit(DESKTOP, "", { "placed.templates": "{]" });
  await follow("#1,1&template=data:image/png;base64,AAAA");
  await waitExactText(page, ".toast", /cannot be read/);
  await fromMenu(page, "#template-open");
  await page.setInputFiles("#template-file", "testdata/10000x10000.png");
  await waitExactText(page, "#template-error", /10,000 × 10,000 pixels/);
  await page.setInputFiles("#template-file", file("broken.png", ",AAAA"));
  await waitExactText(page, "#template-error", /cannot be read/);
  const dot = await pixelArt(page, "b");
  await follow(`#1,1${param(dot, 0, 0)}&tw=9999`);
  await waitExactText(page, "#template-error", /4,000,000 tiles/);
  await page.setInputFiles("#template-file", "testdata/red-then-blue.gif");
  for (const button of ["#import-add", "#template-moved", "#template-skip"]) await page.click(button);
  await waitColour("red");

  await page.click("#template-list");
  await follow(`#1,1${Array.from({ length: 500 }, (_, x) => param(dot, x, 900)).join("")}`);
  await waitExactText(page, "#template-error", /full at 50/);
  assert.deepEqual((await names()).slice(48), ["Template at 48, 900", "red-then-blue"]);
  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new DOMException("full", "QuotaExceededError");
    };
  });
  await page.uncheck("#template-shown-0");
  await waitExactText(page, "#template-error", /could not store/);
});

check("the ring skips protected tiles, and a press never replaces the tile that waits for the cooldown", async () => {
  await settings({ cooldown_ms: 300_000, protected: [{ x: 401, y: 400, width: 1, height: 1 }] });
  await page.context().clearCookies();
  await visit(TOUCH, `#400,400,24${param(await pixelArt(page, "rrbb"), 400, 400)}`);
  await waitExactText(page, "#template-next span", "Place");
  await page.tap("#template-next");
  await progress("25 % · 3 to go");
  await waitTarget(402, 400);
  await page.tap("#template-next");
  await waitTarget(403, 400);
  await page.tap("#template-next");
  await waitExactText(page, ".toast", /already waiting/);
  await waitTarget(403, 400);
});

check("Place is disabled while the page is offline", async () => {
  suite.serverDown = true;
  await page.context().setOffline(true);
  await page.waitForSelector('#template-next[aria-disabled="true"]', WAIT);
  await page.context().setOffline(false);
  await page.waitForSelector("#template-next:not([aria-disabled])", WAIT);
  suite.serverDown = false;
});

check("a waiting tile that a friend has placed gives way to another tile of the template", async () => {
  await placeAs("helper", 402, 400, 13);
  await progress("50 % · 2 to go");
  await settings({ cooldown_ms: 0 });
  await waitExactText(page, "#spoken", "Placed blue at 403, 400.");
  assert.equal((await api("/api/v1/tiles/402/400")).user, "helper");
});

check("one press places all saved turns, and no more", async () => {
  await settings({ saved_turns: 4 });
  await settings({ cooldown_ms: 300_000 });
  await visit(TOUCH, `#420,420,24${param(await pixelArt(page, "rbrbrb"), 420, 420, "Stripes")}`);
  await waitExactText(page, "#template-next span", "Place 4");
  await assertOneLine(page, "template", "#template-list strong");
  await page.tap("#template-next");
  await progress("66 % · 2 to go");
  await waitText(page, "#timer", "Next tile in");
  assert.ok(await page.isHidden("#disarm"), "a tile waits beyond the turns");
  const colours = await Promise.all([420, 421, 422, 423].map(async (x) => (await api(`/api/v1/tiles/${x}/420`)).colour));
  assert.deepEqual(colours, [5, 13, 5, 13]);
  await waitTarget(424, 420);
  await settings({ cooldown_ms: 0, saved_turns: 1 });
});

check("the bar moves on from a finished template, unless the player has chosen that one", async () => {
  const dot = await pixelArt(page, "r");
  await visit(DESKTOP, `#430,430,24${param(dot, 430, 430, "First")}${param(dot, 432, 430, "Second")}`);
  await waitTarget(430, 430);
  await placeAs("friend", 430, 430, 5);
  await waitExactText(page, "#template-list strong", "Second");
  await waitTarget(432, 430);
  for (const button of ["#template-list", "#template-row-0", "#template-show"]) await page.click(button);
  await placeAs("friend", 432, 430, 5);
  await waitExactText(page, "#template-row-1 span", DONE);
  await placeAs("troll", 432, 430, 3);
  await waitExactText(page, "#template-row-1 span", "0 % · 1 to go"); // a round of counting has ended
  assert.equal(await page.textContent("#template-list strong"), "First");
});

check("an area with more tiles than a template may have is refused", async () => {
  await settings({ width: 2001, height: 2000 });
  await visit(DESKTOP, "#600,700,24");
  await fromMenu(page, "#template-open");
  await page.click("#template-mark");
  const at = await lookAt(page, 1000, 1000, 0.25);
  await drag(page, [at(-20, -20), at(2020, 2020)]);
  await page.click("#template-marked");
  await waitExactText(page, ".toast", "A template may have 4,000,000 tiles. Mark a smaller area.");
});
