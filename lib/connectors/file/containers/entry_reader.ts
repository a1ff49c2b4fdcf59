/** Reads the entries of a container's files. */
import type { Buffer } from "node:buffer";
import { type Cut, NO_LINE_END, type RecordFormat } from "../../../formats/file_text.ts";
import type { ReadableFile, RecordReader } from "../../../formats/input.ts";
import { TextReader } from "../../../formats/text_reader.ts";
import { hasOpenLine, type LogFile, type LogState } from "../follow/core/mod.ts";
import type { Place } from "./container_stream.ts";
import { type Entry, parseEntry } from "./entries.ts";

/** Makes a record of the line that starts at `offset` in its file, and has the number `line`. */
type CutLine = (bytes: Buffer, offset: number, line: number) => Omit<Cut, "end">;

/** Only LF ends an entry: the runtimes of Kubernetes leave a CR in the output as it is. */
export async function openEntries(file: ReadableFile, cutLine: CutLine): Promise<RecordReader> {
  const cut: RecordFormat["cut"] = ({ chars, bytes, ending }, start, line = 0) => {
    const found = chars.indexOf("\n", start);
    if (found < 0 && ending !== "final") return NO_LINE_END;
    const end = found < 0 ? chars.length : found;
    let first = start;
    // A power failure leaves NUL bytes before the next entry.
    while (bytes[first] === 0) first++;
    if (first === end) return { end };
    // The mark of the reader is at the start of the text.
    const record = cutLine(bytes.subarray(first, end), reader.mark.offset + start, line);
    return { end, isOpenEnded: found < 0, ...record };
  };
  const detectFormat = (): RecordFormat => ({ start: 0, detected: "", cut });
  const options = { detectFormat, encoding: "utf-8", skipRows: 0, skipsHole: true };
  const reader: RecordReader = await TextReader.open(file, options);
  return reader;
}

/** Reads the entries of the open lines again. The follower has reported a file that is gone. */
export async function readOpenEntries(
  state: LogState,
  find: (file: LogFile) => ReadableFile | undefined,
  onEntry: (entry: Entry, place: Place) => void,
): Promise<void> {
  /** By stream: where its open line starts in the current file. */
  const starts = new Map<string, number>();
  for (const file of state.files.filter((it) => hasOpenLine(state, it))) {
    for (const stream of starts.keys()) starts.set(stream, 0);
    for (const line of state.openLines) {
      if (line.key === file.key) starts.set(line.stream, line.offset);
    }
    const end = file.cursor.mark.offset;
    const held = find(file);
    if (held === undefined || end === 0) continue;
    const reader = await openEntries(held, (bytes, offset, line) => {
      const entry = offset < end ? parseEntry(bytes) : undefined;
      if (entry && offset >= (starts.get(entry.stream) ?? end)) {
        onEntry(entry, { key: file.key, offset, line });
      }
      return { payload: bytes };
    });
    await reader.skipTo(Math.min(...starts.values()));
    while (reader.mark.offset < end && (await reader.read("final")).length > 0);
  }
}
