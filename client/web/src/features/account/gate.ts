// The gate of a private board. It hides the page from somebody who is not signed in, and offers the sign-in.

import { element, t, url } from "../../app.js";
import type { SignInOptions } from "../../protocol/api.gen.ts";
import { cardField } from "./card-code.ts";

/** The gate asks again after one to two times this long, in case the host has opened the board. */
const RECHECK_MS = 10_000;

let checks = 0; // answers to earlier checks are ignored
let checking = false;

/**
 * Shows the gate if the board refuses this visitor. It then holds the session, and its button opens the dialog.
 * dropBoard removes the board from the browser first.
 */
export async function checkGate(
  session: { hold(): void; connect(): void }, account: { open(hash?: string): void }, dropBoard: () => Promise<void>,
): Promise<void> {
  if (checking) return; // the page calls this whenever it shows its state
  const check = ++checks;
  checking = true;
  const config = await fetch(url("config"), { cache: "no-cache" }).finally(() => (checking = false));
  const refused = config.status === 401 && config.headers.get("Content-Type")?.includes("json"); // a proxy's 401 is no JSON
  if (check !== checks || !refused) return;
  session.hold();
  await dropBoard();
  if (check !== checks) return;
  for (const dialog of document.querySelectorAll<HTMLDialogElement>("dialog[open]:not(#account-dialog)")) dialog.close();
  element("gate-title", HTMLElement).textContent = t("gate.title");
  element("gate-text", HTMLElement).textContent = t("gate.text");
  setShown(true);
  const button = element("gate-sign-in", HTMLButtonElement);
  button.onclick = () => {
    const input = document.querySelector<HTMLInputElement>("#gate-code");
    const typed = input?.value.trim() ?? "";
    if (input) input.value = ""; // others may use this browser
    account.open(typed && `#${new URLSearchParams({ typed })}`);
  };
  button.focus();
  addCodeField(button).catch(() => {}); // the dialog has the field too
  if (await opensAgain(check)) {
    hideGate();
    session.connect();
  }
}

/** Waits until the board lets this visitor in. Returns false if a sign-in or a later check comes first. */
async function opensAgain(check: number): Promise<boolean> {
  for (;;) {
    const otherTabActed = await new Promise((resolve) => {
      setTimeout(resolve, RECHECK_MS * (1 + Math.random()));
      window.onstorage = resolve; // somebody may have signed in there
    });
    const isDue = otherTabActed || !document.hidden;
    const config = isDue ? await fetch(url("config"), { cache: "no-cache" }).catch(() => null) : null;
    if (check !== checks) return false;
    if (config?.ok) return true;
  }
}

/** Puts a field for a card's code or the room code above the gate's button, if guests need one of them. */
async function addCodeField(button: HTMLButtonElement): Promise<void> {
  const { auth, room, invites_only }: SignInOptions = await (await fetch(url("sign-in"))).json();
  const needsCard = auth === "invite" || invites_only === true;
  if (document.getElementById("gate-code") !== null || !(needsCard || room)) return;
  const { input, row } = cardField("gate-code", t(needsCard ? "account.invite" : "gate.anyCode"));
  if (!needsCard) input.placeholder = "";
  input.addEventListener("keydown", (e) => {
    if (e.key !== "Enter" || e.isComposing) return;
    e.preventDefault(); // the key must not also reach the dialog
    button.click();
  });
  button.before(row);
  if (document.activeElement === button) input.focus();
}

/** Somebody has signed in. The caller connects the session, which finds out whether they may see the board. */
export function hideGate(): void {
  checks++;
  setShown(false);
}

function setShown(shown: boolean): void {
  element("gate", HTMLElement).hidden = !shown;
  document.body.classList.toggle("gated", shown);
}
