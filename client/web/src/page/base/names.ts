// The names that the server gives (services/people/names). It has no state, so features may import it.

/** Begins the name of a user who has not chosen one. */
export const ANONYMOUS = "anon-";
/** Begins the name of an erased user. */
export const ERASED = "former player ";

export const isAnonymous = (user: string) => user.startsWith(ANONYMOUS);
export const isErased = (user: string) => user.startsWith(ERASED);
