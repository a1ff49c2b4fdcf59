/** Collects the problems that keep a job from replacing its targets. */

import { isFault, type Problem } from "../../base/mod.ts";
import type { JobListener } from "./job_listener.ts";

export class JobFaults {
  readonly #faults: Problem[] = [];
  /** Passes everything on to the listener of the job. */
  readonly listener: JobListener;

  constructor(listener: JobListener) {
    this.listener = {
      onProgress: (progress) => listener.onProgress(progress),
      onBlocked: (problem) => listener.onBlocked(problem),
      onNote: (text, named) => listener.onNote(text, named),
      onError: (stageId, message) => listener.onError(stageId, message),
      onDeadLetters: (letters) => listener.onDeadLetters(letters),
      onWarning: (problem) => {
        const isKnown = this.#faults.some((it) => it.pipelineId === problem.pipelineId);
        if (isFault(problem) && !isKnown) this.#faults.push(problem);
        listener.onWarning(problem);
      },
    };
  }

  /** Returns the first fault of the pipeline, or of the whole job. */
  find(pipelineId: string): Problem | undefined {
    return this.#faults.find((it) => (it.pipelineId ?? pipelineId) === pipelineId);
  }
}
