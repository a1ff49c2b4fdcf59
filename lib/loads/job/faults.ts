/** Collects the problems that keep a job from replacing its targets. */

import { isFault, type Problem } from "../../base/mod.ts";
import type { PipelineStatsReader } from "../../engine/mod.ts";
import type { LoadListener } from "./job.ts";

export class Faults {
  /** Set when the delivery has started. */
  stats: PipelineStatsReader | undefined;
  readonly #faults: Problem[] = [];
  /** Passes everything on to the listener of the job. */
  readonly listener: LoadListener;

  constructor(listener: LoadListener) {
    this.listener = {
      onBlocked: (problem) => listener.onBlocked(problem),
      onNote: (text, named) => listener.onNote(text, named),
      onError: (stageId, message) => listener.onError(stageId, message),
      onDeadLetters: (letters) => listener.onDeadLetters(letters),
      onWarning: (problem) => {
        const isKnown = this.#faults.some(({ pipelineId, subject }) =>
          pipelineId === problem.pipelineId && subject === problem.subject
        );
        if (isFault(problem) && !isKnown) this.#faults.push(problem);
        listener.onWarning(problem);
      },
    };
  }

  /** Returns the first fault of the pipeline, or of the whole job. */
  find(pipelineId: string): Problem | undefined {
    return this.#list(pipelineId)[0];
  }

  /** Returns the first fault that can concern any table. Rows that one target has lost hold no other back. */
  findForAllTables(pipelineId: string): Problem | undefined {
    return this.#list(pipelineId).find(({ subject }) => subject === undefined);
  }

  #list(pipelineId: string): Problem[] {
    // The stages report some problems only at the end of the job, which is too late for a sync.
    const stages = this.stats?.of(pipelineId).stages ?? [];
    stages.flatMap(({ problems }) => problems).filter(isFault).forEach(this.listener.onWarning);
    return this.#faults.filter((it) => (it.pipelineId ?? pipelineId) === pipelineId);
  }
}
