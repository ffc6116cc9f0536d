// Copies links, with a fallback for plain HTTP, where the Clipboard API is unavailable.

import { element } from "./dom.ts";

/** Copies a link. If the browser forbids that, it shows the link in a dialog and returns false. */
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
