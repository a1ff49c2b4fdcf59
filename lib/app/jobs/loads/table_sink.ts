/** A sink of a source of tables. Each group of tables has its own options, and a table that fails stops no other. */

import { messageOf } from "../../../base/mod.ts";
import type { RecordList } from "../../../model/record/mod.ts";
import {
  DONE,
  type JobOutput,
  type JobSink,
  type OpenSink,
  PermanentError,
  type StepResult,
  StepUnavailableError,
  type Written,
} from "../../../steps/mod.ts";

/** Consecutive records of a call that belong to one table. */
export interface TableSlice {
  readonly records: RecordList;
  /** Whether the records are dropped. */
  readonly hasFailed: boolean;
  /** Is called before the write. */
  prepare?(): Promise<void>;
  /** Gets the results so far. Returns false if `error` must end the whole job. */
  onResults(results: readonly (StepResult | undefined)[], error?: PermanentError): boolean;
}

export class TableSink implements JobSink {
  #current: JobSink;
  #options: string | undefined;
  #output: JobOutput | undefined;
  /** Aborted with the error of a table that has been blocked for too long. */
  #blocked = new AbortController();

  /** `plain` has the options of the manifest. */
  constructor(
    readonly plain: JobSink,
    private readonly open: OpenSink,
    private readonly split: (records: RecordList) => readonly TableSlice[],
  ) {
    this.#current = plain;
  }

  /** Later calls use these options, or else those of the manifest. No call may be open. */
  async use(options: Written | undefined): Promise<void> {
    if (JSON.stringify(options) === this.#options) return;
    await this.end(true);
    this.#options = JSON.stringify(options);
    if (options !== undefined) this.#current = this.open(options, (it) => this.#output = it);
  }

  /** Returns to the options of the manifest, and returns the output that it has committed. Throws the errors of the commit. */
  async end(commits: boolean): Promise<JobOutput | undefined> {
    await using cleanUp = new AsyncDisposableStack();
    const sink = this.#current;
    const output = this.#output;
    this.#current = this.plain;
    this.#options = this.#output = undefined;
    cleanUp.defer(() => output?.close());
    if (sink !== this.plain) cleanUp.defer(() => sink.close().catch(() => {}));
    if (!commits) return undefined;
    await output?.prepare();
    await output?.commit();
    return output;
  }

  /** Fails the open or next operation. */
  giveUp(reason: string): void {
    this.#blocked.abort(new PermanentError(reason));
  }

  async call(records: RecordList, signal: AbortSignal): Promise<readonly StepResult[]> {
    if (records.length === 0) return await this.#current.call(records, signal);
    let results: StepResult[] = [];
    for (const slice of this.split(records)) {
      try {
        results = results.concat(await this.#write(slice, signal));
      } catch (error) {
        if (results.length === 0) throw error;
        const own = error instanceof StepUnavailableError ? error.results : [];
        const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
        throw new Kind(messageOf(error), [...results, ...own]);
      }
    }
    return results;
  }

  readonly plan: JobSink["plan"] = (input, signal) =>
    this.#run(signal, (it) => this.#current.plan(input, it));
  readonly expect: JobSink["expect"] = (tables, signal) =>
    this.#run(signal, (it) => this.#current.expect(tables, it));
  readonly hold: JobSink["hold"] = (names, signal) =>
    this.#run(signal, (it) => this.#current.hold(names, it));
  readonly listTargets: JobSink["listTargets"] = (signal) => this.#current.listTargets(signal);
  readonly withReplica: JobSink["withReplica"] = (task) => this.plain.withReplica(task);
  readonly probe: JobSink["probe"] = (signal) => this.#current.probe(signal);
  readonly measure: JobSink["measure"] = (...it) => this.plain.measure(...it);
  readonly withLoads: JobSink["withLoads"] = (task, signal) => this.plain.withLoads(task, signal);
  readonly close: JobSink["close"] = async () => {
    for (const sink of new Set([this.#current, this.plain])) await sink.close();
  };

  async #write(slice: TableSlice, signal: AbortSignal): Promise<readonly StepResult[]> {
    const { records } = slice;
    let results: readonly (StepResult | undefined)[] = [];
    try {
      await slice.prepare?.();
      if (!slice.hasFailed) {
        results = await this.#run(signal, (it) => this.#current.call(records, it));
      }
      slice.onResults(results);
    } catch (error) {
      if (!(error instanceof StepUnavailableError)) throw error;
      results = error.results;
      const permanent = error instanceof PermanentError ? error : undefined;
      if (!slice.onResults(results, permanent) || !slice.hasFailed) throw error;
    }
    return records.indexes.map((_, i) => results[i] ?? DONE);
  }

  async #run<T>(signal: AbortSignal, task: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const blocked = this.#blocked.signal;
    try {
      blocked.throwIfAborted();
      return await task(AbortSignal.any([signal, blocked]));
    } catch (error) {
      if (!blocked.aborted) throw error;
      const results = error instanceof StepUnavailableError ? error.results : [];
      throw new PermanentError(messageOf(blocked.reason), results);
    } finally {
      if (blocked.aborted) this.#blocked = new AbortController();
    }
  }
}
