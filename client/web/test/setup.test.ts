// A new palette never changes painted tiles, and a typed link leads only to a site or a mailbox. The guide opens only where it helps.

import assert from "node:assert/strict";
import { test } from "node:test";
import pl from "../lang/pl.json";
import { awaitsSetup } from "../src/features/setup/awaits-setup.ts";
import { linkAddress } from "../src/features/setup/link-address.ts";
import { closed, extended, PRESETS, replaced, usable } from "../src/features/setup/palettes.ts";

const rgbs = (palette: readonly { rgb: number }[]) => palette.map((e) => e.rgb);

test("any preset can follow any other, on an empty board and on a painted one", () => {
  for (const current of Object.values(PRESETS)) {
    for (const chosen of Object.values(PRESETS)) {
      const empty = replaced(current, chosen);
      assert.deepEqual(usable(empty), chosen);
      assert.ok(empty.length >= current.length);
      const painted = extended(closed(current), chosen);
      assert.deepEqual(rgbs(painted).slice(0, current.length), rgbs(current));
      assert.deepEqual(rgbs(usable(painted)).sort(), rgbs(chosen).sort());
      assert.equal(extended(closed(painted), current).length, painted.length, "going back adds nothing");
    }
    for (const { name } of current) assert.ok(`colour.${name}` in pl, name);
  }
});

test("addresses get their scheme, and other schemes are refused", () => {
  for (const [typed, want] of Object.entries({
    " https://example.org/a?b ": "https://example.org/a?b", "discord.gg/abc": "https://discord.gg/abc", "example.org:8443": "https://example.org:8443",
    "club@example.org": "mailto:club@example.org", "mailto:club@example.org": "mailto:club@example.org",
    "javascript:alert(1)": null, "javascript://example.org/%0Aalert(1)": null, "data:text/html,a.b": null, "//example.org": null, "our chat": null,
  })) assert.equal(linkAddress(typed), want, typed);
});

test("a painted board awaits its set-up until it has a title, changed settings or an open report", () => {
  assert.ok(awaitsSetup({ settings: { version: 1 }, open_reports: 0 }));
  assert.ok(!awaitsSetup({ settings: { version: 1, title: "Demo" }, open_reports: 0 }));
  assert.ok(!awaitsSetup({ settings: { version: 2 }, open_reports: 0 }));
  assert.ok(!awaitsSetup({ settings: { version: 1 }, open_reports: 1 }));
});
