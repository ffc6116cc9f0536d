// The picture of the small map: each pixel in the colour of the tile under its middle, or a large board's overview. It follows the
// tiles a few times a second while it is on show.

import { CHUNK_SIZE, chunkOf } from "../protocol/grid.ts";
import type { Picture } from "./past.ts";
import type { Scene } from "./scene.ts";
import { penOf, type Sheet } from "./canvas.ts";

const FOLLOW_MS = 250;

export class SmallMap {
  readonly #sheet: Sheet;
  readonly #scene: Scene;
  readonly #board: () => Picture;
  #timer = 0;

  /** board gives what is drawn at the moment. */
  constructor(sheet: Sheet, scene: Scene, board: () => Picture) {
    this.#sheet = sheet;
    this.#scene = scene;
    this.#board = board;
  }

  /** Tiles have changed, or what is shown has: the picture follows in a while. now: it is another picture, due at once. */
  stale(now = false): void {
    const { map, overview } = this.#scene;
    if (map === null || (!now && (this.#timer !== 0 || overview !== null))) return; // an overview has its own time
    clearTimeout(this.#timer);
    const paint = () => {
      this.#timer = 0;
      this.#paint(this.#scene, this.#board());
    };
    if (now) paint();
    else this.#timer = setTimeout(() => requestAnimationFrame(paint), FOLLOW_MS) as unknown as number; // no picture, no work: nobody looks
  }

  #paint({ map, board: size, colours, overview, ready }: Scene, board: Picture): void {
    if (map === null || size === null || !ready) return;
    const { width, height } = map;
    const pen = penOf(this.#sheet);
    if (this.#sheet.width !== width || this.#sheet.height !== height) {
      this.#sheet.width = width;
      this.#sheet.height = height;
    }
    if (overview !== null) return pen.drawImage(overview, 0, 0, width, height);
    const image = new ImageData(width, height);
    const pixels = new Uint32Array(image.data.buffer);
    const words = Uint32Array.from(colours.words);
    for (let row = 0; row < height; row++) {
      const y = Math.floor(((row + 0.5) * size.height) / height);
      let [right, tiles, line] = [0, null as Uint8Array | null, 0]; // of the chunk that the pixels lie in
      for (let col = 0; col < width; col++) {
        const x = Math.floor(((col + 0.5) * size.width) / width);
        if (x >= right) {
          const left = x - (x % CHUNK_SIZE);
          right = left + CHUNK_SIZE;
          tiles = board.tilesOf(chunkOf(x, y));
          line = (y % CHUNK_SIZE) * CHUNK_SIZE - left;
        }
        pixels[row * width + col] = words[tiles === null ? 0 : tiles[line + x]!]!;
      }
    }
    pen.putImageData(image, 0, 0);
  }
}
