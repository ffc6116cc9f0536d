// Shows messages above the board, one at a time: the newest covers the others until it goes (style.css).
// Features bundle this file, so it must keep no state.

const TICK_MS = 1000;
/** News that was covered for this long is no longer news. */
const COVERED_MS_MAX = 120_000;

/**
 * Shows a banner in place of any other with its ID, and removes it after shownMs.
 * That time stands still while the tab is hidden or the banner has the focus. It also does while a newer banner covers
 * this one, up to COVERED_MS_MAX.
 */
export function addBanner(banner: HTMLElement, shownMs = Infinity): void {
  document.getElementById(banner.id)?.remove();
  document.querySelector(".banners")!.append(banner);
  let leftMs = shownMs;
  let coveredMs = 0;
  const timer = setInterval(() => {
    if (banner.matches(":has(~ .banner:not([hidden]))")) coveredMs += TICK_MS;
    else if (!document.hidden && !banner.matches(":focus-within")) leftMs -= TICK_MS;
    const isStale = shownMs < Infinity && coveredMs >= COVERED_MS_MAX;
    if (leftMs <= 0 || isStale) banner.remove();
    if (!banner.isConnected) clearInterval(timer);
  }, TICK_MS);
}
