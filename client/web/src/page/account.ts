// The account button, and links that sign people in. The dialog is in features/account and loads on first use.

import { Refused } from "../engine/http.ts";
import { fetchWholeName, signInAnonymously, type Config } from "./base/api.ts";
import { keepsCookies } from "./base/cookies.ts";
import { element, setText } from "./base/dom.ts";
import { t } from "./base/i18n.ts";
import { isAnonymous } from "./base/names.ts";
import { loadObject, saveObject } from "./base/prefs.ts";
import { isNamed, userWords } from "./base/words.ts";
import { loadFeature, type AccountPage, type Change } from "./features.ts";
import { askedToPoll, tellTabs } from "./watcher.ts";

/** A personal link, a room code, a projector's pass, or the result of signing in at a provider. */
const SIGN_IN_LINK = /^#(invite|room|pass|name|sign-in)=/;

/** Where a tab tells the others that they have to stay disconnected. */
const HOLD_KEY = "placed.hold";
/** A tab reconnects after this long, in case the tab that asked it to wait was closed. */
const HOLD_MS_MAX = 60_000;

/** Where the browser keeps the player's name, to notice a sign-in that has ended while the page was closed. */
const NAME_KEY = "placed.name";

/** A guest's tile waits this long for the session to connect as the new user. Then it is refused. */
const JOIN_MS_MAX = 15_000;

async function untilShown(): Promise<void> {
  if (document.hidden) await new Promise((shown) => document.addEventListener("visibilitychange", shown, { once: true }));
}

/** What the account button needs of the page. */
export interface AccountHost {
  /** Reconnects after signing in. */
  changed(change?: Change): void;
  /** Disconnects until changed is called. */
  hold(): void;
  /** The dialog opens. It may find a user of whom a session that polls knows nothing. */
  opening(): void;
  /** Ends the player's time in this browser (leaving.ts). */
  leave(notice?: string): Promise<never>;
  toast(text: string): void;
}

export class Account {
  /** Visitors get their anonymous identity when they need one, so that looking costs the node nothing. Otherwise they get it at once. */
  lazy = askedToPoll();
  /** Call this when the session knows the user's turn. */
  joined = () => {};
  /** Whether newcomers can only join with a card. */
  byCard = false;
  readonly #button = element("account", HTMLButtonElement);
  readonly #page: AccountHost;
  #user = "";
  #name = ""; // the whole name, once it is known
  #keepsNames = false;
  #hasLinks = false; // personal links are the way back to a name
  #changing = false; // the dialog has changed who is signed in, and the session does not know it yet
  #holdTimer = 0;
  #anonymousAllowed: boolean | null = null; // null: not known yet
  #mayJoin = false; // may ask for an anonymous identity
  #joining: Promise<void> | null = null;
  #queue = Promise.resolve(); // sign-ins run one at a time, or an anonymous cookie could replace that of a link

  constructor(page: AccountHost) {
    this.#page = page;
    this.#button.addEventListener("click", () => this.open());
    this.show("");
    this.#follow(location.hash);
    // The address follows the view, so it may have changed again since the event.
    window.addEventListener("hashchange", (e) => this.#follow(new URL(e.newURL).hash));
    window.addEventListener("storage", (e) => {
      if (e.key !== HOLD_KEY || e.newValue === null) return;
      this.#setHeld((JSON.parse(e.newValue) as { held: boolean }).held);
    });
  }

  setConfig(c: Config): void {
    this.#mayJoin = this.#anonymousAllowed = c.auth === "open" && !c.room;
    this.#keepsNames = c.auth === "open" && c.keepsNames;
    this.#hasLinks = c.auth === "open";
    this.byCard = c.byCard;
  }

  /** Whether the player is anonymous, and would keep their tiles under a name. */
  get mayKeepTiles(): boolean {
    return this.#keepsNames && isAnonymous(this.#user);
  }

  /** Handles a sign-in link, and removes it from the address bar so that nobody shares it by accident. */
  #follow(hash: string): void {
    if (!SIGN_IN_LINK.test(hash)) return;
    if (location.hash === hash) history.replaceState(history.state, "", location.pathname + location.search);
    this.open(hash);
  }

  /** Whether the visitor has no identity yet, but can have one. Most boards allow that, so it is assumed until the config arrives. */
  get guest(): boolean {
    return this.lazy && this.#user === "" && (this.#anonymousAllowed === null || this.#mayJoin || this.#joining !== null);
  }

