// Handles mouse, pen, touch, wheel and keyboard on the board. It moves the camera itself, and reports taps and keys
// (placing.ts, main.ts).

import type { Camera } from "../../engine/camera.ts";
import { FIRST_STEP_MS, Glide } from "./glide.ts";
import { keyOf, type Key } from "./keys.ts";
import { watchPalm } from "./palm.ts";
import { pinch, positionOf, type Pointer } from "./pinch.ts";
import { NOTCH_PX_MIN, wheelZoom } from "./zoom.ts";

/** How far a pointer may move and still count as a tap, px. A pen gets the same tolerance as a finger. */
const TAP_PX_MOUSE = 4;
const TAP_PX_TOUCH = 9;
/** A longer press of a finger or a pen is a long press, which inspects the tile. */
const TAP_MS_MAX = 500;
/** The most time and distance between the taps of a double tap. */
const DOUBLE_MS_MAX = 300;
const DOUBLE_PX_MAX = 30;
/** The speed at which held keys pan. */
const KEY_PAN_PX_PER_S = 700;
/** One step of panning by key covers at most this much time, so that a stalled page does not jump. */
const KEY_STEP_MS_MAX = 50;
/**
 * The keyCode of a key that an input method (IME) has consumed. Safari does not set isComposing on the key that ends a
 * composition.
 */
const KEY_CODE_IME = 229;
/** This long after a fast spin of the wheel, the zoom snaps to a whole number of device pixels per tile. */
const SNAP_MS = 200;
/** The values of MouseEvent.button. */
const BUTTON_MIDDLE = 1;
const BUTTON_RIGHT = 2;
/** Some wheels report lines or pages instead of pixels. These are their sizes, px. */
const WHEEL_LINE_PX = 33;
const WHEEL_PAGE_PX = 300;

/** A tap or a click, at (px, py) on the canvas. */
export interface Tap {
  readonly px: number;
  readonly py: number;
  /** True for a finger. A pen counts as a mouse, except in the tap that #longPress reports. */
  readonly touch: boolean;
  /** A right click, a click with Control or a long press, which inspects the tile instead of placing. */
  readonly inspect: boolean;
  /** A middle click or a click with Alt, which selects the tile's colour instead of placing. */
  readonly eyedropper?: boolean;
  /** The second of a double click or a double tap. */
  readonly repeated: boolean;
  readonly shift: boolean;
}

export interface InputEvents {
  /** The camera has moved. */
  moved(): void;
  /** Like moved, for a step of a drag with one pointer. */
  dragged(): void;
  tap(tap: Tap): void;
  /** One step of a drag with Shift, which may mark tiles. Returns false if the drag should pan instead. */
  stroke(from: Pointer, to: Pointer): boolean;
  /** The mouse or a pen is over this point of the canvas. Null means that it has left, or that a drag has begun. */
  hover(at: { px: number; py: number } | null): void;
  /** A shortcut was pressed. Arrows are reported only if the board was focused by keyboard; otherwise they pan. */
  key(key: Key): void;
  /** Whether inertia is enabled. */
  glides(): boolean;
}

/** Safari reports a pinch with these events instead of wheel events. */
interface GestureEvent extends MouseEvent {
  readonly scale: number;
}

/** Reports whether the device is mainly used with fingers. */
export function usesTouch(): boolean {
  return matchMedia("(pointer: coarse)").matches;
}

export class Input {
  readonly #canvas: HTMLCanvasElement;
  readonly #camera: Camera;
  readonly #events: InputEvents;
  readonly #pointers = new Map<number, Pointer>(); // the last position of each pressed pointer, by its ID
  readonly #heldKeys = new Set<string>(); // the codes of the panning keys that are down
  readonly #glide = new Glide(); // the inertia after a drag
  readonly #isPalm = watchPalm();
  #downEvent!: PointerEvent; // the pointerdown event of the last press on the board
  #downAt: Pointer = { px: 0, py: 0 }; // the position of that press
  #mayBeTap = false; // the gesture may still be a tap
  #pinched = false; // the gesture has had two fingers
  #stroking = false; // the gesture began with Shift, so a drag is a "stroke" that marks tiles
  #longPressTimer = 0;
  #longPressReported = false; // the timer has reported the last press as a long press
  #lastTapMs = -Infinity; // the time of the last tap of a finger or a pen
  #lastTapAt: Pointer = { px: 0, py: 0 };
  #pressTarget: Node | null = null; // the target of the last touch or pen press, until its click event
  #keyPanAtMs: number | null = null; // when held keys last panned; null while no key is held
  #wheelAtMs = -Infinity; // the time of the last wheel event
  #snapTimer = 0;
  #clickCount = 0; // the number of clicks in quick succession, as the browser counts them
  #gestureZoom = 1; // the zoom at the start of Safari's pinch
  // Whether the board was focused by keyboard. Such a board has a cursor, which is hidden until the first arrow key.
  #hasCursor = false;

