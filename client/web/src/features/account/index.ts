// Signing in and out: by a chosen name, a personal link, a room code, or an account at a provider.

import { addTexts, h, Refused, request, t, url, userWords } from "../../app.js";
import { keepsCookies } from "../../page/base/cookies.ts";
import { isStaff } from "../../page/base/dom.ts";
import type { AccountPage, Change } from "../../page/features.ts";
import type { Me, SignedIn } from "../../protocol/api.gen.ts";
import { setArriving } from "./arrival.ts";
import { noteLink, postAsNewcomer } from "./captcha.ts";
import { CARD_CODE_LENGTH, cardField, isCardCode, lettersOf, ROOM_CODE_LENGTH, sendCard } from "./card-code.ts";
import { goToDestination, restoreDestination, saveDestination } from "./destination.ts";
import { button, close, confirm, errorWords, field, linkPanel, show, showError, unsaved, type Part } from "./dialog.ts";
import { linkFrom, openTab } from "./frame.ts";
import { hideGate } from "./gate.ts";
import { isLinkSaved, setLinkSaved } from "./link-saved.ts";
import { appAdvice, explainCookies } from "./obstacles.ts";
import { isExternal, ownAccountButtons, resumeReplacement } from "./own-account.ts";
import { redeemPass } from "./projector-pass.ts";
import { fetchState, HostNeedsName, post, roomCode, setRoomCode, type State } from "./server.ts";
import texts from "./texts.json";

export { checkGate as gate } from "./gate.ts";

addTexts(texts);

/** Why signing in at a provider can fail (transport/auth/accounts/outcome.go). */
const FAILURES = ["denied", "expired", "away", "busy", "limited", "revoked", "outsider", "new"];

