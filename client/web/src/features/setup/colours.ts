// The forms that choose a palette and add a colour.

import { colourName, h, Refused, t } from "../../app.js";
import { css } from "../../page/base/colours.ts";
import type { PaletteEntry } from "../../protocol/api.gen.ts";
import { boardChunks, rectChunks } from "../../protocol/grid.ts";
import type { Desk } from "../desk/desk.ts";
import { Draft } from "../desk/draft.ts";
import { changeNow } from "../desk/growth-plan.ts";
import { check, field, hint, question, sectionOf, select, stack, warning, type Child, type Part } from "../desk/widgets.ts";
import { closed, extended, PRESETS, replaced, usable, type Palette } from "./palettes.ts";
import { spoiledTemplates } from "./spoiled-templates.ts";
import { fileButton, upload } from "./upload.ts";
import { fetchPastSpan } from "../history/past.ts";

// The server's limits.
const PALETTE_MAX = 256;
const NAME_BYTES_MAX = 32;
const FILE_MEGABYTES_MAX = 1;

/** planButton builds the button that plans colours for later. */
export function coloursSection(desk: Desk, planButton: () => Child): Part {
  const count = () => String(usable(desk.settings.palette).length);
  const key = () => desk.settings.palette;
  return sectionOf(t("setup.palette"), count, [
    { build: () => [paletteForm(desk)], key },
    { build: () => [colourForm(desk), planButton()], key },
  ]);
}

/** Reports whether anybody has placed a tile; if in doubt, yes. The server's answer may be a few seconds old, so the page's board counts too. */
export async function isPainted({ page: { session }, settings }: Desk): Promise<boolean> {
  const placedBefore = session.epoch === null || (await fetchPastSpan(session.epoch).then((span) => span.firstMs !== 0, () => true));
  return placedBefore || [...rectChunks(boardChunks(settings.width, settings.height))].some((chunk) => session.board.tilesOf(chunk)?.some((colour) => colour !== 0));
}

/** A list of palettes, and a button that adds one from a file. onChoose gets the first palette at once, and then each chosen one. */
export function paletteChoice(desk: Desk, choices: Record<string, Palette>, onChoose: (palette: Palette) => void): Child[] {
  const choice = select(Object.entries(choices).map(([key, palette]) => [key, `${t(`setup.palette.${key}`)} (${usable(palette).length})`]));
  const choose = () => onChoose(choices[choice.value]!);
  const load = fileButton(desk, t("setup.loadPalette"), "", FILE_MEGABYTES_MAX, async (file) => {
    const palette = (choices["file"] = await upload<PaletteEntry[]>(desk, "palette/parse", file));
    choice.querySelector('[value="file"]')?.remove();
    choice.append(h("option", { value: "file" }, `${file.name} (${usable(palette).length})`));
    choice.value = "file";
    choose();
  });
  choice.addEventListener("change", choose);
  choose();
  return [field(t("setup.paletteLabel"), choice), load];
}

function paletteForm(desk: Desk): HTMLElement {
  const draft = new Draft(desk);
  const current = draft.seen.palette;
  let selected: Palette = current;
  const chosen = () => (keep.checked ? extended(draft.seen.palette, selected) : selected);
  const show = () => preview.replaceChildren(swatches(usable(chosen())));
  const keep = h("input", { type: "checkbox", change: show });
  const effects = stack(check(keep, t("setup.keepColours")), hint(t("setup.paletteHint")));
  const preview = stack();
  const [list, load] = paletteChoice(desk, { current, ...PRESETS }, (palette) => {
    selected = palette;
    effects.hidden = palette === current;
    show();
  });
  const save = async () => {
    const { seen } = draft;
    const palette = (await isPainted(desk)) ? extended(closed(seen.palette), chosen()) : replaced(seen.palette, chosen());
    const base = { ...desk.settings, palette: seen.palette };
    const change = changeNow(base, { palette: withinLimit(palette) });
    const run = () => draft.apply(change, base);
    const body = await spoiledTemplates(desk, palette).catch(() => [warning(t("setup.spoilsUnknown"))]);
    if (body.length === 0) return run();
    desk.openStep({ title: question(t("setup.changeColours")), body, action: { label: t("setup.changeColours"), variant: "danger", run } });
  };
  return draft.form(list!, preview, load!, effects, desk.submit(t("setup.save"), save));
}

function colourForm(desk: Desk): HTMLElement {
  const draft = new Draft(desk);
  const colour = h("input", { type: "color", value: "#808080" });
  const input = () => name.setCustomValidity(new Blob([name.value]).size > NAME_BYTES_MAX ? t("setup.tooLong") : "");
  const name = h("input", { autocomplete: "off", input });
  const add = () => {
    const entry = { name: name.value.trim() || colour.value.toUpperCase(), rgb: parseInt(colour.value.slice(1), 16) };
    if (usable(desk.settings.palette).some((e) => e.rgb === entry.rgb)) throw new Refused(t("setup.hasColour"), "");
    const palette = withinLimit(extended(desk.settings.palette, [entry]));
    return draft.apply(changeNow(desk.settings, { palette }), desk.settings);
  };
  const form = draft.form(
    h("div", { class: "desk-inline" }, field(t("setup.newColour"), colour), field(t("setup.colourName"), name)),
    desk.submit(t("setup.addColour"), add, ""),
  );
  form.classList.add("setup-colour");
  return form;
}

export function withinLimit(palette: readonly PaletteEntry[]): readonly PaletteEntry[] {
  if (palette.length > PALETTE_MAX) throw new Refused(t("setup.tooManyColours", { n: PALETTE_MAX }), "");
  return palette;
}

export function swatches(palette: readonly PaletteEntry[]): HTMLElement {
  const chips = palette.map(({ name, rgb }) => {
    const chip = h("span", { class: "chip", title: colourName(name) });
    chip.style.setProperty("--rgb", css(rgb));
    return chip;
  });
  return h("span", { class: "setup-swatches", role: "img", "aria-label": chips.map((chip) => chip.title).join(", ") }, ...chips);
}
