// Scales a logo down before it is sent. Phones upload slowly, proxies refuse large bodies, and a small server has no
// memory for a photo.

import { h, Refused, t } from "../../app.js";
import { hidesPixels } from "../templates/picture.ts";

/** A file within these limits is sent as it is. The server keeps at most half of each side. */
const BYTES_MAX = 2 * 2 ** 20;
const WIDTH_MAX = 1024;
const HEIGHT_MAX = 512;

/** Returns a small file itself, and a larger one as a small, upright PNG. An error carries a message for the host. */
export async function smallLogo(file: File): Promise<Blob> {
  const image = new Image();
  image.src = URL.createObjectURL(file);
  try {
    // Unlike createImageBitmap, an image element turns a photo upright in every browser.
    const loaded = await new Promise((resolve) => {
      image.addEventListener("load", () => resolve(image.naturalWidth * image.naturalHeight > 0));
      image.addEventListener("error", () => resolve(false));
    });
    if (!loaded && file.size > BYTES_MAX) throw new Refused(t("setup.broken"), "");
    if (!loaded) return file; // the server names the format, and says what to do
    const scale = Math.min(1, WIDTH_MAX / image.naturalWidth, HEIGHT_MAX / image.naturalHeight);
    if (scale === 1 && file.size <= BYTES_MAX) return file;
    return (await scaled(image, scale)) ?? file;
  } finally {
    URL.revokeObjectURL(image.src);
  }
}

/** Returns a PNG, or null if the browser cannot make one. The canvas has only the new size, because phones limit it. */
async function scaled(image: HTMLImageElement, scale: number): Promise<Blob | null> {
  const width = Math.max(1, Math.round(image.naturalWidth * scale));
  const height = Math.max(1, Math.round(image.naturalHeight * scale));
  const ctx = h("canvas", { width, height }).getContext("2d");
  if (ctx === null || hidesPixels(ctx)) return null;
  ctx.imageSmoothingQuality = "high";
  ctx.drawImage(image, 0, 0, width, height);
  return new Promise((resolve) => ctx.canvas.toBlob(resolve));
}
