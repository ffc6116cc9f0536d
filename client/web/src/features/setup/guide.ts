// The host's set-up guide, which shows the desk's own forms one after another. The desk bundles this folder, so it has no index.ts.

import { addTexts, h, setText, t } from "../../app.js";
import { loadObject, saveObject } from "../../page/base/prefs.ts";
import { wordText } from "../../protocol/hash.ts";
import type { Desk } from "../desk/desk.ts";
import { growthButton } from "../desk/growth.ts";
import { joiningKey, joiningView } from "../desk/joining-section.ts";
import { nextClosing, nextOpening, staysClosed } from "../desk/schedule.ts";
import { sizeAndPace } from "../desk/size-and-pace.ts";
import { closedWarning, plannedList, timesForm } from "../desk/timetable.ts";
import { hasDraft, hint, keyed, stack, type Child, type Part } from "../desk/widgets.ts";
import { awaitsSetup } from "./awaits-setup.ts";
import { isPainted } from "./colours.ts";
import { identity, identityKey } from "./identity.ts";
import texts from "./texts.json";

addTexts(texts);

/** Where the browser keeps the epoch of the board whose guide the host has finished or skipped. */
const KEY = "placed.desk.guide";

/** A part of a stage. It is built again when its key changes. */
interface Form {
  build(desk: Desk): Child[];
  key(desk: Desk): unknown;
}

interface Stage {
  readonly name: string;
  /** The key of its title. */
  readonly title: string;
  readonly forms: readonly Form[];
  /** The form adds to a list, so it keeps its own button. Otherwise only Next saves. */
  readonly adds?: boolean;
}

const SIZE_AND_PACE: Form = {
  build: sizeAndPace,
  key: ({ settings: s }) => [s.width, s.height, s.cooldown_ms, s.saved_turns],
};
/** Times that the host has typed stay while they plan growth. */
const TIMES: Form = {
  build: (desk) => [timesForm(desk)],
  key: ({ settings }) => [nextOpening(settings)?.at_ms, nextClosing(settings)?.at_ms],
};
const GROWTH: Form = { build: (desk) => [growthButton(desk), plannedList(desk)], key: (desk) => desk.settings.plan };
const GUESTS: Form = { build: joiningView, key: joiningKey };
/** After "Start the next event", the board is closed. Guests who are invited then would find nothing to do. */
const CLOSED: Form = {
  build: (desk) => [closedWarning(desk)],
  key: ({ settings }) => staysClosed(settings),
};

const STAGES: readonly Stage[] = [
  { name: "identity", title: "setup.identity", forms: [{ build: identity, key: identityKey }] },
  { name: "size", title: "setup.sizeAndPace", forms: [SIZE_AND_PACE] },
  { name: "times", title: "desk.schedule", forms: [CLOSED, TIMES, GROWTH] },
  { name: "guests", title: "desk.joining", forms: [CLOSED, GUESTS], adds: true },
];

/** The tab "Event" of a host: its sections below a button that opens the guide, or the guide in their place. */
export class SetupGuide implements Part {
  readonly element = h("div");
  readonly #desk: Desk;
  readonly #sections: Part;
  readonly #opener: HTMLElement;
  readonly #guide: HTMLElement;
  readonly #progress = hint();
  readonly #title = h("h2", { tabindex: -1 });
  readonly #intro = h("p");
  readonly #content: Part;
  #forms: Part[] = []; // those in #content
  readonly #back: HTMLButtonElement;
  readonly #next: HTMLButtonElement;
  readonly #onMove: () => void;
  #at = 0;
  #due = false; // close clears it
  /** The form that Next has submitted, and the version of the settings before that. The guide moves on once it is saved. */
  #saving: { form: HTMLFormElement; version: number } | null = null;

