// Shows the state of the connection and the number of people in the header. Each new connection fetches the config.
// After a lost connection, the page also checks whether the server has been upgraded.

import { AnswerOrder } from "../engine/answer-order.ts";
import { downloadBackoffMs } from "../engine/backoff.ts";
import { browserClock } from "../engine/clock.ts";
import { fetchConfig, type Config } from "./base/api.ts";
import { t } from "./base/i18n.ts";
import { serverNow } from "./base/time.ts";
import { isConnected, momentWords, showsOutage, stateWords } from "./base/words.ts";
import { visitType } from "./board/view-address.ts";
import type { PageParts } from "./features.ts";

/** Spreads the checks of the build, and so the reloads of 100,000 pages, over 200 s. */
const BUILD_CHECK_MS_PER_PERSON = 2;

export interface ConnectionEvents {
  /** The page has connected and has the board. */
  connected(): void;
  /** The config of that connection has arrived. */
  configured(config: Config): void;
}

export class ConnectionStatus {
  readonly #page: PageParts;
  readonly #events: ConnectionEvents;
  readonly #configRequests = new AnswerOrder();
  #lostAtMs: number | undefined; // undefined while the connection is live, and before the first board
  #connected = false; // connected, with the board loaded
  #onlineRequest = 0; // answers to earlier requests for the number of people are ignored
  #peopleMax = 0; // after a restart, a node counts fewer people than are about to return
  #connections = 0;

  constructor(page: PageParts, events: ConnectionEvents) {
    this.#page = page;
    this.#events = events;
  }

  /** Shows the session's state. savedAtMs is the time of the saved board, if that is on screen. */
  show(savedAtMs: number | undefined, inHistory: boolean): void {
    const { session, ui } = this.#page;
    const { state, hasBoard } = session;
    if (state.kind === "live" || state.kind === "catchingUp") this.#lostAtMs = undefined;
    else if (hasBoard) this.#lostAtMs ??= serverNow();
    if (inHistory && isConnected(state)) {
      ui.setStatus("past", t("status.past"));
    } else if (showsOutage(session)) {
      ui.setStatus("outage", t("status.outage"));
    } else if (session.mustSignInAgain) {
      ui.setStatus("waiting", t("status.signIn"), "reload"); // the proxy answers the reload with its own page
    } else {
      const boardAtMs = hasBoard ? this.#lostAtMs : savedAtMs;
      const boardTime = boardAtMs === undefined ? "" : momentWords(boardAtMs, serverNow());
      const words = stateWords(state, browserClock.now(), boardTime, navigator.onLine);
      const silent = state.kind === "live" && state.silent;
      ui.setStatus(silent ? "waiting" : state.kind, words, state.kind === "waiting" ? "retry" : undefined);
    }
    this.#setConnected(isConnected(state) && state.kind !== "loading");
  }

  /** Shows the number of people. It replaces the number in a config that is still on its way. */
  setOnline(people: number): void {
    this.#onlineRequest++;
    this.#peopleMax = Math.max(this.#peopleMax, people);
    this.#page.ui.setOnline(people);
  }

  #setConnected(connected: boolean): void {
    if (connected === this.#connected) return;
    this.#connected = connected;
    this.setOnline(0);
    if (!connected) return;
    this.#events.connected();
    this.#connections++;
    this.#fetchConfig();
    // During a rolling upgrade, a reload may have brought the build that is about to go.
    if (this.#connections > 1 || visitType() === "reload") this.#checkBuild();
  }

  /** Imports an empty script after a random wait. A node of another build sends reload/other-build.ts instead. */
  #checkBuild(): void {
    const address = new URL(`same-build.js?${this.#connections}`, import.meta.url); // browsers run each address once
    const waitMs = Math.random() * this.#peopleMax * BUILD_CHECK_MS_PER_PERSON;
    setTimeout(() => import(address.href).catch(() => {}), waitMs);
  }

  /**
   * The request follows the board's, so the browser reuses its connection. It is repeated while the connection lasts,
   * because the config says how people sign in, and the service worker is installed only after it.
   */
  #fetchConfig(failures = 0): void {
    const { session, ui } = this.#page;
    const request = this.#onlineRequest;
    const connection = this.#connections;
    const isNewest = this.#configRequests.ask();
    const beganMs = browserClock.now();
    const retry = () => {
      if (this.#connected && connection === this.#connections) this.#fetchConfig(failures + 1);
    };
    fetchConfig().then(
      (config) => {
        if (!isNewest()) return;
        if (request === this.#onlineRequest && !session.polling) ui.setOnline(config.online);
        this.#events.configured(config);
      },
      () => setTimeout(retry, Math.random() * downloadBackoffMs(failures, browserClock.now() - beganMs)),
    );
  }
}
