/** The files that a job holds in a spool: standard input, a download, or the files of an archive. */
import { PermanentError, type StepContext } from "../../steps/step.ts";
import { FileError } from "../file_text.ts";
import type { ReadableFile } from "../input.ts";

/** `name` is a label for messages, tables and the format, and never a path. */
export type WholeFile = { readonly name: string; readonly content: ReadableFile };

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
