// A tour of every screen, through one event on the board of placed demo. TestTour runs it for each screen size and language.
// So it finds controls by their IDs, never by their texts.

import { lookAt, tab, touch } from "./desk.mjs";
import {
  adminApi, api, COOLDOWN_MS, ignoreFaults, open, placeAs, planClosing, sendAs, settings, suite, tokenOf, tokens, until,
  waitIdle, waitReady,
} from "./harness.mjs";
import { assertFits, photo, pixelArt } from "./panels.mjs";
import { resize, waitText, withDeepColours } from "./screens.mjs";
import { chapter, DEVICE, IS_PHONE, stop } from "./tour-stop.mjs";

const { PLACED_URL, PLACED_ADMIN_URL, PLACED_ADMIN_TOKEN } = process.env;
const HOUR_MS = 3_600_000;
const RED = 5;
const NAME = "Priya Raman";
/** Tiles of the demo's board: one in an empty area, and one of the rocket. */
const [FREE, ROCKET] = [{ x: 44, y: 22 }, { x: 79, y: 12 }];
let page, host;

const fileOf = (name, url) => ({ name, mimeType: /:(.*?);/.exec(url)[1], buffer: Buffer.from(url.split(",")[1], "base64") });
const back = () => page.keyboard.press("Escape");

/** Taps or clicks controls of the player's page, one after another. */
async function press(...selectors) {
  for (const selector of selectors) await page.locator(selector).first()[IS_PHONE ? "tap" : "click"]();
}

/** Taps a point of the board, or clicks it with Shift. With a colour, both mark its tile. */
async function pressTile({ x, y }) {
  if (IS_PHONE) return page.touchscreen.tap(x, y);
  await page.keyboard.down("Shift");
  await page.mouse.click(x, y);
  await page.keyboard.up("Shift");
}

/** Opens the templates, unless the side panel still shows them. */
async function openTemplates() {
  if (await page.isVisible("#template")) return;
  if (await page.isVisible("#templates-tab")) await press("#templates-tab");
  else await press("#menu-open", "#template-open");
}

async function attach(kind, body) {
  const headers = { Authorization: `Bearer ${PLACED_ADMIN_TOKEN}`, "Content-Type": "application/octet-stream" };
  return (await (await fetch(`${PLACED_ADMIN_URL}/admin/v1/attachments/${kind}`, { method: "POST", headers, body })).json()).id;
}

/** Changes the settings, and replaces the plan by one change in two hours, or by none. */
async function replan(patch, later) {
  const { plan } = await adminApi("settings", "GET");
  const plan_add = later ? [{ at_ms: Date.now() + 2 * HOUR_MS, patch: later }] : [];
  await settings(patch, { plan_add, plan_remove: plan?.map(({ id }) => id) });
}

/** Stops at the projector view. It waits for the element `ready`. */
async function stopAtProjector(name, selector, ready) {
  const projector = await page.context().newPage();
  await projector.goto(`${PLACED_URL}/?view=stream#join=http://board.test:8080/`); // a loopback address gets no QR code
  await projector.locator(ready).first().waitFor();
  await stop(projector, name, selector);
  await projector.close();
}

chapter("before the opening", async () => {
  await until(async () => (await adminApi("reports", "GET")).length > 0, "the demo's pictures, its troll and the report");
  const { palette } = await adminApi("settings", "GET");
  await replan({
    title: "Harbour Pixel Jam", announcement: "", frozen: true,
    palette: withDeepColours(palette), saved_turns: 6, cooldown_ms: COOLDOWN_MS,
    rules_id: await attach("rules", "1. Be kind.\n2. Ask before you paint over a picture.\n3. No bots."),
  }, { frozen: false });
  page = suite.pages.player = await open(DEVICE, "");
  const logo = await pixelArt(page, ...[".k.", "kyk", "bbb"].flatMap((row) => Array(32).fill(row.replace(/./g, (c) => c.repeat(32)))));
  await settings({ logo_id: await attach("logo", fileOf("logo.png", logo).buffer) });
  await page.waitForSelector("#event-logo");
  await stop(page, "before-opening", "#frozen");
  await stopAtProjector("projector-before-opening", "#stream", "#stream-qr canvas");
  await replan({ frozen: false }, { frozen: true });
});

