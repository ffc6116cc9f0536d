// The desk: the tools of moderators and hosts, beside the live board. Begin with desk.ts and panel.ts; each tab has its own file.

import { addTexts, h, spoken, t } from "../../app.js";
import type { DeskHandle, DeskPage } from "../../page/features.ts";
import { Desk } from "./desk.ts";
import { Overlay } from "./overlay.ts";
import { Panel } from "./panel.ts";
import { Server } from "./server.ts";
import { Stragglers } from "./stragglers.ts";
import texts from "./texts.json";

addTexts(texts);

const POLL_MS = 5000;

let overlay: Overlay | undefined;

/** Adds the desk to the page. */
export function addDesk(page: DeskPage): DeskHandle {
  const server = new Server();
  const desk = new Desk(page, server, (overlay ??= new Overlay(page.stage)));
  const stragglers = new Stragglers(desk);
  let panel: Panel | undefined;
  let builtFor = "";
  const render = () => {
    const wanted = `${server.summary.role} ${spoken()}`;
    if (wanted === builtFor) return panel?.update();
    builtFor = wanted;
    const open = panel?.isOpen;
    panel?.remove();
    panel = new Panel(desk, stragglers);
    if (open) panel.setOpen(true);
    followLink(panel);
  };
  server.onSummary = render;
  const poll = () => void (document.hidden || server.refresh());
  const timer = setInterval(poll, POLL_MS);
  const language = new MutationObserver(() => panel && render());
  language.observe(document.documentElement, { attributeFilter: ["lang"] });
  document.addEventListener("visibilitychange", poll);
  const remove = () => {
    clearInterval(timer);
    language.disconnect();
    document.removeEventListener("visibilitychange", poll);
    server.onSummary = server.onLockedOut = () => {};
    panel?.remove();
  };
  server.onLockedOut = (why) => {
    remove();
    explainLockout(why);
  };
  poll();
  return { refresh: poll, remove };
}

/** Opens the reports if the address is a webhook's link to them (transport/webhook). A reload or a shared link then does not. */
function followLink(panel: Panel): void {
  const address = new URL(location.href);
  if (address.searchParams.get("desk") !== "reports") return;
  address.searchParams.delete("desk");
  history.replaceState(history.state, "", address);
  document.getElementById("desk-reports")?.click();
  panel.setOpen(true);
}

function explainLockout(why: string): void {
  const dialog: HTMLDialogElement = h("dialog", { id: "desk-locked", "aria-labelledby": "desk-locked-title", close: () => dialog.remove() },
    h("form", { method: "dialog" },
      h("h2", { id: "desk-locked-title" }, t("desk.locked")),
      h("p", {}, why),
      h("p", {}, t("desk.lockedEffect")),
      h("div", { class: "actions" }, h("button", { class: "primary" }, t("desk.back"))),
    ),
  );
  document.body.append(dialog);
  dialog.showModal();
}
