/** Reads files that a job holds in a spool: standard input, a download, or the files of an archive. */
import { NO_BYTES } from "../../base/mod.ts";
import { ContentError, FileError } from "../file_text.ts";
import type { FileEnding, ReadableFile } from "../input.ts";
import { PathColumns } from "../path_columns.ts";
import { noticesFor } from "../read_options.ts";
import { openReader, type ReadOptions } from "../record_reader.ts";
import { ColumnGuard } from "../typing/column_guard.ts";
import { InputTables } from "../typing/input_tables.ts";
import { hasTyping } from "../typing/typing.ts";
import { baseNumber } from "../../steps/numbering.ts";
import { type PartitionRead, PermanentError, type StepContext } from "../../steps/step.ts";

/** `name` is a label for messages, tables and the format, and never a path. */
export type WholeFile = { readonly name: string; readonly content: ReadableFile };

export type WholeOptions = Omit<ReadOptions, "name"> & {
  /** Whether the files are parts of one table, although they have its name in different folders. */
  readonly arePages?: boolean;
  readonly partitions?: boolean | undefined;
};

/** A first pass finds the columns. Records have no position, so no run can continue another. Throws PermanentError. */
export async function readWholeFiles(
  files: readonly WholeFile[],
  options: WholeOptions,
  context: StepContext,
  { from, push, signal, memory }: Pick<PartitionRead, "from" | "push" | "memory"> & {
    readonly signal?: AbortSignal;
  },
  ending: FileEnding = "final",
): Promise<void> {
  const { status, clock } = context;
  const inputs = hasTyping(options) ? new InputTables(options, context) : undefined;
  await inputs?.survey(
    files.map(({ name, content }) => ({ name, version: "", use: (read) => read(content) })),
    signal,
  );
  const pathColumns = new PathColumns(options, status);
  const { readOptions } = new ColumnGuard(options, context);
  for (const { name } of files) pathColumns.note(name);
  const sizes = await Promise.all(files.map(({ content }) => content.readSize()));
  const totalBytes = sizes.reduce((sum, size) => sum + size, 0);
  let doneBytes = 0;
  let base = baseNumber("bytes", clock.wall(), from);
  for (const [i, { name, content }] of files.entries()) {
    await explainingFile(name, async () => {
      const typing = inputs?.typingOf(name);
      const notices = noticesFor(status, name);
      const own = { ...options, ...readOptions, name, typing, notices, offersItems: true };
      const reader = await openReader(content, { ...own, memory });
      const extend = pathColumns.open(name, reader.pathTypes);
      for (let records; (records = await reader.read(ending)).length > 0;) {
        const { detected = "", mark, isPlain } = reader;
        const read = records.toSourceRecords({ name, base, detected, positionAt: () => NO_BYTES });
        await push(extend(read));
        signal?.throwIfAborted();
        if (isPlain) status.setProgress(0, doneBytes + mark.offset, totalBytes);
      }
      const { waitsFor, mark } = reader;
      if (waitsFor !== "") throw new ContentError(`line ${mark.lineBreaks + 1} lacks ${waitsFor}`);
      base += BigInt(mark.offset);
    });
    doneBytes += sizes[i] ?? 0;
  }
}

/** Turns a FileError into a PermanentError with the name of the file. */
export async function explainingFile<T>(name: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    throw error instanceof FileError ? new PermanentError(error.about(name)) : error;
  }
}

/** Throws PermanentError unless a job reads all of its input in each run. `subject`: what needs that. */
export function requireWholeJob({ mode }: StepContext, subject: string): void {
  if (mode.kind === "whole_job") return;
  throw new PermanentError(
    `${subject} reads all of its input in each run; use once without --data-dir`,
  );
}
