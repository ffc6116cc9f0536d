// Copies links, with a fallback for plain HTTP, where the Clipboard API is unavailable.
// It has no state, so features may import it.

import { element } from "./dom.ts";

/** Copies a link. If the browser forbids that, it shows the link in a dialog and returns false. */
export async function copyLink(link: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(link);
    return true;
  } catch {
    // The Clipboard API is missing or blocked.
  }
  const dialog = element("link", HTMLDialogElement);
  const field = element("link-text", HTMLInputElement);
  if (!dialog.open) dialog.showModal();
  field.value = link;
  field.select();
  const copied = document.execCommand("copy"); // copies the selection
  if (copied) dialog.close(); // before the browser has drawn it
  return copied;
}
