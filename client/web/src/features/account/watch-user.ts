// Tells an open panel that somebody else has signed in. Other features bundle this file.

import { element } from "../../app.js";

/** Calls changed whenever the account button shows another user. Returns a function that stops this. */
export function watchUser(changed: () => void): () => void {
  const button = element("account", HTMLElement);
  let user = button.dataset["user"];
  const observer = new MutationObserver(() => {
    if (button.dataset["user"] === user) return;
    user = button.dataset["user"];
    changed();
  });
  observer.observe(button, { attributeFilter: ["data-user"] });
  return () => observer.disconnect();
}
