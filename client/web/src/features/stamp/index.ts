// Stamps: a host puts a picture on the board from the desk. This file takes the picture, and step.ts positions it.

import { addTexts, h, t } from "../../app.js";
import type { Desk } from "../desk/desk.ts";
import { holdsFinalPicture } from "../desk/finished-event.ts";
import { hint, type Child } from "../desk/widgets.ts";
import { loadImage, readImage } from "../templates/picture.ts";
import templateTexts from "../templates/texts.json";
import { StampStep } from "./step.ts";
import texts from "./texts.json";

addTexts(templateTexts); // for the errors of reading a picture
addTexts(texts);

let shown: { readonly desk: Desk; readonly button: HTMLElement } | undefined;

// While the button or a picture is visible, a file may be dropped anywhere on the page.
const mayDrop = (e: DragEvent) => !e.defaultPrevented && (shown?.button.offsetParent || document.getElementById("stamp-frame")) && e.dataTransfer?.types.includes("Files");
addEventListener("dragover", (e) => {
  if (mayDrop(e)) e.preventDefault();
});
addEventListener("drop", (e) => {
  if (!mayDrop(e)) return;
  e.preventDefault();
  void open(shown!.desk, e.dataTransfer!.files[0]);
});

/** Returns the controls that take a picture. */
export function chooser(desk: Desk): Child[] {
  const input = h("input", { type: "file", accept: "image/*", hidden: true });
  input.addEventListener("change", () => {
    void open(desk, input.files?.[0]);
    input.value = ""; // so that the same file can be chosen again
  });
  shown = { desk, button: desk.button(t("stamp.choose"), () => input.click(), "main") };
  return [hint(t("stamp.intro"), matchMedia("(pointer: fine)").matches ? ` ${t("stamp.drop")}` : ""), shown.button, input];
}

async function open(desk: Desk, file: File | undefined): Promise<void> {
  if (file === undefined) return;
  const url = URL.createObjectURL(file);
  desk.notice.replaceChildren();
  try {
    // A stamp for the next event would spoil this picture, and the start of that event would then clear the stamp.
    if (await holdsFinalPicture(desk)) return desk.showNotice("bad", t("stamp.final"));
    const image = await loadImage(url);
    const palette = desk.settings.palette.filter((e) => !e.closed).map((e) => ({ ...e, closed: false })); // the server uses no closed colour either
    new StampStep(desk, await readImage(image, palette), image, palette).open();
  } catch (err) {
    desk.showNotice("bad", (err as Error).message);
  } finally {
    URL.revokeObjectURL(url);
  }
}
