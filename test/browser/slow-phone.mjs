// The phone of TestFullSize (full_size_test.go), and how its scripts print figures.

export const SLOW_PHONE = { viewport: { width: 390, height: 664 }, deviceScaleFactor: 3, isMobile: true, hasTouch: true };

/** Gives a page a quarter of the CPU's speed and a link of 10 Mbit/s. Returns its DevTools session. */
export async function slowDown(page) {
  const cdp = await page.context().newCDPSession(page);
  await cdp.send("Emulation.setCPUThrottlingRate", { rate: 4 });
  await cdp.send("Network.enable");
  const link = { offline: false, latency: 50, downloadThroughput: 10e6 / 8, uploadThroughput: -1 };
  await cdp.send("Network.emulateNetworkConditions", link);
  return cdp;
}

export const printFigure = (what, result) => console.log(`FIGURE | ${what} | ${result} |`);

/** Returns how many milliseconds an action takes. */
export async function timed(action) {
  const began = performance.now();
  await action();
  return Math.round(performance.now() - began);
}
