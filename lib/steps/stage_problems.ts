/** The warnings of one stage, as problems. */
import {
  type Clock,
  createProblem,
  groupProblems,
  type Message,
  type Millis,
  type Problem,
  PROBLEM_LIMITS,
  type ProblemCode,
  type Warning,
} from "../base/mod.ts";

/** What a job needs to know to print a problem. */
type Traits = Pick<Message, "options"> & {
  /** A later record can disprove the problem. */
  readonly isProvisional?: boolean | undefined;
  /** The problem's text has a count that can still rise. */
  readonly isTotal?: boolean | undefined;
};

export type StageProblem = Problem & Traits;

export type StageWarning = Warning & Traits & { readonly isEvent?: boolean | undefined };

type Entry = {
  readonly key: string;
  readonly since: Millis;
  readonly lastAt: Millis | undefined;
  readonly warning: StageWarning;
};

export const NO_PROBLEMS: readonly never[] = [];

/** Advice of one code that is shown; the rest is counted. */
export const SHOWN_ADVICE: number = PROBLEM_LIMITS.shownAdvice;
/** Records can have any number of fields. The limit is per code, so that no code displaces another. */
const KEPT_PER_CODE = 1_000;

export class StageProblems {
  readonly #entries = new Map<string | symbol, Entry>();
  readonly #sizes = new Map<ProblemCode, number>();
  #symbolCount = 0;

  /** `onNew` is called once for each key, until that is deleted. */
  constructor(private readonly clock: Clock, private readonly onNew?: (text: string) => void) {}

  /** Returns false if the code has too many keys. One problem then replaces all further ones. */
  set(key: string | symbol, warning: StageWarning): boolean {
    const { code } = warning;
    if (this.#entries.get(key)?.warning.code !== code) this.delete(key);
    if (this.#entries.has(key) || (this.#sizes.get(code) ?? 0) < KEPT_PER_CODE) {
      this.#put(key, warning);
      return true;
    }
    const text = `there are more than ${KEPT_PER_CODE} warnings with the code ${code}`;
    this.#put(`more ${code}`, { code, text, isEvent: true });
    return false;
  }

  has(key: string): boolean {
    return this.#entries.has(key);
  }

  delete(key: string | symbol): void {
    const entry = this.#entries.get(key);
    if (entry === undefined) return;
    this.#entries.delete(key);
    this.#resize(entry.warning.code, -1);
  }

  list(): readonly StageProblem[] {
    if (this.#entries.size === 0) return NO_PROBLEMS;
    return Array.from(this.#entries.values(), ({ warning, ...details }) => {
      const { code, text, remedy, options, isProvisional, isTotal } = warning;
      const problem = createProblem(code, { ...details, text, remedy });
      return { ...problem, options, isProvisional, isTotal };
    });
  }

  #put(key: string | symbol, warning: StageWarning): void {
    const before = this.#entries.get(key);
    const now = this.clock.wall();
    this.#entries.set(key, {
      key: before?.key ?? (typeof key === "string" ? key : `${now} ${++this.#symbolCount}`),
      since: before?.since ?? now,
      lastAt: warning.isEvent ? now : undefined,
      warning,
    });
    if (before !== undefined) return;
    this.#resize(warning.code, 1);
    this.onNew?.(warning.text);
  }

  #resize(code: ProblemCode, change: number): void {
    this.#sizes.set(code, (this.#sizes.get(code) ?? 0) + change);
  }
}

/** Returns the texts that clients read as `warnings`: the worst first, and only advice is cut. */
export function listWarnings(problems: readonly Problem[]): readonly string[] {
  if (problems.length === 0) return NO_PROBLEMS;
  let hiddenCount = 0;
  const shown = groupProblems(problems).flatMap((group) => {
    const texts = [...new Set(group.map(({ text }) => text))];
    if (group[0].effect === "advice") hiddenCount += texts.splice(SHOWN_ADVICE).length;
    return texts;
  });
  return hiddenCount === 0 ? shown : [...shown, `and ${hiddenCount} more warnings`];
}
