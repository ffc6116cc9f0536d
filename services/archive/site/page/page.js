// Connects the page's controls with the viewer. The page also opens from disk, where browsers allow neither fetch nor
// modules. So its data is in index.html, each frame is an image file, and the scripts share their globals.
/* oxlint-disable no-undef -- the type checker finds undefined names */

/** The list shows at most this many works. The search finds the others. */
const ROWS_MAX = 30;
/** Playing takes about this long, unless the pictures load slowly. */
const FILM_MS = 9000;
const FRAME_MS_MAX = 500;

/** @type {<T extends Element>(selector: string, kind: new () => T) => T} Finds an element, or throws. */
function one(selector, kind) {
  const element = document.querySelector(selector);
  if (element instanceof kind) return element;
  throw new Error(`the page has no ${selector}`);
}

/** Translates the page into the language that the visitor has chosen on the board, or else the browser's. */
function translate() {
  const wanted = [...navigator.languages];
  try {
    wanted.unshift(JSON.parse(localStorage.getItem("placed.prefs") ?? "{}").language || wanted[0]);
  } catch {
    // Storage is blocked, or the value is damaged.
  }
  const locale = wanted.find((tag) => String(tag).slice(0, 2) in TEXTS) ?? "en";
  const texts = TEXTS[locale.slice(0, 2)];
  document.documentElement.lang = locale;
  for (const element of document.querySelectorAll("[data-text], [data-label], [data-number]")) {
    const { text = "", label = "", number } = /** @type {HTMLElement} */ (element).dataset;
    if (text in texts) element.textContent = texts[text];
    if (label in texts) element.setAttribute("aria-label", texts[label]);
    if (number) element.textContent = Number(number).toLocaleString(locale);
  }
  return locale;
}

/** @param {string} language Returns the locale for dates, by the same rule as the board's page. */
function dateLocale(language) {
  try {
    const wanted = navigator.languages.find((tag) => language === "en" || tag.startsWith(language));
    return Intl.getCanonicalLocales(wanted)[0] ?? language;
  } catch {
    return language; // some systems report a malformed tag
  }
}

const locale = translate();
/** @type {{ width: number, height: number, frames_ms: number[], works: Work[] }} See atlas in page.go. */
const atlas = JSON.parse(one("#data", HTMLScriptElement).text);
document.body.style.setProperty("--shape", String(atlas.height / atlas.width));
const lastFrame = atlas.frames_ms.length - 1;
const slider = one("#frame", HTMLInputElement);
const playButton = one("#play", HTMLButtonElement);
const copyButton = one("#copy", HTMLButtonElement);
const outlines = one("#outlines", HTMLInputElement);
const search = one("#search", HTMLInputElement);
const canvas = one("#stage canvas", HTMLCanvasElement);
const viewer = new Viewer(canvas, { x: 0, y: 0, width: atlas.width, height: atlas.height }, choose);
/** The frame on the screen. Until the first one has loaded, the picture is missing or the preview. */
const shown = { frame: -1, image: /** @type {HTMLImageElement | null} */ (null), loading: false };
/** @type {Work | undefined} */
let chosen;
let playTimer = 0;

function draw() {
  const { frame, image } = shown;
  const onBoard = atlas.works.filter((w) => w.first <= frame && frame <= w.last && (outlines.checked || w === chosen));
  if (image) viewer.show(image, onBoard, chosen);
}

/** @type {(file: string) => Promise<HTMLImageElement | null>} */
function load(file) {
  return new Promise((resolve) => {
    const image = Object.assign(new Image(), { onload: () => resolve(image), onerror: () => resolve(null) });
    image.src = file;
  });
}

/** @param {number} frame */
const loadFrame = (frame) => load(frame === lastFrame ? "board.png" : `frame-${frame}.png`);

/** @type {(work: Work) => number} The last frame, or if the work was painted over, the one in which it was most complete. */
const frameOf = (work) => (work.last === lastFrame ? lastFrame : work.best);

/** Shows the slider's frame. Only one picture loads at a time, so dragging the slider skips those in between. */
async function followSlider() {
  const time = new Date(atlas.frames_ms[slider.valueAsNumber]);
  const text = time.toLocaleString(dateLocale(locale.slice(0, 2)), { dateStyle: "medium", timeStyle: "short" });
  one("time", HTMLTimeElement).textContent = text;
  slider.setAttribute("aria-valuetext", text);
  if (shown.loading) return;
  while (slider.valueAsNumber !== shown.frame) {
    const frame = slider.valueAsNumber;
    setLoading(true);
    const image = await loadFrame(frame);
    setLoading(false);
    one("#missing", HTMLElement).hidden = image !== null;
    if (!image) return setPlaying(false);
    Object.assign(shown, { frame, image });
    draw();
  }
}

/** Shows the small preview until the first frame arrives. A frame of a large board has megabytes. */
async function showPreview() {
  const preview = await load("preview.png");
  shown.image ??= preview;
  draw();
}

