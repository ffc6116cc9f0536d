// The step that shows a picture on the board in the board's colours. The host sizes and moves it, and then stamps it.

import { h, setText, t } from "../../app.js";
import type { Size } from "../../engine/scene.ts";
import { keyOf } from "../../page/board/keys.ts";
import type { Job, Rect } from "../../protocol/api.gen.ts";
import { clamp } from "../../protocol/grid.ts";
import type { PaletteEntry } from "../../protocol/settings.ts";
import { showWholeBoard } from "../desk/area-picker.ts";
import type { Desk } from "../desk/desk.ts";
import type { Marks } from "../desk/overlay.ts";
import { finish } from "../desk/preview.ts";
import { undoButton } from "../desk/rollback.ts";
import { check, field, hint, numberInput } from "../desk/widgets.ts";
import { fitFrame, makeFrame } from "../templates/frame.ts";
import { canvasOf, render } from "../templates/picture.ts";
import { gridAt } from "../templates/pixels.ts";
import type { PictureReader } from "../templates/reader.ts";
import { NO_COLOUR, Template } from "../templates/template.ts";

/** The server refuses a larger stamp. */
const TILES_MAX = 1_000_000;

export class StampStep {
  readonly #desk: Desk;
  readonly #reader: PictureReader;
  readonly #palette: readonly PaletteEntry[];
  readonly #widthMax: number;
  readonly #inputs: Record<"x" | "y" | "width", HTMLInputElement>;
  readonly #protect = h("input", { type: "checkbox" });
  readonly #status = Object.assign(hint(), { role: "status" });
  readonly #frame = h("div", { id: "stamp-frame" });
  readonly #marks: Marks = {};
  #submit!: HTMLButtonElement;
  #canvas!: HTMLCanvasElement; // one pixel per tile
  #isEmpty = false;
  #rect: Rect = { x: 0, y: 0, width: 0, height: 0 };
  #sent: { readonly body: string; readonly earlierJobs: readonly string[] } | undefined;

