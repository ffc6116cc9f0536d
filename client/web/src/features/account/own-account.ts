// What players do to their own account: replacing its link, and erasing it.

import { h, Refused, t } from "../../app.js";
import type { AccountPage } from "../../page/features.ts";
import { isErased } from "../../page/base/names.ts";
import { button, confirm, linkPanel, show, unsaved, type Part } from "./dialog.ts";
import { fetchState, localLink, post, type State } from "./server.ts";

/** Whether an identity provider or a proxy signs people in. */
export const isExternal = ({ auth }: State) => auth === "jwt" || auth === "proxy";

/** The buttons that fit the user. A name without an owner has none, because other people may use it too. back shows the first step again. */
export function ownAccountButtons(page: AccountPage, state: State, back: () => void): Part {
  const { user, anonymous, link } = state;
  if (user === "" || isErased(user) || !(anonymous || link !== "" || isExternal(state))) return false;
  const asks = (id: string, label: string, texts: string[], action: () => Promise<void>) =>
    button(id, `${label}…`, async () => confirm(label, texts, back, () => action().catch(explainUnsaved)));
  const effect = t(state.name_stays ? "account.eraseHides" : "account.eraseEffect");
  const erasure = [effect, ...(state.auth === "accounts" ? [t("account.eraseAccount")] : []), t("account.final")];
  return h("div", { class: "own-account" },
    link === "" ? "" : asks("replace-link", t("account.replace"), [t("account.replaceEffect")], () => replaceLink(page)),
    asks("erase-me", t("account.erase"), erasure, () => erase(page, user)),
  );
}

/** The dialog's usual text for a failed store is about choosing a name. */
function explainUnsaved(err: unknown): never {
  throw err instanceof Refused && unsaved(err) ? new Refused(t("account.unconfirmed"), "") : err;
}

async function replaceLink(page: AccountPage): Promise<void> {
  const { link } = await page.disconnected(() => post<{ link: string }>("link/replace"));
  show({ title: t("account.newLink"), text: t("account.replaced"), parts: [linkPanel(localLink(link), true)] });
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
