// The dialog that shares a spot as a picture, a film or a link (docs/templates.md).

import { copyLink, h, openSheet, t } from "../../app.js";
import { linkTo } from "../../page/board/address.ts";
import type { PageParts } from "../../page/features.ts";
import { boardChunks } from "../../protocol/grid.ts";
import { overlap, shownArea } from "../../protocol/settings.ts";
import { loadLogo } from "../about/attachments.ts";
import { choices } from "./choices.ts";
import { boardAddress, makeFilm, makePicture } from "./media.ts";
import { Preview } from "./preview.ts";
import { spotInView, type Spot } from "./spot.ts";

type Kind = "picture" | "film";

/** Opens the dialog for the spot in view. With filmOf, it opens with the film of that spot instead. */
export function openShare(page: PageParts, filmOf?: Spot): void {
  const { session, stage: { camera, renderer }, ui } = page;
  if (!session.hasBoard) return ui.toast(t("refusal.early"));
  const size = renderer.settings!;
  const followed = (renderer.board.shrink ?? 1) === 1 ? spotInView(camera.sight, size, renderer.board.scope) : null;
  const wanted = filmOf ?? followed ?? spotInView(camera.sight, size, boardChunks(size.width, size.height));
  const spot = wanted && overlap(wanted, shownArea(size));
  const { x, y } = filmOf ? { x: filmOf.x + (filmOf.width >> 1), y: filmOf.y + (filmOf.height >> 1) } : camera.spot;
  const link = linkTo({ ...camera.spot, x, y }, location.href);
  const preview = new Preview("share", link);
  const show = (kind: Kind) => void preview.show(`placed-${x}-${y}`, async (signal, progress) => {
    if (spot === null) throw new Error(t("share.tooFar"));
    const palette = renderer.settings!.palette.map((e) => e.rgb);
    if (kind === "film") return makeFilm(session, spot, palette, signal, progress);
    const { title, logoId } = session.settings!;
    const lines = [title, `${boardAddress()} · (${x}, ${y})`].filter(Boolean);
    return makePicture(renderer.board, renderer.scene, spot, palette, { logo: await loadLogo(logoId), lines });
  });
  const copy = async () => {
    dialog.close();
    if (await copyLink(link)) ui.toast(t("menu.copied"));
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
    h("a", { href: "?view=stream", target: "_blank" }, t("share.stream"))));
  dialog.addEventListener("close", () => preview.clear());
  show(first);
}