  /** size is that of the picture in pixels. */
  constructor(desk: Desk, reader: PictureReader, size: Size, palette: readonly PaletteEntry[]) {
    const { width, height } = desk.settings;
    this.#desk = desk;
    this.#reader = reader;
    this.#palette = palette;
    const fits = (grid: Size) => grid.height <= height && grid.width * grid.height <= TILES_MAX;
    this.#widthMax = width;
    while (this.#widthMax > 0 && !fits(gridAt(size, this.#widthMax))) this.#widthMax--;
    if (this.#widthMax === 0) throw new Error(t("stamp.tooTall"));
    this.#inputs = {
      x: numberInput(0, 0, width - 1),
      y: numberInput(0, 0, height - 1),
      width: numberInput(Math.min(this.#widthMax, reader.proposeWidth()), 1, this.#widthMax),
    };
  }

  /** Opens the step, with the picture in the middle of the view. */
  open(): void {
    const { page: { stage, placing }, overlay } = this.#desk;
    const { x, y, width } = this.#inputs;
    const listening = new AbortController();
    placing.select(null);
    this.#submit = this.#desk.openStep({
      title: t("stamp.title"),
      body: [
        this.#status,
        h("div", { class: "desk-row stamp-fields", input: (e) => this.#typed(e.target) }, field("X", x), field("Y", y), field(t("stamp.width"), width)),
        check(this.#protect, t("stamp.protect")),
      ],
      marks: this.#marks,
      low: true,
      action: { label: t("stamp.stamp"), run: () => this.#stamp() },
      onClose: () => {
        listening.abort();
        stage.onFrame = onFrame;
        this.#frame.remove();
      },
    });
    showWholeBoard(this.#desk, listening.signal);
    const { onFrame } = stage;
    stage.onFrame = () => {
      onFrame();
      fitFrame(this.#frame, stage, this.#rect);
    };
    makeFrame(this.#frame, stage, () => this.#rect, (left, top) => this.#moveTo(left, top));
    overlay.canvas.after(this.#frame);
    addEventListener("keydown", (e) => this.#keyDown(e), { signal: listening.signal, capture: true });
    this.#resize();
    this.#moveTo(stage.camera.view.x - this.#rect.width / 2, stage.camera.view.y - this.#rect.height / 2);
    requestAnimationFrame(() => overlay.frame(this.#rect)); // by then a phone's sheet is low
  }

  #resize(): void {
    const template = new Template(this.#reader.tiles(this.#inputs.width.valueAsNumber), this.#palette);
    this.#canvas = canvasOf(render(template, this.#palette));
    this.#canvas.addEventListener("contextrestored", () => this.#desk.page.stage.draw());
    this.#isEmpty = template.tiles.every((colour) => colour === NO_COLOUR);
    this.#rect = { ...this.#rect, width: template.width, height: template.height };
  }

  /** Moves the picture as far as it stays on the board. */
  #moveTo(x: number, y: number): void {
    const { width, height } = this.#desk.settings;
    this.#inputs.x.valueAsNumber = clamp(Math.round(x), 0, Math.max(0, width - this.#rect.width));
    this.#inputs.y.valueAsNumber = clamp(Math.round(y), 0, Math.max(0, height - this.#rect.height));
    this.#show();
  }

  #typed(input: EventTarget | null): void {
    const { width } = this.#inputs;
    if (input === width && width.validity.valid) {
      this.#resize();
      this.#moveTo(this.#rect.x, this.#rect.y);
    } else {
      this.#show();
    }
    this.#desk.overlay.frame(this.#rect);
  }

  #keyDown(e: KeyboardEvent): void {
    const key = keyOf(e, true);
    if (key?.kind !== "move" || e.ctrlKey || e.metaKey || e.altKey || (e.target as Element).closest("[type=number], dialog")) return;
    e.preventDefault(); // the board ignores the key
    this.#moveTo(this.#rect.x + key.dx, this.#rect.y + key.dy);
    const [frame, view] = [this.#frame.getBoundingClientRect(), this.#desk.page.stage.canvas.getBoundingClientRect()];
    if (frame.left < view.left || frame.top < view.top || frame.right > view.right || frame.bottom > view.bottom) this.#desk.overlay.frame(this.#rect);
  }

  /** Shows the picture where the fields say, and whether it can be stamped there. */
  #show(): void {
    const { x, y } = this.#inputs;
    if (x.validity.valid && y.validity.valid) this.#rect = { ...this.#rect, x: x.valueAsNumber, y: y.valueAsNumber };
    const fault = this.#fault();
    const advice = matchMedia("(pointer: coarse)").matches ? t("stamp.dragTouch") : t("stamp.dragMouse");
    setText(this.#status, fault || `${t("stamp.size", { size: `${this.#rect.width} × ${this.#rect.height}` })} ${advice}`);
    this.#status.classList.toggle("stamp-fault", fault !== "");
    this.#submit.disabled = fault !== "";
    this.#marks.picture = { rect: this.#rect, image: this.#canvas };
    this.#desk.overlay.show(this.#marks);
  }

  #fault(): string {
    const { x, y, width } = this.#inputs;
    const [xMax, yMax] = [this.#desk.settings.width - this.#rect.width, this.#desk.settings.height - this.#rect.height];
    if (!width.validity.valid) return t("stamp.badWidth", { most: String(this.#widthMax) });
    if (!x.validity.valid || !y.validity.valid || this.#rect.x > xMax || this.#rect.y > yMax) return t("stamp.sticksOut", { x: String(xMax), y: String(yMax) });
    return this.#isEmpty ? t("stamp.empty") : "";
  }

  async #stamp(): Promise<void> {
    const desk = this.#desk;
    const started = await this.#start();
    const job = await finish(desk, started, (j) => j.done, async () => (await desk.server.get<Job[]>("jobs")).find((j) => j.id === started.id));
    const text = job.waits ? t("stamp.waits", { n: job.placed }) : t("stamp.done", { n: job.placed });
    desk.showNotice("good", text, undoButton(desk, job, job));
    requestAnimationFrame(() => desk.overlay.frame(job.rect)); // by then a phone's sheet has its full height again
  }

  /** Starts the job, or finds the one that an attempt without an answer has started. Two jobs would need two undos. */
  async #start(): Promise<Job> {
    const { server } = this.#desk;
    const { x, y } = this.#rect;
    const request = { picture: this.#canvas.toDataURL().split(",")[1], x, y, protect: this.#protect.checked, dry_run: false };
    const body = JSON.stringify(request);
    const jobs = await server.get<Job[]>("jobs");
    if (this.#sent?.body !== body) this.#sent = { body, earlierJobs: jobs.map((j) => j.id) };
    const { earlierJobs } = this.#sent;
    return jobs.find((j) => j.stamp && j.rect.x === x && j.rect.y === y && !earlierJobs.includes(j.id)) ?? server.send<Job>("POST", "stamp", request);
  }
}
