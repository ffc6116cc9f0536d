// The script of the page and of its painter's worker: one file, so that both are always of one version and the second comes out of the
// browser's cache.

import { openPage } from "./page/main.ts";
import { work, type Bench } from "./engine/start-engine.ts";

if (typeof document === "undefined") work(self as unknown as Bench);
else void openPage();
