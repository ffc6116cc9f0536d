// Finds the features that a style sheet uses: properties and their keywords, selectors, at-rules, functions and units.

import { entryOf } from "./support.mjs";

/** The units that MDN lists under a common name. */
const UNIT_GROUPS = [
  [/^cq/, "container_query_length_units"],
  [/^dv/, "viewport_percentage_units_dynamic"],
  [/^sv/, "viewport_percentage_units_small"],
  [/^lv/, "viewport_percentage_units_large"],
];

const unitKey = (unit) => `css.types.length.${UNIT_GROUPS.find(([pattern]) => pattern.test(unit))?.[1] ?? unit}`;

function declarationKeys(property, value) {
  const keywords = value.match(/(?<![\w-])[a-z][a-z-]*/g) ?? [];
  return [`css.properties.${property}`, ...keywords.map((keyword) => `css.properties.${property}.${keyword}`)];
}

/** Each pattern comes with the function that turns its groups into MDN's keys. */
const PATTERNS = [
  [/(?<=[{;]\s*)([a-z-]+):([^;{}]*)(?=[;}])/g, declarationKeys],
  [/:([a-z-]+)(?=[^;{}]*\{)/g, (name) => [`css.selectors.${name}`]],
  [/@([a-z-]+)/g, (name) => [`css.at-rules.${name}`]],
  [/\(([a-z-]+):/g, (name) => [`css.at-rules.media.${name}`]],
  [/(?<![:\w-])([a-z-]+)\(/g, (name) => ["", "color.", "image.", "gradient."].map((group) => `css.types.${group}${name}`)],
  [/\d([a-z]+)\b/g, (unit) => [unitKey(unit)]],
];

/** Returns the uses in a style sheet as { key, offset }. */
export function styleUses(source) {
  const css = source.replace(/\/\*.*?\*\/|"[^"]*"/gs, (text) => " ".repeat(text.length));
  return PATTERNS.flatMap(([pattern, keysOf]) =>
    [...css.matchAll(pattern)].flatMap((match) =>
      keysOf(...match.slice(1)).filter(entryOf).map((key) => ({ key, offset: match.index })),
    ),
  );
}