  /** onMove is called when the host leaves a step of the guide. */
  constructor(desk: Desk, sections: Part, onMove: () => void) {
    this.#desk = desk;
    this.#onMove = onMove;
    this.#sections = sections;
    this.#opener = desk.button(t("setup.open"), () => {
      this.#open();
      this.#title.focus();
    });
    this.#opener.id = "setup-open";
    this.#content = keyed(stack(), () => this.#at, () => {
      const partOf = (form: Form) => keyed(stack(), () => [form.key(desk)], () => form.build(desk), hasDraft);
      this.#forms = this.#stage.forms.map(partOf);
      return this.#forms.map((form) => form.element);
    });
    // After a cancelled Next, another button's change must not make the guide move on.
    this.#content.element.addEventListener("click", (e) => {
      if (!(e.target as Element).matches('[type="submit"]')) this.#saving = null;
    });
    this.#back = desk.button(t("setup.back"), () => this.#go(this.#at - 1));
    this.#next = desk.button("", () => this.#saveAndGo(), "main");
    this.#guide = h("div", { id: "setup", class: "desk-stack", input: () => (this.#saving = null) },
      h("div", { class: "setup-head" }, this.#progress, desk.button(t("setup.skip"), () => this.#finish(), "small")),
      this.#title, this.#intro, this.#content.element,
      h("div", { class: "desk-sticky" }, h("div", { class: "desk-row" }, this.#back, this.#next)),
    );
    this.close();
  }

  get #stage(): Stage {
    return STAGES[this.#at]!;
  }

  get #epoch(): string {
    const { epoch } = this.#desk.page.session;
    return epoch === null ? "" : wordText(epoch);
  }

  /**
   * Opens the guide if the board is still empty, and this host has not been through it. A host who has chosen a tab meanwhile stays there.
   * arriving means that they have just opened their link. They may have tried the board before, so then tiles alone do not count.
   */
  async openIfDue(selectTab: () => void, arriving: boolean): Promise<void> {
    this.#due = loadObject(KEY, { epoch: "" }).epoch !== this.#epoch;
    if (!this.#due) return;
    const needed = (arriving && awaitsSetup(this.#desk.server.summary)) || !(await isPainted(this.#desk));
    if (!needed || !this.#due) return;
    selectTab();
    this.#open();
  }

  #open(): void {
    this.element.replaceChildren(this.#guide);
    this.update();
  }

  /** Shows the sections. The guide keeps its place. */
  close(): void {
    this.#due = false;
    this.#saving = null;
    this.element.replaceChildren(this.#opener, this.#sections.element);
  }

  update(): void {
    if (this.#guide.parentNode === null) return this.#sections.update();
    setText(this.#progress, t("setup.progress", { at: this.#at + 1, all: STAGES.length }));
    setText(this.#title, t(this.#stage.title));
    setText(this.#intro, t(`setup.intro.${this.#stage.name}`));
    setText(this.#next, t(this.#at === STAGES.length - 1 ? "setup.finish" : "setup.next"));
    this.#guide.classList.toggle("setup-adds", this.#stage.adds === true);
    this.#back.hidden = this.#at === 0;
    this.#content.update();
    for (const form of this.#forms) form.update();
    const saving = this.#saving;
    if (saving === null || hasDraft(this.#guide)) return; // a new version of the settings is then somebody else's
    if (!this.#guide.contains(saving.form) || this.#desk.settings.version > saving.version) this.#go(this.#at + 1);
  }

  /** Next saves what the host has changed, as if they had pressed the form's own button. */
  #saveAndGo(): void {
    const form = [...this.#guide.querySelectorAll("form")].find(isEdited);
    if (form === undefined) return this.#go(this.#at + 1);
    this.#saving = { form, version: this.#desk.settings.version };
    form.querySelector<HTMLElement>('[type="submit"]')!.click();
  }

  #go(at: number): void {
    this.#saving = null;
    if (at === STAGES.length) {
      this.#at = 0;
      return this.#finish();
    }
    this.#at = at;
    this.#onMove();
    this.update();
    this.#title.focus();
    this.element.parentElement?.scrollTo(0, 0);
  }

  #finish(): void {
    saveObject(KEY, { epoch: this.#epoch });
    this.#onMove();
    this.close();
    this.update();
    this.#opener.focus();
  }
}

/** Reports whether a field of the form differs from the value that it was built with. */
function isEdited(form: HTMLFormElement): boolean {
  return [...form.elements].some((e) => {
    if (e instanceof HTMLSelectElement) return e.selectedIndex !== Math.max(0, [...e.options].findIndex((option) => option.defaultSelected));
    if (e.matches('[type="checkbox"], [type="radio"]')) return false; // they only qualify or fill in other fields
    return (e instanceof HTMLInputElement || e instanceof HTMLTextAreaElement) && e.value !== e.defaultValue;
  });
}
