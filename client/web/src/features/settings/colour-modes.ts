// Adjusts palette colours (0xRRGGBB) for colour blindness (daltonization), or gives them more contrast.

import { COLOUR_MODES, toLinear, type ColourMode, type Recolour, type RGB } from "../../page/base/colours.ts";

// Simulates each kind of colour blindness in linear RGB (Machado, Oliveira and Fernandes 2009, severity 1).
const SIMULATION: Readonly<Record<"protan" | "deutan" | "tritan", readonly RGB[]>> = {
  protan: [[0.152286, 1.052583, -0.204868], [0.114503, 0.786281, 0.099216], [-0.003882, -0.048116, 1.051998]],
  deutan: [[0.367322, 0.860646, -0.227968], [0.280085, 0.672501, 0.047413], [-0.01182, 0.04294, 0.968881]],
  tritan: [[1.255528, -0.076749, -0.178779], [-0.078411, 0.930809, 0.147602], [0.004733, 0.691367, 0.3039]],
};

// Moves the lost colour information into channels that the viewer can see.
const SHIFT: Readonly<Record<"protan" | "deutan" | "tritan", readonly RGB[]>> = {
  protan: [[0, 0, 0], [0.7, 1, 0], [0.7, 0, 1]],
  deutan: [[1, 0.7, 0], [0, 0, 0], [0, 0.7, 1]],
  tritan: [[1, 0, 0.7], [0, 1, 0.7], [0, 0, 0]],
};

function encoded(v: number): number {
  const c = Math.min(1, Math.max(0, v));
  return Math.round(255 * (c <= 0.0031308 ? c * 12.92 : 1.055 * c ** (1 / 2.4) - 0.055));
}

function multiply(m: readonly RGB[], [r, g, b]: RGB): RGB {
  const row = (i: number) => m[i]![0] * r + m[i]![1] * g + m[i]![2] * b;
  return [row(0), row(1), row(2)];
}

function fromLinear([r, g, b]: RGB): number {
  return (encoded(r) << 16) | (encoded(g) << 8) | encoded(b);
}

/** Returns a colour as it appears with a kind of colour blindness. */
export function simulate(rgb: number, kind: "protan" | "deutan" | "tritan"): number {
  return fromLinear(multiply(SIMULATION[kind], toLinear(rgb)));
}

/** The colour to show for a palette entry. */
export function display(rgb: number, mode: ColourMode): number {
  if (mode === "painted") return rgb;
  const original = toLinear(rgb);
  if (mode === "contrast") {
    // Brighten light colours and darken dark ones.
    const light = 0.2126 * original[0] + 0.7152 * original[1] + 0.0722 * original[2];
    const factor = light > 0.18 ? 1.35 : 0.55;
    return fromLinear([original[0] * factor, original[1] * factor, original[2] * factor]);
  }
  const simulated = multiply(SIMULATION[mode], original);
  const error: RGB = [original[0] - simulated[0], original[1] - simulated[1], original[2] - simulated[2]];
  const shift = multiply(SHIFT[mode], error);
  return fromLinear([original[0] + shift[0], original[1] + shift[1], original[2] + shift[2]]);
}

/** One function for each mode. The page repaints only when it gets another one. */
export const recolourings: ReadonlyMap<ColourMode, Recolour> = new Map(
  COLOUR_MODES.map((mode) => [mode, (rgb) => display(rgb, mode)]),
);
