// Turns a pasted list of names, such as a class, into cards to print. The host checks the names first.

import { h, Refused, t } from "../../app.js";
import type { GuestsPreview, Invite, LeftOutLine, ListedGuest, PastedColumn } from "../../protocol/api.gen.ts";
import type { Desk } from "./desk.ts";
import { localWarning, printCards, shareable } from "./links.ts";
import { columnPicker, pasteField } from "./pasting.ts";
import { codeOf } from "./server.ts";
import { field, fold, hint, list, stack, tickItem, warning, type Child } from "./widgets.ts";

/** The server reads 2,000 lines that are not blank, and one megabyte. */
const PASTE_LIMITS = { lines: 4000, characters: 2 ** 20 };

/** Adds a name to those that get a card, or removes it. */
type Tick = (name: string, on: boolean) => void;

/** The form into which the host pastes the list. */
export function guestListForm(desk: Desk): HTMLElement {
  const text = pasteField(desk, { ...PASTE_LIMITS, refusal: t("desk.guestList.tooLong") }, desk.pastedGuests);
  text.required = true;
  text.addEventListener("input", () => (desk.pastedGuests = text.value));
  const check = async () => review(desk, text.value, await readList(desk, text.value));
  return h("form", { class: "desk-stack desk-list-form" },
    field(t("desk.guestList"), text),
    hint(t("desk.guestList.hint")),
    desk.submit(`${t("desk.guestList.make")}…`, check),
  );
}

/** Without columns, the server takes those that a table's headings name. */
async function readList(desk: Desk, text: string, columns?: PastedColumn[]): Promise<GuestsPreview> {
  const writes = false;
  try {
    return await desk.server.send<GuestsPreview>("POST", "invites/preview", { text, columns }, writes);
  } catch (err) {
    throw codeOf(err) === "too_large" ? new Refused(t("desk.guestList.tooLong"), "") : err;
  }
}

/** Opens the step in which the host chooses a table's columns, and checks the names. */
function review(desk: Desk, text: string, first: GuestsPreview): void {
  const { table, guests, left_out } = first;
  if (!table && guests.length + left_out.length === 0) throw new Refused(t("desk.guestList.noNames"), "");
  let ticked = new Map<string, boolean>(); // the names in view
  const names = () => [...ticked].filter(([, on]) => on).map(([name]) => name);
  const updateButton = () => (submit.disabled = names().length === 0);
  // Each choice of columns has its own ticks, so a late answer cannot add a name that is not in view.
  const startTicks = (): Tick => {
    const own = (ticked = new Map());
    updateButton();
    return (name, on) => {
      own.set(name, on);
      updateButton();
    };
  };
  const result = h("div", { class: "desk-stack desk-guests" });
  const choose = (columns: PastedColumn[]) => {
    const tick = startTicks();
    result.replaceChildren(desk.load(() => readList(desk, text, columns), (preview) => guestsView(preview, tick)));
  };
  const picker = table && stack(
    hint(t("desk.guestList.columns")),
    columnPicker(table, ["name", "first_name", "last_name"], choose),
  );
  const run = async () => offerCards(desk, await desk.server.send<Invite[]>("POST", "invites", { names: names() }));
  const submit = desk.openStep({
    title: t("desk.guestList.check"),
    body: [picker ?? "", result],
    action: { label: t("desk.guestList.make"), run },
  });
  result.append(...guestsView(first, startTicks()));
}

/** Shows the new guests in full, and folds away those who were invited before. It ticks only the clear names. */
function guestsView({ table, guests, left_out }: GuestsPreview, tick: Tick): Child[] {
  if (table?.columns.every((column) => column === "")) return [warning(t("desk.guestList.noColumn"))];
  const fresh = guests.filter(({ invited }) => !invited);
  const invited = guests.filter((guest) => guest.invited && !guest.new_name);
  const erased = guests.filter(({ new_name }) => new_name);
  const headings = left_out.filter(({ reason }) => reason === "heading");
  const doubtful = left_out.filter(({ name }) => name !== undefined);
  const faults = left_out.filter(({ reason, name }) => reason !== "heading" && name === undefined);
  const nobody = t(invited.length > 0 ? "desk.guestList.nobodyNew" : "desk.guestList.noNames");
  const summary = fresh.length > 0 ? t("desk.guestList.new", { n: fresh.length }) : nobody;
  const hasOnlyDoubts = fresh.length === 0 && doubtful.length + erased.length > 0;
  const invitedTitle = invited.length > 0 ? t("desk.guestList.invited", { n: invited.length }) : "";
  const headingsTitle = headings.length > 0 ? t("desk.guestList.leftOut", { n: headings.length }) : "";
  // A long list of new guests pushes the folded rows out of view.
  const below = fresh.length > 0 ? [invitedTitle, headingsTitle].filter(Boolean).join(" · ") : "";
  const invitedNames = invited.map(({ listed }) => listed).join(" · ");
  const headingsText = headings.map(({ text }) => text).join(" · ");
  fresh.forEach(({ name }) => tick(name, true));
  return [
    faults.length > 0 ? warning(t("desk.guestList.faults")) : "",
    list(faults.map((line) => leftOutItem(line, tick))),
    doubtful.length > 0 ? warning(t("desk.guestList.doubtful")) : "",
    list(doubtful.map((line) => leftOutItem(line, tick))),
    erased.length > 0 ? list(erased.map((guest) => erasedItem(guest, tick))) : "",
    hasOnlyDoubts ? "" : h("div", { role: "status" }, h("strong", {}, summary), below && hint(below)),
    fresh.length > 0 ? hint(t("desk.guestList.checkHint")) : "",
    list(fresh.map((guest) => guestItem(guest, tick))),
    h("div", {},
      fold(invitedTitle, invitedNames, h("p", {}, invitedNames), hint(t("desk.guestList.invitedHint"))),
      fold(headingsTitle, headingsText, list(headings.map((line) => leftOutItem(line, tick)))),
    ),
  ];
}

function guestItem({ listed, name }: ListedGuest, tick: Tick): HTMLElement {
  const lines = name === listed ? [] : [hint(t("desk.guestList.numbered", { name: listed }))];
  return tickItem(name, lines, true, (on) => tick(name, on));
}

/** It starts without a tick, because a new card would also end the guest's ban. */
function erasedItem({ name, new_name }: ListedGuest, tick: Tick): HTMLElement {
  return tickItem(new_name!, [hint(t("desk.guestList.erased", { name }))], false, (on) => tick(new_name!, on));
}

function leftOutItem({ line, text, reason, name }: LeftOutLine, tick: Tick): HTMLElement {
  const why = hint(t("desk.line", { number: String(line), text: t(`desk.guestList.why.${reason}`) }));
  if (name) return tickItem(name, [why], false, (on) => tick(name, on));
  return h("li", {}, h("div", { class: "desk-text" }, h("span", { dir: "auto" }, text), why));
}

function offerCards(desk: Desk, invites: readonly Invite[]): void {
  desk.pastedGuests = "";
  const print = desk.button(t("desk.print"), () => printCards(desk, invites), "main");
  desk.openStep({
    title: t("desk.did.invite", { target: invites.length }),
    body: [h("p", {}, t("desk.guestList.cards")), localWarning(shareable(desk)), print],
    closeLabel: t("desk.finished"),
  });
}
