// Somebody tries a new board with the default settings: in several windows, and then as its host. Run by player_test.go.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { checkDesk, closePages, press, waitVisible } from "./desk.mjs";
import {
  adminApi, assertAccessible, BLUE, check, followLink, ignoreFaults, open, placeAs, RED, shot, suite, text, until, waitAsync, waitIdle,
  waitLive, waitPixel, WHITE,
} from "./harness.mjs";
import { setLanguage } from "./panels.mjs";
import { blockWebSockets, injectScript } from "./picture.mjs";
import { waitText } from "./screens.mjs";

const LAPTOP = { viewport: { width: 1440, height: 900 } };
const SHORT_PHONE = { viewport: { width: 390, height: 664 }, hasTouch: true, isMobile: true, colorScheme: "dark" };
const BLUE_INDEX = 13;
let laptop, phone;

/** Waits until the bubble names a tile, and returns the point of the screen that it points at. */
async function bubbleAt(page, x, y) {
  await waitText(page, "#new-tile", `New tile at (${x}, ${y})`);
  return page.$eval("#new-tile", ({ style }) => ["--x", "--y"].map((name) => parseFloat(style.getPropertyValue(name))));
}

/** Waits until the minimap shows a colour at a tile. */
function waitOnMinimap(page, x, y, colour) {
  const shows = async ([x, y, colour]) => {
    const picture = await createImageBitmap(document.getElementById("minimap-picture"));
    const copy = new OffscreenCanvas(picture.width, picture.height).getContext("2d");
    copy.drawImage(picture, 0, 0);
    return copy.getImageData((x * picture.width) / 1000, (y * picture.height) / 1000, 1, 1).data.slice(0, 3).join() === colour;
  };
  return waitAsync(page, shows, [x, y, colour]);
}

check("an empty board shows where to begin, and no grid from afar", async () => {
  laptop = suite.pages.laptop = await open(LAPTOP, "");
  await waitText(laptop, "#begin", "start here");
  const row = Array.from({ length: 40 }, (_, i) => [500 + i, 305]);
  await until(async () => (await laptop.evaluate((points) => window.colours_(points), row)).every((colour) => colour === WHITE));
  await shot(laptop, "plain-empty");
});

check("a window points at the tile that its player places in another one, and its view stays", async () => {
  await waitIdle(laptop); // the coordinates lag behind the view
  const view = await text(laptop, "#coords");
  const other = await laptop.context().newPage();
  await other.goto(`${process.env.PLACED_URL}/#700,300,24`);
  for (const step of ["Pick a colour", "Click the board", "Place red"]) await other.locator("#step:visible, #place:visible", { hasText: step }).click();
  await waitText(other, "#spoken", "Placed red at 700, 300");
  await other.close();
  await waitPixel(laptop, ...(await bubbleAt(laptop, 700, 300)), RED);
  assert.ok(await laptop.isHidden("#begin"));
  assert.equal(await text(laptop, "#coords"), view);
  await shot(laptop, "plain-first-tile");
});

check("a window that opens later and polls shows the earlier tiles and the new ones, in its language", async () => {
  phone = suite.pages.phone = await open(SHORT_PHONE, "", (page) => injectScript(page, blockWebSockets));
  const first = await bubbleAt(phone, 700, 300);
  await placeAs("Bob", 30, 600, BLUE_INDEX);
  await waitPixel(phone, ...(await bubbleAt(phone, 30, 600)), BLUE);
  await waitPixel(phone, ...first, RED);
  await shot(phone, "plain-two-tiles-phone");
  await assertAccessible(phone, "two tiles");
  await setLanguage(phone, "de");
  await waitText(phone, "#new-tile", "Neues Feld bei (30, 600)");
  await closePages("phone");
  ignoreFaults(/blocked/);
});

check("a link keeps its spot, and the minimap shows the tiles that are out of sight", async () => {
  await followLink(laptop, "#500,500,24");
  await laptop.locator("#new-tile").waitFor({ state: "hidden" });
  await placeAs("Cat", 200, 800, BLUE_INDEX);
  await waitOnMinimap(laptop, 200, 800, BLUE);
  await waitOnMinimap(laptop, 700, 300, RED);
  await waitIdle(laptop);
  assert.equal(await text(laptop, "#coords"), "(500, 500) 24×");
  await shot(laptop, "plain-minimap");
});

check("the host's link says so and opens the guide, and a reload does too until the host hides the desk", async () => {
  await followLink(laptop, new URL(readFileSync(process.env.PLACED_HOST_LINK_FILE, "utf8").trim()).hash);
  await waitText(laptop, "#account-text", "You have placed tiles here as anon");
  await laptop.click("#sign-in-submit");
  await waitText(laptop, "#account-title", "You are the host");
  ignoreFaults(/422/); // the link's request for a name
  await shot(laptop, "plain-host-name");
  await laptop.keyboard.type("Hedy\n");
  await waitText(laptop, "#desk-welcome:focus", "You are the host.");
  await waitVisible(laptop, "step 1 of 4");
  await checkDesk(laptop, "welcome-guide");

  await laptop.reload();
  await waitText(laptop, "#desk-welcome:focus", "You are the host.");
  await laptop.keyboard.press("Escape");
  await laptop.reload();
  await waitLive(laptop);
  await laptop.click("#desk-open");
  await laptop.locator('#desk-overview[aria-selected="true"]').waitFor();
  assert.ok(await laptop.isHidden("#desk-welcome"));
  await closePages("laptop");
});

check("on a phone, the welcome stays for the guide's first step only", async () => {
  const { link } = await adminApi("moderators", "POST", { name: "Hal", role: "host" });
  phone = suite.pages.phone = await open(SHORT_PHONE, "", undefined, new URL(link).hash);
  await waitVisible(phone, "You are the host.");
  assert.ok(await phone.isHidden("#hints"));
  await checkDesk(phone, "welcome-guide");
  await phone.getByLabel("Title", { exact: true }).fill("Pixel night");
  await press(phone, "Next");
  await waitVisible(phone, "step 2 of 4");
  assert.ok(await phone.isHidden("#desk-welcome"));
  await closePages("phone");
});

check("on a board that is set up, the links of a host and a moderator lead to the overview", async () => {
  for (const [name, role, welcome] of [["Ida", "host", "You are the host."], ["Mo", "moderator", "You are a moderator."]]) {
    const { link } = await adminApi("moderators", "POST", { name, role });
    phone = suite.pages.phone = await open(SHORT_PHONE, "", undefined, new URL(link).hash);
    await waitVisible(phone, welcome);
    await waitVisible(phone, "Open reports");
    await shot(phone, `plain-welcome-${role}`);
    await phone.keyboard.press("Escape");
    await followLink(phone, "#500,500,24");
    await phone.waitForSelector("#step");
    await waitIdle(phone);
    assert.ok(await phone.isHidden("#hints"), "the hint is for players");
    await closePages("phone");
  }
});
