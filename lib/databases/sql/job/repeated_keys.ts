/** Counts the rows of a job whose key an earlier row had. Its memory does not grow with the input. */
import { Semaphore } from "../../../base/concurrency.ts";
import { parseDecimal, splitDateTime } from "../../../model/values/mod.ts";
import { append, readFrom } from "../../../formats/files/line_file.ts";
import { cannotWriteTemporary, openTemporaryFile } from "../../../formats/files/temporary_file.ts";
import type { ColumnValues } from "../dialect.ts";

/** Hashes in memory. A full run is sorted, and goes to a temporary file. */
const RUN_HASHES = 1 << 18;
/** The hashes of all runs are compared in so many parts, by their highest byte. */
const PARTS = 256;
const HASH_BYTES = 8;

/** `starts[i]` is the place of part `i` in the file, and the last one is the end of the run. */
type Run = { readonly starts: readonly number[] };

export class RepeatedKeys {
  readonly #hashes: BigUint64Array;
  readonly #halves: Uint32Array;
  #length = 0;
  readonly #runs: Run[] = [];
  #file: Deno.FsFile | undefined;
  #fileBytes = 0;
  readonly #turn = new Semaphore(1);

  constructor(private readonly folder: string | undefined, runHashes: number = RUN_HASHES) {
    this.#hashes = new BigUint64Array(runHashes);
    this.#halves = new Uint32Array(this.#hashes.buffer);
  }

  /** `keys`: of rows that were written to `table`, in a form in which equal keys have equal text. With `hashes`, a key repeats only together with its hash. */
  add(table: string, keys: readonly string[], hashes?: readonly number[]): Promise<void> {
    return this.#turn.run(async () => {
      const ofTable = mix(table, 0x811c9dc5, 0x01000193);
      for (let i = 0; i < keys.length; i++) {
        const key = keys[i] as string;
        const seed = ofTable ^ (hashes?.[i] ?? 0);
        this.#halves[2 * this.#length] = mix(key, seed, 0x9e3779b1);
        this.#halves[2 * this.#length + 1] = mix(key, ~seed, 0x85ebca77);
        if (++this.#length === this.#hashes.length) await this.#writeRun();
      }
    });
  }

  /** Call it once, after the last key. */
  count(): Promise<number> {
    return this.#turn.run(async () => {
      if (this.#file === undefined) return countRepeats(this.#hashes.subarray(0, this.#length));
      await this.#writeRun();
      let count = 0;
      for (let part = 0; part < PARTS; part++) count += countRepeats(await this.#readPart(part));
      return count;
    });
  }

  close(): void {
    this.#file?.close();
    this.#file = undefined;
  }

  async #writeRun(): Promise<void> {
    const hashes = this.#hashes.subarray(0, this.#length).sort();
    const starts: number[] = [];
    for (let i = 0; i <= hashes.length; i++) {
      // The halves are in the order of the machine, which is little-endian wherever Deno runs.
      const part = i < hashes.length ? (this.#halves[2 * i + 1] as number) >>> 24 : PARTS;
      while (starts.length <= part) starts.push(this.#fileBytes + i * HASH_BYTES);
    }
    this.#file ??= await openTemporaryFile(this.folder);
    const bytes = new Uint8Array(hashes.buffer, 0, hashes.byteLength);
    await append(this.#file, bytes).catch(cannotWriteTemporary(this.folder));
    this.#runs.push({ starts });
    this.#fileBytes += bytes.length;
    this.#length = 0;
  }

  async #readPart(part: number): Promise<BigUint64Array> {
    const ranges = this.#runs.map(({ starts }) => starts.slice(part, part + 2) as [number, number]);
    const bytes = new Uint8Array(ranges.reduce((sum, [start, end]) => sum + end - start, 0));
    let at = 0;
    for (const [start, end] of ranges) {
      bytes.set(await readFrom(this.#file as Deno.FsFile, start, end - start), at);
      at += end - start;
    }
    return new BigUint64Array(bytes.buffer);
  }
}

/** Returns a function that gives one text for all JSON values that the column takes for equal. */
export function keyFormOf({ type, holds, ignoresCase }: ColumnValues): (json: string) => string {
  const kind = holds === "number" ? "decimal" : type?.kind;
  if (kind === "integer" || kind === "decimal" || kind === "float") return numberForm;
  if (kind === "timestamp") return instantForm;
  if (kind === "uuid") return (json) => json.toLowerCase();
  return (json) => {
    const text = json[0] === '"' ? json : `"${json}"`;
    return ignoresCase ? text.toLowerCase() : text;
  };
}

function numberForm(json: string): string {
  if (/^-?[1-9]\d*$/.test(json)) return json;
  const text = json.replaceAll('"', "");
  if (parseDecimal(text) === undefined) return json;
  if (/e/i.test(text)) return String(Number(text));
  return text.replace(/^(?:\+|(-))?0*(?=\d)/, "$1").replace(/\.0*$|(?<=\.\d*[1-9])0+$/, "");
}

function instantForm(json: string): string {
  const text = json.slice(1, -1);
  if (splitDateTime(text)?.offsetSeconds === undefined) return json;
  try {
    return `"${Temporal.Instant.from(text)}"`;
  } catch {
    return json;
  }
}

function countRepeats(hashes: BigUint64Array): number {
  const halves = new Uint32Array(hashes.sort().buffer, hashes.byteOffset, 2 * hashes.length);
  let count = 0;
  for (let i = 2; i < halves.length; i += 2) {
    if (halves[i] === halves[i - 2] && halves[i + 1] === halves[i - 1]) count++;
  }
  return count;
}

/** Returns 32 bits of a hash. Two factors give two independent ones. */
function mix(text: string, seed: number, factor: number): number {
  let hash = seed;
  for (let i = 0; i < text.length; i++) {
    hash = Math.imul(hash ^ text.charCodeAt(i), factor);
    hash ^= hash >>> 15;
  }
  return Math.imul(hash ^ text.length, factor);
}
