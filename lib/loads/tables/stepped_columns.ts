/** Compares the columns that steps change, such as masked ones. The servers cannot, so the rows pass the steps here. */
import { inPages } from "../../databases/mirror/differing_rows.ts";
import { valuesOf } from "../../databases/mirror/keys.ts";
import type { ComparableTarget, SteppedRows } from "../../databases/tables/table_difference.ts";
import { findWay, reshapeOf, runsInPass, skipsTable } from "../../engine/catalog/mod.ts";
import { sampleEncoder } from "../../engine/trial/mod.ts";
import type { Stage } from "../../model/pipeline/mod.ts";
import {
  type Field,
  JsonObject,
  RecordList,
  type Shape,
  type SourceRecords,
  StepRecord,
} from "../../model/record/mod.ts";
import type { InputTable } from "../../steps/mod.ts";
import type { LoadParts } from "../parts.ts";

/** How the rows of a table reach their only sink. */
export type Way = {
  readonly sinkId: string;
  readonly steps: readonly Stage[];
  /** The columns that arrive as they are, with the key. */
  readonly plain: Shape;
  readonly stepped: readonly Field[];
};

/** A record and a reader of a database have the same JSON for such a key. */
const PLAIN_KEYS: readonly string[] = ["integer", "string", "uuid"];
const FOUND_ROWS = 1_000;

/** Returns undefined if a step can drop or add rows, hides what it does to the columns, or changes the key. */
export function traceWay(
  { source: { spec, stage } }: LoadParts,
  { metadata, shape }: InputTable,
): Way | undefined {
  const stages = findWay(spec, stage.id, metadata);
  if (stages === undefined) return undefined;
  const sinkId = stages.at(-1)!.id;
  const steps = stages.slice(1, -1).filter((it) => !skipsTable(it, metadata));
  if (steps.length === 0) return { sinkId, steps, plain: shape, stepped: [] };
  // A step takes the id from each field that it changes.
  let sent: Shape | undefined = {
    ...shape,
    fields: shape.fields.map((it, i) => ({ ...it, id: i + 1 })),
  };
  for (const step of steps) {
    sent = sent && runsInPass(step) ? reshapeOf(step)?.(sent, metadata) : undefined;
  }
  if (sent === undefined) return undefined;
  const isPlain = ({ id = 0, name }: Field): boolean => shape.fields[id - 1]?.name === name;
  const fields = sent.fields.filter(isPlain).map(({ id = 0 }) => shape.fields[id - 1]!);
  const stepped = sent.fields.filter((it) => !isPlain(it));
  const keepsKey = shape.key.every((name) =>
    fields.some((it) =>
      it.name === name && (stepped.length === 0 || PLAIN_KEYS.includes(it.type.kind))
    )
  );
  return keepsKey ? { sinkId, steps, plain: { ...shape, fields }, stepped } : undefined;
}

/** Returns undefined if a row does not pass the steps, or more than `maxKeys` differ. */
export async function compareStepped(
  parts: LoadParts,
  { steps, plain, stepped }: Way,
  batches: AsyncIterable<{ readonly records: SourceRecords }>,
  target: ComparableTarget,
  maxKeys: number,
): Promise<SteppedRows | undefined> {
  const { table, fields } = await target.describe({
    ...plain,
    fields: [...plain.fields, ...stepped],
  });
  const nameInTarget = (name: string): string => fields.get(name)?.column?.name ?? name;
  const columns = stepped.map(({ name }) => ({ name: nameInTarget(name), isConverted: false }));
  const view = { table, key: plain.key.map(nameInTarget), columns, givesValues: true };
  const unequal: SteppedRows["unequal"][number][] = [];
  let foundCount = 0;
  for await (const { records } of batches) {
    const passed = await passSteps(parts, steps, records);
    if (passed === undefined) return undefined;
    for (const rows of inPages(passed, FOUND_ROWS)) {
      const keys = rows.map((row) => `[${plain.key.map((name) => row?.get(name))}]`);
      for (const [i, copied] of (await target.read((it) => it.find(view, keys))).entries()) {
        if (copied === undefined) continue;
        foundCount++;
        const values = valuesOf(copied.digest);
        if (stepped.every(({ name }, n) => isSameValue(rows[i]?.get(name), values[n]))) continue;
        unequal.push({ key: keys[i]!, copied: copied.key });
      }
    }
    if (unequal.length > maxKeys) return undefined;
  }
  return { unequal, foundCount };
}

/** Returns undefined unless each step makes one record of each. */
async function passSteps(
  { source, sinks, job }: LoadParts,
  steps: readonly Stage[],
  read: SourceRecords,
): Promise<(JsonObject | undefined)[] | undefined> {
  let records = sampleEncoder(source.stage, job.clock.wall())([...read]).map((it) =>
    new StepRecord(it)
  );
  for (const { id } of steps) {
    const { results } = await sinks.steps.get(id)!.call(RecordList.of(records), job.signal);
    records = results.flatMap((it) =>
      it?.kind === "outputs" && it.records.length === 1 ? it.records : []
    ) as StepRecord[];
    if (records.length < read.length) return undefined;
  }
  return records.map(({ payload }) => JsonObject.parse(new TextDecoder().decode(payload)));
}

/** Another notation of a value that is no string counts as a difference, which only has its row written again. */
function isSameValue(sent = "null", stored = ""): boolean {
  return sent === stored ||
    (sent[0] === '"' && stored[0] === '"' && JSON.parse(sent) === JSON.parse(stored));
}
