import { Buffer } from "node:buffer";
import type { Clock } from "../../../lib/base/mod.ts";
import type { Random } from "../random.ts";
import type { Appender } from "./folder.ts";
import type { Generation, LogFiles, Steps } from "./log_files.ts";
import { EXTERNAL, ROTATIONS } from "./rotations.ts";
import type { Scenario } from "./scenario.ts";

export const BANNER = "# version 1";
export const FRAME = "\tat ";

export type Line = {
  readonly text: string;
  readonly stream: string;
  /** The line above, if this one is a frame of a stack trace. */
  readonly previous: Line | undefined;
  readonly startedAt: number;
  endedAt: number;
  /** The files that have its parts. */
  readonly files: Set<Generation>;
  /** Whether a part was written to a file that was already rotated. */
  isLate: boolean;
  /** Whether a part was written between a copy and its truncation. */
  isErased: boolean;
  /** Whether the line was written to a file that the source need not watch any more. */
  isUnwatched?: boolean;
};

type OpenLog = { readonly appender: Appender; generation: Generation };

/** The longest pause within a line. After 5 s, a rotated file's last line counts as complete. */
const PIECE_MS = 1_000;
const FULL_LINES = 100;
/** The promise of docs/logs.md for late lines, which a change of the limits must not move. */
const WATCHED = { newestFiles: 7, quietMs: 300_000 } as const;

/** The processes that write and rotate one log. */
export class LogWriters {
  /** In the order of their last parts. */
  readonly lines: Line[] = [];
  bannerCount = 0;
  #startedCount = 0;
  #isRotating = true;
  /** Whether the main process has written only a part of its line. */
  #isMidLine = false;
  /** For containers: by stream, the line that lacks parts, and its rest. */
  readonly #unfinished = new Map<string, { readonly line: Line; readonly rest: string }>();
  /** By stream: the last line of the main process. */
  readonly #last = new Map<string, Line>();

  constructor(
    readonly files: LogFiles,
    private readonly scenario: Scenario,
    private readonly random: Random,
    private readonly clock: Clock,
    /** Files that are rotated before the source's first position are not read. */
    private readonly isFollowed: () => boolean,
  ) {}

  processes(): Steps[] {
    const { style, hasLateWriter } = this.scenario;
    return [
      this.#runProgram(),
      ...EXTERNAL.includes(style) ? [this.#runRotator()] : [],
      ...hasLateWriter ? [this.#runLateWriter()] : [],
      ...this.files.delay.isFor("late line") ? [this.#runIdleWriter()] : [],
    ];
  }

  get #lineMs(): number {
    return this.random.exponential(this.scenario.rotationMs / this.scenario.linesPerFile);
  }

  *#runProgram(): Steps {
    const { files, scenario, random } = this;
    let log = this.#open();
    while (this.#isRotating || this.#unfinished.size > 0 || files.current.size === 0) {
      if (log.generation !== files.current && this.#mayOpen && random.chance(0.7)) {
        this.#close(log);
        log = this.#open();
      }
      // Races would fill a file that waits for its rotation with thousands of lines.
      const isFull = this.lines.at(-FULL_LINES)?.files.has(files.current) && this.#isRotating;
      if (!isFull || random.chance(0.02)) yield* this.#writeEntry(log);
      yield this.#lineMs;
      if (EXTERNAL.includes(scenario.style) || !this.#isDue) continue;
      this.#close(log);
      yield* this.#rotate();
      log = this.#open();
    }
    this.#close(log);
  }

  *#runRotator(): Steps {
    while (this.#isRotating) {
      yield this.#lineMs;
      if (this.#isDue) yield* this.#rotate();
    }
  }

  *#runLateWriter(): Steps {
    let log = this.#open();
    while (this.#isRotating) {
      yield 2 * this.#lineMs;
      if (this.#isMidLine || !this.isFollowed()) continue;
      const line = this.#startLine("");
      this.#write(log, line, Buffer.from(`${line.text}\n`));
      this.lines.push(line);
      const behindCount = this.files.current.index - log.generation.index;
      if (!this.#mayOpen || !this.random.chance(behindCount / 3)) continue;
      this.#close(log);
      log = this.#open();
    }
    this.#close(log);
  }

  /** Keeps the first file open, and writes one line to it after the delay. */
  *#runIdleWriter(): Steps {
    const log = this.#open();
    const { generation } = log;
    while (generation.rotatedAt === undefined || generation.writerCount > 1) yield this.#lineMs;
    yield* this.files.delay.wait("late line");
    const line = this.#startLine("");
    line.isUnwatched = this.files.current.index > WATCHED.newestFiles &&
      this.clock.monotonic() - generation.rotatedAt >= WATCHED.quietMs;
    this.#write(log, line, Buffer.from(`${line.text}\n`));
    this.lines.push(line);
    this.#close(log);
  }

  get #mayOpen(): boolean {
    return this.files.current.rotatedAt === undefined;
  }

  get #isDue(): boolean {
    const { style, linesPerFile } = this.scenario;
    const { current } = this.files;
    // Nothing shows a file that came and went between two polls, and has left no rotated file.
    if (style === "removal" && this.clock.monotonic() - current.bornAt < 4_000) return false;
    // The source needs two lines to match a truncated log with its rotated copy; see docs/logs.md.
    if (this.files.delay.isFor("truncation") && this.lines.length < 2) return false;
    const hasLine = this.lines.at(-1)?.files.has(current) || this.#unfinished.size > 0;
    return this.#isRotating && this.isFollowed() && hasLine && this.random.chance(1 / linesPerFile);
  }

