/** The lists of loads of a job, one for each source of files or tables. */

import { StepRecord } from "../../../model/record/mod.ts";
import type { JobDeadLetter } from "../dead_letters.ts";
import type { JobResult } from "../job_options.ts";
import type { Loads } from "./open_loads.ts";
import type { TableLoads } from "./table_loads.ts";

export class JobLoads {
  constructor(readonly all: readonly Loads[]) {}

  of(pipelineId: string, stageId: string): Loads | undefined {
    return this.all.find(({ source }) =>
      source.spec.id === pipelineId && source.stage.id === stageId
    );
  }

  /** Returns the list of the only source of a pipeline, if `stageId` is one of its sinks. */
  ofSink(pipelineId: string, stageId: string): Loads | undefined {
    return this.all.find(({ source: { spec, stage, sinks } }) =>
      spec.id === pipelineId && sinks.some(({ id }) => id === stageId) &&
      spec.stages.every((it) => it === stage || it.stageType !== "source")
    );
  }

  tablesOfSink(pipelineId: string, stageId: string): TableLoads | undefined {
    const loads = this.ofSink(pipelineId, stageId);
    return loads?.kind === "tables" ? loads : undefined;
  }

  /** Passes the dead letters that need a replay to `store`, with their places in the lists. */
  async onDeadLetters(
    letters: readonly JobDeadLetter[],
    store: (letters: readonly JobDeadLetter[]) => Promise<void>,
  ): Promise<void> {
    const records = new Map(this.all.map((loads): [Loads, StepRecord[]] => [loads, []]));
    const stamped = letters.flatMap((letter) => {
      const record = letter.record && new StepRecord(letter.record);
      const loads = this.all.find(({ sourceId }) => sourceId === record?.sourceId);
      if (record === undefined || loads === undefined) return letter;
      const metadata = loads.stamp(record, letter.error);
      if (metadata === undefined) return [];
      records.get(loads)?.push(record);
      return { ...letter, metadata };
    });
    if (stamped.length > 0) await store(stamped);
    for (const [loads, own] of records) await loads.onDeadLetters(own);
  }

  /** Stores the lists, and returns the result with their errors and their files or tables. */
  async end(result: JobResult): Promise<JobResult> {
    const { all } = this;
    if (all.length === 0) return result;
    const isFinished = result.kind === "finished";
    const discarded = new Map(result.discarded);
    for (const loads of all) {
      if (result.hasFailedAtEnd && loads.kind === "files") loads.reopensFiles = true;
      await loads.end(isFinished);
      if (loads.discardedCount > 0) discarded.set(loads.source.spec.id, loads.discardedCount);
    }
    const errors = [...all.flatMap((it) => [...it.errors.values()]), ...result.errors];
    // A file is listed before it is read.
    const known = all.filter(({ kind }) => kind === "tables" || isFinished);
    const loads = known.flatMap((it) => [...it.results.values()]);
    return {
      ...result,
      kind: isFinished && errors.length > 0 ? "failed" : result.kind,
      errors,
      discarded,
      loads: known.length > 0 ? loads.sort((a, b) => a.name < b.name ? -1 : 1) : undefined,
      hasTables: all.some(({ source }) => source.reads === "tables" || source.rules.syncs),
      hasFiles: all.some(({ kind }) => kind === "files"),
      syncs: all.some(({ rules }) => rules.syncs),
    };
  }
}