/** Opens the dialog, or acts on the fragment of a sign-in link. */
export async function open(page: AccountPage, hash: string): Promise<void> {
  if (hash.startsWith("#pass=")) return redeemPass(hash);
  if (/^#(name|sign-in)=/.test(hash)) restoreDestination();
  if (hash === "#sign-in=done") return goToDestination();
  const state = await fetchState();
  if (state.user === "" && !isExternal(state) && !keepsCookies()) return explainCookies(hash);
  if (/^(#room=|$)/.test(hash) && (await resumeReplacement(page, state))) return hideGate();
  noteLink(hash);
  const changed = (change?: Change) => {
    hideGate();
    page.changed(change);
  };
  const steps = new Steps({ ...page, changed }, state, state.anonymous && (await hasPlaced()));
  const link = new URLSearchParams(hash.slice(1));
  const [invite, room, name, failure] = ["invite", "room", "name", "sign-in"].map((key) => link.get(key) ?? undefined);
  const typed = link.get("typed"); // at the gate of a private board
  try {
    if (typed !== null) await steps.followTyped(typed);
    else if (invite !== undefined) await steps.followInvite(/^[\w-]*/.exec(invite)![0]); // chat programs add punctuation to links
    else if (room !== undefined) await steps.enterRoom(room);
    else if (name !== undefined && state.auth === "accounts") steps.nameAccount(name);
    else steps.start();
    if (failure !== undefined && FAILURES.includes(failure)) showError(t(`account.${failure}`, { n: Number(link.get("days")) }));
  } catch (err) {
    steps.start();
    showError(errorWords(err));
  }
}

/** Reports whether the signed-in user has placed a tile; if in doubt, yes. */
async function hasPlaced(): Promise<boolean> {
  try {
    const { turn = 1 }: Me = await (await request("me", { cache: "no-store" })).json();
    return turn > 1;
  } catch {
    return true;
  }
}

/** The server checks a name's length. maxlength counts UTF-16 units, so it would cut some valid names. */
const nameField = (value = "", label = t("account.name")) => field("name", label, { value, autocomplete: "nickname" });

function roomField(needed: boolean): HTMLElement {
  const { input, row } = field("room-code", t("account.room"), { value: roomCode(), autocapitalize: "characters" });
  // A card's code must not stay in the storage of a shared computer.
  input.addEventListener("input", () => setRoomCode(lettersOf(input.value).length < CARD_CODE_LENGTH ? input.value : ""));
  row.hidden = !needed;
  return row;
}

const refusedAs = (err: unknown, code: string) => err instanceof Refused && err.code === code;
const nameOf = (who: Pick<State, "user" | "display_name">) => userWords(who.display_name ?? who.user);

class Steps {
  readonly #page: AccountPage;
  readonly #state: State;
  readonly #hasAnonymousTiles: boolean; // a link or a card would abandon them
  #entered = false; // this dialog has got an anonymous identity

  constructor(page: AccountPage, state: State, hasAnonymousTiles: boolean) {
    this.#page = page;
    this.#state = state;
    this.#hasAnonymousTiles = hasAnonymousTiles;
  }

  /** Whether the room code would let this visitor in. */
  get #needsRoomCode(): boolean {
    const { room, invites_only, user } = this.#state;
    return room === true && !invites_only && user === "";
  }

  /** Shows the step that fits the board and the user. */
  start(): void {
    const { auth, user, anonymous, invites_only } = this.#state;
    if (user !== "" && !anonymous) this.#signedIn();
    else if (auth === "open" && user === "" && invites_only) this.#typeCard();
    else if (auth === "open") this.#chooseName();
    else if (auth === "invite") this.#typeCard();
    else if (auth === "accounts") this.#chooseProvider();
    else show({ text: t("account.elsewhere"), parts: [], actions: [this.#elsewhere()] });
  }

  #signedIn(): void {
    const { auth, user, link, room = false, keep_names, invites_only } = this.#state;
    const mayHaveCard = (auth === "invite" || invites_only === true) && !isStaff();
    const linkText = t(mayHaveCard ? "account.cardOrLink" : "account.link");
    const name = nameField("", t("account.otherName"));
    const unclaimed = auth === "open" && link === "";
    if (unclaimed && keep_names) return this.#chooseName(user);
    show({
      title: t("account.youAre", { user: nameOf(this.#state) }),
      text: link !== "" ? (auth === "accounts" ? t("account.linkOfAccount") : linkText) : "",
      parts: [link !== "" && linkPanel(link), unclaimed && name.row, unclaimed && roomField(room), this.#ownAccount()],
      actions: [isExternal(this.#state) ? this.#elsewhere() : this.#signOut()],
      submitLabel: t("account.useName"),
      submit: unclaimed && (() => this.#takeName(name.value())),
    });
  }

  /** current is a name that the player uses without owning it yet. */
  #chooseName(current = ""): void {
    const { user, anonymous, room = false, captcha, keep_names } = this.#state;
    const outside = (room || captcha !== undefined) && user === "";
    const name = nameField(current, t(outside ? "account.nameOptional" : "account.name"));
    const text = t(outside ? (room ? "account.byRoom" : "account.byCaptcha") : keep_names ? "account.chooseOwn" : "account.choose");
    const advice = keep_names === true && appAdvice(t("account.appKeepsName"));
    const roomRow = roomField(outside && room);
    const submit = async () => {
      const code = roomRow.querySelector("input")!.value;
      if (lettersOf(code).length >= CARD_CODE_LENGTH) return this.#useStrayCard(code);
      const typed = name.value();
      if (await isCardCode(typed)) return this.#useStrayCard(typed); // as a name, everybody would read the code
      return outside ? this.#enterAs(typed) : this.#takeName(typed);
    };
    show({
      ...(!outside && { title: t("account.chooseTitle"), submitLabel: t("account.useName") }),
      text: anonymous && keep_names ? `${text} ${t("account.keepTiles")}` : text,
      parts: outside
        ? [roomRow, name.row, advice, this.#cardButton()]
        : [name.row, roomRow, advice, this.#cardButton(), this.#ownAccount()],
      actions: [current !== "" && this.#signOut()],
      submit,
    });
  }

  /** Enters the room anonymously, and then takes the name. If that answer is lost, the anonymous cookie proves whose name it is. */
  async #enterAs(name: string): Promise<void> {
    if (name === "") return this.#send("anonymous");
    // Without keep_names, the name would be a second identity, and so cost a second captcha.
    if (this.#state.captcha && !this.#state.keep_names) return this.#takeName(name);
    if (!this.#entered) await postAsNewcomer("anonymous"); // asking again would replace that proof
    this.#entered = true;
    try {
      await this.#takeName(name);
    } catch (err) {
      if (err instanceof Refused && err.code !== "" && !unsaved(err)) this.#page.changed(); // the name was refused, but the player is in
      throw err;
    }
  }

  async #takeName(name: string): Promise<void> {
    if (name === "") return showError(t("account.missing"));
    const change = this.#state.anonymous && this.#state.keep_names ? "named" : undefined;
    // The server drops the space, which keeps ".." a name.
    await this.#send(`../login/${encodeURIComponent(name)}%20`, change);
  }

  /** Asks for a card's code or an invite's link. If cards are only one way in, Back leads to the others. */
  #typeCard(typed = ""): void {
    const { auth, user, invites_only } = this.#state;
    const isOnlyWay = auth === "invite" || (auth === "open" && user === "" && invites_only === true);
    const card = cardField("invite", t("account.invite"), typed);
    show({
      text: t(isOnlyWay ? "account.byInvite" : "account.byCard"),
      parts: [card.row, this.#hasAnonymousTiles && h("p", {}, this.#abandonText())],
      submit: async () => {
        const isRoomCode = this.#needsRoomCode && lettersOf(card.value()).length === ROOM_CODE_LENGTH;
        return isRoomCode ? this.enterRoom(card.value()) : this.#useCard(card.value());
      },
      ...(!isOnlyWay && { back: () => this.start() }),
    });
  }

  #abandonText(): string {
    return t("account.abandons", { user: nameOf(this.#state) });
  }

  #cardButton(): HTMLElement {
    return h("div", { class: "own-account" }, button("have-card", t("account.haveCard"), async () => this.#typeCard()));
  }

  #useCard(typed: string): Promise<void> {
    return sendCard(typed, (invite) => this.#useInvite(invite));
  }

  /** Acts on a card's code in another field. If tiles would be lost, the card's own step first says so. */
  async #useStrayCard(typed: string): Promise<void> {
    return this.#hasAnonymousTiles ? this.#typeCard(typed) : this.#useCard(typed);
  }

  /** Acts on a code that was typed outside the dialog. The dialog opens only to correct it, or to ask for more. */
  async followTyped(typed: string): Promise<void> {
    if (this.#needsRoomCode && lettersOf(typed).length < CARD_CODE_LENGTH) return this.enterRoom(typed);
    try {
      await this.#useCard(typed);
    } catch (err) {
      this.#typeCard(typed);
      showError(errorWords(err));
    }
  }

  /** The cookie may be the only proof of a name, or of anonymous tiles. A link then replaces it only if the player agrees. */
  async followInvite(invite: string): Promise<void> {
    const { auth, link } = this.#state;
    const submit = () => this.#useInvite(invite);
    if (this.#hasAnonymousTiles) return show({ text: this.#abandonText(), parts: [], submit });
    if (auth !== "open" || link === "" || link.endsWith(`=${invite}`)) return submit();
    show({ text: t("account.switch", { user: nameOf(this.#state) }), parts: [linkPanel(link)], submit });
  }

  async #useInvite(invite: string): Promise<void> {
    try {
      await this.#welcome("invite", { invite });
    } catch (err) {
      if (!refusedAs(err, "invite_name")) throw err;
      this.#firstName(err instanceof HostNeedsName, "", false, (name) => this.#welcome("invite", { invite, name }));
    }
  }

  async enterRoom(code: string): Promise<void> {
    setRoomCode(code);
    if (this.#state.user !== "") return;
    const { auth, captcha, invites_only } = this.#state;
    if (auth === "open" && captcha === undefined && !invites_only) await this.#send("anonymous");
    else this.start();
  }

  #chooseProvider(): void {
    if (window.top !== window) {
      return show({ text: t("account.byTab"), parts: [this.#cardButton()], submit: async () => this.#signInByTab() });
    }
    const links = (this.#state.accounts ?? []).map(({ id, title }) =>
      h("a", { class: "primary", href: url(`accounts/${id}`).href, click: saveDestination }, t("account.with", { provider: title })));
    show({ text: t("account.byAccount"), parts: [appAdvice(t("account.appRefused")), ...links, this.#cardButton()] });
  }

  /** Does not wait for the tab, so that the button can open another one. */
  #signInByTab(): void {
    const tab = openTab(roomCode());
    if (tab === null) return showError(t("account.noTab", { address: new URL(".", document.baseURI).href }));
    linkFrom(tab)
      .then((invite) => (invite === "" ? undefined : this.#welcome("invite", { invite })))
      .catch((err) => showError(errorWords(err)));
  }

  nameAccount(proposal: string): void {
    this.#firstName(false, proposal, this.#state.room === true && roomCode() === "", async (name) => {
      try {
        await this.#welcome("accounts/name", { name });
      } catch (err) {
        if (!refusedAs(err, "token")) throw err;
        this.#chooseProvider();
        showError(t("account.expired"));
      }
    });
  }

  /** Asks for the name of a new link or account. */
  #firstName(isHost: boolean, proposal: string, needsRoom: boolean, claim: (name: string) => Promise<void>): void {
    const name = nameField(proposal);
    const submit = async () => (name.value() === "" ? showError(t("account.missing")) : claim(name.value()));
    const title = t(isHost ? "account.youAreHost" : "account.signIn");
    const text = t(isHost ? "account.firstHost" : "account.first"); // a host can change their own name on the desk
    show({ title, text, parts: [name.row, roomField(needsRoom)], submit });
  }

  #elsewhere(): HTMLElement | false {
    const href = this.#state.sign_in_url ?? "";
    return /^https?:\/\//.test(href) && h("a", { id: "sign-in-elsewhere", class: "primary", href }, t("account.signIn"));
  }

  #ownAccount(): Part {
    return ownAccountButtons(this.#page, this.#state, () => this.start());
  }

  /** The button asks first if the player would have no way back to their name. A provider is such a way. */
  #signOut(): HTMLElement {
    const { auth, link } = this.#state;
    const label = t("account.signOut");
    const signOut = () => post("../logout").then(() => this.#page.leave());
    return button("sign-out", label, async () => {
      if (link === "" || auth === "accounts" || isLinkSaved()) return signOut();
      const loss = t("account.signOutLoses", { user: nameOf(this.#state) });
      confirm(label, [loss], () => this.start(), signOut, linkPanel(link));
    });
  }

  /** Signs in and greets a player. The desk greets hosts and moderators. Another player's time in this browser ends. */
  async #welcome(path: string, body: object): Promise<void> {
    const who = await this.#post<SignedIn>(path, body);
    const greeting = who.role === undefined ? t("account.welcome", { user: nameOf(who) }) : "";
    const { user, anonymous } = this.#state;
    if (user !== "" && !anonymous && user !== who.user) {
      void this.#page.leave(greeting);
    } else {
      this.#enter();
      if (greeting !== "") this.#page.toast(greeting);
    }
    // These come last, because leaving empties the storage.
    setLinkSaved(true);
    setArriving(who.role !== undefined);
  }

  /** Signs in without a greeting. */
  async #send(path: string, change?: Change): Promise<void> {
    await this.#post(path);
    setLinkSaved(false);
    this.#enter(change);
  }

  #enter(change?: Change): void {
    close();
    this.#page.changed(change);
    goToDestination();
  }

  /** Sends a request that signs somebody in. If it needs the room code, the dialog shows that field. */
  async #post<Answer>(path: string, body: object = {}): Promise<Answer> {
    try {
      return await postAsNewcomer<Answer>(path, body);
    } catch (err) {
      if (refusedAs(err, "room")) document.getElementById("room-code")?.parentElement?.removeAttribute("hidden");
      throw err;
    }
  }
}
