// The gate of a private board. It hides the page from somebody who is not signed in, and offers the sign-in.

import { Refused } from "../engine/http.ts";
import { fetchConfig } from "./base/api.ts";
import { element } from "./base/dom.ts";
import { deleteBoard } from "./base/stored.ts";
import type { RemoteSession } from "./board/remote.ts";

export class Gate {
  readonly #panel = element("gate", HTMLElement);
  readonly #button = element("gate-sign-in", HTMLButtonElement);
  readonly #session: RemoteSession;
  #checks = 0; // answers to earlier checks are ignored

  /** Call this after the session has started. */
  constructor(session: RemoteSession, signIn: () => void) {
    this.#session = session;
    this.#button.addEventListener("click", signIn);
    if (document.querySelector('meta[name="placed-private"]') !== null) this.#show();
  }

  /** The node has found no valid sign-in. That shows the gate only if the board is private. */
  async check(): Promise<void> {
    const check = ++this.#checks;
    const err: unknown = await fetchConfig().catch((err) => err);
    if (check === this.#checks && err instanceof Refused && ["private", "token"].includes(err.code)) this.#show();
  }

  /** Somebody has signed in or out. The caller connects the session, which finds out whether they may see the board. */
  hide(): void {
    this.#checks++;
    this.#setShown(false);
  }

  #show(): void {
    this.#session.hold();
    void deleteBoard(); // others may use this browser
    for (const dialog of document.querySelectorAll<HTMLDialogElement>("dialog[open]:not(#account-dialog)")) dialog.close();
    this.#setShown(true);
    this.#button.focus();
  }

  #setShown(shown: boolean): void {
    this.#panel.hidden = !shown;
    document.body.classList.toggle("gated", shown);
  }
}