  /**
   * Gets an anonymous identity where everybody may have one. It tries once, since a browser may refuse the cookie.
   * The promise settles when `joined` is called, or after a failure.
   */
  join(): Promise<void> {
    if (this.#joining !== null || !(this.#mayJoin || this.guest)) return this.#joining ?? Promise.resolve();
    this.#mayJoin = false;
    const joining = new Promise<void>((resolve) => {
      setTimeout((this.joined = resolve), JOIN_MS_MAX);
      // Without the cookie, the session stays signed out. A refused tile then opens the dialog, which says why.
      const signedIn = () => (this.lazy && !keepsCookies() ? resolve() : this.#changed());
      this.#queue = this.#queue.then(signInAnonymously).then(signedIn, (err) => {
        this.#mayJoin = !(err instanceof Refused) || err.code === "busy"; // the next connection tries again
        if (err instanceof Refused && err.code === "network") this.#page.toast(err.message);
        resolve();
      });
    });
    return (this.#joining = joining.then(() => void (this.#joining = null)));
  }

  /** Shows who is signed in; "" for nobody. */
  show(user: string): void {
    if (user !== "") this.#mayJoin = this.#anonymousAllowed === true;
    if (user !== this.#user) {
      if (!this.#changing) void this.#noticeSignOut(user);
      void this.#setUser(user);
    }
    this.#button.dataset["user"] = user;
    this.#button.classList.toggle("guest", this.guest); // a guest can place without the button, so it does not stand out
    setText(this.#button, user === "" ? t(this.guest ? "account.chooseTitle" : "account.signIn") : userWords(this.#name));
    this.#button.title = user === "" ? "" : isNamed(user) ? t("account.change") : t("account.chooseTitle");
  }

  /** Tells the player if they have lost their name without signing out here. user is who they become. */
  async #noticeSignOut(user: string): Promise<void> {
    const former = loadObject(NAME_KEY, { user: "" }).user;
    const endedNow = user === "" && isNamed(this.#user) && (this.byCard || this.#hasLinks);
    const endedEarlier = this.#user === "" && isAnonymous(user) && former !== "";
    if (!endedNow && !endedEarlier) return;
    const name = userWords(this.#name || former);
    await untilShown();
    this.#page.toast(this.byCard ? t("account.signedOut") : t("account.linkEnded", { user: name }));
  }

  /** Tells the player that the staff has renamed them. A hidden page waits until it is shown. */
  async renamed(former: string, user: string): Promise<void> {
    if (!isNamed(former)) return; // they chose the name themselves
    await this.#setUser(user);
    await untilShown();
    if (user === this.#user) this.#page.toast(t("account.renamed", { user: this.#name }));
  }

  async #setUser(user: string): Promise<void> {
    this.#user = this.#name = user;
    this.#changing = false;
    saveObject(NAME_KEY, { user: isNamed(user) ? user : "" });
    const name = await fetchWholeName(user);
    if (user !== this.#user) return;
    this.#name = name;
    this.show(user);
  }

  /**
   * The server closes the user's sessions before its answer arrives. A tab that reconnected then would send the old cookie, and the
   * refusal would delete the new one. So all tabs of this browser stay disconnected until the answer is in.
   */
  #disconnected<T>(request: () => Promise<T>): Promise<T> {
    const setHeldInAllTabs = (held: boolean) => {
      saveObject(HOLD_KEY, { held, atMs: Date.now() }); // only a new value fires the event
      this.#setHeld(held);
    };
    setHeldInAllTabs(true);
    return request().finally(() => setHeldInAllTabs(false));
  }

  #setHeld(held: boolean): void {
    clearTimeout(this.#holdTimer);
    if (!held) return this.#page.changed();
    this.#page.hold();
    this.#holdTimer = window.setTimeout(() => this.#page.changed(), HOLD_MS_MAX);
  }

  #changed(change?: Change): void {
    this.#changing = true;
    tellTabs({ named: change === "named" });
    this.#page.changed(change);
  }

  open(hash = ""): void {
    const page: AccountPage = {
      ...this.#page, changed: (change) => this.#changed(change), disconnected: (request) => this.#disconnected(request),
    };
    this.#queue = this.#queue
      .then(() => this.#page.opening())
      .then(() => loadFeature("account"))
      .then((feature) => feature.open(page, hash))
      .catch((err) => this.#page.toast(err instanceof Refused ? err.message : t("error.unreachable")));
  }
}
