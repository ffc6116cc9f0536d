// The dialog with the event's rules and links. Everything that the host has typed is shown as text, never as markup.

import { addTexts, h, t, url } from "../../app.js";
import type { EventLink } from "../../protocol/api.gen.ts";
import type { Settings } from "../../protocol/settings.ts";
import { openSheet } from "../sheet/sheet.ts";
import { splitAtAddresses, type TextPart } from "./addresses.ts";
import { fetchRulesAndLinks } from "./attachments.ts";
import texts from "./texts.json";

addTexts(texts);

/** Loads the rules and links, and returns the function that shows them. That resolves to true if the player presses the main button. */
export async function prepareAbout({ title, rulesId, linksId, logoId }: Settings): Promise<(beforeTile: boolean) => Promise<boolean>> {
  const { rules, links } = await fetchRulesAndLinks(rulesId, linksId);
  return (beforeTile) => {
    // The text gets the focus, so that the key which opened the dialog cannot close it.
    const body = h("div", { class: "about-body", role: "group", "aria-labelledby": "about-title", tabindex: 0, autofocus: true },
      logoId && h("img", { class: "logo", src: url(`attachments/logo/${logoId}`).href, alt: "" }),
      title && rules && h("h3", {}, t("menu.rules")),
      rules && h("p", { id: "about-rules" }, ...splitAtAddresses(rules).map(textOrLink)),
      links.length > 0 ? h("ul", { "aria-label": t("menu.links") }, ...links.map(linkItem)) : "",
    );
    const accept = h("button", { type: "button", id: "about-accept", class: "primary", click: () => dialog.close("accepted") }, t(beforeTile ? "about.place" : "about.done"));
    const dialog = openSheet("about", title || t(rules ? "menu.rules" : "menu.links"), body, accept);
    dialog.addEventListener("click", (e) => e.detail > 1 && beforeTile && e.target === dialog && e.stopImmediatePropagation(), true); // a double click on the tile
    return new Promise((resolve) => dialog.addEventListener("close", () => resolve(dialog.returnValue === "accepted")));
  };
}

function textOrLink({ text, href }: TextPart): Node | string {
  return href === undefined ? text : h("a", { href, target: "_blank", rel: "noopener noreferrer" }, text);
}

/** A link, with the site or mailbox that it leads to. */
function linkItem({ label, url: href }: EventLink): HTMLElement {
  const destination = href.replace(/^\w+:(\/\/)?|[/?#].*/g, "");
  return h("li", {}, h("a", { href, target: "_blank", rel: "noopener noreferrer" }, h("strong", {}, label), h("span", {}, destination)));
}
