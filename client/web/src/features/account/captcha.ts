// The captcha for newcomers, which is Cloudflare Turnstile. The page loads it only after the server has asked for it.

import { h, Refused, t, url } from "../../app.js";
import type { SignInOptions } from "../../protocol/api.gen.ts";
import { isOpen, showAndWait } from "./dialog.ts";
import { post } from "./server.ts";

/** The provider's script gets this long to load. Then the player is told to try again. */
const LOAD_MS_MAX = 15_000;
/** The width of the normal widget. A narrower dialog gets the compact one. */
const WIDGET_PX = 300;
/** After an error, the widget tries again RETRY_MS later. The player is told when ATTEMPTS_MAX have failed. */
const ATTEMPTS_MAX = 3;
const RETRY_MS = 2000;
/**
 * How the codes begin that no retry helps: a wrong key or host name, an unsupported browser, a wrong clock.
 * See https://developers.cloudflare.com/turnstile/troubleshooting/client-side-errors/error-codes/.
 */
const LASTING_ERROR = /^(100|105|110[1-5]|120|2000|2001|400)/;
/** Marks a tab that has reloaded for the captcha, so that it does not do so for ever. */
const RELOADED = "#sign-in=captcha";

interface Turnstile {
  render(container: HTMLElement, options: Record<string, unknown>): string;
  remove(widget: string): void;
}
const provider = window as { turnstile?: Turnstile; placedCaptchaLoaded?: () => void };

let mayReload = true;

/** Tells this module with which link the dialog has opened. */
export function noteLink(hash: string): void {
  if (hash === RELOADED) mayReload = false;
}

const failure = (key: string) => new Refused(t(key), "");
const asksForCaptcha = (err: unknown) => err instanceof Refused && err.code === "captcha";

/** Sends a request that may create an identity. If the server asks for a captcha, it shows one and repeats the request. */
export async function postAsNewcomer<Answer>(path: string, body: object = {}): Promise<Answer> {
  try {
    return await post<Answer>(path, body);
  } catch (err) {
    if (!asksForCaptcha(err) || !isOpen()) throw err;
  }
  const { captcha } = (await (await fetch(url("sign-in"))).json()) as SignInOptions;
  return post<Answer>(path, body, captcha && (await solve(captcha.script_url, captcha.site_key))); // the host may have turned it off
}

/** Shows the widget in the dialog, and returns its token. */
async function solve(scriptURL: string, sitekey: string): Promise<string> {
  const box = h("div", { id: "captcha" }, h("p", { role: "status" }, t("account.checking")));
  let widget: string | undefined;
  const solved = load(scriptURL).then((turnstile) => new Promise<string>((resolve, reject) => {
    if (!box.isConnected) return; // the player has closed the dialog
    const fail = () => reject(failure("account.captchaFailed"));
    let errors = 0;
    const noteError = (code: string) => {
      errors++;
      if (errors >= ATTEMPTS_MAX || LASTING_ERROR.test(code)) fail();
      return true; // tells the widget that the error is handled
    };
    widget = turnstile.render(box.appendChild(h("div", {})), {
      sitekey,
      language: document.documentElement.lang,
      size: box.clientWidth < WIDGET_PX ? "compact" : "normal",
      callback: resolve,
      "retry-interval": RETRY_MS,
      "error-callback": noteError,
      "unsupported-callback": fail,
    });
  }));
  try {
    return await showAndWait(box, solved);
  } finally {
    if (widget !== undefined) provider.turnstile?.remove(widget);
    box.remove();
  }
}

/** Loads the provider's script, unless the page has it. */
function load(scriptURL: string): Promise<Turnstile> {
  if (provider.turnstile) return Promise.resolve(provider.turnstile);
  const script = h("script", { src: `${scriptURL}?render=explicit&onload=placedCaptchaLoaded` });
  // A page from before the captcha was turned on has a Content-Security-Policy that forbids the script.
  const reload = (e: SecurityPolicyViolationEvent) => {
    if (!mayReload || !e.blockedURI.startsWith(new URL(scriptURL).origin)) return;
    history.replaceState(history.state, "", RELOADED);
    location.reload();
  };
  document.addEventListener("securitypolicyviolation", reload);
  return new Promise((resolve, reject) => {
    const fail = () => reject(failure("account.captchaAway"));
    provider.placedCaptchaLoaded = () => resolve(provider.turnstile!);
    script.addEventListener("error", fail);
    setTimeout(fail, LOAD_MS_MAX);
    document.head.append(script);
  });
}
