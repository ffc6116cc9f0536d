// Shows a picture or a film while it is made, and the buttons that share and save it. Other features bundle this file with preview.css.

import { addTexts, h, t } from "../../app.js";
import { download } from "./save.ts";
import texts from "./texts.json";

addTexts(texts);

/** Makes an image, and may report its progress from 0 to 1. An error carries a message for the player. */
export type Maker = (signal: AbortSignal, progress: (done: number) => void) => Promise<Blob>;

export class Preview {
  readonly element: HTMLElement;
  readonly image: HTMLImageElement;
  readonly send: HTMLButtonElement;
  readonly save: HTMLButtonElement;
  readonly #progress = h("progress", { "aria-label": t("share.working"), hidden: true });
  readonly #note: HTMLElement;
  readonly #link: string;
  #file: File | null = null;
  #work = new AbortController();

  /** The IDs of the elements begin with id. A browser that cannot share files shares the link. */
  constructor(id: string, link: string) {
    this.#link = link;
    this.image = h("img", { id: `${id}-image`, alt: t("share.preview") });
    this.#note = h("p", { id: `${id}-note`, role: "status" });
    this.element = h("div", { class: "share-preview" }, this.image, this.#progress, this.#note);
    const [send, save] = [() => void this.#shareFile(), () => download(URL.createObjectURL(this.#file!), this.#file!.name, true)];
    this.send = h("button", { type: "button", id: `${id}-send`, class: "primary", hidden: !("share" in navigator), click: send }, t("share.send"));
    this.save = h("button", { type: "button", id: `${id}-save`, click: save }, t("share.save"));
  }

  /**
   * Makes the file ahead of the press on Share, because browsers open the share sheet only right after a gesture. The name has no extension.
   * With keep, the old image stays until the new one is ready, and also if that fails.
   */
  async show(name: string, make: Maker, keep = false): Promise<void> {
    const quiet = keep && this.#file !== null;
    this.#work.abort();
    const { signal } = (this.#work = new AbortController());
    if (!quiet) {
      this.#setFile(null);
      this.#note.textContent = t("share.working");
      this.#progress.hidden = false;
      this.#progress.removeAttribute("value");
    }
    const result = await make(signal, (done) => signal.aborted || (this.#progress.value = done)).catch((err: Error) => err);
    if (signal.aborted) return;
    this.#progress.hidden = true;
    this.#note.textContent = result instanceof Blob || quiet ? "" : result.message;
    if (result instanceof Blob) this.#setFile(new File([result], `${name}.${result.type.replace("image/", "")}`, { type: result.type }));
  }

  /** Stops the work and frees the file. */
  clear(): void {
    this.#work.abort();
    this.#setFile(null);
  }

  shareLink(): Promise<void> {
    return this.#share({ url: this.#link });
  }

  #setFile(file: File | null): void {
    this.#file = file;
    this.image.hidden = this.send.disabled = this.save.disabled = file === null;
    URL.revokeObjectURL(this.image.src);
    if (file !== null) this.image.src = URL.createObjectURL(file);
  }

  /** Shares the file without the link. Some apps, such as WhatsApp on iOS, drop a file that comes with text. */
  #shareFile(): Promise<void> {
    const data = { files: [this.#file!] };
    return navigator.canShare?.(data) ? this.#share(data) : this.shareLink();
  }

  async #share(data: ShareData): Promise<void> {
    try {
      await navigator.share(data);
    } catch (err) {
      if ((err as Error).name !== "AbortError") this.#note.textContent = t("share.failed");
    }
  }
}
