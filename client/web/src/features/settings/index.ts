// The dialog with the player's preferences (page/base/prefs.ts), and the code that only some of them need.

import { addTexts, element, h, setText, t, translate } from "../../app.js";
import { COLOUR_MODES, type ColourMode } from "../../page/base/colours.ts";
import { HOLD_AUTOMATIC, HOLD_CHOICES, type Prefs } from "../../page/base/prefs.ts";
import type { SettingsHost } from "../../page/features.ts";
import { openSheet } from "../sheet/sheet.ts";
import { readyAlert } from "./ready-alert.ts";
import texts from "./texts.json";

export { recolourings } from "./colour-modes.ts";
export { readyAlert };

addTexts(texts);

type Switch = "grid" | "heat" | "minimap" | "symbols" | "sound" | "notify";

/** Opens the dialog. Its texts are in data-t attributes, so they follow a change of the language. */
export function openSettings(host: SettingsHost): void {
  const { prefs } = host;
  readyAlert(prefs); // it has to see the gesture that turns the sound on
  const note = h("p", { id: "settings-note", class: "error", role: "alert" });
  const switchOf = (id: string, name: Switch, key: string) => {
    const input = h("input", { type: "checkbox", role: "switch", id, name });
    input.addEventListener("change", async () => {
      const wanted = input.checked;
      await host.change({ [name]: wanted });
      input.checked = prefs[name];
      setText(note, name === "notify" && wanted && !prefs.notify ? t("menu.notifyDenied") : "");
      if (note.textContent !== "") note.scrollIntoView({ block: "nearest" });
    });
    return h("label", {}, input, h("span", { "data-t": key }));
  };
  const dialog = openSheet("settings", "",
    languageLine(host),
    coloursLine(host),
    holdLine(host),
    h("div", { class: "switches" },
      switchOf("show-grid", "grid", "menu.grid"),
      switchOf("show-minimap", "minimap", "menu.minimap"),
      switchOf("show-heat", "heat", "menu.heat"),
      switchOf("show-symbols", "symbols", "settings.symbols")),
    h("h3", { "data-t": "settings.tell" }),
    h("div", { class: "switches" },
      switchOf("tell-sound", "sound", "settings.sound"),
      switchOf("tell-notify", "notify", "settings.notify")),
    note,
    h("p", { "data-t": "settings.tellLimit" }));
  element("settings-title", HTMLElement).dataset["t"] = "menu.settings";
  element("settings-close", HTMLElement).dataset["tLabel"] = "tile.close";
  translate(dialog);
  // Another tab may change a preference. The page's own listener comes first, and has updated prefs by then.
  const update = () => showPrefs(dialog, prefs);
  addEventListener("storage", update);
  dialog.addEventListener("close", () => removeEventListener("storage", update));
  update();
}

/** Sets each control of the dialog to the preference that it names. */
function showPrefs(dialog: HTMLElement, prefs: Readonly<Prefs>): void {
  for (const control of dialog.querySelectorAll<HTMLInputElement | HTMLSelectElement>("[name]")) {
    const value = prefs[control.name as keyof Prefs];
    if (control instanceof HTMLInputElement) control.checked = value === true;
    else if (control.value !== String(value)) control.value = String(value);
  }
}

/** The menu's globe marks this line for people who cannot read the current language. */
function languageLine(host: SettingsHost): HTMLElement {
  const options = Object.entries(texts).map(([code, table]) => h("option", { value: code, lang: code }, table["settings.ownName"]));
  const automatic = h("option", { value: "", "data-t": "settings.byBrowser" });
  const choose = (language: string) => host.change({ language });
  const line = selectLine("language", "language", "settings.language", [automatic, ...options], choose);
  line.firstElementChild!.prepend(document.querySelector("#menu .globe")!.cloneNode(true));
  return line;
}

function coloursLine(host: SettingsHost): HTMLElement {
  const options = COLOUR_MODES.map((mode) => h("option", { value: mode, "data-t": `colours.${mode}` }));
  const choose = (mode: string) => host.change({ colours: mode as ColourMode });
  return selectLine("colour-mode", "colours", "menu.colours", options, choose);
}

function holdLine(host: SettingsHost): HTMLElement {
  const options = HOLD_CHOICES.map((value) => {
    if (value > 0) return h("option", { value }, `${value} s`);
    return h("option", { value, "data-t": value === HOLD_AUTOMATIC ? "hold.automatic" : "hold.off" });
  });
  const choose = (seconds: string) => host.change({ holdS: Number(seconds) });
  return selectLine("hold", "holdS", "hold.label", options, choose);
}

/** Returns a select for the preference `name`, with its label. key names the label's text. */
function selectLine(
  id: string, name: keyof Prefs, key: string, options: readonly Node[], choose: (value: string) => unknown,
): HTMLElement {
  const select = h("select", { id, name }, ...options);
  select.addEventListener("change", () => choose(select.value));
  return h("div", { class: "line" }, h("label", { for: id }, h("span", { "data-t": key })), select);
}
