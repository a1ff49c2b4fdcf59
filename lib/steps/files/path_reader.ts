import { sleep } from "../../base/wait.ts";
import {
  type Push,
  type ResumePoint,
  type SourceRecord,
  type StepContext,
  StepUnavailableError,
} from "../step.ts";
import type { FileFormat } from "./file_formats.ts";
import { decodeFilePosition, encodeFilePosition } from "./file_position.ts";
import { type FileIdentity, OpenFile } from "./open_file.ts";
import { type FileRecord, RecordReader } from "./record_reader.ts";
import { type IsOther, nextFile, openRenamed } from "./rotation.ts";

const [MIN_POLL_MS, MAX_POLL_MS] = [50, 1_000];

export type PathOptions = {
  readonly partition: number;
  /** Absolute. */
  readonly path: string;
  readonly format: FileFormat;
  /** Whether to wait for more, and for the next file after a rotation. */
  readonly follow: boolean;
  readonly metadata: ReadonlyMap<string, string> | undefined;
  readonly isOther: IsOther;
};

/** The file that is read now. */
type Current = {
  readonly reader: RecordReader;
  /** Added to the offset in the file, so that numbers rise from file to file. */
  readonly base: bigint;
  /** Known once records were read. */
  identity?: FileIdentity;
  position?: Uint8Array;
  /** Modification time at the last check. */
  checkedMs?: number;
};

/** Reads the files at one path, one after another. */
export class PathReader {
  /** Of the last record. */
  #sequence = 0n;

  constructor(
    private readonly options: PathOptions,
    private readonly context: Pick<StepContext, "clock" | "timers" | "logger" | "status">,
    private readonly push: Push,
    private readonly signal: AbortSignal,
  ) {}

  /** Returns at the end of the file unless it is followed. Throws when the signal is aborted. */
  async run(from: ResumePoint | undefined): Promise<void> {
    this.#sequence = from?.sequence ?? 0n;
    let current = await this.#resume(from) ?? await this.#openNext(this.options.path);
    try {
      for (;;) {
        await this.#readToEnd(current);
        if (!this.options.follow) return await this.#push(current, current.reader.readRest());
        current = await this.#waitForNext(current);
      }
    } finally {
      current.reader.file[Symbol.dispose]();
    }
  }

  async #resume(from: ResumePoint | undefined): Promise<Current | undefined> {
    const position = from && decodeFilePosition(from);
    if (from === undefined || position === undefined) return undefined;
    const { path, format } = this.options;
    const file = await openRenamed(path, position);
    const offset = Number(from.sequence - position.base);
    if (file !== undefined && (await file.handle.stat()).size >= offset) {
      const reader = new RecordReader(file, format, offset);
      return { reader, base: position.base, identity: position, position: from.position };
    }
    file?.[Symbol.dispose]();
    this.context.logger.warn("file: replaced while it was not read; starting with the new file", {
      path,
      readBytes: offset,
    });
    return undefined;
  }

  async #openNext(path: string): Promise<Current> {
    const file = await this.#waitForFile(path);
    // A clock and not a counter: after a crash the last number is unknown. Files are
    // read with less than a byte per nanosecond.
    const now = BigInt(Math.floor(this.context.clock.wall())) * 1_000_000n;
    const base = now > this.#sequence ? now : this.#sequence;
    return { reader: new RecordReader(file, this.options.format, 0), base };
  }

  async #waitForFile(path: string): Promise<OpenFile> {
    const { follow, partition } = this.options;
    for (;;) {
      const file = await OpenFile.open(path);
      const problem = file === undefined ? `${path} does not exist` : undefined;
      this.context.status.setWait(partition, problem);
      if (file !== undefined) return file;
      if (!follow) throw new StepUnavailableError(problem);
      await sleep(this.context.timers, MAX_POLL_MS, this.signal);
    }
  }

  /** Throws when the signal is aborted: what is left in the buffer is no rest of the file then. */
  async #readToEnd(current: Current): Promise<void> {
    for (;;) {
      const records = await current.reader.read();
      if (records.length === 0) return;
      await this.#push(current, records);
      this.signal.throwIfAborted();
    }
  }

  async #push(current: Current, records: readonly FileRecord[]): Promise<void> {
    const last = records.at(-1);
    if (last === undefined) return;
    const { base, reader } = current;
    current.identity ??= await reader.file.identify(last.end);
    const position = current.position ??= encodeFilePosition({ ...current.identity, base });
    await this.push(records.map(({ payload, error, end }): SourceRecord => {
      const metadata = this.options.metadata;
      const sequence = base + BigInt(end);
      return {
        sequence,
        position,
        payload,
        ...(metadata && { metadata }),
        ...(error && { error }),
      };
    }));
    this.#sequence = base + BigInt(last.end);
  }

  /** Waits for more in the file, or for another one. Returns what to read then. */
  async #waitForNext(current: Current): Promise<Current> {
    for (let pauseMs = MIN_POLL_MS;; pauseMs = Math.min(2 * pauseMs, MAX_POLL_MS)) {
      await sleep(this.context.timers, pauseMs, this.signal);
      const change = await this.#findChange(current);
      if (change === "none") continue;
      if (change === "grown") return current;
      // The writer may have added something before it changed to the next file.
      if (change.isReplaced) await this.#readToEnd(current);
      await this.#push(current, current.reader.readRest());
      const next = await this.#openNext(change.path);
      current.reader.file[Symbol.dispose]();
      return next;
    }
  }

  async #findChange(
    current: Current,
  ): Promise<"none" | "grown" | { readonly path: string; readonly isReplaced: boolean }> {
    const { path, isOther } = this.options;
    const { reader, identity } = current;
    const stat = await reader.file.handle.stat();
    if (stat.size < reader.readTo) return { path: reader.file.path, isReplaced: false };
    const modifiedMs = stat.mtime?.getTime() ?? 0;
    if (modifiedMs !== current.checkedMs) {
      current.checkedMs = modifiedMs;
      const isSame = identity === undefined || await reader.file.matches(identity);
      if (!isSame) return { path: reader.file.path, isReplaced: false };
    }
    if (stat.size > reader.readTo) return "grown";
    const atPath = await Deno.stat(path).catch(() => undefined);
    if (atPath === undefined || (atPath.ino ?? 0) === reader.file.inode) return "none";
    const next = await nextFile(path, reader.file, isOther);
    // Until the new file has content, the writer may still use the old one.
    return next === path && atPath.size === 0 ? "none" : { path: next, isReplaced: true };
  }
}
