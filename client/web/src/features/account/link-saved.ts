// Remembers whether the player has their personal link outside this browser. Otherwise signing out loses their name.

import { loadObject, saveObject } from "../../page/base/prefs.ts";

const KEY = "placed.linkSaved";

/** Reports whether the player has copied their current link, or has signed in here with it or with their card. */
export const isLinkSaved = () => loadObject(KEY, { saved: false }).saved;

export const setLinkSaved = (saved: boolean) => saveObject(KEY, { saved });
