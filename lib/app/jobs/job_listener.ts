import type { Message, Problem } from "../../base/mod.ts";
import type { StageProblem } from "../../steps/mod.ts";
import type { JobDeadLetter } from "./dead_letters.ts";
import type { NamedOptions } from "./job_problems.ts";
import type { JobProgress } from "./job_state.ts";

export interface JobListener {
  onProgress(progress: JobProgress): void;
  /** Gets a problem that does not end the job, repeatedly while it stands. */
  onWarning(problem: StageProblem): void;
  /** Called repeatedly while a stage is blocked. If that ends the job, the result has it as an error. */
  onBlocked(problem: Problem): void;
  /** A result that is no warning. */
  onNote(text: string, named?: NamedOptions): void;
  /** Gets the cause and options of an error, before a dead letter, a blockage or the result has its text. */
  onError(stageId: string, message: Message): void;
  /** The job deletes the dead letters from its store when this resolves. */
  onDeadLetters(letters: readonly JobDeadLetter[]): Promise<void>;
}
