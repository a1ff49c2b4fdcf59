/** What `changes` adds to each row, so that a query of the files gives the table. */
import { STEP_LIMITS } from "../../base/mod.ts";
import { parseJson } from "../../model/expressions/mod.ts";
import {
  type FieldType,
  type JsonObject,
  RecordError,
  type RecordList,
  type StepRecord,
} from "../../model/record/mod.ts";
import { OpenTargets } from "../../steps/options/open_targets.ts";
import { DecisionError, type StepStatus } from "../../steps/step.ts";

export const CHANGE_TYPES: ReadonlyMap<string, FieldType> = new Map<string, FieldType>([
  ["_op", { kind: "string" }],
  ["_sequence", { kind: "integer", bits: 64, isSigned: true }],
  ["_unchanged", { kind: "list", items: { kind: "string" } }],
]);

export class ChangeLog {
  /** The first table of each target. */
  readonly #tables = new OpenTargets<{ name?: string }>(
    () => ({}),
    () => {},
    STEP_LIMITS.openObjects,
  );

  /** `inPath`: the fields that `object` has lost to its folders. Throws RecordError. */
  addTo(object: JsonObject, record: StepRecord, inPath: readonly string[] = []): void {
    for (const name of CHANGE_TYPES.keys()) {
      if (object.get(name) === undefined) continue;
      throw new RecordError(`the payload has the field ${name}, which changes writes; rename it`);
    }
    const { change } = record;
    const unchanged = change.unchanged === undefined ? [] : findUnchanged(record, inPath);
    object.set("_op", JSON.stringify(change.opName ?? "insert"));
    object.set("_sequence", `${record.sequenceNumber}`);
    object.set("_unchanged", JSON.stringify(unchanged));
  }

  /** Warns if two tables have the same target. */
  checkTable(target: string, { change }: StepRecord, status: StepStatus): void {
    const name = `${change.schema}.${change.table}`;
    const first = this.#tables.get(target).name ??= name;
    if (first === name) return;
    status.report({
      kind: "warning",
      code: "target_layout",
      key: "tables",
      text:
        `tables ${first} and ${name} go to the same files, so no query gives either; write to ` +
        "${record.metadata.schema}/${record.metadata.table}/",
    });
  }
}

/** The shape has the names that a transform has given the columns. */
function findUnchanged(record: StepRecord, inPath: readonly string[]): string[] {
  const listed = parseJson(record.change.unchanged);
  const names = new Set([
    ...Array.isArray(listed) ? listed.map(String) : [],
    ...record.shape?.fields.map(({ name }) => name) ?? [],
  ]);
  const { object } = record;
  const absent = [...names].filter((name) => object.get(name) === undefined);
  const needed = absent.find((name) => inPath.includes(name));
  if (needed === undefined) return absent;
  throw new RecordError(
    `the update lacks the unchanged value of ${needed}, which partitionBy needs; give the table ` +
      "replica identity full",
  );
}

/** Refuses updates that lack values, which a sink without `changes` would write as null. Throws DecisionError. */
export function refuseUnchanged(records: RecordList): void {
  const isChange = (position: number): boolean =>
    (records.at(position).change.op ?? "read") !== "read";
  // Other batches are not searched, since that costs time for each record.
  if (records.length === 0 || !(isChange(0) || isChange(records.length - 1))) return;
  for (const { change: { table, unchanged } } of records) {
    if (unchanged === undefined) continue;
    throw new DecisionError({
      text: `an update of table ${table} lacks the large values of ${unchanged}, which did not ` +
        "change; set changes: true to mark them, or changes: false to write them as null",
      options: [["changes", "true"], ["changes", "false"]],
    });
  }
}
