// Makes the ending's three images: the final picture, the film and the player's souvenir.

import { h, Refused, t, url } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import { sentWhole } from "../../protocol/settings.ts";
import { loadLogo } from "../about/attachments.ts";
import { fetchOK } from "../rankings/server.ts";
import { captionLines } from "../share/caption.ts";
import { drawSpot, makeFilm, makePicture, pause, retrying } from "../share/media.ts";
import type { Maker } from "../share/preview.ts";
import { isOnBoard, type ShownEvent } from "./closed-event.ts";
import type { Pace } from "./pace.ts";
import { makeSouvenir, type DrawPicture } from "./souvenir.ts";

export type Kind = "picture" | "film" | "souvenir";

export const archiveURL = (event: number, file = "") => url(`../../archive/${event}/${file}`);

const fetchBlob = async (address: URL, signal: AbortSignal) => (await retrying(() => fetchOK(address), signal)).blob();
export const fetchPicture = (event: number, signal: AbortSignal) => fetchBlob(archiveURL(event, "board.png"), signal);

function fetchFilm(event: number, signal: AbortSignal): Promise<Blob> {
  return fetchBlob(archiveURL(event, "film.gif"), signal).catch((err: unknown) => {
    throw err instanceof Refused && err.code === "not_found" ? new Error(t("ending.noFilm")) : err;
  });
}

/** Returns the makers for an event whose board is cleared. The next event's histories start empty, so it has no souvenirs. */
export function archivedMakers(event: number): Map<Kind, Maker> {
  return new Map<Kind, Maker>([
    ["picture", (signal) => fetchPicture(event, signal)],
    ["film", (signal) => fetchFilm(event, signal)],
  ]);
}

/** Returns the makers for the current event. They call shown for what the page knows of it by then. */
export function currentMakers(
  page: PageParts, shown: () => ShownEvent, pace: Pace, describeSouvenir: (text: string) => void,
): Map<Kind, Maker> {
  const { session } = page;
  const { scene } = page.stage.renderer;
  /** Returns the number of the event's atlas if the images have to come from there. */
  const neededAtlas = (event: ShownEvent) => (isOnBoard(event, session.settings!) ? undefined : event.number);

  const picture: Maker = async (signal) => {
    const event = shown();
    const atlas = neededAtlas(event);
    if (atlas) return fetchPicture(atlas, signal);
    if (!sentWhole(session.settings!) && !session.settings!.openArea) return fetchBlob(url("overview.png"), signal);
    const lines = [captionLines(event.title, location.href).join(" · ")];
    return makePicture(session.board, scene, event.area, event.colours, { logo: await logoOf(page, event), lines });
  };
  const film: Maker = async (signal, progress) => {
    const event = shown();
    const atlas = neededAtlas(event);
    if (atlas) return fetchFilm(atlas, signal);
    const caption = { logo: await logoOf(page, event), lines: captionLines(event.title, location.href) };
    return makeFilm(session, event.area, event.colours, caption, signal, progress);
  };
  const souvenir: Maker = async (signal) => {
    const event = shown();
    const atlas = neededAtlas(event);
    const draw: DrawPicture = atlas
      ? drawFromAtlas(event, await createImageBitmap(await fetchPicture(atlas, signal)))
      : (ctx, spot, box) => drawSpot(ctx, session.board, scene, spot, box, event.colours);
    const subject = { event, logo: await logoOf(page, event), draw, isFromAtlas: atlas !== undefined };
    return makeSouvenir(session, subject, signal, describeSouvenir);
  };
  const paced = (make: Maker): Maker => async (signal, progress) => {
    await pause(pace.costlyWaitMs(performance.now()));
    signal.throwIfAborted();
    return make(signal, progress);
  };
  const makers = new Map<Kind, Maker>([["picture", picture], ["film", paced(film)]]);
  if (session.user !== "") makers.set("souvenir", paced(souvenir));
  return makers;
}

/** Loads the event's logo. Once the host has chosen another, only the atlas has it. */
export async function logoOf(
  { session }: PageParts, { logo_id: id, number }: ShownEvent,
): Promise<HTMLImageElement | null> {
  if (!id || !number || id === session.settings!.logoId) return loadLogo(id);
  const logo = h("img", { src: archiveURL(number, "logo.png").href, alt: "" });
  return logo.decode().then(() => logo, () => null);
}

/** Draws from the picture of the event's atlas, which may have several pixels for each tile. */
function drawFromAtlas({ area }: ShownEvent, image: ImageBitmap): DrawPicture {
  const scale = image.width / area.width;
  return (ctx, spot, box) => {
    const [left, top] = [(spot.x - area.x) * scale, (spot.y - area.y) * scale];
    ctx.save();
    ctx.imageSmoothingEnabled = false;
    ctx.drawImage(image, left, top, spot.width * scale, spot.height * scale, box.x, box.y, box.width, box.height);
    ctx.restore();
  };
}
