// The addresses in an event's rules.

import assert from "node:assert/strict";
import { test } from "node:test";
import { splitAtAddresses } from "../src/features/about/addresses.ts";

test("web addresses become links, without the sentence's punctuation", () => {
  const cases = {
    "See https://example.org/a?b=c.\nOr (www.example.org), or chat.example/abc!": ["https://example.org/a?b=c", "https://www.example.org", "https://chat.example/abc"],
    "HTTP://example.org/Owl_(bird)": ["HTTP://example.org/Owl_(bird)"],
    "javascript:alert(1) data:text/html,x and/or e.g. 1.5/2 logo.png": [],
  };
  for (const [text, want] of Object.entries(cases)) {
    const parts = splitAtAddresses(text);
    assert.deepEqual(parts.flatMap(({ href }) => href ?? []), want);
    assert.equal(parts.map((part) => part.text).join(""), text);
  }
});
