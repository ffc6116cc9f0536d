// Remembers that a host or a moderator has just opened their link, so that the desk welcomes them. The account dialog and the desk are
// separate scripts, so they share this through the tab's storage. That also keeps it through a reload.

const KEY = "placed.arrival";

/** Reports whether the desk's welcome is due in this tab. */
export function isArriving(): boolean {
  try {
    return sessionStorage.getItem(KEY) !== null;
  } catch {
    return false;
  }
}

/** Makes the desk's welcome due, or ends it. */
export function setArriving(arriving: boolean): void {
  try {
    if (arriving) sessionStorage.setItem(KEY, "1");
    else sessionStorage.removeItem(KEY);
  } catch {
    // Storage is blocked. The desk's button still opens it.
  }
}
