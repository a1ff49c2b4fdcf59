/** `filter` with `deletes`: the copy of a table keeps the rows that pass, and no others. */
import { Buffer } from "node:buffer";
import { type EvaluationContext, EvaluationError } from "../model/expressions/mod.ts";
import { quoteString, type StepRecord, withMetadata } from "../model/record/mod.ts";
import { type PassStep, PermanentError, type TransformContext } from "../steps/step.ts";
import { isTombstone } from "../steps/tombstone.ts";
import { evaluating, transformEach } from "./transform_each.ts";

type Condition = (values: EvaluationContext) => boolean;

export function filterChanges(where: Condition, context: TransformContext<"rows">): PassStep {
  /** Updates that lack values. Neither can the condition judge them, nor the sink insert them. */
  const partial: StepRecord[] = [];
  return transformEach(
    context,
    evaluating((record, _, values) => {
      const { change: { op, unchanged }, key, shape } = record;
      // Without a key, a delete has the whole row, and the sink has that only if it passes.
      if (op === "truncate" || (op === "delete" && key.length > 0) || isTombstone(record)) {
        return [record];
      }
      const isPartial = unchanged !== undefined;
      if (isPartial) partial.push(record);
      try {
        if (where(values)) return [record];
      } catch (error) {
        const isReadAgain = isPartial || shape?.table?.isOutdated === true;
        if (error instanceof EvaluationError && isReadAgain) return [];
        throw error;
      }
      return op === "insert" || key.length === 0 ? [] : [toDelete(record)];
    }),
    async (_count, signal, pass) => {
      const outcome = await pass();
      await readAgain(partial.splice(0), context, signal);
      return outcome;
    },
  );
}

/** It keeps the fields of the key, or all if a transform has changed these. */
function toDelete(record: StepRecord): StepRecord {
  const { shape, object } = record;
  const fields = shape?.key.map((name) => `${quoteString(name)}:${object.get(name) ?? "null"}`);
  const kept = fields?.length ? record.withPayload(`{${fields.join()}}`) : record;
  const output = kept.withBytes(withMetadata(kept.bytes, record.change.toDeleteMetadata()));
  output.adoptShape(shape);
  return output;
}

async function readAgain(
  records: readonly StepRecord[],
  { mirrors }: TransformContext<"rows">,
  signal: AbortSignal,
): Promise<void> {
  for (const [sourceId, some] of Map.groupBy(records, (it) => it.sourceId)) {
    const requests = some.map(({ change, key }) => ({
      schema: change.schema ?? "",
      name: change.table ?? "",
      keys: [Buffer.from(key).toString()],
    }));
    await mirrors?.request(sourceId, requests, signal).catch((error: unknown) => {
      if (!(error instanceof PermanentError)) throw error;
      throw new PermanentError(
        `an update of table ${
          requests[0]?.name
        } lacks large values, so deletes needs its row: ${error.message}`,
      );
    });
  }
}
