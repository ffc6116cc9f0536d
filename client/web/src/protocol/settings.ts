// Parses and validates the board settings that the node sends as JSON (board/settings.go).

import { SIDE_MAX, WHOLE_BOARD_TILES_MAX, type Point } from "./grid.ts";

/** One colour of the palette; its index in the palette is the colour on the wire. */
export interface PaletteEntry {
  readonly name: string;
  readonly rgb: number; // 0xRRGGBB
  readonly closed: boolean; // shown, but no longer placed
}

/** A rectangle of tiles. */
export interface Area extends Point {
  readonly width: number;
  readonly height: number;
}

export interface Settings {
  readonly version: number;
  readonly width: number; // tiles
  readonly height: number; // tiles
  readonly openArea: Area | null; // null: the whole board; see shownArea
  readonly palette: readonly PaletteEntry[];
  readonly cooldownMs: number;
  readonly savedTurns: number; // how many turns a user can hold, at least 1
  readonly frozen: boolean;
  readonly paused: boolean; // a frozen board is paused, not closed
  readonly opensMs: number; // when a frozen board is scheduled to open, Unix milliseconds; 0 if it is not
  readonly closesMs: number; // the same for closing an open board
  readonly endsMs: number; // closesMs, unless that only begins a pause or a break
  readonly protected: readonly Area[]; // players may not place here
  readonly announcement: string;
  readonly title: string; // "" if the event has none
  // The IDs of the event's attachments (board/attachment.go); "" for none.
  readonly rulesId: string;
  readonly linksId: string;
  readonly logoId: string;
  readonly rankingsOff: boolean;
  readonly groupsOff: boolean;
  readonly curtain: boolean; // projectors hide the board
  readonly projectorNamesOff: boolean;
  readonly private: boolean; // only players may see the board, so the browser must not save it
  readonly polling: boolean; // the operator asks pages to poll
  readonly loading: boolean; // an import or a restore fills the board: no placements yet
}

function integer(v: unknown, min: number, max: number, what: string): number {
  if (typeof v !== "number" || !Number.isInteger(v) || v < min || v > max) throw new Error(`settings: invalid ${what}`);
  return v;
}

const text = (v: unknown) => (typeof v === "string" ? v : "");

function paletteEntry(v: unknown): PaletteEntry {
  const e = v as Record<string, unknown>;
  return { name: String(e["name"] ?? ""), rgb: integer(e["rgb"], 0, 0xffffff, "colour"), closed: e["closed"] === true };
}

function area(v: unknown): Area {
  const field = (name: string) => integer((v as Record<string, unknown>)[name], 0, SIDE_MAX, "area");
  return { x: field("x"), y: field("y"), width: field("width"), height: field("height") };
}

/** Reads settings from parsed JSON. Throws if they are invalid. */
export function parseSettings(json: unknown): Settings {
  if (typeof json !== "object" || json === null) throw new Error("settings: invalid object");
  const s = json as Record<string, unknown>;
  const palette = s["palette"];
  if (!Array.isArray(palette) || palette.length < 1 || palette.length > 256) throw new Error("settings: invalid palette");
  return {
    version: integer(s["version"], 0, Number.MAX_SAFE_INTEGER, "version"),
    width: integer(s["width"], 1, SIDE_MAX, "width"),
    height: integer(s["height"], 1, SIDE_MAX, "height"),
    openArea: s["open_area"] ? area(s["open_area"]) : null,
    palette: palette.map(paletteEntry),
    cooldownMs: integer(s["cooldown_ms"], 0, Number.MAX_SAFE_INTEGER, "cooldown"),
    savedTurns: integer(s["saved_turns"] || 1, 1, Number.MAX_SAFE_INTEGER, "saved turns"),
    frozen: s["frozen"] === true,
    paused: s["paused"] === true,
    opensMs: s["frozen"] === true ? integer(s["opens_ms"] ?? 0, 0, Number.MAX_SAFE_INTEGER, "opening") : 0,
    closesMs: s["frozen"] === true ? 0 : integer(s["closes_ms"] ?? 0, 0, Number.MAX_SAFE_INTEGER, "closing"),
    endsMs: Number(s["ends_ms"] ?? 0),
    protected: Array.isArray(s["protected"]) ? s["protected"].map(area) : [],
    announcement: text(s["announcement"]),
    title: text(s["title"]),
    rulesId: text(s["rules_id"]),
    linksId: text(s["links_id"]),
    logoId: text(s["logo_id"]),
    rankingsOff: s["rankings_off"] === true,
    groupsOff: s["groups_off"] === true,
    curtain: s["curtain"] === true,
    projectorNamesOff: s["projector_names_off"] === true,
    private: s["private"] === true,
    polling: s["polling"] === true,
    loading: s["state"] === "loading",
  };
}

export function contains(a: Area, { x, y }: Point): boolean {
  return x >= a.x && y >= a.y && x < a.x + a.width && y < a.y + a.height;
}

/** Returns the tiles that are in both areas, or null if there are none. */
export function overlap(a: Area, b: Area): Area | null {
  const [x, y] = [Math.max(a.x, b.x), Math.max(a.y, b.y)];
  const [width, height] = [Math.min(a.x + a.width, b.x + b.width) - x, Math.min(a.y + a.height, b.y + b.height) - y];
  return width > 0 && height > 0 ? { x, y, width, height } : null;
}

export function middleOf(a: Area): Point {
  return { x: a.x + (a.width >> 1), y: a.y + (a.height >> 1) };
}

/** Returns the part of the board that players see. A past board may be smaller than today's open area. */
export function shownArea({ width, height, openArea }: Settings): Area {
  const board = { x: 0, y: 0, width, height };
  return (openArea && overlap(openArea, board)) ?? board;
}

/** The node lists the board outside the open area as protected too. */
export function isProtected(s: Settings, tile: Point): boolean {
  return s.protected.some((a) => contains(a, tile));
}

/** Whether the board is closed for good, as far as the settings tell. */
export function hasEnded(s: Settings): boolean {
  return s.frozen && !s.paused && s.opensMs === 0 && !s.loading;
}

/** Whether the board is small enough to be sent whole. */
export function sentWhole(s: Settings): boolean {
  return s.width * s.height <= WHOLE_BOARD_TILES_MAX;
}
