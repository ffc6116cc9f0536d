// The steps with which a player reports a tile.

import { isPhone, lookAt, press } from "./desk.mjs";
import { tapAndWait } from "./screens.mjs";

/** Opens a tile's card. */
export async function openCard(page, x, y) {
  const at = (await lookAt(page, x, y, 24))(x, y);
  if (isPhone(page)) await tapAndWait(page, at.x, at.y, () => !document.getElementById("tile").hidden);
  else await page.mouse.click(at.x, at.y);
}

/** Opens the report's dialog from a tile's card, and fills it in. */
export async function fillReport(page, reason, details) {
  await press(page, "Report");
  await page.getByLabel(reason).check();
  await page.getByLabel("Details").fill(details);
}

/** Sends the report, and waits until its dialog has closed. */
export async function sendReport(page) {
  await press(page, "Send report");
  await page.locator("#report").waitFor({ state: "detached" });
}
