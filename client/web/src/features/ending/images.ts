// Makes the ending's three images: the final picture, the film and the player's souvenir.

import { Refused, t, url } from "../../app.js";
import type { PageParts } from "../../page/features.ts";
import { sentWhole, shownArea } from "../../protocol/settings.ts";
import { loadLogo } from "../about/attachments.ts";
import { fetchOK } from "../rankings/server.ts";
import { captionLines } from "../share/caption.ts";
import { makeFilm, makePicture, pause, retrying } from "../share/media.ts";
import type { Maker } from "../share/preview.ts";
import { makeSouvenir } from "./souvenir.ts";
import type { Pace } from "./pace.ts";

export type Kind = "picture" | "film" | "souvenir";

export const archiveURL = (event: number, file = "") => url(`../../archive/${event}/${file}`);

const fetched = (address: URL): Maker => async (signal) => (await retrying(() => fetchOK(address), signal)).blob();

/** Returns a maker for each image that this ending has. */
export function makersOf(page: PageParts, archived: number, pace: Pace, describeSouvenir: (text: string) => void): Map<Kind, Maker> {
  if (archived > 0) return archivedMakers(archived);
  const { session } = page;
  const { scene } = page.stage.renderer;
  const spot = () => shownArea(session.settings!);
  const palette = () => session.settings!.palette.map((e) => e.rgb);
  const picture: Maker = async () => {
    const { title, logoId } = session.settings!;
    const lines = [captionLines(title, location.href).join(" · ")];
    return makePicture(session.board, scene, spot(), palette(), { logo: await loadLogo(logoId), lines });
  };
  const paced = (make: Maker): Maker => async (signal, progress) => {
    await pause(pace.costlyWaitMs(performance.now()));
    signal.throwIfAborted();
    return make(signal, progress);
  };
  const drawsItself = sentWhole(session.settings!) || session.settings!.openArea;
  const makers = new Map<Kind, Maker>([["picture", drawsItself ? picture : fetched(url("overview.png"))]]);
  makers.set("film", paced((signal, progress) => makeFilm(session, spot(), palette(), signal, progress)));
  if (session.user !== "") makers.set("souvenir", paced((signal) => makeSouvenir(session, scene, signal, describeSouvenir)));
  return makers;
}

/** The next event's histories start empty, so an archived event has no souvenirs. */
function archivedMakers(event: number): Map<Kind, Maker> {
  const film: Maker = (signal, progress) => fetched(archiveURL(event, "film.gif"))(signal, progress).catch((err: unknown) => {
    throw err instanceof Refused && err.code === "not_found" ? new Error(t("ending.noFilm")) : err;
  });
  return new Map([["picture", fetched(archiveURL(event, "board.png"))], ["film", film]]);
}
