// What every tool uses: buttons that report failures, the notice, and the step that asks before anything changes.

import { h, t } from "../../app.js";
import type { DeskPage } from "../../page/features.ts";
import type { Rect, SettingsRecord } from "../../protocol/api.gen.ts";
import { Answers } from "./answers.ts";
import type { Change } from "./schedule.ts";
import type { Marks, Overlay } from "./overlay.ts";
import type { Period } from "./scope.ts";
import { codeOf, messageOf, type Server } from "./server.ts";
import { closeButton, hint, question, stack, type Child } from "./widgets.ts";

/** How long the notice of a success stays. */
const SUCCESS_MS = 60_000;

type Variant = "" | "main" | "danger" | "small";

/** A question or a result that takes the place of the tabs. */
export interface Step {
  readonly title: string;
  readonly body: readonly Child[];
  /** It stays above the buttons while the body scrolls. */
  readonly pinned?: readonly Child[];
  readonly marks?: Marks;
  /** The step needs the board, so a phone shows it in a low sheet. */
  readonly low?: boolean;
  /** The step closes when run succeeds, and stays for another try when it throws. */
  readonly action?: { readonly label: string; readonly variant?: Variant; run(): unknown };
  /** The action may hit many innocent people. See setRisky. */
  readonly risky?: boolean;
  /** The label of the button that closes a step without an action, if "Back" would mislead. */
  readonly closeLabel?: string;
  /** Opens the step before this one. Without it, Cancel leads to the tabs. */
  readonly back?: (() => unknown) | undefined;
  onClose?(): void;
}

export class Desk {
  readonly page: DeskPage;
  readonly server: Server;
  readonly overlay: Overlay;
  readonly notice = h("div", { class: "desk-notice", role: "alert" });
  readonly saved = h("p", { class: "desk-saved", role: "status" });
  readonly stepHolder = h("div", { class: "desk-step" });
  /** Counts finished actions. Lists reload when it changes. */
  revision = 0;
  /** The list of guests that has no cards yet. Its form is rebuilt with each revision, and must not lose it. */
  pastedGuests = "";
  /** Called when a step has opened or closed, or the revision has changed. */
  onChange = () => {};
  /** Lists who painted in an area during a period, or else lately, in the tab "Area". */
  showPainters = (_area: Rect, _period?: Period) => {};
  /** Called with the ID of a removal that has just finished, or was undone. */
  onRemoved = (_removal: string) => {};
  onRemovalUndone = (_removal: string) => {};
  readonly #answers: Answers;
  #step: Step | null = null;
  #opener: HTMLElement | null = null; // gets the focus back when the step closes
  #buttons: Record<"cancel" | "submit", HTMLButtonElement> | undefined; // of the step
  #savedTimer = 0;

  constructor(page: DeskPage, server: Server, overlay: Overlay) {
    this.page = page;
    this.server = server;
    this.overlay = overlay;
    this.#answers = new Answers(server, () => this.onChange());
  }

  get settings(): SettingsRecord {
    return this.server.summary.settings;
  }

  get isHost(): boolean {
    return this.server.summary.role === "host";
  }

  get step(): Step | null {
    return this.#step;
  }

  /** The server's time. A phone's clock may be wrong by more than a ban lasts. */
  get nowMs(): number {
    return Math.round(this.page.session.cooldown.serverMs ?? Date.now());
  }

  /** Shows an outcome until the next action starts. A success also expires, because the log keeps it with its Undo. */
  showNotice(tone: "good" | "bad" | "busy", text: string, ...controls: Child[]): void {
    this.saved.replaceChildren();
    this.notice.dataset["tone"] = tone;
    const words = h("p", {}, text);
    this.notice.replaceChildren(words, ...controls, closeButton(t("desk.dismiss"), () => this.notice.replaceChildren()));
    const expire = () => {
      if (words.parentNode === null) return;
      if (this.notice.contains(document.activeElement)) setTimeout(expire, SUCCESS_MS);
      else this.notice.replaceChildren();
    };
    if (tone === "good") setTimeout(expire, SUCCESS_MS);
  }

