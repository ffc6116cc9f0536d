// A host stamps a logo on a closed board, from a phone.

import assert from "node:assert/strict";
import { checkDesk, checkLayout, coloursOf, confirmStep, drag, entry, fetchSettings, openWithRole, press, section, tab, waitVisible } from "./desk.mjs";
import { adminApi, check, ignoreFaults, PHONE, settings, shot, waitIdle } from "./harness.mjs";
import { assertFits, pixelArt, setLanguage } from "./panels.mjs";
import { until } from "./server.mjs";

const LOGO = { x: 48, y: 30, width: 4, height: 2 };
let host, logo;

const input = (name) => host.locator(".desk-step").getByLabel(name, { exact: true });
const position = async () => [Number(await input("X").inputValue()), Number(await input("Y").inputValue())];
const choose = (buffer) => host.locator("#desk [type=file]").setInputFiles({ name: "logo.png", mimeType: "image/png", buffer });

check("a host chooses a picture, and moves it by finger and by keys", async () => {
  await settings({ frozen: true });
  host = await openWithRole({ ...PHONE, viewport: { width: 390, height: 844 }, url: process.env.PLACED_EDGE_URL }, "Hedy", "host");
  logo = Buffer.from((await pixelArt(host, "rrnn..yy", "rrnn..yy", "kkkkrrbb", "kkkkrrbb")).split(",")[1], "base64");
  await tab(host, "event");
  await section(host, "Stamp a picture");
  await choose(Buffer.from("no picture"));
  await waitVisible(host, "This picture cannot be read");
  await waitVisible(host, "HEIC");
  await checkDesk(host, "stamp-choose");
  await choose(logo);
  await input("Width").fill("5000");
  await waitVisible(host, "Choose one from 1 to 1000");
  await input("Width").fill("4");
  await input("X").fill("998");
  await waitVisible(host, "Choose X from 0 to 996");
  await input("X").fill("45");
  await input("Y").fill("32");
  await waitIdle(host);
  const box = await host.locator("#stamp-frame").boundingBox();
  const [from, tile] = [{ x: box.x + 10, y: box.y + 10 }, box.width / LOGO.width];
  await drag(host, [from, { x: from.x + 2 * tile, y: from.y - 2 * tile }]);
  assert.deepEqual(await position(), [47, 30]);
  await input("Protect this area").check();
  await host.keyboard.press("ArrowRight");
  assert.deepEqual(await position(), [LOGO.x, LOGO.y]);
  await checkDesk(host, "stamp-position");
});

check("the stamp is one job, even if its answer is lost, and the log undoes it", async () => {
  await host.route("**/desk/stamp", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await press(host, "Stamp");
  await host.locator('.desk-notice[data-tone="bad"] p').waitFor();
  ignoreFaults(/ERR_FAILED/);
  await confirmStep(host);
  await waitVisible(host, "Tiles placed: 7");
  await shot(host, "stamp-done");
  assert.deepEqual(await coloursOf(LOGO), [5, 13, 0, 8, 3, 3, 5, 13]);
  assert.deepEqual((await fetchSettings()).protected, [LOGO]);
  assert.equal((await adminApi("jobs", "GET")).length, 1);
  await tab(host, "log");
  await press(host, "Undo", entry(host, "Stamped a picture"));
  await waitVisible(host, "The area stays protected");
  await shot(host, "stamp-undo");
  await confirmStep(host);
  assert.deepEqual(await coloursOf(LOGO), Array(8).fill(0));
});

check("a surprise outside the open area appears when that opens", async () => {
  const surprise = { ...LOGO, x: 60 };
  await settings({ open_area: { x: 0, y: 0, width: 62, height: 40 } });
  await tab(host, "event");
  await choose(logo);
  for (const [name, value] of Object.entries({ Width: 4, X: surprise.x, Y: surprise.y })) {
    await input(name).fill(String(value));
  }
  await confirmStep(host);
  await waitVisible(host, "appears when it opens. Tiles placed now: 4");
  assert.deepEqual(await coloursOf(surprise), [5, 13, 0, 0, 3, 3, 0, 0]);
  await settings({ open_area: { x: 0, y: 0, width: 1000, height: 40 } });
  await until(async () => (await coloursOf(surprise)).join() === "5,13,0,8,3,3,5,13");
});

check("a dropped picture's step fits a small phone", async () => {
  await host.setViewportSize({ width: 320, height: 568 });
  await setLanguage(host, "de");
  await host.getByRole("tab", { name: "Bereich" }).waitFor();
  await tab(host, "event");
  await section(host, "Bild stempeln");
  await waitVisible(host, "Bild wählen");
  const dataTransfer = await host.evaluateHandle((bytes) => {
    const transfer = new DataTransfer();
    transfer.items.add(new File([new Uint8Array(bytes)], "logo.png"));
    return transfer;
  }, [...logo]);
  await host.dispatchEvent("#board", "drop", { dataTransfer });
  await input("X").fill("999");
  await waitVisible(host, "Das Bild ragt hinaus");
  await waitIdle(host);
  await shot(host, "stamp-320x568");
  await checkLayout(host, "stamp");
  await assertFits(host, ".desk-step");
  await host.setViewportSize({ width: 1280, height: 800 });
  await input("X").fill("20");
  await waitIdle(host);
  await shot(host, "stamp-1280x800");
  await assertFits(host, ".desk-step");
});
