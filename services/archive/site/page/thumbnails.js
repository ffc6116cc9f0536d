// Draws the small pictures in the list of works. Each is cut from a frame, so the page needs no file for it.

/** The side of a thumbnail's canvas, in its own pixels. That is sharp on screens with three pixels for each CSS pixel. */
const THUMBNAIL_PX = 192;

/**
 * Returns a canvas for a work. It is drawn when it comes into view, because a frame of a large board has megabytes.
 * @param {Work} work
 * @param {() => Promise<HTMLImageElement | null>} loadFrame Loads a frame that shows the work.
 * @param {number} boardWidth In tiles.
 */
function thumbnail(work, loadFrame, boardWidth) { // oxlint-disable-line no-unused-vars -- page.js uses it
  const scale = THUMBNAIL_PX / Math.max(work.width, work.height);
  const picture = document.createElement("canvas");
  picture.width = Math.ceil(work.width * scale);
  picture.height = Math.ceil(work.height * scale);
  picture.setAttribute("aria-hidden", "true");
  const observer = new IntersectionObserver(async (entries) => {
    if (!entries.some((entry) => entry.isIntersecting)) return;
    const frame = await loadFrame();
    const context = picture.getContext("2d");
    if (!frame || !context) return; // it tries again when the row next comes into view
    observer.disconnect();
    const n = frame.naturalWidth / boardWidth; // the last frame is enlarged
    context.imageSmoothingEnabled = scale < 1;
    context.drawImage(frame, work.x * n, work.y * n, work.width * n, work.height * n, 0, 0, picture.width, picture.height);
  });
  observer.observe(picture);
  picture.addEventListener("contextrestored", () => observer.observe(picture)); // the browser has wiped it
  return picture;
}
