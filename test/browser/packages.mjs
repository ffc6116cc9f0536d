// The npm packages of the browser tests. They are installed with the page's other tools, in client/web.
import { createRequire } from "node:module";

const require = createRequire(new URL("../../client/web/package.json", import.meta.url));

export const { chromium } = require("playwright-core");

/** Libraries that playwright-core bundles, such as PNG, ws and wsServer. */
export const bundled = require("playwright-core/lib/utilsBundle");

/** The path of the script that checks a page's accessibility. */
export const axePath = require.resolve("axe-core/axe.min.js");
