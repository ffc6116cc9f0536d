// Finds the web addresses in a text. Uses no DOM.

/** An address begins with its scheme or with www, or is a domain with a path. It has no spaces, quotes or invisible characters. */
const ADDRESS = /\b(?:https?:\/\/|www\.|(?:[a-z\d-]+\.)+[a-z]{2,}\/)[^\s<>"“”«»\p{C}]+/giu;

/** A part of a text. href is set if it is an address. */
export interface TextPart {
  readonly text: string;
  readonly href?: string;
}

/** Splits a text into addresses and what lies between them. */
export function splitAtAddresses(text: string): TextPart[] {
  const parts: TextPart[] = [];
  let end = 0;
  for (const { 0: found, index } of text.matchAll(ADDRESS)) {
    const address = found.replace(found.includes("(") ? /[.,;:!?'’。]+$/ : /[.,;:!?'’。)\]]+$/, ""); // these belong to the sentence
    parts.push({ text: text.slice(end, index) }, { text: address, href: /^https?:/i.test(address) ? address : `https://${address}` });
    end = index + address.length;
  }
  return [...parts, { text: text.slice(end) }];
}
