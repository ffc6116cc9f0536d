// Draws a picture of the board with the outlines of works, and lets the mouse, fingers and keys move it.
// Rectangles are in tiles, and points are in CSS pixels from the middle of the canvas.

/** @typedef {{ x: number, y: number }} Point */
/** @typedef {Point & { width: number, height: number }} Rect */
/**
 * See atlasWork in page.go.
 * @typedef {Rect & {
 *   id: string, name: string, first: number, last: number, best: number, tiles: number, painters: number,
 * }} Work
 */

const ZOOM_MAX = 48;
/** Only the largest works in view get an outline and a name, so that thousands do not hide the picture. */
const OUTLINES_MAX = 60;
/** A small canvas gets fewer: one for this many square pixels, which makes 14 on a phone. */
const AREA_PER_OUTLINE = 100 * 100;
/** On a picture that is narrower than this, the outlines are thin. */
const CROWDED_BOARD_PX = 480;
const LABEL_HEIGHT = 20;
/** A name lies inside an outline only if that is at least this high. It would hide too much of a smaller work. */
const LABELLED_INSIDE_PX = 5 * LABEL_HEIGHT;
/** The room for a row of buttons over the canvas, plus a work's name. */
const BUTTONS_PX = 76;
/** A press that moves farther than this is a drag, not a tap. */
const TAP_PX_MAX = 8;
const KEY_STEP_PX = 60;
const [GOLD, INK] = ["#ffcf33", "#1b2230"];

/** @type {(a: Rect, b: Rect) => boolean} */
const overlap = (a, b) => a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;
/** @type {(value: number, low: number, high: number) => number} */
const clamp = (value, low, high) => Math.max(low, Math.min(high, value));

class Viewer { // oxlint-disable-line no-unused-vars -- page.js uses it
  #canvas;
  #board;
  #centre = { x: 0, y: 0 };
  #zoom = 1; // pixels per tile
  /** @type {Rect | null} What stays in view when the canvas changes its size, until the visitor moves the picture. */
  #fitted;
  /** @type {{ image?: HTMLImageElement, works: Work[], chosen?: Work | undefined }} */
  #scene = { works: [] };
  /** @type {Map<number, Point>} */
  #pointers = new Map();
  #draggedPx = 0;
  #drawing = 0;

