/** The file in which a job keeps its dead letters. */
import { Buffer } from "node:buffer";
import { type FileHandle, open, stat } from "node:fs/promises";
import { tryParseJson } from "../../../base/mod.ts";
import type { RejectedRecord } from "../../../loads/mod.ts";
import { readFileChunks, saveUserFile } from "../../../cluster/storage/mod.ts";
import { checkReplaceable, explainBusy } from "../../../formats/mod.ts";
import { CommandError } from "../errors.ts";
import type { Io } from "../io.ts";
import { parseReject } from "./reject_line.ts";
import { PRIVATE_FILE_MODE, restrictToOwner } from "../../../base/private_files/mod.ts";

const [NEWLINE, CHUNK_BYTES] = [0x0a, 256 * 1_024];

const STILL_LISTED =
  "; it still has dead letters that this run has delivered, so a replay can repeat them";

type Output = Pick<FileHandle, "datasync" | "close"> & { appendFile(text: string): Promise<void> };

/** Where a job keeps its dead letters. */
export type RejectStore = Pick<RejectsFile, keyof RejectsFile>;

export class RejectsFile implements Disposable {
  readonly discardRemedy: string = "remove the lines to discard them";
  #needsLineBreak = false;
  /** Pipelines whose dead letters were skipped. */
  readonly #others = new Set<string>();

  /** `oldBytes`: what it had before this run. */
  private constructor(
    readonly path: string,
    private file: Output | undefined,
    readonly isRegular: boolean,
    public oldBytes: number,
  ) {}

  static onStdout({ outBytes }: Io): RejectsFile {
    const output: Output = {
      appendFile: (text) => outBytes(Buffer.from(text)),
      datasync: () => Promise.resolve(),
      close: () => Promise.resolve(),
    };
    return new RejectsFile("standard output", output, false, 0);
  }

  /** `isLazy`: it is created with its first dead letter. Throws CommandError if it cannot be written. */
  static async open(path: string, { isLazy = false } = {}): Promise<RejectsFile> {
    if (isLazy && !await Deno.stat(path).catch(() => undefined)) {
      return new RejectsFile(path, undefined, true, 0);
    }
    const file = await open(path, "a", PRIVATE_FILE_MODE).catch(cannotWrite(path));
    restrictToOwner(path);
    const info = await file.stat();
    const rejects = new RejectsFile(path, file, info.isFile(), info.isFile() ? info.size : 0);
    // An editor or a crash can leave the last line open.
    rejects.#needsLineBreak = rejects.oldBytes > 0 &&
      await readByte(path, info.size - 1).catch(() => NEWLINE) !== NEWLINE;
    return rejects;
  }

  async append(lines: readonly string[]): Promise<void> {
    const { path } = this;
    const file = this.file ??= await open(path, "a", PRIVATE_FILE_MODE).catch(cannotWrite(path));
    const text = `${this.#needsLineBreak ? "\n" : ""}${lines.join("\n")}\n`;
    this.#needsLineBreak = false;
    await file.appendFile(text).catch(cannotWrite(path));
    // A pipe or a terminal cannot be synced.
    if (this.isRegular) await file.datasync().catch(cannotWrite(path));
  }

  /** The dead letters that these pipelines had before this run. Throws CommandError for an invalid line. */
  async *read(
    pipelineIds: ReadonlySet<string>,
    warn: (text: string) => void,
  ): AsyncGenerator<RejectedRecord> {
    for await (const { text, number, isOld } of this.#lines()) {
      if (!isOld) return;
      const letter = parseReject(text, `${this.path}:${number}`);
      if (pipelineIds.has(letter.pipelineId)) yield letter;
      else if (this.#others.size < this.#others.add(letter.pipelineId).size) {
        warn(`the dead letters of pipeline ${letter.pipelineId} stay: it is not part of this job`);
      }
    }
  }

  /** Returns one entry of the metadata of the same dead letters. It ignores invalid lines. */
  async readMetadata(
    pipelineIds: ReadonlySet<string>,
    name: string,
  ): Promise<(string | undefined)[]> {
    const values: (string | undefined)[] = [];
    for await (const { text, isOld } of this.oldBytes > 0 ? this.#lines() : []) {
      const { pipeline_id: id, metadata } = Object(tryParseJson(text));
      if (isOld && pipelineIds.has(id)) values.push(metadata?.[name]);
    }
    return values;
  }

  /** Removes some of those that `read` returns. Returns how many dead letters stay. */
  async remove(
    pipelineIds: ReadonlySet<string>,
    isRemoved: (index: number) => boolean,
  ): Promise<number> {
    let [index, keptCount] = [0, 0];
    let oldBytes = 0;
    const lines = this.#lines();
    async function* keptLines(): AsyncGenerator<Uint8Array> {
      let chunk = "";
      for await (const { text, isOld } of lines) {
        const isOwn = pipelineIds.has(Object(tryParseJson(text)).pipeline_id);
        if (isOwn && isRemoved(index++)) continue;
        if (isOld) oldBytes += Buffer.byteLength(text) + 1;
        [chunk, keptCount] = [`${chunk}${text}\n`, keptCount + 1];
        if (chunk.length < CHUNK_BYTES) continue;
        yield Buffer.from(chunk);
        chunk = "";
      }
      yield Buffer.from(chunk);
    }
    const { mode } = await stat(this.path);
    // Windows may refuse to replace an open file. The next `append` opens the new one.
    await this.file?.close();
    this.file = undefined;
    await Deno.realPath(this.path)
      .then((path) =>
        saveUserFile(path, keptLines(), (partial) => Deno.chmod(partial, mode & 0o777))
      )
      .catch(cannotWrite(this.path, STILL_LISTED));
    this.oldBytes = oldBytes;
    return keptCount;
  }

  [Symbol.dispose](): void {
    void this.file?.close();
  }

  /** Those that are not empty. */
  async *#lines(): AsyncGenerator<{ text: string; number: number; isOld: boolean }> {
    let [rest, offset, number] = [Buffer.alloc(0), 0, 0];
    const { path } = this;
    async function* chunks(): AsyncGenerator<Uint8Array> {
      yield* readFileChunks(path, CHUNK_BYTES);
      yield Uint8Array.of(NEWLINE);
    }
    for await (const chunk of chunks()) {
      rest = Buffer.concat([rest, chunk]);
      for (let end; (end = rest.indexOf(NEWLINE)) >= 0; rest = rest.subarray(end + 1)) {
        const text = rest.toString("utf8", 0, end).trim();
        number++;
        if (text !== "") yield { text, number, isOld: offset < this.oldBytes };
        offset += end + 1;
      }
    }
  }
}

/** A replay rewrites the file after it has delivered its dead letters. Throws CommandError. */
export function checkRewritable(path: string, { timers }: Io): Promise<void> {
  return checkReplaceable(path, timers).catch(cannotWrite(path));
}

async function readByte(path: string, at: number): Promise<number | undefined> {
  using file = await Deno.open(path);
  const bytes = new Uint8Array(1);
  await file.seek(at, Deno.SeekMode.Start);
  await file.read(bytes);
  return bytes[0];
}

function cannotWrite(path: string, result = ""): (error: Error) => never {
  return (error) => {
    // Deno guards devices, and advises a flag of its own.
    const reason = error instanceof Deno.errors.NotCapable
      ? "not a regular file; give the path of a file"
      : explainBusy(error) ?? error.message;
    throw new CommandError(`--rejects: cannot write ${path}: ${reason}${result}`);
  };
}
