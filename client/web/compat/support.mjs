// Tells which of the oldest supported browsers (browsers.json) lack a feature, according to MDN's browser-compat-data.

import { createRequire } from "node:module";

const require = createRequire(import.meta.url);
const data = require("@mdn/browser-compat-data");
const oldest = require("../browsers.json");

/** Returns MDN's entry for a key such as "api.URLSearchParams.size", or undefined. */
export function entryOf(key) {
  return key.split(".").reduce((entry, name) => (entry && Object.hasOwn(entry, name) ? entry[name] : undefined), data);
}

/** Turns a version such as "15.6" or "≤16" into a number that sorts. */
function rank(version) {
  const [major, minor = 0] = version.replace("≤", "").split(".");
  return 1000 * Number(major) + Number(minor);
}

/** Reports whether one of MDN's statements says that a version has the feature, under its standard name and by default. */
function covers(statement, version) {
  const { version_added: added, version_removed: removed, prefix, alternative_name, flags } = statement;
  if (prefix || alternative_name || flags || !added || added === "preview") return false;
  return rank(added) <= rank(version) && !(removed && rank(removed) <= rank(version));
}

/** Returns the browsers that lack a feature, such as "safari 15.6". There are none for a key that MDN does not know. */
export function lacking(key) {
  const support = entryOf(key)?.__compat?.support;
  if (support === undefined) return [];
  return Object.entries(oldest)
    .filter(([browser, version]) => ![support[browser]].flat().some((statement) => covers(statement, version)))
    .map((pair) => pair.join(" "));
}
