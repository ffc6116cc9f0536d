// Loads the files that a page needs only later: features, languages, and the rarely used parts of the engine.

/** The parts of the engine that most pages never need. Each is a folder with an index.ts, and a script of its own. */
interface Scripts {
  layers: typeof import("./layers/index.ts");
  polling: typeof import("./polling/index.ts");
}

/**
 * How often loadFile tries before it fails. During a rolling upgrade, only some nodes have the files of this build.
 * If one node of three has them, 99 % of the files arrive.
 */
const ATTEMPTS_MAX = 12;

let failures = 0;

/** Calls `load` with the address of one of this build's files, such as "lang/de.json", and retries if it rejects. */
export function loadFile<T>(name: string, load: (address: string) => Promise<T>, attempts = ATTEMPTS_MAX): Promise<T> {
  // Browsers remember a failed import, so a retry needs another address.
  const address = new URL(failures > 0 ? `${name}?retry=${failures}` : name, import.meta.url);
  return load(address.href).catch((err) => {
    failures++;
    if (attempts === 1) throw err;
    return loadFile(name, load, attempts - 1);
  });
}

/** Loads a part of the engine and passes its exports to `use`. If that fails, it calls `failed`, which may retry. */
export function withScript<Name extends keyof Scripts>(
  name: Name, use: (script: Scripts[Name]) => void, failed: () => void,
): void {
  loadFile(`${name}/index.js`, (address) => import(address), /* attempts */ 1).then(use).catch(failed);
}
