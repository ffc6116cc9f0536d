// Notifications of the operating system. It has no state, so features may import it.

const NOTIFICATION_MS = 8000;

/** Reports whether the page is hidden, and the browser lets it show notifications. */
export function canNotify(): boolean {
  return document.hidden && typeof Notification !== "undefined" && Notification.permission === "granted";
}

/** Shows a notification, through the service worker if there is one, as phones require. It replaces another with the same tag. */
export async function notify(body: string, tag: string): Promise<void> {
  const title = document.getElementById("event-title")!.textContent;
  const options = { body, tag, icon: document.querySelector<HTMLLinkElement>("link[rel=apple-touch-icon]")!.href };
  try {
    const worker = await navigator.serviceWorker?.getRegistration();
    if (worker?.active && worker.showNotification) { // Safari 15 lacks that method
      await worker.showNotification(title, options); // service-worker.ts handles the click
      setTimeout(() => void worker.getNotifications({ tag }).then((all) => all.forEach((n) => n.close())), NOTIFICATION_MS);
      return;
    }
    const n = new Notification(title, options);
    n.onclick = () => {
      window.focus();
      n.close();
    };
    setTimeout(() => n.close(), NOTIFICATION_MS);
  } catch {
    // The page says the same when the player returns to it.
  }
}
