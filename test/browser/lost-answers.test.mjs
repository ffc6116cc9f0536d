// A host and a pupil lose the answers to their requests, and try again. Run by page_test.go, in Chromium and Firefox.

import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { startFirefox } from "./firefox.mjs";
import { adminApi } from "./server.mjs";

const { PLACED_URL, PLACED_FIREFOX } = process.env;
const harness = PLACED_FIREFOX ? undefined : await import("./harness.mjs");
let tab;

/** Gives a page of Chromium the methods of a tab of Firefox. */
async function startChromium() {
  const page = await harness.load(harness.DESKTOP);
  const call = (fn, args) => `(${fn})(...${JSON.stringify(args)})`;
  return {
    run: (fn, ...args) => page.evaluate(call(fn, args)),
    until: (fn, ...args) => harness.until(() => page.evaluate(call(fn, args)), `${fn} ${args}`),
    open: (url) => page.goto(url, harness.WAIT),
    shot: (name) => harness.shot(page, name),
  };
}

before(async () => {
  if (PLACED_FIREFOX) tab = await startFirefox(PLACED_FIREFOX);
});
after(() => tab?.stop?.());

const waitText = (text) => tab.until((wanted) => document.body.innerText.includes(wanted), text);
const waitUser = (prefix) => tab.until((p) => document.getElementById("account")?.dataset.user?.startsWith(p), prefix);

/** Clicks the visible element that has a selector and a text, as soon as there is one. */
const click = (selector, text = "") => tab.until((s, wanted) => {
  const fits = (e) => e.offsetParent && !e.ariaDisabled && (wanted === "" || e.innerText.split("\n")[0] === wanted);
  const found = [...document.querySelectorAll(s)].find(fits);
  found?.click();
  return found !== undefined;
}, selector, text);

/** Lets the next requests to a route reach the server, but fails them as a broken connection does. */
const loseAnswers = (route, count) => tab.run((path, left) => {
  const { fetch } = window;
  window.fetch = async (address, init) => {
    if (!String(address).endsWith(path) || left-- <= 0) return fetch(address, init);
    const { token } = await (await fetch("api/v1/invite", window.signIn_)).json();
    const headers = { ...init.headers, ...(token && { Authorization: `Bearer ${token}` }) };
    await fetch(address, { ...init, headers, credentials: "omit" }); // so the answer's cookie is lost too
    throw new TypeError("the answer is lost");
  };
}, route, count);

async function signIn({ link, name }) {
  await tab.open("about:blank");
  await tab.open(`${PLACED_URL}/${new URL(link).hash}`);
  await waitUser(name);
  await tab.run((invite) => {
    const headers = { "Content-Type": "application/json" };
    window.signIn_ = { method: "POST", headers, body: JSON.stringify({ invite }), credentials: "omit" };
  }, link);
}

test("Make the cards gives the same cards again, and the log counts them", async () => {
  tab ??= await startChromium();
  await adminApi("invites", "POST", { names: ["Fay"] });
  await adminApi("people/erase", "POST", { user: "Fay" });
  await signIn(await adminApi("moderators", "POST", { name: "Tess", role: "host" }));
  await click("#desk-people");
  await click("#desk summary", "Who may join");
  await tab.until(() => document.querySelector(".desk-list-form textarea") !== null);
  await tab.run(() => void (document.querySelector(".desk-list-form textarea").value = "Ann Lee\nBob Ray\nFay"));
  await click("#desk button", "Make the cards…");
  await waitText("nobody gets that name again");
  await loseAnswers("/desk/invites", 1);
  await click("#desk button", "Make the cards");
  await waitText("did not confirm");
  await tab.shot?.("lost-cards");
  await click("#desk button", "Make the cards");
  await waitText("Give each guest their own card");
  assert.equal((await adminApi("invites?claims=false", "GET")).length, 4);
  await click("#desk button", "Done");

  await click("#desk summary", "Moderators");
  await tab.until(() => document.querySelector("#desk .desk-inline input[required]") !== null);
  await tab.run(() => void (document.querySelector("#desk .desk-inline input[required]").value = "bob ray"));
  await click("#desk button", "Add");
  await tab.until(() => /Somebody is already called \W?Bob Ray/.test(document.body.innerText));
  await click("#desk button", "Back");
  await click("#desk-log");
  await waitText("Invitations created: 2");
});

test("Replace my link signs the pupil in again, even after a reload", async () => {
  await tab.run(async () => void (await fetch("api/logout", { method: "POST" })));
  const card = (await adminApi("invites?claims=false", "GET")).find(({ name }) => name === "Ann Lee");
  await signIn(card);
  await click("#account");
  await click("#replace-link");
  await waitText("printed card");
  await tab.shot?.("replace-ends-card");
  await loseAnswers("/link/replace", 3);
  await click("#account-confirm");
  await tab.until(() => document.getElementById("account-error").textContent !== "");

  await tab.open("about:blank");
  await tab.open(PLACED_URL);
  await tab.until(() => document.getElementById("account")?.dataset.user === "");
  await click("#gate-sign-in, #account");
  await waitText("Your new link");
  await waitUser("Ann Lee");
  const links = (await adminApi("invites?claims=false", "GET")).filter(({ name }) => name === "Ann Lee");
  assert.deepEqual(links.map(({ state }) => state), ["revoked", "used"]);
  const shown = await tab.run(() => document.getElementById("my-link").value);
  assert.equal(new URL(shown).hash, new URL(links[1].link).hash);
  assert.doesNotMatch(await tab.run(() => Object.keys(localStorage).join()), /new-link/);
});
