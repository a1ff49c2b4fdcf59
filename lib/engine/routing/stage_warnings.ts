import type { Clock } from "../../base/mod.ts";
import {
  NO_PROBLEMS,
  type StageProblem,
  StageProblems,
  type StageWarning,
} from "../../steps/mod.ts";

/** Warnings that the engine raises for the stages of a pipeline, such as for an ambiguous time in a condition. */
export class StageWarnings {
  readonly #byStage = new Map<string, StageProblems>();

  /** `onNew` is called once for each stage and key. */
  constructor(
    private readonly clock: Clock,
    private readonly onNew: (stageId: string, text: string) => void = () => {},
  ) {}

  /** Adds the warning of an expression. */
  add(stageId: string, text: string): void {
    this.set(stageId, `condition ${text}`, { code: "expression_doubtful", text, isEvent: true });
  }

  set(stageId: string, key: string, warning: StageWarning): void {
    const problems = this.#byStage.get(stageId) ??
      new StageProblems(this.clock, (text) => this.onNew(stageId, text));
    this.#byStage.set(stageId, problems);
    problems.set(key, warning);
  }

  of(stageId: string): readonly StageProblem[] {
    return this.#byStage.get(stageId)?.list() ?? NO_PROBLEMS;
  }

  clear(): void {
    this.#byStage.clear();
  }
}