chapter("the first tile", async () => {
  await waitReady(page);
  await stop(page, "arrival", "#step");
  await press("#step");
  await stop(page, "palette", "#palette");
  await press("#step");
  await stop(page, "tile-chosen", "#place");
  await press("#place");
  await stop(page, "rules", "#about");
  await press("#about-accept");
  await stop(page, "cooldown", '#timer[data-state="waiting"]');
  await press("#account", "#have-card");
  await stop(page, "card-code", "#account-dialog");
  await press("#account-cancel");
  await page.fill("#name", NAME);
  await stop(page, "choose-name", "#account-dialog");
  await press("#sign-in-submit");
  await waitText(page, "#account", NAME);
  tokens.set(NAME, await tokenOf(page));
  await press("#account");
  await stop(page, "account", "#account-dialog");
  await back();
});

chapter("saved turns, and a tile's card", async () => {
  await settings({ cooldown_ms: 0 });
  await waitReady(page);
  await settings({ cooldown_ms: COOLDOWN_MS });
  await waitText(page, "#turns", "6");
  const at = await lookAt(page, FREE.x, FREE.y, 24);
  for (let x = FREE.x - 2; x < FREE.x + 2; x++) {
    await pressTile(at(x, FREE.y));
    await page.waitForSelector(`#place[data-at="${x},${FREE.y}"]`);
  }
  await stop(page, "marked", "#place");
  await press("#place");
  await waitText(page, "#turns", "2");
  await lookAt(page, ROCKET.x, ROCKET.y, 24);
  await page.press("#board", "i");
  await page.waitForSelector("#tile-group");
  await stop(page, "tile-card", "#tile");
  await press("#tile-report");
  await stop(page, "report", "#report");
  await assertFits(page, "#report .actions");
  await back();
  await press("#tile-whose");
  await page.waitForSelector("#trail li");
  await stop(page, "tiles-of-a-player", "#trail");
  await press("#trail-close", "#zoom-fit");
});

chapter("the menu", async () => {
  await press("#menu-open");
  await stop(page, "menu", "#menu");
  await press("#settings-open");
  await stop(page, "settings", "#settings");
  await press("#settings-close", "#menu-open", "#goto-open");
  await stop(page, "go-to", "#goto");
  await press("#goto-close", "#menu-open", "#mine-open");
  await page.waitForSelector("#mine li");
  await stop(page, "my-tiles", "#mine");
  await press("#mine .close", "#menu-open", "#share-open");
  await page.waitForSelector("#share-image[src]");
  await stop(page, "share", "#share");
  await press("#share-close", "#menu-open", "#history-open");
  await stop(page, "history", '#history[data-shown]:not([data-shown=""])');
  ignoreFaults(/status of 400/); // the newest second may not be over yet, and then the page asks again
  await press("#history-live", "#rankings-open");
  await page.waitForSelector("#rankings-list li");
  await stop(page, "rankings", "#rankings");
  await press("#rankings-close");
});

chapter("following a group", async () => {
  await press("#groups-open");
  await page.locator(".listed canvas").nth(5).waitFor();
  await stop(page, "directory", "#directory");
  await press("#directory-report");
  await stop(page, "directory-report", "#directory-which");
  await back();
  await press('.listed:has-text("Team Day") .listed-look');
  await stop(page, "group-offer", "#group-offer");
  await press("#group-offer-accept");
  await waitText(page, "#template-group", "Team Day");
  await stop(page, "group-followed", "#template-bar");
  if (IS_PHONE) await press("#palette-fold");
  await press("#template-skip");
  await stop(page, "group-painting", "#template-bar");
  await press("#template-only");
  await stop(page, "template-colours", "#template-colours");
  await back();
  if (IS_PHONE) await press("#palette-fold");
  await press("#template-list");
  await stop(page, "templates-of-follower", "#template");
  await press("#template-close");
  await stopAtProjector("projector", "#stream", "#stream-groups li");
});