/** @param {boolean} loading */
function setLoading(loading) {
  shown.loading = loading;
  canvas.setAttribute("aria-busy", String(loading));
}

/** @param {number} frame */
function goTo(frame) {
  slider.valueAsNumber = frame;
  void followSlider();
}

/** @param {boolean} playing */
function setPlaying(playing) {
  playButton.setAttribute("aria-pressed", String(playing));
  clearInterval(playTimer);
  if (!playing) return;
  goTo(slider.valueAsNumber === lastFrame ? 0 : slider.valueAsNumber);
  playTimer = setInterval(() => {
    if (!shown.loading) goTo(shown.frame + 1);
    if (slider.valueAsNumber === lastFrame) setPlaying(false);
  }, Math.min(FILM_MS / lastFrame, FRAME_MS_MAX));
}

/** @param {Work} work Says how many tiles it had when it was most complete, and how many players painted them. */
function countsText({ tiles, painters }) {
  return TEXTS[locale.slice(0, 2)].counts
    .replace(/ (?=[:{])/g, "\u00a0") // a number stays on the line of its label
    .replace("{tiles}", tiles.toLocaleString(locale))
    .replace("{painters}", painters.toLocaleString(locale));
}

/** @param {Work | undefined} work Shows its card, and puts its ID into the URL. The view does not move. */
function choose(work) {
  chosen = work;
  history.replaceState(null, "", work ? `#${work.id}` : location.href.split("#")[0]);
  Object.assign(one("#card", HTMLElement), { hidden: !work }).setAttribute("aria-label", work?.name ?? "");
  Object.assign(one("#counts", HTMLElement), { hidden: !work, textContent: work ? countsText(work) : "" });
  copyButton.className = "";
  for (const link of document.querySelectorAll("li a")) {
    link.setAttribute("aria-current", String(link.getAttribute("href") === location.hash));
  }
  draw();
}

/** Shows the work that the address names. If it was painted over, this goes back to when it was most complete. */
function followAddress() {
  const work = atlas.works.find(({ id }) => `#${id}` === location.hash);
  choose(work);
  if (!work) return;
  setPlaying(false);
  goTo(frameOf(work));
  viewer.fit(work);
  canvas.scrollIntoView({ block: "nearest" });
}

function listWorks() {
  const plain = (/** @type {string} */ text) => text.normalize("NFKD").replace(/\p{M}/gu, "").toLowerCase().trim();
  const wanted = plain(search.value);
  const found = atlas.works.filter(({ name }) => plain(name).includes(wanted));
  one("ul", HTMLElement).replaceChildren(...found.slice(0, ROWS_MAX).map((work) => {
    const row = document.createElement("li");
    const link = row.appendChild(Object.assign(document.createElement("a"), { href: `#${work.id}` }));
    const name = Object.assign(document.createElement("bdi"), { textContent: work.name });
    const caption = document.createElement("span");
    caption.append(name, Object.assign(document.createElement("small"), { textContent: countsText(work) }));
    link.append(thumbnail(work, () => loadFrame(frameOf(work)), atlas.width), caption);
    link.addEventListener("click", () => work === chosen && followAddress()); // the address does not change
    return row;
  }));
  one("#more", HTMLElement).hidden = found.length <= ROWS_MAX;
  one("#none", HTMLElement).hidden = found.length > 0;
}

for (const [id, action] of Object.entries({
  "zoom-in": () => viewer.zoomBy(2),
  "zoom-out": () => viewer.zoomBy(0.5),
  "zoom-fit": () => viewer.fit(),
  play: () => setPlaying(playButton.getAttribute("aria-pressed") === "false"),
  copy: () => navigator.clipboard.writeText(location.href).then(() => (copyButton.className = "done")),
  close: () => {
    choose(undefined);
    canvas.focus();
  },
})) one(`#${id}`, HTMLButtonElement).addEventListener("click", action);
slider.addEventListener("input", () => {
  setPlaying(false);
  void followSlider();
});
outlines.addEventListener("change", draw);
search.addEventListener("input", listWorks);
addEventListener("hashchange", followAddress);

Object.assign(slider, { max: lastFrame, value: lastFrame });
Object.assign(search, { placeholder: search.getAttribute("aria-label"), hidden: atlas.works.length <= ROWS_MAX / 3 });
const onNode = /\/archive\/\d+\/(index\.html)?$/.test(location.pathname) && location.protocol !== "file:";
const wayBack = one("#events", HTMLAnchorElement);
Object.assign(wayBack, { href: wayBack.dataset["path"], hidden: !onNode });
copyButton.hidden = !navigator.clipboard; // it needs HTTPS. The address bar has the link too
one("#time", HTMLElement).hidden = lastFrame === 0;
one("#works", HTMLElement).hidden = atlas.works.length === 0;
void showPreview();
listWorks();
followAddress();
void followSlider();
