// Keeps the server's answers to a few routes up to date, for rows that show a state while they are closed.

import type { Server } from "./server.ts";

/** An answer is requested again when it is this old, so that changes by other moderators show. */
const ANSWER_AGE_MS_MAX = 15_000;

interface Entry {
  answer?: unknown;
  /** The desk's revision, and the time, of the last request. */
  revision: number;
  askedMs: number;
  isLoading: boolean;
}

export class Answers {
  readonly #server: Server;
  readonly #onAnswer: () => void;
  readonly #byPath = new Map<string, Entry>();

  constructor(server: Server, onAnswer: () => void) {
    this.#server = server;
    this.#onAnswer = onAnswer;
  }

  /** Returns the latest answer, or undefined before the first. It asks again if the answer is old, or from another revision. */
  latest<T>(path: string, revision: number): T | undefined {
    const entry = this.#byPath.get(path) ?? { revision, askedMs: -Infinity, isLoading: false };
    this.#byPath.set(path, entry);
    const isDue = entry.revision !== revision || performance.now() - entry.askedMs >= ANSWER_AGE_MS_MAX;
    if (isDue && !entry.isLoading) void this.#ask(path, entry, revision);
    return entry.answer as T | undefined;
  }

  /** After a failure, the earlier answer stays. The desk's strip says if the server cannot be reached. */
  async #ask(path: string, entry: Entry, revision: number): Promise<void> {
    Object.assign(entry, { revision, askedMs: performance.now(), isLoading: true });
    entry.answer = await this.#server.get(path).catch(() => entry.answer);
    entry.isLoading = false;
    this.#onAnswer();
  }
}
