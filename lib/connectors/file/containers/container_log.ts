import { Buffer } from "node:buffer";
import { MIB, type Millis } from "../../../base/mod.ts";
import { FileRecords } from "../../../formats/file_records.ts";
import type { Cut } from "../../../formats/file_text.ts";
import type { Mark, ReadableFile, RecordReader } from "../../../formats/input.ts";
import { type Joining, joinTexts } from "../../../formats/lines/line_joiner.ts";
import { type Multiline, toJoining } from "../../../formats/lines/multiline.ts";
import type { StepContext } from "../../../steps/step.ts";
import type { LogFile, LogState, OpenLine } from "../follow/core/mod.ts";
import { ContainerStream, MAX_LINE_BYTES } from "./container_stream.ts";
import { parseEntry, withoutEnvironment } from "./entries.ts";
import { openEntries, readOpenEntries } from "./entry_reader.ts";
import { DOCKER_SETTINGS, findOrigin } from "./origin.ts";

type JoinedRecord = { readonly payload: Uint8Array; readonly line: number; readonly time: string };

type Change = { readonly offset: number; readonly openLines: readonly OpenLine[] };

/** How soon the records of a renamed container have its new name. */
const ORIGIN_MS: Millis = 10_000;
const NOT_AN_ENTRY = "is not an entry of Docker's json-file driver or of a Kubernetes runtime; " +
  "choose another format, or exclude the file";

/** The format `container` for one log. A position has only the start of an unfinished record, whose entries are read again. */
export class ContainerLog {
  readonly #joining: Joining | undefined;
  #streams: ContainerStream[] = [];
  /** Whether the entries of the open lines have to be read again. */
  #isStale = true;
  /** The time of the last entry. */
  #time = "";
  /** The file that is being read. */
  #key = 0;
  /** The open lines at the start of this read, and after each entry that can have changed them. */
  #changes: Change[] = [];
  #path: string | undefined;
  /** The end of each record's JSON. */
  #origin:
    | { readonly json: string; readonly isComplete: boolean; readonly readAt: Millis }
    | undefined;

  constructor(
    private readonly name: string,
    private readonly multiline: Multiline | undefined,
    private readonly context: StepContext,
  ) {
    this.#joining = multiline &&
      toJoining(multiline, (text) => this.#warnOfSplit("long record", `${name}: ${text}`));
  }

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
    return openEntries(file, (bytes, offset, line) => this.#cut(bytes, offset, line));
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
    if (this.#isStale) {
      this.#streams = [];
      await readOpenEntries(state, find, (it, place) => this.#streamOf(it.stream).add(it, place));
      this.#isStale = false;
    }
    this.#key = key;
    this.#resetChanges();
  }

  /** Returns the open lines by the offset at which a record of the read ends; Infinity is the end of the read. */
  endRead({ openLines }: LogState): (offset: number) => readonly OpenLine[] {
    if (this.#isStale) return () => openLines;
    const changes = this.#changes;
    const timeoutMs = this.multiline?.timeoutMs ?? 0;
    // A busy stream keeps the file growing, so the entries' times show when the other stream has timed out.
    const last = this.#findOpenLines().map((it): OpenLine =>
      this.#streamOf(it.stream).isDue(timeoutMs, this.#time) ? { ...it, waitsFor: "nothing" } : it
    ).sort((a, b) => a.key - b.key || a.offset - b.offset);
    return (offset) =>
      offset === Infinity
        ? last
        : (changes.findLast((it) => it.offset < offset) as Change).openLines;
  }

  /** Call if the result of a read is not used. */
  forgetEntries(): void {
    this.#isStale = true;
  }

  /** For `since: latest`: drops the whole lines that were read so far. */
  dropLines(): void {
    for (const stream of this.#streams) {
      while (stream.openLine?.waitsFor === "line") stream.take();
    }
    this.#resetChanges();
  }

  /** Returns the oldest record of a stream, complete or not, as a record at `mark`. */
  endOpenLine(name: string, mark: Mark): FileRecords {
    const stream = this.#streamOf(name);
    if (stream.openLine === undefined) return FileRecords.NONE;
    const { payload, line, time } = this.#take(stream);
    return FileRecords.ofOne(payload, undefined, line, mark, time);
  }

  /** A record gets its number from the entry that ends it, so an entry ends at most one. */
  #cut(bytes: Buffer, offset: number, line: number): Omit<Cut, "end"> {
    const entry = parseEntry(bytes);
    if (entry === undefined) return { error: NOT_AN_ENTRY, excerpt: withoutEnvironment(bytes) };
    this.#time = entry.time;
    const stream = this.#streamOf(entry.stream);
    if (stream.add(entry, { key: this.#key, offset, line })) {
      const text = `${this.name} has a line of more than ${MAX_LINE_BYTES / MIB} MiB, which ` +
        "arrives as several records";
      this.#warnOfSplit("long line", text);
    }
    const record = stream.hasRecord ? this.#take(stream) : {};
    const openLines = this.#findOpenLines();
    if (openLines.length > 0 || this.#changes.at(-1)?.openLines.length !== 0) {
      this.#changes.push({ offset, openLines });
    }
    return record;
  }

  #take(stream: ContainerStream): JoinedRecord {
    const lines = stream.take();
    const { time, place: { line } } = lines[0];
    const json = JSON.stringify({ time, stream: stream.name, message: joinTexts(lines) });
    return { payload: Buffer.from(`${json.slice(0, -1)},${this.#origin?.json}`), line, time };
  }

  #streamOf(name: string): ContainerStream {
    let stream = this.#streams.find((it) => it.name === name);
    if (stream === undefined) this.#streams.push(stream = new ContainerStream(name, this.#joining));
    return stream;
  }

  #findOpenLines(): OpenLine[] {
    const lines: OpenLine[] = [];
    for (const { openLine } of this.#streams) if (openLine !== undefined) lines.push(openLine);
    return lines;
  }

  #resetChanges(): void {
    this.#changes = [{ offset: -1, openLines: this.#findOpenLines() }];
  }

  #warnOfSplit(key: string, text: string): void {
    this.context.status.report({
      kind: "warning",
      code: "line_incomplete",
      isEvent: true,
      key,
      text,
    });
  }
}
