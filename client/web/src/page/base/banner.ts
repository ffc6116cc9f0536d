// Shows messages above the board, one at a time: the newest covers the others until it goes (style.css).
// Features bundle this file, so it must keep no state.

const TICK_MS = 1000;

/**
 * Shows a banner in place of any other with its ID, and removes it after shownMs.
 * That time stands still while the tab is hidden, a newer banner covers this one, or it has the focus.
 */
export function addBanner(banner: HTMLElement, shownMs = Infinity): void {
  document.getElementById(banner.id)?.remove();
  document.querySelector(".banners")!.append(banner);
  let leftMs = shownMs;
  const timer = setInterval(() => {
    if (!document.hidden && !banner.matches(":focus-within, :has(~ .banner:not([hidden]))")) leftMs -= TICK_MS;
    if (leftMs <= 0) banner.remove();
    if (!banner.isConnected) clearInterval(timer);
  }, TICK_MS);
}
