// The demo's counter, with the store of testdata/faulty_store.go.

import { check, ignoreFaults, shot } from "./harness.mjs";
import { openMap, SMALL_DESKTOP } from "./operators.mjs";

check("the counter shows one lost and two extra tiles", async () => {
  const page = await openMap(SMALL_DESKTOP);
  await page.waitForSelector('#counter.alarm:has(#lost:text-is("1")):has(#extra:text-is("2"))');
  await shot(page, "cluster-planted");
  ignoreFaults(/status of 50[23]|net::ERR_/);
});
