// A class's board gets a guest list and turns private, after other people have come. Run by page_test.go.

import assert from "node:assert/strict";
import { signedInAs, submit } from "./account.mjs";
import { checkDesk, confirmStep, entry, openWithRole, pollFor, press, section, tab, waitVisible } from "./desk.mjs";
import { adminApi, check, DESKTOP, ignoreFaults, open, PHONE, settings, WAIT, waitLive } from "./harness.mjs";

const waitGate = (page) => page.waitForSelector("#gate", WAIT);

check("an early visitor is shut out, and the host signs an early player out", async () => {
  const visitor = await open(DESKTOP, "");
  const player = await open(DESKTOP, "");
  await player.click("#account");
  await submit(player, "#name", "Early");
  await signedInAs(player, "Early");

  const teacher = await openWithRole(PHONE, "Tess", "host");
  await tab(teacher, "overview");
  await waitVisible(teacher, "Everybody can see the board and paint.");
  await tab(teacher, "people");
  await section(teacher, "Who may join");
  await press(teacher, "People with the room code");
  await waitVisible(teacher, "earlier visitors and people with the room code can paint.");
  assert.doesNotMatch(await teacher.innerText("#desk"), /without an invitation/);
  await press(teacher, "A list of names");
  await waitVisible(teacher, "Everybody can see the board, but only invited guests and earlier visitors can paint.");

  await settings({ private: true });
  await waitGate(visitor);
  await visitor.reload();
  await waitGate(visitor);
  await waitLive(player);
  const sentence = teacher.getByText("Only invited guests and earlier players with a name can see the board and paint.");
  await pollFor(teacher, sentence.filter({ visible: true }));
  await checkDesk(teacher, "private-class");
  await press(teacher, "People with the room code");
  await waitVisible(teacher, "earlier visitors and people with the room code can see the board", ".desk-step");
  await press(teacher, "Cancel");
  await press(teacher, "Sign out…", entry(teacher, "Early"));
  await confirmStep(teacher);
  await waitGate(player);
  await entry(teacher, "Early").waitFor({ state: "detached" });
  await teacher.getByText("without an invitation").waitFor({ state: "hidden" });
  await tab(teacher, "overview");
  await checkDesk(teacher, "private-overview");

  const [card] = await adminApi("invites", "POST", { names: ["Ann"], by: "e2e", why: "test" });
  await visitor.click("#gate-sign-in");
  await submit(visitor, "#invite", card.link);
  await waitLive(visitor);
  await signedInAs(visitor, "Ann");
  await Promise.all([visitor, player].map((page) => page.context().close()));
  ignoreFaults(/status of 401|WebSocket/);
});
