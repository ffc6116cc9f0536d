// The node does not announce that another player was renamed or erased. So an open panel with a name asks again.

const RECHECK_MS_MIN = 10_000;
/** A crowd waits longer, so that all its open panels of one kind cause at most 100 requests a second. */
const RECHECK_MS_PER_PERSON = 10;

/** Returns how long a panel waits before it asks again, while this many people are online. */
export const recheckMs = (people: number) => Math.max(RECHECK_MS_MIN, people * RECHECK_MS_PER_PERSON);
