// What players do to their own account: replacing its link, and erasing it.

import { h, Refused, request, t } from "../../app.js";
import type { AccountPage } from "../../page/features.ts";
import { randomKey } from "../../page/base/changes.ts";
import { isErased } from "../../page/base/names.ts";
import type { MyGroups } from "../../protocol/api.gen.ts";
import { button, confirm, linkPanel, show, unsaved, type Part } from "./dialog.ts";
import { forgetSecret, savedSecret, saveSecret } from "./link-secret.ts";
import { fetchState, localLink, post, type State } from "./server.ts";

/** How often a replacement without an answer is sent, and the pause in between. Then the player sees the error. */
const REPLACE_ATTEMPTS_MAX = 3;
const REPLACE_RETRY_MS = 1000;
/** These codes mean that a secret leads to no valid link. */
const NO_NEW_LINK = ["token", "refused", "forbidden", "invite", "auth"];

/** Whether an identity provider or a proxy signs people in. */
export const isExternal = ({ auth }: State) => auth === "jwt" || auth === "proxy";

/** The buttons that fit the user. A name without an owner has none, because other people may use it too. back shows the first step again. */
export function ownAccountButtons(page: AccountPage, state: State, back: () => void): Part {
  const { user, anonymous, link } = state;
  if (user === "" || isErased(user) || !(anonymous || link !== "" || isExternal(state))) return false;
  const ask = (label: string, texts: string[], action: () => Promise<void>) =>
    confirm(label, texts, back, () => action().catch(explainUnsaved));
  const askToReplace = async () => {
    const secret = randomKey(); // the same for each try
    const texts = [t("account.replaceEffect"), ...(state.invited ? [t("account.replaceEndsCard")] : [])];
    ask(t("account.replace"), texts, () => replaceLink(page, secret));
  };
  const askToErase = async () => {
    const texts = [
      t(state.name_stays ? "account.eraseHides" : "account.eraseEffect"),
      ...(anonymous ? [] : await effectsOnGroups()),
      ...(state.auth === "accounts" ? [t("account.eraseAccount")] : []),
      t("account.final"),
    ];
    ask(t("account.erase"), texts, () => erase(page, user));
  };
  return h("div", { class: "own-account" },
    link === "" ? "" : button("replace-link", `${t("account.replace")}…`, askToReplace),
    button("erase-me", `${t("account.erase")}…`, askToErase),
  );
}

/** Says what the player's erasure does to each of their groups. */
async function effectsOnGroups(): Promise<string[]> {
  try {
    const mine = (await (await request("me/group", { cache: "no-store" })).json()) as MyGroups;
    return [
      ...(mine.erasure_dissolves ?? []).map((group) => t("account.eraseEndsGroup", { group })),
      ...(mine.erasure_renames ?? []).map((group) => t("account.eraseRenamesGroup", { group })),
    ];
  } catch (err) {
    if (err instanceof Refused && err.code === "groups_off") return [];
    throw err;
  }
}

/** The dialog's usual text for a failed store is about choosing a name. */
function explainUnsaved(err: unknown): never {
  throw err instanceof Refused && unsaved(err) ? new Refused(t("account.unconfirmed"), "") : err;
}

async function replaceLink(page: AccountPage, secret: string): Promise<void> {
  saveSecret(secret);
  const { link } = await page.disconnected(() => postReplacement(secret));
  forgetSecret();
  show({ title: t("account.newLink"), text: t("account.replaced"), parts: [linkPanel(localLink(link), true)] });
}

/** Repeats the request while no answer arrives, because the player is signed out until one does. */
async function postReplacement(secret: string): Promise<{ link: string }> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await post("link/replace", { secret });
    } catch (err) {
      const isAnswer = err instanceof Refused && err.code !== "" && !unsaved(err);
      if (isAnswer || attempt === REPLACE_ATTEMPTS_MAX) throw err;
    }
    await new Promise((resolve) => setTimeout(resolve, REPLACE_RETRY_MS));
  }
}

/**
 * Signs a player in again who has never got the answer to "Replace my link", and shows their new link.
 * It reports whether it has done so.
 */
export async function resumeReplacement(page: AccountPage, state: State): Promise<boolean> {
  const secret = savedSecret();
  if (secret === "") return false;
  if (state.link === "") { // otherwise the request would replace the link of whoever is signed in
    try {
      await replaceLink(page, secret);
      return true;
    } catch (err) {
      if (!(err instanceof Refused && NO_NEW_LINK.includes(err.code))) throw err;
    }
  }
  forgetSecret();
  return false;
}

async function erase(page: AccountPage, user: string): Promise<void> {
  try {
    await page.disconnected(() => post("me/erase", { name: user }).then(() => page.leave(t("account.erased"))));
  } catch (err) {
    if (!(err instanceof Refused) || err.code !== "refused") throw err;
    // This code has two causes: the user is the only host, or the name is not the current one.
    throw new Refused(t((await fetchState()).user === user ? "account.onlyHost" : "account.outdated"), "");
  }
}
