// The dialog that turns a picture into a template: its width and background, a preview, and the time that it takes.

import { h, spoken, t } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import { NUMBER_FIELD } from "../../page/base/typed.ts";
import type { Settings } from "../../protocol/settings.ts";
import { openSheet } from "../sheet/sheet.ts";
import { findBackground } from "./background.ts";
import { cutName, NAME_CHARS_MAX } from "./links.ts";
import { canvasOf, readImage, render } from "./picture.ts";
import { gridAt, type Pixels } from "./pixels.ts";
import { SMALL_WIDTH_MAX } from "./reader.ts";
import { NO_COLOUR, paintingMs, Template } from "./template.ts";
import { field } from "./widgets.ts";

/** A picture in the palette, with one pixel per tile. */
export interface Imported extends Size {
  readonly name: string;
  readonly src: string;
  readonly pixels: Pixels;
}

/** What the dialog begins with. A width of 0 lets it choose. tilesMax limits width times height. */
export interface Preset {
  readonly name: string;
  readonly width: number;
  readonly tilesMax: number;
  readonly leftMs: number; // until the board closes, or Infinity
  readonly replacesCutOut: boolean; // the picture replaces one whose background was left out
}

/** Opens the dialog. Resolves to null if the player closes it. */
export async function importImage(image: HTMLImageElement, settings: Settings, preset: Preset): Promise<Imported | null> {
  const reader = await readImage(image, settings.palette);
  const aspect = image.width / image.height;
  let max = Math.max(1, Math.floor(Math.min(settings.width, settings.height * aspect, Math.sqrt(preset.tilesMax * aspect))));
  while (max > 1 && max * gridAt(image, max).height > preset.tilesMax) max--; // the height is rounded
  const value = Math.min(max, preset.width || reader.proposeWidth());
  const name = h("input", { type: "text", id: "import-name", value: cutName(preset.name), maxlength: NAME_CHARS_MAX, autocomplete: "off" });
  const width = h("input", { ...NUMBER_FIELD, id: "import-width", min: 1, max, value, required: true });
  const slider = h("input", { type: "range", min: 1, max: Math.min(max, Math.max(value, SMALL_WIDTH_MAX)), value, "aria-label": t("template.width") });
  const preview = h("div", { class: "template-preview", role: "img", "aria-label": t("template.preview") });
  const estimate = h("p", { id: "import-estimate", role: "status" });
  const submit = h("button", { type: "submit", id: "import-add", class: "primary" }, t("template.add"));
  const leaveOut = h("input", { type: "checkbox", role: "switch", id: "import-background" });
  const leaveOutRow = h("div", { class: "switches" }, h("label", {}, leaveOut, t("template.leaveOutBackground")));
  let decided = preset.width > 0; // the new picture of an existing template is treated like its old one
  leaveOut.checked = preset.replacesCutOut;
  let pixels: Pixels;
  let tiles = 0;

  const showEstimate = () => {
    const ms = paintingMs(tiles, settings.cooldownMs);
    const words = { tiles: t("template.tiles", { n: tiles }), time: durationWords(ms) };
    estimate.textContent = tiles === 0 ? t("template.empty") : t("template.estimate", words);
    if (ms > preset.leftMs) estimate.append(" ", h("span", { class: "error" }, t("template.tooLate")));
  };
  const resize = (to: number) => {
    const whole = reader.tiles(to);
    const background = findBackground(whole, settings.palette);
    leaveOutRow.hidden = background === null;
    if (!decided) leaveOut.checked = background?.isBlank === true;
    const template = new Template(background && leaveOut.checked ? background.subject : whole, settings.palette);
    tiles = template.tiles.reduce((n, colour) => n + Number(colour !== NO_COLOUR), 0);
    pixels = render(template, settings.palette);
    preview.replaceChildren(canvasOf(pixels), h("span", {}, `${to} × ${template.height}`));
    slider.valueAsNumber = to;
    submit.disabled = tiles === 0;
    showEstimate();
  };
  resize(value);
  leaveOut.addEventListener("change", () => {
    decided = true;
    resize(pixels.width);
  });
  width.addEventListener("input", () => width.validity.valid && resize(width.valueAsNumber));
  slider.addEventListener("input", () => resize((width.valueAsNumber = slider.valueAsNumber)));

  const form = h("form", { method: "dialog" },
    preview,
    slider,
    field(t("template.width"), width),
    h("div", {}, leaveOutRow, estimate),
    h("div", { class: "template-fields" }, field(t("template.name"), name), submit));
  const dialog = openSheet("template-import", t("template.new"), form);
  submit.focus({ preventScroll: true }); // not the close button, on which Enter would discard the picture
  return new Promise((resolve) => {
    let result: Imported | null = null;
    form.addEventListener("submit", () => (result = { name: cutName(name.value), src: canvasOf(pixels).toDataURL(), width: pixels.width, height: pixels.height, pixels }));
    dialog.addEventListener("close", () => resolve(result));
  });
}

/** Rounds a duration to the largest unit of which it has at least two. */
function durationWords(ms: number): string {
  const units = [["day", 86_400_000], ["hour", 3_600_000], ["minute", 60_000]] as const;
  const [unit, unitMs] = units.find(([, length]) => ms >= 2 * length) ?? ["second", 1000];
  return Math.round(ms / unitMs).toLocaleString(spoken(), { style: "unit", unit, unitDisplay: "long" });
}
