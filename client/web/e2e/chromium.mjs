// How the browser tests launch Chromium. runScript (page_test.go) passes its path in the environment.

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
    `--disable-features=${[...BLOCKING_FEATURES, ...COSTLY_FEATURES]}`, ...args,
  ],
});
