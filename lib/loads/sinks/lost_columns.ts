/** A job keeps no columns of its last run. Its targets show which masked columns can have been renamed. */
import type { Message } from "../../base/mod.ts";
import {
  describeLost,
  findNewSimilar,
  findStep,
  listHiddenColumns,
  listNeededFields,
  nameInSink,
  readsTables,
} from "../../engine/catalog/mod.ts";
import { readSample } from "../../engine/trial/mod.ts";
import type { PipelineSpec, Stage } from "../../model/pipeline/mod.ts";
import { StepRecord } from "../../model/record/mod.ts";
import { type Advice, findStarts, type InputTable, type TablePlan } from "../../steps/mod.ts";
import { toTableColumns } from "./declared_columns.ts";

export type PlannedSink = {
  readonly spec: PipelineSpec;
  readonly sourceId: string;
  readonly sink: Stage;
  /** As the source has declared them. */
  readonly inputs: readonly InputTable[];
  readonly advice: Advice;
};

export async function findLostColumns(
  planned: PlannedSink,
  plans: readonly TablePlan[],
): Promise<Message[]> {
  const { spec, sourceId, inputs } = planned;
  const readsFiles = !readsTables(stageOf(spec, sourceId));
  const texts: string[] = [];
  for (const plan of plans) {
    const tables = inputs.filter((it) => it.metadata === plan.input?.metadata).map(toTableColumns);
    const absent = listNeededFields({ spec, sourceId, tables }).filter((it) => !it.isPresent);
    // The first record of a file does not show the optional fields of the others.
    const hasWitness = !readsFiles || plan.existingColumns !== undefined;
    const doubtful = listHiddenColumns({ spec, sourceId, tables })
      .filter(({ similar }) => hasWitness && similar.length > 0);
    const stored = absent.length + doubtful.length === 0 ? [] : await readColumns(planned, plan);
    const added = doubtful.flatMap((it) => findNewSimilar(planned, planned.sink.id, it, stored));
    texts.push(...added.map(({ text }) => text));
    for (const field of absent) {
      const name = nameInSink(spec, planned.sink.id, field);
      if (name === undefined || findStarts(stored, name).length === 0) continue;
      // Files can lack an optional field. Only another one in its place is a sign of a rename.
      const hasNew = field.table.columns.some((it) => findStarts(stored, it).length === 0);
      if (readsFiles && !hasNew) continue;
      texts.push(describeLost(field, `its target ${plan.name} has`));
    }
  }
  return texts.map((text) => ({ text, failureKind: "mask" }));
}

async function readColumns(
  { spec, sink }: PlannedSink,
  { name, existingColumns, sheetOf }: TablePlan,
): Promise<readonly string[]> {
  if (existingColumns !== undefined) return existingColumns;
  const { replica, files } = findStep("sink", sink.builtin) ?? {};
  if (replica !== undefined || !files?.isLocal) return [];
  let names: readonly string[] = [];
  const takeFirst = ([bytes]: readonly Uint8Array[]): Promise<void> => {
    if (bytes !== undefined) names = new StepRecord(bytes).object.names;
    return Promise.reject(new Error("the first record is enough"));
  };
  const config = new Map(sheetOf && [["sheet", sheetOf.sheet]]);
  const path = sheetOf?.target ?? name;
  // A file that is missing, or has no objects, shows nothing.
  await readSample(spec, { ...sink, config }, path, takeFirst).catch(() => {});
  return names;
}

function stageOf({ stages }: PipelineSpec, stageId: string): Stage {
  return stages.find(({ id }) => id === stageId) as Stage;
}
