// Runs a Chromium for many scripts, until SIGTERM. It prints the address at which they connect. Run by browser_pool_test.go.

import { chromium } from "./packages.mjs";
import { launchOptions } from "./chromium.mjs";

const server = await chromium.launchServer({
  ...launchOptions(),
  host: "127.0.0.1",
  ignoreDefaultArgs: ["--disable-back-forward-cache"], // real browsers have this cache
});
console.log(server.wsEndpoint());
