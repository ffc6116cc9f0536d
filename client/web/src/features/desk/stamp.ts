// The section "Stamp a picture". Its tool is the feature "stamp", which loads when a host opens the section.

import { t } from "../../app.js";
import type { Desk } from "./desk.ts";
import { hint, section, stack, type Child, type Part } from "./widgets.ts";

export const stampSection = (desk: Desk): Part => section(t("desk.stamp"), () => "", () => stampChooser(desk));

function stampChooser(desk: Desk): Child[] {
  const fill = async (holder: HTMLElement) => {
    const feature = (await desk.page.loadFeature("stamp").catch(() => undefined)) as typeof import("../stamp/index.ts") | undefined;
    holder.replaceChildren(...(feature?.chooser(desk) ?? [hint(t("desk.reload"))]));
    holder.scrollIntoView({ block: "nearest" });
  };
  const holder = stack(hint(t("desk.loading")));
  void fill(holder);
  return [holder];
}
