/** Puts the result of a job together from its ledgers, its commit and its loads. */
import { createProblem, type Problem } from "../../base/mod.ts";
import { isDatabase, type Load } from "../../loads/mod.ts";
import type { JobResult, PipelineResult } from "./job_options.ts";
import type { Ending, JobOutputs } from "./job_outputs.ts";
import type { Ledger } from "./job_state.ts";
import { replacedBy } from "../../engine/catalog/mod.ts";

type Ledgers = ReadonlyMap<string, Ledger>;

/** After a failed file or table, the job adds the others to its files only if the next run can tell what is missing. */
export function judgeLoads(loads: readonly Load[]): Ending | undefined {
  const incomplete = loads.filter(({ report }) => report.errors.size > 0);
  if (incomplete.length === 0) return undefined;
  return incomplete.every((it) => isListed(it) || it.source.sinks.some(isDatabase))
    ? "bad_input"
    : "failed";
}

/** An input without even a header is more likely a failed download than an empty table. */
export function findEmptyInputs(loads: readonly Load[], ledgers: Ledgers): Problem[] {
  const text = "the input is empty; to replace the data with no rows, give it a header";
  const empty = loads.filter(({ source: { spec }, report }) =>
    report.hasNoTables && report.errors.size === 0 && spec.stages.some(replacedBy) &&
    ledgers.get(spec.id)?.accepted === 0
  );
  const ids = new Set(empty.map(({ source }) => source.spec.id));
  return Array.from(ids, (pipelineId) => createProblem("job_failed", { pipelineId, text }));
}

/** A record counts as delivered only if its commit has succeeded. */
export function countPipelines(
  ledgers: Ledgers,
  outputs: JobOutputs,
  loads: readonly Load[],
): PipelineResult[] {
  return Array.from(ledgers, ([id, ledger]) => {
    const reports = loads.flatMap(({ source, report }) => source.spec.id === id ? report : []);
    const state = outputs.stateOf(id);
    const discarded = state === "rolled_back"
      ? ledger.delivered
      : reports.reduce((sum, it) => sum + it.discardedCount, 0);
    const unconfirmed = state === "unknown"
      ? ledger.delivered - discarded
      : reports.reduce((sum, it) => sum + it.unconfirmedCount, 0);
    const repeatedKeys = outputs.countRepeatedKeys(id);
    return {
      id,
      ...ledger,
      delivered: ledger.delivered - discarded - unconfirmed,
      ...discarded > 0 && { discarded },
      ...unconfirmed > 0 && { unconfirmed },
      ...repeatedKeys > 0 && { repeatedKeys },
    };
  });
}

export function describeLoads(
  loads: readonly Load[],
  isFinished: boolean,
): Pick<JobResult, "plans" | "loads" | "hasTables" | "hasFiles" | "syncs"> {
  const listed = loads.filter(isListed);
  // A file has its result before it is read.
  const known = listed.filter(({ source }) => source.reads !== "files" || isFinished);
  const results = loads.flatMap((load) =>
    [...load.report.results.values()].filter((it) => it.action === "failed" || known.includes(load))
  );
  return {
    plans: loads.flatMap(({ report }) => report.plans),
    loads: known.length + results.length > 0
      ? results.sort((a, b) => a.name < b.name ? -1 : 1)
      : undefined,
    hasTables: listed.some(({ source }) => source.reads === "tables" || source.rules.syncs),
    hasFiles: listed.some(({ source }) => source.reads === "files"),
    syncs: listed.some(({ source }) => source.rules.syncs),
  };
}

function isListed({ list, source }: Load): boolean {
  return list !== undefined || source.rules.syncs;
}