  /**
   * @param {HTMLCanvasElement} canvas
   * @param {Rect} board
   * @param {(work: Work | undefined) => void} tapped
   */
  constructor(canvas, board, tapped) {
    this.#canvas = canvas;
    this.#board = this.#fitted = board;
    new ResizeObserver(() => (this.#fitted ? this.fit(this.#fitted) : this.#redraw())).observe(canvas);
    canvas.addEventListener("contextrestored", () => this.#redraw());
    canvas.addEventListener("pointerdown", (e) => {
      if (e.button !== 0) return;
      canvas.setPointerCapture(e.pointerId);
      this.#draggedPx = this.#pointers.size === 0 ? 0 : Infinity;
      this.#pointers.set(e.pointerId, this.#pointOf(e));
    });
    canvas.addEventListener("pointermove", (e) => this.#movePointer(e));
    canvas.addEventListener("pointerup", (e) => this.#pointers.delete(e.pointerId));
    canvas.addEventListener("pointercancel", (e) => this.#pointers.delete(e.pointerId));
    // Otherwise Chromium takes a swipe for a fling, and ignores the next tap.
    canvas.addEventListener("touchmove", (e) => this.#draggedPx > TAP_PX_MAX && e.preventDefault(), { passive: false });
    canvas.addEventListener("click", (e) => this.#draggedPx <= TAP_PX_MAX && tapped(this.#workAt(this.#pointOf(e))));
    canvas.addEventListener("dblclick", (e) => this.zoomBy(2, this.#pointOf(e)));
    canvas.addEventListener("wheel", (e) => {
      e.preventDefault();
      const px = e.deltaY * (e.deltaMode === 0 ? 1 : 30) * (e.ctrlKey ? 4 : 1); // a touchpad's pinch sets ctrlKey
      this.zoomBy(2 ** clamp(-px / 250, -1, 1), this.#pointOf(e));
    }, { passive: false });
    canvas.addEventListener("keydown", (e) => this.#press(e));
  }

  /** @type {(image: HTMLImageElement, works: Work[], chosen: Work | undefined) => void} The works come largest first. */
  show(image, works, chosen) {
    this.#scene = { image, works, chosen };
    this.#redraw();
  }

  /** Brings a rectangle into view. A work gets some of its surroundings, and stays clear of the buttons. */
  fit(rect = this.#board) {
    const share = clamp(1 - 2 * BUTTONS_PX / this.#canvas.clientHeight, 0.3, 0.6);
    this.#zoom = this.#zoomFor(rect) * (rect === this.#board ? 1 : share);
    this.#centre = { x: rect.x + rect.width / 2, y: rect.y + rect.height / 2 };
    this.zoomBy(1);
    this.#fitted = rect;
  }

  /** @type {(factor: number, at?: Point) => void} The tile at the point stays there. */
  zoomBy(factor, at = { x: 0, y: 0 }) {
    const whole = this.#zoomFor(this.#board);
    const zoom = clamp(this.#zoom * factor, whole / 2, Math.max(whole, ZOOM_MAX));
    const shift = zoom / this.#zoom - 1;
    this.#zoom = zoom;
    this.#pan(at.x * shift, at.y * shift);
  }

  /** @type {(dx: number, dy: number) => void} */
  #pan(dx, dy) {
    const { x, y } = this.#centre;
    const { width, height } = this.#board;
    this.#centre = { x: clamp(x + dx / this.#zoom, 0, width), y: clamp(y + dy / this.#zoom, 0, height) };
    this.#fitted = null;
    this.#redraw();
  }

  /** @param {Rect} rect */
  #zoomFor({ width, height }) {
    return 0.96 * Math.min(this.#canvas.clientWidth / width, this.#canvas.clientHeight / height);
  }

  /** @param {MouseEvent} e */
  #pointOf(e) {
    const box = this.#canvas.getBoundingClientRect();
    return { x: e.clientX - box.x - box.width / 2, y: e.clientY - box.y - box.height / 2 };
  }

  /** @type {(rect: Rect) => Rect} Converts tiles to pixels. */
  #onScreen({ x, y, width, height }) {
    const [centre, zoom] = [this.#centre, this.#zoom];
    return { x: (x - centre.x) * zoom, y: (y - centre.y) * zoom, width: width * zoom, height: height * zoom };
  }

  /** @type {(at: Point) => Work | undefined} The smallest one wins, because a large outline may enclose other works. */
  #workAt(at) {
    const under = this.#scene.works.filter((work) => overlap(this.#onScreen(work), { ...at, width: 1, height: 1 }));
    return under.sort((a, b) => a.width * a.height - b.width * b.height)[0];
  }

  /** @param {PointerEvent} e */
  #movePointer(e) {
    const [from, to] = [this.#pointers.get(e.pointerId), this.#pointOf(e)];
    this.#canvas.style.cursor = !from && this.#workAt(to) ? "pointer" : "";
    this.#draggedPx += from ? Math.hypot(to.x - from.x, to.y - from.y) : 0;
    if (!from) return;
    const other = [...this.#pointers.values()].find((point) => point !== from);
    this.#pointers.set(e.pointerId, to);
    const fingers = this.#pointers.size;
    this.#pan((from.x - to.x) / fingers, (from.y - to.y) / fingers);
    if (!other) return;
    const distance = (/** @type {Point} */ point) => Math.max(1, Math.hypot(point.x - other.x, point.y - other.y));
    this.zoomBy(distance(to) / distance(from), { x: (to.x + other.x) / 2, y: (to.y + other.y) / 2 });
  }

  /** @param {KeyboardEvent} e */
  #press(e) {
    /** @type {Record<string, () => void>} */
    const actions = {
      ArrowLeft: () => this.#pan(-KEY_STEP_PX, 0), ArrowRight: () => this.#pan(KEY_STEP_PX, 0),
      ArrowUp: () => this.#pan(0, -KEY_STEP_PX), ArrowDown: () => this.#pan(0, KEY_STEP_PX),
      "+": () => this.zoomBy(2), "=": () => this.zoomBy(2), "-": () => this.zoomBy(0.5), 0: () => this.fit(),
    };
    if (e.ctrlKey || e.metaKey || e.altKey || !(e.key in actions)) return;
    e.preventDefault();
    actions[e.key]();
  }

  #redraw() {
    cancelAnimationFrame(this.#drawing);
    this.#drawing = requestAnimationFrame(() => this.#draw());
  }

  #draw() {
    const { clientWidth: width, clientHeight: height } = this.#canvas;
    const { image, works, chosen } = this.#scene;
    const c = this.#canvas.getContext("2d");
    if (!c || !image) return;
    Object.assign(this.#canvas, { width: width * devicePixelRatio, height: height * devicePixelRatio }); // clears it
    c.scale(devicePixelRatio, devicePixelRatio);
    c.translate(width / 2, height / 2);
    c.imageSmoothingEnabled = this.#zoom * devicePixelRatio < 1;
    c.imageSmoothingQuality = "high";
    const board = this.#onScreen(this.#board);
    c.drawImage(image, board.x, board.y, board.width, board.height);

    const view = { x: -width / 2, y: -height / 2, width, height };
    const inView = (chosen && works.includes(chosen) ? [chosen] : works).filter((w) => overlap(this.#onScreen(w), view));
    const count = clamp(Math.round(width * height / AREA_PER_OUTLINE), 1, OUTLINES_MAX);
    const outlined = inView.slice(0, count).map((work) => ({ ...this.#onScreen(work), name: work.name }));
    const crowded = outlined.length > 1 && board.width < CROWDED_BOARD_PX;
    const goldPx = crowded ? 1 : 2;
    for (const [strokeStyle, lineWidth] of [[INK, 2 * goldPx], [GOLD, goldPx]]) { // one of them contrasts with any tile
      Object.assign(c, { strokeStyle, lineWidth, lineJoin: "round" });
      for (const box of outlined) c.strokeRect(box.x - 2, box.y - 2, box.width + 4, box.height + 4);
    }
    drawNames(c, outlined, view);
  }
}

/**
 * Returns the places for a work's name, best first: above its outline, below it, and inside if the work is large.
 * A name on a neighbour's work would seem to be the neighbour's, so such places are left out.
 * @type {(box: Rect, width: number, outlines: Rect[], view: Rect) => Rect[]}
 */
function placesForName(box, width, outlines, view) {
  const x = clamp(box.x - 4, view.x, view.x + view.width - width);
  const [above, below, inside] = [box.y - 3 - LABEL_HEIGHT, box.y + box.height + 3, box.y]
    .map((y) => ({ x, y: clamp(y, view.y, view.y + view.height - LABEL_HEIGHT), width, height: LABEL_HEIGHT }));
  const middle = { x: box.x + box.width / 2, y: box.y + box.height / 2, width: 0, height: 0 };
  const neighbours = outlines.filter((other) => !overlap(other, middle)); // a work may lie within a larger one
  const outside = [above, below].filter((place) => !neighbours.some((other) => overlap(place, other)));
  return width <= box.width && LABELLED_INSIDE_PX <= box.height ? [...outside, inside] : outside;
}

/**
 * Writes each name by its outline, unless it has no free place, or is far wider than the work.
 * @type {(c: CanvasRenderingContext2D, outlines: (Rect & { name: string })[], view: Rect) => void}
 */
function drawNames(c, outlines, view) {
  Object.assign(c, { font: "700 13px system-ui, sans-serif", textBaseline: "middle" });
  /** @type {Rect[]} */
  const labels = [];
  for (const box of outlines) {
    const width = c.measureText(box.name).width + 12;
    if (outlines.length > 1 && width > 3 * box.width) continue;
    const label = placesForName(box, width, outlines, view).find((place) => !labels.some((other) => overlap(place, other)));
    if (!label) continue;
    labels.push(label);
    c.fillStyle = INK;
    c.fillRect(label.x, label.y, label.width, label.height);
    c.fillStyle = GOLD;
    c.fillText(box.name, label.x + 6, label.y + LABEL_HEIGHT / 2 + 1);
  }
}
