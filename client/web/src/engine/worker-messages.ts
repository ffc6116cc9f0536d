// What the page and the engine behind it (engine.ts) say to each other, as plain data.

import type { ChunkRect, Point } from "../protocol/grid.ts";
import type { Word } from "../protocol/hash.ts";
import type { Pending } from "./pending.ts";
import type { Mark, Scene } from "./scene.ts";
import type { Settings } from "../protocol/settings.ts";
import type { Armed, PlaceResult, SessionState } from "./session-deps.ts";

/** Chunks of a board as they are, their tiles one after the other; those where nobody has placed; and what is known of the board. */
export interface Chunks {
  readonly kind: "chunks";
  readonly scope: ChunkRect;
  readonly ids: readonly number[];
  readonly tiles: Uint8Array;
  readonly blank: readonly number[];
  readonly anew: readonly number[]; // those of them that did not get there by placements
}

/** Tiles that were placed: for each chunk its id, how many, and those, each as index * 256 + colour. */
export interface Runs {
  readonly kind: "runs";
  readonly runs: Uint32Array;
}

/** What the page wants drawn. */
export type Drawing =
  /** What has changed of the scene. */
  | { readonly kind: "scene"; readonly change: Partial<Scene> }
  /** A board that stands still in place of the live one, which goes on meanwhile; or the live one again. */
  | { readonly kind: "look"; readonly live: boolean }
  /** Chunks of the board that stands still. */
  | Chunks;

/** What the page wants of the session. */
export type Call =
  | { readonly name: "connect" | "relink" | "retryNow" | "park" | "disarm" }
  | { readonly name: "wake"; readonly sleptMs: number }
  | { readonly name: "follow"; readonly chunks: ChunkRect }
  | { readonly name: "hottest"; readonly ask: number; readonly from: Point }
  | { readonly name: "place"; readonly ask: number; readonly x: number; readonly y: number; readonly colour: number; readonly holdMs: number };

export type Order = Drawing | { readonly kind: "call"; readonly call: Call };

/** What a call has asked for: place and hottest. */
export type Answer = PlaceResult | Point | null;

/** What has happened to the session: see SessionEvents. answer belongs to a call. */
export type Happening =
  | { readonly kind: "state" | "me" | "pending" }
  | { readonly kind: "settings"; readonly settings: Settings }
  | { readonly kind: "online"; readonly people: number }
  | { readonly kind: "accepted"; readonly tile: Mark }
  | { readonly kind: "refused"; readonly code: number | "early" | "unsettled" }
  | { readonly kind: "placedElsewhere"; readonly tile: Point }
  | { readonly kind: "answer"; readonly ask: number; readonly answer: Answer };

/** How the session stands. */
export interface Status {
  readonly state: SessionState; // untilMs is how long it still waits
  readonly settings: Settings | null;
  readonly epoch: Word | null;
  readonly user: string;
  readonly bannedUntilMs: number;
  readonly hasBoard: boolean;
  readonly divergences: number;
  readonly leftMs: number | null; // of the cooldown; null: not known
  readonly serverMs: number | null; // the node's time of day
  readonly pending: readonly Pending[];
  readonly armed: Armed | null;
  readonly heldMs: number; // what is left of the armed tile's time to undo
  readonly unknown: readonly number[]; // chunks of which the page has not been told, or of which something is still to come
}

/** What the engine reports at the end of a task: what has changed of the live board, and what has happened, with how the session stands since. */
export interface Report {
  readonly tiles: readonly (Chunks | Runs)[];
  readonly status: Status | null; // null: as before
  readonly happened: readonly Happening[];
}
