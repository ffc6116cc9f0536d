// How the browser tests set up Chromium. runScript (page_test.go) passes its path and its address in the environment.

import { chromium } from "./packages.mjs";

/** Chromium's local network checks would block the script that injectScript (picture.mjs) has rewritten. */
const BLOCKING_FEATURES = ["LocalNetworkAccessChecks"];

/** Each new window would load its toolbar and address bar as web pages, and start a spare process. That triples the CPU time of opening a page. */
const COSTLY_FEATURES = [
  "InitialWebUI", "PreloadTopChromeWebUI", "SpareRendererForSitePerProcess", "WebUIOmniboxAimPopup", "WebUIOmniboxFullPopup",
  "WebUIOmniboxPopup", "WebUIReloadButton",
];

/** Returns the options for Playwright's launch functions, with more command-line arguments. Host names that end in .test lead to loopback. */
export const launchOptions = (...args) => ({
  executablePath: process.env.PLACED_CHROMIUM,
  args: [
    "--disable-gpu", "--disable-background-networking", "--host-resolver-rules=MAP *.test 127.0.0.1",
    "--enable-bfcache", // the headless shell needs this for its back-forward cache
    `--disable-features=${[...BLOCKING_FEATURES, ...COSTLY_FEATURES]}`, ...args,
  ],
});

/** Connects to the browser that this script has borrowed (browser_pool_test.go). Its `close` ends only the script's pages. */
export const connectBrowser = () => chromium.connect(process.env.PLACED_BROWSER_URL);

/** Makes a context open its pages away from the screen's corner. There, the headless shell's own mouse pointer would hover over them. */
export function avoidPointer(context) {
  const newPage = context.newPage.bind(context);
  context.newPage = async () => {
    const page = await newPage();
    const cdp = await context.newCDPSession(page);
    const { windowId } = await cdp.send("Browser.getWindowForTarget");
    await cdp.send("Browser.setWindowBounds", { windowId, bounds: { left: 10, top: 10 } });
    await cdp.detach();
    return page;
  };
}

/** Delays a page's HTTP responses by ms. That exposes a test that reads the page without waiting for an answer. */
export async function addLatency(page, ms) {
  const cdp = await page.context().newCDPSession(page);
  await cdp.send("Network.enable");
  await cdp.send("Network.emulateNetworkConditions", { offline: false, latency: ms, downloadThroughput: -1, uploadThroughput: -1 });
}
