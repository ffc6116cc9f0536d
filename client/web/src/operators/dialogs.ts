// Carries out the operator's actions, with a dialog for a confirmation or a failure.

import { h, setText } from "../page/base/dom.ts";
import { t } from "../page/base/i18n.ts";
import type { MapAction } from "../protocol/api.gen.ts";
import { isLastOwner, type ClusterNode } from "./nodes.ts";
import { send, type DemoAction } from "./server.ts";

/** Sends an action, and says so if it fails. The next poll shows a success. */
export async function act(action: MapAction | DemoAction): Promise<void> {
  const failure = await send(action);
  if (failure === "") return;
  const close = h("button", { click: () => dialog.close() }, t("action.close"));
  const dialog = h("dialog", { id: "failure", "aria-label": failure }, h("p", {}, failure), close);
  openOnce(dialog);
}

/** Shows what an action would do, and sends it if the operator presses the button with the label. */
export function confirmAction(action: MapAction, title: string, label: string, ...effects: readonly Node[]): void {
  const cancel = h("button", { id: "cancel", click: () => dialog.close() }, t("action.cancel"));
  const confirm = h("button", { id: "confirm" }, label);
  confirm.addEventListener("click", () => {
    dialog.close();
    void act(action);
  });
  const buttons = h("div", { class: "bar" }, cancel, confirm);
  const dialog = h("dialog", { id: "question", "aria-label": title }, h("h2", {}, title), ...effects, buttons);
  openOnce(dialog);
}

/** Opens a dialog, and removes it when it closes. */
function openOnce(dialog: HTMLDialogElement): void {
  dialog.addEventListener("close", () => dialog.remove());
  document.body.append(dialog);
  dialog.showModal();
}

/** Asks before a drain. Its warning follows the cluster, because the other nodes may die while it is open. */
export class DrainDialog {
  private readonly title = h("h2", { id: "drain-title" });
  private readonly effect = h("p", { id: "drain-effect" });
  private readonly ownNode = h("p", {}, t("drain.own"));
  readonly element = h("dialog", { "aria-labelledby": "drain-title", "aria-describedby": "drain-effect" });
  private node: ClusterNode | undefined;

  constructor() {
    const cancel = h("button", { id: "drain-cancel", click: () => this.element.close() }, t("action.cancel"));
    const confirm = h("button", { id: "drain-confirm", class: "danger", click: () => this.drain() }, t("node.drain"));
    this.element.append(this.title, this.effect, this.ownNode, h("div", { class: "bar" }, cancel, confirm));
  }

  /** Opens the dialog. The next call of show completes its text. */
  open(node: ClusterNode): void {
    this.node = node;
    setText(this.title, t("drain.title", { number: node.number }));
    this.element.showModal();
  }

  /** answering is the address of the node that serves the page. */
  show(nodes: readonly ClusterNode[], answering: string | undefined): void {
    const { node } = this;
    if (node === undefined) return;
    const isLast = isLastOwner(node, nodes);
    setText(this.effect, isLast ? t("drain.last") : t("drain.effect"));
    this.effect.classList.toggle("alarm", isLast);
    this.ownNode.hidden = node.address !== answering || node.process !== undefined;
  }

  private drain(): void {
    this.element.close();
    void act({ action: "drain", node: this.node!.address });
  }
}
