// Reads coordinates that a player has typed or pasted. It uses no DOM.

import { viewOfLink } from "../../page/board/address.ts";
import type { Point } from "../../protocol/grid.ts";

/** Numbers with nothing but a separator between them: a space, any script's punctuation or dash, or a Latin or Cyrillic x. Brackets are none. */
const NUMBERS = /\d+(?:(?:\s*[\p{Po}\p{Pd}\p{Sm}ーxх]\s*|\s+)\d+)*/giu;

/** Returns the value of a decimal digit of any script. Unicode lists each script's digits in a row, from 0 to 9. */
function digitValue(digit: string): number {
  const code = digit.codePointAt(0)!;
  let before = 0;
  while (/\p{Nd}/u.test(String.fromCodePoint(code - before - 1))) before++;
  return before % 10;
}

/**
 * Parses a tile from user input: two numbers, possibly inside a sentence, or "x=12 y=34", or a link. Returns null unless the text names
 * exactly one tile on the board.
 */
export function parseTile(text: string, width: number, height: number): Point | null {
  // Keyboards type full-width forms and their own digits. Copied text may have invisible marks of its direction.
  const plain = text.normalize("NFKC").replace(/\p{Cf}/gu, "").replace(/\p{Nd}/gu, (digit) => String(digitValue(digit)));
  const tile = tileOf(plain.trim());
  return tile !== null && tile.x < width && tile.y < height ? tile : null;
}

function tileOf(text: string): Point | null {
  const view = viewOfLink(text);
  if (view !== null) return { x: Math.floor(view.x), y: Math.floor(view.y) };
  const [x, y] = ["x", "y"].map((name) => new RegExp(`(?:^|[^a-z])${name}\\s*[=:]?\\s*(\\d+)`, "i").exec(text)?.[1]);
  if (x !== undefined && y !== undefined) return { x: Number(x), y: Number(y) };
  if (/=|:\/\//.test(text)) return null; // a link to something else
  // Inside a longer text, "0.62" is a zoom and not a pair.
  const isPair = (run: string) => run.match(/\d+/g)!.length === 2 && (run === text || !run.includes("."));
  const pairs = [...text.matchAll(NUMBERS)].filter((m) => isPair(m[0]));
  if (pairs.length !== 1 || /[-−]$/.test(text.slice(0, pairs[0]!.index))) return null;
  const [first, second] = pairs[0]![0].match(/\d+/g)!.map(Number);
  return { x: first!, y: second! };
}