  *#rotate(): Steps {
    yield* ROTATIONS[this.scenario.style](this.files, this.scenario);
    this.#isRotating = this.files.current.index < this.scenario.rotationCount;
  }

  *#writeEntry(log: OpenLog): Steps {
    const { random, scenario } = this;
    const { line, entry, isLast } = scenario.format === "raw" ? this.#nextLine() : this.#nextPart();
    const bytes = Buffer.from(`${entry}\n`);
    const cutChance = scenario.style === "copytruncate" ? 0.03 : 0.4;
    const delayMs = this.isFollowed() ? this.files.delay.take("rest of a line") : undefined;
    const isCut = delayMs !== undefined || random.chance(cutChance);
    const cut = isCut ? random.integer(1, bytes.length) : 0;
    if (cut > 0) {
      this.#write(log, line, bytes.subarray(0, cut));
      this.#isMidLine = true;
      yield delayMs ?? Math.min(PIECE_MS, this.#lineMs);
    }
    this.#write(log, line, bytes.subarray(cut));
    this.#isMidLine = false;
    if (isLast) this.lines.push(line);
  }

  #nextLine(): { line: Line; entry: string; isLast: boolean } {
    const line = this.#continueStream("");
    return { line, entry: line.text, isLast: true };
  }

  /** An entry of the format of Kubernetes' runtimes. */
  #nextPart(): { line: Line; entry: string; isLast: boolean } {
    const stream = this.random.pick(["stdout", "stderr"]);
    const { line = this.#continueStream(stream), rest = line.text } =
      this.#unfinished.get(stream) ?? {};
    const isLast = this.random.chance(0.6);
    const length = isLast ? rest.length : rest.length >> 1;
    if (isLast) this.#unfinished.delete(stream);
    else this.#unfinished.set(stream, { line, rest: rest.slice(length) });
    const time = new Date(this.clock.wall()).toISOString();
    const entry = `${time} ${stream} ${isLast ? "F" : "P"} ${rest.slice(0, length)}`;
    return { line, entry, isLast };
  }

  #continueStream(stream: string): Line {
    const isFrame = this.scenario.multiline !== undefined && this.random.chance(0.6);
    const line = this.#startLine(stream, isFrame ? this.#last.get(stream) : undefined);
    this.#last.set(stream, line);
    return line;
  }

  #startLine(stream: string, previous?: Line): Line {
    const id = `${this.files.stem}:${this.#startedCount++}`;
    const padding = `é${id}`.repeat(this.random.integer(0, this.scenario.lineBytes / 4));
    return {
      text: `${previous ? FRAME : ""}<${id} ${padding}>`,
      stream,
      previous,
      startedAt: this.clock.monotonic(),
      endedAt: Infinity,
      files: new Set(),
      isLate: false,
      isErased: false,
    };
  }

  #write(log: OpenLog, line: Line, bytes: Uint8Array): void {
    if (this.scenario.style === "copytruncate") log.generation = this.files.current;
    const { generation, appender } = log;
    if (generation.size === 0 && this.scenario.hasBanner && !this.#isMidLine) {
      appender.write(Buffer.from(`${BANNER}\n`));
      this.bannerCount++;
    }
    appender.write(bytes);
    generation.size += bytes.length;
    line.endedAt = this.clock.monotonic();
    line.files.add(generation);
    line.isLate ||= generation.rotatedAt !== undefined;
    line.isErased ||= generation.copiedSize !== undefined;
  }

  #open(): OpenLog {
    const { folder, name, current } = this.files;
    current.writerCount++;
    return { appender: folder.append(name), generation: current };
  }

  #close({ appender, generation }: OpenLog): void {
    appender.close();
    generation.writerCount--;
  }
}
