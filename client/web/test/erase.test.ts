// A host cannot undo an erasure, so the desk first says what it destroys.

import assert from "node:assert/strict";
import { test } from "node:test";
import type { Desk } from "../src/features/desk/desk.ts";
import texts from "../src/features/desk/texts.json";
import { installBrowser, stub } from "./fake-browser.ts";
import { TestClock } from "./support.ts";

const { addTexts } = await import("../src/app.ts"); // before there is a document, or it would start the whole page
const { confirmErase } = await import("../src/features/desk/person.ts");
installBrowser(new TestClock());
Object.assign(globalThis, { document: stub({ createElement: newParagraph }) });
addTexts(texts);

function newParagraph() {
  let text = "";
  return { append: (...parts: string[]) => (text += parts.join("")), toString: () => text };
}

/** Returns what the desk says before it erases a player. */
function warningFor(name: string): string {
  let warning = "";
  const openStep = ({ body }: { body: unknown[] }) => (warning = body.join(" "));
  confirmErase(stub<Desk>({ openStep, settings: { sign_in: "open" } }), name);
  return warning;
}

test("the warning names the link, the groups and their templates", () => {
  assert.match(warningFor("Ann"), /link stops working.*cannot undo.*group with no other editor is deleted.*templates/);
});

test("the warning for an anonymous player, who can edit no group, mentions none", () => {
  assert.match(warningFor("anon-4fpc"), /cannot undo/);
  assert.doesNotMatch(warningFor("anon-4fpc"), /group/);
});
