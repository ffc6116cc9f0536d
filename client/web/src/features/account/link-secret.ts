// Keeps the secret of "Replace my link" until its answer has arrived. Until then, only the secret leads to the new link,
// so it must outlast the tab. Like the cookie that it stands for, it goes when somebody signs in or out.

import { loadObject, saveObject } from "../../page/base/prefs.ts";

/** It does not begin with "placed.": a private board deletes those keys as soon as it refuses the old cookie. */
const storageKey = () => `placed-new-link${new URL(".", document.baseURI).pathname}`;

/** Returns the secret of the replacement whose answer is missing, or "". */
export const savedSecret = () => loadObject(storageKey(), { secret: "" }).secret;

export const saveSecret = (secret: string) => saveObject(storageKey(), { secret });

export function forgetSecret(): void {
  try {
    localStorage.removeItem(storageKey());
  } catch {
    // Storage is blocked, so it holds nothing.
  }
}
