// A host sets up an event from a phone, and guests see its title, logo, rules and colours.

import assert from "node:assert/strict";
import { checkDesk, checkLayout, confirmStep, entry, fetchSettings, openWithRole, press, section, tab, touch, waitVisible } from "./desk.mjs";
import { api, assertAccessible, assertNoOverlap, check, DESKTOP, goTo, ignoreFaults, open, pickColour, sendAs, shot, suite, text, tokenOf, until, waitLive, WIFI } from "./harness.mjs";
import { assertFits, fromMenu, photo, TOUCH } from "./panels.mjs";

const PHONE = { ...TOUCH, isMobile: true };
const TITLE = "Pixel <b>Club</b> & friends";
const RULES = "1. Be kind.\n2. <img src=x onerror=alert(1)> <script>alert(1)</script>\n\n3. No bots.";
const LATER_DAY = new Date(Date.now() + 2 * 86_400_000).toISOString().slice(0, 10);
let host, guest;

const field = (label) => host.locator("#desk").getByLabel(label).filter({ visible: true });
const colourAt = async (x, y) => (await api(`/api/v1/tiles/${x}/${y}`)).colour ?? 0;
const usableColours = async () => (await fetchSettings()).palette.filter((e) => !e.closed).length;

async function chooseFile(button, name, mimeType, content) {
  const [chooser] = await Promise.all([host.waitForEvent("filechooser"), press(host, button)]);
  await chooser.setFiles({ name, mimeType, buffer: Buffer.from(content) });
}

/** Returns a JPEG of 800x600 pixels whose Exif data says that the phone stood upright. */
async function sidewaysPhoto() {
  const jpeg = Buffer.from((await photo(host)).split(",")[1], "base64");
  const exif = Buffer.from("ffe100224578696600004d4d002a00000008000101120003000000010006000000000000", "hex");
  return Buffer.concat([jpeg.subarray(0, 2), exif, jpeg.subarray(2)]);
}

/** Founds a group with a red template, and a template that has two blue tiles. */
async function foundGroup(palette) {
  const token = await tokenOf(host);
  const { id } = await sendAs(token, "POST", "groups", { name: "Fox Den" });
  for (const [title, tiles] of Object.entries({ Fox: [2, 2, 255], Sea: [6, 2, 6] })) {
    const picture = { width: 3, height: 1, tiles: Buffer.from(tiles).toString("base64"), palette };
    await sendAs(token, "PUT", `groups/${id}/templates/${title.toLowerCase()}`, { version: 0, title, x: 20, y: 20, picture });
  }
}

async function next(step) {
  await press(host, "Next");
  await waitVisible(host, `step ${step} of 4`);
}

check("the host's link opens the guide, and bad input gets a clear message", async () => {
  host = await openWithRole({ ...PHONE, ...WIFI }, "Hedy", "host");
  await waitVisible(host, "step 1 of 4");
  await field("Title").fill(TITLE);
  await field("Rules").fill(RULES);
  await chooseFile("Choose a logo…", "logo.png", "image/png", '<svg onload="alert(1)"/>');
  await waitVisible(host, "export it as PNG");
  ignoreFaults(/422/);
  const padding = Buffer.alloc(3 * 2 ** 20); // too large to leave to the server
  await chooseFile("Choose a logo…", "logo.heic", "image/heic", padding);
  await host.getByText("HEIC").waitFor();
  await chooseFile("Choose a logo…", "logo.jpg", "image/jpeg", await sidewaysPhoto());
  await host.locator(".setup-logo img").waitFor();
  const sizeOf = (img) => img.decode().then(() => [img.naturalWidth, img.naturalHeight]);
  const sent = await host.locator(".setup-logo img").evaluate(sizeOf);
  assert.deepEqual(sent, [384, 512], "a small server gets the photo upright and small");
  await press(host, "Add a link");
  await field("Label").fill("<i>Chat</i>");
  await field("Web or mail address").fill("javascript:alert(1)");
  await press(host, "Next");
  assert.match(await host.evaluate(() => document.activeElement.validationMessage), /not a web or mail address/);
  await field("Web or mail address").fill("example.org/chat");
  await checkDesk(host, "setup-identity");
});

