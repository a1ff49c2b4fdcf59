import { Buffer } from "node:buffer";
import { MIB, type Millis } from "../../../base/mod.ts";
import { FileRecords } from "../../../formats/file_records.ts";
import {
  type Cut,
  type FileText,
  NO_LINE_END,
  type RecordFormat,
} from "../../../formats/file_text.ts";
import type { Mark, ReadableFile, RecordReader } from "../../../formats/input.ts";
import { TextReader } from "../../../formats/text_reader.ts";
import type { StepContext } from "../../../steps/step.ts";
import { hasOpenLine, type LogFile, type LogState, type OpenLine } from "../follow/core/mod.ts";
import { parseEntry, withoutEnvironment } from "./entries.ts";
import { type JoinedLine, LineJoiner, MAX_LINE_BYTES } from "./line_joiner.ts";
import { DOCKER_SETTINGS, findOrigin } from "./origin.ts";

/** Makes a record of the line that starts at `offset` in its file. */
type CutLine = (line: Buffer, offset: number) => Omit<Cut, "end">;

type Change = { readonly offset: number; readonly openLines: readonly OpenLine[] };

/** How soon the records of a renamed container have its new name. */
const ORIGIN_MS: Millis = 10_000;
const NOT_AN_ENTRY = "is not an entry of Docker's json-file driver or of a Kubernetes runtime; " +
  "choose another format, or exclude the file";

/** The format `container` for one log. A position has only the start of an unfinished line, whose parts are read again. */
export class ContainerLog {
  /** Undefined if the parts have to be read again. */
  #joiner: LineJoiner | undefined;
  /** The file that is being read. */
  #key = 0;
  /** The open lines at the start of this read, and after each entry that has changed them. */
  #changes: Change[] = [];
  #path: string | undefined;
  /** The end of each record's JSON. */
  #origin:
    | { readonly json: string; readonly isComplete: boolean; readonly readAt: Millis }
    | undefined;

  constructor(private readonly name: string, private readonly context: StepContext) {}

  /** Call as soon as the log is found: its lines outlive the removal of a container, but its settings do not. */
  async identify(path: string): Promise<void> {
    const { clock, files } = this.context;
    const known = this.#origin;
    const readAt = clock.monotonic();
    if (known?.isComplete && path === this.#path && readAt - known.readAt < ORIGIN_MS) return;
    this.#path = path;
    const { origin, isComplete } = await findOrigin(this.name, path, files);
    const json = JSON.stringify(origin).slice(1);
    this.#origin = known?.isComplete && !isComplete
      ? { ...known, readAt }
      : { json, isComplete, readAt };
  }

  open(file: ReadableFile): Promise<RecordReader> {
    return openLines(file, (line, offset) => this.#cut(line, offset));
  }

  /** Call before each read of the file `key`. */
  async startRead(
    state: LogState,
    key: number,
    find: (file: LogFile) => ReadableFile | undefined,
  ): Promise<void> {
    await this.identify(this.#path ?? this.name);
    if (this.#origin?.isComplete === false) {
      const text = `${this.name} has no readable ${DOCKER_SETTINGS} beside it, so its records ` +
        "lack the container's name, image and labels";
      this.context.status.report({
        kind: "warning",
        code: "input_left_out",
        key: DOCKER_SETTINGS,
        text,
      });
    }
    this.#joiner ??= await readParts(state, find);
    this.#key = key;
    this.#changes = [{ offset: -1, openLines: this.#joiner.openLines }];
  }

  /** Returns the open lines by the offset at which a record of the read ends. */
  endRead({ openLines }: LogState): (offset: number) => readonly OpenLine[] {
    const changes = this.#joiner === undefined ? [] : this.#changes;
    return (offset) => changes.findLast((it) => it.offset < offset)?.openLines ?? openLines;
  }

  /** Call if the result of a read is not used. */
  forgetParts(): void {
    this.#joiner = undefined;
  }

  /** Returns the oldest open line as a record at `mark`. */
  endOpenLine(mark: Mark): FileRecords {
    const joiner = this.#joiner as LineJoiner;
    const line = joiner.end(joiner.openLines[0]?.stream ?? "");
    this.#changes = [{ offset: -1, openLines: joiner.openLines }];
    if (line === undefined) return FileRecords.NONE;
    return FileRecords.ofOne(this.#toPayload(line), undefined, mark.lineBreaks, mark);
  }

  #cut(bytes: Buffer, offset: number): Omit<Cut, "end"> {
    const entry = parseEntry(bytes);
    if (entry === undefined) return { error: NOT_AN_ENTRY, excerpt: withoutEnvironment(bytes) };
    const joiner = this.#joiner as LineJoiner;
    const line = joiner.add(entry, this.#key, offset);
    const { openLines } = joiner;
    if (openLines !== this.#changes.at(-1)?.openLines) this.#changes.push({ offset, openLines });
    if (line === undefined) return {};
    if (entry.isPartial) {
      const text = `${this.name} has a line of more than ${MAX_LINE_BYTES / MIB} MiB, which ` +
        "arrives as several records";
      this.context.status.report({
        kind: "warning",
        code: "line_split",
        isEvent: true,
        key: "long line",
        text,
      });
    }
    return { payload: this.#toPayload(line) };
  }

  #toPayload(line: JoinedLine): Uint8Array {
    return Buffer.from(`${JSON.stringify(line).slice(0, -1)},${this.#origin?.json}`);
  }
}

/** Only LF ends an entry: the runtimes of Kubernetes leave a CR in the output as it is. */
async function openLines(file: ReadableFile, cutLine: CutLine): Promise<RecordReader> {
  const cut: RecordFormat["cut"] = ({ chars, bytes, ending }: FileText, start) => {
    const found = chars.indexOf("\n", start);
    if (found < 0 && ending !== "final") return NO_LINE_END;
    const end = found < 0 ? chars.length : found;
    let first = start;
    // A power failure leaves NUL bytes before the next entry.
    while (bytes[first] === 0) first++;
    if (first === end) return { end };
    // The mark of the reader is at the start of the text.
    const record = cutLine(bytes.subarray(first, end), reader.mark.offset + start);
    return { ...record, end, isOpenEnded: found < 0 };
  };
  const detectFormat = (): RecordFormat => ({ start: 0, detected: "", cut });
  const options = { detectFormat, encoding: "utf-8", skipRows: 0, skipsHole: true };
  const reader: RecordReader = await TextReader.open(file, options);
  return reader;
}

/** Reads the parts of the open lines again. The follower has reported a file that is gone. */
async function readParts(
  state: LogState,
  find: (file: LogFile) => ReadableFile | undefined,
): Promise<LineJoiner> {
  const joiner = new LineJoiner();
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
    const reader = await openLines(held, (line, offset) => {
      const entry = offset < end ? parseEntry(line) : undefined;
      if (entry && offset >= (starts.get(entry.stream) ?? end)) joiner.add(entry, file.key, offset);
      return { payload: line };
    });
    await reader.skipTo(Math.min(...starts.values()));
    while (reader.mark.offset < end && (await reader.read("final")).length > 0);
  }
  return joiner;
}
