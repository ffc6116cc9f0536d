// The session's dependencies and events, as interfaces that tests can implement.

import type { Me } from "../protocol/api.gen.ts";
import type { ChunkRect } from "../protocol/grid.ts";
import type { Word } from "../protocol/hash.ts";
import type { Refusal } from "../protocol/refusals.ts";
import type { Settings } from "../protocol/settings.ts";
import type * as wire from "../protocol/wire.ts";
import type { Board } from "./board.ts";
import type { Clock } from "./clock.ts";
import type { FeedAPI } from "./polling/feed-api.ts";
import type { Pending } from "./pending.ts";
import type { ColouredTile } from "./scene.ts";

/** Stands for a failure that has no close code, such as a timeout. */
export const CLOSE_UNKNOWN = 0;
/** The close code of a node that is stopping. */
export const CLOSE_RESTART = 1012;
/** The close code of a node that is too busy. */
export const CLOSE_TRY_LATER = 1013;
/** The close code of a node that has found no valid sign-in. */
export const CLOSE_SIGNED_OUT = 4003;

/**
 * A connection has worked if the node has answered its subscription, and it has lasted this long after Hello. Some
 * balancers end every websocket after 30 s.
 */
export const WORKED_MS_MIN = 5000;

/** A message of the websocket, or of a connection that polls. */
export type Message =
  | Exclude<wire.ServerMessage, wire.Hello | wire.Move>
  | (wire.Move & { readonly otherAccount?: boolean }) // only polling can find that somebody else has signed in
  | (wire.Hello & { newFeedSync?(board: Board, host: SyncHost): LiveFeedSync }) // only polling sets newFeedSync
  // One second of the live feed, with an estimate of the node's time.
  | { readonly type: "second"; readonly second: wire.Second; readonly serverMs: number }
  | { readonly type: "advice"; readonly poll: boolean }; // whether the node asks pages to poll

/** A connection to a node. It emits no events after close. */
export interface Connection {
  send(m: wire.ClientMessage): void;
  /** Asks the node for the user's status. A websocket does not need this. */
  checkUser?(): void;
  close(): void;
}

export interface ConnectionEvents {
  message(m: Message): void;
  /** The connection failed or was lost. code is the websocket's close code. */
  closed(code: number): void;
}

/** What polling needs. */
export interface PollDeps {
  readonly clock: Clock;
  readonly feed: FeedAPI;
  /**
   * `offsetMs` is a lower bound for the node's time minus the monotonic clock. It is kept across connections, because a
   * new connection learns the time only from the config, which may be an old copy from a cache.
   */
  readonly nodeTime: { offsetMs: number };
  /** Uniform in [0, 1). */
  random(this: void): number;
}

/** The session's access to time, the network and randomness. */
export interface SessionDeps {
  readonly clock: Clock;
  connect(events: ConnectionEvents): Connection;
  /** Fetches the whole board, or rejects. If `fresh` is set, the request bypasses caches. */
  fetchBoard(fresh: boolean): Promise<wire.BoardBody>;
  /**
   * Fetches the user's status. It rejects after a network error. After a refusal, the result has none of Me's fields.
   */
  fetchMe(): Promise<Partial<Me>>;
  /** Finds out whether a proxy in front of the node wants the player to sign in. It never rejects. */
  proxyWantsSignIn(): Promise<boolean>;
  /** Uniform in [0, 1). */
  random(): number;
  /** 64 random bits. */
  nonce(): Word;
}

/** Keeps the board up to date over one kind of connection. `whole` means that the scope is the whole board. */
export interface Sync {
  /** Whether the subscription to the scope is in effect. Until then, the board cannot tell which chunks are behind. */
  readonly subscribed: boolean;
  /**
   * Begins on a new connection, and sets the board's scope. `live` means that the board was up to date until this
   * Hello.
   */
  start(hello: wire.Hello, scope: ChunkRect, whole: boolean, live: boolean): void;
  /** Changes the board's scope. */
  follow(scope: ChunkRect, whole: boolean): void;
  /** Abandons its requests, because the connection has ended. */
  stop(): void;
  /** Forgets the position in the stream of changes, because the board was discarded or another Sync has taken over. */
  reset(): void;
}

/** The Sync of the live feed. */
export interface LiveFeedSync extends Sync {
  receive(s: wire.Second): void;
}

/** What a Sync needs of the session. */
export interface SyncHost {
  send(m: wire.ClientMessage): void;
  /** Reports that the scope or Sync.subscribed has changed. */
  subscription(): void;
  /** Tiles have changed, or the number of chunks that are behind. */
  changed(): void;
}

export type SessionState =
  | { readonly kind: "connecting" }
  | { readonly kind: "loading" } // the board is downloading
  | { readonly kind: "catchingUp"; readonly chunks: number } // this many chunks are behind or not loaded
  | { readonly kind: "live"; readonly silent?: boolean } // silence.ts explains `silent`
  // The session reconnects at untilMs, in monotonic time. `busy` and `signedOut` say why the server has closed the
  // connection.
  | { readonly kind: "waiting"; readonly untilMs: number; readonly busy?: boolean; readonly signedOut?: boolean }
  | { readonly kind: "parked" } // disconnected while the page is hidden or suspended
  | { readonly kind: "stopped" }; // after a protocol error; no reconnect is scheduled

/** The events that the session reports to the page. */
export interface SessionEvents {
  state(s: SessionState): void;
  /** The session has requested other chunks, or the node has confirmed that subscription. */
  subscription(): void;
  settings(s: Settings): void;
  /** The signed-in user, their turn, their ban, their saved turns or the cooldown changed. */
  me(): void;
  /** The same player has another name, and keeps their armed and pending tiles. */
  renamed(former: string): void;
  online(people: number): void;
  /** An outage has interrupted painting, or has ended. */
  outage(): void;
  /**
   * The newest versions of the group that the user follows, and of the group that the host has pinned for everybody.
   * They come after each Hello, and after each change.
   */
  groups(m: wire.Groups): void;
  /** While polling: these groups were recently edited or removed. */
  groupsEdited(groups: readonly wire.GroupVersion[]): void;
  /** The pending or the armed placements have changed. */
  pending(): void;
  /** A tile is due, and waits for Placements.release. */
  held(tile: ColouredTile): void;
  /** The node has accepted a placement of this page. */
  accepted(p: Pending): void;
  refused(code: Refusal): void;
  /** An armed tile was not sent, because the board has its colour by now. The turn is still unused. */
  alreadyRight(tile: ColouredTile): void;
  /** The node accepted a placement from another tab of this user, or one that this page had dropped. */
  placedElsewhere(m: wire.Placed): void;
}

/** The immediate result of placing. `armed` says that the tile waits in the queue. */
export type PlaceResult =
  | { readonly ok: true; readonly armed: boolean }
  | { readonly ok: false; readonly code: Refusal };
