// Tells players what in their browser stands in the way of signing in, before they choose a name.

import { h, t } from "../../app.js";
import { copyLink } from "../../page/base/copy.ts";
import { isAppBrowser } from "./app-browser.ts";
import { button, show, type Part } from "./dialog.ts";
import { roomCode } from "./server.ts";

const boardAddress = (hash: string) => new URL(`./${hash}`, document.baseURI).href;

/** The fragment of an invite or a room's link that could not be used. The address bar no longer has it. */
let unusedLink = "";

/** Says that cookies are blocked. hash is the fragment with which the dialog has opened. */
export function explainCookies(hash: string): void {
  if (/^#(invite|room)=/.test(hash)) unusedLink = hash;
  if (window.top !== window) {
    const attributes = { class: "primary", href: boardAddress(unusedLink), target: "_blank" };
    return show({ text: t("account.noFrameCookies"), parts: [h("a", attributes, t("account.ownTab"))] });
  }
  const reload = async () => { // browsers may apply the new setting only to a new page
    history.replaceState(history.state, "", unusedLink || "#sign-in=");
    location.reload();
  };
  show({ text: t("account.noCookies"), parts: [], submit: reload, submitLabel: t("account.retry") });
}

/** Returns the advice to leave an app's browser, after a reason. In other browsers, it returns false. */
export function appAdvice(reason: string): Part {
  if (!isAppBrowser(navigator.userAgent)) return false;
  const status = h("div", { role: "status" });
  const copy = async () => {
    const copied = await copyLink(boardAddress(roomCode() && `#room=${roomCode()}`));
    if (copied) status.textContent = t("account.copied");
  };
  return h("div", { id: "app-advice", class: "my-link" },
    h("p", {}, `${reason} ${t("account.leaveApp")}`),
    button("app-copy", t("account.copyAddress"), copy),
    status);
}