  constructor(canvas: HTMLCanvasElement, camera: Camera, events: InputEvents) {
    this.#canvas = canvas;
    this.#camera = camera;
    this.#events = events;
    canvas.addEventListener("pointerdown", (e) => this.#pointerDown(e));
    canvas.addEventListener("mousedown", (e) => (this.#clickCount = e.detail)); // pointer events do not count clicks
    canvas.addEventListener("pointermove", (e) => this.#pointerMove(e));
    canvas.addEventListener("pointerup", (e) => this.#pointerUp(e, { released: true }));
    canvas.addEventListener("pointercancel", (e) => this.#pointerUp(e, { released: false }));
    canvas.addEventListener("pointerleave", () => this.#events.hover(null));
    canvas.addEventListener("wheel", (e) => this.#wheel(e), { passive: false });
    for (const name of ["gesturestart", "gesturechange", "gestureend"]) {
      document.addEventListener(name, (e) => this.#safariPinch(e as GestureEvent));
    }
    canvas.addEventListener("contextmenu", (e) => e.preventDefault());
    canvas.addEventListener("focus", () => (this.#hasCursor = canvas.matches(":focus-visible")));
    canvas.addEventListener("blur", () => (this.#hasCursor = false));
    window.addEventListener("pointerdown", (e) => this.#recordPressTarget(e), { capture: true });
    window.addEventListener("click", (e) => this.#dropStrayClick(e), { capture: true });
    window.addEventListener("keydown", (e) => this.#beforeKey(e), { capture: true });
    window.addEventListener("keydown", (e) => this.#keyDown(e));
    window.addEventListener("keyup", (e) => this.#heldKeys.delete(e.code), { capture: true });
    // After these events, keyup goes to another window or the browser's menu, and the board would pan for ever.
    for (const name of ["blur", "contextmenu"]) window.addEventListener(name, () => this.#heldKeys.clear());
  }

  /** Moves the camera by inertia and held keys. Returns false if neither is active. */
  step(nowMs: number): boolean {
    if (this.#camera.flying) this.#glide.stop(); // a flight overrides inertia
    const glided = this.#glide.step(nowMs);
    if (glided !== null) this.#camera.panBy(glided.dx, glided.dy);
    const held = (arrow: string, letter: string) => (this.#heldKeys.has(arrow) || this.#heldKeys.has(letter) ? 1 : 0);
    const dx = held("ArrowRight", "KeyD") - held("ArrowLeft", "KeyA");
    const dy = held("ArrowDown", "KeyS") - held("ArrowUp", "KeyW");
    if (dx === 0 && dy === 0) {
      this.#keyPanAtMs = null;
      return glided !== null;
    }
    const ms = this.#keyPanAtMs === null ? FIRST_STEP_MS : Math.min(KEY_STEP_MS_MAX, nowMs - this.#keyPanAtMs);
    this.#keyPanAtMs = nowMs;
    const px = (KEY_PAN_PX_PER_S * ms) / 1000 / Math.hypot(dx, dy); // the same speed on a diagonal
    this.#camera.panBy(-dx * px, -dy * px); // to look right, drag the board left
    return true;
  }

  #pointerDown(e: PointerEvent): void {
    if (this.#isPalm(e)) return;
    // A pen or a mouse starts a new gesture. Earlier touches come from a resting hand, and must not make a pinch.
    if (e.pointerType !== "touch") this.#pointers.clear();
    const at = positionOf(e);
    this.#canvas.setPointerCapture(e.pointerId);
    this.#pointers.set(e.pointerId, at);
    this.#glide.stop();
    this.#mayBeTap = this.#pointers.size === 1;
    this.#pinched = this.#pointers.size > 1;
    this.#stroking = e.shiftKey;
    this.#downAt = at;
    this.#downEvent = e;
    this.#longPressReported = false;
    clearTimeout(this.#longPressTimer);
    if (!this.#mayBeTap || e.pointerType === "mouse") return;
    this.#longPressTimer = window.setTimeout(() => this.#longPress(), TAP_MS_MAX);
  }

  #longPress(): void {
    if (!this.#mayBeTap) return;
    this.#longPressReported = true;
    this.#mayBeTap = false;
    this.#events.tap({ ...this.#downAt, touch: true, inspect: true, repeated: false, shift: false });
  }

  #pointerMove(e: PointerEvent): void {
    const before = this.#pointers.get(e.pointerId);
    const at = positionOf(e);
    if (before === undefined) { // the pointer is not pressed
      if (e.pointerType !== "touch") this.#events.hover(at);
      return;
    }
    if (this.#mayBeTap) {
      // A hand lands with its edge and then spreads, so a touch can turn out to be a palm only now.
      if (this.#isPalm(e)) return this.#pointerUp(e, { released: false });
      const tolerance = e.pointerType === "mouse" ? TAP_PX_MOUSE : TAP_PX_TOUCH;
      if (Math.hypot(at.px - this.#downAt.px, at.py - this.#downAt.py) <= tolerance) return;
      this.#mayBeTap = false;
      this.#events.hover(null);
    }
    this.#pointers.set(e.pointerId, at);
    if (this.#pointers.size > 1) {
      pinch(this.#camera, this.#pointers.values(), before, at);
      return this.#events.moved();
    }
    if (this.#stroking) {
      const handled = this.#events.stroke(before, at);
      if (handled) return;
    }
    this.#camera.panBy(at.px - before.px, at.py - before.py);
    if (!this.#pinched) this.#glide.sample(at.px, at.py, e.timeStamp);
    this.#events.dragged();
  }

  /** Ends a pointer's part in the gesture. `released` is false for a cancelled pointer, which never taps or glides. */
  #pointerUp(e: PointerEvent, { released }: { released: boolean }): void {
    const at = this.#pointers.get(e.pointerId);
    if (at === undefined) return;
    this.#pointers.delete(e.pointerId);
    clearTimeout(this.#longPressTimer);
    // A busy device may deliver this event after the long-press timer has fired. If the timestamps show that the press
    // was short, it counts as a tap after all.
    const wasShort = e.timeStamp - this.#downEvent.timeStamp < TAP_MS_MAX;
    const stayedPut = Math.hypot(at.px - this.#downAt.px, at.py - this.#downAt.py) <= TAP_PX_TOUCH;
    const wasMistakenForLongPress = this.#longPressReported && stayedPut && wasShort;
    this.#mayBeTap ||= wasMistakenForLongPress;
    const endsDrag = released && !this.#mayBeTap && !this.#pinched;
    let gliding = false;
    if (endsDrag && this.#events.glides()) gliding = this.#glide.release(e.timeStamp);
    if (gliding) this.#events.moved(); // requests an animation frame, which calls `step`
    else this.#glide.stop();
    if (this.#pinched && this.#pointers.size <= 1) {
      this.#pinched = this.#pointers.size === 1; // the remaining finger must not start a glide
      this.#camera.snapZoom(at.px, at.py);
      this.#events.moved();
    }
    if (e.pointerType !== "touch") this.#events.hover(positionOf(e));
    if (!this.#mayBeTap || !released) return;
    this.#mayBeTap = false;
    this.#reportTap(e);
  }

  /** Reports the tap that this pointerup event ends. */
  #reportTap(e: PointerEvent): void {
    // Control and Alt are read from the press, because people often release the key before the button.
    const { button, ctrlKey, altKey, timeStamp } = this.#downEvent;
    if (button > BUTTON_RIGHT) return; // Back, Forward, or a pen's eraser
    const touch = e.pointerType === "touch";
    // If the long-press timer is late, a pen's long press arrives here. As a plain tap, it would place a tile.
    const longPenPress = e.pointerType === "pen" && e.timeStamp - timeStamp >= TAP_MS_MAX;
    const inspect = button === BUTTON_RIGHT || e.button === BUTTON_RIGHT || ctrlKey || longPenPress;
    const eyedropper = button === BUTTON_MIDDLE || altKey;
    let doubleTap = false;
    if (e.pointerType !== "mouse") doubleTap = this.#recordTap(e.timeStamp);
    // The browser's count also finds a double click whose first click hit a panel instead of the board.
    const doubleClick = !touch && this.#clickCount > 1;
    const repeated = doubleTap || doubleClick;
    this.#events.tap({ ...this.#downAt, touch, inspect, eyedropper, repeated, shift: e.shiftKey });
  }

  /** Records a tap of a finger or a pen. Returns true if it completes a double tap. */
  #recordTap(ms: number): boolean {
    const isSecondTap = this.#followsTap(this.#downAt, ms);
    this.#lastTapMs = isSecondTap ? -Infinity : ms; // a third tap starts anew
    this.#lastTapAt = this.#downAt;
    return isSecondTap;
  }

  /** Reports whether a touch is close enough to the last tap, in time and space, for a double tap. */
  #followsTap({ px, py }: Pointer, ms: number): boolean {
    const distance = Math.hypot(px - this.#lastTapAt.px, py - this.#lastTapAt.py);
    return ms - this.#lastTapMs <= DOUBLE_MS_MAX && distance <= DOUBLE_PX_MAX;
  }

  /**
   * Records where a press begins, for #dropStrayClick. A palm and the second tap of a double tap count as presses on
   * the board, so they cannot click a button.
   */
  #recordPressTarget(e: PointerEvent): void {
    if (e.pointerType === "mouse") this.#pressTarget = null;
    else if (this.#isPalm(e) || this.#followsTap(positionOf(e), e.timeStamp)) this.#pressTarget = this.#canvas;
    else this.#pressTarget = e.target as Node;
  }

  /**
   * Drops a click on a button if the press began elsewhere. Browsers click whatever is under a finger when it lifts.
   * So a tap on the board could press a button of the card that the tap has just opened.
   */
  #dropStrayClick(e: MouseEvent): void {
    const button = (e.target as Element).closest("button, a, summary, #palette label");
    if (button !== null && this.#pressTarget !== null && !button.contains(this.#pressTarget)) {
      e.preventDefault();
      e.stopImmediatePropagation();
    }
    this.#pressTarget = null;
  }

  #wheel(e: WheelEvent): void {
    e.preventDefault();
    this.#glide.stop();
    const { px, py } = positionOf(e);
    let unitPx = 1;
    if (e.deltaMode === WheelEvent.DOM_DELTA_LINE) unitPx = WHEEL_LINE_PX;
    else if (e.deltaMode === WheelEvent.DOM_DELTA_PAGE) unitPx = WHEEL_PAGE_PX;
    const delta = e.deltaY * unitPx;
    if (delta === 0) return;
    // A "notch" is one step of a mouse wheel. After a notch, the zoom snaps to a whole number of device pixels per
    // tile. A touch pad zooms smoothly instead.
    const { factor, notch } = wheelZoom(delta, e.timeStamp - this.#wheelAtMs, e.ctrlKey);
    this.#wheelAtMs = e.timeStamp;
    if (notch) this.#camera.zoomStep(px, py, factor);
    else this.#camera.zoomAt(px, py, this.#camera.view.zoom * factor);
    clearTimeout(this.#snapTimer);
    // A fast wheel sends large events too close together to count as notches, so snap the zoom afterwards.
    const spinsFast = !notch && Math.abs(delta) >= NOTCH_PX_MIN;
    if (spinsFast) this.#snapLater(px, py);
    this.#events.moved();
    this.#events.hover({ px, py });
  }

  #snapLater(px: number, py: number): void {
    const { view } = this.#camera;
    this.#snapTimer = window.setTimeout(() => {
      if (this.#camera.target !== view) return; // something else has moved the camera
      this.#camera.snapZoom(px, py);
      this.#events.moved();
    }, SNAP_MS);
  }

  #safariPinch(e: GestureEvent): void {
    if (document.querySelector("dialog:modal") !== null) return; // in a dialog, a pinch magnifies the text
    e.preventDefault();
    if (e.type === "gesturestart") this.#gestureZoom = this.#camera.view.zoom;
    // On a touch screen, pointer events do the zooming. An event without a position gives no point to zoom around.
    if (this.#pointers.size > 0 || !Number.isFinite(e.clientX)) return;
    const { px, py } = positionOf(e);
    if (e.type === "gestureend") this.#camera.snapZoom(px, py);
    else this.#camera.zoomAt(px, py, this.#gestureZoom * e.scale);
    this.#events.moved();
  }

  /** Runs in the capture phase, before all other key handlers. It blocks the keys that the page must not act on. */
  #beforeKey(e: KeyboardEvent): void {
    this.#pressTarget = null; // a key can cause a click, which #dropStrayClick must let through
    if (e.metaKey) this.#heldKeys.clear(); // macOS sends no keyup while Command is down
    if (e.isComposing || e.keyCode === KEY_CODE_IME) e.stopImmediatePropagation();
    // In the dock, pressing a button can move the focus to the next button. A held Enter would press one button after
    // another, and finally place a tile.
    if (e.repeat && e.key === "Enter" && (e.target as Element).closest(".dock") !== null) e.preventDefault();
  }

  #keyDown(e: KeyboardEvent): void {
    if (e.ctrlKey || e.metaKey || e.altKey || e.defaultPrevented) return;
    const target = e.target as HTMLElement;
    // The gate of a private board gives the body the class "gated".
    if (target.closest(".gated, dialog, input:not([type=radio]), textarea, select") !== null) return;
    const onControl = target.closest("button, input, a, summary") !== null; // these handle arrows and Enter themselves
    const hasCursor = this.#hasCursor && target === this.#canvas; // the board was focused by keyboard
    const key = keyOf(e, hasCursor);
    if (key === null) return;
    const isArrowOrEnter = e.code.startsWith("Arrow") || e.key === "Enter";
    if (onControl && (key.kind === "move" || isArrowOrEnter)) return;
    if (isArrowOrEnter) e.preventDefault();
    const mayRepeat = key.kind === "move" || key.kind === "zoomIn" || key.kind === "zoomOut";
    if (key.kind === "pan") {
      this.#heldKeys.add(e.code);
      this.#events.moved(); // requests an animation frame, in which `step` pans
    } else if (!e.repeat || mayRepeat) {
      this.#events.key(key);
    }
  }
}
