// The dialog that shares a spot as a picture, a film or a link, and saves the whole board (docs/templates.md).

import { h, serverNow, t, url } from "../../app.js";
import { chunksToFollow } from "../../engine/subscription.ts";
import { copyLink } from "../../page/base/copy.ts";
import { linkTo } from "../../page/board/address.ts";
import type { PageParts } from "../../page/features.ts";
import { boardChunks } from "../../protocol/grid.ts";
import { overlap, sentWhole, shownArea } from "../../protocol/settings.ts";
import { eventOf, looksSame, type ShownEvent } from "../ending/closed-event.ts";
import { fetchPicture, logoOf } from "../ending/images.ts";
import { NodeSources } from "../ending/sources.ts";
import { openSheet } from "../sheet/sheet.ts";
import { captionLines } from "./caption.ts";
import { choices } from "./choices.ts";
import { makeFilm, makePicture, retrying } from "./media.ts";
import { Preview } from "./preview.ts";
import { download, saveBoard } from "./save.ts";
import { spotInView, type Spot } from "./spot.ts";

type Kind = "picture" | "film";

/** Opens the dialog for the spot in view. With filmOf, it opens with the film of that spot instead. */
export function openShare(page: PageParts, filmOf?: Spot): void {
  const { session, stage: { camera, renderer }, ui } = page;
  if (!session.hasBoard && renderer.board === session.board) return ui.toast(t("refusal.early")); // a saved board will do
  const size = renderer.settings!;
  // The subscription follows the view with a delay, so the live board's scope may still belong to an earlier view.
  const followsView = renderer.board === session.board && !sentWhole(size);
  const scope = followsView ? chunksToFollow({ ...renderer.scene, viewport: camera.viewport }) : renderer.board.scope;
  const followed = (renderer.board.shrink ?? 1) === 1 ? spotInView(camera.viewport, size, scope) : null;
  const wanted = filmOf ?? followed ?? spotInView(camera.viewport, size, boardChunks(size.width, size.height));
  const inView = wanted && overlap(wanted, shownArea(size));
  const closed = fetchClosedEvent(page);
  const { x, y } = filmOf ? { x: filmOf.x + (filmOf.width >> 1), y: filmOf.y + (filmOf.height >> 1) } : camera.spot;
  const link = linkTo({ ...camera.spot, x, y }, location.href);
  const preview = new Preview("share", link);
  const show = (kind: Kind) => void preview.show(`placed-${x}-${y}`, async (signal, progress) => {
    const event = (await closed) ?? eventOf(session.settings ?? size);
    const { area, colours: palette } = renderer.board === session.board ? event : eventOf(size); // or a past board
    const spot = inView && overlap(inView, area);
    if (spot === null) throw new Error(t("share.tooFar"));
    if (kind === "film" && !session.hasBoard) throw new Error(t("error.unreachable"));
    const lines = captionLines(event.title, location.href, kind === "film" ? "" : `(${x}, ${y})`);
    const caption = { logo: await logoOf(page, event), lines };
    if (kind === "film") return makeFilm(session, spot, palette, caption, signal, progress);
    return makePicture(renderer.board, renderer.scene, spot, palette, caption);
  });
  const copy = async () => {
    dialog.close();
    if (await copyLink(link)) ui.toast(t("menu.copied"));
  };
  const save = () => {
    dialog.close();
    void closed.then((event) => saveWholeBoard(page, event));
  };
  const kinds: Kind[] = ["picture", "film"];
  const first = filmOf ? "film" : "picture";
  const dialog = openSheet("share", t("share.title"), h("div", { class: "share-body" },
    choices("share", t("share.title"), kinds.map((kind) => [kind, t(`share.${kind}`)]), first, show),
    preview.element,
    preview.send,
    h("div", { class: "grid" },
      preview.save,
      h("button", { type: "button", id: "share-link", hidden: preview.send.hidden, click: () => void preview.shareLink() }, t("share.link")),
      h("button", { type: "button", id: "share-copy", click: () => void copy() }, t("menu.copy"))),
    h("button", { type: "button", id: "save-png", class: "link", click: save }, t("share.saveBoard"))));
  dialog.addEventListener("close", () => preview.clear());
  show(first);
}

/** Returns the event whose final picture the board holds. Returns null if there is none, or if the node is down. */
async function fetchClosedEvent({ session }: PageParts): Promise<ShownEvent | null> {
  const hasEnding = "ended" in document.documentElement.dataset; // the feature "ending" sets this attribute
  if (!hasEnding || session.state.kind !== "live") return null;
  const sources = new NodeSources(session);
  const span = await retrying(() => sources.span(), new AbortController().signal).catch(() => null);
  return span?.closed ? { ...span.closed, number: span.event } : null;
}

/**
 * Saves the board on screen, with one pixel for each tile. The page has only a part of a huge live board, so the node
 * draws that. Once the host has changed a closed board for the next event, the picture comes from the atlas.
 */
async function saveWholeBoard({ session, stage, ui }: PageParts, closed: ShownEvent | null): Promise<void> {
  const { board, settings, scene } = stage.renderer;
  const isLive = board === session.board;
  const atlas = isLive && closed && !looksSame(closed, eventOf(settings!)) && closed.number;
  if (isLive && !atlas && !sentWhole(settings!)) return download(url("board.png").href, "board.png");
  const time = new Date(serverNow()).toISOString().slice(0, 19).replaceAll(":", "");
  try {
    const name = `board-${time}.png`;
    if (atlas) download(URL.createObjectURL(await fetchPicture(atlas, new AbortController().signal)), name, true);
    else await saveBoard(board, settings!, scene.colours.words, name);
    ui.toast(t("share.boardSaved"));
  } catch {
    ui.toast(t("share.boardNotSaved"));
  }
}