  /** Confirms a change that needs no further words. */
  showSaved(): void {
    this.notice.replaceChildren();
    this.saved.replaceChildren(t("desk.saved"));
    clearTimeout(this.#savedTimer);
    this.#savedTimer = window.setTimeout(() => this.saved.replaceChildren(), SUCCESS_MS);
  }

  /** Makes the lists reload. */
  changed(): void {
    this.revision++;
    this.onChange();
  }

  /** A button that ignores presses while its work runs, and shows what the work throws. */
  button(label: string, work: () => unknown, variant: Variant = ""): HTMLButtonElement {
    const button = h("button", { type: "button", class: `desk-button ${variant}` }, label);
    button.addEventListener("click", async (e) => {
      e.preventDefault();
      // The second half of a double click would hit whatever the first half brought up.
      if (e.detail > 1 || button.hasAttribute("aria-disabled")) return;
      if (button.type === "submit" && !button.form?.reportValidity()) return;
      button.setAttribute("aria-disabled", "true");
      this.notice.replaceChildren();
      this.saved.replaceChildren();
      try {
        await work();
      } catch (err) {
        if (codeOf(err) === "stale") this.closeStep();
        this.showNotice("bad", messageOf(err));
      }
      button.removeAttribute("aria-disabled");
    });
    return button;
  }

  /** A button that submits its form once the fields are valid. */
  submit(label: string, work: () => unknown, variant: Variant = "main"): HTMLButtonElement {
    return Object.assign(this.button(label, work, variant), { type: "submit" });
  }

  /** A button that explains its effect, and posts a request once the moderator agrees. title names the action and its object. */
  confirmButton(label: string, title: string, effect: string, path: string, body: object): HTMLButtonElement {
    const run = async () => {
      await this.server.send("POST", path, body);
      this.showSaved();
    };
    return this.button(`${label}…`, () => this.openStep({ title: question(title), body: [h("p", {}, effect)], action: { label, run } }));
  }

  /** The controls for one row of a list. Several of them move into a step, which one button opens. */
  menu(title: string, buttons: readonly Child[]): Child {
    const all = buttons.filter((button) => button !== "");
    return all.length > 1 ? this.button(`${t("desk.manage")}…`, () => this.openStep({ title, body: all })) : (all[0] ?? "");
  }

  /** An element that fills itself with an answer of the server, or offers another try. source is a route of the desk, or a request. */
  load<T>(source: string | (() => Promise<T>), build: (answer: T) => Child[]): HTMLElement {
    const holder = stack(hint(t("desk.loading")));
    const fill = (): Promise<void> => (typeof source === "string" ? this.server.get<T>(source) : source()).then(
      (answer) => holder.replaceChildren(...build(answer)),
      (err) => holder.replaceChildren(h("p", { role: "alert" }, messageOf(err)), this.button(t("desk.retry"), fill)),
    );
    void fill();
    return holder;
  }

  /** Returns the latest answer of a route of the desk, or undefined while the first one loads. Each new answer updates the panel. */
  latest<T>(path: string): T | undefined {
    return this.#answers.latest<T>(path, this.revision);
  }

  /** Returns the button of the step's action. */
  openStep(step: Step): HTMLButtonElement {
    if (this.#step === null) this.#opener = document.activeElement as HTMLElement | null;
    this.#step?.onClose?.();
    this.#step = step;
    const { action } = step;
    const leave = step.back ?? (() => this.closeStep());
    const cancel = this.button(action ? t("desk.cancel") : (step.closeLabel ?? t("desk.back")), leave);
    const run = async () => {
      cancel.disabled = true; // a request that was sent cannot be cancelled
      try {
        await action?.run();
      } finally {
        cancel.disabled = false;
        this.changed();
      }
      if (this.#step === step) this.closeStep();
    };
    const submit = this.button(action?.label ?? "", run);
    const title = h("h2", { tabindex: -1 }, step.title);
    this.stepHolder.replaceChildren(h("form", { submit: (e) => e.preventDefault() },
      h("div", { class: "desk-scroll desk-stack", tabindex: 0 }, title, ...step.body),
      h("div", { class: "desk-pinned" }, ...(step.pinned ?? [])),
      h("div", { class: "desk-row desk-foot" }, cancel, action ? submit : ""),
    ));
    this.#buttons = { cancel, submit };
    this.setRisky(step.risky === true);
    this.onChange();
    title.focus();
    return submit;
  }

  /** While the open step is risky, the way back is its highlighted button, and Enter in a field does not confirm. */
  setRisky(risky: boolean): void {
    const { cancel, submit } = this.#buttons!;
    cancel.className = `desk-button ${risky ? "main" : ""}`;
    submit.className = `desk-button ${risky ? "" : (this.#step?.action?.variant ?? "main")}`;
    submit.type = risky ? "button" : "submit";
  }

  closeStep(): void {
    if (this.#step === null) return;
    this.#step.onClose?.();
    this.#step = null;
    this.stepHolder.replaceChildren();
    this.onChange();
    this.#opener?.focus();
  }

  /** Changes the settings and says so. seen are the settings that the moderator saw when deciding. */
  async save(change: Change, seen = this.settings): Promise<void> {
    await this.server.changeSettings(seen, change);
    this.showSaved();
  }

  /** Explains what a change of the settings will do, and makes it once the moderator agrees. */
  confirm(label: string, title: string, effect: string, change: Change, marks: Marks = {}, onSaved = () => {}): void {
    const seen = this.settings;
    this.openStep({ title: question(title), body: [h("p", {}, effect)], marks, action: { label, run: () => this.save(change, seen).then(onSaved) } });
  }
}
