// The entry point of both the page and the engine's worker. They share one file, so the browser downloads it only
// once. Begin reading with page/main.ts or engine/engine.ts.

import { runWorker, type WorkerScope } from "./engine/start-engine.ts";
import { openPage } from "./page/main.ts";

// What features may import from the running page (page/features.ts).
export { Refused, REVALIDATE, url } from "./engine/http.ts";
export { problem, request, showsCompleteHistories } from "./page/base/api.ts";
export { element, h, setText, translate } from "./page/base/dom.ts";
export { addTexts, colourName, numberText, spoken, t } from "./page/base/i18n.ts";
export { leftWords, momentWords, userWords } from "./page/base/words.ts";
export { serverNow } from "./page/base/time.ts";
export { decodeBoard } from "./protocol/wire.ts";

if (typeof document === "undefined") runWorker(self as unknown as WorkerScope);
else {
  document.documentElement.dataset["ownScript"] = "1"; // without it, reload/failed-start.ts reloads the page
  void openPage();
}
