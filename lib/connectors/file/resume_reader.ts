/** Opens a reader in the middle of a file. */
import { hash } from "node:crypto";
import { NO_NEXT_LINE } from "../../formats/file_text.ts";
import type { Mark, ReadableFile, RecordReader } from "../../formats/input.ts";
import type { HeadPosition } from "./file_position.ts";

export type ResumeOptions = {
  readonly open: () => Promise<RecordReader>;
  /** Whether the file is known to have the content before the mark, which is then not read. */
  readonly isVerified: boolean;
  /** A last line without a line break was delivered, and has grown since. */
  readonly onContinuedLine: () => void;
};

const SEARCHED_BYTES = 64 * 1_024;

/** Undefined if the file does not start with what was read up to the mark. */
export async function readerAtMark(
  { mark, openBytes }: { readonly mark: Mark; readonly openBytes: number },
  { open, isVerified, onContinuedLine }: ResumeOptions,
): Promise<RecordReader | undefined> {
  const reader = await open();
  if (isVerified && reader.isPlain && mark.offset > 0) reader.seek(mark);
  if (!await reachesMark(reader, mark)) return undefined;
  if (openBytes === 0 || !await reader.isMidLine()) return reader;
  // The last line was not complete after all, so it is delivered again in full.
  onContinuedLine();
  const earlier = await open();
  return await earlier.skipTo(mark.offset - openBytes) ? earlier : undefined;
}

export async function reachesMark(reader: RecordReader, mark: Mark): Promise<boolean> {
  return await reader.skipTo(mark.offset) && reader.mark.checksum === mark.checksum;
}

/** For a position of 0.2.0. */
export async function readerAtOffset(
  file: ReadableFile & { readonly inode: number },
  { inode, headBytes, head, offset }: HeadPosition,
  open: () => Promise<RecordReader>,
): Promise<RecordReader | undefined> {
  const isSame = file.inode === inode &&
    hash("sha256", await file.read(0, headBytes), "hex").startsWith(head);
  const reader = isSame ? await open() : undefined;
  return reader?.isPlain && await reader.skipTo(offset) ? reader : undefined;
}

/** For `since: latest`: moves a new reader behind the last line break within `size`. */
export async function skipExisting(
  reader: RecordReader,
  file: ReadableFile,
  size: number,
): Promise<void> {
  if (!reader.isPlain) {
    while ((await reader.read(reader.isCompressed ? "final" : "growing")).length > 0);
    if (reader.waitsFor === NO_NEXT_LINE.waitsFor) await reader.read("resting");
    return;
  }
  for (let end = size; end > 0; end -= SEARCHED_BYTES) {
    const start = Math.max(0, end - SEARCHED_BYTES);
    const bytes = await file.read(start, end - start);
    const last = bytes.includes("\n") ? bytes.lastIndexOf("\n") : bytes.lastIndexOf("\r");
    if (last >= 0) return void await reader.skipTo(start + last + 1);
  }
}
