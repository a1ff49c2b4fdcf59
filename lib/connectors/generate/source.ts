import * as z from "zod";
import { type Clock, NO_BYTES, STEP_LIMITS, type Work } from "../../base/mod.ts";
import { sleep } from "../../base/wait.ts";
import { formatName } from "../../base/config/mod.ts";
import { type ConditionRecord, EvaluationContext, type Warn } from "../../model/expressions/mod.ts";
import { source } from "../../steps/define_step.ts";
import { Slices } from "../../steps/in_slices.ts";
import { JsonObject } from "../../model/record/mod.ts";
import { checkExpression } from "../../steps/options/check_expression.ts";
import { integer, jsonExpression } from "../../steps/options/schema.ts";
import { PermanentError, type SourceRecord, type StepContext, warnOnce } from "../../steps/step.ts";
import { checkPosition } from "./check_position.ts";

/** Pause between the records of high rates. */
const TICK_MS = 10;
const RECORDS_PER_YIELD = 16;

const OPTIONS = z.strictObject({
  rate: z.number({ error: "must be a number of records per second" }).gt(0).max(1_000_000)
    .default(1).meta({ description: "Records per second" }),
  count: integer(1, Number.MAX_SAFE_INTEGER).optional().meta({
    description: "Number of records after which the source ends; by default it never ends",
  }),
  template: z.record(z.string().min(1), jsonExpression(), {
    error: "must be a map from fields to expressions, such as { id: record.sequence_number }",
  }).prefault({ id: "record.sequence_number" }).meta({
    description: "Fields of the payload, as CEL expressions",
  }),
});

type Options = z.output<typeof OPTIONS>;

export const GENERATE = source({
  name: "generate",
  summary: "Generates sample records, for trials and load tests",
  details: `The expressions see \`record.sequence_number\`, which counts from 1, and
\`record.event_time\`, the current time. A number always gives the same record, apart from its time. A restart continues
with the next number.`,
  example: `generate:
  rate: 10
  template:
    id: record.sequence_number
    net: record.sequence_number * 7 % 100
    status: 'record.sequence_number % 10 == 0 ? "cancelled" : "new"'`,
  options: OPTIONS,
  check: ({ template = {} }) =>
    Object.entries(template as object).flatMap(([key, expression]) =>
      checkExpression(`template.${formatName(key)}`, expression)
    ),
  input: () => "stable",
  isReadWhole: () => true,
  exactlyOnce: { rewind: ({ position }, sequence) => ({ sequence, position }) },
  create: (options, context) => ({
    async run({ from, push, signal }) {
      checkPosition(from, NO_BYTES, context);
      const { rate, count = Infinity } = options;
      const first = Number(from?.sequence ?? 0n) + 1;
      const warn = warnOnce(context.status, context.clock);
      const slices = new Slices(context);
      const startMs = context.clock.monotonic();
      for (let next = first; next <= count && !signal.aborted;) {
        const elapsedMs = context.clock.monotonic() - startMs;
        const due = Math.min(count, first + Math.floor(elapsedMs * rate / 1_000));
        const end = Math.min(due + 1, next + STEP_LIMITS.pushRecords);
        if (next < end) {
          const records = await slices.run(generateUpTo(next, end, options, context, warn));
          await push(records);
          next += records.length;
        }
        // Slower than asked for: the next records are due already.
        if (next > due) await sleep(context.timers, Math.max(TICK_MS, 1_000 / rate / 2), signal);
      }
    },
  }),
});

/** Returns the records from `first` to before `end` that fit into one push. */
function* generateUpTo(
  first: number,
  end: number,
  options: Options,
  context: StepContext,
  warn: Warn,
): Work<SourceRecord[]> {
  const records: SourceRecord[] = [];
  let bytes = 0;
  for (let number = first; number < end && bytes < STEP_LIMITS.pushBytes; number++) {
    const record = generate(number, options, context, warn);
    bytes += record.payload.length;
    if (records.push(record) % RECORDS_PER_YIELD === 0) yield;
  }
  return records;
}

function generate(
  number: number,
  { template }: Options,
  { clock, pipelineId, stageId }: StepContext,
  warn: Warn,
): SourceRecord {
  const sequence = BigInt(number);
  const eventTimeMs = clock.wall();
  const context = new EvaluationContext(
    emptyRecord(`${pipelineId}/${stageId}`, sequence, eventTimeMs),
    eventTimeMs,
    warn,
  );
  const object = JsonObject.parse("{}");
  for (const [path, evaluate] of Object.entries(template)) {
    if (object?.set(path, evaluate(context))) continue;
    throw new PermanentError(`template: cannot set ${path}: a part of the path is not a map`);
  }
  const payload = new TextEncoder().encode(String(object));
  return { sequence, position: NO_BYTES, payload, eventTimeMs };
}

function emptyRecord(
  sourceId: string,
  sequenceNumber: bigint,
  timeMs: ReturnType<Clock["wall"]>,
): ConditionRecord {
  return {
    sourceId,
    partition: 0,
    sequenceNumber,
    recordType: "",
    key: NO_BYTES,
    payload: NO_BYTES,
    payloadSize: 0,
    json: undefined,
    metadata: new Map(),
    eventTime: { seconds: BigInt(Math.floor(timeMs / 1_000)), nanos: timeMs % 1_000 * 1e6 },
  };
}
