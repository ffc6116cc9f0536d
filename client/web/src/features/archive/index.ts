// Translates /archive/, the list of finished events, and the notice for an event without a page.
// These are not the board's page, so this script must not import ../../app.js.

import { loadPrefs } from "../../page/base/prefs.ts";
import { dateLocale } from "../../page/base/time.ts";
import texts from "./texts.json";

const tables: Readonly<Record<string, Readonly<Record<string, string>>>> = texts;
const wanted = [loadPrefs().language, ...navigator.languages].map((tag) => tag.slice(0, 2).toLowerCase());
const language = wanted.find((code) => code in tables) ?? "en";

document.documentElement.lang = language;
for (const element of document.querySelectorAll<HTMLElement>("[data-t]")) element.textContent = tables[language]![element.dataset["t"]!]!;
for (const time of document.querySelectorAll("time")) {
  const date = new Date(Number(time.dataset["ms"]));
  time.textContent = date.toLocaleDateString(dateLocale(language), { dateStyle: "long" });
}

// The node may need minutes to make an event's pictures.
const RETRY_MS = 10_000;
setInterval(() => {
  // In an address with a fragment, the Refresh header only jumps to the fragment.
  if (location.href.includes("#") && document.querySelector('[data-t="archive.wait"]')) location.reload();
  for (const image of document.images) if (image.complete && image.naturalWidth === 0) image.setAttribute("src", image.src);
}, RETRY_MS);
