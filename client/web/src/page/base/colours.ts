// Converts palette colours (0xRRGGBB) for display. The feature "settings" adjusts them for the modes other than "painted".

export const COLOUR_MODES = ["painted", "protan", "deutan", "tritan", "contrast"] as const;
export type ColourMode = (typeof COLOUR_MODES)[number];

/** Returns the colour to show for a palette entry. */
export type Recolour = (rgb: number) => number;
export const asPainted: Recolour = (rgb) => rgb;

export type RGB = readonly [number, number, number];

function linear(v: number): number {
  const c = v / 255;
  return c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4;
}

export function toLinear(rgb: number): RGB {
  return [linear(rgb >> 16), linear((rgb >> 8) & 0xff), linear(rgb & 0xff)];
}

/** 0xRRGGBB as CSS. */
export function css(rgb: number): string {
  return "#" + rgb.toString(16).padStart(6, "0");
}

/** Converts 0xRRGGBB to an ImageData pixel, 0xAABBGGRR. */
export function word(rgb: number): number {
  return (0xff000000 | ((rgb & 0xff) << 16) | (rgb & 0xff00) | (rgb >> 16)) >>> 0;
}

/** Reports whether a colour needs dark text. */
export function isLight(rgb: number): boolean {
  const [r, g, b] = toLinear(rgb);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b > 0.18;
}
