/** The sink of a stage in a job. The job can give it other options, and can keep its errors from the pipeline. */
import { messageOf } from "../../base/mod.ts";
import type { RecordList } from "../../model/record/mod.ts";
import {
  DONE,
  type JobEnding,
  type JobOutput,
  PermanentError,
  type StepResult,
  StepUnavailableError,
  type Written,
} from "../../steps/mod.ts";
import type { OpenStep } from "../catalog/mod.ts";

/** The sinks of a pipeline share it. After a permanent error of one, all drop their records, which count as delivered. */
export type Isolation = {
  failure?: { readonly stageId: string; readonly error: PermanentError };
  /** The sequence numbers of the dropped records. */
  readonly dropped: Set<bigint>;
};

/** Precedes each use of a sink. It never resolves in a run that has lost its lease. */
export type WriteGate = (hasRecords: boolean) => Promise<void>;

type Opened = { readonly step: OpenStep; readonly ending: JobEnding };

export class JobSink {
  /** While it is set, no permanent error blocks the stage. */
  isolation: Isolation | undefined;
  /** The sink with the options of the manifest. Its output ends with the job. */
  readonly own: Opened;
  /** Whether the job has committed that output. */
  isCommitted = false;
  #other: Opened | undefined;
  /** Aborted with the error of a table that has been blocked for too long. */
  #blocked = new AbortController();

  constructor(
    private readonly stageId: string,
    private readonly open: (ending: JobEnding, options?: Written) => OpenStep,
    private readonly beforeWrite?: WriteGate,
  ) {
    const ending = {};
    this.own = { step: open(ending), ending };
  }

  /** The targets whose records count as delivered, but are lost unless the job commits them. */
  get unwrittenTargets(): readonly string[] {
    return this.isCommitted ? [] : this.own.ending.output?.unwrittenTargets ?? [];
  }

  /** The output of the options of `reopen`. */
  get output(): JobOutput | undefined {
    return this.#other?.ending.output;
  }

  /** Later calls use these options, until `restore`. No call may be open. */
  reopen(options: Written): void {
    const ending = {};
    this.#other = { step: this.open(ending, options), ending };
  }

  /** Removes what `output` has not committed, and returns to the options of the manifest. */
  async restore(): Promise<void> {
    const other = this.#other;
    this.#other = undefined;
    await other?.step.close().catch(() => {});
    await other?.ending.output?.close();
  }

  /** Fails the open or next task. */
  giveUp(reason: string): void {
    this.#blocked.abort(new PermanentError(reason));
  }

  async run<T>(
    signal: AbortSignal,
    task: (step: OpenStep, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const blocked = this.#blocked.signal;
    try {
      blocked.throwIfAborted();
      if (this.beforeWrite) await this.beforeWrite(false);
      return await task((this.#other ?? this.own).step, AbortSignal.any([signal, blocked]));
    } catch (error) {
      if (!blocked.aborted) throw error;
      const results = error instanceof StepUnavailableError ? error.results : [];
      throw new PermanentError(messageOf(blocked.reason), results);
    } finally {
      if (blocked.aborted) this.#blocked = new AbortController();
    }
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { isolation, stageId } = this;
    if (this.beforeWrite) await this.beforeWrite(true);
    const call = (): Promise<readonly StepResult[]> =>
      this.run(signal, (step, either) => step.call(records, either));
    if (isolation === undefined) return await call();
    let results: PermanentError["results"] = [];
    try {
      if (isolation.failure === undefined) return await call();
    } catch (error) {
      if (!(error instanceof PermanentError)) throw error;
      isolation.failure ??= { stageId, error };
      results = error.results;
    }
    return Array.from(records, ({ sequenceNumber }, i) => {
      if (results[i] === undefined) isolation.dropped.add(sequenceNumber);
      return results[i] ?? DONE;
    });
  }

  probe(signal: AbortSignal): Promise<void> {
    return (this.#other ?? this.own).step.probe(signal);
  }

  /** Frees the connections. The next task opens new ones. */
  async close(): Promise<void> {
    await this.#other?.step.close();
    await this.own.step.close();
  }
}