chapter("founding a group, and making templates", async () => {
  await press("#groups-open", "#group-found-open");
  await page.fill("#group-name", "Night owls");
  await stop(page, "group-founding", "#group-found");
  await press("#group-name-save");
  await page.waitForSelector("#group-add", { state: "attached" });
  await stop(page, "groups-of-founder", "#directory");
  await press(".group-open");
  await stop(page, "group-settings", "#group");
  await back();
  await page.setInputFiles("#group-add", fileOf("Sunset.jpg", await photo(page)));
  await page.fill("#import-width", "20");
  await page.waitForSelector("#import-estimate .error"); // one player cannot paint that before the closing
  await stop(page, "template-import", "#template-import");
  await press("#import-add");
  await stop(page, "template-position", "#template-mover");
  await press("#template-moved");
  await page.waitForSelector("#template-bar");
  await openTemplates();
  await press("#template-mark");
  await stop(page, "template-from-board", "#template-marker");
  await press("#template-marked");
  await page.waitForSelector("#template-bar");
  await openTemplates();
  if ((await page.getAttribute("#template-row-0", "aria-expanded")) === "false") await press("#template-row-0");
  await stop(page, "template-details", "#template");
  await press("#template-correct");
  await stop(page, "template-correction", "#template-corrector");
  await press("#template-corrected");
  const hash = `#template=${encodeURIComponent(await photo(page))}&tw=20&title=Sky`;
  await page.evaluate((to) => (location.hash = to), hash);
  await waitText(page, "#template-list", "Sky");
  await openTemplates();
  if ((await page.getAttribute("#template-row-0", "aria-expanded")) === "false") await press("#template-row-0");
  await press("#template-share");
  await stop(page, "long-link", "#long-link");
  await press("#long-link-group");
  await stop(page, "short-link", "#short-link");
  await back();
});

chapter("a finished template", async () => {
  const picture = encodeURIComponent(await pixelArt(page, "rr"));
  await page.goto(`${PLACED_URL}/?again#template=${picture}&ox=${FREE.x + 1}&oy=${FREE.y}&title=Line`);
  await waitText(page, "#template-progress", "50");
  await placeAs(NAME, FREE.x + 2, FREE.y, RED);
  await stop(page, "template-finished", "#celebration");
  await press("#celebration-close");
});

chapter("the host's desk", async () => {
  const { link } = await adminApi("moderators", "POST", { name: "Hedy", role: "host" });
  host = suite.pages.host = await open(DEVICE, "", undefined, new URL(link).hash);
  await host.waitForSelector("#desk-welcome");
  await stop(host, "desk-overview", "#desk");
  for (const name of ["area", "reports", "people", "log", "event"]) {
    await tab(host, name);
    await stop(host, `desk-${name}`, "#desk");
  }
  await tab(host, "people");
  await touch(host, host.locator("#desk summary").first());
  await stop(host, "desk-joining", "#desk");
  await touch(host, host.locator("#desk details[open] details summary").first());
  await host.fill(".desk-list-form textarea", "Name\tVorname\tKlasse\nLee\tAnn\t7b\ncy@example.org\t\t7b");
  await touch(host, host.locator(".desk-list-form .main"));
  await stop(host, "desk-pasted-class", ".desk-columns");
  await touch(host, host.locator(".desk-foot button").first());
  await touch(host, host.locator('#desk details[name="desk"] > summary:visible').nth(4));
  await host.fill(".desk-list-form:has(input) textarea", "1. idiot\n2. ant*\n3. f***\n4. blöde Kuh");
  await host.fill(".desk-list-form input", "Anton");
  await host.waitForSelector(".desk-verdict.blocked");
  await stop(host, "desk-blocked-words", "#desk");
  await touch(host, host.locator("#desk summary").first());
  await adminApi("invites", "POST", { names: ["Maximiliane Schwarzenberger", "Noor"] });
  await touch(host, host.locator("#desk details[open] summary").nth(1));
  const card = host.locator("#desk details[open] li").first();
  await card.waitFor();
  await stop(host, "desk-cards", "#desk");
  for (const [button, name] of ["desk-card", "desk-card-replace"].entries()) {
    await touch(host, card.locator("button").nth(button));
    await stop(host, name, ".desk-foot");
    await touch(host, host.locator(".desk-foot button").first());
  }
  await tab(host, "reports");
  await touch(host, host.locator(".desk-report .desk-button").last());
  await stop(host, "desk-report-more", ".desk-foot");
  await touch(host, host.locator(".desk-foot button"));
  await touch(host, host.locator(".desk-report .main").first());
  await stop(host, "desk-pictures", ".desk-pinned");
  await touch(host, host.locator(".desk-party").first());
  await host.waitForSelector(".desk-switch");
  await stop(host, "desk-rollback", ".desk-foot");
  await touch(host, host.locator(".desk-pinned .desk-check"));
  await host.waitForSelector(".desk-people");
  await stop(host, "desk-before-ban", ".desk-step"); // the list of people scrolls
  await host.keyboard.press("Escape");
  await tab(host, "event");
  await touch(host, host.locator("#setup-open"));
  for (const name of ["identity", "size", "times", "guests"]) {
    await stop(host, `guide-${name}`, "#desk");
    await touch(host, host.locator("#setup .desk-sticky .main"));
  }
  await touch(host, host.locator("#desk > .close"));
  await stop(host, "desk-closed", ".row");
  await touch(host, host.locator("#groups-open"));
  await touch(host, host.locator(".listed-follow").first());
  await host.waitForSelector("#template-bar");
  await touch(host, host.locator("#desk-open"));
  await host.waitForSelector("#template-bar", { state: "hidden" });
  await resize(host, 320, 300); // as above a phone's keyboard: the board has no height, and drawing it must not throw
  await waitIdle(host);
  await host.goto("about:blank");
});

