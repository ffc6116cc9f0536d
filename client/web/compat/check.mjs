// Fails if the page or the atlas uses a web API or a CSS feature that one of the oldest supported browsers lacks.
// optional.json lists the features that the page can do without. A key covers all keys below it, and "files" limits it to those.
//
// It does not see what only a string or an option names, such as an event, a selector in a script, or an HTML attribute.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { scriptUses } from "./scripts.mjs";
import { styleUses } from "./styles.mjs";
import { lacking } from "./support.mjs";

const web = fileURLToPath(new URL("..", import.meta.url));
const atlas = join(web, "../../services/archive/site");
const read = (path) => readFileSync(path, "utf8");
const isUnsupported = ({ key }) => lacking(key).length > 0;
const lineOf = ({ path, offset }) => read(path).slice(0, offset).split("\n").length;

function usesOfStyleSheets(paths) {
  return paths.flatMap((path) => styleUses(read(path)).map((use) => ({ path, ...use })));
}

/** Checks the check: it must find exactly what the comments in the samples name. An update of TypeScript could blind it. */
function checkSamples() {
  const [script, style] = ["sample.ts", "sample.css"].map((name) => join(web, "compat/testdata", name));
  const uses = [...scriptUses(join(web, "compat/testdata/tsconfig.json"), () => true), ...usesOfStyleSheets([style])];
  const found = uses.filter(isUnsupported).map(({ key }) => key);
  const expected = (read(script) + read(style)).match(/(?<=lacks )\S+/g);
  assert.deepEqual(found.sort(), expected.sort());
}

function findUses() {
  const sources = readdirSync(join(web, "src"), { recursive: true }).map((name) => join(web, "src", name));
  const styleSheets = [join(web, "style.css"), join(atlas, "page/style.css"), ...sources.filter((path) => path.endsWith(".css"))];
  return [
    ...scriptUses(join(web, "tsconfig.json"), (path) => sources.includes(path)),
    ...scriptUses(join(atlas, "tsconfig.json"), () => true),
    ...usesOfStyleSheets(styleSheets),
  ];
}

function findFaults() {
  const optional = JSON.parse(read(join(web, "compat/optional.json")));
  const unused = new Set(Object.keys(optional));
  const faults = [];
  for (const use of findUses().filter(isUnsupported)) {
    const file = relative(web, use.path);
    const covers = ([key, { files }]) => `${use.key}.`.startsWith(`${key}.`) && (files?.includes(file) ?? true);
    const exception = Object.entries(optional).find(covers);
    if (exception !== undefined) unused.delete(exception[0]);
    else faults.push(`${file}:${lineOf(use)}: ${use.key} is missing in ${lacking(use.key).join(", ")}`);
  }
  return [...faults, ...[...unused].map((key) => `compat/optional.json: remove ${key}, which needs no exception`)];
}

checkSamples();
const faults = findFaults();
if (faults.length > 0) {
  console.error(faults.join("\n"));
  console.error("Use something that these browsers have. Or add a fallback, and name it in client/web/compat/optional.json.");
  process.exitCode = 1;
}
