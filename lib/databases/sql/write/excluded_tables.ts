/** Ends the block of a sink by the rows of a table that the source has excluded since it read them. */
import type { RecordList } from "../../../model/record/mod.ts";
import {
  findFailureKind,
  PermanentError,
  type SinkContext,
  type StepResult,
  StepUnavailableError,
} from "../../../steps/step.ts";

const FILTERED: StepResult = { kind: "outputs", records: [] };

/** Runs `write`. If that blocks, the records of excluded tables are filtered out, and the others are written. */
export async function writeUnlessExcluded(
  records: RecordList,
  context: SinkContext<"replica">,
  write: (records: RecordList) => Promise<readonly StepResult[]>,
): Promise<readonly StepResult[]> {
  const results: (StepResult | undefined)[] = [];
  try {
    return await write(records);
  } catch (error) {
    if (!(error instanceof StepUnavailableError)) throw error;
    records.indexes.forEach((_, at) => results[at] = error.results[at]);
    if (!filterExcluded(records, results, context)) throw error;
  }
  const rest = results.flatMap((it, at) => it === undefined ? at : []);
  const adopt = (some: readonly (StepResult | undefined)[]): void =>
    rest.forEach((at, i) => results[at] = some[i]);
  try {
    if (rest.length > 0) adopt(await write(records.pick(rest)));
    return results as StepResult[];
  } catch (error) {
    if (!(error instanceof StepUnavailableError)) throw error;
    adopt(error.results);
    const Kind = error instanceof PermanentError ? PermanentError : StepUnavailableError;
    throw new Kind(
      { text: error.message, failureKind: findFailureKind(error) },
      results,
      error.address,
    );
  }
}

/** Returns whether it has given a record a result. */
function filterExcluded(
  records: RecordList,
  results: (StepResult | undefined)[],
  { mirrors, status }: SinkContext<"replica">,
): boolean {
  const sourceId = records.length > 0 ? records.at(0).sourceId : "";
  const isExcluded = mirrors?.exclusionOf(sourceId);
  if (isExcluded === undefined) return false;
  const tables = new Set<string>();
  for (const [at, record] of [...records].entries()) {
    const { schema = "", table: name = "" } = record.change;
    const table = `${schema}.${name}`;
    // A transform can have changed the metadata.
    const isAsRead = record.sourceId === sourceId &&
      record.shape?.table?.name.replaceAll('"', "") === table;
    if (results[at] !== undefined || !isAsRead || !isExcluded({ schema, name })) continue;
    results[at] = FILTERED;
    tables.add(table);
  }
  for (const table of tables) {
    const text =
      `waiting rows of table ${table} were filtered out, since the source excludes it now; ` +
      "if you include it again, run `reread`";
    status.report({ kind: "warning", code: "input_left_out", key: `excluded ${table}`, text });
  }
  return tables.size > 0;
}