chapter("the curtain, and reports of a name and a bot", async () => {
  const { link } = await adminApi("moderators", "POST", { name: "Mona", role: "moderator" });
  const mona = await open(DEVICE, "", undefined, new URL(link).hash);
  await touch(mona, mona.locator(".desk-curtain"));
  await mona.waitForSelector('.desk-curtain[aria-pressed="true"]');
  await stopAtProjector("projector-curtain", "#stream-curtain", "#stream-qr canvas");
  const { token } = await api("/api/login/Rita", { method: "POST" });
  for (const [reason, ready] of [["text", ".desk-name"], ["bot", ".desk-timing"]]) {
    await placeAs(`Sam-${reason}`, FREE.x, FREE.y, RED);
    await sendAs(token, "POST", "reports", { x: FREE.x, y: FREE.y, reason });
    await tab(mona, "reports");
    await touch(mona, mona.locator(".desk-report", { hasText: `Sam-${reason}` }).locator(".main"));
    await mona.waitForSelector(ready);
    await stop(mona, `desk-report-${reason}`, "#desk");
    await mona.keyboard.press("Escape");
  }
  await settings({ curtain: false });
  await mona.context().close();
});

chapter("the ending", async () => {
  await planClosing(11_000);
  await page.waitForSelector("#last-seconds");
  await page.screenshot({ path: `${process.env.PLACED_ARTIFACTS}/last-seconds.png` }); // a stop could outlast them
  for (const kind of ["picture", "film", "souvenir"]) {
    await page.check(`#ending-${kind}`);
    await page.waitForSelector("#ending-save:enabled");
    await stop(page, `ending-${kind}`, "#ending");
  }
  await press("#ending-close");
  await stop(page, "closed", "#frozen");
  await stopAtProjector("projector-ending", "#ending", "#ending-image[src]");
});

chapter("the atlas", async () => {
  await until(async () => (await fetch(`${PLACED_URL}/archive/1/totals.json`)).ok, "the atlas's files");
  await press("#ending-open", "#ending-atlas[href]");
  await stop(page, "atlas", 'canvas[aria-busy="false"]');
  await page.locator("nav").scrollIntoViewIfNeeded();
  await stop(page, "atlas-list", "nav");
  await press('#works a:has-text("Space Agency")');
  await stop(page, "atlas-work", "#card");
  await page.goto("about:blank");
  await adminApi("next-event", "POST", { ends: 1 });
  await until(async () => (await fetch(`${PLACED_URL}/archive/1/totals.json`)).ok, "the finished event's files");
  await page.goto(`${PLACED_URL}/archive/`);
  await stop(page, "earlier-events", "a.event");
});
