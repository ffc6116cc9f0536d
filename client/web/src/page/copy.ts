// Copying a link, wherever the page comes from: browsers have the clipboard's own interface on secure addresses only, not on plain HTTP
// in a LAN.

import { element } from "./dom.ts";

/** Copies a link. False: this browser does not let pages do that, and a dialog shows the link, selected. */
export async function copyLink(link: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(link);
    return true;
  } catch {
    // there is none, or it is not allowed
  }
  const dialog = element("link", HTMLDialogElement);
  const field = element("link-text", HTMLInputElement);
  if (!dialog.open) dialog.showModal();
  field.value = link;
  field.select();
  const copied = document.execCommand("copy"); // the old way: it copies what is selected
  if (copied) dialog.close(); // before it was seen
  return copied;
}
