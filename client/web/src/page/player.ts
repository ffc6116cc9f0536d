// Keeps the account button and the staff's tools in step with the session's user, and signs visitors in.

import { Account } from "./account.ts";
import { isConnected } from "./base/words.ts";
import { loadFeature, type Change, type DeskPage } from "./features.ts";
import type { Leaving } from "./leaving.ts";
import { Moderation } from "./moderation.ts";

export interface PlayerEvents {
  /** The session has disconnected, because the user's cookie is about to change. */
  held(): void;
}

export class Player {
  readonly account: Account;
  readonly #page: DeskPage;
  readonly #leaving: Leaving;
  readonly #moderation: Moderation;

  constructor(page: DeskPage, leaving: Leaving, events: PlayerEvents) {
    const { session, ui } = page;
    this.#page = page;
    this.#leaving = leaving;
    this.#moderation = new Moderation(page);
    this.account = new Account({
      changed: (change) => this.#reconnect(change),
      opening: () => session.checkUser(),
      hold: () => {
        session.hold();
        events.held();
      },
      leave: (notice) => leaving.leave(notice),
      toast: (text) => ui.toast(text),
    });
    session.join = async () => (this.account.guest ? this.account.join() : undefined);
  }

  /** Shows who is signed in, and the tools of their role. */
  show(): void {
    const { session } = this.#page;
    this.account.lazy ||= session.polling;
    this.account.show(session.user);
    if (session.cooldown.known) this.account.joined();
    session.guest = this.account.guest;
    // The desk's requests would carry a cookie that is ending.
    this.#moderation.show(session.keptParked ? "" : session.user);
  }

  /** Gives a connected visitor an anonymous identity, unless that can wait until they need one. Call show first. */
  joinIfDue(): void {
    const { user, state } = this.#page.session;
    if (user === "" && isConnected(state) && !this.account.lazy) void this.account.join();
  }

  /** Asks the visitor to sign in, if the board is private and has turned them away. */
  showGateIfDue(): void {
    const { session } = this.#page;
    if (!("signedOut" in session.state)) return;
    const dropBoard = () => this.#leaving.dropBoard();
    loadFeature("account").then((feature) => feature.gate(session, this.account, dropBoard)).catch(() => {});
  }

  #reconnect(change?: Change): void {
    const { session } = this.#page;
    if (change === "named") session.expectRename();
    this.#moderation.show(""); // the role may change while the name stays
    session.connect();
  }
}
