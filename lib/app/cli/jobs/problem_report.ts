import { type Cancel, groupProblems, type Millis, type Problem } from "../../../base/mod.ts";
import { SHOWN_ADVICE, type StageProblem } from "../../../steps/mod.ts";
import { formatProblem, type NamedOptions } from "../../../loads/mod.ts";
import type { Io } from "../io.ts";
import { escapeControlCharacters } from "../output/format.ts";
import { ProgressLine } from "../output/progress.ts";

/** A warning waits this long for others, so that they are printed in groups. */
const GROUPING_MS: Millis = 2_000;
/** Each dead letter can propose another value. */
const MAX_ERROR_FLAGS = 10;

/** Collects the problems of all jobs of a command, and prints them on standard error. */
export class ProblemReport {
  readonly progress: ProgressLine;
  /** `copy` sets it. Returns "" if no flag sets the options. */
  formatFlags: (named: NamedOptions) => string = () => "";
  /** Whether standard output is for records, or has the result already. */
  isStdoutTaken = false;
  /** By their printed line. */
  readonly #problems = new Map<string, Problem>();
  readonly #unprinted: StageProblem[] = [];
  readonly #adviceCounts = new Map<string, number>();
  readonly #errorFlags = new Set<string>();
  readonly #printedFlags = new Set<string>();
  #cancelTimer: Cancel | undefined;

  constructor(private readonly io: Io) {
    this.progress = new ProgressLine(io);
  }

  /** Grouped by code, the worst first. */
  get all(): Problem[] {
    return groupProblems([...this.#problems.values()]).flat();
  }

  /** Adds a problem without printing it. Returns whether it is new. */
  add(problem: StageProblem): boolean {
    const line = formatProblem(problem);
    if (this.#problems.has(line)) return false;
    const flags = this.formatFlags(problem);
    this.#problems.set(line, {
      ...problem,
      since: problem.since ?? this.io.clock.wall(),
      remedy: flags === "" ? problem.remedy : `use ${flags}`,
    });
    return true;
  }

  /** Adds a problem, and prints it soon. */
  warn(problem: StageProblem): void {
    if (!this.add(problem)) return;
    this.#unprinted.push(problem);
    this.#cancelTimer ??= this.io.timers.after(GROUPING_MS, () => this.flush());
  }

  /** Prints the waiting warnings, then `text` and the flags for its options. */
  print(text: string, named: NamedOptions = {}): void {
    this.flush();
    this.io.err(text + this.#lineOf(this.formatFlags(named)));
  }

  /** Keeps the options of an error, whose text arrives later: in a dead letter, a blockage or a failure. */
  expectError(named: NamedOptions): void {
    if (this.#errorFlags.size < MAX_ERROR_FLAGS) this.#errorFlags.add(this.formatFlags(named));
  }

  /** Call it for errors that are not printed. */
  forgetErrors(): void {
    this.#errorFlags.clear();
  }

  /** Prints `text`, then the flags for the errors since the last call. */
  printErrors(text: string): void {
    if (text === "") return;
    this.print(text);
    for (const flags of this.#errorFlags) this.io.err(this.#lineOf(flags));
    this.forgetErrors();
  }

  /** Prints the waiting warnings. */
  flush(): void {
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
    this.progress.clear();
    for (const problem of groupProblems(this.#unprinted.splice(0)).flat()) {
      if (problem.effect === "advice" && this.#countAdvice(problem.code) > SHOWN_ADVICE) continue;
      this.io.err(formatWarning(problem) + this.#lineOf(this.formatFlags(problem)));
    }
  }

  /** Prints the waiting warnings, and how much advice was left out. */
  endWarnings(): void {
    this.flush();
    for (const [code, count] of this.#adviceCounts) {
      if (count <= SHOWN_ADVICE) continue;
      this.io.err(
        `warning: and ${count - SHOWN_ADVICE} more of ${code}; -o json lists all, ` +
          `and "help ${code}" explains them\n`,
      );
    }
    this.#adviceCounts.clear();
  }

  #countAdvice(code: string): number {
    const count = (this.#adviceCounts.get(code) ?? 0) + 1;
    this.#adviceCounts.set(code, count);
    return count;
  }

  /** Each line of flags is printed once. */
  #lineOf(flags: string): string {
    if (flags === "" || this.#printedFlags.has(flags)) return "";
    this.#printedFlags.add(flags);
    return `  with copy: ${flags}\n`;
  }
}

export function formatWarning(problem: Problem): string {
  return `warning: ${escapeControlCharacters(formatProblem(problem))}\n`;
}
