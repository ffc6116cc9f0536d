// The messages between the page and the engine (engine.ts).

import type { Turns } from "../protocol/api.gen.ts";
import type { ChunkRect, Point } from "../protocol/grid.ts";
import type { Word } from "../protocol/hash.ts";
import type { Refusal } from "../protocol/refusals.ts";
import type { Settings } from "../protocol/settings.ts";
import type { Groups, GroupVersion } from "../protocol/wire.ts";
import type { Pending } from "./pending.ts";
import type { ColouredTile, Scene } from "./scene.ts";
import type { PlaceResult, SessionState } from "./session-deps.ts";

/** Whole chunks of a board. */
export interface Chunks {
  readonly kind: "chunks";
  readonly scope: ChunkRect;
  readonly ids: readonly number[]; // the chunks that have tiles
  readonly tiles: Uint8Array; // the colours of those chunks, concatenated
  readonly blank: readonly number[]; // the chunks that have no placements, or have left the scope
  // The chunks of both lists that were replaced or dropped, rather than painted on.
  readonly replaced: readonly number[];
}

/** Placed tiles. For each chunk: its id, a count, and that many tiles as index << 8 | colour. */
export interface Runs {
  readonly kind: "runs";
  readonly runs: Uint32Array;
}

/** What the page wants drawn. */
export type Drawing =
  /** The fields of the scene that changed. */
  | { readonly kind: "scene"; readonly change: Partial<Scene> }
  /** Switches between the live board and a snapshot. `shrink` is the factor by which the snapshot is scaled down. */
  | { readonly kind: "source"; readonly live: boolean; readonly shrink?: number | undefined }
  /** Chunks of the snapshot. */
  | Chunks;

/**
 * A method call from the page. RemoteSession (page/board/remote.ts) describes each. A call with an id gets an answer.
 */
export type Call =
  | { readonly name: "start"; readonly poll: boolean; readonly mayBeSignedIn: boolean }
  | { readonly name: "connect" | "checkUser" | "expectRename" | "reconnect" | "retryNow" | "park" }
  | { readonly name: "disarm" | "disarmAll" }
  | { readonly name: "wake"; readonly sleptMs: number }
  | { readonly name: "disarmAt"; readonly x: number; readonly y: number }
  | { readonly name: "setReserving"; readonly on: boolean }
  | { readonly name: "release"; readonly id: number; readonly from: ColouredTile; readonly to: ColouredTile | null }
  | { readonly name: "sync"; readonly id: number }
  | { readonly name: "hottest"; readonly id: number; readonly from: Point }
  | ({ readonly name: "place"; readonly id: number; readonly undoMs: number } & ColouredTile);

export type Command = Drawing | { readonly kind: "call"; readonly call: Call };

/** The result of a place, release, sync or hottest call. */
export type Answer = PlaceResult | boolean | Point | null;

/**
 * An event of the session (see SessionEvents), or the answer to a call. "drawn" says that the first board is on screen.
 */
export type EngineEvent =
  | { readonly kind: "state" | "me" | "pending" | "drawn" | "outage" }
  | { readonly kind: "settings"; readonly settings: Settings }
  | { readonly kind: "online"; readonly people: number }
  | { readonly kind: "groups"; readonly groups: Groups }
  | { readonly kind: "groupsEdited"; readonly groups: readonly GroupVersion[] }
  | { readonly kind: "renamed"; readonly former: string }
  | { readonly kind: "accepted"; readonly tile: ColouredTile; readonly turn: number }
  | { readonly kind: "alreadyRight" | "held"; readonly tile: ColouredTile }
  | { readonly kind: "refused"; readonly code: Refusal }
  | { readonly kind: "placedElsewhere"; readonly tile: Point }
  | { readonly kind: "answer"; readonly id: number; readonly answer: Answer };

/** A copy of the session's state. Session and Placements describe the fields. */
export interface Status {
  readonly state: SessionState; // here untilMs is a duration, because the page has another monotonic clock
  readonly settings: Settings | null;
  readonly epoch: Word | null;
  readonly user: string;
  readonly bannedUntilMs: number;
  readonly hasBoard: boolean;
  readonly polling: boolean;
  readonly outage: boolean;
  readonly mustSignInAgain: boolean;
  readonly divergences: number;
  readonly announcedChanges: number; // of the user's name or role
  readonly leftMs: number | null; // of the cooldown; null: not known
  readonly serverMs: number | null; // the node's time of day
  readonly turns: Turns;
  readonly pending: readonly Pending[];
  readonly queue: readonly ColouredTile[];
  readonly undoLeftMs: number; // the remaining undo delay of the first armed tile
  readonly unloadedChunks: readonly number[]; // chunks that are missing or incomplete in the page's copy
}

/** The engine's message to the page: changes to the live board, events, and the status after those events. */
export interface Report {
  readonly tiles: readonly (Chunks | Runs)[];
  readonly status: Status | null; // null if the status has not changed
  readonly events: readonly EngineEvent[];
}
