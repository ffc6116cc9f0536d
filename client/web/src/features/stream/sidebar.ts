// The column beside the board: the event, its countdown, the invitation and the leading groups.

import { element, h, leftWords, numberText, setText, spoken, t, translate, url } from "../../app.js";
import { clockText } from "../../engine/cooldown.ts";
import { dateLocale } from "../../page/base/time.ts";
import type { RemoteSession } from "../../page/board/remote.ts";
import type { SignInOptions } from "../../protocol/api.gen.ts";
import { fetchOK, fetchRankings } from "../rankings/server.ts";
import { countWinners, leadingGroups, stepsOf } from "../rankings/winners.ts";
import { qrCode } from "../share/qr.ts";
import { addressText, hasName, hasOldCode, invitationOf, isLocal } from "./invitation.ts";

/** How often the sidebar fetches the rankings and the sign-in mode. After a failure, it keeps the old data. */
const REFRESH_MS = 10_000;
const GROUPS_MAX = 3;
/** A longer countdown is shown in days and hours. */
const DAY_MS = 86_400_000;

export class Sidebar {
  readonly element: HTMLElement;
  readonly #session: RemoteSession;
  readonly #clock = h("time", { id: "stream-clock" });
  readonly #phase = h("span");
  readonly #left = h("strong", { id: "stream-left" });
  readonly #countdown = h("p", { id: "stream-countdown", role: "timer" }, this.#phase, this.#left);
  readonly #qr = h("div", { id: "stream-qr" });
  readonly #words = h("div", { id: "stream-join" });
  readonly #groups = h("ol");
  readonly #leaders = h("section", { id: "stream-groups", hidden: true }, h("h2", { "data-t": "stream.groups" }), this.#groups);
  #drawn = ""; // the link in the QR code
  #renewed = { roomId: "", code: "" }; // the last answer of #newCode

  constructor(session: RemoteSession) {
    const take = (id: string) => element(id, HTMLElement); // the page keeps these up to date
    this.#session = session;
    this.element = h("aside", { id: "stream", "aria-labelledby": "event-title" },
      h("div", { id: "stream-event" },
        take("event-logo"), take("event-title"), h("div", { id: "stream-facts" }, take("status"), take("online"), this.#clock)),
      this.#countdown, this.#qr, this.#words, this.#leaders);
    translate(this.element);
    void this.#refresh();
  }

  /** Updates the time and the countdown, which both use the node's clock. */
  tick(): void {
    const s = this.#session.settings;
    if (s === null) return; // the page shows its saved board, and has not connected yet
    const nowMs = this.#session.cooldown.serverMs ?? Date.now();
    const plannedMs = s.opensMs || s.closesMs;
    const leftMs = Math.max(0, plannedMs - nowMs);
    const stopped = s.loading ? t("status.loading") : s.frozen ? t(s.paused ? "timer.paused" : "timer.frozen") : "";
    setText(this.#clock, new Date(nowMs).toLocaleTimeString(dateLocale(spoken()), { timeStyle: "short" }));
    setText(this.#phase, plannedMs === 0 ? stopped : t(s.frozen ? "stream.opens" : "stream.closes"));
    setText(this.#left, plannedMs === 0 ? "" : leftMs < DAY_MS ? clockText(leftMs) : leftWords(leftMs));
    this.#left.style.setProperty("--letters", String(this.#left.textContent.length));
    this.#countdown.hidden = this.#phase.textContent === "";
    const nameless = s.rankingsOff || s.groupsOff || s.projectorNamesOff || s.curtain;
    this.#leaders.hidden = this.#groups.childElementCount === 0 || nameless || s.opensMs > 0;
    document.documentElement.toggleAttribute("data-inviting", s.opensMs > 0);
  }

  async #refresh(): Promise<void> {
    await Promise.allSettled([this.#invite(), this.#rank()]);
    setTimeout(() => void this.#refresh(), REFRESH_MS);
  }

  async #invite(): Promise<void> {
    // Only a page on the node's own machine has to ask for the address. Others read the config, which caches keep.
    const response = await fetchOK(url(isLocal(location.href) ? "sign-in" : "config")).catch((err) => {
      // If this page gets no answer from its IP address, guests get none either: the laptop may be in another Wi-Fi.
      if (err instanceof TypeError && !hasName(location.href)) this.#withdrawInvitation();
      throw err;
    });
    const { auth, room, room_id, invites_only, addresses }: SignInOptions = await response.json();
    const { address, code: linkedCode } = invitationOf(location.href, addresses);
    const code = hasOldCode(location.href, room_id) ? await this.#newCode(room_id!) : linkedCode;
    const line = (key: string, value = "") => h("p", {}, h("span", { "data-t": key }), value && h("strong", {}, value));
    if (address === "") {
      this.#withdrawInvitation();
      this.#words.append(line("stream.local"));
      return translate(this.#words);
    }
    const byCard = auth === "invite" || invites_only;
    document.documentElement.toggleAttribute("data-by-card", byCard === true);
    const roomLine = room ? line(code ? "stream.code" : "stream.askCode", code) : "";
    this.#words.replaceChildren(line("stream.join", addressText(address)), byCard ? line("stream.byInvite") : roomLine);
    this.#words.style.setProperty("--letters", String(addressText(address).length));
    translate(this.#words);
    const roomLink = room && code ? `${address}#room=${code.replace("-", "")}` : address;
    const link = byCard ? `${address}#sign-in=` : roomLink; // that fragment opens the field for the card's code
    if (link === this.#drawn) return;
    this.#qr.replaceChildren(await qrCode(link, t("stream.qr")));
    this.#drawn = link;
  }

  /** Returns the code that has replaced the link's, or "" unless a host is signed in in this browser. */
  async #newCode(roomId: string): Promise<string> {
    if (roomId === this.#renewed.roomId) return this.#renewed.code;
    const response = await fetch(url("desk/room"), { cache: "no-store" }).catch(() => null);
    if (response?.ok) this.#renewed = { roomId, code: ((await response.json()) as { code: string }).code };
    else this.#renewed = { roomId: response?.status === 401 || response?.status === 403 ? roomId : "", code: "" };
    return this.#renewed.code;
  }

  #withdrawInvitation(): void {
    this.#words.replaceChildren();
    this.#qr.replaceChildren();
    this.#drawn = "";
  }

  async #rank(): Promise<void> {
    const { rankingsOff, groupsOff } = this.#session.settings!;
    if (rankingsOff || groupsOff) return;
    const lists = (await fetchRankings()).event?.standing;
    const groups = lists?.groups ?? [];
    const leaders = leadingGroups(groups, GROUPS_MAX);
    this.#groups.replaceChildren(...leaders.map(({ rank, name, tiles }) =>
      h("li", {},
        h("span", { class: "rank", "data-rank": rank }, numberText(rank)),
        h("strong", {}, name || t("stream.unlisted")),
        numberText(tiles))));
    const moreTied = countWinners(stepsOf(groups, lists?.more_tied_groups)) - leaders.length;
    if (leaders.length > 0 && moreTied > 0) this.#groups.append(h("li", {}, t("stream.moreTied", { n: moreTied })));
  }
}
