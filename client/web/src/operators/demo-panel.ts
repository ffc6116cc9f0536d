// What only placed demo has: the note on its store, the button that adds a node, what to try, and the counter.

import { h, setText } from "../page/base/dom.ts";
import { numberText, t } from "../page/base/i18n.ts";
import { act } from "./dialogs.ts";
import { hasEnded } from "./nodes.ts";
import type { Tile } from "./regions.ts";
import type { Demo } from "./server.ts";

const COUNTS = ["accepted", "lost", "extra", "waiting"] as const;

export class DemoPanel {
  readonly store = h("small", { id: "store" });
  readonly link = h("a", { id: "players", target: "_blank", rel: "noreferrer" }, t("demo.players"));
  readonly add = h("button", { id: "add", click: () => act({ action: "add" }) }, t("demo.add"));
  readonly counter = h("section", { id: "counter", class: "card" });
  private readonly counts = COUNTS.map((name) => ({ name, value: h("strong", { id: name }, "–") }));
  private readonly note = h("small");
  readonly guide = h("div", { id: "guide", class: "bar" });
  private hotSpot: Tile | undefined;

  /** select selects the region of a tile on the map. */
  constructor(select: (tile: Tile) => void) {
    const find = h("button", { id: "hot-spot", click: () => this.hotSpot && select(this.hotSpot) }, t("demo.hotSpot"));
    this.guide.append(h("p", {}, t("demo.guide")), find);
    const figures = this.counts.map(({ name, value }) => h("span", {}, value, " ", t(`demo.${name}`)));
    this.counter.append(h("div", { class: "bar" }, ...figures), this.note);
  }

  show(demo: Demo, isLive: boolean): void {
    const { tiles } = demo;
    setText(this.store, t(`demo.${demo.store}`));
    this.hotSpot = { x: demo.hot_spot.x, y: demo.hot_spot.y };
    this.link.href = demo.player_url;
    this.add.disabled = demo.nodes.filter((node) => !hasEnded(node)).length >= demo.nodes_max;
    for (const { name, value } of this.counts) setText(value, numberText(tiles[name]));

    let verdict = tiles.current && isLive ? "right" : "stale";
    if (tiles.lost + tiles.extra > 0) verdict = "wrong";
    this.counter.dataset["verdict"] = verdict;
    this.counter.classList.toggle("alarm", verdict === "wrong");
    this.note.setAttribute("role", verdict === "wrong" ? "alert" : "note");
    setText(this.note, t(`demo.${verdict}`));
  }
}
