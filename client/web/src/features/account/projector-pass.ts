// The pass in the projector's link. It lets this browser watch the board while that is private.

import { url } from "../../app.js";

/** How long the projector waits before it asks a server again that has not answered. */
const RETRY_MS = 3000;

/** Exchanges the pass in a link's fragment for a cookie. The page then loads again, with the rest of the fragment. */
export async function redeemPass(hash: string): Promise<void> {
  const choices = new URLSearchParams(hash.slice(1));
  const body = JSON.stringify({ pass: choices.get("pass") });
  const request = { method: "POST", headers: { "Content-Type": "application/json" }, body };
  const response = await fetch(url("projector"), request).catch(() => null);
  const isDecided = response?.ok || response?.status === 403;
  if (!isDecided) return void setTimeout(redeemPass, RETRY_MS, hash);
  choices.delete("pass");
  const address = new URL(location.href);
  address.hash = choices.toString();
  history.replaceState(null, "", address);
  location.reload();
}