check("Next saves each of four steps, and the third plans growth", async () => {
  await next(2);
  await touch(host, field("A weekend"));
  assert.deepEqual([await field("Height").inputValue(), await field("Cooldown").inputValue()], ["200", "60000"]);
  assert.equal(await host.getByRole("button", { name: "Save" }).count(), 0, "only Next saves");
  await checkDesk(host, "setup-size");
  await field("Width").fill("40");
  await field("Height").fill("40");
  await field("Cooldown").selectOption("0");
  assert.equal(await field("A weekend").isChecked(), false);
  await next(3);
  await host.setViewportSize({ width: 320, height: 568 });
  await host.emulateMedia({ colorScheme: "dark" });
  await field("Closes").fill(`${LATER_DAY}T23:00`);
  await press(host, "Plan growth…");
  await field("When").fill(`${LATER_DAY}T21:00`);
  await field("Width").fill("30");
  await press(host, "Plan growth");
  await waitVisible(host, "By then the board will be 40 × 40");
  await field("Width").fill("80");
  await checkDesk(host, "setup-growth");
  await confirmStep(host);
  await waitVisible(host, "80 × 60", "#setup li");
  await host.evaluate(() => window.frame_().then(window.frame_)); // the sheet adapts to the notice in the next frame
  await checkDesk(host, "setup-times");
  await press(host, "Next");
  await confirmStep(host); // of the closing time, which has outlasted the planning of growth
  await waitVisible(host, "step 4 of 4");
  await host.locator(".desk-qr").waitFor();
  await checkLayout(host, "setup-guests");
  await press(host, "Finish");
  await waitVisible(host, "Set-up guide");
  await section(host, "Colours");
  await field("Palette").selectOption("simple");
  await checkDesk(host, "colours");
  await press(host, "Save");
  await until(async () => (await usableColours()) === 8);
  await host.getByRole("option", { name: "Current colours (8)" }).waitFor({ state: "attached" });
  const saved = await fetchSettings();
  assert.deepEqual(saved.plan.map((p) => p.patch), [{ width: 80, height: 60 }, { frozen: true }]);
  assert.deepEqual([saved.title, saved.width, saved.cooldown_ms, saved.saved_turns], [TITLE, 40, 0, 10]);
  await tab(host, "log");
  assert.match(await entry(host, TITLE).innerText(), /Logo: changed.*Rules: changed/);
});

check("a guest sees the title and logo, and the rules as text before the first tile only", async () => {
  guest = suite.pages.guest = await open(PHONE, "");
  await guest.locator("#event-logo").waitFor();
  assert.equal(await text(guest, "#event-title"), TITLE);
  assert.ok((await guest.title()).endsWith(TITLE));
  assert.equal(await guest.locator("#palette input").count(), 8 + 1);
  await assertNoOverlap(guest, "a titled page");
  await goTo(guest, 5, 5);
  await pickColour(guest, "red");
  await guest.touchscreen.tap(195, 422);
  await shot(guest, "event-board");
  await touch(guest, guest.locator("#place"));
  assert.equal(await text(guest, "#about-rules"), RULES);
  assert.equal(await guest.getByRole("link", { name: "<i>Chat</i>" }).getAttribute("href"), "https://example.org/chat");
  await shot(guest, "event-rules");
  await assertAccessible(guest, "rules");
  assert.equal(await colourAt(5, 5), 0);
  await touch(guest, guest.locator("#about-accept"));
  await until(async () => (await colourAt(5, 5)) === 2);

  await guest.reload();
  await waitLive(guest);
  await goTo(guest, 6, 5);
  await pickColour(guest, "red");
  await guest.touchscreen.tap(195, 422);
  await touch(guest, guest.locator("#place"));
  await until(async () => (await colourAt(6, 5)) === 2);
  await guest.setViewportSize({ width: 320, height: 568 });
  await fromMenu(guest, "#about-open");
  await assertFits(guest, "#about");
});

check("closing the rules keeps the tile selected", async () => {
  const page = (suite.pages.keyboard = await open(DESKTOP, ""));
  await goTo(page, 9, 9);
  await page.locator("#board").focus();
  for (const key of ["3", "ArrowRight", "Enter"]) await page.keyboard.press(key);
  await page.locator("#about").waitFor();
  await page.keyboard.press("Escape");
  await page.click("#place");
  await until(async () => (await colourAt(9, 9)) !== 0);
});

check("during the event, the guide opens only on request, and new colours change no tile", async () => {
  const before = (await fetchSettings()).palette.map((e) => e.rgb);
  await host.evaluate(() => localStorage.clear()); // as on a first visit
  await Promise.all([host.waitForResponse(/\/past\/\w+$/), host.reload()]);
  await touch(host, host.locator("#desk-open"));
  assert.equal(await host.getAttribute("#desk-overview", "aria-selected"), "true");
  await tab(host, "event");
  await section(host, "Colours");
  await chooseFile("Load a palette file…", "sea.gpl", "text/plain", "GIMP Palette\r\n0 20 60 deep\r\n229 0 0 red\r\n");
  await host.getByRole("img", { name: "deep, red" }).waitFor();
  await foundGroup(before);
  await press(host, "Save");
  await waitVisible(host, "would lose colours");
  assert.deepEqual((await host.locator(".desk-step li").allInnerTexts()).map((s) => s.match(/\w+/g).join(" ")), ["Fox Den Sea Tiles affected 2"]);
  await checkDesk(host, "spoiled-templates");
  await confirmStep(host);
  await until(async () => (await usableColours()) === 2);
  await host.getByRole("option", { name: "Current colours (2)" }).waitFor({ state: "attached" });
  await press(host, "Add this colour");
  await until(async () => (await usableColours()) === 3);
  assert.deepEqual((await fetchSettings()).palette.map((e) => e.rgb), [...before, 0x00143c, 0x808080]);
  await press(host, "Set-up guide");
  await waitVisible(host, "step 1 of 4");
  const { version } = await fetchSettings();
  for (const step of [2, 3, 4]) await next(step);
  assert.equal((await fetchSettings()).version, version, "Next has saved a step that the host did not change");
});
