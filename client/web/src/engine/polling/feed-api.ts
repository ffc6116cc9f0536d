// The HTTP requests of a page that polls (docs/protocol.md, sections 12 and 14). If the server refuses a request, its
// promise rejects with Refused. That error has a message like "status 404", and the code "busy" if the node is
// overloaded.

import type { Config, Me, MyGroups, Placed, Problem } from "../../protocol/api.gen.ts";
import type { unpackImage } from "../../protocol/bytes.ts";
import { boardChunks, CHUNK_TILES, chunkCol, chunkID, chunkRow, rectChunks } from "../../protocol/grid.ts";
import { wordText } from "../../protocol/hash.ts";
import { Code, CODE_NAMES } from "../../protocol/refusals.ts";
import type { parseSettings, Settings } from "../../protocol/settings.ts";
import type * as wire from "../../protocol/wire.ts";
import { decodeSecond } from "../../protocol/wire.ts";
import { Refused, REVALIDATE, type url } from "../http.ts";
import { fetchWhole } from "../timeout.ts";

/** A placement that the node has not answered is sent again after this long. */
const NO_ANSWER_WAIT_MS = 2000;

export interface FeedConfig extends Config {
  readonly parsed: Settings; // the config's settings in the engine's form
}

/** A second of the live feed, with what its headers say. */
export interface FeedSecond extends wire.Second {
  readonly outage: boolean; // painting is interrupted
}

/** The answer to a request for a second that the node does not have. */
export interface NoSecond {
  readonly epoch: string;
  readonly newest: number; // the newest second that the node has
}

/** The images of the board or of one chunk. */
export interface Images extends Pick<wire.BoardBody, "chunks"> {
  readonly epoch: string;
  readonly covers: readonly number[]; // the chunks that the answer describes; a chunk without an image is blank
  readonly second: number; // the images include all changes before this second
}

export type Place = Extract<wire.ClientMessage, { type: "place" }>;

export interface FeedAPI {
  config(): Promise<FeedConfig>;
  second(epoch: string, second: number): Promise<FeedSecond | NoSecond>;
  board(): Promise<Images>;
  chunk(chunk: number): Promise<Images>;
  me(): Promise<Me>;
  /** Returns the ID of the group that the user follows, or "". */
  following(): Promise<string>;
  /** Never rejects: without an answer, the verdict is "unknown". */
  place(m: Place): Promise<wire.Placed>;
  /**
   * Tells the node that this page is watching. One page in every `sampleRate` calls this, and counts as that many
   * watchers.
   */
  report(sampleRate: number): Promise<unknown>;
}

/** The engine passes these functions in, so that this script need not contain a second copy of them. */
export interface FeedTools {
  readonly url: typeof url;
  readonly parseSettings: typeof parseSettings;
  readonly decodeBoard: typeof wire.decodeBoard;
  readonly unpackImage: typeof unpackImage;
}

const header = (r: Response, name: string) => r.headers.get(`Placed-${name}`) ?? "";
const bytes = async (r: Response) => new Uint8Array(await r.arrayBuffer());

function okOrThrow(r: Response): Response {
  if (r.ok) return r;
  // A cache answers 503 too, if the node is down. Only the node's answer is JSON.
  const busy = r.status === 429 || (r.status === 503 && r.headers.get("Content-Type")?.includes("json"));
  const retryMs = Number(r.headers.get("Retry-After")) * 1000 || 0;
  throw new Refused(`status ${r.status}`, busy ? "busy" : "", retryMs);
}

/** Creates the client for these requests. */
export function createFeed(tools: FeedTools): FeedAPI {
  const send = (path: string, init?: RequestInit) => fetchWhole(tools.url(path), init);
  const get = async (path: string) => okOrThrow(await send(path, REVALIDATE));
  return {
    async following() {
      const r = await get("me/group");
      return ((await r.json()) as MyGroups).following;
    },

    report: (sampleRate) => send(`watchers?report=${sampleRate}`, { method: "POST" }),

    async config() {
      const config = (await (await get("config")).json()) as Config;
      return { ...config, parsed: tools.parseSettings(config.settings) };
    },

    async me() {
      const r = await send("me");
      // A 401 deletes or replaces the invalid cookie, so a second request can succeed.
      if (r.status === 401) return (await get("me")).json();
      return okOrThrow(r).json();
    },

    async second(epoch, second) {
      const r = await send(`live/${epoch}/${second}`);
      if (r.status === 404 && header(r, "Second") !== "") {
        return { epoch: header(r, "Epoch"), newest: Number(header(r, "Second")) };
      }
      return { ...decodeSecond(await bytes(okOrThrow(r))), outage: header(r, "Outage") === "1" };
    },

    async board() {
      const r = await get("board");
      const { epoch, width, height, chunks } = tools.decodeBoard(await bytes(r));
      const covers = [...rectChunks(boardChunks(width, height))];
      return { epoch: wordText(epoch), covers, second: Number(header(r, "Second")), chunks };
    },

    async chunk(chunk) {
      const r = await get(`chunks/${chunkCol(chunk)}/${chunkRow(chunk)}`);
      const packed = await bytes(r);
      const bytePerTile = packed.length === CHUNK_TILES; // otherwise a byte holds two tiles
      const image = { chunk, sequence: Number(header(r, "Sequence")), image: tools.unpackImage(packed, bytePerTile) };
      return { epoch: header(r, "Epoch"), covers: [chunk], second: Number(header(r, "Second")), chunks: [image] };
    },

    async place(m) {
      const { x, y, colour, turn, nonce } = m;
      const headers = { "Content-Type": "application/json", "Idempotency-Key": wordText(nonce) };
      const body = JSON.stringify({ x, y, colour, turn });
      const r = await send("placements", { method: "POST", headers, body }).catch(() => null);
      const answer: Partial<Placed & Problem> = (await r?.json().catch(() => null)) ?? {};
      const code = refusalOf(r?.status ?? 0, answer.code);
      // An answer without a code or a wait comes from a proxy, or is missing altogether.
      const defaultWaitMs = answer.code === undefined ? NO_ANSWER_WAIT_MS : 0;
      return {
        ...m,
        type: "placed",
        verdict: answer.verdict ?? (code === Code.ok ? "unknown" : "refused"),
        code,
        trueColour: false, // `colour` is the requested colour, which the board may not show
        chunk: chunkID(answer.col ?? 0, answer.row ?? 0),
        sequence: answer.sequence ?? 0,
        waitMs: answer.wait_ms ?? answer.retry_after_ms ?? defaultWaitMs,
        nextTurn: answer.next_turn ?? 0,
      };
    },
  };
}

/**
 * Returns the code of a refused placement, or Code.ok if the answer is no refusal. `label` is a code like "sign_in".
 */
function refusalOf(status: number, label = ""): number {
  // CODE_NAMES is indexed by code, and has names like "signIn".
  const code = CODE_NAMES.findIndex((name) => name.toLowerCase() === label.replace("_", ""));
  if (code >= 0) return code;
  // A proxy's 5xx or timeout (408) is no refusal, because the node may have accepted the placement.
  if (status < 400 || status >= 500 || status === 408) return Code.ok;
  if (status === 401) return Code.signIn;
  return status === 429 ? Code.rate : Code.badMessage;
}
