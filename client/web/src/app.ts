// The script of the page and of its painter's worker: one file, so that both are always of one version and the second comes out of the
// browser's cache.

import { openPage } from "./page/main.ts";
import { runWorker, type WorkerScope } from "./engine/start-engine.ts";

// What features may import from the running page (page/features.ts). Open pages load the features of a newer server, so only add to this list.
export { Refused, url } from "./engine/http.ts";
export { fetchPastBoard, fetchPastSpan, fetchUserHistory, problem } from "./page/api.ts";
export { copyLink } from "./page/copy.ts";
export { element, h, setText, translate } from "./page/dom.ts";
export { addTexts, colourName, numberText, spoken, t } from "./page/i18n.ts";
export { agoWords, leftWords, momentWords, userWords } from "./page/words.ts";
export { openSheet } from "./page/sheet.ts";

if (typeof document === "undefined") runWorker(self as unknown as WorkerScope);
else void openPage();
